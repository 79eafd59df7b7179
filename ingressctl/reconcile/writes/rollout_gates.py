"""Build the queries of a rollout's gates, and judge their results."""

from __future__ import annotations

import math
from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import Literal, NamedTuple

from ingressctl.api.formats import promql, request_metrics
from ingressctl.api.kserve.rollout_plans import DEFAULT_PERCENTILE, DEFAULT_WINDOW, Gate
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT

SCRAPE_DELAY = timedelta(minutes=1)
"""The time until a counted request is in Prometheus, which is its default scrape interval."""


class GateResult(NamedTuple):
    """The verdict on one gate, and the reason unless it passed."""

    verdict: Literal["passed", "failed", "inconclusive"]
    message: str = ""
    value: float | None = None
    """The value that failed the gate, or else the highest one."""


class GateCheck(NamedTuple):
    """The results of all gates, and the time at which they were requested."""

    time: datetime
    results: tuple[GateResult, ...]
    is_idle: bool = False
    """Whether the gateway reports that no request to the canary is in progress."""


class CountedCheck(NamedTuple):
    """The progress with a check's counts, and what kept the check from passing, or ""."""

    progress: Progress
    problem: str = ""
    is_rejected: bool = False


def build_query(gate: Gate, state: RolloutState, now: datetime) -> str:
    """Return a gate's PromQL.

    A built-in gate reads no further back than the start of the step's pause. Before that, the same
    series may have counted an earlier model, or on Envoy Gateway another backend.
    """
    if gate.metric is None:
        return promql.substitute(gate.query, state.names)
    served = now - (state.progress.serving_since or now)
    seconds = min(gate.window or DEFAULT_WINDOW, served).total_seconds()
    if gate.metric == "error-rate":
        return request_metrics.build_error_rate(state.series, seconds)
    if gate.metric == "client-error-rate":
        # At 100% the stable version's series may be gone, so the earlier steps' verdict stands.
        is_judged = state.progress.weight == FULL_PERCENT and had_traffic(state)
        return request_metrics.build_client_error_excess(
            state.series, state.stable_series, seconds, default=1 if is_judged else 0
        )
    percentile = gate.percentile or DEFAULT_PERCENTILE
    return request_metrics.build_latency(state.series, seconds, percentile)


def had_traffic(state: RolloutState) -> bool:
    """Return whether an earlier step gave the canary a share."""
    return any(step.weight for step in state.plan.steps[: state.progress.step - 1])


def evaluate_gate(gate: Gate, values: Sequence[float]) -> GateResult:
    """Pass only if there are values and all of them are finite and within the bounds."""
    subject, unit = f"gate {gate.title}", "s" if gate.metric == "latency" else ""
    for value in values:
        if value > gate.max:
            message = f"{subject}: {value:g}{unit} is above {gate.max:g}{unit}"
            return GateResult("failed", message, value)
        if value < gate.min:
            return GateResult("failed", f"{subject}: {value:g} is below {gate.min:g}", value)
    if values and all(map(math.isfinite, values)):
        return GateResult("passed", value=max(values))
    if gate.metric:
        hint = "" if values else "; check that the service has traffic and the gateway is scraped"
        return GateResult("inconclusive", f"{subject}: no requests to the canary were found{hint}")
    returned = "NaN or infinity" if values else "no data"
    return GateResult("inconclusive", f"{subject}: the query returned {returned}")


def count_check(state: RolloutState, check: GateCheck, *, is_final: bool) -> CountedCheck:
    """Count a check toward the plan's limits. Missing data counts only if `is_final`."""
    plan, progress = state.plan, state.progress
    problems = [result for result in check.results if result.verdict != "passed"]
    message = "; ".join(result.message for result in problems)
    if any(result.verdict == "failed" for result in problems):
        progress = replace(progress, failures=progress.failures + 1)
        message += f" (failed check {progress.failures} of {plan.failure_limit})"
        return CountedCheck(progress, message, progress.failures >= plan.failure_limit)
    if problems and is_final:
        progress = replace(progress, inconclusive=progress.inconclusive + 1)
        message += f" (inconclusive check {progress.inconclusive} of {plan.inconclusive_limit})"
        return CountedCheck(progress, message, progress.inconclusive >= plan.inconclusive_limit)
    return CountedCheck(progress, message)
