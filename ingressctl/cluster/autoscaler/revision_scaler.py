"""Measure and decide for one revision, in a task that exists only while it is not at zero."""

import asyncio
import logging
import math
import random
import time
from collections.abc import Callable
from typing import NamedTuple

from ingressctl.cluster.autoscaler.scraper import Scrape, Scraper
from ingressctl.core.results.scaling import ScalingRequest, ScrapeFailure
from ingressctl.extensions.autoscaling.collector import Collector, Usage
from ingressctl.extensions.autoscaling.decider import Decider
from ingressctl.extensions.autoscaling.decision import TICK_SECONDS
from ingressctl.extensions.autoscaling.load import Load

LOG = logging.getLogger("ingressctl.autoscaler")

SCRAPE_WAIT_SECONDS = 0.5
"""A slower scrape counts in a later sample, so it does not delay the activators' stats."""

PROXIED_SCRAPE_SECONDS = 5
"""The interval between scrapes while they only confirm that no request bypasses the activator."""

PHASES = 100
"""Revisions tick in this many groups, which spreads the work but wakes the process less often."""

TOLERATED_FAILURES = 2
"""Scrapes fail when a pod has just been removed, which is not worth a status update."""


class Callbacks(NamedTuple):
    """Callbacks from a revision's scaler to the autoscaler runtime."""

    has_all_activators: Callable[[], bool]
    on_decision: Callable[[bool], None]
    """Called with whether requests are waiting for the change."""
    on_scrape_status: Callable[[], None]
    observe_lateness: Callable[[float], None]


class RevisionScaler:
    """The collector, scraper and decider of one revision."""

    def __init__(
        self, uid: str, request: ScalingRequest, scraper: Scraper, callbacks: Callbacks
    ) -> None:
        self.uid, self.request = uid, request
        self._scraper, self._callbacks = scraper, callbacks
        self._phase = random.randrange(PHASES) / PHASES
        self.collector = Collector(request.spec)
        self.decider = Decider(request.spec, replicas=request.replicas, now=self._now())
        self.load: Load | None = None
        self.failure: ScrapeFailure | None = None
        self._failures = 0
        self._next_scrape = 0.0
        self._scrape: asyncio.Task[Scrape] | None = None
        self._task: asyncio.Task[None] | None = None
        self.update(request)

    def update(self, request: ScalingRequest) -> None:
        """Use the revision's current settings and pods."""
        self.request, self.decider.spec = request, request.spec
        self.collector.update(request.spec)
        self._start()

    def report(self, activator: str, usage: Usage, *, is_busy: bool) -> None:
        """Count an activator's report. At zero, scale up without waiting for a tick."""
        self.collector.report(activator, usage, is_busy=is_busy)
        if self.decider.is_at_zero and (is_busy or any(usage)):
            if self._task is None:
                self.collector.clear()
            is_complete = self._callbacks.has_all_activators()
            self.collector.sample(self._now(), Usage(), is_complete=is_complete)
            self.decide(is_complete=is_complete)
            self._start()

    def decide(self, *, is_complete: bool) -> None:
        """Decide on the collected load, and report a change."""
        before, now = self.decider.state, self._now()
        self.load = self.collector.compute_load(now)
        self.decider.decide(
            self.load,
            ready=len(self.request.pods),
            now=now,
            is_complete=is_complete,
            has_open_requests=self.collector.has_open_requests,
        )
        if self.decider.state != before:
            self._callbacks.on_decision(self._is_short_of_capacity)

    def stop(self) -> None:
        """Cancel the ticks and any scrape."""
        for task in filter(None, (self._task, self._scrape)):
            task.cancel()
        self._task = self._scrape = None

    def _now(self) -> float:
        """Return the monotonic time plus this revision's offset.

        The offsets spread the scrapes of all revisions over each second.
        """
        return time.monotonic() + self._phase

    @property
    def _is_short_of_capacity(self) -> bool:
        state, request = self.decider.state, self.request
        is_growing = state.decision is not None and state.decision.replicas > request.replicas
        return is_growing or bool(state.needs_activator and not request.is_proxied)

    @property
    def _is_asleep(self) -> bool:
        decision = self.decider.state.decision
        is_running = self.request.replicas or self.request.pods
        return decision is not None and not (decision.replicas or is_running)

    def _start(self) -> None:
        if self._task is None and not self._is_asleep:
            self._task = asyncio.create_task(self._tick_until_asleep())

    async def _tick_until_asleep(self) -> None:
        decided = -math.inf
        while not self._is_asleep:
            second = math.floor(self._now()) + 1
            while (remaining := second - self._now()) > 0:
                await asyncio.sleep(max(remaining, 0.001))
            try:
                is_complete = await self._sample()
                is_starting = len(self.request.pods) < self.request.replicas
                if is_starting or second - decided >= TICK_SECONDS:
                    decided = second
                    self.decide(is_complete=is_complete)
                    self._callbacks.observe_lateness(self._now() - second)
            except Exception:
                LOG.exception("internal error in the autoscaler")
        self._task = None
        self._record_failure(None)
        self.stop()

    async def _sample(self) -> bool:
        """Record this second's load, and return whether nothing is missing from it."""
        scrape = await self._scrape_pods()
        is_scraped = scrape is not None and scrape.failure is None
        is_complete = is_scraped and self._callbacks.has_all_activators()
        direct = Usage() if scrape is None else scrape.total.direct
        self.collector.sample(self._now(), direct, is_complete=is_complete)
        return is_complete

    async def _scrape_pods(self) -> Scrape | None:
        """Return the pods' load, or None if they have not answered yet."""
        request = self.request
        if self._scrape is None:
            if request.target is None or not request.pods:
                self._record_failure(None)
                return Scrape()
            if request.is_proxied and self._now() < self._next_scrape:
                return Scrape()
            scraping = self._scraper.scrape(
                request.target, request.pods, request.spec.stable_window
            )
            self._scrape = asyncio.create_task(scraping)
        done, _ = await asyncio.wait({self._scrape}, timeout=SCRAPE_WAIT_SECONDS)
        if not done:
            return None
        self._scrape = None
        scrape = done.pop().result()
        self._record_failure(scrape.failure)
        is_quiet = request.is_proxied and scrape.failure is None and max(scrape.total.direct) <= 0
        self._next_scrape = math.floor(self._now()) + PROXIED_SCRAPE_SECONDS if is_quiet else 0
        return scrape

    def _record_failure(self, failure: ScrapeFailure | None) -> None:
        self._failures = self._failures + 1 if failure else 0
        if failure != self.failure and not 0 < self._failures <= TOLERATED_FAILURES:
            self.failure = failure
            self._callbacks.on_scrape_status()
