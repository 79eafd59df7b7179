"""Build the queries of a rollout's gates, and judge their results.

A step with the weight 0 skips built-in gates, unless the canary gets shadow traffic, which Istio
does not report. Requests that select the canary by tag count. If the stable version gets no
requests, `client-error-rate` uses its last hour, or else a rate of 0. At 100%, after an earlier
step with traffic, it passes instead.

Knative's network layer probes a route after each change, and the gateway counts those probes as
requests. The gates therefore take no requests as evidence from a period in which the KIngress was
not Ready, or with Prometheus from the minute after it.
"""

import math
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime, timedelta
from typing import Literal, NamedTuple

from ingressctl.api.formats import promql, request_metrics
from ingressctl.api.kserve.gate_tallies import Backlog, Tally
from ingressctl.api.kserve.rollout_plans import DEFAULT_PERCENTILE, DEFAULT_WINDOW, Gate, Plan
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.rollouts import gate_evidence, request_totals
from ingressctl.rollouts.gate_evidence import MIN_REQUESTS, Measurement
from ingressctl.rollouts.request_totals import Spans, Totals

SCRAPE_DELAY = timedelta(minutes=1)
"""The time until a counted request is in Prometheus, which is its default scrape interval."""
STABLE_WAIT = timedelta(minutes=2)
"""The time after which a held canary reports that the stable version gets no requests."""

_RESTORE = "restore them in Istio's Telemetry resources, or wherever else they are dropped"
GAPS: Mapping[request_metrics.Gap, str] = {
    "codes": f"the gateway's series have no response codes; {_RESTORE}",
    "buckets": f"the gateway's series have no latency buckets; {_RESTORE}",
}
"""The cause and the remedy for each part that the series can lack."""

_PARTS: Mapping[str, request_metrics.Part] = {
    "error-rate": "errors",
    "client-error-rate": "client_errors",
    "latency": "durations",
}

Samples = Iterable[tuple[Mapping[str, str], float]]


class GateResult(NamedTuple):
    """The verdict on one gate, and the reason unless it passed."""

    verdict: Literal["passed", "failed", "unproven", "quiet", "inconclusive"]
    """A gate is unproven if it cannot pass, but has no new evidence against the canary. It is
    quiet if its source works but has no requests, and inconclusive if the source has no data."""
    message: str = ""
    value: float | None = None
    """The value that failed the gate, or else the highest one."""
    measurement: Measurement | None = None
    """The counters by which `count_check` decides whether a built-in gate's failure stands."""


class GateCheck(NamedTuple):
    """The results of all gates, and the time at which they were requested."""

    time: datetime
    results: tuple[GateResult, ...]
    is_idle: bool = False
    """Whether the gateway reports that no request to the canary is in progress."""
    delay: timedelta = SCRAPE_DELAY
    """The time that the source may take to count a request that has ended."""
    advice: str = ""
    """The remedy if the canary lacks requests, and the source shows none to the stable version."""


class CountedCheck(NamedTuple):
    """The progress with a check's counts, and what kept the check from passing, or ""."""

    progress: Progress
    problem: str = ""
    is_rejected: bool = False


def build_query(gate: Gate, state: RolloutState, now: datetime) -> str:
    """Return the PromQL for a gate's value."""
    if gate.metric is None:
        return promql.substitute(gate.query, state.names)
    seconds = get_window(gate, state, now)
    if gate.metric == "error-rate":
        return request_metrics.build_error_rate(state.series, seconds)
    if gate.metric == "client-error-rate":
        return request_metrics.build_client_error_excess(
            state.series, state.stable_series, seconds, default=get_default_baseline(state)
        )
    percentile = gate.percentile or DEFAULT_PERCENTILE
    return request_metrics.build_latency(state.series, seconds, percentile)


def get_default_baseline(state: RolloutState) -> float:
    """Return the 4xx rate of a stable version without requests.

    At 100% its series may be gone, so the earlier steps' verdict stands.
    """
    return 1 if state.progress.weight == FULL_PERCENT and had_traffic(state) else 0


