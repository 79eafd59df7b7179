"""Decide when the stable version gives up pods to the canary, and bound what a wrong guess costs.

Nobody knows how much room a cluster has: others take what is freed, and nodes arrive later. So an
exchange gives up only a pod whose traffic has moved to a ready pod of the other version. With a
need of 4 and room for 5, a step to 100 goes like this, and a rollback the other way:

    stable pods     4     3     2     1
    canary pods     1     2     3     4
    canary's share  25%   50%   75%   100%

If the canary never gets the freed room, the exchange stops with the need still served.
"""

from __future__ import annotations

from datetime import datetime

from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.kserve.rollout_sizes import Exchange, Handover, Scale, Size
from ingressctl.api.kserve.rollout_waits import LONG_WAIT, Lack
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.rollouts.pools import Pool, Split


def is_allowed(split: Split, size: Size) -> bool:
    """Return whether the stable version may ever shrink."""
    is_forbidden = split.max_surge and split.max_surge.count_pods(size.needed) >= size.needed
    return split.can_scale and not (is_forbidden or split.is_atomic)


def update(split: Split, size: Size, now: datetime) -> Size:
    """Start an exchange that is due, or record that a running one has less room than it had."""
    canary = split.canary
    if not is_allowed(split, size):
        return replace(size, exchange_at=None, exchange=Exchange(), unschedulable_since=None)
    is_short = canary.placed < size.wanted and not split.is_returning
    is_stale = size.exchange_at and canary.placed >= canary.desired  # it no longer asks
    shortage = canary.shortage if is_short and not is_stale else None
    is_pending = shortage is not None and shortage.lack is Lack.NODE
    since = (size.unschedulable_since or now) if is_pending else None
    size = replace(size, unschedulable_since=since)
    if not (is_short and canary.placed):
        return size  # without a first pod, nothing can move
    if shortage and (shortage.lack is Lack.QUOTA or (since and now >= since + LONG_WAIT)):
        placed = min(split.stable.placed, size.needed) + canary.placed + split.retired
        exchange = Exchange(shortage.message, max(placed - size.needed, 1), is_pending)
        size = replace(size, unschedulable_since=since and now)
    elif split.max_surge and split.max_surge.count_pods(size.needed) < size.wanted:
        exchange = size.exchange if size.exchange_at else Exchange("the plan sets maxSurge", 0)
    else:
        return size
    return replace(size, exchange_at=size.exchange_at or now, exchange=exchange)


def _is_under_quota(size: Size) -> bool:
    return bool(size.exchange_at and size.exchange.surge) and not size.exchange.keeps_pending


def scale_taker(size: Size, taker: Pool, pods: int, *, is_handing_over: bool) -> Scale:
    """Return the scale of the version that gets the room. Its autoscaler must not ask early."""
    if is_handing_over and _is_under_quota(size):
        return Scale(max(pods, taker.placed), is_capped=True)
    return Scale(pods)


def limit_growth(split: Split, size: Size, pods: int, own: Pool, others: int) -> int:
    """Return how many of `pods` a version may ask for, while the other one has `others`.

    Under a quota, a pod is asked for only once another has gone. A refused one would make Knative
    stop updating the Route, and its ReplicaSet would retry ever more rarely.
    """
    free = size.needed - min(others, size.needed)
    if split.max_surge:
        pods = min(pods, max(free + split.max_surge.count_pods(size.needed), own.ready))
    if _is_under_quota(size):
        pods = min(pods, max(free + size.exchange.surge - split.retired, own.ready))
    return max(pods, 1)


def count_kept(split: Split, size: Size) -> int:
    """Return the pods that the stable version keeps for now. Only `maxSurge` moves several."""
    needed, canary, exchange = size.needed, split.canary, size.exchange
    allowed = split.max_surge.count_pods(needed) if split.max_surge else 0
    surge = min(filter(None, (exchange.surge, allowed)), default=1)
    taken_over = min(canary.ready, needed * split.moved // FULL_PERCENT)
    at_a_time = surge if allowed else 1
    kept = needed - min(taken_over, size.wanted - surge, canary.ready + at_a_time - surge)
    if exchange.keeps_pending and not allowed and not canary.shortage:  # nodes have arrived
        given = size.handover if size.handover and not size.handover.is_canary else None
        kept = max(kept, given.pods if given else needed)
    return max(min(kept, needed), 1)


def hand_over(split: Split, size: Size, pods: int, now: datetime) -> tuple[Size, datetime | None]:
    """Record that the version whose traffic leaves must shrink to `pods`, and when its cap ends.

    Under load, an autoscaler keeps a pod below any minimum, or takes it back until it has seen the
    lower share for one window. A longer cap would hide a load that rises.
    """
    giver, taker, goal = split.stable, split.canary, size.wanted
    if split.is_returning:
        giver, taker, goal = split.canary, split.stable, size.needed
    is_over, handover = giver.placed > pods, size.handover
    if not (handover and handover.is_canary == split.is_returning):
        handover = Handover(size.needed, split.is_returning, now - split.window)
    if pods < handover.pods:
        handover = replace(handover, pods=pods, freed_at=None if is_over else now)
    elif pods > handover.pods:
        handover = replace(handover, pods=pods, freed_at=now - split.window)
    elif handover.freed_at is None and not is_over:
        handover = replace(handover, freed_at=now)
    elif handover.freed_at and is_over and taker.placed < goal:  # the autoscaler took it back
        is_due = now >= handover.freed_at + LONG_WAIT
        handover = replace(handover, freed_at=None) if is_due else handover
    ends_at = (handover.freed_at or now) + split.window
    return replace(size, handover=handover), ends_at if now < ends_at else None


def count_held(size: Size, giver: Pool) -> int:
    """Return the room that the giving version holds. A pod that it has taken back is its own."""
    handover = size.handover
    if handover is None:
        return giver.placed
    return handover.pods if handover.freed_at else max(giver.placed, handover.pods)


def explain(split: Split, size: Size) -> str:
    """Return why the canary lacks pods and what to do, or "" if they are only starting."""
    shortage = split.canary.shortage
    if shortage is None:
        cause = f"they replace stable pods as those go, because {size.exchange.cause}"
        return cause if size.exchange_at else ""
    text = str(shortage)
    if not shortage.is_capacity:
        return text
    if size.exchange_at:
        return f"{text}; the stable version gives up a pod only once the canary has a spare one"
    if split.is_atomic:
        return f"{text}, or lower the service's replicas; the components must switch together"
    if not is_allowed(split, size):
        return f"{text}, or lower maxSurge so that the stable version gives up pods"
    if size.unschedulable_since:
        start = format_timestamp(size.unschedulable_since + LONG_WAIT)
        return f"{text}; the stable version gives up pods from {start}, or at once with maxSurge: 1"
    return text
