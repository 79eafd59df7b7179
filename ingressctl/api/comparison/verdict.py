"""Decide whether a canary passes, answers differently or fails, or whether that is unknown.

A request that was not judged, because the stable version failed or the run stopped, could have
gone either way. The canary passes only if it meets its limits with all of those against it, and
is rejected only if it misses a limit with all of them in its favor.

The latency limit applies to the canary's median relative to the stable version's, and from 100
responses also to the P99. A difference of up to 5 ms always passes.
"""

from enum import Enum, auto
from fractions import Fraction
from http import HTTPStatus

from ingressctl.api.comparison.criteria import Criteria, format_percent
from ingressctl.api.comparison.tally import SideTotals, Tally
from ingressctl.api.records import Record
from ingressctl.api.traffic import FULL_PERCENT

LATENCY_SLACK_SECONDS = 0.005
"""A smaller difference in latency is within the jitter of a network."""

MIN_RESPONSES_FOR_P99 = 100

UNAVAILABLE_STATUSES = frozenset(
    {0, HTTPStatus.BAD_GATEWAY, HTTPStatus.SERVICE_UNAVAILABLE, HTTPStatus.GATEWAY_TIMEOUT}
)
"""No response, or that of a proxy or a server whose model has not started."""
_UNREACHED_STATUSES = UNAVAILABLE_STATUSES | {HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN}


class Result(Enum):
    """The outcome of a comparison, with its name in JSON."""

    PASSED = "Passed"
    DIFFERS = "AnswersDiffer"
    CANARY_FAILS = "CanaryFails"
    INCONCLUSIVE = "Inconclusive"


class Cause(Enum):
    """The likely configuration error if a version answers no request."""

    CREDENTIALS = auto()
    PATH = auto()
    REDIRECT = auto()
    BODY = auto()
    UNAVAILABLE = auto()
    UNREACHABLE = auto()


class Verdict(Record):
    """The result, and why it is not a pass. `reason` has nothing from a body."""

    result: Result
    reason: str = ""
    cause: Cause | None = None
    side: int = 0
    """The version that `cause` is about, as an index of `Tally.sides`."""


_CAUSES = {
    0: Cause.UNREACHABLE,
    HTTPStatus.UNAUTHORIZED: Cause.CREDENTIALS,
    HTTPStatus.FORBIDDEN: Cause.CREDENTIALS,
    HTTPStatus.NOT_FOUND: Cause.PATH,
    HTTPStatus.METHOD_NOT_ALLOWED: Cause.PATH,
    HTTPStatus.TOO_MANY_REQUESTS: Cause.UNAVAILABLE,
    HTTPStatus.BAD_GATEWAY: Cause.UNAVAILABLE,
    HTTPStatus.SERVICE_UNAVAILABLE: Cause.UNAVAILABLE,
    HTTPStatus.GATEWAY_TIMEOUT: Cause.UNAVAILABLE,
}


def decide(tally: Tally, criteria: Criteria) -> Verdict:
    """Return the verdict of a finished or interrupted comparison."""
    if not tally.compared:
        return Verdict(Result.INCONCLUSIVE, describe_interruption(tally) or "there is no request")
    if unanswered := _check_sides(*tally.sides):
        return unanswered
    if reason := _check_errors(tally, criteria):
        return Verdict(Result.CANARY_FAILS, reason)
    if reason := _check_agreement(tally, criteria, unknown_agree=True):
        return Verdict(Result.DIFFERS, reason)
    if tally.interruption:
        return Verdict(Result.INCONCLUSIVE, describe_interruption(tally))
    if not tally.answered or _check_agreement(tally, criteria, unknown_agree=False):
        return Verdict(Result.INCONCLUSIVE, _describe_unjudged(tally))
    if reason := _check_latency(tally, criteria):
        return Verdict(Result.CANARY_FAILS, reason)
    return Verdict(Result.PASSED)