def get_window(gate: Gate, state: RolloutState, now: datetime) -> float:
    """Return the seconds that a built-in gate reads, which do not predate the step's pause.

    Before that, the same series may have counted an earlier model, or on Envoy Gateway another
    backend.
    """
    served = now - (state.progress.measured_since or now)
    return min(gate.window or DEFAULT_WINDOW, served).total_seconds()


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
        return GateResult("quiet", f"{subject}: no recent requests to the canary were found")
    returned = "NaN or infinity" if values else "no data"
    return GateResult("inconclusive", f"{subject}: the query returned {returned}")


def evaluate_stable(
    state: RolloutState, advice: str, watched: timedelta | None, *, has_risen: bool
) -> GateResult:
    """Judge whether a metrics source that responds can see the service's traffic.

    That is proven only once it shows a client's request to the stable version. `watched` is the
    time without probes in which it has counted, or None if it has no series.
    """
    if has_risen or state.is_stable_down or not state.stable_series:
        return GateResult("passed")
    stable = state.names["stable"]
    if watched is not None and watched < STABLE_WAIT:
        return GateResult("unproven", f"waiting for the gates to see a request to {stable}")
    if watched is None and any(series.proxy == "istio" for series in state.stable_series):
        advice += "; no Telemetry resource may drop istio_requests_total or its standard labels"
    problem = f"the gates have seen 0 requests to {stable}; send it some, or {advice}"
    return GateResult("quiet", problem)


def get_time_without_probes(state: RolloutState, now: datetime) -> timedelta:
    """Return how far back, up to an hour, every request to the stable version is a client's."""
    hour = timedelta(seconds=request_metrics.BASELINE_SECONDS)
    return max(timedelta(), min(hour, now - state.probed_until)) if state.probed_until else hour


def list_needs(gates: Iterable[Gate]) -> set[request_metrics.Gap]:
    """Return what the series must have for some gates."""
    return {"buckets" if gate.metric == "latency" else "codes" for gate in gates if gate.metric}


def withhold_pass(gate: Gate, result: GateResult, gap: GateResult) -> GateResult:
    """Return the result of a gate that saw only part of the requests. Those can still fail it."""
    if result.verdict == "failed":
        return result._replace(message=f"{result.message} ({gap.message})")
    return GateResult(gap.verdict, f"gate {gate.title}: {gap.message}")


def build_evidence_queries(
    index: int, result: GateResult, state: RolloutState, now: datetime
) -> list[str]:
    """Return the queries for the canary's counters and the stable version's, if a gate needs them.

    A healthy canary needs only its own.
    """
    gate = state.plan.gates[index]
    if gate.metric is None or result.value is None:
        return []
    is_healthy = result.verdict == "passed" and _get_key(index, gate) not in state.progress.tallies
    part, spans = _PARTS[gate.metric], {"window": get_window(gate, state, now)}
    queries = [request_metrics.build_counters(state.series, part, spans)]
    if state.stable_series and not is_healthy:
        spans["hour"] = request_metrics.BASELINE_SECONDS
        queries.append(request_metrics.build_counters(state.stable_series, part, spans))
    return queries


def add_evidence(
    gate: Gate, result: GateResult, state: RolloutState, canary: Samples = (), stable: Samples = ()
) -> GateResult:
    """Return the result with the responses to `build_evidence_queries`."""
    spans = _parse_spans(gate, state, canary)
    if spans is None:
        return result
    return add_measurement(gate, result, spans, _parse_spans(gate, state, stable))


def add_measurement(
    gate: Gate, result: GateResult, canary: Spans, stable: Spans | None
) -> GateResult:
    """Return the result with the requests behind it.

    A percentile is only an estimate within its bucket, so the buckets have the last word.
    """
    reading = request_totals.build_reading(gate, canary)
    if reading.bound and result.verdict == "failed":
        window = gate_evidence.to_counts(reading.window)
        if window.total and not window.exceeds(gate_evidence.get_limit(gate)):
            result = GateResult("passed", value=result.value)
        else:
            message = f"gate {gate.title}: {result.value:g}s is above {reading.bound:g}s"
            result = result._replace(message=message)
    baseline = request_totals.build_reading(gate, stable) if stable else None
    return result._replace(measurement=Measurement(reading, baseline))


