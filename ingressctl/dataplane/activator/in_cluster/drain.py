"""Wait until an activator pod can stop without losing a request."""

import asyncio
import re
from collections.abc import Awaitable, Callable

from ingressctl.dataplane.activator.in_cluster.envoy_admin import EnvoyAdmin

_POLL_SECONDS = 0.25
_ACTIVITY = "/stats?type=Gauges&filter=http.activator.downstream_(rq_active|cx_tx_bytes_buffered)"
_NOT_ZERO = re.compile(r": [1-9]")


async def drain(
    admin: EnvoyAdmin, is_idle_for: Callable[[float], Awaitable[bool]], seconds: float
) -> None:
    """Ask clients to reconnect, and return once no request has arrived for `seconds`.

    The listeners stay open, because gateways learn late that the pod is terminating, and not at
    all while the controller is down.
    """
    # From now on, responses carry Connection: close or GOAWAY.
    await admin.call("POST", "/healthcheck/fail")
    await asyncio.sleep(seconds)
    # A finished response may still be buffered for a slow client.
    while not await is_idle_for(seconds) or _NOT_ZERO.search(
        await admin.call("GET", _ACTIVITY) or ""
    ):
        await asyncio.sleep(_POLL_SECONDS)


async def undo(admin: EnvoyAdmin) -> None:
    """End a drain that Envoy outlived, because only the activator's container was restarted."""
    await admin.call("POST", "/healthcheck/ok")
