"""A FIFO request queue with an adaptive concurrency limit.

An overloaded event loop starves some connections while serving others. Running a few requests at a
time, in arrival order, evens out latency and needs a third of the memory. When the backends are the
bottleneck, however, a low limit only adds delay. The limit therefore grows while requests are
queued and event loop lag is low, and shrinks when lag is high.

Large bodies cause most starvation, so they also share a byte budget. A long-running request is
assumed to be waiting for a backend and stops counting against it.
"""

from collections import deque
from typing import Protocol

from ingressctl.dataplane.http.server.backpressure import Backlog

MIN_CONCURRENCY, MAX_CONCURRENCY = 16, 1024
"""Bounds of the adaptive limit, used when no fixed limit is configured."""

LOW_LAG_SECONDS, HIGH_LAG_SECONDS = 0.005, 0.02
"""Event loop lag below which the limit may grow, and above which it shrinks."""


LARGE_BODY_BYTES, BODY_BUDGET_BYTES = 16_384, 2_000_000
"""The size above which a body is large, and the total allowed for running large bodies."""

BUDGET_TICKS = 10
"""Timer ticks after which a large body stops counting against the budget."""


class QueuedRequest(Protocol):
    """A request that needs a slot. `size` is its body size."""

    disconnected: bool
    size: int

    def on_admitted(self) -> None:
        """Start the request. It must call `RequestQueue.release` when it finishes."""
        ...


class RequestQueue:
    """Runs up to `limit` requests at a time and queues up to `queue` more.

    The limit can grow to `max_limit`. `backlog` tracks the memory used by queued bodies.
    """

    def __init__(self, *, limit: int, queue: int, max_limit: int = 0) -> None:
        self.limit = self._min_limit = limit
        self._max_limit = max(limit, max_limit)
        self.queue = queue
        self.running = 0
        self.backlog = Backlog()
        self._pending: deque[QueuedRequest] = deque()
        self._abandoned = 0
        self._bytes = self._ticks = 0
        self._large_bodies: dict[QueuedRequest, tuple[int, int]] = {}

    @property
    def waiting(self) -> int:
        """The number of queued requests."""
        return len(self._pending) - self._abandoned

    def submit(self, request: QueuedRequest) -> bool:
        """Start or queue the request. Return False if the queue is full."""
        self.backlog.record_arrival(request.size)
        if not self._pending and self._has_capacity(request):
            self._begin(request)
            return True
        if self.waiting >= self.queue:
            return False
        self._pending.append(request)
        self.backlog.add(request.size)
        return True

    def abandon(self, request: QueuedRequest) -> None:
        """Record that a queued request's client disconnected. Its entry is removed lazily."""
        self.backlog.remove(request.size)
        self._abandoned += 1
        if self._abandoned > 64 and self._abandoned > len(self._pending) // 2:
            self._pending = deque(request for request in self._pending if not request.disconnected)
            self._abandoned = 0

    def release(self, request: QueuedRequest) -> None:
        """Release a finished request's slot and start the next one."""
        self.running -= 1
        if self._large_bodies:
            self._release_budget(request)
        self._admit()
        self.backlog.resume_readers()

    def adjust_limit(self, lag: float) -> None:
        """Adapt the limit to the event loop lag measured on this timer tick."""
        self._ticks += 1
        for request, (_, since) in tuple(self._large_bodies.items()):
            if self._ticks - since < BUDGET_TICKS:
                break
            self._release_budget(request)
        if lag > HIGH_LAG_SECONDS:
            self.limit = max(self._min_limit, self.limit // 2)
        elif (
            lag < LOW_LAG_SECONDS and self._pending and self.running >= self.limit < self._max_limit
        ):
            self.limit = min(self._max_limit, self.limit * 2)
        self._admit()
        self.backlog.expire_reservations()

    def _has_capacity(self, request: QueuedRequest) -> bool:
        if self.running < self._min_limit:
            return True
        return self.running < self.limit and (
            request.size <= LARGE_BODY_BYTES or self._bytes + request.size <= BODY_BUDGET_BYTES
        )

    def _begin(self, request: QueuedRequest) -> None:
        self.running += 1
        if request.size > LARGE_BODY_BYTES:
            self._large_bodies[request] = (request.size, self._ticks)
            self._bytes += request.size
        request.on_admitted()

    def _release_budget(self, request: QueuedRequest) -> None:
        size, _ = self._large_bodies.pop(request, (0, 0))
        self._bytes -= size

    def _admit(self) -> None:
        while self._pending:
            request = self._pending[0]
            if request.disconnected:
                self._abandoned -= 1
            elif not self._has_capacity(request):
                break
            self._pending.popleft()
            if not request.disconnected:
                self.backlog.remove(request.size)
                self._begin(request)
