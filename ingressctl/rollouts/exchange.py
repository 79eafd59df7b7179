"""Pass pods from one version to the other, where there is no room for both at full size.

A cluster's free room is unknown: other pods take what is freed, and nodes arrive later. So the
*giver* gives up only a pod whose traffic has moved to a ready pod of the *taker*. With a need of 4
and room for 5, a step to 100 goes like this, and a rollback the other way:

    stable pods     4     3     2     1
    canary pods     1     2     3     4
    canary's share  25%   50%   75%   100%

If the taker never gets the freed room, the exchange stops with the need still served.
`maxSurge: 0` is the same exchange for one pod less, so that the need's last pod is the spare one.
"""

from datetime import datetime, timedelta

from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.kserve.rollout_sizes import Exchange, Handover, Scale, Size
from ingressctl.api.kserve.rollout_waits import LONG_WAIT, Lack
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.rollouts.pools import Pool, RolloutCapacity, count_part

STOP_TIME = timedelta(minutes=5)
"""The time that a pod may take to terminate. It is Knative's default for the longest request."""
BY_PLAN = Exchange("the plan sets maxSurge", surge=0)


def count_carriers(split: RolloutCapacity, size: Size) -> int:
    """Return the number of pods that must be ready at every moment of an exchange."""
    return max(size.needed - 1, 1) if split.has_no_spare else size.needed


def is_forbidden(split: RolloutCapacity, size: Size) -> bool:
    """Return whether the plan says that the stable version never shrinks."""
    return bool(split.max_surge and split.max_surge.count_pods(size.needed) >= size.needed)


def limit_need(split: RolloutCapacity, size: Size) -> Size:
    """Lower the need to the most pods that the service has had, if `maxSurge` is 0.

    An autoscaler can want more than fit, as after an outage. Giving up one of those frees no room.
    """
    stable, canary = split.stable, split.canary
    if not split.has_no_spare:
        return size
    size = replace(size, fitting_pods=max(size.fitting_pods, stable.placed + canary.placed))
    has_canary = split.served or canary.placed
    is_growing = not (has_canary or size.handover or stable.shortage)  # more pods may yet fit
    limit = size.needed if is_growing else max(size.fitting_pods, stable.minimum, 1)
    needed = min(size.needed, limit)
    if needed == 1 and not has_canary:  # `last_pod` takes over, also from an earlier exchange
        return replace(_end(size), needed=1, measured=0, initial=1)
    measured, initial = min(size.measured, needed), min(size.initial, needed)
    return replace(size, needed=needed, measured=measured, initial=initial)


def update(split: RolloutCapacity, size: Size, now: datetime) -> Size:
    """Start an exchange of pods that is due, or end one that is no longer needed."""
    if not _is_possible(split, size):
        return replace(_end(size), unschedulable_since=None)
    size = _time_pending_pods(split, size, now)
    if split.is_returning:
        return size
    if exchange := _find_cause(split, size, now):
        started = size.exchange_at or now
        return replace(size, exchange_at=started, exchange=exchange, unschedulable_since=None)
    return _end(size) if size.exchange_at and _has_room_again(split, size) else size


def _is_possible(split: RolloutCapacity, size: Size) -> bool:
    return split.can_scale and not (split.is_atomic or is_forbidden(split, size))


def _end(size: Size) -> Size:
    """Return the size without an exchange."""
    handover = size.handover if size.handover and size.handover.is_canary else None
    return replace(size, exchange_at=None, exchange=Exchange(), handover=handover)


def _find_lack(split: RolloutCapacity, size: Size) -> Lack | None:
    """Return what the canary's missing pods lack, such as quota or a node, or None.

    A refusal counts only while the canary still requests pods, because it stays in the status for a
    while afterwards.
    """
    canary = split.canary
    is_withdrawn = size.exchange_at and canary.placed >= canary.desired
    if canary.placed >= size.wanted or is_withdrawn or split.is_returning:
        return None
    return canary.shortage.lack if canary.shortage else None


def _time_pending_pods(split: RolloutCapacity, size: Size, now: datetime) -> Size:
    """Record since when pods have been unschedulable, or clear that time.

    The stable version's spare pods count too, because they keep it unready while they are Pending.
    """
    stable = split.stable
    is_reserve = split.served and not size.exchange_at and stable.placed >= _count_fair(split, size)
    lacks = (_find_lack(split, size), is_reserve and stable.shortage and stable.shortage.lack)
    is_pending = Lack.NODE in lacks and not split.is_returning
    since = (size.unschedulable_since or now) if is_pending else None
    return replace(size, unschedulable_since=since)


