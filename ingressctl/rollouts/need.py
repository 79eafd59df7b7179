"""Estimate a service's need, the pods that all its traffic takes, from its autoscalers.

An autoscaler that wants 5 pods for 50% of the traffic shows that all of it takes 9 or 10.

While traffic moves, the need only rises, because the rollout's own minima hide a falling load. It
takes the lower figure, since every version with traffic keeps its autoscaler, which corrects that.
In a rest both autoscalers are free, so the need takes the higher figure, in both directions.
Lack of room never lowers it, except with `maxSurge: 0` (`exchange.limit_need`).

A rise of the load raises the need as soon as the canary asks for a pod above its minimum, even if
the stable version's spare pods hide it. No autoscaler shows a smaller rise, so a rollback can lack
those pods until they have loaded.
"""

from datetime import datetime

from ingressctl.api.kserve.rollout_sizes import Size
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.rollouts.pools import Pool, RolloutCapacity, divide_up


def measure(split: RolloutCapacity, size: Size, now: datetime, *, is_resting: bool) -> Size:
    """Return the size with its `needed`, `measured` and `initial` up to date."""
    measured = _measure_stable(split, size, is_resting=is_resting)
    shown = _count_shown(split, size, measured, is_resting=is_resting)
    limited = min((shown, *_list_upper_limits(split, size, now, is_resting=is_resting)))
    needed = split.stable.limit(max(limited, split.stable.minimum, 1))
    if split.served:
        return replace(size, needed=needed, measured=min(measured, needed))
    above_minimum = needed if needed > split.stable.minimum else 0
    return replace(size, needed=needed, measured=above_minimum, initial=needed)


def _measure_stable(split: RolloutCapacity, size: Size, *, is_resting: bool) -> int:
    stable = split.stable
    is_free = is_resting and stable.desired > stable.floor and not split.is_returning
    if is_free and split.served < FULL_PERCENT:
        return _count_most(stable, FULL_PERCENT - split.served)
    return max(size.measured, _read_stable(split, size, is_resting=is_resting))


def _count_shown(split: RolloutCapacity, size: Size, measured: int, *, is_resting: bool) -> int:
    """Return the highest need that an autoscaler has indicated.

    The estimate from a slow canary is dropped when it ends, so that it does not delay its rollback.
    """
    if split.is_open:
        readings = (
            read(split, size, is_resting=is_resting) for read in (_read_stable, _read_canary)
        )
        return max(size.needed, size.measured, *readings, _read_both(split, size))
    # The canary was slow if the stable version's share of that need would have taken more pods.
    share, was_open = FULL_PERCENT - split.served, size.basis is None or size.basis.is_open
    is_slow = was_open and share and size.needed > _count_most(split.stable, share)
    return measured if is_slow else max(size.needed, measured)


def count_stable_need(split: RolloutCapacity, size: Size) -> int:
    """Return the need as far as the stable version has shown it. The canary may be slower."""
    return min(max(size.measured, split.stable.minimum, 1), size.needed)


def _read_stable(split: RolloutCapacity, size: Size, *, is_resting: bool) -> int:
    """Estimate the need from the stable version's desired pods, or return 0 if they show none.

    A size up to the known need may only be the rollout's minimum, or be left from a larger share.
    """
    stable = split.stable
    expected = size.needed if size.exchange_at or is_resting else size.measured
    if stable.desired <= max(stable.minimum, expected):
        return 0
    if stable.desired <= max(stable.floor, size.needed):
        return stable.desired
    return _extrapolate(split, stable, FULL_PERCENT - split.served, is_resting=is_resting)


def _read_canary(split: RolloutCapacity, size: Size, *, is_resting: bool) -> int:
    """Estimate the need from the canary's desired pods, or return 0 if they show none.

    Where capacity is short, one more pod is ignored: it may be mere rounding, and would stop an
    exchange.
    """
    canary = split.canary
    is_room_short = size.exchange_at or canary.placed < canary.desired
    expected = size.wanted + 1 if is_room_short else size.wanted
    if canary.is_fixed or not split.served or canary.desired <= max(canary.floor, expected):
        return 0
    shown = _extrapolate(split, canary, split.served, is_resting=is_resting)
    return max(shown, _count_hidden(split, size))


def _count_hidden(split: RolloutCapacity, size: Size) -> int:
    """Estimate a rise that only a canary with a small share shows, or return 0.

    The stable version keeps pods for all traffic, so its autoscaler shows no rise until its own
    share takes more. A canary that indicates a higher load than that is slow, or has had a burst.
    """
    stable, canary, share = split.stable, split.canary, split.served
    if not split.follows_share or 2 * share >= FULL_PERCENT or stable.desired > size.needed:
        return 0
    most = _count_most(stable, FULL_PERCENT - share)
    return min(_count_most(canary, share), most) if _count_fewest(canary, share) <= most else 0


def _read_both(split: RolloutCapacity, size: Size) -> int:
    """Estimate the need during an exchange, if both versions run more pods than their minimums.

    One of those pods is rounding. The others exist, so this need leaves the exchange a spare pod.
    """
    handover = size.handover
    if not (handover and handover.freed_at and split.follows_share) or handover.is_canary:
        return 0
    stable, canary = (min(pool.ready, pool.desired) for pool in (split.stable, split.canary))
    return stable + canary - 1 if stable > handover.pods and canary > size.wanted else 0


def _extrapolate(split: RolloutCapacity, pool: Pool, share: int, *, is_resting: bool) -> int:
    """Return the pods for all traffic.

    From a small share, one burst would multiply. So would a request for pods that do not exist,
    which may be left from an earlier minimum.
    """
    if not split.follows_share or 2 * share < FULL_PERCENT:
        return pool.desired
    existing = replace(pool, desired=min(pool.desired, pool.placed))
    count = _count_most if is_resting else _count_fewest
    return max(count(existing, share), pool.desired)


def _count_fewest(pool: Pool, share: int) -> int:
    return (pool.desired - 1) * FULL_PERCENT // share + 1


def _count_most(pool: Pool, share: int) -> int:
    return divide_up(pool.desired * FULL_PERCENT, share)


def _list_upper_limits(
    split: RolloutCapacity, size: Size, now: datetime, *, is_resting: bool
) -> list[int]:
    """Return the most pods that all traffic can take, by each autoscaler that is free to ask."""
    if split.can_scale and not is_resting:
        return []
    capped_until = size.handover.capped_until if size.handover else None
    if capped_until and now < capped_until + split.window:
        return [size.needed]  # an autoscaler shows the load only one window after its cap has ended
    stable_share = FULL_PERCENT - split.served
    versions = ((split.stable, stable_share), (split.canary, split.served))
    limits = [
        _count_most(pool, share)
        for pool, share in versions
        if share and not (pool.is_fixed or pool.is_blocking)
    ]
    # After a peak, rounding can leave the need one pod too high for an exchange to go on.
    is_stuck = split.can_scale and 0 < split.served < split.weight
    if is_stuck and size.initial >= max(_count_fewest(split.stable, stable_share), 1):
        limits.append(size.initial)
    return limits
