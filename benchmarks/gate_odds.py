"""Measure how often the guide's plan rolls a canary back, in seeded rollouts on a simulated clock.

The controller's own functions make every decision. Only the requests and their source are
simulated: Prometheus, or the gateway's pods. A test replays such rollouts on the real Prometheus.
Arguments: the rollouts for each figure, and the scrape interval of `SCENARIOS` in seconds. The
figures are the same on every machine.
"""

import bisect
import math
import random
import sys
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Literal, NamedTuple

from benchmarks.output import print_figures
from ingressctl.api.formats import request_metrics
from ingressctl.api.formats.proxy_stats import Stats
from ingressctl.api.kserve import rollout_plans, rollouts
from ingressctl.api.kserve.gate_tallies import Backlog
from ingressctl.api.kserve.rollout_plans import Gate
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.rollouts import gate_checks, request_totals, step_machine
from ingressctl.rollouts.gate_checks import GateCheck, GateResult
from ingressctl.rollouts.gateway_counts import RequestLog, Scrape, Versions
from ingressctl.rollouts.request_totals import Spans, Totals

START = datetime(2024, 1, 1, tzinfo=UTC)
STEPS = "steps: [{weight: 10, pause: 5m}, {weight: 50, pause: 10m}, {weight: 100}]\n"
ERRORS = STEPS + "gates: [{metric: error-rate, max: 0.01}]\n"
LATENCY = STEPS + "gates: [{metric: latency, percentile: 99, max: 2.5s}]\n"
LONG_LATENCY = STEPS + "gates: [{metric: latency, percentile: 99, max: 20s}]\n"
TUTORIAL = ERRORS.replace("5m", "30s").replace("10m", "30s")
RATES = (0.5, 2, 10)
REQUEST_TIMEOUT = 60
GIVE_UP_SECONDS = 3600
"""A rollout that is still waiting by then has been neither promoted nor rolled back."""
QUIET_GIVE_UP_SECONDS = 6 * 3600

Source = Literal["prometheus", "pods"]
SOURCES: tuple[Source, ...] = ("prometheus", "pods")


class Outage(NamedTuple):
    """A period in which a fraction of the requests is bad. `start` counts from the step's."""

    step: int
    start: float
    seconds: float = 60
    fraction: float = 0.5
    is_shared: bool = True


class Scenario(NamedTuple):
    """The fractions of each version's requests that are bad: failed, refused or slow."""

    canary: float
    stable: float = 0.001
    outage: Outage | None = None
    plan: str = ERRORS
    near_limit: tuple[float, float] = (0, 0)
    """Each version's fraction of requests in the bucket that has a latency gate's `max`."""
    had_outage: bool = False
    """Whether the stable version failed for 15 minutes, until 5 minutes before the rollout."""
    is_envoy: bool = False
    """Envoy reports open requests, so its steps need not wait for hanging ones as Istio's do."""
    pods: int = 1
    hang: float = 0
    """How long the canary's bad requests hang. Below `timeout`, their clients give up."""
    timeout: float = REQUEST_TIMEOUT
    duration: float = 0
    """How long the canary's good requests take, on average."""
    streams: float = 0
    """The fraction of those whose response begins at once."""


SCENARIOS = {
    "errors_0.1": Scenario(0.001),
    "errors_0.3": Scenario(0.003),
    "outage": Scenario(0.001, outage=Outage(2, 200)),
    "outage_at_100": Scenario(0.001, outage=Outage(3, 20)),
    "burst": Scenario(0.001, outage=Outage(2, 200, 10, 1, is_shared=False)),
    "errors_5": Scenario(0.05),
    "errors_30": Scenario(0.3),
    "slow_0.3": Scenario(0.003, plan=LATENCY),
    "slow_outage": Scenario(0.001, outage=Outage(2, 200, fraction=1), plan=LATENCY),
    "slow_5": Scenario(0.05, plan=LATENCY),
    "slow_30": Scenario(0.3, plan=LATENCY),
}


class Row(NamedTuple):
    """A scenario that is hard to judge, with its rates and its scrape interval."""

    scenario: Scenario
    rates: tuple[float, ...]
    scrape: float = 30


