"""Measure a revision's load and average it over the stable and panic windows."""

import math
from dataclasses import dataclass, field
from typing import NamedTuple

from ingressctl.core.results.scaling import ScalingSpec

_DIGITS = 6
_MIN_SMOOTHING = 0.2
_WEIGHT_OUTSIDE_WINDOW = 0.0001


class Sample(NamedTuple):
    """The average concurrency and the number of new requests in one period."""

    concurrency: float
    requests: int


class Load(NamedTuple):
    """The averages of the scaling metric over both windows."""

    stable: float
    panic: float


@dataclass(slots=True)
class RequestMeter:
    """Integrates concurrency over time, so that requests between two samples also count."""

    updated: float
    active: int = 0
    _requests: int = 0
    _request_seconds: float = 0
    _seconds: float = 0

    def start_request(self, now: float) -> None:
        """Count a request from its arrival, including the time that it waits."""
        self._advance(now)
        self.active += 1
        self._requests += 1

    def end_request(self, now: float) -> None:
        """Stop counting a request."""
        self._advance(now)
        self.active -= 1

    def take_sample(self, now: float) -> Sample:
        """Return the load since the previous sample."""
        self._advance(now)
        concurrency = self._request_seconds / self._seconds if self._seconds else 0
        sample = Sample(concurrency, self._requests)
        self._requests, self._request_seconds, self._seconds = 0, 0, 0
        return sample

    def _advance(self, now: float) -> None:
        if (elapsed := now - self.updated) > 0:
            self._request_seconds += self.active * elapsed
            self._seconds += elapsed
            self.updated = now


@dataclass(slots=True)
class Window:
    """A moving average over buckets of one second.

    A second without data counts as zero only between two records. The linear average ignores the
    time before the first record and after the last, so missing data does not lower it.
    """

    seconds: int
    is_weighted: bool = False
    _buckets: dict[int, float] = field(default_factory=dict)
    _first: int = 0
    _last: int = 0

    def record(self, now: float, value: float) -> None:
        """Add a value to the bucket of its time. Values older than the window are dropped."""
        second = math.floor(now)
        if not self._buckets or second - self._last >= self.seconds:
            self._buckets, self._first, self._last = {}, second, second
        elif self._last - second >= self.seconds:
            return
        self._first, self._last = min(self._first, second), max(self._last, second)
        self._buckets[second] = self._buckets.get(second, 0) + value
        self._drop_expired()

    def resize(self, seconds: int) -> None:
        """Change the length and keep the data that still fits."""
        self.seconds = seconds
        self._drop_expired()

    def is_empty(self, now: float) -> bool:
        """Return whether nothing was recorded for longer than the window."""
        return not self._buckets or math.floor(now) - self._last > self.seconds

    def compute_average(self, now: float) -> float:
        """Return the average, or 0 if all data has left the window."""
        newest = max(math.floor(now), self._last)
        oldest = max(self._first, newest - self.seconds + 1)
        values = self._buckets
        if oldest > self._first:
            values = {second: value for second, value in values.items() if second >= oldest}
        if not values:
            return 0
        if not self.is_weighted:
            return round(sum(values.values()) / (self._last - oldest + 1), _DIGITS)
        weight = max(1 - math.pow(_WEIGHT_OUTSIDE_WINDOW, 1 / self.seconds), _MIN_SMOOTHING)
        return sum(
            value * weight * (1 - weight) ** (newest - second) for second, value in values.items()
        )

    def _drop_expired(self) -> None:
        first = max(self._first, self._last - self.seconds + 1)
        for second in range(self._first, first):
            self._buckets.pop(second, None)
        self._first = first


class LoadWindows(NamedTuple):
    """The stable and panic windows of one metric."""

    stable: Window
    panic: Window

    @classmethod
    def create(cls, spec: ScalingSpec) -> LoadWindows:
        """Return empty windows."""
        lengths = spec.stable_window, spec.panic_window
        return cls(*(Window(seconds, spec.is_weighted) for seconds in lengths))

    def adapt(self, before: ScalingSpec, spec: ScalingSpec) -> LoadWindows:
        """Return the windows for new settings, with the data that still applies."""
        if (before.metric, before.is_weighted) != (spec.metric, spec.is_weighted):
            return self.create(spec)
        self.stable.resize(spec.stable_window)
        self.panic.resize(spec.panic_window)
        return self

    def record(self, now: float, value: float) -> None:
        """Add a value to both windows."""
        for window in self:
            window.record(now, value)

    def compute_load(self, now: float) -> Load | None:
        """Return both averages, or None if there is no data. That is not the same as no load."""
        if self.stable.is_empty(now):
            return None
        return Load(self.stable.compute_average(now), self.panic.compute_average(now))
