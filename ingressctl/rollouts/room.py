"""The version that has the traffic, or is about to get it, gets the room.

A version without traffic has no pod, not even a Pending one, that the other could need. The gap of
`maxSurge: 0` is the only exception, and it lasts only while the new pod makes progress.
"""

from __future__ import annotations

from datetime import datetime, timedelta

from ingressctl.api.kserve.rollout_sizes import STOPPED, Size
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.records import replace
from ingressctl.rollouts import exchange
from ingressctl.rollouts.pools import Sizing, Split

_RETRY_TIME = timedelta(minutes=1)
"""How long a pod that fails or is refused may try again during the gap."""
_NO_STEP = Wait(Reason.CONFIGURATION, "a step above 0%, because the stable version needs the room")


def assign(split: Split, result: Sizing, now: datetime) -> Sizing:
    """Apply that rule to the sizes of any state."""
    stable, idle, size = split.stable, split.canary, result.size
    if split.served or split.settled:
        return replace(result, size=size and replace(size, stalled_since=None))
    if split.is_open and split.is_wanted:
        if stable.lacks_room and not (stable.placed or split.has_no_spare or split.is_promoting):
            subject = f"the stable version to get a pod: {stable.shortage}"
            return replace(result, share=0, canary=STOPPED, wait=Wait(Reason.STABLE, subject))
        return _watch_gap(split, result, size, now) if size else result
    if split.is_promoted and idle.ready and not stable.ready:
        return result  # the traffic has fallen back to it
    # A canary that is still being tested may wait for a node, and starts again once it can.
    is_given_up = not split.is_open and (idle.lacks_room or idle.is_stopped or split.room == 0)
    if split.has_no_spare or stable.lacks_room or is_given_up:
        wait = result.wait or (_NO_STEP if split.is_open else None)
        return replace(result, canary=STOPPED, wait=wait)
    return result


def _watch_gap(split: Split, result: Sizing, size: Size, now: datetime) -> Sizing:
    """Report the canary for which a pod has stopped, once it has stood still for too long."""
    stable, canary = split.stable, split.canary
    is_freed = not stable.placed if size.is_stable_stopped else not exchange.is_freeing_pod(size)
    is_gap = size.outage_since and size.exchange_at and is_freed and not stable.terminating
    if not is_gap or canary.ready or (canary.placed and not (canary.failure or canary.shortage)):
        return replace(result, size=replace(size, stalled_since=None))
    is_refused = canary.shortage and not canary.lacks_room
    since = size.stalled_since or now
    due = since + (_RETRY_TIME if canary.failure or is_refused else exchange.STOP_TIME)
    result = replace(result, size=replace(size, stalled_since=since))
    if now < due:
        return replace(result, due=min(due, result.due or due))
    return replace(result, stall=str(canary.failure or canary.shortage or "it has no pod"))
