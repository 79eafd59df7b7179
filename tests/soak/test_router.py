"""Soak the router with steps that fail, hang or disconnect, and clients that leave.

INGRESSCTL_SOAK_SECONDS sets the duration. Every request must get a status that its graph allows,
memory must stay flat, and no connection or call may remain.
"""

import asyncio
import json
import os
import random
from collections import Counter

import pytest

from tests.soak import steps
from tests.soak.graphs import ALLOWED, graph
from tests.soak.steps import Steps
from tests.unit.dataplane.http.programs import RouterProcess, start_router
from tests.unit.dataplane.http.sockets import RawClient, post

pytestmark = pytest.mark.slow

SECONDS = float(os.environ.get("INGRESSCTL_SOAK_SECONDS", "10"))
CONNECTIONS = 64
MAX_GROWTH_MIB = 16.0
"""The limit after the first third of the run. A leak of 1 KiB per request exceeds it."""


class Load:
    """Clients that send requests in sequence. Some disconnect before the response."""

    def __init__(self, port: int) -> None:
        self.port = port
        self.statuses: Counter[tuple[str, int]] = Counter()
        self.disconnects = 0

    async def run_client(self, until: float) -> None:
        loop = asyncio.get_running_loop()
        while loop.time() < until:
            async with await RawClient.to(self.port) as raw:
                for _ in range(random.randint(1, 50)):
                    if loop.time() >= until or not await self.send_request(raw):
                        break

    async def send_request(self, raw: RawClient) -> bool:
        """Return whether the connection can take another request."""
        kind = random.choice(tuple(ALLOWED))
        body = json.dumps({"kind": kind, "pad": "x" * random.choice((10, 1000, 30_000))})
        raw.send(post(body.encode()))
        if random.random() < 0.03:
            await asyncio.sleep(random.random() * 0.02)
            self.disconnects += 1
            return False
        status, headers = await asyncio.wait_for(raw.head(), 30)
        is_complete = await asyncio.wait_for(self.read_body(raw, headers), 30)
        self.statuses[kind, status] += 1
        assert is_complete or kind == "broken", "only a step that breaks off ends a response early"
        return is_complete

    async def read_body(self, raw: RawClient, headers: dict[bytes, bytes]) -> bool:
        """Return whether the body was complete."""
        try:
            if b"content-length" in headers:
                await raw.reader.readexactly(int(headers[b"content-length"]))
                return True
            while size := int(await raw.reader.readuntil(b"\r\n"), 16):
                await raw.reader.readexactly(size + 2)
            await raw.reader.readexactly(2)
        except ConnectionError, asyncio.IncompleteReadError:
            return False
        return True


def read_resident_mib(router: RouterProcess) -> float:
    with open(f"/proc/{router.process.pid}/statm") as file:
        return int(file.read().split()[1]) * 4096 / 1024 / 1024


def count_open_files(router: RouterProcess) -> int:
    return len(os.listdir(f"/proc/{router.process.pid}/fd"))


async def test_failing_steps_give_allowed_statuses_and_leak_no_memory_or_connection() -> None:
    async with steps.running() as servers:
        text = json.dumps(graph(servers.ports))
        async with start_router("--graph-json", text, "--drain-seconds", "0") as router:
            files_before = count_open_files(router)
            load = Load(router.port)
            end = asyncio.get_running_loop().time() + SECONDS
            clients = [asyncio.create_task(load.run_client(end)) for _ in range(CONNECTIONS)]
            await asyncio.sleep(SECONDS / 3)
            warm = read_resident_mib(router)
            await asyncio.gather(*clients)
            grown = read_resident_mib(router) - warm
            unexpected = {
                key: n for key, n in load.statuses.items() if key[1] not in ALLOWED[key[0]]
            }
            assert unexpected == {}
            assert {kind for kind, _ in load.statuses} == set(ALLOWED)
            assert load.disconnects > 0
            assert grown < MAX_GROWTH_MIB, f"{grown:.1f} MiB over {load.statuses.total()} requests"
            await assert_idle(router, servers, files_before)
            router.signal()
            code, _, stderr = await router.end()
    assert code == 0
    assert b"defect" not in stderr


async def assert_idle(router: RouterProcess, servers: Steps, files_before: int) -> None:
    """Wait until the connections have closed, and check that no gauge counts a request."""
    async with asyncio.timeout(30):
        while servers.open or count_open_files(router) > files_before + 2:
            await asyncio.sleep(0.2)
    assert await router.number("ingressctl_router_in_flight") == 0
    assert await router.number("ingressctl_router_waiting") == 0
    _, text = await router.get(b"/metrics", router.metrics)
    step_gauges = [
        line for line in text.splitlines() if line.startswith(b"ingressctl_router_step_in")
    ]
    assert step_gauges
    assert all(line.endswith(b" 0.0") for line in step_gauges)
