"""Wait for a release of the chart to reach a state."""

import asyncio
import contextlib
from collections.abc import Callable
from typing import Any

import aiohttp

SECONDS = 30


async def until(what: Callable[[], Any]) -> None:
    """Poll until a coroutine returns true, ignoring connection errors."""
    async with asyncio.timeout(SECONDS):
        while True:
            with contextlib.suppress(aiohttp.ClientError):
                if await what():
                    return
            await asyncio.sleep(0.05)
