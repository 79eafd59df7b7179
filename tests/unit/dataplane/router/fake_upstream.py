"""A fake upstream client that returns scripted responses and records calls."""

import asyncio
from collections.abc import AsyncIterator, Callable
from typing import Any, NamedTuple

import orjson

from ingressctl.api.kserve import inferencegraphs
from ingressctl.core.compat.differences import Compat
from ingressctl.dataplane.http.interfaces import Headers, Request, Response, Target, UpstreamError
from ingressctl.dataplane.router.execution import engine

JSON = (b"content-type", b"application/json")


class RecordedCall(NamedTuple):
    host: str
    path: bytes
    headers: dict[bytes, bytes]
    body: bytes
    deadline: float | None
    stream: bool
    method: bytes


class FakeStream:
    """A response stream that records whether it was closed."""

    def __init__(self, *pieces: bytes) -> None:
        self.pieces = list(pieces)
        self.closed = False

    def __aiter__(self) -> AsyncIterator[bytes]:
        return self

    async def __anext__(self) -> bytes:
        if not self.pieces:
            raise StopAsyncIteration
        return self.pieces.pop(0)

    async def aclose(self) -> None:
        self.closed = True


Script = Any
"""A scripted result: a JSON or bytes body, a response, a step error or a callable.

A (seconds, script) tuple adds a delay. A list gives one result per call and repeats the last.
"""


class FakeUpstream:
    """An upstream client with one script per host."""

    def __init__(self, **hosts: Script) -> None:
        self.hosts = hosts
        self.calls: list[RecordedCall] = []
        self.open = 0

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
        called = RecordedCall(
            target.host, target.path, dict(headers), body, deadline, stream, method
        )
        self.calls.append(called)
        script = self.hosts[target.host]
        if isinstance(script, list):
            script = script.pop(0) if len(script) > 1 else script[0]
        self.open += 1
        try:
            return await self._play(script, called)
        finally:
            self.open -= 1

    async def _play(self, script: Script, called: RecordedCall) -> Response:
        if isinstance(script, tuple):
            delay, script = script
            await self._wait(delay, called.deadline)
        if isinstance(script, UpstreamError):
            raise script
        if isinstance(script, Callable):
            script = script(called)
        if isinstance(script, Response):
            return Response(script.status, list(script.headers), script.body, script.stream)
        if isinstance(script, bytes):
            return Response(200, [(b"content-type", b"text/plain")], script)
        return Response(200, [JSON], orjson.dumps(script))

    async def _wait(self, delay: float, deadline: float | None) -> None:
        loop = asyncio.get_running_loop()
        if deadline is not None and loop.time() + delay > deadline:
            await asyncio.sleep(max(0.0, deadline - loop.time()))
            raise UpstreamError("late", "the step timed out", sent=True)
        await asyncio.sleep(delay)

    @property
    def order(self) -> list[str]:
        return [called.host for called in self.calls]


def unreachable() -> UpstreamError:
    return UpstreamError("unreachable", "the connection was refused", sent=False)


def lost() -> UpstreamError:
    return UpstreamError("lost", "the step closed the connection early", sent=True)


def error_response(status: int, body: Any = None, *headers: tuple[bytes, bytes]) -> Response:
    text = orjson.dumps({"detail": status} if body is None else body)
    return Response(status, [JSON, *headers], text)


def graph(root: str, *steps: dict[str, Any], **nodes: Any) -> dict[str, Any]:
    """Build a graph. Pass other nodes as (type, steps) and extra fields as `spec`."""
    spec = nodes.pop("spec", {})
    children = {name: {"routerType": kind, "steps": inner} for name, (kind, inner) in nodes.items()}
    return {"nodes": {"root": {"routerType": root, "steps": list(steps)}, **children}, **spec}


def step(host: str = "", **fields: Any) -> dict[str, Any]:
    return {**({"serviceUrl": f"http://{host}/v1"} if host else {}), **fields}


def build_engine(
    spec: dict[str, Any], upstream: FakeUpstream, compat: str = "better", **options: Any
) -> engine.GraphEngine:
    options.setdefault("propagate", None)
    return engine.build(
        inferencegraphs.parse_spec(spec), upstream=upstream, compat=Compat.parse(compat), **options
    )


def request(
    body: Any = None, *headers: tuple[bytes, bytes], deadline: float | None = None
) -> Request:
    raw = (
        body
        if isinstance(body, bytes)
        else orjson.dumps({"instances": [1]} if body is None else body)
    )
    return Request(b"POST", b"/", [(b"host", b"g"), JSON, *headers], raw, deadline)


async def run_graph(
    spec: dict[str, Any],
    upstream: FakeUpstream,
    body: Any = None,
    *headers: tuple[bytes, bytes],
    compat: str = "better",
    deadline: float | None = None,
    **options: Any,
) -> Response:
    """Send one request through a graph."""
    incoming = request(body, *headers, deadline=deadline)
    return await build_engine(spec, upstream, compat, **options).run(incoming)


def parse_body(response: Response) -> Any:
    return orjson.loads(response.body)
