"""A deduplicating priority queue of objects to reconcile, with user edits first.

Only one worker processes an object at a time. An object added while it is being processed is
requeued afterwards, and failures are retried with backoff.

After each reconcile an object has a short cooldown, which coalesces the watch events caused by its
own writes. User edits skip the cooldown. Changes caused by bulk work count as bulk work too, and
bulk work is throttled after a user edit because more edits are likely to follow.

Namespaces take turns, so a backlog in one does not delay the others.
"""

import asyncio
import math
import time
from collections import deque
from collections.abc import Callable
from enum import IntEnum

from ingressctl.api.refs import Ref
from ingressctl.cluster.client.backoff import Backoff
from ingressctl.cluster.fairness import RoundRobin

FIRST_RETRY, MAX_RETRY = 0.1, 300.0

THROTTLE_SECONDS = 2.0
"""Time for which bulk work is throttled after a user edit."""

SLOW_RECONCILE_SECONDS = 0.05
"""CPU time above which a reconcile pauses its namespace. Most take about a millisecond."""


class Priority(IntEnum):
    """The reason an object is queued. Lower values are processed first."""

    EDIT = 0
    """The object itself was edited."""
    CHANGE = 1
    """One of its dependencies changed."""
    BULK = 2
    """Many objects are reconciled at once: startup, a resync or a configuration change."""


QueueCallback = Callable[[Ref], None]


