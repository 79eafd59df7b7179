"""Turn readings of gateway pods into the numbers that Prometheus would give to the gates.

A pod counts from its second reading, by how far its counters have risen. So a pod that is new, has
restarted or could not be read adds no old request, and one that is gone takes none away.
"""

from __future__ import annotations

import math
from collections import defaultdict, deque
from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime, timedelta
from typing import NamedTuple

from ingressctl.api.formats.proxy_stats import Stats
from ingressctl.api.formats.request_metrics import UNANSWERED_SECONDS
from ingressctl.api.kserve.rollout_plans import DEFAULT_PERCENTILE, DEFAULT_WINDOW, Gate
from ingressctl.api.kserve.rollouts import RolloutState
from ingressctl.rollouts import gate_checks
from ingressctl.rollouts.gate_checks import GateCheck, GateResult

MAX_READINGS = 240
"""A window that spans more checks is cut to this many."""


class Versions(NamedTuple):
    """The counters of both versions."""

    canary: Stats
    stable: Stats


class Scrape(NamedTuple):
    """One reading of all gateway pods. A pod's key changes whenever it restarts."""

    pods: Mapping[str, Versions]
    is_complete: bool = True
    problem: str = ""
    """Set if none of a gateway's pods could be read."""


class RequestLog:
    """The running totals of one rollout, as far back as its gates read."""

    def __init__(self) -> None:
        self._pods: dict[str, tuple[datetime, Versions]] = {}
        self._totals: deque[tuple[datetime, Versions]] = deque(maxlen=MAX_READINGS)
        self._first_stable: Stats = {}
        self._start: datetime | None = None

    def needs_baseline(self, state: RolloutState) -> bool:
        """Return whether the gates have begun a period that has no first reading yet."""
        return state.progress.measured_since not in (None, self._start)

    def set_baseline(self, state: RolloutState, scrape: Scrape, now: datetime) -> None:
        """Count from this reading on."""
        self._start = state.progress.measured_since
        self._pods = {key: (now, _start_counting(pod)) for key, pod in scrape.pods.items()}
        if self._totals:
            totals = self._totals[-1][1]
        else:  # the stored tallies may have these sums from an earlier leader
            totals = _sum_versions(pod for _, pod in self._pods.values())
            self._first_stable = totals.stable
        self._totals.clear()
        self._totals.append((now, totals))

    def check(self, state: RolloutState, scrape: Scrape, now: datetime) -> GateCheck:
        """Add a later reading, and return the results of the gates, which must be built in."""
        plan = state.plan
        longest = max(gate.window or DEFAULT_WINDOW for gate in plan.gates)
        self._add(scrape, now, oldest=now - longest - 2 * plan.interval)
        is_idle = (
            scrape.is_complete
            and all(series.attempts for series in state.series)
            and not any(pod.canary.get("active") for pod in scrape.pods.values())
        )
        results = tuple(self._check_gate(gate, state, scrape, now) for gate in plan.gates)
        return GateCheck(now, results, is_idle, delay=timedelta())

    def _add(self, scrape: Scrape, now: datetime, oldest: datetime) -> None:
        self._pods = {key: pod for key, pod in self._pods.items() if pod[0] >= oldest}
        rises = []
        for key, pod in scrape.pods.items():
            before = self._pods[key][1] if key in self._pods else None
            if before is None or any(map(_has_reset, before, pod)):
                self._pods[key] = now, _start_counting(pod)
                continue
            after = Versions(*map(_add_abandoned, before, pod))
            rises.append(Versions(*map(_subtract, after, before)))
            self._pods[key] = now, after
        self._totals.append((now, _sum_versions((self._totals[-1][1], *rises))))
        while len(self._totals) > 2 and self._totals[0][0] < oldest:
            self._totals.popleft()

    def _check_gate(
        self, gate: Gate, state: RolloutState, scrape: Scrape, now: datetime
    ) -> GateResult:
        *earlier, (_, totals) = self._totals
        start = now - (gate.window or DEFAULT_WINDOW)
        _, base = min(earlier, key=lambda reading: abs(reading[0] - start))
        window = Versions(*map(_subtract, totals, base))
        hour = _subtract(totals.stable, self._first_stable)
        values = _list_values(gate, state, window, hour)
        if scrape.problem and not values:
            return GateResult("inconclusive", f"gate {gate.title}: {scrape.problem}")
        if not scrape.pods:  # the window has only what earlier checks have judged
            return GateResult("unproven", f"gate {gate.title}: {scrape.problem}")
        if now - earlier[0][0] < state.plan.interval / 2:  # as after a change of leader
            return GateResult("unproven", f"gate {gate.title}: counting has only just begun")
        canary = _list_samples(gate, ever=totals.canary, window=window.canary)
        stable = _list_samples(gate, ever=totals.stable, window=window.stable, hour=hour)
        result = gate_checks.evaluate_gate(gate, values)
        return gate_checks.add_evidence(gate, result, state, canary, stable)


