"""Decide whether the requests behind a built-in gate are evidence against the canary.

A gate that is over its limit keeps a tally, to which each check adds the requests that are new.
The check fails if chance and the stable version's own results do not explain the tally's pending
requests. That uses them up, so the next failed check needs others.

Suppose that `max` is 0.01, that 12 of the canary's 140 requests failed, and 1 of the stable
version's 1,260. That check fails, because both of these are true:

1. The canary has more bad requests than chance can explain. With 3 of 140, it would be over the
   limit too, but that could be chance, so the step would wait.
2. The stable version is within the limit, so the new model is the likely cause. If the stable
   version is over the limit too, the canary must be at least 1.5 times as bad. If it now has too
   few requests to tell, the controller uses its results of the last hour.

After a failure, the step waits to see whether the errors continue: `MAX_PROBATION` for each failed
check, and until the canary has had `MIN_REQUESTS` more. The failures are forgotten after `MEMORY`,
or once all the canary's requests since the problem began are within the limit together.

If the stable version gets much less traffic than the canary, as at 100%, it cannot show whether an
outage hits both versions. Only one check may then fail in `OUTAGE_SPACING`, so that a short outage
causes no rollback.
"""

import math
from datetime import datetime, timedelta
from typing import NamedTuple

from ingressctl.api.kserve.gate_tallies import Backlog, Counters, Counts, Tally, VersionTally
from ingressctl.api.kserve.rollout_plans import DEFAULT_PERCENTILE, DEFAULT_WINDOW, Gate
from ingressctl.api.kserve.rollouts import RolloutState
from ingressctl.api.records import replace

CHANCE = 0.003
"""The probability that a canary at its limit gives the evidence of a whole rollback by chance."""
TALLY_CHANCE = 0.5
"""The last failed check also tests the whole tally. That begins with a bad window, so it must reach
this fraction of `CHANCE`."""
MAX_CHANCE_PER_CHECK = 0.15
LONG_STEP = timedelta(minutes=15)
"""A step that lasts longer gives chance more tries, so it needs ever stronger evidence."""
SHARED_MARGIN = 1.5
"""The factor by which the canary must be worse than a stable version that is over the limit too."""
MIN_REQUESTS = 20
"""The requests before any step passes, and after a failed check. A model that fails 30% of its
requests answers that many in fewer than one of 1,000 tries."""
MIN_STABLE_REQUESTS = 5
OUTAGE_SPACING = timedelta(seconds=90)
"""The time between failed checks if the stable version has too few requests to show an outage."""
MAX_SCRAPE_AGE = timedelta(minutes=2)
"""An older scrape is that of a gateway pod that is gone."""
MAX_PROBATION = timedelta(minutes=5)
MEMORY = timedelta(hours=1)
"""The time after its last failed check at which a gate that passes forgets them all."""

_CHANCE = "that may be chance"
_SHARED = "the stable version has the same problem"
_SHARED_EARLIER = "the stable version had the same problem in the last hour"
_OUTAGE = "that may be an outage, which an earlier check has counted"
_SCRAPING = "that may be a burst, which an earlier check has counted at another gateway pod"
_COUNTED = "an earlier check has counted that"
_BAD_REQUESTS = {"error-rate": "failed", "client-error-rate": "got a 4xx response"}


class Reading(NamedTuple):
    """A version's counters, and by how much they rose in the gate's window."""

    counters: Counters
    window: Counters
    hour: Counters = Counters()
    """The stable version's rise in the last hour, which it has even at a step of 100."""
    age: timedelta = timedelta()
    """The time since the oldest of the gateway pods' latest scrapes."""
    bound: float | None = None
    """For a latency gate, the seconds above which a bucket proves a request slow."""
    backlog: Backlog | None = None


class Measurement(NamedTuple):
    """One check's readings of the two versions. A version without series has None."""

    canary: Reading
    stable: Reading | None


def get_limit(gate: Gate) -> float:
    """Return the fraction of the requests that may be bad."""
    if gate.metric == "latency":
        return 1 - (gate.percentile or DEFAULT_PERCENTILE) / 100
    return gate.max


