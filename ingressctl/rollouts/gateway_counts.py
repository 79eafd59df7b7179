"""Check built-in gates on readings of the gateway's pods, for a controller without Prometheus.

A pod counts from its second reading, by how far its counters have risen. So a pod that is new, has
restarted or could not be read adds no old request, and one that is gone takes none away.
"""

from collections import deque
from collections.abc import Collection, Iterable, Mapping
from datetime import datetime, timedelta
from typing import NamedTuple

from ingressctl.api.formats.proxy_stats import Stats
from ingressctl.api.formats.request_metrics import BASELINE_SECONDS
from ingressctl.api.kserve.gate_tallies import Backlog
from ingressctl.api.kserve.rollout_plans import DEFAULT_WINDOW, Gate
from ingressctl.api.kserve.rollouts import RolloutState
from ingressctl.rollouts import gate_checks, request_totals
from ingressctl.rollouts.gate_checks import GateCheck, GateResult
from ingressctl.rollouts.pod_counter import PodCounter
from ingressctl.rollouts.request_totals import Spans, Totals

MAX_READINGS = 240
"""A window that spans more checks is cut to this many."""
_HOUR, _HISTORY_SPACING = timedelta(seconds=BASELINE_SECONDS), timedelta(minutes=1)
_ADVICE = (
    "if its callers bypass the gateway, as those with sidecars do, set prometheusUrl; "
    "if they use another gateway, list all gateways in rolloutGateways"
)


class Versions(NamedTuple):
    """One pod's counters for both versions."""

    canary: Stats
    stable: Stats


class Scrape(NamedTuple):
    """One reading of all gateway pods. A pod's key changes whenever it restarts."""

    pods: Mapping[str, Versions]
    is_complete: bool = True
    problem: str = ""
    """Why a whole gateway could not be read, and the remedy."""
    pod_problem: str = ""
    """Why a ready pod could not be read, while others of its gateway could."""


class _Snapshot(NamedTuple):
    """The running totals at one reading."""

    time: datetime
    canary: Totals
    stable: Totals


class _Version:
    """The running totals of one version at all pods."""

    def __init__(self) -> None:
        self.totals, self.backlog = Totals(), Backlog()
        self._pods: dict[str, PodCounter] = {}

    def add(self, pods: Mapping[str, Stats], now: datetime, oldest: datetime) -> None:
        """Count what is new. A pod that was last read before `oldest` starts again."""
        self._pods = {key: pod for key, pod in self._pods.items() if pod.read_at >= oldest}
        for key, stats in pods.items():
            pod = self._pods.get(key)
            if pod is None or pod.has_restarted(stats):
                self._pods[key] = PodCounter(stats, now)
            else:
                requests, backlog = pod.count(stats, now)
                self.totals, self.backlog = self.totals.plus(requests), self.backlog + backlog

    def sum_pods(self) -> Totals:
        """Return all that the known pods have counted since they started."""
        totals = Totals()
        for pod in self._pods.values():
            totals = totals.plus(pod.totals)
        return totals


class FirstRead:
    """Watch the stable version while the canary is held, until a client's request has come."""

    def __init__(self) -> None:
        self._stable = _Version()
        self._since: datetime | None = None

    def check(self, state: RolloutState, scrape: Scrape, now: datetime) -> GateResult:
        """Add a reading, and return whether the gates could see the canary."""
        if scrape.problem:
            return GateResult("inconclusive", scrape.problem)
        if self._since is None or state.is_probed_after(self._since):
            self._stable, self._since = _Version(), now
        pods = {key: pod.stable for key, pod in scrape.pods.items()}
        self._stable.add(pods, now, oldest=now - _HOUR)
        seen = self._stable.totals
        if problem := _describe_gap(state.plan.gates, seen, pods.values()):
            self._stable.totals = Totals()  # so that only new requests show a correction
            return GateResult("inconclusive", problem)
        has_series = any(stats.get("answered") for stats in pods.values())
        watched = now - self._since if has_series else None
        return gate_checks.evaluate_stable(state, _ADVICE, watched, has_risen=seen.answered > 0)


