"""Size a rollout's two versions, and limit each one's share to what its ready pods can carry.

A rollout sets minima. Above them, each version follows its autoscaler up to the owner's maximum.
The first row that applies gives the state, and `room` then takes the pods of an idle version:

    State       When                              Stable's minimum    Canary's minimum
    last pod    one pod, and `maxSurge: 0`        see `last_pod`
    releasing   the rollout is over               the need, briefly   one pod, for debugging
    one pod     the need is one pod               the owner's         one pod, until it has started
    returning   the share is above the weight     the need            what its share takes
    exchanging  room is short; see `exchange`     what room allows    what room allows
    surging     otherwise                         the need            its weight's part of the need

A rollout *rests* once no traffic has moved for `LONG_WAIT`, or for one autoscaler window if one
version has all of it. The need then follows the autoscalers down, and only a stable version that
an abort would overload stays above the owner's minimum. A higher `minReplicas` may have hidden the
load. So one window after it is lowered, a short rest begins, and the need is measured again.

A version that gives up a pod is capped until one autoscaler window after that pod has gone, and for
`exchange.STOP_TIME` plus one window at most. A Standard-mode canary gets the predictor's
autoscaler, but one on memory only at 100%. With `--compat kserve`, an edit that ends the rollout
returns all traffic at once (IC7225).
"""

from datetime import datetime
from operator import floordiv

from ingressctl.api.kserve.rollout_sizes import Basis, Scale, Size
from ingressctl.api.kserve.rollout_waits import LONG_WAIT, Reason, Wait
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.finding_codes import codes
from ingressctl.rollouts import exchange, last_pod, need, room
from ingressctl.rollouts.pools import RolloutCapacity, Sizing, count_part, divide_up


def decide(split: RolloutCapacity, stored: Size | None, now: datetime) -> Sizing:
    """Return the sizes and the share. `stored` may belong to an earlier model's rollout."""
    size = _observe(split, stored or Size(0), now)
    if _is_exchanging_last_pod(split, size):
        result = last_pod.decide(split, size, now)
    elif not (split.is_open or split.served):
        result = _release(split, size, now) if stored else _leave(split)
    elif size.needed == 1 and split.has_no_spare and not (split.served or size.exchange_at):
        result = last_pod.decide(split, size, now)
    elif size.needed == 1:
        has_record = stored or (split.has_scaled_followers and split.weight)
        first_pod = None if split.has_started else Scale(1)
        result = Sizing(split.weight, size if has_record else None, canary=first_pod)
    elif split.is_returning:
        result = _return(split, size, now)
    else:
        step = _exchange(split, size, now) if size.exchange_at else _surge(split, size)
        result = _advance(split, step, now)
    if not split.can_scale:
        return _complete(split, Sizing(result.share, result.size, wait=result.wait), now)
    return _complete(split, room.assign(split, result, now), now)


def _is_exchanging_last_pod(split: RolloutCapacity, size: Size) -> bool:
    """Return whether the stable version's only pod is stopped or restarting for the canary.

    Once begun, that exchange is completed in order, even if the plan no longer allows it.
    """
    return (size.is_stable_stopped or size.is_stable_restarting) and not split.is_promoted


def _observe(split: RolloutCapacity, size: Size, now: datetime) -> Size:
    """Bring the stored size up to date: its clock, the need, the pods, and the exchange."""
    size = last_pod.end_if_grown(split, size)
    if _is_exchanging_last_pod(split, size):
        return size  # requests that wait for a pod say nothing about the load
    size = _restart_clocks(split, size, now)
    if split.is_open or split.served:
        is_relearned = size.lowered_at is not None and now >= size.lowered_at + split.window
        size = replace(size, lowered_at=None) if is_relearned else size
        size = need.measure(split, size, now, is_resting=is_relearned or _is_resting(size, now))
        size = exchange.limit_need(split, size)
    canary_need = split.canary.limit(max(size.needed, split.canary.minimum))
    wanted = count_part(canary_need, max(split.weight, split.served))
    size = replace(
        size,
        ready=split.canary.ready,
        wanted=min(wanted, exchange.count_carriers(split, size)) if split.has_no_spare else wanted,
        missing=max(size.needed - split.stable.ready, 0),
        settled_share=split.served if split.settled is None else split.settled,
        basis=Basis(split.weight, split.served, split.stable.minimum, split.is_open),
    )
    if size.needed == 1 or not (split.is_open or split.served):
        return size
    updated = exchange.update(split, size, now)
    if updated.exchange_at and not size.exchange_at:  # the wait for a node, before it, is no rest
        return replace(updated, release_at=now + LONG_WAIT)
    return updated


