"""The `echo` image: responds with its identity and the request, over every protocol.

One port serves HTTP/1.1, WebSockets, server-sent events, cleartext HTTP/2 and gRPC, detected from a
connection's first bytes. After SIGTERM it fails its readiness probe but keeps serving until DRAIN
seconds have passed and no request is in flight. It is configured by the environment variables PORT,
GRPC_PORT (an identical second port), DRAIN, READY_AFTER, and the STATUS and DELAY of HTTP/1.1 echo
responses. With HANG_EVERY=N, every Nth POST gets no response. FAIL_PERCENT of the POSTs get 500.
With CLOSE_ON_DRAIN, each response after SIGTERM closes its connection.
"""

import asyncio
import contextlib
import json
import os
import signal
import time
from collections.abc import Awaitable, Callable
from typing import Any

from aiohttp import web

from ingressctl.proxy.local import echo_h2, echo_servers

Handler = Callable[[web.Request], Awaitable[web.StreamResponse]]
BACKLOG = 2048
"""That of uvicorn. After an outage, an activator connects for all its held requests at once."""
PREFACE = b"PRI * HTTP/2.0"
PROBE_HASH = "K-Network-Hash"
"""Echoed as Knative's queue-proxy does, so that a probe can tell old routes from new ones."""


class Echo:
    """The server's state: its readiness and the requests in flight."""

    def __init__(self) -> None:
        self.name = os.environ.get("HOSTNAME", "echo")
        self.namespace = os.environ.get("NAMESPACE", "default")
        self.port = int(os.environ.get("PORT", "8080"))
        self.ports = [self.port, *map(int, os.environ.get("GRPC_PORT", "").split())]
        self.version = os.environ.get("VERSION", "")
        self._ready_at = time.monotonic() + float(os.environ.get("READY_AFTER", "0"))
        self._drain = float(os.environ.get("DRAIN", "1"))
        self._closes_on_drain = "CLOSE_ON_DRAIN" in os.environ
        self._status = int(os.environ.get("STATUS", "200"))
        self._delay = float(os.environ.get("DELAY", "0"))
        self._hang_every = int(os.environ.get("HANG_EVERY", "0"))
        self._fail_percent = int(os.environ.get("FAIL_PERCENT", "0"))
        self._posts = 0
        self._failing = False
        self._busy = 0
        self._calls: set[asyncio.Transport] = set()
        self.terminating = asyncio.Event()

    async def handle(self, request: web.Request) -> web.StreamResponse:
        """Dispatch a request by its path, echoing it as JSON by default."""
        self._busy += 1
        try:
            response = await self._select_handler(request)(request)
        finally:
            self._busy -= 1
        if self._closes_on_drain and self.terminating.is_set():
            response.force_close()
        return response

    async def drain(self) -> None:
        """Wait for the drain period and then for all requests to finish."""
        await asyncio.sleep(self._drain)
        while self._busy or any(not call.is_closing() for call in self._calls):
            await asyncio.sleep(0.05)

    def track_h2(self, connection: asyncio.Transport) -> None:
        """Count an HTTP/2 connection as busy until it closes."""
        self._calls = {call for call in self._calls if not call.is_closing()} | {connection}

    def get_identity(self) -> dict[str, Any]:
        """Return the identity reported in HTTP/2 responses."""
        return {"pod": self.name, "namespace": self.namespace, "version": self.version}

    def _select_handler(self, request: web.Request) -> Handler:
        if request.headers.get("Upgrade", "").lower() == "websocket":
            return echo_servers.echo_websocket
        special: dict[str, Handler] = {
            "/ready": self._handle_ready,
            "/fail": self._handle_fail,
            "/exit": self._handle_exit,
            "/slow": self._handle_slow,
            "/events": _handle_events,
            "/v1/chat/completions": self._handle_chat,
        }
        self._posts += request.method == "POST"
        if self._hang_every and request.method == "POST" and self._posts % self._hang_every == 0:
            return _wait_for_disconnect
        return special.get(request.path, self._handle_echo)

    async def _handle_ready(self, request: web.Request) -> web.Response:
        is_ready = time.monotonic() >= self._ready_at and not self._failing
        return web.Response(status=200 if is_ready and not self.terminating.is_set() else 503)

    async def _handle_fail(self, request: web.Request) -> web.Response:
        """Start failing the readiness probe, or stop with ``?off``."""
        self._failing = "off" not in request.query
        return web.json_response({"failing": self._failing})

    async def _handle_exit(self, request: web.Request) -> web.Response:
        """Crash with ?code=N."""
        os._exit(int(request.query.get("code", "1")))

    async def _handle_slow(self, request: web.Request) -> web.Response:
        await asyncio.sleep(float(request.query.get("seconds", "1")))
        return await self._handle_echo(request)

    async def _handle_chat(self, request: web.Request) -> web.StreamResponse:
        """Stream the version in OpenAI's format, one letter at a time."""
        await request.read()
        stream = web.StreamResponse(headers={"Content-Type": "text/event-stream"})
        await stream.prepare(request)
        for letter in self.version:
            chunk = {"choices": [{"index": 0, "delta": {"content": letter}}]}
            await stream.write(f"data: {json.dumps(chunk)}\n\n".encode())
        await stream.write(b"data: [DONE]\n\n")
        return stream

    async def _handle_echo(self, request: web.Request) -> web.Response:
        is_due = self._posts * self._fail_percent % 100 < self._fail_percent
        status = 500 if is_due and request.method == "POST" else self._status
        body = await request.read()
        if self._delay:
            await asyncio.sleep(self._delay)
        headers = {"X-Pod": self.name}
        if PROBE_HASH in request.headers:
            headers[PROBE_HASH] = request.headers[PROBE_HASH]
        return web.json_response(
            {
                "pod": self.name,
                "namespace": self.namespace,
                "version": self.version,
                "port": self.port,
                "in_flight": self._busy,
                "peer": request.remote,
                "host": request.headers.get("Host", ""),
                "method": request.method,
                "path": request.raw_path,
                "headers": {name.lower(): value for name, value in request.headers.items()},
                "body": body.decode(errors="replace"),
            },
            status=status,
            headers=headers,
        )


