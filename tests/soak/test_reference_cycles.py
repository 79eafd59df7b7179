"""The router's requests are freed without the cyclic garbage collector.

An exception refers to its frames. If a frame also refers to the exception, the cycle keeps the
request's bodies in memory until the next collection.
"""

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


async def send_request(router: RequestHandler, kind: str) -> None:
    """Send a request to the step that behaves as `kind` says, and read the whole response."""
    deadline = asyncio.get_running_loop().time() + 10
    body = f'{{"kind":"{kind}"}}'.encode()
    response = await router.run(Request(b"POST", b"/", (), body, deadline))
    if response.stream is not None:
        with contextlib.suppress(UpstreamError):
            async for _ in response.stream:
                pass


@pytest.mark.slow
@pytest.mark.parametrize("kind", tiers.sample(list(ALLOWED)))
async def test_no_outcome_of_a_request_creates_a_reference_cycle(kind: str) -> None:
    async with steps.running() as servers:
        client = HttpClient()
        router = engine.build(
            parse_spec(graph(servers.ports)), propagate=None, upstream=client, compat=BETTER
        )
        for _ in range(3):  # open the connections first
            await send_request(router, kind)
        await asyncio.sleep(0.2)
        gc.collect()
        gc.disable()
        try:
            for _ in range(10):
                await send_request(router, kind)
            await asyncio.sleep(0.2)
            in_cycles = list_frames_in_cycles()
        finally:
            gc.enable()
        client.close()
    assert in_cycles == []


def list_frames_in_cycles() -> list[str]:
    """Return the router's functions whose frames were freed only by the cyclic collector."""
    gc.set_debug(gc.DEBUG_SAVEALL)
    try:
        gc.collect()
    finally:
        gc.set_debug(0)
    codes = [found.f_code for found in gc.garbage if isinstance(found, types.FrameType)]
    gc.garbage.clear()
    return [code.co_qualname for code in codes if "dataplane" in code.co_filename]