def add_requests(tally: Tally, measurement: Measurement) -> Tally:
    """Return the tally with the requests that no earlier check has seen."""
    canary = _add_reading(tally.canary, measurement.canary)
    return replace(tally, canary=canary, stable=_add_reading(tally.stable, measurement.stable))


def count_new(before: Counters | None, reading: Reading) -> tuple[Counters | None, int]:
    """Return the counters to remember, and the number of requests since the earlier ones."""
    version = _add_reading(VersionTally(before), reading)
    return version.counters, version.seen.total


def _add_reading(version: VersionTally, reading: Reading | None) -> VersionTally:
    if reading is None:
        return version
    before, counters, window = version.counters, reading.counters, reading.window
    if before is None:
        new = window
    elif counters.answered < before.answered:  # a gateway has restarted or is gone
        new = Counters()
    else:
        # A gateway that Prometheus has just reached brings old requests, which no window has.
        new = Counters(
            min(counters.answered - before.answered, window.answered),
            min(max(0, counters.bad - before.bad), window.bad),
            min(max(0, counters.abandoned - before.abandoned), window.abandoned),
        )
        if window.abandoned:  # it dips with each stream that opens, and must not count again
            counters = replace(counters, abandoned=max(counters.abandoned, before.abandoned))
    counts = to_counts(new)
    return VersionTally(counters, version.pending + counts, version.seen + counts)


def to_counts(new: Counters) -> Counts:
    """Return the bad requests and all requests, both with the abandoned ones."""
    return Counts(new.bad + new.abandoned, max(new.answered, new.bad) + new.abandoned)


def is_forgiven(gate: Gate, tally: Tally, now: datetime) -> bool:
    """Return whether a gate that passes may drop its tally, and with it its failed checks."""
    if tally.failed_at is None:
        return True
    is_old = now - tally.failed_at >= MEMORY and tally.canary.pending.total >= MIN_REQUESTS
    return is_old or not tally.canary.seen.exceeds(get_limit(gate))


def is_on_probation(gate: Gate, tally: Tally, now: datetime) -> bool:
    """Return whether a check failed so recently that one good window may be chance too."""
    duration = min(3 * (gate.window or DEFAULT_WINDOW), MAX_PROBATION) * tally.failures
    if tally.failed_at is None:
        return False
    return now - tally.failed_at < duration or tally.canary.pending.total < MIN_REQUESTS


def weigh(
    gate: Gate,
    state: RolloutState,
    before: Tally,
    measurement: Measurement,
    *,
    value: float,
    now: datetime,
) -> tuple[Tally, str]:
    """Return the tally of a gate whose `value` is over its limit, and why it does not fail, or "".

    The caller counts a failure.
    """
    tally, limit = add_requests(before, measurement), get_limit(gate)
    canary, stable = tally.canary.pending, tally.stable.pending
    overall, chance = _get_chances(state, now)
    if gate.metric == "client-error-rate":  # its limit and value are on top of the stable version's
        window = to_counts(measurement.canary.window)
        limit += max(0, window.bad / max(1, window.total) - value)
        chance = max(chance**2, overall)  # that rate is an estimate too
    if not _is_above(canary, limit, chance):
        excuse = _COUNTED if tally.failures and not canary.bad else _CHANCE
        # Many good requests would hide a fault that begins later.
        is_settled = not canary.exceeds(limit) and canary.total * limit >= 1
        return (_clear_pending(tally) if is_settled else tally), excuse
    baseline = measurement.stable or Reading(Counters(), Counters())
    if _is_shared(gate, canary, stable, overall):
        has_recovered = not to_counts(baseline.window).exceeds(get_limit(gate))
        return (_clear_pending(tally) if has_recovered else tally), _SHARED
    hour = to_counts(baseline.hour)
    if _is_shared(gate, canary, hour, overall) and not _has_recovered(stable, baseline):
        return tally, _SHARED_EARLIER
    if canary.bad == before.canary.pending.bad:
        return tally, _CHANCE
    if tally.failed_at and now - tally.failed_at < min(measurement.canary.age, MAX_SCRAPE_AGE):
        return tally, _SCRAPING
    is_last = state.progress.failures + 1 >= state.plan.max_failures
    if is_last and not _is_above(tally.canary.seen, limit, overall * TALLY_CHANCE):
        return replace(tally, failed_at=tally.failed_at and now), _CHANCE  # renews the probation
    is_comparable = stable.total >= max(MIN_STABLE_REQUESTS, canary.total / 2)
    if not (is_comparable or _is_worse(canary, stable, chance)) and _has_just_failed(state, now):
        return _clear_pending(tally), _OUTAGE
    return _clear_pending(tally), ""


