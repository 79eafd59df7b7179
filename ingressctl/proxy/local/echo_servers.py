"""Echo servers that stand in for models and respond with their name and the request.

Each Service port has its own server, so a response proves where the request arrived. The name comes
from the server, not from a header that a route could set.
"""

import asyncio
import contextlib
import math
import socket
from collections.abc import Iterable
from typing import Any

from aiohttp import WSMsgType, web

from ingressctl.api.records import Record
from ingressctl.providers.envoy.upstream.service_discovery import Address
from ingressctl.proxy.local import echo_h2

HEADER_BYTES = 16 * 1024 * 1024
EVENT_SECONDS = 0.2


class EchoIdentity(Record):
    """The Service port that an echo server stands in for."""

    service: str
    namespace: str
    port: int
    h2: bool = False


class EchoServers:
    """A set of echo servers, each started on demand."""

    def __init__(self) -> None:
        self._addresses: dict[EchoIdentity, Address] = {}
        self._runners: list[web.AppRunner] = []
        self._servers: list[asyncio.Server] = []

    async def serve(self, identities: Iterable[EchoIdentity]) -> None:
        """Start the servers that are not running yet."""
        for identity in identities:
            if identity not in self._addresses:
                start = self._start_h2 if identity.h2 else self._start_http1
                self._addresses[identity] = await start(identity)

    def get_address(self, identity: EchoIdentity) -> Address | None:
        """Return a server's address, or None if it has not been started."""
        return self._addresses.get(identity)

    async def stop(self) -> None:
        """Stop all servers."""
        for server in self._servers:
            server.close()
        for runner in self._runners:
            await runner.cleanup()

    async def _start_http1(self, identity: EchoIdentity) -> Address:
        runner = web.AppRunner(
            create_app(identity),
            access_log=None,
            shutdown_timeout=0.1,
            max_line_size=HEADER_BYTES,
            max_field_size=HEADER_BYTES,
        )
        sock = _open_socket()
        await runner.setup()
        self._runners.append(runner)
        await web.SockSite(runner, sock).start()
        return Address(*sock.getsockname())

    async def _start_h2(self, identity: EchoIdentity) -> Address:
        sock = _open_socket()
        self._servers.append(await echo_h2.serve(_describe_identity(identity), sock))
        return Address(*sock.getsockname())


def _open_socket() -> socket.socket:
    """Listen on a free local port. Unlike asyncio, raise OSError if there is no socket."""
    return socket.create_server(("127.0.0.1", 0))


def create_app(identity: EchoIdentity) -> web.Application:
    """Create the HTTP/1.1 app: JSON (delayed by ``?seconds=N``), SSE and WebSocket echo."""

    async def handle(request: web.Request) -> web.StreamResponse:
        if request.headers.get("Upgrade", "").lower() == "websocket":
            return await echo_websocket(request)
        if request.path.endswith("/events"):
            return await _stream_events(request)
        try:
            await request.read()
        except ConnectionError, web.RequestPayloadError:
            raise web.HTTPBadRequest(text="the body is incomplete or corrupt\n") from None
        await asyncio.sleep(_read_number(request, "seconds", 0))
        return web.json_response(_describe_request(identity, request))

    app = web.Application(client_max_size=0)
    app.router.add_route("*", "/{path:.*}", handle)
    return app


def _read_number(request: web.Request, name: str, default: float) -> float:
    """Return a query parameter, or answer with 400 if it is not a finite number."""
    with contextlib.suppress(ValueError):
        if math.isfinite(number := float(request.query.get(name, default))):
            return number
    raise web.HTTPBadRequest(text=f"the query parameter {name} must be a number\n")


def _describe_identity(identity: EchoIdentity) -> dict[str, Any]:
    return {
        "service": identity.service,
        "namespace": identity.namespace,
        "port": identity.port,
    }


def _describe_request(identity: EchoIdentity, request: web.Request) -> dict[str, Any]:
    return {
        **_describe_identity(identity),
        "host": request.headers.get("Host", ""),
        "method": request.method,
        "path": request.raw_path,
        "headers": {
            name.lower(): ",".join(request.headers.getall(name)) for name in request.headers
        },
    }


async def echo_websocket(request: web.Request) -> web.WebSocketResponse:
    """Accept a WebSocket and send every message back."""
    channel = web.WebSocketResponse()
    await channel.prepare(request)
    async for message in channel:
        if message.type is WSMsgType.TEXT:
            await channel.send_str(message.data)
        elif message.type is WSMsgType.BINARY:
            await channel.send_bytes(message.data)
    return channel


async def _stream_events(request: web.Request) -> web.StreamResponse:
    """Send server-sent events until the client disconnects, or ``?count=N`` of them."""
    count = _read_number(request, "count", 0)
    pause = _read_number(request, "every", EVENT_SECONDS)
    stream = web.StreamResponse(headers={"Content-Type": "text/event-stream"})
    await stream.prepare(request)
    number = 0
    with contextlib.suppress(ConnectionResetError):
        while not count or number < count:
            await stream.write(f"data: {number}\n\n".encode())
            number += 1
            await asyncio.sleep(pause)
    return stream
