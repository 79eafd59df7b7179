"""Offline execution of a graph against stubs, recording each call and decision.

The real engine runs, but nothing is sent. Each stub returns a configured response or imitates a
model server. Steps that target other graphs are simulated recursively.
"""

import asyncio
import contextlib
import itertools
import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import Literal

import msgspec
import orjson

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_mapping, parse_json
from ingressctl.api.kserve.inferencegraphs import Spec
from ingressctl.api.records import Record, replace
from ingressctl.core.compat.differences import Compat
from ingressctl.dataplane.http import wire
from ingressctl.dataplane.http.client import targets
from ingressctl.dataplane.http.interfaces import (
    CallOutcome,
    DropConnectionError,
    Headers,
    Request,
    Response,
    Target,
    UpstreamError,
)
from ingressctl.dataplane.http.server import builtin_routes
from ingressctl.dataplane.router import graph_settings
from ingressctl.dataplane.router.execution import engine
from ingressctl.dataplane.router.execution.nodes import DecisionListener

FALLBACK_SUFFIX = " (fallback)"
"""Appended to a step's name to identify its fallback."""

JSON = (b"content-type", b"application/json")

MAX_GRAPH_CALLS = 1000
"""Limit on simulated calls to nested graphs, which can grow exponentially."""


class Stub(Record):
    """A step's canned response. A `body` of None imitates a model; status 0 is unreachable."""

    status: int = 200
    body: bytes | None = None


class StepEvent(Record):
    """A step that was called, selected or skipped.

    `text` is the URL of a call or the reason for a decision. `headers` are the request headers. For
    a call to another graph, `graph` is its name and `nested` holds its events.
    """

    kind: Literal["called", "taken", "skipped"]
    node: str
    step: str
    text: str
    request_body: bytes = b""
    response_body: bytes = b""
    status: int = 0
    headers: tuple[tuple[str, str], ...] = ()
    graph: str = ""
    nested: tuple[StepEvent, ...] = ()


class SimulatedGraph(Record):
    """A resolved graph and the PROPAGATE_HEADERS patterns of its router."""

    name: str
    spec: Spec
    propagate: list[str] | None


BackendResolver = Callable[[Target], SimulatedGraph | Stub | None]
"""Returns the graph or stub that serves a target, or None if it is unknown."""

CallGuard = Callable[[str, StepEvent], Stub | None]
"""Returns the response with which a policy refuses a call of the named graph, if one does."""


class SimulationResult(Record):
    """The recorded events and final response. Status 0 means a dropped connection."""

    events: tuple[StepEvent, ...]
    status: int
    body: bytes


def simulate(
    graph: SimulatedGraph,
    request: Request,
    stubs: Mapping[str, Stub],
    *,
    compat: Compat,
    chance: Callable[[], float],
    resolve_backend: BackendResolver,
    guard: CallGuard | None = None,
) -> SimulationResult:
    """Simulate a request. `stubs` is keyed by the names from `list_step_aliases`."""
    return asyncio.run(
        _simulate_graph(
            graph, request, _SimulationOptions(stubs, compat, chance, resolve_backend, guard), ()
        )
    )


async def _simulate_graph(
    graph: SimulatedGraph, request: Request, options: _SimulationOptions, ancestors: tuple[str, ...]
) -> SimulationResult:
    builtin = _get_builtin_response(request, graph.spec, options.compat)
    if builtin is not None:
        return SimulationResult((), builtin.status, builtin.body)
    recorder = _Recorder(graph.name, options, (*ancestors, graph.name))
    built = engine.build(
        graph.spec,
        propagate=graph.propagate,
        upstream=recorder,
        compat=options.compat,
        observe=recorder,
        listener=recorder,
        chance=options.chance,
    )
    response = await _run_buffered(built, request)
    return SimulationResult(tuple(recorder.events), response.status, response.body)


