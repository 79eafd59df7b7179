"""Size a rollout's two versions, and limit the canary's share to what its ready pods can carry.

The *need* is the number of pods that all of the service's traffic takes. A step asks for that
fraction of them, and the stable version keeps its size, so that a rollback has somewhere to go.

If one of the canary's pods is refused or fits no node, the pods that do fit are the *room*. The
stable version then gives up the pods whose traffic the canary has taken over, the canary grows
into that space, and so on. With a need of 4 and room for 5, a step to 100 goes like this:

    stable pods     4     3     2     1
    canary pods     1     2     3     4
    canary's share  25%   50%   75%   100%
"""

from __future__ import annotations

from datetime import datetime, timedelta
from operator import floordiv

from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.kserve.rollouts import Size
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.values import Value
from ingressctl.finding_codes import codes

RETRY_ROOM = timedelta(minutes=2)
"""How long the canary stays within the known room before it asks for more pods again."""


class Pool(Value, frozen=True):
    """The pods of one version."""

    ready: int = 0
    placed: int = 0
    """The pods that take up room, including those that start or terminate."""
    desired: int = 0
    """The size that its autoscaler has chosen."""
    minimum: int = 0
    maximum: int = 0
    """The user's bounds. A maximum of 0 is no limit."""
    floor: int = 0
    """The size up to which `desired` may come from a minimum, and so says nothing about load."""
    shortage: str = ""
    """Why one of its pods is refused or fits no node, or ""."""


class Split(Value, frozen=True):
    """The two versions, and the canary's desired and served percentages."""

    stable: Pool
    canary: Pool
    weight: int
    served: int
    is_open: bool
    """Whether the canary has traffic, or can still get some."""
    retired: int = 0
    """The pods of earlier versions that still take up room."""
    can_scale: bool = True
    has_scaled_followers: bool = False
    """Whether a transformer or explainer is scaled too, which needs a record until it has ended."""
    window: timedelta = timedelta(minutes=1)
    """The time that an autoscaler takes to measure a new load."""


class Sizing(Value, frozen=True):
    """The canary's share for now, and the minimum sizes. None leaves a size to the user."""

    share: int
    size: Size | None = None
    stable: int | None = None
    canary: int | None = None
    wait: Wait | None = None
    due: datetime | None = None
    """When to decide again, even if nothing changes."""


def decide(split: Split, stored: Size | None, now: datetime) -> Sizing:
    """Return the sizes and the share. `stored` may belong to an earlier model's rollout."""
    is_sharing = bool(split.weight or split.served)
    earlier = stored if stored and (stored.wanted or stored.release_at) else None
    if earlier and not is_sharing:
        release_at = earlier.release_at or now + split.window
        is_raised = earlier.needed > max(split.stable.minimum, 1) or split.has_scaled_followers
        if now < release_at and (is_raised or earlier.room) and split.can_scale:
            # Until its autoscaler has seen the whole load, it would remove pods that are needed.
            size = Size(earlier.needed, earlier.measured, room=earlier.room, release_at=release_at)
            return Sizing(0, size, stable=earlier.needed, due=release_at)
        earlier = None
    measured = _measure(split, earlier)
    bounds = filter(None, (split.stable.maximum, split.canary.maximum))
    size = Size(min((max(measured, split.stable.minimum, 1), *bounds)), measured)
    if not (split.is_open or is_sharing):
        return Sizing(0)
    if size.needed == 1:
        has_record = split.has_scaled_followers and is_sharing
        return Sizing(split.weight, replace(size, wanted=1) if has_record else None)
    return _divide(split, _update_room(split, size, stored, now), now)


