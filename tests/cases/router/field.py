"""Evaluate a field case's `router` assertions against its rendered router.

An unknown field fails the case.
"""

import asyncio
import functools
import json
from collections.abc import AsyncIterator, Iterator, Mapping
from contextlib import asynccontextmanager
from typing import Any, NamedTuple

from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.refs import ref_of
from ingressctl.core.compat.differences import Compat
from ingressctl.core.snapshot import Snapshot
from tests.cases import comparison, field_state
from tests.cases.field_state import State
from tests.cases.router import fast_clock, field_assertions, http_reader, in_process
from tests.cases.router.field_assertions import RecordedResponse
from tests.cases.router.field_stubs import Stubs, encode_body
from tests.cases.router.loopback_client import LoopbackClient
from tests.cases.router.tls_contexts import TlsContexts

KEYS = frozenset("stubs requests rest stop".split())
REQUEST_KEYS = frozenset("name send expect repeat concurrency stubs graph sidecar".split())
SEND_KEYS = frozenset("method path headers body bodyBase64".split())
LONG_DELAY_SECONDS = 10.0
"""A case with a longer stub delay runs on an accelerated clock."""
CLOCK_SPEEDUP = 25.0


class RouterConfig(NamedTuple):
    """The graph and environment that a router starts with."""

    graph: dict[str, Any]
    environment: dict[str, str]


def evaluate(spec: Mapping[str, Any], state: State, compat: Compat) -> list[str]:
    """Send each request of the case and return the failures."""
    validate_keys(spec, KEYS, "router")
    failures: list[str] = []
    for request in spec["requests"]:
        validate_keys(request, REQUEST_KEYS, "request")
        validate_keys(request["send"], SEND_KEYS, "send")
        stubs = {**(spec.get("stubs") or {}), **(request.get("stubs") or {})}
        loop = functools.partial(fast_clock.AcceleratedLoop, _choose_clock_speed(stubs))
        with asyncio.Runner(loop_factory=loop) as runner:
            found = runner.run(_run_request(request, stubs, _render_config(request, state), compat))
        failures += [f"{request['name']}: {failure}" for failure in found]
    return failures


def validate_keys(spec: Mapping[str, Any], keys: frozenset[str], label: str) -> None:
    """Raise ValueError for an unknown key."""
    unknown = set(spec) - keys
    if unknown:
        raise ValueError(f"{label} has unknown keys: {sorted(unknown)}")


def _choose_clock_speed(stubs: Mapping[str, Any]) -> float:
    longest = max((stub.get("delaySeconds") or 0 for stub in stubs.values()), default=0)
    return CLOCK_SPEEDUP if longest > LONG_DELAY_SECONDS else 1.0


def _render_config(request: Mapping[str, Any], state: State) -> RouterConfig:
    """Render the request's own graph if it has one, otherwise the case's graph."""
    if "graph" in request:
        own = comparison.parse_documents(request["graph"])
        others = [obj for obj in state.before if ref_of(obj)[:2] != inferencegraphs.KIND]
        world = Snapshot.of([*others, *own])
        state = field_state.converge("request", world, state.settings, workloads=True)
    (rendered,) = iter_router_configs(state)
    return rendered


def iter_router_configs(state: State) -> Iterator[RouterConfig]:
    """Yield the router configuration of each graph in a state."""
    for step in state.cascade.steps:
        for child in step.outcome.children:
            template = (child.body.get("spec") or {}).get("template") or {}
            for item in (template.get("spec") or {}).get("containers") or ():
                if (item.get("args") or [""])[0] == "--graph-json":
                    variables = {entry["name"]: entry["value"] for entry in item.get("env") or ()}
                    yield RouterConfig(json.loads(item["args"][1]), variables)


async def _run_request(
    request: Mapping[str, Any], stubs: Mapping[str, Any], rendered: RouterConfig, compat: Compat
) -> list[str]:
    identity = TlsContexts.of(stubs)
    steps = Stubs(dict(stubs), identity.serves)
    await steps.start()
    try:
        async with _run_fake_sidecar(enabled=bool(request.get("sidecar"))) as mesh_port:
            client = LoopbackClient(steps.ports, mesh_port=mesh_port, context=identity.trusts)
            async with in_process.run_router(*rendered, compat, client=client) as port:
                responses = await send_requests(request, port)
        return list(field_assertions.evaluate(request["expect"], responses, steps))
    finally:
        await steps.stop()


@asynccontextmanager
async def _run_fake_sidecar(*, enabled: bool) -> AsyncIterator[int]:
    """Yield a sidecar admin port, which is closed unless `enabled`."""

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await http_reader.read_head(reader)
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
        writer.close()

    server = await asyncio.start_server(serve, "127.0.0.1", 0)
    port = int(server.sockets[0].getsockname()[1])
    if not enabled:
        server.close()
    try:
        yield port
    finally:
        server.close()


async def send_requests(request: Mapping[str, Any], port: int) -> list[RecordedResponse]:
    """Send the request `repeat` times over keep-alive connections."""
    remaining = iter(range(int(request.get("repeat") or 1)))
    responses: list[RecordedResponse] = []

    async def client() -> None:
        reader, writer = await asyncio.open_connection("127.0.0.1", port)
        try:
            for _ in remaining:
                writer.write(encode_request(request["send"]))
                responses.append(await _read_response(reader, request["send"]["method"]))
        finally:
            writer.close()

    clients = int(request.get("concurrency") or min(8, int(request.get("repeat") or 1)))
    await asyncio.gather(*(client() for _ in range(clients)))
    return responses


def encode_request(send: Mapping[str, Any]) -> bytes:
    """Serialize a request as HTTP/1.1."""
    body = encode_body(send)
    fields = {"Host": "graph", **(send.get("headers") or {}), "Content-Length": str(len(body))}
    lines = "".join(f"{name}: {value}\r\n" for name, value in fields.items())
    return f"{send['method']} {send['path']} HTTP/1.1\r\n{lines}\r\n".encode() + body


async def _read_response(reader: asyncio.StreamReader, method: str) -> RecordedResponse:
    clock = asyncio.get_running_loop().time
    head = await http_reader.read_head(reader)
    if head is None:
        raise ConnectionError("the connection closed without a response")
    if http_reader.is_bodiless(head, method):
        return RecordedResponse(head, b"", [])
    if (head.one("Transfer-Encoding") or "") != "chunked":
        return RecordedResponse(head, await http_reader.read_body(reader, head), [])
    pieces, timestamps = [], []
    async for piece in http_reader.read_chunks(reader):
        pieces.append(piece)
        timestamps.append(clock())
    return RecordedResponse(head, b"".join(pieces), timestamps)