def _parse_spans(gate: Gate, state: RolloutState, samples: Samples) -> Spans | None:
    counts: dict[str, dict[str, float]] = defaultdict(dict)
    buckets: dict[str, dict[float, float]] = defaultdict(dict)
    units = state.series[0].units_per_second if state.series else 1
    for labels, value in samples:
        if "span" not in labels or not math.isfinite(value):
            continue
        if "le" in labels:
            buckets[labels["span"]][float(labels["le"]) / units] = value
        else:
            counts[labels["span"]][labels["count"]] = value
    if not (counts or buckets):
        return None

    def read(span: str) -> Totals:
        bad = counts[span].get("bad", 0)
        return Totals(
            answered=counts[span].get("answered", 0),
            errors=bad if gate.metric == "error-rate" else 0,
            client_errors=bad if gate.metric == "client-error-rate" else 0,
            timeouts=bad if gate.metric == "latency" else 0,
            abandoned=counts[span].get("abandoned", 0),
            buckets=buckets[span],
        )

    ever, backlog = read("ever"), None
    if (active := counts["ever"].get("active")) is not None:
        backlog = Backlog(round(ever.abandoned + active), round(ever.abandoned))
    age = timedelta(seconds=counts["ever"].get("age", 0))
    return Spans(ever, read("window"), read("hour"), age, backlog)


def count_first_read(state: RolloutState, check: GateCheck) -> CountedCheck:
    """Record why the gates of a held canary cannot see. Without a problem, the steps may begin.

    A plan with an `inconclusiveLimit` gives up, when its first step would have.
    """
    plan, (result,) = state.plan, check.results
    progress = replace(state.progress, checked_at=check.time)
    if result.verdict == "unproven":  # an earlier problem may still exist, so its report stays
        message = progress.message if progress.unreadable or state.wait else result.message
        return CountedCheck(replace(progress, message=message), result.message)
    progress = replace(progress, unreadable=result.message)
    if result.verdict == "passed" or plan.inconclusive_limit is None:
        return CountedCheck(progress, result.message)
    progress = replace(progress, inconclusive=progress.inconclusive + 1)
    if progress.inconclusive < plan.inconclusive_limit + plan.steps[0].pause / plan.interval:
        return CountedCheck(progress, result.message)
    lack = "requests" if result.verdict == "quiet" else "data"
    return _give_up(replace(progress, unreadable=""), lack, result.message)


def count_check(state: RolloutState, check: GateCheck, *, is_final: bool) -> CountedCheck:
    """Count a check toward the plan's limits. Missing data counts only if `is_final`.

    A lack of requests only makes the step wait, unless the plan sets `inconclusiveLimit`.
    """
    plan, progress = state.plan, state.progress
    results, tallies, forgiven = [], {}, 0
    for index, (gate, measured) in enumerate(zip(plan.gates, check.results, strict=True)):
        key = _get_key(index, gate)
        before = progress.tallies.get(key, Tally())
        result, tally = _judge(gate, measured, state, before, check.time)
        if result.verdict == "failed":
            tally = replace(tally, failures=tally.failures + 1, failed_at=check.time)
        if tally == Tally():
            forgiven += before.failures
        else:
            tallies[key] = tally
        results.append(result)
    verdicts = {result.verdict for result in results}
    # A check that failed several gates has counted once, and stays until all of them forgive it.
    kept = max((tally.failures for tally in tallies.values()), default=0)
    counted = progress.failures + ("failed" in verdicts)
    progress = replace(progress, tallies=tallies, failures=max(counted - forgiven, kept))
    previous = max(filter(None, (progress.checked_at, progress.measured_since)), default=check.time)
    has_probes = state.is_probed_after(previous - check.delay)
    progress = _add_requests(progress, plan.gates, results, has_probes=has_probes)
    message = "; ".join(result.message for result in results if result.verdict != "passed")
    if "failed" in verdicts:
        message += f" (failed check {progress.failures} of {plan.max_failures})"
        return CountedCheck(progress, message, progress.failures >= plan.max_failures)
    is_lacking = "quiet" in verdicts and plan.inconclusive_limit is not None
    if "inconclusive" in verdicts or is_lacking:
        lack = "data" if "inconclusive" in verdicts else "requests"
        return _count_inconclusive(plan, progress, lack, message, is_final=is_final)
    if "quiet" in verdicts:  # in a wait of days, rare failures of the source would add up
        progress = replace(progress, inconclusive=0)
    is_counted = any(result.measurement for result in results)
    if "quiet" in verdicts or (is_counted and not message and progress.requests < MIN_REQUESTS):
        parts = ["waiting for requests", describe_requests(progress)]
        if check.advice and "quiet" in verdicts and progress.weight < FULL_PERCENT:
            parts.append(f"the stable version has none either; {check.advice}")
        return CountedCheck(progress, "; ".join(parts))
    return CountedCheck(progress, message)


