"""Decide when a request may go out: by the chosen rate, and by the header Retry-After."""

import asyncio
import time
from collections.abc import Awaitable, Callable
from email.utils import parsedate_to_datetime
from http import HTTPStatus

from ingressctl.api.comparison.requests import Request
from ingressctl.api.comparison.responses import Response

STABLE, CANARY = 0, 1

Send = Callable[[int, Request], Awaitable[Response]]
"""Sends a request to `STABLE` or `CANARY` once."""

DEFAULT_WAIT_SECONDS = 1.0
MIN_WAIT_SECONDS = 0.1
MAX_FUTILE_WAITS = 5
"""A refusal is final after this many waits in a row during which no request was admitted."""


class Pacer:
    """Sends requests at a limited rate, and repeats those that were refused for the moment."""

    def __init__(self, send: Send, rate: float, max_wait_seconds: float) -> None:
        self._send, self._max_wait_seconds = send, max_wait_seconds
        self._interval = 1 / rate if rate else 0
        self._next_turn = [0.0, 0.0]
        self._paused_until = 0.0
        """Both sides pause together, because a service's rate limit covers all its versions."""
        self._admitted = 0
        self._is_refusing = [False, False]
        self.waits = 0
        """The number of requests that were repeated because a server asked for that."""

    async def send(self, side: int, request: Request) -> Response:
        """Return the first response that is not a request to wait, or else the last refusal."""
        futile_waits, admitted_before = 0, self._admitted
        while True:
            await self._wait_for_turn(side)
            response = await self._send(side, request)
            seconds = _find_requested_wait(response)
            if seconds is None:
                self._admitted += 1
                self._is_refusing[side] = False
                return response
            if self._admitted > admitted_before:
                futile_waits, admitted_before = 0, self._admitted
            is_hopeless = futile_waits == MAX_FUTILE_WAITS or seconds > self._max_wait_seconds
            if is_hopeless or self._is_refusing[side]:
                self._is_refusing[side] = True
                return response
            futile_waits += 1
            self.waits += 1
            resume = asyncio.get_running_loop().time() + max(seconds, MIN_WAIT_SECONDS)
            self._paused_until = max(self._paused_until, resume)

    async def _wait_for_turn(self, side: int) -> None:
        clock = asyncio.get_running_loop().time
        while (delay := max(self._paused_until, self._next_turn[side]) - clock()) > 1e-6:
            await asyncio.sleep(delay)
        self._next_turn[side] = clock() + self._interval


def _find_requested_wait(response: Response) -> float | None:
    """Return the seconds after which a refused request may be repeated, or None for any other."""
    if response.status not in (HTTPStatus.TOO_MANY_REQUESTS, HTTPStatus.SERVICE_UNAVAILABLE):
        return None
    text = response.headers.get("retry-after", "").strip()
    try:
        if text.replace(".", "", 1).isdecimal():
            return float(text[:9])
        return parsedate_to_datetime(text).timestamp() - time.time()
    except ValueError, OverflowError:
        return DEFAULT_WAIT_SECONDS if response.status == HTTPStatus.TOO_MANY_REQUESTS else None
