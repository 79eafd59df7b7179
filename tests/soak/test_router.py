"""Soak the router with steps that fail, hang or disconnect, and clients that leave.

INGRESSCTL_SOAK_SECONDS sets the duration. Every request must get a status that its graph allows,
memory must stay flat, and no connection or call may remain.
"""

from __future__ import annotations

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
GROWTH = 16.0
"""MiB that memory may grow after the first third; a leak of 1 KiB a request is more."""

"""What each graph may answer."""


class Load:
    """Clients that send requests in sequence. Some disconnect before the response."""

    def __init__(self, port: int) -> None:
        self.port = port
        self.seen: Counter[tuple[str, int]] = Counter()
        self.left = 0

    async def client(self, until: float) -> None:
        loop = asyncio.get_running_loop()
        while loop.time() < until:
            async with await RawClient.to(self.port) as raw:
                for _ in range(random.randint(1, 50)):
                    if loop.time() >= until or not await self.ask(raw):
                        break

    async def ask(self, raw: RawClient) -> bool:
        kind = random.choice(tuple(ALLOWED))
        body = json.dumps({"kind": kind, "pad": "x" * random.choice((10, 1000, 30_000))})
        raw.send(post(body.encode()))
        if random.random() < 0.03:
            await asyncio.sleep(random.random() * 0.02)
            self.left += 1
            return False
        status, headers = await asyncio.wait_for(raw.head(), 30)
        whole = await asyncio.wait_for(self.body(raw, headers), 30)
        self.seen[kind, status] += 1
        assert whole or kind == "broken", "only a step that breaks off ends an answer early"
        return whole

    async def body(self, raw: RawClient, headers: dict[bytes, bytes]) -> bool:
        try:
            if b"content-length" in headers:
                await raw.reader.readexactly(int(headers[b"content-length"]))
                return True
            while size := int(await raw.reader.readuntil(b"\r\n"), 16):
                await raw.reader.readexactly(size + 2)
            await raw.reader.readexactly(2)
        except (ConnectionError, asyncio.IncompleteReadError):
            return False
        return True


def memory(router: RouterProcess) -> float:
    """Resident MiB."""
    with open(f"/proc/{router.process.pid}/statm") as file:
        return int(file.read().split()[1]) * 4096 / 1024 / 1024


def files(router: RouterProcess) -> int:
    return len(os.listdir(f"/proc/{router.process.pid}/fd"))


async def test_nothing_is_lost_and_nothing_is_left() -> None:
    async with steps.running() as served:
        text = json.dumps(graph(served.ports))
        async with start_router("--graph-json", text, "--drain-seconds", "0") as router:
            before = files(router)
            load = Load(router.port)
            end = asyncio.get_running_loop().time() + SECONDS
            clients = [asyncio.create_task(load.client(end)) for _ in range(CONNECTIONS)]
            await asyncio.sleep(SECONDS / 3)
            warm = memory(router)
            await asyncio.gather(*clients)
            grown = memory(router) - warm
            wrong = {key: n for key, n in load.seen.items() if key[1] not in ALLOWED[key[0]]}
            assert wrong == {}
            assert {kind for kind, _ in load.seen} == set(ALLOWED)
            assert load.left > 0
            assert grown < GROWTH, f"{grown:.1f} MiB over {load.seen.total()} requests"
            await left(router, served, before)
            router.signal()
            code, _, stderr = await router.end()
    assert code == 0
    assert b"defect" not in stderr


async def left(router: RouterProcess, served: Steps, before: int) -> None:
    async with asyncio.timeout(30):
        while served.open or files(router) > before + 2:
            await asyncio.sleep(0.2)
    assert await router.number("ingressctl_router_in_flight") == 0
    assert await router.number("ingressctl_router_waiting") == 0
    _, text = await router.get(b"/metrics", router.metrics)
    flying = [line for line in text.splitlines() if line.startswith(b"ingressctl_router_step_in")]
    assert flying
    assert all(line.endswith(b" 0.0") for line in flying)