def describe_requests(progress: Progress) -> str:
    """Return how many requests the built-in gates have seen, for a message."""
    if progress.requests < MIN_REQUESTS:
        return f"the gates have seen {progress.requests} of the {MIN_REQUESTS} requests they need"
    return f"the gates have seen {progress.requests:,} requests"


def _add_requests(
    progress: Progress, gates: Sequence[Gate], results: Sequence[GateResult], *, has_probes: bool
) -> Progress:
    """Count the canary's new requests, and record the limits that differ from the plan's.

    No label tells the network layer's probes from clients, so a period with probes counts nothing.
    """
    readings = [
        (gate, result.measurement.canary)
        for gate, result in zip(gates, results, strict=True)
        if result.measurement
    ]
    if not readings:
        return progress
    counters, new = gate_evidence.count_new(progress.counters, readings[0][1])
    bounds = {
        gate.title: reading.bound
        for gate, reading in readings
        if reading.bound and reading.bound != gate.max
    }
    requests = progress.requests + (0 if has_probes else new)
    return replace(progress, counters=counters, requests=requests, latency_bounds=bounds)


def _count_inconclusive(
    plan: Plan, progress: Progress, lack: str, message: str, *, is_final: bool
) -> CountedCheck:
    if not is_final:
        return CountedCheck(progress, message)
    progress = replace(progress, inconclusive=progress.inconclusive + 1)
    message += f" (inconclusive check {progress.inconclusive} of {plan.max_inconclusive})"
    if progress.inconclusive < plan.max_inconclusive:
        return CountedCheck(progress, message)
    return _give_up(progress, lack, message)


def _give_up(progress: Progress, lack: str, message: str) -> CountedCheck:
    ending = f"the rollout ended for lack of {lack}, with no verdict on the model"
    return CountedCheck(progress, f"{ending}: {message}", is_rejected=True)


def _judge(
    gate: Gate, result: GateResult, state: RolloutState, tally: Tally, now: datetime
) -> tuple[GateResult, Tally]:
    """Return a gate's verdict in the light of its earlier checks, and its next tally."""
    if result.measurement is None or result.value is None:
        # Approval can take days, in which the rare failures of a user's query would add up.
        is_forgiven = result.verdict == "passed" and state.progress.phase == "Succeeded"
        return result, Tally() if is_forgiven else tally
    if result.verdict == "passed":
        tally = gate_evidence.add_requests(tally, result.measurement)
        if gate_evidence.is_forgiven(gate, tally, now):
            return result, Tally()
        if not gate_evidence.is_on_probation(gate, tally, now):
            return result, tally
        evidence = gate_evidence.describe(gate, tally, result.measurement)
        message = f"gate {gate.title}: {evidence}; waiting for more requests"
        return result._replace(verdict="unproven", message=message), tally
    tally, excuse = gate_evidence.weigh(
        gate, state, tally, result.measurement, value=result.value, now=now
    )
    message = f"{result.message}: {gate_evidence.describe(gate, tally, result.measurement)}"
    if excuse:
        return result._replace(verdict="unproven", message=f"{message}; {excuse}"), tally
    return result._replace(message=message), tally


def _get_key(index: int, gate: Gate) -> str:
    return f"{index}:{gate.title}"
