"""``ingressctl explain -d``: run a request through an InferenceGraph with stub steps."""

import json
import random
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Annotated, Any

import typer

from ingressctl.api.records import Record
from ingressctl.cli import suggestions
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.header_patterns import parse_header_patterns
from ingressctl.cli.output.console import sanitize
from ingressctl.core.compat.differences import Compat
from ingressctl.core.table import Request
from ingressctl.dataplane.http import interfaces
from ingressctl.dataplane.router import simulator
from ingressctl.dataplane.router.simulator import (
    BackendResolver,
    SimulatedGraph,
    SimulationResult,
    StepEvent,
    Stub,
)
from ingressctl.plan.explain.graph_resolver import ResolvedGraph

MAX_BODY_CHARS = 2000
"""Bodies are truncated to this length in text output, but not in JSON."""


@dataclass(frozen=True, slots=True)
class GraphRequestFlags:
    """Flags for the request body and the stubbed step responses."""

    data: Annotated[
        str | None,
        typer.Option(
            "-d",
            "--data",
            metavar="BODY",
            help="Request body, or @FILE. It selects the model at the model host, and runs "
            "through the steps of an InferenceGraph.",
        ),
    ] = None
    answer: Annotated[
        list[str],
        typer.Option(
            "--answer",
            metavar="STEP=BODY",
            help="Stub response for STEP, NODE.STEP or GRAPH/NODE.STEP: BODY, @FILE, STATUS, "
            "STATUS:BODY, or down (repeatable) [default: a typical response for the protocol].",
        ),
    ] = field(default_factory=list)
    seed: Annotated[
        int, typer.Option("--seed", metavar="N", help="Random seed for Splitter nodes.")
    ] = 0


class GraphInput(Record):
    """The parsed request body, stub responses by step, and Splitter seed."""

    body: bytes
    responses: Mapping[str, Stub]
    seed: int


def parse_flags(flags: GraphRequestFlags) -> GraphInput | None:
    """Parse the flags, or return None without -d. Raises CommandError."""
    if flags.data is not None:
        return GraphInput(read_body(flags.data), parse_stubs(flags.answer), flags.seed)
    if flags.answer:
        raise CommandError.of("--answer requires a request body", "add -d BODY")
    return None


def read_body(text: str, *, flag: str = "-d") -> bytes:
    """Return a literal body or the contents of @FILE. Raises CommandError."""
    if not text.startswith("@"):
        return text.encode()
    try:
        return Path(text[1:]).read_bytes()
    except OSError as error:
        raise CommandError.of(
            f"{flag} {text}: the file cannot be read: {error.strerror}",
            "check the path, or pass the body inline",
        ) from None


def parse_stubs(texts: Iterable[str]) -> dict[str, Stub]:
    """Parse ``STEP=BODY``, ``STEP=STATUS`` and ``STEP=STATUS:BODY`` values."""
    found = {}
    for text in texts:
        name, equals, response = text.partition("=")
        if not equals or not name:
            raise CommandError.of(
                f"invalid --answer value {text!r}", "use STEP=BODY, STEP=STATUS or STEP=STATUS:BODY"
            )
        found[name] = _parse_stub(response)
    return found


def _parse_stub(response: str) -> Stub:
    status, colon, rest = response.partition(":")
    if status == "down" and not colon:
        return Stub(0)
    if _STATUS.fullmatch(status):
        return Stub(int(status), read_body(rest, flag="--answer") if colon else None)
    return Stub(200, read_body(response, flag="--answer"))


_STATUS = re.compile(r"[1-5]\d\d")


def check_names(
    responses: Iterable[str], graphs: Iterable[SimulatedGraph], resolve_target: BackendResolver
) -> None:
    """Raise CommandError if an --answer names an unknown step."""
    known = {name for graph in graphs for name in simulator.iter_all_aliases(graph, resolve_target)}
    for name in responses:
        suggestions.require_choice(name, sorted(known), f"--answer {name}: unknown step")


def build_graph(resolved: ResolvedGraph, compat: Compat) -> SimulatedGraph:
    """Build the graph as its router would. Raises CommandError for bad header patterns."""
    return SimulatedGraph(
        str(resolved.ref), resolved.spec, parse_header_patterns(resolved.propagate, compat)
    )


def run(
    graph: SimulatedGraph,
    request: Request,
    graph_input: GraphInput,
    *,
    compat: Compat,
    resolve_target: BackendResolver,
    guard: simulator.CallGuard,
) -> SimulationResult:
    """Run a request through the graph with the router's engine."""
    method, path = request.method.encode(), request.path.encode()
    headers = [
        (name.encode("latin-1", "replace"), text.encode("latin-1", "replace"))
        for name, text in request.headers.items()
    ]
    return simulator.simulate(
        graph,
        interfaces.Request(method, path, headers, graph_input.body),
        graph_input.responses,
        compat=compat,
        chance=random.Random(graph_input.seed).random,
        resolve_backend=resolve_target,
        guard=guard,
    )


def format_lines(graph: str, walk: SimulationResult, *, trace: bool) -> Iterator[str]:
    """Format the steps in order. `trace` adds the headers of each call."""
    yield f"{graph}, step by step (with stub responses):"
    for event in walk.events:
        yield from (f"  {line}" for line in _format_event(event, trace=trace))
    status = simulator.format_status(walk.status) if walk.status else "none (connection closed)"
    yield f"  response {status}  {_format_body(walk.body)}".rstrip()


def to_json(graph: str, walk: SimulationResult) -> dict[str, Any]:
    """Convert a run to JSON values, with complete bodies."""
    return {
        "graph": graph,
        "events": [_event_to_json(event) for event in walk.events],
        "status": walk.status,
        "body": _decode(walk.body),
    }


def _format_event(event: StepEvent, *, trace: bool) -> Iterator[str]:
    step_name = f"{event.node}.{event.step}"
    if event.kind != "called":
        yield f"{event.kind:8} {step_name}: {event.text}"
        return
    yield f"called   {step_name}: {event.text}"
    if trace:
        yield from (f"  header {name}: {value}" for name, value in event.headers)
    yield f"  input  {_format_body(event.request_body)}".rstrip()
    if event.graph:
        yield f"  within {event.graph}:"
        for inner in event.nested:
            yield from (f"    {line}" for line in _format_event(inner, trace=trace))
    status = simulator.format_status(event.status) if event.status else "none (backend is down)"
    yield f"  output {status}  {_format_body(event.response_body)}".rstrip()


def _event_to_json(event: StepEvent) -> dict[str, Any]:
    common = {"kind": event.kind, "node": event.node, "step": event.step}
    if event.kind != "called":
        return {**common, "why": event.text}
    return {
        **common,
        "url": event.text,
        "headers": dict(event.headers),
        "got": _decode(event.request_body),
        "gave": {"status": event.status, "body": _decode(event.response_body)},
        **(_nested_to_json(event) if event.graph else {}),
    }


def _nested_to_json(event: StepEvent) -> dict[str, Any]:
    events = [_event_to_json(inner) for inner in event.nested]
    return {"within": {"graph": event.graph, "events": events}}


def _format_body(raw: bytes) -> str:
    """Format a body as one sanitized, truncated line."""
    text = sanitize(" ".join(_decode(raw).split()))
    return text if len(text) <= MAX_BODY_CHARS else f"{text[:MAX_BODY_CHARS]}... ({len(raw)} bytes)"


def _decode(raw: bytes) -> str:
    try:
        return raw.decode()
    except UnicodeDecodeError:
        return json.dumps(raw.decode("latin-1"))[1:-1]
