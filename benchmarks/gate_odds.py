"""Measure how often the guide's plan rolls a canary back, in seeded rollouts on a simulated clock.

The controller's own functions make every decision. Only the requests and their source are
simulated: Prometheus, or the gateway's pods. A test replays such rollouts on the real Prometheus.
Arguments: the rollouts for each figure, and the scrape interval of `SCENARIOS` in seconds. The
figures are the same on every machine.
"""

from __future__ import annotations

import bisect
import math
import random
import sys
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Literal, NamedTuple

from benchmarks.output import print_figures
from ingressctl.api.formats import request_metrics
from ingressctl.api.formats.proxy_stats import Stats
from ingressctl.api.kserve import rollout_plans, rollouts
from ingressctl.api.kserve.rollout_plans import DEFAULT_WINDOW, Gate
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.rollouts import gate_checks, step_machine
from ingressctl.rollouts.gate_checks import GateCheck, GateResult
from ingressctl.rollouts.gateway_counts import RequestLog, Scrape, Versions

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


@dataclass
class Version:
    """The seconds at which a version's requests ended at one gateway pod."""

    requests: list[float] = field(default_factory=list)
    bad: list[float] = field(default_factory=list)
    near_limit: list[float] = field(default_factory=list)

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
        self.second = 0.0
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
            plan, first, {}, True, None, canary, stable, request_timeout=REQUEST_TIMEOUT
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
            version.requests.append(second)
            if (outcome := draw()) < fraction:
                version.bad.append(second)
            elif outcome < fraction + scenario.near_limit[not is_canary]:
                version.near_limit.append(second)
        self.second = until

    def check(self, state: RolloutState, now: datetime) -> GateCheck:
        """Read the pods, or answer the gates' queries as Prometheus would."""
        gates = state.plan.gates
        if self._log:
            check = self._log.check(state, self._read_pods(gates[0]), now)
        else:
            results = tuple(self._check_gate(index, state, now) for index in range(len(gates)))
            check = GateCheck(now, results, self.scenario.is_envoy)
        self.checks.append((state, check))
        return check

    def _read_pods(self, gate: Gate) -> Scrape:
        def read(version: Version) -> Stats:
            requests = version.count(-math.inf, self.second)
            if gate.metric == "latency":
                return {"answered": requests.total, **_list_buckets(gate, requests)}
            bad = "errors" if gate.metric == "error-rate" else "client_errors"
            return {"answered": requests.total, bad: requests.bad}

        pods = enumerate(self.pods)
        return Scrape({str(key): Versions(read(pod.canary), read(pod.stable)) for key, pod in pods})

    def _check_gate(self, index: int, state: RolloutState, now: datetime) -> GateResult:
        gate = state.plan.gates[index]
        window = min(gate.window or DEFAULT_WINDOW, now - (state.progress.serving_since or now))
        seconds = {"ever": math.inf, "window": window.total_seconds(), "hour": 3600}
        canary, stable = (
            {span: self._count(side, length) for span, length in seconds.items()}
            for side in ("canary", "stable")
        )
        result = gate_checks.evaluate_gate(gate, _list_values(gate, canary["window"], stable))
        queries = gate_checks.build_evidence_queries(index, result, state, now)
        age = self.second - min(self._find_scrape(pod, 0, math.floor) for pod in self.pods)
        samples = (_list_samples(gate, spans, age) for spans in (canary, stable)[: len(queries)])
        return gate_checks.add_evidence(gate, result, state, *samples)

    def _count(self, side: str, seconds: float) -> Requests:
        """Return what the scrapes of the last seconds show of a version."""
        counts = []
        for pod in self.pods:
            version, end = getattr(pod, side), self._find_scrape(pod, 0, math.floor)
            start = self._find_scrape(pod, seconds, math.ceil) if seconds < math.inf else -seconds
            if start < end and not version.count(-math.inf, start - self.scrape).total:
                start -= self.scrape  # series that are new count from zero
            counts.append(version.count(min(start, end), end))
        return Requests(*map(sum, zip(*counts, strict=True)))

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
    return {1000.0 * edge: count for edge, count in zip(edges, counts, strict=True)}


def _list_values(gate: Gate, canary: Requests, stable: Mapping[str, Requests]) -> list[float]:
    if not canary.total:
        return []
    if gate.metric == "latency":
        rank, lower, below = canary.total * (gate.percentile or 99) / 100, 0.0, 0
        for upper, count in _list_buckets(gate, canary).items():
            if count >= rank:
                return [(lower + (upper - lower) * (rank - below) / (count - below)) / 1000]
            lower, below = upper, count
    if gate.metric == "error-rate":
        return [canary.bad / canary.total]
    counts = (stable["window"], stable["hour"])
    baseline = next((item.bad / item.total for item in counts if item.total), 0)
    return [max(0, canary.bad / canary.total - baseline)]


def _list_samples(
    gate: Gate, spans: Mapping[str, Requests], age: float
) -> Iterator[tuple[Mapping[str, str], float]]:
    yield {"span": "ever", "count": "age"}, age
    for span, requests in spans.items():
        answered = {"span": span, "count": "answered"}
        if gate.metric == "latency":
            for bound, count in _list_buckets(gate, requests).items():
                yield {**answered, "le": str(bound)}, count
        else:
            yield answered, requests.total
            yield {"span": span, "count": "bad"}, requests.bad


def measure_odds(
    scenario: Scenario, rate: float, runs: int, scrape: float, source: Source = "prometheus"
) -> dict[str, float]:
    """Return the percentages of rollouts by their end, and their mean losses and minutes."""
    phases, lost, seconds = [], 0, 0.0
    for seed in range(runs):
        rollout = Rollout(scenario, rate, seed, scrape, source)
        phases.append(
            rollout.run(QUIET_GIVE_UP_SECONDS if 0 < rate < 0.1 else GIVE_UP_SECONDS).phase
        )
        lost += sum(len(pod.canary.bad) for pod in rollout.pods)
        seconds += rollout.second
    return {
        "rolled_back": 100 * phases.count("RolledBack") / runs,
        "promoted": 100 * phases.count("Succeeded") / runs,
        "waiting": 100 * phases.count("Progressing") / runs,
        "lost": lost / runs,
        "minutes": seconds / 60 / runs,
    }


def measure(runs: int = 400, scrape: int = 15) -> dict[str, float]:
    """Return the figures of each scenario at each rate of requests, for both sources.

    Rollouts above the guide's rates take long to simulate, so a quarter as many of them run.
    """
    rows = {name: Row(scenario, RATES, scrape) for name, scenario in SCENARIOS.items()} | HARD_ROWS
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
