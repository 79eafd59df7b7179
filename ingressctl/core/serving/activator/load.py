"""Measure an activator's load per revision, and turn it into the autoscaler's reports."""

from __future__ import annotations

from ingressctl.core.autoscaling.load import RequestMeter
from ingressctl.core.serving.activator.state import RevisionKey
from ingressctl.core.serving.activator.stats_stream import Report, Stat


class LoadTracker:
    """Counts open requests. Idle revisions are forgotten, so they cost nothing."""

    def __init__(self, now: float) -> None:
        self._meters: dict[RevisionKey, RequestMeter] = {}
        self._announced: set[RevisionKey] = set()
        self._period_start = now

    def start_request(self, key: RevisionKey, now: float) -> Report | None:
        """Count a request. If the revision was idle, return a report to send at once."""
        if key in self._meters:
            self._meters[key].start_request(now)
            return None
        self._meters[key] = RequestMeter(now)
        self._meters[key].start_request(now)
        self._announced.add(key)
        return Report("arrival", (Stat(*key, concurrency=1, requests=1, active=1),))

    def end_request(self, key: RevisionKey, now: float) -> None:
        """Stop counting a request."""
        self._meters[key].end_request(now)

    def take_snapshot(self) -> Report:
        """Return the requests that are open now."""
        counts = ((key, meter.active) for key, meter in self._meters.items() if meter.active)
        return Report("snapshot", tuple(Stat(*key, count, 0, count) for key, count in counts))

    def end_period(self, now: float) -> Report:
        """Return the load since the previous period, without what arrivals already reported."""
        stats = []
        for key, meter in list(self._meters.items()):
            sample, reported = meter.take_sample(now), int(key in self._announced)
            concurrency = max(0, sample.concurrency - reported)
            stats.append(Stat(*key, concurrency, sample.requests - reported, meter.active))
            if not (sample.concurrency or meter.active):
                del self._meters[key]
        self._announced.clear()
        seconds, self._period_start = now - self._period_start, now
        return Report("period", tuple(stats), seconds)
