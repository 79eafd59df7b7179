"""The router's requests are freed without the cyclic garbage collector.

An exception refers to its frames. If a frame also refers to the exception, the cycle keeps the
request's bodies in memory until the next collection.
"""

from __future__ import annotations

import asyncio
import contextlib
import gc
import types

import pytest

from ingressctl.api.kserve.inferencegraphs import parse_spec
from ingressctl.core.compat.differences import BETTER
from ingressctl.dataplane.http.client.http_client import HttpClient
from ingressctl.dataplane.http.interfaces import Request, RequestHandler, UpstreamError
from ingressctl.dataplane.router.execution import engine
from tests import tiers
from tests.soak import steps
from tests.soak.graphs import ALLOWED, graph


async def asked(graph: RequestHandler, kind: str) -> None:
    until = asyncio.get_running_loop().time() + 10
    body = f'{{"kind":"{kind}"}}'.encode()
    answer = await graph.run(Request(b"POST", b"/", (), body, until))
    if answer.stream is not None:
        with contextlib.suppress(UpstreamError):
            async for _ in answer.stream:
                pass


@pytest.mark.slow
@pytest.mark.parametrize("kind", tiers.sample(list(ALLOWED)))
async def test_no_fate_of_a_request_leaves_a_circle(kind: str) -> None:
    async with steps.running() as served:
        client = HttpClient()
        made = engine.build(
            parse_spec(graph(served.ports)), propagate=None, upstream=client, compat=BETTER
        )
        for _ in range(3):
            await asked(made, kind)
        await asyncio.sleep(0.2)
        gc.collect()
        gc.disable()
        try:
            for _ in range(10):
                await asked(made, kind)
            await asyncio.sleep(0.2)
            left = frames_left()
        finally:
            gc.enable()
        client.close()
    assert left == []


def frames_left() -> list[str]:
    """Return the router's functions whose frames were freed only by the cyclic collector."""
    gc.set_debug(gc.DEBUG_SAVEALL)
    try:
        gc.collect()
    finally:
        gc.set_debug(0)
    codes = [found.f_code for found in gc.garbage if isinstance(found, types.FrameType)]
    gc.garbage.clear()
    return [code.co_qualname for code in codes if "dataplane" in code.co_filename]
