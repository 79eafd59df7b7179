"""Model servers with controllable faults, and a load generator."""

import asyncio
import contextlib
import io
import socket
from collections import Counter

from aiohttp import web

from ingressctl.providers.envoy.upstream.service_discovery import Address
from tests.envoy import route_builders

HOST = "m.ns.example.com"
ROUTE = route_builders.route("m", route_builders.group(HOST, route_builders.to("m")))


class Endpoints:
    """Facts that give every Service the same HTTP/1.1 endpoints."""

    def __init__(self, *addresses):
        self._addresses = addresses

    def h2(self, service, port):
        return False

    def addresses(self, target, port):
        return self._addresses


async def route_to(rig, *addresses):
    await rig.gateway.publish(rig.book.replace({ROUTE.owner.ref: (ROUTE,)}, Endpoints(*addresses)))


@contextlib.asynccontextmanager
async def serve(handler, ssl_context=None):
    runner = web.ServerRunner(web.Server(handler, access_log=None), shutdown_timeout=0.1)
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", 0, ssl_context=ssl_context).start()
    try:
        yield Address(*runner.addresses[0])
    finally:
        await runner.cleanup()


def reply(text, *, delay=0.0, status=200):
    async def handle(request):
        await request.release()
        await asyncio.sleep(delay)
        return web.Response(text=text, status=status)

    return handle


@contextlib.contextmanager
def refuse_connections():
    """Reserve a port without listening on it."""
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        yield Address(*reserved.getsockname())


class TokenStream:
    """Send one token immediately and the last one when `finish` is set."""

    def __init__(self):
        self.finish = asyncio.Event()

    async def handle(self, request):
        response = web.StreamResponse()
        await response.prepare(request)
        await response.write(b"first\n")
        if request.path == "/stream":
            await self.finish.wait()
        await response.write(b"last\n")
        return response


async def infer(rig, body=b"{}"):
    """Return the response text, or the status code of a failure."""
    async with rig.client.post(rig.base, data=io.BytesIO(body), headers={"Host": HOST}) as response:
        text = await response.text()
        return text if response.ok else response.status


async def send_load(rig, requests=1000, clients=20, body=b"{}"):
    results = Counter()

    async def run_client():
        for _ in range(requests // clients):
            results.update([await infer(rig, body)])

    await asyncio.gather(*(run_client() for _ in range(clients)))
    return results