_SHORT_BURST = Outage(2, 200, 5, 1, is_shared=False)
HARD_ROWS = {
    "quiet": Row(Scenario(0.001), (0, 0.05)),
    "quiet_tutorial": Row(Scenario(0.001, plan=TUTORIAL), (0.05,)),
    "quiet_errors_30": Row(Scenario(0.3, plan=TUTORIAL, is_envoy=True), (0.05,)),
    "p99_15s": Row(Scenario(0.0005, 0, plan=LONG_LATENCY, near_limit=(0.05, 0.007)), (2, 50)),
    "both_p99_15s": Row(
        Scenario(0.0005, 0.0005, plan=LONG_LATENCY, near_limit=(0.05, 0.05)), (50,)
    ),
    "burst_2_pods": Row(Scenario(0.001, outage=_SHORT_BURST, pods=2), (5, 50), 60),
    "burst_3_pods": Row(Scenario(0.001, outage=_SHORT_BURST, pods=3), (5, 50), 60),
    "errors_0.9": Row(Scenario(0.009), (5, 50)),
    "errors_1.5": Row(Scenario(0.015), (50,)),
    "errors_30_after_outage": Row(Scenario(0.3, had_outage=True), (0.5, 10)),
}

_WAITING = Scenario(0.5, plan=TUTORIAL, hang=REQUEST_TIMEOUT)
_LEAVING = Scenario(0.1, plan=TUTORIAL, is_envoy=True, hang=45, duration=20)
_LONG = Scenario(0.001, plan=TUTORIAL, is_envoy=True, duration=20)
HANGING_ROWS = {
    "hang_50": Row(_WAITING, (2, 10)),
    "hang_50_envoy": Row(_WAITING._replace(is_envoy=True), (2, 10)),
    "hang_10_knative": Row(_WAITING._replace(canary=0.1, hang=300, timeout=300), (10,)),
    "hang_3": Row(_WAITING._replace(canary=0.03), (50,)),
    "leave_10_long": Row(_LEAVING, (50,)),
    "leave_10_streams": Row(_LEAVING._replace(streams=1), (50,)),
    "long": Row(_LONG, (2, 50)),
    "long_streams": Row(_LONG._replace(streams=1), (2, 50)),
    "long_mixed": Row(_LONG._replace(streams=0.5), (2, 50)),
    "long_knative": Row(_LONG._replace(is_envoy=False, timeout=300), (0.5, 10)),
}
"""Models that hang on some requests, and healthy ones whose requests are as long open."""


@dataclass
class Version:
    """The seconds at which one gateway pod counted a version's responses, and Envoy's requests."""

    requests: list[float] = field(default_factory=list)
    bad: list[float] = field(default_factory=list)
    near_limit: list[float] = field(default_factory=list)
    sent: list[float] = field(default_factory=list)
    ended: list[float] = field(default_factory=list)

    def count_open(self, second: float) -> int:
        """Return the requests in progress."""
        return bisect.bisect(self.sent, second) - bisect.bisect(self.ended, second)

    def count_unanswered(self, second: float) -> int:
        """Return the requests that were abandoned or still wait."""
        return bisect.bisect(self.sent, second) - bisect.bisect(self.requests, second)

    def count(self, start: float, end: float) -> Requests:
        """Return the requests between two seconds."""
        return Requests(
            *(
                bisect.bisect(times, end) - bisect.bisect(times, start)
                for times in (self.bad, self.requests, self.near_limit)
            )
        )


class Requests(NamedTuple):
    """The requests of some period."""

    bad: int
    total: int
    near_limit: int


@dataclass
class Pod:
    """A gateway pod, which Prometheus scrapes at its own times."""

    first_scrape: float
    canary: Version = field(default_factory=Version)
    stable: Version = field(default_factory=Version)


