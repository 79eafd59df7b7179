"""Compute what a built-in gate needs from a version's request counts, whatever their source."""

import math
from collections.abc import Iterable, Mapping
from datetime import timedelta
from typing import NamedTuple

from ingressctl.api.formats.request_metrics import UNANSWERED_SECONDS
from ingressctl.api.kserve.gate_tallies import Backlog, Counters
from ingressctl.api.kserve.rollout_plans import DEFAULT_PERCENTILE, Gate
from ingressctl.rollouts.gate_evidence import Reading


class Totals(NamedTuple):
    """The requests of some period. An abandoned one is in no other count."""

    answered: float = 0
    errors: float = 0
    client_errors: float = 0
    timeouts: float = 0
    abandoned: float = 0
    uncoded: float = 0
    """The answered requests whose series has no response code."""
    buckets: Mapping[float, float] = {}
    """The requests that took at most some seconds. Timeouts are in no bucket."""

    def plus(self, other: Totals, factor: int = 1) -> Totals:
        """Return the sum of two periods, after multiplying the other by a factor."""
        counts = (own + factor * added for own, added in zip(self[:-1], other[:-1], strict=True))
        buckets = {
            bound: self.buckets.get(bound, 0) + factor * other.buckets.get(bound, 0)
            for bound in {*self.buckets, *other.buckets}
        }
        return Totals._make((*counts, buckets))

    def since(self, earlier: Totals) -> Totals:
        """Return the rise. A count can fall if the gateway has dropped one of its series."""
        *counts, buckets = self.plus(earlier, -1)
        rises = {bound: max(0, count) for bound, count in buckets.items()}
        return Totals._make((*(max(0, count) for count in counts), rises))


class Spans(NamedTuple):
    """A version's running totals, and their rise in a gate's window and in the last hour."""

    ever: Totals
    window: Totals
    hour: Totals = Totals()
    age: timedelta = timedelta()
    """The time since the oldest of the gateway pods' latest scrapes."""
    backlog: Backlog | None = None


def build_reading(gate: Gate, spans: Spans) -> Reading:
    """Return the requests that are bad by a gate's metric, among all."""
    bound = find_bound(gate, spans.ever.buckets) if gate.metric == "latency" else None
    ever, window, hour = (
        _count_bad(gate, totals, bound) for totals in (spans.ever, spans.window, spans.hour)
    )
    return Reading(ever, window, hour, spans.age, bound, spans.backlog)


def find_bound(gate: Gate, bounds: Iterable[float]) -> float:
    """Return the limit that a latency gate can check: its `max`, rounded up to a bucket's bound."""
    return min((bound for bound in bounds if gate.max <= bound < math.inf), default=gate.max)


def _count_bad(gate: Gate, totals: Totals, bound: float | None) -> Counters:
    if gate.metric == "client-error-rate":
        return Counters(round(totals.answered), round(totals.client_errors))
    answered, bad = totals.answered, totals.errors
    if bound:
        measured = totals.buckets.get(math.inf, 0)
        slow = max(0, measured - totals.buckets.get(bound, measured))
        answered, bad = measured + totals.timeouts, slow + totals.timeouts
    return Counters(round(answered), round(bad), round(totals.abandoned))


def list_values(gate: Gate, canary: Spans, stable: Spans, default_baseline: float) -> list[float]:
    """Return a gate's value as `gate_checks.build_query` defines it, or none without requests."""
    window = canary.window
    if gate.metric == "latency":
        return _list_percentile(window, gate.percentile or DEFAULT_PERCENTILE)
    if gate.metric == "error-rate":
        return _list_fraction(window.errors + window.abandoned, window)
    baselines = [
        *_list_fraction(stable.window.client_errors, stable.window),
        *_list_fraction(stable.hour.client_errors, stable.hour),
        default_baseline,
    ]
    return [max(0, rate - baselines[0]) for rate in _list_fraction(window.client_errors, window)]


def _list_fraction(count: float, totals: Totals) -> list[float]:
    ended = totals.answered + totals.abandoned
    return [count / ended] if ended else []


def _list_percentile(totals: Totals, percentile: float) -> list[float]:
    """Interpolate within a bucket, as `histogram_quantile` does."""
    ended = totals.buckets.get(math.inf, 0) + totals.timeouts + totals.abandoned
    if not ended:
        return []
    rank, lower, below = ended * percentile / 100, 0.0, 0.0
    for upper, count in sorted(totals.buckets.items()):
        if count >= rank and upper < math.inf:
            return [lower + (upper - lower) * (rank - below) / (count - below)]
        lower, below = upper, count
    return [UNANSWERED_SECONDS]