def _count_unanswered(stats: Stats) -> int:
    if "sent" not in stats:  # Istio counts them as answered, with the code 0
        return 0
    return stats["sent"] - stats.get("answered", 0) - stats.get("retried", 0)


def _start_counting(pod: Versions) -> Versions:
    """The requests in progress may be streams, so none of them is ever taken as abandoned."""
    return Versions(*({**stats, "abandoned": _count_unanswered(stats)} for stats in pod))


def _add_abandoned(before: Stats, stats: Stats) -> Stats:
    """Envoy has no counter for the requests that ended before their response began.

    They are the sent ones that are not answered, retried or in progress. An open stream is both
    answered and in progress, which lowers that number, so only its highest value counts.
    """
    abandoned = _count_unanswered(stats) - stats.get("active", 0)
    return {**stats, "abandoned": max(before["abandoned"], abandoned)}


def _has_reset(before: Stats, stats: Stats) -> bool:
    return any(stats.get(name, 0) < before.get(name, 0) for name in ("answered", "sent"))


def _subtract(stats: Stats, before: Stats) -> Stats:
    return {key: max(0, value - before.get(key, 0)) for key, value in stats.items()}


def _sum_versions(items: Iterable[Versions]) -> Versions:
    canary: dict[str | float, int] = defaultdict(int)
    stable: dict[str | float, int] = defaultdict(int)
    for item in items:
        for total, stats in zip((canary, stable), item, strict=True):
            for key, value in stats.items():
                total[key] += value
    return Versions(canary, stable)


def _list_values(gate: Gate, state: RolloutState, window: Versions, hour: Stats) -> list[float]:
    """Return the gate's value, as `gate_checks.build_query` defines it, if it has requests."""
    if gate.metric == "latency":
        return _list_latency(window.canary, gate.percentile or DEFAULT_PERCENTILE)
    if gate.metric == "error-rate":
        return _list_rate(window.canary, "errors", "abandoned")
    baselines = (*_list_rate(window.stable, "client_errors"), *_list_rate(hour, "client_errors"))
    baseline = next(iter(baselines), gate_checks.get_default_baseline(state))
    return [max(0, rate - baseline) for rate in _list_rate(window.canary, "client_errors")]


def _list_rate(stats: Stats, *bad: str) -> list[float]:
    total = stats.get("answered", 0) + stats.get("abandoned", 0)
    return [sum(stats.get(name, 0) for name in bad) / total] if total else []


def _list_latency(stats: Stats, percentile: float) -> list[float]:
    """Interpolate within a bucket, as `histogram_quantile` does."""
    total = stats.get(math.inf, 0) + stats.get("timeouts", 0) + stats.get("abandoned", 0)
    if not total:
        return []
    rank, lower, below = total * percentile / 100, 0.0, 0
    for upper in sorted(key for key in stats if isinstance(key, float) and key < math.inf):
        if stats[upper] >= rank:
            return [(lower + (upper - lower) * (rank - below) / (stats[upper] - below)) / 1000]
        lower, below = upper, stats[upper]
    return [UNANSWERED_SECONDS]


def _list_samples(gate: Gate, **spans: Stats) -> Iterator[tuple[Mapping[str, str], float]]:
    """Yield what Prometheus responds to `request_metrics.build_counters`."""
    bad = {"error-rate": "errors", "client-error-rate": "client_errors", "latency": "timeouts"}
    for span, stats in spans.items():
        yield {"span": span, "count": "answered"}, stats.get("answered", 0)
        yield {"span": span, "count": "bad"}, stats.get(bad[gate.metric or ""], 0)
        if gate.metric != "client-error-rate":
            yield {"span": span, "count": "abandoned"}, stats.get("abandoned", 0)
        for key, value in stats.items():
            if isinstance(key, float):
                yield {"span": span, "le": str(key)}, value