class Rollout:
    """One rollout under random requests, whose counters are scraped or read at each check."""

    def __init__(
        self,
        scenario: Scenario,
        rate: float,
        seed: int,
        scrape: float = 15,
        source: Source = "prometheus",
    ) -> None:
        self.scenario, self.rate, self.scrape = scenario, rate, scrape
        self.checks: list[tuple[RolloutState, GateCheck]] = []
        self._random = random.Random(seed)
        self.pods = [Pod(-self._random.uniform(0.01, scrape - 0.01)) for _ in range(scenario.pods)]
        self._log = RequestLog() if source == "pods" else None
        self.second, self.lost = 0.0, 0
        if scenario.had_outage:
            stable = self.pods[0].stable
            stable.requests = [index / rate - 3600 for index in range(int(3600 * rate))]
            stable.bad = [second for second in stable.requests if -1200 <= second < -300]

    def run(self, seconds: float = GIVE_UP_SECONDS) -> Progress:
        """Return the progress at the end of the rollout, or after some seconds."""
        plan = rollout_plans.parse(self.scenario.plan)
        select = request_metrics.select_istio_service
        if self.scenario.is_envoy:
            select = request_metrics.select_built_in_service
        canary, stable = ((select("ns", name),) for name in "ab")
        first = rollouts.start_step(plan, 1, "next", "a")
        state = RolloutState(
            plan, first, {}, True, None, canary, stable, request_timeout=self.scenario.timeout
        )
        while state.progress.phase == "Progressing" and self.second < seconds:
            now = START + timedelta(seconds=self.second)
            decision = step_machine.decide(state, None, now)
            if decision.needs_check:
                decision = step_machine.decide(state, self.check(state, now), now)
            state = replace(state, progress=decision.progress)
            if self._log and self._log.needs_baseline(state):
                self._log.set_baseline(state, self._read_pods(plan.gates[0]), now)
            if decision.due:
                self.serve(state.progress, (decision.due - START).total_seconds())
        return state.progress

    def serve(self, progress: Progress, until: float) -> None:
        """Send requests at the weight of a step."""
        scenario, outage, draw = self.scenario, self.scenario.outage, self._random.random
        start = end = math.inf
        if outage and outage.step == progress.step:
            start = ((progress.serving_since or START) - START).total_seconds() + outage.start
            end = start + outage.seconds
        second = self.second
        while self.rate and (second := second + self._random.expovariate(self.rate)) < until:
            pod = self._random.choice(self.pods) if scenario.pods > 1 else self.pods[0]
            is_canary = 100 * draw() < progress.weight
            version = pod.canary if is_canary else pod.stable
            fraction = scenario.canary if is_canary else scenario.stable
            if outage and start <= second < end and (is_canary or outage.is_shared):
                fraction = outage.fraction
            outcome = draw()
            if is_canary:
                self._send_to_canary(version, second, is_bad=outcome < fraction)
            else:
                version.requests.append(second)
                if outcome < fraction:
                    version.bad.append(second)
            if fraction <= outcome < fraction + scenario.near_limit[not is_canary]:
                version.near_limit.append(second)
        self.second = until

    def _send_to_canary(self, version: Version, second: float, *, is_bad: bool) -> None:
        """Istio counts a request when it ends, and Envoy when its response begins, if it does."""
        scenario = self.scenario
        end = counted = second + (scenario.hang if is_bad else 0)
        self.lost += is_bad
        if scenario.duration and not is_bad:
            end = counted = second + self._random.uniform(0, 2 * scenario.duration)
            if scenario.is_envoy and self._random.random() < scenario.streams:
                counted = second
        if scenario.is_envoy:
            version.sent.append(second)
            bisect.insort(version.ended, end)
            if is_bad and 0 < scenario.hang < scenario.timeout:
                return
        bisect.insort(version.requests, counted)
        if is_bad:
            version.bad.append(counted)

    def check(self, state: RolloutState, now: datetime) -> GateCheck:
        """Read the pods, or answer the gates' queries as Prometheus would."""
        gates = state.plan.gates
        if self._log:
            check = self._log.check(state, self._read_pods(gates[0]), now)
        else:
            results = tuple(self._check_gate(index, state, now) for index in range(len(gates)))
            is_open = any(pod.canary.count_open(self._find_last(pod)) for pod in self.pods)
            check = GateCheck(now, results, self.scenario.is_envoy and not is_open)
        self.checks.append((state, check))
        return check

    def _read_pods(self, gate: Gate) -> Scrape:
        def read(version: Version) -> Stats:
            requests = version.count(-math.inf, self.second)
            stats = Stats(answered=requests.total)
            if gate.metric == "latency":
                buckets = _list_buckets(gate, requests)
                stats["buckets"] = {1000 * bound: count for bound, count in buckets.items()}
            else:
                stats["errors" if gate.metric == "error-rate" else "client_errors"] = requests.bad
            if version.sent:
                stats["sent"] = requests.total + version.count_unanswered(self.second)
                stats["active"] = version.count_open(self.second)
            return stats

        pods = enumerate(self.pods)
        return Scrape({str(key): Versions(read(pod.canary), read(pod.stable)) for key, pod in pods})

    def _check_gate(self, index: int, state: RolloutState, now: datetime) -> GateResult:
        gate = state.plan.gates[index]
        window = gate_checks.get_window(gate, state, now)
        age = timedelta(seconds=self.second - min(map(self._find_last, self.pods)))
        canary, stable = (
            Spans(
                ever=_to_totals(gate, self._count(side, math.inf)),
                window=_to_totals(gate, self._count(side, window)),
                hour=_to_totals(gate, self._count(side, 3600)),
                age=age,
            )
            for side in ("canary", "stable")
        )
        if self.scenario.is_envoy:
            canary = self._add_abandoned(canary, window)
        values = request_totals.list_values(gate, canary, stable, 0)
        result = gate_checks.evaluate_gate(gate, values)
        queries = gate_checks.build_evidence_queries(index, result, state, now)
        if not queries:
            return result
        return gate_checks.add_measurement(gate, result, canary, stable if queries[1:] else None)

    def _add_abandoned(self, canary: Spans, seconds: float) -> Spans:
        """Estimate them from one pod's scrapes, as `request_metrics` does."""
        (pod,) = self.pods
        first, last = self._find_scrape(pod, seconds, math.ceil), self._find_last(pod)
        version = pod.canary
        unanswered = version.count_unanswered(last)
        backlog = Backlog(unanswered, unanswered - version.count_open(last))
        scrapes = range(round((last - first) / self.scrape) + 1)
        fewest = min((version.count_open(first + i * self.scrape) for i in scrapes), default=0)
        earlier = max(0, version.count_unanswered(first) - fewest)
        return canary._replace(
            ever=canary.ever._replace(abandoned=backlog.unaccounted),
            window=canary.window._replace(abandoned=max(0, backlog.unaccounted - earlier)),
            backlog=backlog,
        )

    def _count(self, side: str, seconds: float) -> Requests:
        """Return what the scrapes of the last seconds show of a version."""
        counts = []
        for pod in self.pods:
            version, end = getattr(pod, side), self._find_last(pod)
            start = self._find_scrape(pod, seconds, math.ceil) if seconds < math.inf else -seconds
            if start < end and not version.count(-math.inf, start - self.scrape).total:
                start -= self.scrape  # series that are new count from zero
            counts.append(version.count(min(start, end), end))
        return Requests(*map(sum, zip(*counts, strict=True)))

    def _find_last(self, pod: Pod) -> float:
        return self._find_scrape(pod, 0, math.floor)

    def _find_scrape(self, pod: Pod, ago: float, to_whole: Callable[[float], int]) -> float:
        scrapes = to_whole((self.second - ago - pod.first_scrape) / self.scrape)
        return pod.first_scrape + scrapes * self.scrape


