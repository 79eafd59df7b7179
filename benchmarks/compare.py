"""Measure the memory of `canary compare -o json` for 1,000 and for 10,000 requests.

Each request has 4 KB, and its responses differ in 20 numbers, all of which are printed.
"""

import asyncio
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from aiohttp import web
from aiohttp.typedefs import Handler

from benchmarks import output
from tests.cli.compare_servers import route_by_tag, serve

MANIFEST = Path(__file__).parents[1] / "examples/iris/canary.yaml"
REQUEST = json.dumps({"instances": [[0.123456] * 400]}) + "\n"
NUMBERS = 20


def build_model(tag: str) -> Handler:
    """Return a model whose every number depends on its tag."""

    async def predict(request: web.Request) -> web.Response:
        await request.read()
        return web.json_response({"predictions": [len(tag)] * NUMBERS})

    return predict


def measure_memory(address: str, count: int) -> float:
    """Return the command's peak memory in MiB.

    A child inherits its parent's peak, so this process never holds the requests or the report.
    """
    with tempfile.TemporaryFile("w+") as requests, tempfile.TemporaryFile("w+") as report:
        requests.writelines(REQUEST for _ in range(count))
        requests.seek(0)
        flags = ("-f", str(MANIFEST), "-d", "@-", "--gateway", address, "-o", "json", "-q")
        command = (sys.executable, "-m", "ingressctl", "canary", "iris", "compare", *flags)
        with subprocess.Popen(command, stdin=requests, stdout=report) as process:
            _, _, usage = os.wait4(process.pid, 0)
        report.seek(0)
        if sum('{"line"' in line for line in report) != count * NUMBERS:
            raise SystemExit("compare did not report every difference")
    return usage.ru_maxrss / 1024


async def measure() -> dict[str, float]:
    """Return both figures and their ratio."""
    async with serve(route_by_tag(build_model)) as address:
        small = await asyncio.to_thread(measure_memory, address, 1_000)
        large = await asyncio.to_thread(measure_memory, address, 10_000)
    return {"small_mib": small, "large_mib": large, "growth": large / small}


if __name__ == "__main__":
    output.print_figures(lambda: asyncio.run(measure()))