def _find_cause(split: RolloutCapacity, size: Size, now: datetime) -> Exchange | None:
    """Return the cause and the spare pods of an exchange that starts or continues, or None."""
    canary, shortage = split.canary, split.canary.shortage or split.stable.shortage
    if split.has_no_spare:
        return BY_PLAN
    if not canary.placed:
        return None  # without a first pod, nothing can move
    spare = max(_count_placed(split, size) - size.needed, 1)
    if shortage and _find_lack(split, size) is Lack.QUOTA:
        cause = shortage.message.partition(", requested: ")[0]  # its figures would grow stale
        return Exchange(cause, spare, false_room=split.room)
    if shortage and size.unschedulable_since:
        # An exchange that the plan has started need not wait for the rest of its `maxSurge`.
        is_below_plan = size.exchange_at and spare < _count_planned_spare(split, size)
        if is_below_plan or now >= size.unschedulable_since + LONG_WAIT:
            return Exchange(shortage.message, spare, keeps_pending=True)
    if size.exchange_at:
        return None
    if split.max_surge and split.max_surge.count_pods(size.needed) < size.wanted:
        return BY_PLAN
    if split.room == 0 and _is_pausing(split) and _count_fair(split, size) < split.stable.placed:
        return Exchange("the quota has no room for another pod", spare, false_room=0)
    return None


def _has_room_again(split: RolloutCapacity, size: Size) -> bool:
    exchange = size.exchange
    if not exchange.surge:
        return not split.max_surge
    if split.canary.shortage:
        return False
    if exchange.keeps_pending:  # whether nodes have arrived
        return split.stable.ready + split.canary.ready > size.needed + exchange.surge
    if exchange.false_room is None:
        return False
    # A quota can show a freed pod before the pod's own deletion is seen.
    given_up = max(size.missing, size.needed - size.handover.pods if size.handover else 0)
    missing = given_up + max(size.wanted - split.canary.placed, 0)
    return split.room is None or split.room - exchange.false_room > missing


def _count_placed(split: RolloutCapacity, size: Size) -> int:
    return min(split.stable.placed, size.needed) + split.canary.placed + split.retired


def _is_pausing(split: RolloutCapacity) -> bool:
    return 0 < split.weight == split.moved and not split.is_promoting


def _is_under_quota(size: Size) -> bool:
    return bool(size.exchange_at and size.exchange.surge) and not size.exchange.keeps_pending


def _count_planned_spare(split: RolloutCapacity, size: Size) -> int:
    """Return how many extra pods `maxSurge` allows, or 0 if the plan does not set it."""
    return max(split.max_surge.count_pods(size.needed), 1) if split.max_surge else 0


def _count_fair(split: RolloutCapacity, size: Size) -> int:
    """Return the pods that the shrinking version needs for its remaining share.

    It keeps at least one, so that traffic can return to it.
    """
    return max(count_part(count_carriers(split, size), FULL_PERCENT - split.moved), 1)


def count_kept(split: RolloutCapacity, size: Size) -> int:
    """Return the current size of the shrinking version.

    It covers that version's share, and the traffic that the growing one cannot carry yet.
    """
    fair, carriers = _count_fair(split, size), count_carriers(split, size)
    if split.is_returning:
        stable = split.stable  # pods that start or terminate take room, but carry nothing yet
        return max(fair, carriers - stable.ready) if stable.placed > stable.ready else fair
    planned, canary = _count_planned_spare(split, size), split.canary
    if size.exchange.keeps_pending and not (planned or canary.shortage):  # no pod waits for room
        held = size.handover.pods if size.handover else min(split.stable.placed, carriers)
        return max(fair, held)
    spare = min(filter(None, (size.exchange.surge, planned)), default=1)
    next_size = min(max(size.wanted, 1), canary.ready + (spare if planned else 1))
    if _is_under_quota(size) and _is_pausing(split):
        spare -= 1  # KServe can apply no edit, and reports Ready=False, while the quota is full
    return min(max(fair, carriers + spare - next_size), carriers)


