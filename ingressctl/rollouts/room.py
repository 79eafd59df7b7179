"""The version that has the traffic, or is about to get it, gets the room.

A version without traffic has no pod, not even a Pending one, that the other could need. The gap of
`maxSurge: 0` is the only exception, and it lasts only while the new pod makes progress.

A rejected or aborted model, or a predictor whose canary has succeeded, is stopped as soon as a pod
of either version lacks room or the quota is full. A canary that has no share yet is stopped while
the stable version has no room for any pod.

In that gap, the model is rolled back one minute after its pod was refused, its image could not be
pulled, or its download failed for the third time. A pod that has no room gets five minutes, and one
that is loading gets the plan's `readyTimeout`.
"""

from datetime import datetime, timedelta
from typing import NamedTuple

from ingressctl.api.kserve.rollout_sizes import STOPPED, Size
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.records import replace
from ingressctl.rollouts import exchange
from ingressctl.rollouts.pools import Pool, RolloutCapacity, Sizing

_RETRY_TIME = timedelta(minutes=1)
"""The time for which a pod that fails or is refused may try again during the gap."""
_NO_STEP = Wait(Reason.CONFIGURATION, "a step above 0%, because the stable version needs the room")


class Stall(NamedTuple):
    """A new pod that makes no progress while its service is down."""

    cause: str
    since: datetime
    due: datetime
    """When it is given up."""


def assign(split: RolloutCapacity, result: Sizing, now: datetime) -> Sizing:
    """Scale an idle canary to zero if the serving version needs its capacity.

    Otherwise, watch a starting canary for a stall.
    """
    size, has_traffic = result.size, bool(split.served or split.settled)
    is_starting = split.is_open and split.is_wanted
    if has_traffic:
        return replace(result, size=size and replace(size, stalled_since=None))
    if not must_stop(split):
        return _watch_gap(split, result, size, now) if is_starting and size else result
    if is_starting:
        subject = f"the stable version to get a pod: {split.stable.shortage}"
        return replace(result, share=0, canary=STOPPED, wait=Wait(Reason.STABLE, subject))
    wait = result.wait or (_NO_STEP if split.is_open else None)
    return replace(result, canary=STOPPED, wait=wait)


def must_stop(split: RolloutCapacity) -> bool:
    """Return whether a canary without traffic must have no pod."""
    stable, idle = split.stable, split.canary
    if split.is_open and split.is_wanted:
        return stable.lacks_room and not (stable.placed or split.has_no_spare or split.is_promoting)
    if split.is_promoted and idle.ready and not stable.ready:
        return False  # the traffic has fallen back to it
    # A canary that is still being tested may wait for a node, and starts again once it can.
    is_given_up = not split.is_open and (idle.lacks_room or idle.is_stopped or split.room == 0)
    return split.has_no_spare or stable.lacks_room or is_given_up


def _watch_gap(split: RolloutCapacity, result: Sizing, size: Size, now: datetime) -> Sizing:
    """Report a canary whose start has stalled for too long, after a stable pod stopped for it."""
    stable = split.stable
    is_freed = not stable.placed if size.is_stable_stopped else not exchange.is_freeing_pod(size)
    is_gap = size.outage_since and size.exchange_at and is_freed and not stable.terminating
    stall = find_stall(split.canary, size.stalled_since or now) if is_gap else None
    result = replace(result, size=replace(size, stalled_since=stall and stall.since))
    if stall is None:
        return result
    if now < stall.due:
        return replace(result, due=min(stall.due, result.due or stall.due))
    return replace(result, stall=stall.cause)


def find_stall(pool: Pool, since: datetime) -> Stall | None:
    """Return why a version without a ready pod cannot start one, or None if it is starting."""
    if pool.ready or (pool.placed and not (pool.failure or pool.shortage)):
        return None
    is_refused = pool.shortage and not pool.lacks_room
    timeout = _RETRY_TIME if pool.failure or is_refused else exchange.STOP_TIME
    return Stall(str(pool.failure or pool.shortage or "it has no pod"), since, since + timeout)
