"""Measure a service's need from its autoscalers. Lack of room never lowers it.

A size that the rollout has asked for says nothing about load. So the need only rises while a
rollout moves. Once it has stood still for `LONG_WAIT`, its minima *expire*, and the need follows
the autoscalers in both directions.
"""

from __future__ import annotations

from datetime import datetime

from ingressctl.api.kserve.rollout_sizes import Size
from ingressctl.api.kserve.rollout_waits import LONG_WAIT
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.rollouts.pools import Pool, Split, divide_up


def find_expiry(split: Split, stored: Size) -> datetime | None:
    """Return when the minima expire. A stable version that has never shrunk keeps its size."""
    may_be_stuck = split.is_returning or stored.exchange_at
    since = split.short_since if may_be_stuck else None
    if since and stored.exchange_at:  # the wait for a node, before the exchange, does not count
        since = max(since, stored.exchange_at)
    if split.served == split.weight:
        since = split.paused_since
    return since + LONG_WAIT if since else None


def measure(split: Split, known: Size, *, has_expired: bool) -> tuple[int, int]:
    """Return the need, and the part of it that the autoscalers have shown."""
    stable, canary, stable_share = split.stable, split.canary, FULL_PERCENT - split.served
    measured = _measure_after_expiry(split, known) if has_expired else _measure_growth(split, known)
    if stable_share and (has_expired or not split.can_scale):
        measured = min(measured, divide_up(stable.desired * FULL_PERCENT, stable_share))
    if split.served and has_expired and split.has_canary_autoscaler:
        measured = min(measured, divide_up(canary.desired * FULL_PERCENT, split.served))
    is_stuck = has_expired and split.served < split.weight
    if is_stuck and known.initial >= max(_count_fewest(stable, stable_share), 1):
        measured = min(measured, known.initial)  # the load may be back to where it was
    bounds = filter(None, (stable.maximum, canary.maximum))
    return min((max(measured, stable.minimum, 1), *bounds)), measured


def _measure_growth(split: Split, known: Size) -> int:
    """Only a size above every minimum is evidence."""
    stable, canary, measured = split.stable, split.canary, known.measured
    if stable.desired > max(stable.minimum, known.needed):
        by_load = _extrapolate(stable, FULL_PERCENT - split.served)
        measured = max(stable.desired, by_load if stable.desired > stable.floor else 0)
    # An exchange needs its spare pod, so it does not stop for one that an autoscaler rounds up to.
    # That also holds before the exchange, as long as the extra pod has no room.
    tolerance = 1 if known.exchange_at or canary.placed < canary.desired else 0
    if canary.desired > max(canary.floor, known.wanted + tolerance) and not split.is_returning:
        measured = max(measured, _extrapolate(canary, split.served))
    return measured


def _measure_after_expiry(split: Split, known: Size) -> int:
    """An autoscaler keeps a size for a while after its cause has gone, so only growth counts."""
    pools = (split.stable, split.canary)
    if any(pool.desired > max(pool.floor, pool.ready) for pool in pools):
        return max(known.measured, sum(pool.desired for pool in pools))
    return known.measured


def _extrapolate(pool: Pool, share: int) -> int:
    """From a small share, one burst would multiply."""
    return _count_fewest(pool, share) if 2 * share >= FULL_PERCENT else 0


def _count_fewest(pool: Pool, share: int) -> int:
    """Return the fewest pods that all traffic can take, if this version has that share."""
    return (pool.desired - 1) * FULL_PERCENT // share + 1