class RequestLog:
    """The running totals of one rollout, as far back as its gates read."""

    def __init__(self) -> None:
        self._canary, self._stable = _Version(), _Version()
        self._snapshots: deque[_Snapshot] = deque(maxlen=MAX_READINGS)
        """Those since `_start`, as far back as the longest window."""
        self._history: deque[_Snapshot] = deque()
        """One for each minute of the last hour, across the steps."""
        self._start: datetime | None = None
        self._was_unread = False

    def needs_baseline(self, state: RolloutState) -> bool:
        """Return whether the gates have begun a period that has no first reading yet."""
        return state.progress.measured_since not in (None, self._start)

    def set_baseline(self, state: RolloutState, scrape: Scrape, now: datetime) -> None:
        """Begin the gates' windows at this reading."""
        self._count(state, scrape, now)
        if self._start is None:  # the stored tallies may have these sums from an earlier leader
            for version in (self._canary, self._stable):
                version.totals = version.sum_pods()
        self._start, self._was_unread = state.progress.measured_since, bool(scrape.problem)
        self._snapshots.clear()
        self._take_snapshot(state, now)

    def check(self, state: RolloutState, scrape: Scrape, now: datetime) -> GateCheck:
        """Add a later reading, and return the results of the gates, which must be built in."""
        # A new leader or a gateway that is back has been read only once, which counts nothing.
        is_early = self._was_unread or now - self._snapshots[0].time < state.plan.interval / 2
        self._was_unread = bool(scrape.problem)
        self._count(state, scrape, now)
        self._take_snapshot(state, now)
        canaries = [pod.canary for pod in scrape.pods.values()]
        results = []
        for gate in state.plan.gates:
            canary, stable = self._get_spans(gate)
            result = _evaluate(gate, state, canary, stable)
            if problem := scrape.problem or _describe_gap([gate], canary.window, canaries):
                gap = GateResult("inconclusive", problem)
                result = gate_checks.withhold_pass(gate, result, gap)
            elif is_early:
                result = GateResult("unproven", f"gate {gate.title}: counting has only just begun")
            elif scrape.pod_problem:
                gap = GateResult("unproven", scrape.pod_problem)
                result = gate_checks.withhold_pass(gate, result, gap)
            results.append(result)
        is_idle = (
            scrape.is_complete
            and all(series.attempts for series in state.series)
            and not any(stats.get("active") for stats in canaries)
        )
        is_bypassed = self._stable.totals.answered == self._snapshots[0].stable.answered
        return GateCheck(now, tuple(results), is_idle, timedelta(), _ADVICE if is_bypassed else "")

    def _count(self, state: RolloutState, scrape: Scrape, now: datetime) -> None:
        oldest = _get_oldest(state, now)
        self._canary.add({key: pod.canary for key, pod in scrape.pods.items()}, now, oldest)
        self._stable.add({key: pod.stable for key, pod in scrape.pods.items()}, now, oldest)

    def _take_snapshot(self, state: RolloutState, now: datetime) -> None:
        snapshot = _Snapshot(now, self._canary.totals, self._stable.totals)
        self._snapshots.append(snapshot)
        while len(self._snapshots) > 2 and self._snapshots[0].time < _get_oldest(state, now):
            self._snapshots.popleft()
        if not self._history or now - self._history[-1].time >= _HISTORY_SPACING:
            self._history.append(snapshot)
        while self._history[0].time < now - _HOUR:
            self._history.popleft()

    def _get_spans(self, gate: Gate) -> tuple[Spans, Spans]:
        """Return the canary's totals and the stable version's, as of the latest snapshot."""
        *earlier, last = self._snapshots
        start = last.time - (gate.window or DEFAULT_WINDOW)
        first = min(earlier, key=lambda snapshot: abs(snapshot.time - start))
        hour = last.stable.since(self._history[0].stable)
        return (
            Spans(last.canary, last.canary.since(first.canary), backlog=self._canary.backlog),
            Spans(last.stable, last.stable.since(first.stable), hour),
        )


def _get_oldest(state: RolloutState, now: datetime) -> datetime:
    """Return the time before which no gate needs a reading."""
    longest = max(gate.window or DEFAULT_WINDOW for gate in state.plan.gates)
    return now - longest - 2 * state.plan.interval


def _evaluate(gate: Gate, state: RolloutState, canary: Spans, stable: Spans) -> GateResult:
    baseline = gate_checks.get_default_baseline(state)
    values = request_totals.list_values(gate, canary, stable, baseline)
    return gate_checks.add_measurement(
        gate, gate_checks.evaluate_gate(gate, values), canary, stable
    )


def _describe_gap(gates: Iterable[Gate], recent: Totals, pods: Collection[Stats]) -> str:
    """Return what a version's series lack for some gates, or "". See `build_gaps` for PromQL."""
    needs = gate_checks.list_needs(gates)
    if "codes" in needs and recent.uncoded:
        return gate_checks.GAPS["codes"]
    completed = sum(
        stats.get("answered", 0) - stats.get("errors", 0) - stats.get("active", 0) for stats in pods
    )
    if "buckets" in needs and completed > 0 and not any("buckets" in stats for stats in pods):
        return gate_checks.GAPS["buckets"]
    return ""
