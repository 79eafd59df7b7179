"""A shared timer for all timeouts on an event loop.

A timer per call would add an eighth to the cost of a call. Instead, all deadlines are scanned
twenty times a second, and the timer stops while there are none.
"""

import asyncio
from collections.abc import Callable
from typing import Protocol

TICK_SECONDS = 0.05
"""The scan interval, and so the resolution of timeouts."""


class Expirable(Protocol):
    """An object with a deadline on the event loop's clock."""

    deadline: float

    def expire(self, now: float) -> None:
        """Handle the passed deadline. The object stays tracked until it is discarded."""
        ...


class DeadlineTracker:
    """Expires tracked objects, and reports the event loop lag to `on_tick` on each scan."""

    def __init__(
        self, loop: asyncio.AbstractEventLoop, on_tick: Callable[[float], None] | None = None
    ) -> None:
        self._loop = loop
        self._on_tick = on_tick
        self._due = 0.0
        self._entries: set[Expirable] = set()
        self._timer: asyncio.TimerHandle | None = None

    def __len__(self) -> int:
        return len(self._entries)

    def add(self, entry: Expirable) -> None:
        """Start tracking the object's deadline."""
        self._entries.add(entry)
        if self._timer is None:
            self._schedule()

    def discard(self, entry: Expirable) -> None:
        """Stop tracking the object."""
        self._entries.discard(entry)

    def close(self) -> None:
        """Stop the timer and drop all tracked objects."""
        if self._timer is not None:
            self._timer.cancel()
        self._entries.clear()

    def _schedule(self) -> None:
        self._due = self._loop.time() + TICK_SECONDS
        self._timer = self._loop.call_later(TICK_SECONDS, self._tick)

    def _tick(self) -> None:
        now = self._loop.time()
        lag = now - self._due
        self._timer = None
        if self._entries:
            self._schedule()
        if self._on_tick is not None:
            self._on_tick(lag)
        for entry in [item for item in self._entries if item.deadline <= now]:
            if entry.deadline <= now:  # an earlier callback may have moved this deadline
                entry.expire(now)