def _measure(split: Split, earlier: Size | None) -> int:
    """Return the need that the autoscalers have shown, or 0 if the user's minimum covers it.

    A size that we have asked for is no evidence, so the result can fall only if we ask for none.
    """
    stable, canary, stable_share = split.stable, split.canary, FULL_PERCENT - split.served
    known = earlier or Size(0)
    measured = known.measured
    if stable.desired > max(stable.minimum, known.needed):
        is_by_load = stable.desired > stable.floor
        measured = max(stable.desired, _extrapolate(stable, stable_share) if is_by_load else 0)
    if canary.desired > max(canary.floor, known.wanted):
        measured = max(measured, _extrapolate(canary, split.served))
    if stable_share and not split.can_scale:
        measured = min(measured, divide_up(stable.desired * FULL_PERCENT, stable_share))
    return measured


def _extrapolate(pool: Pool, share: int) -> int:
    """Return the fewest pods for all traffic. From a small share, one burst would multiply."""
    return (pool.desired - 1) * FULL_PERCENT // share + 1 if 2 * share >= FULL_PERCENT else 0


def _update_room(split: Split, size: Size, stored: Size | None, now: datetime) -> Size:
    placed = split.stable.placed + split.canary.placed + split.retired
    full_at = stored.full_at if stored else None
    if split.canary.shortage and split.can_scale and _may_retry(full_at, now):
        return replace(size, room=placed, full_at=now)
    if stored and full_at:
        return replace(size, room=max(stored.room, placed), full_at=full_at)
    return size


def _may_retry(full_at: datetime | None, now: datetime) -> bool:
    return full_at is None or now >= full_at + RETRY_ROOM


def _divide(split: Split, size: Size, now: datetime) -> Sizing:
    """Divide the traffic and the room between the two versions."""
    stable, canary = split.stable, split.canary
    # Without a first pod, nothing can move. With one, a service that is short of room anyway
    # needs only as many pods as it can have while that one is spare.
    is_tight = bool(size.full_at and canary.placed)
    needed = min(size.needed, max(size.room - 1, 1)) if is_tight else size.needed
    wanted = divide_up(needed * max(split.weight, split.served), FULL_PERCENT)
    size = replace(size, ready=canary.ready, wanted=wanted)

    # If both versions together are short of pods, neither gets more than its part of them.
    carriers = min(needed, canary.ready + stable.ready)
    # The stable version's autoscaler frees a pod only once a whole pod's traffic has left it.
    divide = divide_up if is_tight else floordiv
    share = split.weight
    if carriers:
        share = min(share, divide(canary.ready * FULL_PERCENT, carriers))
    wait = _explain(split, size, is_tight=is_tight) if share < split.weight else None
    if not split.can_scale:
        return Sizing(share, size, wait=wait)

    canary_size, due = max(wanted, canary.minimum, 1), None
    if size.full_at and not (_may_retry(size.full_at, now) and canary.placed < wanted):
        # Knative stops routing to a revision while one of its pods is refused.
        canary_size = max(min(canary_size, size.room - stable.placed - split.retired), 1)
        due = size.full_at + RETRY_ROOM if canary.placed < wanted else None
    stable_size = _size_stable(split, size, needed, is_tight=is_tight) if wanted else None
    return Sizing(share, size, stable_size, canary_size, wait, due)


def _size_stable(split: Split, size: Size, needed: int, *, is_tight: bool) -> int:
    stable, canary = split.stable, split.canary
    taken_over = min(canary.ready, divide_up(needed * split.served, FULL_PERCENT))
    current = min(needed, stable.desired)
    if not is_tight:
        return max(needed - taken_over, current, stable.minimum)
    kept = min(max(current, stable.minimum), size.room - size.wanted)
    return max(min(max(needed - taken_over, kept), size.room - canary.placed), 1)


def _explain(split: Split, size: Size, *, is_tight: bool) -> Wait:
    subject = f"the canary's pods ({size.ready} of {size.wanted} are ready)"
    if not split.can_scale:
        subject += f"; another controller sizes the canary ({codes.CANARY_NOT_SIZED})"
    elif is_tight and split.canary.placed < size.wanted:
        subject += f"; there is room for {size.room}, so the stable version has to shrink first"
    return Wait(Reason.PODS, subject)


def divide_up(dividend: int, divisor: int) -> int:
    """Divide, and round up to a whole pod."""
    return -(-dividend // divisor)
