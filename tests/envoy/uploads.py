"""Clients that upload large bodies, and a gateway in front of the activator."""

import asyncio
import contextlib
import socket
from pathlib import Path

from ingressctl.core.model import External, RewriteHost, SetHeaders, WeightedBackend
from ingressctl.providers.envoy.upstream.service_discovery import Address
from tests.envoy import activator_rig, route_builders
from tests.envoy.activator_rig import LOOPBACK

CHUNK = bytes(50_000)


class Backends:
    """Facts that give each Service one endpoint. Port 81 uses HTTP/2."""

    def __init__(self, addresses):
        self._addresses = addresses

    def h2(self, service, port):
        return port == 81

    def addresses(self, target, port):
        return (self._addresses[target.name],)


def build_routes(name, port):
    """As in Knative mode, the public host leads to the local gateway and then to the revision."""
    inner = f"{name}.ns.svc.cluster.local"
    hop = WeightedBackend(External("local-gateway", route_builders.LOCAL.name), 80)
    first = route_builders.rule("hop", hop, filters=(RewriteHost(inner),))
    headers = SetHeaders(tuple(activator_rig.name_revision(name).items()))
    second = route_builders.rule("to", route_builders.split(name, port=port), filters=(headers,))
    return route_builders.route(
        name,
        route_builders.group(name, first),
        route_builders.group(inner, second, entry=route_builders.LOCAL),
    )


async def route_to(gateway, addresses, port=80):
    """Serve each name of `addresses` as a host."""
    routes = [build_routes(name, port) for name in addresses]
    owned = {route.owner.ref: (route,) for route in routes}
    await gateway.gateway.publish(gateway.book.replace(owned, Backends(addresses)))


async def route_to_activator(gateway, activator, *revisions):
    await route_to(gateway, dict.fromkeys(revisions, Address(LOOPBACK, activator.port)))


def format_headers(host, size, *, is_chunked=False):
    framing = "Transfer-Encoding: chunked" if is_chunked else f"Content-Length: {size}"
    named = "".join(
        f"{key}: {value}\r\n" for key, value in activator_rig.name_revision(host).items()
    )
    return f"POST /upload HTTP/1.1\r\nHost: {host}\r\n{named}{framing}\r\n\r\n".encode()


class Upload:
    """One request on its own connection. `sent` counts the body's bytes as they leave."""

    def __init__(self, port, host, size):
        self.sent = 0
        self._ports = ()
        self.response = asyncio.create_task(self._run(port, host, size))

    def count_unread(self):
        """Return the sent bytes that wait in the receive queue of the server's socket."""
        lines = Path("/proc/net/tcp").read_text().splitlines()[1:]
        for _, local, remote, _, queues, *_ in map(str.split, lines):
            if (int(local[-4:], 16), int(remote[-4:], 16)) == self._ports:
                return int(queues.partition(":")[2], 16)
        raise LookupError(f"no connection between the ports {self._ports}")

    async def _run(self, port, host, size):
        """Return the status and the body, or 0 and the error."""
        with socket.socket() as client:
            client.setblocking(False)
            # Thousands of clients with the default buffers would exhaust the machine's TCP memory.
            client.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 1 << 16)
            await asyncio.get_running_loop().sock_connect(client, (LOOPBACK, port))
            self._ports = port, client.getsockname()[1]
            sender = asyncio.create_task(self._send(client, host, size))
            try:
                return await read_response(client)
            except ConnectionError as error:
                return 0, type(error).__name__
            finally:
                sender.cancel()
                await asyncio.wait([sender])

    async def _send(self, client, host, size):
        """Unlike an asyncio stream, keep a response that arrived before a write failed."""
        send = asyncio.get_running_loop().sock_sendall
        with contextlib.suppress(ConnectionError):
            await send(client, format_headers(host, size))
            while chunk := CHUNK[: size - self.sent]:
                await send(client, chunk)
                self.sent += len(chunk)
                await asyncio.sleep(0)


async def read_response(client):
    received = ""
    while data := await asyncio.get_running_loop().sock_recv(client, 1 << 16):
        received += data.decode()
        headers, end, body = received.partition("\r\n\r\n")
        if end and f"content-length: {len(body)}" in headers.lower().splitlines():
            return int(headers.split()[1]), body
    raise ConnectionAbortedError


@contextlib.asynccontextmanager
async def serve_without_reading():
    """Yield the address of a model server that accepts connections and reads nothing."""
    with socket.create_server((LOOPBACK, 0), backlog=4096) as server:
        yield Address(*server.getsockname())
