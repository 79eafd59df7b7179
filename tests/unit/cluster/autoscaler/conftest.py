import asyncio
import math
import struct

import aiohttp
import pytest
from aiohttp import web

from ingressctl.cluster.autoscaler import activator_streams, pod_stats, revision_scaler, scraper
from ingressctl.extensions.serving.activator import stats_stream


def encode_stat(pod="pod", concurrency=0.0, proxied=0.0):
    name = pod.encode()
    numbers = struct.pack("<BdBd", 2 << 3 | 1, concurrency, 3 << 3 | 1, proxied)
    return bytes([1 << 3 | 2, len(name)]) + name + numbers + bytes([7 << 3, 0x80, 0x01])


class Peers:
    """A queue-proxy and an activator on one loopback port.

    `respond` answers scrapes. Every stream starts with `snapshot`. Each of the `reports` is sent
    to one stream, and None ends it.
    """

    def __init__(self):
        self.scrapes, self.reports = [], asyncio.Queue()
        self.accepts_streams, self.snapshot = True, stats_stream.Report("snapshot")
        self.set_stat(encode_stat())

    def set_stat(self, body, content_type=pod_stats.CONTENT_TYPE, status=200):
        self.respond = lambda _: web.Response(body=body, content_type=content_type, status=status)

    async def handle_scrape(self, request):
        self.scrapes.append(request.headers)
        return self.respond(request)

    async def handle_stream(self, request):
        if not self.accepts_streams:
            raise web.HTTPServiceUnavailable
        response = web.StreamResponse()
        await response.prepare(request)
        await response.write(stats_stream.encode(self.snapshot))
        while report := await self.reports.get():
            await response.write(stats_stream.encode(report))
        return response


@pytest.fixture
async def peers(monkeypatch):
    result, app = Peers(), web.Application()
    app.router.add_get(pod_stats.PATH, result.handle_scrape)
    app.router.add_get(stats_stream.PATH, result.handle_stream)
    runner = web.AppRunner(app, handler_cancellation=True, shutdown_timeout=0.1)
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", 0).start()
    for module in (pod_stats, stats_stream):
        monkeypatch.setattr(module, "PORT", runner.addresses[0][1])
    # A slow machine must not look like a slow pod or a silent activator.
    monkeypatch.setattr(scraper, "TIMEOUT_SECONDS", math.inf)
    monkeypatch.setattr(activator_streams, "_TIMEOUT", aiohttp.ClientTimeout())
    monkeypatch.setattr(revision_scaler, "SCRAPE_WAIT_SECONDS", None)
    yield result
    await runner.cleanup()