async def _wait_for_disconnect(request: web.Request) -> web.Response:
    while request.transport is not None and not request.transport.is_closing():
        await asyncio.sleep(0.1)
    return web.Response(status=500)


async def _handle_events(request: web.Request) -> web.StreamResponse:
    stream = web.StreamResponse(headers={"Content-Type": "text/event-stream"})
    await stream.prepare(request)
    with contextlib.suppress(ConnectionResetError):
        for number in range(int(request.query.get("count", "3"))):
            await stream.write(f"data: {number}\n\n".encode())
            await asyncio.sleep(float(request.query.get("every", "0.1")))
    return stream


class _ProtocolSniffer(asyncio.Protocol):
    """Hands a connection to the HTTP/1.1 or HTTP/2 server based on its first bytes."""

    def __init__(self, echo: Echo, http1: web.Server) -> None:
        self._echo, self._http1 = echo, http1
        self._transport: asyncio.Transport | None = None
        self._first = b""

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        assert isinstance(transport, asyncio.Transport)
        self._transport = transport

    def data_received(self, data: bytes) -> None:
        assert self._transport is not None
        self._first += data
        is_h2 = self._first.startswith(PREFACE)
        if not is_h2 and PREFACE.startswith(self._first):
            return
        inner = echo_h2.create_protocol(self._echo.get_identity()) if is_h2 else self._http1()
        if is_h2:
            self._echo.track_h2(self._transport)
        self._transport.set_protocol(inner)
        inner.connection_made(self._transport)
        inner.data_received(self._first)


async def serve() -> None:
    """Serve until SIGTERM, then drain."""
    echo = Echo()
    app = web.Application(client_max_size=0)
    app.router.add_route("*", "/{path:.*}", echo.handle)
    runner = web.AppRunner(app, access_log=None)
    await runner.setup()
    assert runner.server is not None
    http1 = runner.server
    loop = asyncio.get_running_loop()
    loop.add_signal_handler(signal.SIGTERM, echo.terminating.set)
    servers = [
        await loop.create_server(
            lambda: _ProtocolSniffer(echo, http1), "0.0.0.0", port, backlog=BACKLOG
        )
        for port in echo.ports
    ]
    await echo.terminating.wait()
    await echo.drain()
    for server in servers:
        server.close()
    await runner.cleanup()


if __name__ == "__main__":
    asyncio.run(serve())
