"""Measure an activator's load per revision, and turn it into the autoscaler's reports."""

from collections import Counter
from collections.abc import Mapping

from ingressctl.extensions.autoscaling.load import RequestMeter, Sample
from ingressctl.extensions.serving.activator.state import RevisionKey
from ingressctl.extensions.serving.activator.stats_stream import Report, Stat
from ingressctl.extensions.serving.activator.warm_load import WarmLoad

_NO_LOAD = Sample(0, 0)


class LoadTracker:
    """Counts open requests. Idle revisions are forgotten, so they cost nothing."""

    def __init__(self, now: float) -> None:
        self._meters: dict[RevisionKey, RequestMeter] = {}
        self._announced: set[RevisionKey] = set()
        self._warm_active: dict[RevisionKey, int] = {}
        """The open warm requests of each revision that had warm load in the last sample."""
        self._warm_samples: dict[RevisionKey, Sample] = {}
        self._period_start = now

    def start_request(self, key: RevisionKey, now: float) -> Report | None:
        """Count a request. If the revision was idle, return a report to send at once."""
        if key in self._meters:
            self._meters[key].start_request(now)
            return None
        self._meters[key] = RequestMeter(now)
        self._meters[key].start_request(now)
        if key in self._warm_active:
            return None
        self._announced.add(key)
        return Report("arrival", (Stat(*key, concurrency=1, requests=1, active=1),))

    def end_request(self, key: RevisionKey, now: float) -> None:
        """Stop counting a request."""
        self._meters[key].end_request(now)

    def record_warm_load(self, loads: Mapping[RevisionKey, WarmLoad]) -> None:
        """Add a sample of the requests that Envoy forwards by itself."""
        self._warm_active = {key: sum(load.active.values()) for key, load in loads.items()}
        for key, load in loads.items():
            late = self._warm_samples.get(key, _NO_LOAD)
            concurrency = max(load.concurrency, late.concurrency)
            self._warm_samples[key] = Sample(concurrency, load.requests + late.requests)

    def take_snapshot(self) -> Report:
        """Return the requests that are open now."""
        counts = Counter(self._warm_active)
        counts.update({key: meter.active for key, meter in self._meters.items()})
        stats = (Stat(*key, count, 0, count) for key, count in counts.items() if count)
        return Report("snapshot", tuple(stats))

    def end_period(self, now: float) -> Report:
        """Return the load since the previous period, without what arrivals already reported.

        If no sample of the warm requests came, those that were open count as still open.
        """
        stats = []
        open_warm = {key: Sample(count, 0) for key, count in self._warm_active.items() if count}
        warm, self._warm_samples = open_warm | self._warm_samples, {}
        for key in (*self._meters, *(warm.keys() - self._meters.keys())):
            concurrency, requests = warm.get(key, _NO_LOAD)
            active = self._warm_active.get(key, 0)
            if meter := self._meters.get(key):
                sample, reported = meter.take_sample(now), int(key in self._announced)
                concurrency += max(0, sample.concurrency - reported)
                requests += sample.requests - reported
                active += meter.active
                if not (sample.concurrency or meter.active):
                    del self._meters[key]
            stats.append(Stat(*key, concurrency, requests, active))
        self._announced.clear()
        seconds, self._period_start = now - self._period_start, now
        return Report("period", tuple(stats), seconds)