def _check_sides(stable: SideTotals, canary: SideTotals) -> Verdict | None:
    """Return an inconclusive verdict if a version is unreachable, or the stable one only fails.

    Requests that did not reach a model are no evidence about it.
    """
    if not _is_reached(stable):
        who = "the stable version could not" if _is_reached(canary) else "neither version could"
        reason = f"{who} be reached: {_describe_failures(stable)}"
        return Verdict(Result.INCONCLUSIVE, reason, diagnose(stable))
    if not _is_reached(canary):
        reason = f"the canary could not be reached: {_describe_failures(canary)}"
        return Verdict(Result.INCONCLUSIVE, reason, diagnose(canary), side=1)
    if not stable.successes:
        reason = f"the stable version answered no request: {_describe_failures(stable)}"
        return Verdict(Result.INCONCLUSIVE, reason, diagnose(stable))
    return None


def _is_reached(side: SideTotals) -> bool:
    return not _UNREACHED_STATUSES.issuperset(side.statuses)


def diagnose(side: SideTotals) -> Cause | None:
    """Return the likely reason for the errors of a side that has no success."""
    ((status, _),) = side.statuses.most_common(1)
    if HTTPStatus.MULTIPLE_CHOICES <= status < HTTPStatus.BAD_REQUEST:
        return Cause.REDIRECT
    if status not in _CAUSES and side.last_failure:  # the responses are too large
        return None
    return _CAUSES.get(status, Cause.BODY)


def _check_errors(tally: Tally, criteria: Criteria) -> str:
    if FULL_PERCENT * tally.canary_errors <= criteria.max_canary_errors * tally.requests:
        return ""
    return (
        f"{tally.canary_errors} of {tally.compared} requests failed only on the canary "
        f"({_describe_failures(tally.sides[1])}); "
        f"the limit is {format_percent(criteria.max_canary_errors)}"
    )


def _check_agreement(tally: Tally, criteria: Criteria, *, unknown_agree: bool) -> str:
    """Return the limit that is missed if the unjudged requests all agree, or all differ."""
    if not tally.answered:
        return ""
    known = Fraction(tally.answered, tally.requests - tally.canary_errors)
    findings = tally.findings
    limits = (
        ("responses", tally.agreeing, tally.answered, criteria.required_agreement),
        ("rows", findings.agreeing_rows, findings.rows, criteria.min_row_agreement or Fraction(0)),
    )
    for noun, agreeing, total, required in limits:
        share = known * Fraction(agreeing, total) + (1 - known if unknown_agree else 0)
        if FULL_PERCENT * share < required:
            limit = f"{format_percent(required)} must agree"
            return f"{total - agreeing} of {total} {noun} differ; {limit}"
    return ""


def _check_latency(tally: Tally, criteria: Criteria) -> str:
    ratio = criteria.max_latency_ratio
    if ratio is None:
        return ""
    for percentile in (50, 99) if tally.answered >= MIN_RESPONSES_FOR_P99 else (50,):
        stable, canary = (side.compute_latency(percentile) or 0 for side in tally.sides)
        if canary > max(ratio * stable, stable + LATENCY_SLACK_SECONDS):
            return (
                f"the canary's P{percentile} latency is {1000 * canary:.0f}ms, more than "
                f"{ratio:g} times the stable version's {1000 * stable:.0f}ms"
            )
    return ""


def describe_interruption(tally: Tally) -> str:
    """Return how far the run got and why it stopped, or "" if it finished."""
    progress = f"stopped after {tally.compared} of {tally.requests}"
    return f"{progress}: {tally.interruption}" if tally.interruption else ""


def _describe_unjudged(tally: Tally) -> str:
    stable, canary = tally.sides
    if stable.successes < tally.compared:
        why = f"the stable version failed ({_describe_failures(stable)})"
    elif canary.successes < tally.compared:
        why = f"the canary's responses are missing ({_describe_failures(canary)})"
    else:
        why = "the responses are empty, or all their fields are ignored"
    count = tally.unjudged or tally.compared
    return f"{count} of {tally.compared} requests could not be compared, because {why}"


def _describe_failures(side: SideTotals) -> str:
    """Return the commonest error statuses, and the reason for a missing response."""
    errors = [
        code for code, _ in side.statuses.most_common() if code >= HTTPStatus.MULTIPLE_CHOICES
    ]
    parts = [f"status {code}" for code in errors[:3]]
    if side.last_failure:
        parts.append(side.last_failure)
    return ", ".join(parts) or "an error in the body"