def hand_over(
    split: RolloutCapacity, size: Size, pods: int, now: datetime
) -> tuple[Size, bool, Scale]:
    """Shrink the version that loses traffic to `pods`, so that the other one can grow.

    Return the updated size, whether the shrinking version is capped, and the other one's scale.
    Under load, an autoscaler keeps a pod below any minimum, or takes it back until it has seen the
    lower share for one window. A longer cap would hide a load that rises.
    """
    giver, taker, goal = split.stable, split.canary, size.wanted
    if split.is_returning:
        giver, taker, goal = split.canary, split.stable, size.needed
    handover, is_over = size.handover, giver.placed > pods
    if handover is None or handover.is_canary != split.is_returning:
        handover = Handover(size.needed, split.is_returning, freed_at=now)
    is_retaken = handover.freed_at and now >= handover.freed_at + LONG_WAIT and is_over
    if pods > handover.pods:  # the need has risen
        handover = Handover(pods, split.is_returning, freed_at=now)
    elif pods < handover.pods or (is_retaken and taker.placed < goal):
        handover = Handover(pods, split.is_returning, capped_until=now + STOP_TIME + split.window)
    if handover.capped_until and not (handover.freed_at or is_over):
        capped_until = min(handover.capped_until, now + split.window)
        handover = replace(handover, freed_at=now, capped_until=capped_until)
    is_capped = handover.capped_until is not None and now < handover.capped_until
    # A pod that the giver's autoscaler has taken back does not count against the taker.
    held = handover.pods if handover.freed_at else max(giver.placed, handover.pods)
    asked = limit_growth(split, size, goal, taker, held)
    scale = scale_taker(split, size, taker, asked, is_waiting=is_capped)
    return replace(size, handover=handover), is_capped, scale


def limit_growth(split: RolloutCapacity, size: Size, pods: int, own: Pool, others: int) -> int:
    """Return how many of `pods` a version may ask for, while the other one has `others`.

    Under a quota, a pod is asked for only once another has gone. A refused one would make Knative
    stop updating the Route, and its ReplicaSet would retry ever more rarely.
    """
    carriers = count_carriers(split, size)
    free = carriers - min(others, size.needed)
    if planned := _count_planned_spare(split, size):
        pods = min(pods, max(free + planned, own.ready))
    if _is_under_quota(size):
        pods = min(pods, max(free + size.exchange.surge - split.retired, own.ready))
    return max(pods, 1)


def scale_taker(
    split: RolloutCapacity, size: Size, taker: Pool, pods: int, *, is_waiting: bool
) -> Scale:
    """Return the growing version's scale, capped while it waits for capacity.

    Without the cap, its autoscaler would request pods too early.
    """
    if is_waiting and (_is_under_quota(size) or (split.has_no_spare and split.room is not None)):
        return Scale(max(pods, min(taker.placed, taker.desired)), is_capped=True)
    return Scale(pods)


def is_freeing_pod(size: Size) -> bool:
    """Return whether a pod is being stopped to free capacity for the next one."""
    return bool(size.exchange_at and size.handover and not size.handover.freed_at)


def explain(split: RolloutCapacity, size: Size) -> str:
    """Return why the canary lacks pods and what to do, or "" if they are only starting."""
    shortage = split.canary.shortage
    if shortage is None or (shortage.lacks_room and is_freeing_pod(size)):
        return _explain_handover(split, size) if size.exchange_at else ""
    text = str(shortage)
    if stuck := split.stable.terminating:
        return f"{text}, or free pod {stuck}, which does not terminate"
    if not shortage.lacks_room:
        return text
    if size.exchange_at:
        return f"{text}; the stable version gives up a pod only once the canary has a spare one"
    if split.is_atomic:
        return f"{text}, or lower the service's replicas; the components must switch together"
    if is_forbidden(split, size):
        return f"{text}, or lower maxSurge so that the stable version gives up pods"
    if size.unschedulable_since:
        start = format_timestamp(size.unschedulable_since + LONG_WAIT)
        return f"{text}; the stable version gives up pods from {start}, or at once with maxSurge: 1"
    return f"{text}, or set maxSurge: 1 so that the stable version gives up pods"


def _explain_handover(split: RolloutCapacity, size: Size) -> str:
    text = f"they replace stable pods as those go, because {size.exchange.cause}"
    if _is_under_quota(size) and split.canary.placed <= split.canary.ready:
        return f"{text}; if they do not, {Lack.QUOTA.value}"
    return text