def _restart_clocks(split: RolloutCapacity, size: Size, now: datetime) -> Size:
    """Postpone handing the sizes back to the autoscalers whenever traffic moves.

    It is also postponed until a wait for a node has led to an exchange.
    """
    basis, handover = size.basis, size.handover
    is_retaken = handover and handover.freed_at and split.stable.ready > handover.pods
    if basis and basis.weight != split.weight and is_retaken:
        size = replace(size, handover=None)  # the next step need not wait to free that pod again
    if basis and split.stable.minimum < basis.minimum:
        # The same edit can return traffic to the stable version, which must measure it first.
        measured = max(size.measured, basis.minimum)
        size = replace(size, measured=measured, lowered_at=now + split.window)
    position = (split.weight, split.served, split.is_open)
    has_moved = basis is None or (basis.weight, basis.served, basis.is_open) != position
    if has_moved or size.release_at is None:
        return replace(size, release_at=now + (LONG_WAIT if split.served else split.window))
    if split.served and size.unschedulable_since and not size.exchange_at:
        return replace(size, release_at=max(size.release_at, size.unschedulable_since + LONG_WAIT))
    return size


def _is_resting(size: Size, now: datetime) -> bool:
    return size.release_at is not None and now >= size.release_at


def _surge(split: RolloutCapacity, size: Size) -> Sizing:
    """Size the canary beside a stable version that stays large enough for all traffic.

    The stable version uses only the capacity that the canary leaves.
    """
    stable, canary, whole = split.stable, split.canary, need.count_stable_need(split, size)
    for_its_share = count_part(whole, FULL_PERCENT - split.moved)
    spare = size.needed if split.room is None else split.room - 1  # KServe needs the last pod
    held = min(stable.desired, stable.placed) if stable.shortage else stable.desired
    if not canary.shortage:
        has_its_pods = split.served and canary.placed >= max(size.wanted, canary.desired)
        goal = size.needed if has_its_pods else stable.minimum
        held = max(held, min(goal, stable.placed + max(spare, 0)))
    kept = max(min(size.needed, held), for_its_share)
    if split.is_promoting:  # it is about to go, so raised bounds are only for the new version
        kept = min(kept, stable.desired, stable.ready)  # `desired` alone echoes the last minimum
    elif exchange.is_forbidden(split, size):
        kept = whole
    asked = exchange.limit_growth(split, size, size.wanted, split.canary, stable.placed)
    return Sizing(_limit_share(split, size), size, Scale(max(kept, 1)), Scale(asked))


def _exchange(split: RolloutCapacity, size: Size, now: datetime) -> Sizing:
    """Shrink the stable version by the traffic that it has lost, and grow the canary instead."""
    kept = exchange.count_kept(split, size)
    size, is_capped, taker = exchange.hand_over(split, size, kept, now)
    kept = exchange.limit_growth(split, size, kept, split.stable, split.canary.placed)
    return Sizing(_limit_share(split, size), size, Scale(kept, is_capped), taker)


def _limit_share(split: RolloutCapacity, size: Size) -> int:
    """Return the part of its weight that the canary's ready pods can carry."""
    share = split.weight
    if carriers := split.canary.limit(_count_ready_carriers(split, size)):
        # An exchange frees a pod only once a whole pod's traffic has left the stable version.
        divide = divide_up if size.exchange_at else floordiv
        share = min(share, divide(split.canary.ready * FULL_PERCENT, carriers))
    return 0 if split.is_atomic and share < split.weight else share


def _count_ready_carriers(split: RolloutCapacity, size: Size) -> int:
    """Return the number of pods that stands for all traffic when shares are computed.

    It is at most the ready pods of both versions, so that in a shortage each gets traffic in
    proportion to its pods.
    """
    return min(exchange.count_carriers(split, size), split.canary.ready + split.stable.ready)