def _is_shared(gate: Gate, canary: Counts, stable: Counts, chance: float) -> bool:
    """Return whether the stable version is over the limit too, and the canary not clearly worse."""
    margin = 1 if gate.metric == "client-error-rate" else SHARED_MARGIN
    is_affected = _is_above(stable, get_limit(gate), MAX_CHANCE_PER_CHECK)
    return is_affected and not _is_worse(canary, stable, chance, margin)


def _has_recovered(pending: Counts, baseline: Reading) -> bool:
    """Return whether the stable version's current requests are better than those of its hour."""
    current = max(pending, to_counts(baseline.window), key=lambda counts: counts.total)
    return _is_worse(to_counts(baseline.hour), current, MAX_CHANCE_PER_CHECK)


def _get_chances(state: RolloutState, now: datetime) -> tuple[float, float]:
    """Return the probability below which chance is ruled out, for a rollback and for one check."""
    served = now - (state.progress.serving_since or now)
    overall = CHANCE * (LONG_STEP / max(served, LONG_STEP)) ** 2
    return overall, min(overall ** (1 / state.plan.max_failures), MAX_CHANCE_PER_CHECK)


def _has_just_failed(state: RolloutState, now: datetime) -> bool:
    """Return whether any gate has failed within `OUTAGE_SPACING`.

    One outage can fail several gates, so all of them are considered.
    """
    times = (tally.failed_at for tally in state.progress.tallies.values())
    return any(time and now - time < OUTAGE_SPACING for time in times)


def _clear_pending(tally: Tally) -> Tally:
    canary, stable = (replace(side, pending=Counts()) for side in (tally.canary, tally.stable))
    return replace(tally, canary=canary, stable=stable)


def _is_above(counts: Counts, limit: float, chance: float) -> bool:
    return _compute_tail(counts.bad, counts.total, limit) < chance


def _is_worse(canary: Counts, stable: Counts, chance: float, margin: float = 1) -> bool:
    """Return whether the canary has more of all bad requests than its share of the traffic."""
    share = margin * canary.total / (margin * canary.total + stable.total)
    return _compute_tail(canary.bad, canary.bad + stable.bad, share) < chance


def _compute_tail(hits: int, tries: int, probability: float) -> float:
    """Return the binomial probability of at least `hits`, or 1 unless that is above the mean."""
    if hits <= tries * probability:
        return 1
    if probability == 0:
        return 0
    misses = tries - hits
    ways = math.lgamma(tries + 1) - math.lgamma(hits + 1) - math.lgamma(misses + 1)
    term = math.exp(ways + hits * math.log(probability) + misses * math.log1p(-probability))
    total = 0.0
    while term > total * 1e-6:
        total += term
        term *= (tries - hits) / (hits + 1) * probability / (1 - probability)
        hits += 1
    return total


def describe(gate: Gate, tally: Tally, measurement: Measurement) -> str:
    """Return the requests that a tally has seen, for a message."""
    canary, stable = tally.canary.seen, tally.stable.seen
    bound = measurement.canary.bound
    bad = f"took longer than {bound:g}s" if bound else _BAD_REQUESTS[gate.metric or ""]
    baseline = f"{stable.bad:,} of {stable.total:,}" if stable.total else "no requests"
    return f"{canary.bad:,} of {canary.total:,} requests {bad}; the stable version had {baseline}"
