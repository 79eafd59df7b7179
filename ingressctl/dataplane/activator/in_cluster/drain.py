"""Wait until an activator pod can stop without losing a request."""

from __future__ import annotations

import asyncio
import contextlib
import re
from collections.abc import Callable
from pathlib import Path

import aiohttp

_POLL_SECONDS = 0.25
_ACTIVITY = {"type": "Gauges", "filter": r"^http\.activator\.downstream_(rq_active|cx_tx_bytes_b)"}
_NOT_ZERO = re.compile(r": [1-9]")


async def drain(admin_socket: Path, is_idle_for: Callable[[float], bool], seconds: float) -> None:
    """Ask clients to reconnect, and return once no request has arrived for `seconds`.

    The listeners stay open, because gateways learn late that the pod is terminating, and not at
    all while the controller is down.
    """
    connector = aiohttp.UnixConnector(str(admin_socket))
    async with aiohttp.ClientSession("http://envoy", connector=connector) as admin:
        # From now on, responses carry Connection: close or GOAWAY.
        await _call(admin, "POST", "/healthcheck/fail", {})
        await asyncio.sleep(seconds)
        # A finished response may still be buffered for a slow client.
        while not is_idle_for(seconds) or _NOT_ZERO.search(
            await _call(admin, "GET", "/stats", _ACTIVITY)
        ):
            await asyncio.sleep(_POLL_SECONDS)


async def _call(admin: aiohttp.ClientSession, method: str, path: str, query: dict[str, str]) -> str:
    """Return the response's text, or "" if Envoy has exited and so has nothing to drain."""
    with contextlib.suppress(aiohttp.ClientConnectionError):
        async with admin.request(method, path, params=query) as response:
            return await response.text()
    return ""