def _get_builtin_response(request: Request, spec: Spec, compat: Compat) -> Response | None:
    """Return the response that the server gives without running the graph, if any."""
    server_settings = graph_settings.from_graph(spec, compat, max_request_bytes=None)
    limit = server_settings.limits.body_bytes
    response = builtin_routes.respond(request, server_settings.behavior, unready=False)
    if response is None and limit is not None and len(request.body) > limit:
        text = f"the body is larger than {limit} bytes"
        return Response(413, (), wire.encode_error_body(text))
    return response


def list_step_aliases(graph: str, node: str, step: str, target: Target) -> tuple[str, ...]:
    """Return the names by which a user can refer to a step.

    They are GRAPH/NODE.STEP, NODE.STEP, STEP, the Service and the InferenceService.
    """
    service = service_hosts.get_name(target.host)
    component = re.sub("-(predictor|transformer)$", "", service)
    name = graph.rpartition("/")[2]
    return f"{name}/{node}.{step}", f"{node}.{step}", step, service, component


def iter_all_aliases(graph: SimulatedGraph, resolve_backend: BackendResolver) -> Iterator[str]:
    """Yield the aliases of all steps in the graph and in the graphs that it calls."""
    pending, seen = [graph], {graph.name}
    while pending:
        current = pending.pop()
        for node, step, target in _iter_targets(current.spec):
            yield from list_step_aliases(current.name, node, step, target)
            inner = resolve_backend(target)
            if isinstance(inner, SimulatedGraph) and inner.name not in seen:
                seen.add(inner.name)
                pending.append(inner)


def _iter_targets(spec: Spec) -> Iterator[tuple[str, str, Target]]:
    """Yield the node, name and target of each step and fallback that has a valid URL."""
    for node, node_spec in spec.nodes.items():
        for index, step in enumerate(node_spec.steps or ()):
            step_id = step.name or str(index)
            yield from _try_parse_target(node, step_id, step.serviceUrl)
            if step.fallback is not None:
                yield from _try_parse_target(
                    node, f"{step_id}{FALLBACK_SUFFIX}", step.fallback.serviceUrl
                )


def _try_parse_target(node: str, step: str, url: str) -> Iterator[tuple[str, str, Target]]:
    with contextlib.suppress(targets.InvalidTargetError):
        yield node, step, targets.parse_target(url)


async def _run_buffered(graph_engine: engine.GraphEngine, request: Request) -> Response:
    try:
        response = await graph_engine.run(request)
    except DropConnectionError:
        return Response(0, (), b"")
    if response.stream is None:
        return response
    chunks = [chunk async for chunk in response.stream]
    return Response(response.status, response.headers, b"".join(chunks))


class _SimulationOptions(Record):
    """The inputs shared by all graphs in a simulation."""

    stubs: Mapping[str, Stub]
    compat: Compat
    chance: Callable[[], float]
    resolve_backend: BackendResolver
    guard: CallGuard | None
    calls: Iterator[int] = msgspec.field(default_factory=itertools.count)