def _list_buckets(gate: Gate, requests: Requests) -> dict[float, int]:
    """A bad request is in the bucket above the one that has the gate's `max`."""
    bounds = request_metrics.select_istio_service("", "").bounds
    index = bisect.bisect_left(bounds, gate.max)
    fast = requests.total - requests.bad
    counts = (fast - requests.near_limit, fast, requests.total, requests.total)
    edges = (*bounds[index - 1 : index + 2], math.inf)
    return dict(zip(edges, counts, strict=True))


def _to_totals(gate: Gate, requests: Requests) -> Totals:
    if gate.metric == "latency":
        return Totals(requests.total, buckets=_list_buckets(gate, requests))
    if gate.metric == "error-rate":
        return Totals(requests.total, errors=requests.bad)
    return Totals(requests.total, client_errors=requests.bad)


def measure_odds(
    scenario: Scenario, rate: float, runs: int, scrape: float, source: Source = "prometheus"
) -> dict[str, float]:
    """Return the percentages of rollouts by their end, and their mean losses and minutes."""
    phases, advanced, lost, seconds = [], 0, 0, 0.0
    for seed in range(runs):
        rollout = Rollout(scenario, rate, seed, scrape, source)
        phases.append(
            rollout.run(QUIET_GIVE_UP_SECONDS if 0 < rate < 0.1 else GIVE_UP_SECONDS).phase
        )
        lost += rollout.lost
        advanced += any(state.progress.step > 1 for state, _ in rollout.checks)
        seconds += rollout.second
    return {
        "rolled_back": 100 * phases.count("RolledBack") / runs,
        "promoted": 100 * phases.count("Succeeded") / runs,
        "waiting": 100 * phases.count("Progressing") / runs,
        "advanced": 100 * advanced / runs,
        "lost": lost / runs,
        "minutes": seconds / 60 / runs,
    }


def measure(runs: int = 400, scrape: int = 15) -> dict[str, float]:
    """Return the figures of each scenario at each rate of requests, for both sources.

    Rollouts above the guide's rates take long to simulate, so a quarter as many of them run.
    """
    rows = {name: Row(scenario, RATES, scrape) for name, scenario in SCENARIOS.items()}
    rows |= HARD_ROWS | HANGING_ROWS
    return {
        f"{source}_{name}_at_{rate:g}_{key}": value
        for source in SOURCES
        for name, row in rows.items()
        for rate in row.rates
        for key, value in measure_odds(
            row.scenario,
            rate,
            math.ceil(runs / 4) if rate > max(RATES) else runs,
            row.scrape,
            source,
        ).items()
    }


if __name__ == "__main__":
    print_figures(lambda: measure(*map(int, sys.argv[1:])))
