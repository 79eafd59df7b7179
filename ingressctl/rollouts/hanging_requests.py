"""Keep a step from passing on its quick requests, while others still hang.

A gateway counts a request when it ends, and a hanging one ends at the component's timeout at the
latest. So a step takes a *sample*, the first requests of its traffic, and lasts until all of them
must have ended. With a timeout of 60 s and a sample of 60 s:

    0 s     the traffic begins; every request that ends is a good one
    60 s    the sample is complete, and its first hanging request times out
    120 s   its last one has timed out, so the gates have seen the whole sample

Only the first share and the last one wait for that, so that a plan of many steps stays short. No
step waits while Envoy reports that no request is open.

Without a route timeout, Envoy's growing backlog holds the step, but Istio shows nothing until
clients leave.
"""

import math
from collections.abc import Iterator
from datetime import datetime, timedelta

from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.kserve.gate_tallies import Backlog, Sample
from ingressctl.api.kserve.rollout_plans import DEFAULT_WINDOW, Gate
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.rollouts import gate_evidence
from ingressctl.rollouts.gate_checks import GateCheck, had_traffic
from ingressctl.rollouts.gate_evidence import Reading

FIRST_SAMPLE, LAST_SAMPLE = timedelta(seconds=60), timedelta(seconds=30)
SURGE = 3
"""A check that finds this many times the step's earlier requests starts the sample again."""


def add_to_sample(state: RolloutState, check: GateCheck, counted: Progress) -> Progress:
    """Return the counted progress with the sample. `state` has the progress before the check."""
    readings = [reading for _, reading in _list_readings(state, check)]
    if not readings:
        return counted
    before, new = state.progress, counted.requests - state.progress.requests
    sample = before.sample or Sample()
    if new > SURGE * sample.requests:
        sample = replace(sample, since=before.checked_at)
    sample = replace(sample, requests=sample.requests + new)
    if backlog := readings[0].backlog:
        is_growing = backlog.unanswered > sample.unanswered
        sample = replace(sample, unanswered=backlog.unanswered, is_growing=is_growing)
        filled_at = _get_first_timeout(state, check, sample) + state.plan.interval / 2
        if check.time <= filled_at or sample.backlog is None:
            sample = replace(sample, backlog=backlog, backlog_at=sample.requests)
    return replace(counted, sample=sample)


def find_wait(state: RolloutState, check: GateCheck) -> str:
    """Return why a step that has passed its gates must keep waiting, or ""."""
    progress = state.progress
    if check.is_idle or not state.request_timeout:
        return ""
    if lost := _describe_backlog(state, check):
        return lost
    is_first = not had_traffic(state)
    if not is_first and progress.step < len(state.plan.steps):
        return ""
    length = FIRST_SAMPLE if is_first and progress.weight else LAST_SAMPLE
    first_timeout = _get_first_timeout(state, check, progress.sample)
    if _is_diluted(state, check, check.time - first_timeout):
        length *= 2
    if check.time >= first_timeout + length:
        return ""
    return (
        f"pausing until {format_timestamp(first_timeout + length)}, so that hanging requests reach "
        f"the component's timeout of {state.request_timeout:.0f} s and are counted"
    )


def _get_first_timeout(state: RolloutState, check: GateCheck, sample: Sample | None) -> datetime:
    """Return when the source would show the timeout of the sample's first request."""
    progress = state.progress
    since = (progress.serving_since or check.time) + check.delay
    if sample and sample.since:
        since = max(since, sample.since)
    return since + timedelta(seconds=state.request_timeout + progress.suspended_seconds)


def _is_diluted(state: RolloutState, check: GateCheck, covered: timedelta) -> bool:
    """Return whether a gate would be over its limit if its bad requests were all timeouts.

    Its window has the good requests of its whole length, but timeouts only for `covered`.
    """
    served = check.time - (state.progress.serving_since or check.time)
    for gate, reading in _list_readings(state, check):
        window = min(gate.window or DEFAULT_WINDOW, served)
        if timedelta() < covered < window:
            limit = gate_evidence.get_limit(gate) * (covered / window)
            if gate_evidence.to_counts(reading.window).exceeds(limit):
                return True
    return False


def _describe_backlog(state: RolloutState, check: GateCheck) -> str:
    """Report requests that pile up at Envoy, although no counter proves that they have failed."""
    sample = state.progress.sample or Sample()
    for gate, reading in _list_readings(state, check):
        lost = _estimate_lost(sample, reading.backlog)
        total = sample.requests - sample.backlog_at + lost
        if lost > gate_evidence.get_limit(gate) * total:
            return (
                f"gate {gate.title}: about {lost:,} of {total:,} requests got no response; "
                "waiting for more requests"
            )
    return ""


def _estimate_lost(sample: Sample, backlog: Backlog | None) -> int:
    """Estimate how many requests were abandoned or have been hanging since the sample.

    Once the first timeout has passed, a healthy model's backlog only fluctuates. Slow requests move
    one of its numbers, and streams the other. An abandoned request raises both, which shows it even
    among open streams. On a route without a timeout, hanging requests stay open instead, and raise
    the first number at every check, by more than chance does.
    """
    if sample.backlog is None or backlog is None:
        return 0
    rise = backlog - sample.backlog
    abandoned = min(rise.unanswered, rise.unaccounted)
    chance = round(2 * math.sqrt(sample.backlog.active))
    hanging = rise.unanswered - chance if sample.is_growing else 0
    return max(0, abandoned, hanging)


def _list_readings(state: RolloutState, check: GateCheck) -> Iterator[tuple[Gate, Reading]]:
    """Yield the canary's reading for each gate that a hanging request counts against."""
    for gate, result in zip(state.plan.gates, check.results, strict=True):
        if result.measurement and gate.metric != "client-error-rate":
            yield gate, result.measurement.canary
