"""A model pod that streams tokens over gRPC."""

import asyncio
import contextlib

import grpc
from aiohttp import web

from ingressctl.providers.envoy.upstream.service_discovery import Address
from tests.envoy.activator_rig import LOOPBACK, NAME, NAMESPACE

REVISION = f"{NAME}.{NAMESPACE}"


async def stream_tokens(request):
    response = web.StreamResponse()
    await asyncio.sleep(float(request.query.get("delay", 0)))
    await response.prepare(request)
    with contextlib.suppress(ConnectionError):
        for _ in range(int(request.query.get("tokens", 1000))):
            await response.write(b"token\n")
            await asyncio.sleep(0.1)
    return response


@contextlib.asynccontextmanager
async def run_grpc_pod():
    async def echo(messages, context):
        async for message in messages:
            yield message

    methods = {"Echo": grpc.stream_stream_rpc_method_handler(echo)}
    server = grpc.aio.server(handlers=[grpc.method_handlers_generic_handler("test", methods)])
    port = server.add_insecure_port(f"{LOOPBACK}:0")
    await server.start()
    try:
        yield Address(LOOPBACK, port)
    finally:
        await server.stop(None)
