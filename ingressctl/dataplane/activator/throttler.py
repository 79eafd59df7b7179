"""Assign requests to endpoints in arrival order, within each endpoint's concurrency limit.

In a mesh with sidecars, each connection costs a TLS handshake. After a start from zero, a *ramp*
therefore lets `RAMP_START` held requests run at a time, and raises that limit until it no longer
holds any back.
"""

import asyncio
import math
import time
from collections import Counter, OrderedDict
from collections.abc import Callable, Mapping, Sequence

from ingressctl.dataplane.activator.load_balancer import LoadBalancer, Policy
from ingressctl.extensions.serving.activator import affinity

MAX_REQUESTS = 10_000

RAMP_START, RAMP_STEP, RAMP_STEP_SECONDS = 100, 5, 0.1
"""The number of queued requests that may run at the start of a ramp, and its rate of growth."""


class UnavailableError(Exception):
    """A request cannot be served. The message is sent in the 503 response."""


class Throttler:
    """The queue and the request slots of one revision.

    `max_requests` bounds waiting and running requests together. It does not apply while endpoints
    without a concurrency limit exist, because requests then wait only for a ramp.
    """

    def __init__(self, max_requests: int, policy: Policy = Policy.LEAST_BUSY) -> None:
        self.endpoints: tuple[str, ...] = ()
        self.limit = 0
        self.last_wait = -math.inf
        self.on_wait: Callable[[], None] = lambda: None
        """Called when a request joins the queue. `last_wait` is when that last happened."""
        self._max_requests = max_requests
        self._balancer = LoadBalancer(policy)
        self._queue: OrderedDict[asyncio.Future[str], str] = OrderedDict()
        """The waiting requests, each with its affinity key or an empty string."""
        self._pinned: dict[str, OrderedDict[asyncio.Future[str], str]] = {}
        """Requests that left the head of the queue to wait for one endpoint, by that endpoint."""
        self._running: Counter[str] = Counter()
        """The slots that are taken at each endpoint, including the lent ones."""
        self._lent: Counter[str] = Counter()
        self._drained = asyncio.Event()
        self._ramp_limit = 0
        """The most requests that may run at all endpoints together, or 0 outside a ramp."""

    @property
    def waiting(self) -> int:
        """The number of requests in the queue."""
        return len(self._queue) + sum(map(len, self._pinned.values()))

    @property
    def running(self) -> int:
        """The number of requests that occupy a slot."""
        return self._running.total() - self._lent.total()

    @property
    def is_at_ramp_limit(self) -> bool:
        """Whether a ramp keeps further requests waiting."""
        return 0 < self._ramp_limit <= self.running

    @property
    def has_free_slot(self) -> bool:
        """Whether a new request would be forwarded at once."""
        if self.is_at_ramp_limit:
            return False
        return any(not 0 < self.limit <= self._running[endpoint] for endpoint in self.endpoints)

    def configure(self, endpoints: Sequence[str], limit: int) -> None:
        """Set the endpoints and the limit of each, or 0 for none. Running requests continue."""
        self.endpoints, self.limit = tuple(endpoints), limit
        self._requeue_pinned()
        self._dispatch()

    def count_lendable(self, endpoint: str) -> int:
        """Return how many of an endpoint's slots are free or already lent."""
        return self.limit - self._running[endpoint] + self._lent[endpoint]

    def lend(self, slots: Mapping[str, int]) -> None:
        """Set how many slots of each endpoint are kept for requests that bypass the queue."""
        lent = Counter(slots)
        self._running, self._lent = self._running - self._lent + lent, lent
        self._requeue_pinned()
        self._dispatch()

    def start_ramp(self) -> None:
        """Release a long queue gradually, so that its requests do not all connect at once.

        A request that ends still passes on its slot, and with it an open connection.
        """
        if self.waiting > RAMP_START and not self._ramp_limit:
            self._ramp_limit = self.running + RAMP_START
            asyncio.get_running_loop().call_later(RAMP_STEP_SECONDS, self._advance_ramp)

    def _advance_ramp(self) -> None:
        self._ramp_limit += RAMP_STEP
        self._requeue_pinned()
        self._dispatch()
        if self.is_at_ramp_limit:
            asyncio.get_running_loop().call_later(RAMP_STEP_SECONDS, self._advance_ramp)
        else:
            self._ramp_limit = 0

    def try_acquire(self, key: str = "") -> str | None:
        """Take a slot if one is free, and return its endpoint.

        This never overtakes the queue, because a slot that becomes free is passed on at once.
        """
        if self.is_at_ramp_limit:
            return None
        endpoint: str | None
        if self._is_pinned(key):
            endpoint = self._balancer.find_pinned(key, self.endpoints)
            endpoint = None if 0 < self.limit <= self._running[endpoint] else endpoint
        elif key:
            endpoint = self._balancer.pick_by_key(key, self.endpoints, self._running, self.limit)
        else:
            endpoint = self._balancer.pick(self.endpoints, self._running, self.limit)
        if endpoint is not None:
            self._running[endpoint] += 1
        return endpoint

    async def acquire(self, key: str = "", *, is_retry: bool = False) -> str:
        """Wait for a slot and return its endpoint. A retry goes first. Raises UnavailableError."""
        is_unlimited = self.endpoints and not self.limit
        if not (is_retry or is_unlimited) and self.waiting + self.running >= self._max_requests:
            raise UnavailableError(f"pending request queue full ({self._max_requests} requests)")
        if endpoint := self.try_acquire(key):
            return endpoint
        waiter: asyncio.Future[str] = asyncio.get_running_loop().create_future()
        self._queue[waiter] = key
        self._queue.move_to_end(waiter, last=not is_retry)
        self.last_wait = time.monotonic()
        self.on_wait()
        try:
            return await waiter
        except asyncio.CancelledError:
            for queue in (self._queue, *self._pinned.values()):
                queue.pop(waiter, None)
            if waiter.done() and not waiter.cancelled() and waiter.exception() is None:
                self.release(waiter.result())  # the slot was assigned just before the cancellation
            raise

    def release(self, endpoint: str) -> None:
        """Free a slot and pass it to the oldest waiting request."""
        self._running[endpoint] -= 1
        if not self._running[endpoint]:
            del self._running[endpoint]
            self._drained.set()
        if pinned := self._pinned.get(endpoint):
            self._dispatch_from(pinned)
        self._dispatch()

    def reject_waiting(self, cause: str) -> None:
        """Fail every waiting request with UnavailableError."""
        self._requeue_pinned()
        while self._queue:
            waiter, _ = self._queue.popitem(last=False)
            if not waiter.cancelled():
                waiter.set_exception(UnavailableError(cause))

    async def wait_until_drained(self, endpoint: str) -> None:
        """Wait until the endpoint has no running request."""
        while self._running[endpoint]:
            self._drained.clear()
            await self._drained.wait()

    def _is_pinned(self, key: str) -> bool:
        return key.startswith(affinity.PINNED) and len(self.endpoints) > 1

    def _dispatch(self) -> None:
        """Assign waiting requests to endpoints, and queue pinned ones separately.

        A request that waits for one endpoint must not hold up those that can use another.
        """
        while self._is_pinned(key := self._dispatch_from(self._queue)):
            waiter, _ = self._queue.popitem(last=False)
            endpoint = self._balancer.find_pinned(key, self.endpoints)
            self._pinned.setdefault(endpoint, OrderedDict())[waiter] = key

    def _dispatch_from(self, queue: OrderedDict[asyncio.Future[str], str]) -> str:
        """Serve a queue in order, and return the key of the request that must wait, or ""."""
        while queue:
            waiter, key = next(iter(queue.items()))
            if not waiter.cancelled():
                endpoint = self.try_acquire(key)
                if endpoint is None:
                    return key
                waiter.set_result(endpoint)
            del queue[waiter]
        return ""

    def _requeue_pinned(self) -> None:
        while self._pinned:
            for waiter, key in reversed(self._pinned.popitem()[1].items()):
                self._queue[waiter] = key
                self._queue.move_to_end(waiter, last=False)
