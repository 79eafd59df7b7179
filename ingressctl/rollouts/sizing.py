"""Size a rollout's two versions, and limit each one's share to what its ready pods can carry.

A step asks for its fraction of the need. The stable version keeps its size, so that a rollback has
somewhere to go, and the canary's pods stay Pending, so that a node autoscaler sees them. Only an
exchange shrinks the stable version. A rollback then waits for that version's pods in turn.
"""

from __future__ import annotations

from datetime import datetime
from operator import floordiv

from ingressctl.api.kserve.rollout_sizes import Scale, Size
from ingressctl.api.kserve.rollout_waits import LONG_WAIT, Reason, Wait
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.values import Value
from ingressctl.finding_codes import codes
from ingressctl.rollouts import exchange, need
from ingressctl.rollouts.pools import Pool, Split, divide_up


class Sizing(Value, frozen=True):
    """The canary's share for now, and the sizes. None leaves a size to the user."""

    share: int
    size: Size | None = None
    stable: Scale | None = None
    canary: Scale | None = None
    wait: Wait | None = None
    due: datetime | None = None
    """When to decide again, even if nothing changes."""
    has_shortage: bool = False
    leaving_share: int = 0
    """The share of a replaced canary (`Size.leaving`), to which `canary` then applies."""


def decide(split: Split, stored: Size | None, now: datetime) -> Sizing:
    """Return the sizes and the share. `stored` may belong to an earlier model's rollout."""
    is_sharing = bool(split.weight or split.served)
    known = stored if stored and (stored.wanted or stored.release_at) else Size(0)
    if known.needed and not is_sharing:
        if releasing := _release(split, known, now):
            return releasing
        known = Size(0)
    if not (split.is_open or is_sharing):
        return Sizing(0)
    expiry = need.find_expiry(split, known)
    has_expired = bool(expiry and now >= expiry)
    needed, measured = need.measure(split, known, has_expired=has_expired)
    if needed == 1:
        has_record = split.has_scaled_followers and is_sharing
        return Sizing(split.weight, Size(1, measured, wanted=1) if has_record else None)
    size = replace(
        known,
        needed=needed,
        measured=measured,
        initial=known.initial if split.served else needed,
        ready=split.canary.ready,
        wanted=_count_part(max(needed, split.canary.minimum), max(split.weight, split.served)),
        missing=max(needed - split.stable.ready, 0),
        leaving="",
        settled_share=split.served if split.settled is None else split.settled,
        release_at=None,
    )
    size = exchange.update(split, size, now)
    if split.is_returning:
        result = _return(split, size, now)
    else:
        result = _advance(split, size, now, has_expired=has_expired)
    if not split.can_scale:
        result = Sizing(result.share, result.size, wait=result.wait)
    elif has_expired:
        result = _expire(split, result)
    size = replace(result.size or size, waiting_for=result.wait.subject if result.wait else "")
    starts = (size.unschedulable_since, size.handover and size.handover.freed_at)
    times = (result.due, expiry, *(start + LONG_WAIT for start in starts if start))
    due = min((time for time in times if time and time > now), default=None)
    has_shortage = bool(split.stable.shortage or split.canary.shortage)
    return replace(result, size=size, due=due, has_shortage=has_shortage)


def _release(split: Split, known: Size, now: datetime) -> Sizing | None:
    """Keep the serving version at the need until its autoscaler has seen the whole load."""
    canary, needed = split.canary, max(known.needed, split.stable.minimum)
    is_freeing = bool(known.exchange_at) and canary.placed > canary.ready
    release_at = known.release_at or now + split.window
    is_raised = known.needed > max(split.stable.minimum, 1) or split.has_scaled_followers
    if not ((is_raised or known.exchange_at) and split.can_scale):
        return None
    if now >= release_at and not (is_freeing and split.stable.placed < needed):
        return None
    size = Size(known.needed, known.measured, release_at=release_at)
    size = replace(size, exchange_at=known.exchange_at, exchange=known.exchange)
    # After an abort, the room returns only as the canary's pods terminate.
    asked = needed
    if known.exchange_at and canary.placed:
        asked = exchange.limit_growth(split, size, needed, split.stable, canary.placed)
    stable = exchange.scale_taker(size, split.stable, asked, is_handing_over=asked < needed)
    return Sizing(0, size, stable, Scale(1) if split.is_open else None, due=release_at)


def _limit_share(split: Split, size: Size) -> int:
    """Return the part of its weight that the canary's ready pods can carry."""
    share = split.weight
    if carriers := _count_carriers(split, size):
        # An exchange frees a pod only once a whole pod's traffic has left the stable version.
        divide = divide_up if size.exchange_at else floordiv
        share = min(share, divide(split.canary.ready * FULL_PERCENT, carriers))
    return 0 if split.is_atomic and share < split.weight else share


