"""Measure the chart's gateway with faulty endpoints and unfinished requests. Needs Linux and helm.

Prints JSON. Memory is Envoy's peak resident set, as a percentage of the chart's memory limit.
"""

import asyncio
import contextlib
import json
import re
import resource
import sys
from pathlib import Path

import aiohttp
from aiohttp import web

from e2e.bed.prerequisites import UnavailableError
from e2e.gateway_pod import build_rig
from ingressctl.providers.envoy.options import GatewayOptions
from tests.chart import files
from tests.envoy import backends
from tests.envoy.backends import reply, route_to, send_load, serve

HEADERS = f"POST / HTTP/1.1\r\nHost: {backends.HOST}\r\n".encode()
FLOODS = {
    "oversized": (10, HEADERS + b"x-large: " + b"x" * (8000 << 10)),
    "headers": (12_000, HEADERS + b"x-large: " + b"x" * (120 << 10)),
    "bodies": (1500, HEADERS + b"Content-Length: 9000000\r\n\r\n" + b"x" * (1000 << 10)),
}


def read_memory_percent(rig):
    limit = files.values()["gateway"]["resources"]["limits"]["memory"]
    status = Path(f"/proc/{rig.gateway.envoy.pid}/status").read_text()
    peak_kib = int(re.search(r"VmHWM:\s+(\d+)", status)[1])
    return 100 * peak_kib / (int(limit.removesuffix("Gi")) << 20)


async def measure_balancing():
    async with (
        build_rig() as rig,
        serve(reply("fast", delay=0.005)) as fast,
        serve(reply("slow", delay=0.5)) as slow,
    ):
        idle = read_memory_percent(rig)
        with backends.refuse_connections() as dead:
            await route_to(rig, fast, dead)
            failed = 1000 - (await send_load(rig))["fast"]
        await route_to(rig, fast, slow)
        return {"failed": failed, "slow": (await send_load(rig))["slow"] / 10, "idle": idle}


async def measure_flood(count, request):
    """Hold unfinished requests open, then check that the gateway recovers."""
    # Worst case: no header timeout frees memory while the requests arrive.
    rig, writers = build_rig(GatewayOptions(header_timeout_seconds=0)), []

    async def send():
        for _ in range(count // 10):
            with contextlib.suppress(ConnectionError):
                _, writer = await asyncio.open_connection("127.0.0.1", rig.port)
                writers.append(writer)
                writer.write(request)
                await writer.drain()

    async with rig, serve(discard_body) as address:
        await route_to(rig, address)
        await asyncio.gather(*(send() for _ in range(10)))
        await asyncio.sleep(3)
        for writer in writers:
            writer.transport.abort()
        await asyncio.wait_for(wait_for_recovery(rig), 60)
        return read_memory_percent(rig)


async def discard_body(request):
    with contextlib.suppress(ConnectionError):
        await request.release()
    return web.Response(text="ok")


async def wait_for_recovery(rig):
    while True:
        with contextlib.suppress(aiohttp.ClientError):
            if await backends.infer(rig) == "ok":
                return
        await asyncio.sleep(0.2)


async def measure():
    _, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    try:
        results = await measure_balancing()
    except UnavailableError as error:
        print(f"skipped: {error}", file=sys.stderr)
        return {}
    return results | {name: await measure_flood(*flood) for name, flood in FLOODS.items()}


if __name__ == "__main__":
    print(json.dumps(asyncio.run(measure())))
