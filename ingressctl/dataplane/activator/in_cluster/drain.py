"""Wait until an activator pod can stop without losing a request."""

from __future__ import annotations

import asyncio
import contextlib
import re
from collections.abc import Callable
from pathlib import Path

import aiohttp

_POLL_SECONDS = 0.25
_ACTIVITY = "/stats?type=Gauges&filter=http.activator.downstream_(rq_active|cx_tx_bytes_buffered)"
_NOT_ZERO = re.compile(r": [1-9]")


async def drain(admin_socket: Path, is_idle_for: Callable[[float], bool], seconds: float) -> None:
    """Ask clients to reconnect, and return once no request has arrived for `seconds`.

    The listeners stay open, because gateways learn late that the pod is terminating, and not at
    all while the controller is down.
    """
    # From now on, responses carry Connection: close or GOAWAY.
    await _call(admin_socket, "POST", "/healthcheck/fail")
    await asyncio.sleep(seconds)
    # A finished response may still be buffered for a slow client.
    while not is_idle_for(seconds) or _NOT_ZERO.search(await _call(admin_socket, "GET", _ACTIVITY)):
        await asyncio.sleep(_POLL_SECONDS)


async def undo(admin_socket: Path) -> None:
    """End a drain that Envoy outlived, because only the activator's container was restarted."""
    await _call(admin_socket, "POST", "/healthcheck/ok")


async def _call(admin_socket: Path, method: str, path: str) -> str:
    """Return the text of an admin response, or "" if Envoy is not running."""
    with contextlib.suppress(aiohttp.ClientConnectionError):
        async with (
            aiohttp.ClientSession(connector=aiohttp.UnixConnector(str(admin_socket))) as admin,
            admin.request(method, f"http://envoy{path}") as response,
        ):
            return await response.text()
    return ""