def _advance(split: Split, size: Size, now: datetime, *, has_expired: bool) -> Sizing:
    """Grow the canary to its step's size. Only an exchange shrinks the stable version."""
    stable, canary, needed = split.stable, split.canary, size.needed
    is_free = has_expired and split.served == split.weight and split.has_canary_autoscaler
    has_desired_pods = is_free and canary.ready >= canary.desired
    share = split.weight if has_desired_pods else _limit_share(split, size)
    taken_over = min(canary.ready, _count_part(needed, split.moved))
    kept, capped_until = max(needed - taken_over, min(needed, stable.desired), stable.minimum), None
    if size.exchange_at:
        kept = min(kept, exchange.count_kept(split, size))
        size, capped_until = exchange.hand_over(split, size, kept, now)
        kept = exchange.limit_growth(split, size, kept, stable, canary.placed)
    asked = exchange.limit_growth(
        split, size, size.wanted, canary, exchange.count_held(size, stable)
    )
    stable_scale = Scale(kept, bool(capped_until)) if size.wanted else None
    canary_scale = exchange.scale_taker(size, canary, asked, is_handing_over=bool(capped_until))
    result = _unblock(split, Sizing(share, size, stable_scale, canary_scale, due=capped_until))
    # Beside a stable version that is down, too few pods get the whole weight. That is no success.
    is_short = canary.ready < _count_part(needed, split.weight) and split.can_scale
    if result.share < split.weight or (is_short and not (has_desired_pods or split.is_promoting)):
        return replace(result, wait=_explain(split, size))
    return result


def _unblock(split: Split, result: Sizing) -> Sizing:
    """Before a share rises, withdraw the requests for pods that keep Knative from routing it."""
    is_promoted = split.is_promoting and result.share == split.weight
    if result.share <= split.served and not is_promoted:
        return result
    kept = min(result.share, split.served)
    if split.stable.is_blocking:
        result = replace(result, share=kept, stable=Scale(split.stable.placed, is_capped=True))
    if split.canary.is_blocking:
        result = replace(result, share=kept, canary=Scale(split.canary.placed, is_capped=True))
    return result


def _return(split: Split, size: Size, now: datetime) -> Sizing:
    """Grow the stable version, and move to it the traffic that its ready pods can carry."""
    stable, canary, needed = split.stable, split.canary, size.needed
    share, carriers = split.weight, _count_carriers(split, size)
    if carriers and split.is_gradual and split.can_scale:
        carried = divide_up(stable.ready * FULL_PERCENT, carriers)
        share = min(max(share, FULL_PERCENT - carried), split.served)

    taken_over = min(stable.ready, needed * split.moved // FULL_PERCENT)
    kept = max(needed - taken_over, 1)
    canary_pods = min(kept, max(canary.placed, 1))
    if share == split.weight:
        asked = exchange.limit_growth(
            split, size, max(needed, stable.minimum), stable, canary.placed
        )
        return Sizing(share, size, Scale(asked), Scale(canary_pods))
    size, capped_until = exchange.hand_over(split, size, kept, now)
    asked = exchange.limit_growth(split, size, needed, stable, exchange.count_held(size, canary))
    subject = f"the stable version's pods ({stable.ready} of {needed} are ready)"
    if stable.shortage:
        subject += f": {stable.shortage}"
    wait = Wait(Reason.PODS, f"{subject}; an abort moves all traffic at once")
    canary_scale = Scale(canary_pods, bool(capped_until))
    stable_scale = exchange.scale_taker(size, stable, asked, is_handing_over=bool(capped_until))
    return Sizing(share, size, stable_scale, canary_scale, wait, capped_until)


def _expire(split: Split, result: Sizing) -> Sizing:
    """Leave to its autoscaler each version that waits for no pod. An exchange is not undone."""
    if split.is_returning:
        is_free = split.has_canary_autoscaler
        return replace(result, canary=_lower(split.canary, result.canary)) if is_free else result
    result = replace(result, stable=_lower(split.stable, result.stable))
    if result.wait or not split.has_canary_autoscaler:
        return result
    return replace(result, canary=Scale(_count_part(split.canary.minimum, split.weight)))


def _lower(pool: Pool, scale: Scale | None) -> Scale | None:
    return scale if scale and (scale.is_capped or scale.pods < pool.minimum) else None


def _count_part(pods: int, percent: int) -> int:
    return divide_up(pods * percent, FULL_PERCENT)


def _count_carriers(split: Split, size: Size) -> int:
    """If both versions together are short of pods, neither gets more than its part of them."""
    return min(size.needed, split.canary.ready + split.stable.ready)


def _explain(split: Split, size: Size) -> Wait:
    subject = f"the canary's pods ({size.ready} of {size.wanted} are ready)"
    if not split.can_scale:
        subject += f"; another controller sizes the canary ({codes.CANARY_NOT_SIZED})"
    elif cause := exchange.explain(split, size):
        subject += f": {cause}"
    return Wait(Reason.PODS, subject)