@dataclass(slots=True)
class _Recorder(DecisionListener):
    """Acts as the engine's client, metrics registry and listener in order to record events."""

    graph: str
    options: _SimulationOptions
    graph_stack: tuple[str, ...]
    events: list[StepEvent] = field(default_factory=list)
    _current_step: tuple[str, str] = ("", "")

    def step(self, node: str, step: str) -> _StepTracker:
        """Return a tracker that attributes calls to this step."""
        return _StepTracker(self, (node, step))

    def record_skipped(self, node: str, step: str, reason: str) -> None:
        """Record a skipped step."""
        self.events.append(StepEvent("skipped", node, step, reason))

    def record_selected(self, node: str, step: str, reason: str) -> None:
        """Record a selected step."""
        self.events.append(StepEvent("taken", node, step, reason))

    def begin(self, step_id: tuple[str, str]) -> None:
        """Set the step for the call that follows in the same event loop iteration."""
        self._current_step = step_id

    async def call(
        self,
        target: Target,
        headers: Headers,
        body: bytes,
        *,
        deadline: float | None,
        stream: bool,
        method: bytes = b"POST",
    ) -> Response:
        """Record the call and return its simulated response."""
        node, step = self._current_step
        event = StepEvent(
            "called",
            node,
            step,
            _format_url(target),
            request_body=body,
            headers=tuple(_redact_headers(headers, target.authorization)),
        )
        event = await self._add_response(event, target, Request(method, target.path, headers, body))
        self.events.append(event)
        if not event.status:
            raise UpstreamError("unreachable", "no connection", sent=False)
        return Response(event.status, [JSON], event.response_body)

    async def _add_response(self, event: StepEvent, target: Target, request: Request) -> StepEvent:
        """Complete the event from a stub, a nested graph or an imitated model."""
        stubs = self.options.stubs
        aliases = list_step_aliases(self.graph, event.node, event.step, target)
        configured = (stubs[name] for name in aliases if name in stubs)
        refusal = self.options.guard(self.graph, event) if self.options.guard else None
        backend = next(configured, None) or refusal or self.options.resolve_backend(target)
        if isinstance(backend, SimulatedGraph):
            return await self._simulate_nested(event, backend, request)
        stub = backend or Stub()
        response_body = _imitate_model(target, request.body) if stub.body is None else stub.body
        return replace(
            event, response_body=response_body if stub.status else b"", status=stub.status
        )

    async def _simulate_nested(
        self, event: StepEvent, graph: SimulatedGraph, request: Request
    ) -> StepEvent:
        if graph.name in self.graph_stack:
            return replace(event, text=f"{event.text} (infinite loop back to {graph.name})")
        if next(self.options.calls) >= MAX_GRAPH_CALLS:
            return replace(event, text=f"{event.text} (not simulated: too many calls)", status=200)
        result = await _simulate_graph(graph, request, self.options, self.graph_stack)
        return replace(
            event,
            response_body=result.body,
            status=result.status,
            graph=graph.name,
            nested=result.events,
        )


class _StepTracker(Record):
    """A CallMetrics implementation that reports which step is about to make a call."""

    recorder: _Recorder
    step_id: tuple[str, str]

    def begin(self) -> None:
        self.recorder.begin(self.step_id)

    def end(self, outcome: CallOutcome, seconds: float) -> None:
        """Do nothing, because the call records its own result."""

    def record_retry(self) -> None:
        """Do nothing, because each attempt is recorded as a call."""

    def record_fallback(self) -> None:
        """Attribute the next call to the step's fallback."""
        node, step = self.step_id
        self.recorder.begin((node, f"{step}{FALLBACK_SUFFIX}"))


def _format_url(target: Target) -> str:
    scheme = "https" if target.tls else "http"
    return f"{scheme}://{target.authority.decode()}{target.path.decode()}"


def _redact_headers(headers: Headers, login: bytes) -> Iterator[tuple[str, str]]:
    """Decode headers for display, masking credentials that came from the URL."""
    for name, text in headers:
        yield name.decode("latin-1"), "***" if login and text == login else text.decode("latin-1")


def _imitate_model(target: Target, body: bytes) -> bytes:
    """Echo v1 instances as predictions or v2 inputs as outputs, or name the service."""
    name = service_hosts.get_name(target.host)
    request = get_mapping(parse_json(body, orjson.loads))
    if isinstance(request.get("instances"), list):
        return orjson.dumps({"predictions": request["instances"]})
    if isinstance(request.get("inputs"), list):
        return orjson.dumps({"model_name": name, "outputs": request["inputs"]})
    return orjson.dumps({"service": name})


def format_status(status: int) -> str:
    """Format a status with its reason phrase, such as ``503 Service Unavailable``."""
    try:
        return f"{status} {HTTPStatus(status).phrase}"
    except ValueError:
        return str(status)
