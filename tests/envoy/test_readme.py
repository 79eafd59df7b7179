"""The tagged request of the README gets the response header that it shows."""

import re
from pathlib import Path

import aiohttp

from tests.envoy.local_proxy import running

ROOT = Path(__file__).parents[2]


async def test_the_tagged_request_reaches_the_canary():
    readme = (ROOT / "README.md").read_text("utf-8")
    [manifest] = re.findall(r"`ingressctl up -f (\S+)", readme)
    [(command, name, value)] = re.findall(r"^\$ (curl .*)\n(.*): (.*)\n", readme, re.MULTILINE)
    headers = re.findall(r"-H '([\w-]+): (.*?)'", command)
    async with (
        running(ROOT / manifest) as up,
        aiohttp.request("GET", f"http://127.0.0.1:{up.port}/", headers=headers) as reply,
    ):
        assert (reply.status, reply.headers[name]) == (200, value)
