"""One stub server for all Services, which it tells apart by loopback address.

All of 127.0.0.0/8 is local, so thousands of Services need only one listener per port number. The
address comes from the socket, so a route cannot fake it.
"""

import asyncio
import functools
from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from aiohttp import web

from ingressctl.proxy.local import echo_h2

Identity = Mapping[str, Any]

H2_PORTS = frozenset({81, 9000})
"""Ports that are named as gRPC or cleartext HTTP/2. All others use HTTP/1.1."""


def get_address(number: int) -> str:
    """Return the loopback address of the numbered Service."""
    return f"127.{1 + number // 62500}.{number // 250 % 250}.{1 + number % 250}"


class Stubs:
    """The stub listeners. `ports` maps each Service port to its actual port."""

    def __init__(self) -> None:
        self.ports: dict[int, int] = {}
        self.received: Counter[tuple[str, str]] = Counter()
        """HTTP/1.1 requests by stub address and path."""
        self._servers: list[asyncio.Server] = []
        self._open: set[asyncio.Transport] = set()

    async def start(self, numbers: Iterable[int]) -> None:
        """Start a listener for each Service port."""
        loop = asyncio.get_running_loop()
        http1 = functools.partial(_create_http1_handler, self.received)
        for number in numbers:
            inner = echo_h2.create_protocol if number in H2_PORTS else http1
            make = functools.partial(_Dispatcher, number, inner, self._open)
            server = await loop.create_server(make, "0.0.0.0", 0)
            self.ports[number] = server.sockets[0].getsockname()[1]
            self._servers.append(server)

    def stop(self) -> None:
        """Close all listeners and connections."""
        for server in self._servers:
            server.close()
        for transport in self._open:
            transport.abort()


class _Dispatcher(asyncio.Protocol):
    """Identifies the Service from a connection's local address and starts its handler."""

    def __init__(
        self,
        port: int,
        inner: Callable[[Identity], asyncio.Protocol],
        connections: set[asyncio.Transport],
    ) -> None:
        self._port, self._inner, self._connections = port, inner, connections

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        assert isinstance(transport, asyncio.Transport)
        self._connections.add(transport)
        address = transport.get_extra_info("sockname")[0]
        inner = self._inner({"address": address, "port": self._port})
        transport.set_protocol(inner)
        inner.connection_made(transport)


def _create_http1_handler(
    received: Counter[tuple[str, str]], identity: Identity
) -> asyncio.Protocol:
    async def handle(request: web.BaseRequest) -> web.StreamResponse:
        await request.read()
        received[identity["address"], request.path] += 1
        headers = {name.lower(): ",".join(request.headers.getall(name)) for name in request.headers}
        seen = {"host": request.headers.get("Host", ""), "path": request.raw_path}
        return web.json_response({**identity, **seen, "headers": headers})

    return web.Server(handle, access_log=None)()