def _advance(split: RolloutCapacity, result: Sizing, now: datetime) -> Sizing:
    """Add a step's wait to its sizes, and lower the minimums once the rollout stands still."""
    canary, size = split.canary, result.size
    assert size is not None
    is_resting = _is_resting(size, now) or bool(size.lowered_at and now >= size.lowered_at)
    is_reserve = exchange.is_forbidden(split, size) or _could_overload(split, size)
    if is_resting and not (split.served and is_reserve):
        result = replace(result, stable=_lower(result.stable, split.stable.minimum))
    can_follow_load = not (canary.is_fixed or canary.shortage)
    if is_resting and split.served == split.weight > 0 and can_follow_load:
        own_minimum = count_part(canary.minimum, split.weight)
        return replace(result, share=split.weight, canary=_lower(result.canary, own_minimum))
    if not (split.weight or size.exchange_at) and split.has_started and is_resting:
        return replace(result, canary=Scale(min(canary.minimum, 1)))
    if canary.shortage and not canary.placed and exchange.is_freeing_pod(size):
        return replace(result, wait=Wait(Reason.DRAINING, "a stable pod to stop and make room"))
    result = _unblock(split, result)
    # Beside a stable version that is down, too few pods get the whole weight. That is no success.
    part = count_part(canary.limit(exchange.count_carriers(split, size)), split.weight)
    is_short = canary.ready < part and split.can_scale and not split.is_promoting
    if result.share < split.weight or is_short:
        return replace(result, wait=_explain(split, size))
    return result


def _could_overload(split: RolloutCapacity, size: Size) -> bool:
    """Return whether the canary's autoscaler shows more traffic than its minimum carries."""
    canary, is_lowered = split.canary, size.lowered_at is not None
    is_busy = canary.desired > max(count_part(canary.minimum, split.served), 1)
    return is_busy and split.follows_share and not (size.exchange_at or is_lowered)


def _lower(scale: Scale | None, minimum: int) -> Scale | None:
    """Lower the minimum so that the autoscaler decides. Keep a cap that frees capacity."""
    return scale if scale is None or scale.is_capped else Scale(min(scale.pods, minimum))


def _unblock(split: RolloutCapacity, result: Sizing) -> Sizing:
    """Cap the versions at their scheduled pods before the canary's share rises.

    Requests for pods that cannot be created would keep Knative from routing the new share.
    """
    is_promoted = split.is_promoting and result.share == split.weight
    if result.share <= split.served and not is_promoted:
        return result
    stable, canary = split.stable, split.canary
    is_full = split.room == 0 and result.share > split.served  # the next request would block it
    if canary.is_blocking or is_full:
        result = replace(result, canary=Scale(canary.placed, is_capped=True))
    if stable.is_blocking:
        result = replace(result, stable=Scale(stable.placed, is_capped=True))
    elif is_full:
        result = replace(result, stable=_cap(result.stable, min(stable.placed, stable.desired)))
    if stable.is_blocking or canary.is_blocking:
        return replace(result, share=min(result.share, split.served))
    return result


def _cap(scale: Scale | None, pods: int) -> Scale | None:
    """Cap a version at `pods`, unless that is zero or it already has a lower cap."""
    is_lower = scale and scale.is_capped and scale.pods <= pods
    return scale if is_lower or not pods else Scale(pods, is_capped=True)


def _return(split: RolloutCapacity, size: Size, now: datetime) -> Sizing:
    """Grow the stable version, and move to it the traffic that its ready pods can carry."""
    stable, canary, needed = split.stable, split.canary, size.needed
    share, carriers = split.weight, _count_ready_carriers(split, size)
    if carriers and split.is_gradual and split.can_scale:
        carried = divide_up(stable.ready * FULL_PERCENT, carriers)
        share = min(max(share, FULL_PERCENT - carried), split.served)
    kept = exchange.count_kept(split, size)
    giver = Scale(min(kept, max(canary.placed, 1)))
    if share == split.weight:
        asked = exchange.limit_growth(split, size, needed, stable, canary.placed)
        return Sizing(share, size, Scale(asked), giver)

    size, is_capped, taker = exchange.hand_over(split, size, kept, now)
    giver = Scale(giver.pods, is_capped)
    if _is_resting(size, now) and not canary.is_fixed:
        giver = _lower(giver, canary.minimum) or giver
    subject = f"the stable version's pods ({stable.ready} of {needed} are ready)"
    if stable.shortage:
        subject += f": {stable.shortage}"
    wait = Wait(Reason.PODS, f"{subject}; an abort moves all traffic at once")
    return Sizing(share, size, taker, giver, wait)


