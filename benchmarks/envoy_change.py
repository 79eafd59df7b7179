"""Measure how quickly a weight change reaches traffic when Envoy has 10,000 hosts.

The time runs from the new Route value to the first response from the new backend, so it covers
serialization, xDS and Envoy's update. Also measures requests with a mixed-case Host. Prints JSON.
"""

import asyncio
import json
import random
import statistics
import sys
import time

from ingressctl.core.model import External, Host, HostGroup, Route, Rule, Service, WeightedBackend
from ingressctl.providers.envoy import snapshot
from ingressctl.providers.envoy.upstream.service_discovery import Address
from ingressctl.proxy.local.gateway import LocalGateway
from tests.envoy import route_builders
from tests.ports import allocate_port

HOSTS = 10_000
CHANGES = 300
REQUESTS = 3_000


class TwoBackends:
    """Resolves the canary to one port and every other Service to another."""

    def __init__(self, stable: int, canary: int) -> None:
        self.stable, self.canary = stable, canary

    def h2(self, service: Service, port: int) -> bool:
        return False

    def addresses(self, target: Service | External, port: int) -> tuple[Address, ...]:
        is_canary = isinstance(target, Service) and target.name == "canary"
        return (Address("127.0.0.1", self.canary if is_canary else self.stable),)


async def start_backend(letter: bytes) -> asyncio.Server:
    """Start a keep-alive server that responds with one letter."""

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        while True:
            try:
                await reader.readuntil(b"\r\n\r\n")
            except asyncio.IncompleteReadError, ConnectionResetError:
                break
            writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n" + letter)
        writer.close()

    return await asyncio.start_server(serve, "127.0.0.1", 0)


class Client:
    """A keep-alive connection to Envoy."""

    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.reader, self.writer = reader, writer

    async def ask(self, host: str) -> bytes:
        """Send a request and return the letter of the backend that served it."""
        self.writer.write(f"GET / HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())
        head = await self.reader.readuntil(b"\r\n\r\n")
        assert head.startswith(b"HTTP/1.1 200"), head
        return await self.reader.readexactly(1)


def host_name(number: int) -> str:
    return f"model-{number}.team-{number % 50}.example.com"


def build_route(number: int, canary: int) -> Route:
    """Build a route that sends `canary` percent of traffic to the canary."""
    splits = tuple(
        WeightedBackend(Service("ns", name), 80, weight)
        for name, weight in ((f"model-{number}", 100 - canary), ("canary", canary))
    )
    group = HostGroup(
        (Host(host_name(number)),), (route_builders.PUBLIC,), (Rule("predict", splits),)
    )
    return route_builders.route(f"model-{number}", group)


async def measure() -> dict[str, float]:
    stable, canary = await start_backend(b"a"), await start_backend(b"b")
    ports = [server.sockets[0].getsockname()[1] for server in (stable, canary)]
    port = allocate_port()
    gateway = LocalGateway(lambda refusal: sys.exit(str(refusal)), concurrency=1)
    book = snapshot.SnapshotBuilder(TwoBackends(*ports), port)
    start = time.perf_counter()
    routes = [build_route(number, 0) for number in range(HOSTS)]
    book.update({item.owner.ref: (item,) for item in routes})
    built = time.perf_counter()
    try:
        await gateway.start(book.resources)
        loaded = time.perf_counter()
        client = Client(*await asyncio.open_connection("127.0.0.1", port))
        times = await time_changes(book, gateway, client)
        plain = await time_requests(client, host_name(7))
        mixed_case = await time_requests(client, host_name(7).title())
    finally:
        await gateway.stop()
        for server in (stable, canary):
            server.close()
    ordered = sorted(times)
    return {
        "p50": statistics.median(times) * 1e3,
        "p99": ordered[int(len(ordered) * 0.99)] * 1e3,
        "build": built - start,
        "load": loaded - built,
        "request_us": plain * 1e6,
        "capitals_us": mixed_case * 1e6,
    }


async def time_changes(
    book: snapshot.SnapshotBuilder, gateway: LocalGateway, client: Client
) -> list[float]:
    """Return the seconds from each change to the new backend's first response."""
    rng, times = random.Random(1), []
    weights = dict.fromkeys(range(HOSTS), 0)
    for _ in range(CHANGES):
        number = rng.randrange(HOSTS)
        weights[number] = 100 - weights[number]
        expected, name = b"b" if weights[number] else b"a", host_name(number)
        await client.ask(name)  # warm up: Envoy initializes a cluster on first use
        changed = build_route(number, weights[number])
        start = time.perf_counter()
        gateway.server.publish(book.update({changed.owner.ref: (changed,)}))
        while await client.ask(name) != expected:
            pass
        times.append(time.perf_counter() - start)
        await asyncio.sleep(0.002)
    return times


async def time_requests(client: Client, host: str) -> float:
    """Return the mean latency of sequential requests, in seconds."""
    start = time.perf_counter()
    for _ in range(REQUESTS):
        await client.ask(host)
    return (time.perf_counter() - start) / REQUESTS


if __name__ == "__main__":
    print(json.dumps(asyncio.run(measure())))
