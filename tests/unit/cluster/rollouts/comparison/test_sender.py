"""The limits on one request."""

import asyncio
import gzip

from aiohttp import web
from yarl import URL

from ingressctl.api.comparison.requests import Request
from ingressctl.cluster.rollouts.comparison.sender import Endpoint, Sender
from tests.cli.compare_servers import serve


async def send(handler, **limits):
    async with serve(handler) as address:
        endpoint = Endpoint(URL(f"http://{address}"), "model", {"": "/predict"})
        async with Sender([endpoint], **limits) as sender:
            return await sender.send(0, Request(b"{}"))


async def test_a_redirect_is_not_followed():
    async def redirect(request):
        return web.Response(status=200 if request.path == "/a" else 307, headers={"Location": "/a"})

    assert (await send(redirect)).status == 307


async def test_the_size_limit_applies_after_decompression():
    async def inflate(_):
        return web.Response(
            body=gzip.compress(b" " * 100_000), headers={"Content-Encoding": "gzip"}
        )

    response = await send(inflate, max_bytes=1000)
    assert (response.content, response.failure) == (b"", "the response is larger than 1000 bytes")


async def test_the_timeout_covers_the_body():
    async def stall(request):
        await web.StreamResponse().prepare(request)
        await asyncio.Event().wait()

    response = await send(stall, response_seconds=0.05)
    assert (response.status, response.is_timeout) == (0, True)