def _release(split: RolloutCapacity, size: Size, now: datetime) -> Sizing:
    """Keep the serving version sized for all traffic until its autoscaler has measured that."""
    stable, is_resting = split.stable, _is_resting(size, now)
    needed = stable.limit(max(size.needed, stable.minimum))
    kept = Size(
        needed,
        measured=needed if needed > stable.minimum else 0,
        exchange_at=size.exchange_at,
        exchange=size.exchange,
        release_at=size.release_at,
        basis=size.basis,
        outage_since=size.outage_since if stable.ready < needed else None,
    )
    # After an exchange, the room returns only as the other version's pods terminate.
    others = split.canary.placed + split.retired if size.exchange_at else 0
    asked = exchange.limit_growth(replace(split, retired=0), kept, needed, stable, others)
    deadline = (size.release_at or now) + exchange.STOP_TIME
    if asked < needed and now < deadline and split.can_scale:
        scale = exchange.scale_taker(split, kept, stable, asked, is_waiting=True)
        return replace(_leave(split), size=kept, stable=scale, due=deadline)
    is_raised = needed > max(stable.minimum, 1) or split.has_scaled_followers
    if (is_raised or size.exchange_at) and split.can_scale and not is_resting:
        return replace(_leave(split), size=kept, stable=Scale(needed))
    is_short = kept.outage_since and stable.ready < max(stable.desired, stable.minimum)
    return replace(_leave(split), size=kept if is_short else None)


def _leave(split: RolloutCapacity) -> Sizing:
    """Scale a canary without traffic down to at most one pod, which is kept for debugging.

    `room` may still stop that pod.
    """
    canary = split.canary
    # Knative applies no minimum of 0 to a revision that is starting, so several first become one.
    pods = 1 if canary.placed > 1 else min(canary.minimum, canary.ready, 1)
    return Sizing(0, canary=None if split.is_promoted else Scale(pods))


def _complete(split: RolloutCapacity, result: Sizing, now: datetime) -> Sizing:
    """Add the shortage, the outage and the wait to a sizing, and the time of the next decision."""
    size = result.size
    has_shortage = bool(split.stable.shortage or split.canary.shortage)
    if size is None:
        return result
    if split.has_no_spare and size.exchange_at and size.needed > 1 and split.is_open:
        size = replace(size, outage_since=size.outage_since or now)
    size = replace(size, leaving="", waiting_for=result.wait.subject if result.wait else "")
    handover = size.handover
    waits = (size.unschedulable_since, handover and handover.freed_at)
    times = (
        result.due,
        size.release_at,
        handover and handover.capped_until,
        handover and handover.capped_until and handover.capped_until + split.window,
        size.lowered_at,
        size.lowered_at and size.lowered_at + split.window,
        *(start + LONG_WAIT for start in waits if start),
    )
    due = min((time for time in times if time and time > now), default=None)
    return replace(result, size=size, due=due, has_shortage=has_shortage)


def _explain(split: RolloutCapacity, size: Size) -> Wait:
    subject = f"the canary's pods ({size.ready} of {size.wanted} are ready)"
    blocking = next((pool for pool in (split.canary, split.stable) if pool.is_blocking), None)
    if not split.can_scale:
        subject += f"; another controller sizes the canary ({codes.CANARY_NOT_SIZED})"
    elif size.ready >= size.wanted and blocking and blocking.shortage:
        shortage = blocking.shortage
        subject = f"Knative to withdraw a pod that it cannot get ({shortage.message})"
        subject += f"; if it does not, {shortage.lack.value}"
    elif cause := exchange.explain(split, size):
        subject += f": {cause}"
    return Wait(Reason.PODS, subject)
