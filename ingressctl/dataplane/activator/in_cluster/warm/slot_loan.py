"""Lend a revision's free request slots to Envoy, and recall them when a request must wait.

A slot belongs to either the throttler or Envoy, so neither needs to know the other's requests.
Envoy's own queue cannot replace the throttler's. Each worker has one for each pod, so requests lose
their order and never reach a pod that joins later, and its limit counts only connections.
"""

import asyncio
import math
import time
from collections.abc import Awaitable, Callable, Mapping

from ingressctl.dataplane.activator.throttler import Throttler

CALM_SECONDS = 5
"""No slot is lent for this long after a request has waited."""

_MIN_INTERVAL_SECONDS = 0.002
_MAX_INTERVAL_SECONDS = 0.1
_INTERVAL_GROWTH = 1.1


class SlotLoan:
    """Envoy may have `slots` requests at each of the `endpoints`.

    During a recall, `slots` is 0 and `endpoints` are those that may still have Envoy's requests.
    `count_open` returns their number by endpoint, or None while Envoy may still start new ones.
    """

    def __init__(
        self, throttler: Throttler, count_open: Callable[[], Awaitable[Mapping[str, int] | None]]
    ) -> None:
        self.endpoints: tuple[str, ...] = ()
        self.slots = 0
        self._throttler, self._count_open = throttler, count_open
        self._recall: asyncio.Task[None] | None = None
        self._is_count_due = asyncio.Event()

    @property
    def is_valid(self) -> bool:
        """Whether nothing waits, and the lent slots are still this activator's to give."""
        throttler = self._throttler
        is_assigned = self.slots <= throttler.limit and {*self.endpoints} <= {*throttler.endpoints}
        return is_assigned and not throttler.waiting

    def extend(self) -> None:
        """Lend half of the free slots. The others serve the requests that are already on their way.

        Envoy limits only the total and picks the least busy pod, so each pod lends the same number.
        """
        throttler = self._throttler
        if self._recall or time.monotonic() < throttler.last_wait + CALM_SECONDS:
            return
        lendable = {pod: throttler.count_lendable(pod) for pod in throttler.endpoints}
        eligible = {pod: count for pod, count in lendable.items() if count >= max(1, self.slots)}
        if eligible:
            self.slots += math.ceil((min(eligible.values()) - self.slots) / 2)
            self.endpoints = tuple(eligible)
            throttler.lend(dict.fromkeys(eligible, self.slots))

    def recall(self) -> None:
        """End the loan. Each slot returns to the throttler once Envoy's request in it has ended."""
        if self.slots:
            self.slots = 0
            self._recall = asyncio.create_task(self._collect_slots())
        self.recount()

    def recount(self) -> None:
        """Have a recall ask Envoy again, which it does by itself only while a request waits."""
        self._is_count_due.set()

    def close(self) -> None:
        """Stop waiting for Envoy's requests."""
        if self._recall:
            self._recall.cancel()

    async def _collect_slots(self) -> None:
        interval = _MIN_INTERVAL_SECONDS
        while True:
            await asyncio.sleep(interval)
            interval = min(interval * _INTERVAL_GROWTH, _MAX_INTERVAL_SECONDS)
            self._is_count_due.clear()
            if (counts := await self._count_open()) is None:
                continue
            self._throttler.lend(counts)
            if not any(counts.values()):
                self.endpoints, self._recall = (), None
                return
            if not self._throttler.waiting:  # the open requests may be streams that last for hours
                await self._is_count_due.wait()
                interval = _MIN_INTERVAL_SECONDS
