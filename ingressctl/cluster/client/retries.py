"""Repeat a request that the API server has refused for the moment, as its Retry-After asks."""

import math
import time
from collections.abc import Awaitable, Callable, Container

import tenacity

from ingressctl.cluster.client.api_errors import TOO_MANY_REQUESTS, ApiStatusError
from ingressctl.cluster.client.backoff import Backoff

ATTEMPTS = 6
MAX_DELAY_SECONDS = 60.0


async def send[T](
    request: Callable[[], Awaitable[T]],
    statuses: Container[int] = (TOO_MANY_REQUESTS,),
    deadline: float = math.inf,
) -> T:
    """Return the first response without one of the `statuses`. Raises ApiStatusError.

    It does not wait past the monotonic time `deadline`, since a timeout would hide the refusal.
    """
    backoff = Backoff(0.1, 2.0)

    def is_refusal(error: BaseException) -> bool:
        return isinstance(error, ApiStatusError) and error.status in statuses

    def compute_delay(state: tenacity.RetryCallState) -> float:
        error = state.outcome.exception() if state.outcome else None
        return backoff.next(error.retry_after if isinstance(error, ApiStatusError) else 0.0)

    def is_last_attempt(state: tenacity.RetryCallState) -> bool:
        longest_delay = min(MAX_DELAY_SECONDS, deadline - time.monotonic())
        return state.attempt_number >= ATTEMPTS or state.upcoming_sleep > longest_delay

    @tenacity.retry(
        retry=tenacity.retry_if_exception(is_refusal),
        wait=compute_delay,
        stop=is_last_attempt,
        reraise=True,
    )
    async def attempt() -> T:
        return await request()

    return await attempt()
