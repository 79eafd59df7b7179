"""Assign requests to endpoints in arrival order, within each endpoint's concurrency limit."""

from __future__ import annotations

import asyncio
from collections import Counter, OrderedDict
from collections.abc import Sequence


class UnavailableError(Exception):
    """A request cannot be served. The message is the cause, for the client."""


class Throttler:
    """The queue and the request slots of one revision. A `limit` of 0 means no limit."""

    def __init__(self, limit: int, queue_depth: int) -> None:
        self.endpoints: tuple[str, ...] = ()
        self._limit = limit
        self._queue_depth = queue_depth
        self._queue: OrderedDict[asyncio.Future[str], None] = OrderedDict()
        self._running: Counter[str] = Counter()
        self._drained = asyncio.Event()

    def set_limit(self, limit: int) -> None:
        """Change the limit per endpoint. Running requests are never interrupted."""
        self._limit = limit
        self._dispatch()

    def set_endpoints(self, endpoints: Sequence[str]) -> None:
        """Replace the endpoints that receive new requests."""
        self.endpoints = tuple(endpoints)
        self._dispatch()

    async def acquire(self) -> str:
        """Wait for a slot and return its endpoint. Raises UnavailableError."""
        if len(self._queue) >= self._queue_depth:
            raise UnavailableError(f"pending request queue full ({self._queue_depth} requests)")
        waiter: asyncio.Future[str] = asyncio.get_running_loop().create_future()
        self._queue[waiter] = None
        self._dispatch()
        try:
            return await waiter
        except asyncio.CancelledError:
            self._queue.pop(waiter, None)
            if waiter.done() and not waiter.cancelled() and waiter.exception() is None:
                self.release(waiter.result())  # the slot was assigned just before the cancellation
            raise

    def release(self, endpoint: str) -> None:
        """Free a slot and pass it to the oldest waiting request."""
        self._running[endpoint] -= 1
        if not self._running[endpoint]:
            del self._running[endpoint]
            self._drained.set()
        self._dispatch()

    def reject_waiting(self, cause: str) -> None:
        """Fail every waiting request with UnavailableError."""
        while self._queue:
            waiter, _ = self._queue.popitem(last=False)
            if not waiter.cancelled():
                waiter.set_exception(UnavailableError(cause))

    async def wait_until_drained(self, endpoint: str) -> None:
        """Wait until the endpoint has no running request."""
        while self._running[endpoint]:
            self._drained.clear()
            await self._drained.wait()

    def _dispatch(self) -> None:
        while self._queue and self.endpoints:
            endpoint = min(self.endpoints, key=self._running.__getitem__)
            if 0 < self._limit <= self._running[endpoint]:
                return
            waiter, _ = self._queue.popitem(last=False)
            if not waiter.cancelled():
                self._running[endpoint] += 1
                waiter.set_result(endpoint)