class WorkQueue:
    """A work queue for use within one event loop.

    At most `bulk_limit` bulk items are processed at once (None for no limit), or `throttled_limit`
    after a user edit, to leave API server capacity for edits. `cooldown` is in seconds. `on_add` is
    called for each queued object and `on_retry` for each failure.
    """

    def __init__(
        self,
        *,
        first_retry: float = FIRST_RETRY,
        max_retry: float = MAX_RETRY,
        cooldown: float = 0.0,
        bulk_limit: int | None = None,
        throttled_limit: int | None = None,
        on_add: QueueCallback | None = None,
        on_retry: QueueCallback | None = None,
    ) -> None:
        self._cooldown = cooldown
        self._bulk_limit = bulk_limit
        self._throttled_limit = bulk_limit if throttled_limit is None else throttled_limit
        self._throttle_timer: asyncio.TimerHandle | None = None
        self._active_bulk: set[Ref] = set()
        self._finished_at: dict[Ref, float] = {}
        self._cooling: set[Ref] = set()
        """Objects that were added during their cooldown, and have not been processed since."""
        self._queues = tuple(RoundRobin() for _ in Priority)
        self._last_namespace: str | None = None
        self._paused: dict[str, asyncio.TimerHandle] = {}
        self._waiting: dict[Ref, Priority] = {}
        self._queued_at: dict[Ref, float] = {}
        self._active: dict[Ref, Priority | None] = {}
        self._started_at: dict[Ref, float] = {}
        self._timers: dict[Ref, tuple[float, asyncio.Handle]] = {}
        self._last_run_bulk: set[Ref] = set()
        self._deleted: set[Ref] = set()
        """Objects deleted while being processed, for which `done` must keep no state."""
        self._backoffs: dict[Ref, Backoff] = {}
        self._retry = (first_retry, max_retry)
        self._idle_workers: deque[asyncio.Future[None]] = deque()
        self._on_add = on_add or (lambda _: None)
        self._on_retry = on_retry or (lambda _: None)

    def __len__(self) -> int:
        return len(self._waiting)

    @property
    def waiting(self) -> tuple[Ref, ...]:
        """The queued objects."""
        return tuple(self._waiting)

    @property
    def idle(self) -> bool:
        """Whether nothing is queued or being processed. Delayed requeues do not count."""
        return not (self._waiting or self._active)

    @property
    def active(self) -> int:
        """The number of objects being processed."""
        return len(self._active)

    def is_pending(self, ref: Ref) -> bool:
        """Return whether an object is queued, being processed, or due after its cooldown."""
        return ref in self._waiting or ref in self._active or ref in self._cooling

    def is_bulk(self, ref: Ref) -> bool:
        """Return whether an object's current or latest run is bulk work."""
        return ref in self._last_run_bulk

    def list_active(self) -> tuple[tuple[Ref, float], ...]:
        """Return each object being processed, with the seconds since it was dequeued."""
        now = time.monotonic()
        return tuple((ref, now - started) for ref, started in self._started_at.items())

    @property
    def timers(self) -> int:
        """The number of pending delayed requeues."""
        return len(self._timers)

    def add(self, ref: Ref, priority: Priority) -> None:
        """Enqueue an object. If it is already queued, the more urgent priority wins."""
        if priority is Priority.CHANGE and ref in self._last_run_bulk:
            priority = Priority.BULK
        if priority is Priority.EDIT:
            self._throttle_bulk()
        if ref in self._active:
            before = self._active[ref]
            self._active[ref] = priority if before is None else min(before, priority)
            return
        queued = self._waiting.get(ref)
        if queued is not None and queued <= priority:
            return
        if priority > Priority.EDIT and self._defer_for_cooldown(ref, priority):
            return
        self._on_add(ref)
        self._waiting[ref] = priority
        self._queued_at.setdefault(ref, time.monotonic())
        if queued is not None:
            self._queues[queued].remove(ref)
        self._queues[priority].add(ref)
        self._wake_one()

    async def get(self) -> tuple[Ref, float]:
        """Return the next object and its seconds in the queue. The caller must call `done`."""
        while (ref := self._pop()) is None:
            await self._wait_for_work()
        self._last_namespace = ref.namespace
        self._cooling.discard(ref)
        self._active[ref] = None
        self._started_at[ref] = time.monotonic()
        self._track_bulk(ref, self._waiting.pop(ref))
        self._stop_timer(ref)
        return ref, time.monotonic() - self._queued_at.pop(ref)

    def charge(self, ref: Ref, cpu_seconds: float) -> None:
        """Pause the namespace of a slow reconcile for as long as that blocked the event loop."""
        if cpu_seconds > SLOW_RECONCILE_SECONDS:
            loop, earlier = asyncio.get_running_loop(), self._paused.get(ref.namespace)
            if earlier is not None:
                earlier.cancel()
            self._paused[ref.namespace] = loop.call_later(cpu_seconds, self._resume, ref.namespace)

    def done(self, ref: Ref) -> None:
        """Finish processing an object, and requeue it if it was added in the meantime."""
        priority = self._active.pop(ref)
        self._started_at.pop(ref, None)
        if ref in self._active_bulk:
            self._active_bulk.discard(ref)
            self._wake_one()
        if ref in self._deleted:
            self._deleted.discard(ref)
        elif self._cooldown:
            self._finished_at[ref] = time.monotonic()
        if priority is not None:
            self.add(ref, priority)

    def reset_backoff(self, ref: Ref) -> None:
        """Forget an object's earlier failures."""
        self._backoffs.pop(ref, None)

    def add_with_backoff(self, ref: Ref, at_least: float = 0.0, *, cap: float = math.inf) -> float:
        """Requeue a failed object with backoff and return the delay in seconds."""
        self._on_retry(ref)
        backoff = self._backoffs.setdefault(ref, Backoff(*self._retry))
        delay = backoff.next(at_least, cap=cap)
        self.add_after(ref, delay)
        return delay

    def add_after(self, ref: Ref, seconds: float, priority: Priority = Priority.CHANGE) -> None:
        """Enqueue an object after `seconds`, unless it is already due sooner."""
        loop = asyncio.get_running_loop()
        due = loop.time() + seconds
        timer = self._timers.get(ref)
        if timer is not None and timer[0] <= due:
            return
        self._stop_timer(ref)
        self._timers[ref] = due, loop.call_later(seconds, self._handle_timer, ref, priority)

    def forget(self, ref: Ref) -> None:
        """Drop the backoff, cooldown and timer of a deleted object."""
        if ref in self._active:
            self._deleted.add(ref)
        self._backoffs.pop(ref, None)
        self._finished_at.pop(ref, None)
        self._cooling.discard(ref)
        self._last_run_bulk.discard(ref)
        self._stop_timer(ref)

    def close(self) -> None:
        """Cancel all timers."""
        for ref in tuple(self._timers):
            self._stop_timer(ref)
        for timer in filter(None, (self._throttle_timer, *self._paused.values())):
            timer.cancel()

    def _pop(self) -> Ref | None:
        """Take the most urgent object, from another namespace than the last one if possible."""
        queues = self._queues if self._has_bulk_capacity() else self._queues[: Priority.BULK]
        paused = self._paused
        for is_eligible in (
            lambda namespace: namespace != self._last_namespace and namespace not in paused,
            lambda namespace: namespace not in paused,
        ):
            for queue in queues:
                if (ref := queue.pop(is_eligible)) is not None:
                    return ref
        return None

    def _resume(self, namespace: str) -> None:
        del self._paused[namespace]
        for _ in range(min(len(self._waiting), len(self._idle_workers))):
            self._wake_one()

    async def _wait_for_work(self) -> None:
        """Wait until there may be work. Each item wakes one worker, not all of them."""
        waiter: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._idle_workers.append(waiter)
        try:
            await waiter
        except asyncio.CancelledError:
            if waiter.done() and not waiter.cancelled():
                self._wake_one()  # pass the wake-up on to another worker
            raise

    def _wake_one(self) -> None:
        while self._idle_workers:
            waiter = self._idle_workers.popleft()
            if not waiter.done():
                waiter.set_result(None)
                return

    def _has_bulk_capacity(self) -> bool:
        limit = self._bulk_limit if self._throttle_timer is None else self._throttled_limit
        return not limit or len(self._active_bulk) < limit

    def _throttle_bulk(self) -> None:
        """Start or extend the throttling of bulk work after a user edit."""
        if self._throttled_limit == self._bulk_limit:
            return
        if self._throttle_timer is not None:
            self._throttle_timer.cancel()
        self._throttle_timer = asyncio.get_running_loop().call_later(
            THROTTLE_SECONDS, self._unthrottle_bulk
        )

    def _unthrottle_bulk(self) -> None:
        self._throttle_timer = None
        for _ in range((self._bulk_limit or 0) - len(self._active_bulk)):
            self._wake_one()

    def _track_bulk(self, ref: Ref, priority: Priority) -> None:
        """Record whether this run is bulk work, so that follow-up changes inherit that."""
        if priority is Priority.BULK:
            self._last_run_bulk.add(ref)
            self._active_bulk.add(ref)
        else:
            self._last_run_bulk.discard(ref)

    def _defer_for_cooldown(self, ref: Ref, priority: Priority) -> bool:
        """Schedule an object for the end of its cooldown, and return whether it has one."""
        finished = self._finished_at.pop(ref, None)
        remaining = 0.0 if finished is None else finished + self._cooldown - time.monotonic()
        if remaining <= 0.0:
            return False
        self._finished_at[ref] = finished or 0.0
        self._cooling.add(ref)
        self.add_after(ref, remaining, priority)
        return True

    def _handle_timer(self, ref: Ref, priority: Priority) -> None:
        self._timers.pop(ref, None)
        self.add(ref, priority)

    def _stop_timer(self, ref: Ref) -> None:
        timer = self._timers.pop(ref, None)
        if timer is not None:
            timer[1].cancel()
