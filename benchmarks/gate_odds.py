"""Measure how often the guide's plan rolls a canary back, in seeded rollouts on a simulated clock.

The controller's own functions make every decision. Only the requests and Prometheus are simulated,
and a test replays such rollouts on the real Prometheus. Arguments: the rollouts for each figure,
and the scrape interval in seconds. The figures are the same on every machine.
"""

from __future__ import annotations

import bisect
import math
import random
import sys
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import NamedTuple

from benchmarks.output import print_figures
from ingressctl.api.formats import request_metrics
from ingressctl.api.kserve import rollout_plans, rollouts
from ingressctl.api.kserve.rollout_plans import DEFAULT_WINDOW, Gate
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.rollouts import gate_checks, step_machine
from ingressctl.rollouts.gate_checks import GateCheck, GateResult

START = datetime(2024, 1, 1, tzinfo=UTC)
STEPS = "steps: [{weight: 10, pause: 5m}, {weight: 50, pause: 10m}, {weight: 100}]\n"
ERRORS = STEPS + "gates: [{metric: error-rate, max: 0.01}]\n"
LATENCY = STEPS + "gates: [{metric: latency, percentile: 99, max: 2.5s}]\n"
RATES = (0.5, 2, 10)
REQUEST_TIMEOUT = 60
GIVE_UP_SECONDS = 3600
"""A rollout that is still waiting by then has been neither promoted nor rolled back."""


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


@dataclass
class Version:
    """The seconds at which a version's requests ended, and those of its bad ones."""

    requests: list[float] = field(default_factory=list)
    bad: list[float] = field(default_factory=list)

    def count(self, start: float, end: float) -> tuple[int, int]:
        """Return the bad requests and all requests between two seconds."""
        bad, total = (
            bisect.bisect(times, end) - bisect.bisect(times, start)
            for times in (self.bad, self.requests)
        )
        return bad, total


class Rollout:
    """One rollout under random requests, whose counters are scraped at a fixed interval."""

    def __init__(self, scenario: Scenario, rate: float, seed: int, scrape: float = 15) -> None:
        self.scenario, self.rate, self.scrape = scenario, rate, scrape
        self.canary, self.stable = Version(), Version()
        self.checks: list[tuple[RolloutState, GateCheck]] = []
        self._random = random.Random(seed)
        self.first_scrape = -self._random.uniform(0.01, scrape - 0.01)
        self.second = 0.0

    def run(self, seconds: float = GIVE_UP_SECONDS) -> Progress:
        """Return the progress at the end of the rollout, or after some seconds."""
        plan = rollout_plans.parse(self.scenario.plan)
        canary, stable = ((request_metrics.select_envoy_cluster(name),) for name in "ab")
        first = rollouts.start_step(plan, 1, "next", "a")
        state = RolloutState(plan, first, {}, True, None, canary, stable, REQUEST_TIMEOUT)
        while state.progress.phase == "Progressing" and self.second < seconds:
            now = START + timedelta(seconds=self.second)
            decision = step_machine.decide(state, None, now)
            if decision.needs_check:
                decision = step_machine.decide(state, self.check(state, now), now)
            state = replace(state, progress=decision.progress)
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
        while (second := second + self._random.expovariate(self.rate)) < until:
            is_canary = 100 * draw() < progress.weight
            version = self.canary if is_canary else self.stable
            fraction = scenario.canary if is_canary else scenario.stable
            if outage and start <= second < end and (is_canary or outage.is_shared):
                fraction = outage.fraction
            version.requests.append(second)
            if draw() < fraction:
                version.bad.append(second)
        self.second = until

    def check(self, state: RolloutState, now: datetime) -> GateCheck:
        """Answer the gates' queries as Prometheus would."""
        results = tuple(self._check_gate(i, state, now) for i in range(len(state.plan.gates)))
        self.checks.append((state, GateCheck(now, results)))
        return self.checks[-1][1]

    def _check_gate(self, index: int, state: RolloutState, now: datetime) -> GateResult:
        gate = state.plan.gates[index]
        window = min(gate.window or DEFAULT_WINDOW, now - (state.progress.serving_since or now))
        start = self._find_scrape(self.second - window.total_seconds(), math.ceil)
        end = self._find_scrape(self.second, math.floor)
        if start < end and self.canary.count(-math.inf, start - self.scrape) == (0, 0):
            start -= self.scrape  # series that are new count from zero
        result = gate_checks.evaluate_gate(gate, self._list_values(gate, start, end))
        if not gate_checks.build_evidence_queries(index, result, state, now):
            return result
        samples = (_list_samples(gate, item, start, end) for item in (self.canary, self.stable))
        return gate_checks.add_evidence(gate, result, state, *samples)

    def _find_scrape(self, second: float, to_whole: Callable[[float], int]) -> float:
        scrapes = to_whole((second - self.first_scrape) / self.scrape)
        return self.first_scrape + scrapes * self.scrape

    def _list_values(self, gate: Gate, start: float, end: float) -> list[float]:
        bad, total = self.canary.count(start, end)
        if total <= 0:
            return []
        if gate.metric == "latency":  # a slow request is in the bucket above the limit
            is_slow = bad > total * (100 - (gate.percentile or 99)) / 100
            return [gate.max * (2 if is_slow else 1)]
        if gate.metric == "error-rate":
            return [bad / total]
        earlier = start - request_metrics.BASELINE_SECONDS
        counts = (self.stable.count(start, end), self.stable.count(earlier, end))
        baseline = next((refused / sent for refused, sent in counts if sent), 0)
        return [max(0, bad / total - baseline)]


def _list_samples(
    gate: Gate, version: Version, start: float, end: float
) -> Iterator[tuple[Mapping[str, str], float]]:
    hour = end - request_metrics.BASELINE_SECONDS
    for span, since in (("ever", -math.inf), ("window", start), ("hour", hour)):
        bad, total = version.count(since, end)
        answered = {"span": span, "count": "answered"}
        if gate.metric == "latency":
            yield {**answered, "le": str(1000 * gate.max)}, total - bad
            yield {**answered, "le": "+Inf"}, total
        else:
            yield answered, total
            yield {"span": span, "count": "bad"}, bad


def measure_odds(scenario: Scenario, rate: float, runs: int, scrape: float) -> dict[str, float]:
    """Return the percentages of rollouts by their end, and the canary's mean of bad requests."""
    phases, lost = [], 0
    for seed in range(runs):
        rollout = Rollout(scenario, rate, seed, scrape)
        phases.append(rollout.run().phase)
        lost += len(rollout.canary.bad)
    return {
        "rolled_back": 100 * phases.count("RolledBack") / runs,
        "waiting": 100 * phases.count("Progressing") / runs,
        "lost": lost / runs,
    }


def measure(runs: int = 400, scrape: int = 15) -> dict[str, float]:
    """Return the figures of each scenario at each rate of requests."""
    return {
        f"{name}_at_{rate:g}_{key}": value
        for name, scenario in SCENARIOS.items()
        for rate in RATES
        for key, value in measure_odds(scenario, rate, runs, scrape).items()
    }


if __name__ == "__main__":
    print_figures(lambda: measure(*map(int, sys.argv[1:])))
