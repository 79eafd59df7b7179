"""Repeat a request that the API server has refused for the moment, as its Retry-After asks."""

from __future__ import annotations

import asyncio
import math
import time
from collections.abc import Awaitable, Callable, Container
from typing import TypeVar

from ingressctl.cluster.client.api_errors import TOO_MANY_REQUESTS, ApiStatusError
from ingressctl.cluster.client.backoff import Backoff

ATTEMPTS = 6
MAX_DELAY_SECONDS = 60.0

T = TypeVar("T")


async def send(
    request: Callable[[], Awaitable[T]],
    statuses: Container[int] = (TOO_MANY_REQUESTS,),
    deadline: float = math.inf,
) -> T:
    """Return the first response without one of the `statuses`. Raises ApiStatusError.

    It does not wait past the monotonic time `deadline`, since a timeout would hide the refusal.
    """
    backoff = Backoff(0.1, 2.0)
    for _ in range(ATTEMPTS - 1):
        try:
            return await request()
        except ApiStatusError as error:
            if error.status not in statuses:
                raise
            delay = backoff.next(error.retry_after)
            if delay > min(MAX_DELAY_SECONDS, deadline - time.monotonic()):
                raise
        await asyncio.sleep(delay)
    return await request()
