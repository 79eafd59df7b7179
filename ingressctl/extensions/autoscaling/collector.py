"""Combine the stats of a revision's activators and pods into its load."""

import math
from collections.abc import Iterable
from typing import NamedTuple

from ingressctl.api.knative.autoscaling import RPS
from ingressctl.core.results.scaling import ScalingSpec
from ingressctl.extensions.autoscaling.load import Load, LoadWindows


class Usage(NamedTuple):
    """The average concurrency and the requests per second in one period."""

    concurrency: float = 0
    rps: float = 0

    @classmethod
    def add_up(cls, parts: Iterable[Usage]) -> Usage:
        """Return the sum."""
        return cls(*map(sum, zip(*parts, strict=True)))


class Collector:
    """Keeps the load windows of one revision.

    Activators report on their own schedule. Adding reports to the second of their arrival would
    count some seconds twice and others not at all, so `sample` reads their current values instead.
    """

    def __init__(self, spec: ScalingSpec) -> None:
        self._spec = spec
        self._windows = LoadWindows.create(spec)
        self._sampled: int | None = None
        self._latest: dict[str, Usage] = {}
        self._peaks: dict[str, Usage] = {}
        """The highest report of each activator since the last sample."""
        self._busy: set[str] = set()

    @property
    def has_open_requests(self) -> bool:
        """Whether an activator holds or proxies a request."""
        return bool(self._busy)

    def update(self, spec: ScalingSpec) -> None:
        """Use new settings."""
        self._windows = self._windows.adapt(self._spec, spec)
        self._spec = spec

    def clear(self) -> None:
        """Forget the past, so that idle time does not dilute a new load."""
        self._windows, self._sampled = LoadWindows.create(self._spec), None

    def report(self, activator: str, usage: Usage, *, is_busy: bool) -> None:
        """Store an activator's usage, which applies until its next report."""
        self._peaks[activator] = Usage(
            *map(max, usage, self._peaks.get(activator, usage), strict=True)
        )
        self.remove_activator(activator)
        if any(usage):
            self._latest[activator] = usage
        if is_busy:
            self._busy.add(activator)

    def remove_activator(self, activator: str) -> None:
        """Stop counting an activator's last report."""
        self._latest.pop(activator, None)
        self._busy.discard(activator)

    def sample(self, now: float, direct: Usage, *, is_complete: bool) -> None:
        """Record the activators' usage plus what reached the pods `direct`ly.

        Missing data never lowers the averages: an incomplete sample counts as at least the stable
        average, and a late one fills every second since the previous.
        """
        second = math.floor(now)
        first = second if self._sampled is None else self._sampled + 1
        if first > second:
            return
        usage = Usage.add_up((direct, *(self._latest | self._peaks).values()))
        if not is_complete:
            average = self._windows.stable.compute_average(first - 1)
            usage = Usage(*(max(value, average) for value in usage))
        for moment in range(first, second + 1)[-self._spec.stable_window :]:
            self.record(moment, usage)
        self._sampled, self._peaks = second, {}

    def record(self, now: float, usage: Usage) -> None:
        """Add the scaling metric's part of `usage` to the windows."""
        self._windows.record(now, usage.rps if self._spec.metric == RPS else usage.concurrency)

    def compute_load(self, now: float) -> Load | None:
        """Return the averages, or None if there is no data."""
        return self._windows.compute_load(now)
