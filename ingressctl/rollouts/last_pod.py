"""Exchange the only pod of a service whose plan sets `maxSurge: 0`. The service is down meanwhile.

    State       Stable pods   Canary pods   Canary's share   Ends when
    prepared    1             0             0%               `step_machine` calls `stop_stable`
    stopped     0             1             0%, then 100%    the model is accepted or given up
    restarting  1             0             0%               the stable version is ready

A pod is asked for only once the other version's has gone, or has had `STOP_TIME` to go.

The stable version starts again after a rollback, under a plan whose last step is 0, and for a
revert or a newer model during the rollout. It also does after a change of leader before the
comparison, which loses the recorded answers. The rollout then starts over.
"""

from datetime import datetime

from ingressctl.api.kserve.rollout_sizes import STOPPED, Handover, Scale, Size
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.records import replace
from ingressctl.rollouts.exchange import BY_PLAN, STOP_TIME
from ingressctl.rollouts.pools import RolloutCapacity, Sizing

_CONSENT = Wait(
    Reason.CONFIGURATION,
    "the owner's consent to stop the service's only pod, which no new edit of the spec asks for; "
    "to go ahead, raise attempt in the plan",
)


def stop_stable(size: Size, now: datetime) -> Size:
    """Give the stable version's pod to the canary."""
    handover = Handover(0, capped_until=now + STOP_TIME)
    size, started = replace(size, given_up=""), size.outage_since or now
    return replace(size, exchange_at=now, exchange=BY_PLAN, handover=handover, outage_since=started)


def restart_stable(size: Size, now: datetime) -> Size:
    """Begin to return the service's only pod to the stable version."""
    handover = Handover(0, is_canary=True, capped_until=now + STOP_TIME)
    return replace(size, exchange_at=None, handover=handover, outage_since=size.outage_since or now)


def end_if_grown(split: RolloutCapacity, size: Size) -> Size:
    """Switch to a gradual return if the canary has grown to several pods, to avoid an outage."""
    pods = split.canary.ready
    is_returning = size.is_stable_stopped and split.is_returning and split.is_gradual
    if is_returning and split.stable.limit(pods) > 1:
        return replace(size, needed=pods, measured=pods, handover=None)
    return size


def decide(split: RolloutCapacity, size: Size, now: datetime) -> Sizing:
    """Return the sizes and the share."""
    size = replace(
        size, needed=1, wanted=1, ready=split.canary.ready, missing=int(not split.stable.ready)
    )
    if size.is_stable_stopped and not _may_keep_pod(split):
        size = restart_stable(size, now)
    if size.is_stable_stopped:
        return _run_canary(split, size, now)
    if size.is_stable_restarting and not split.stable.ready:
        return _run_stable(split, size, now)
    size = replace(size, handover=None, outage_since=None)
    if not split.is_open:
        return Sizing(0, canary=STOPPED)
    if split.is_wanted and split.may_stop_stable:
        return Sizing(0, size, canary=STOPPED, is_stop_due=True)
    wait = _CONSENT
    if size.given_up:
        wait = Wait(Reason.CONFIGURATION, f"another edit of the spec, because {size.given_up}")
    return Sizing(0, size, canary=STOPPED, wait=wait if split.is_wanted else None)


def _may_keep_pod(split: RolloutCapacity) -> bool:
    """Return whether the canary may keep the service's only pod.

    A canary that serves keeps it even when it is replaced, unless its owner's edit replaces it.
    """
    is_replaced = split.is_returning and split.is_gradual and not split.weight
    return split.is_open and split.is_wanted and not (is_replaced and split.may_stop_canary)


def _run_canary(split: RolloutCapacity, size: Size, now: datetime) -> Sizing:
    canary = split.canary
    if split.is_returning and not split.weight:
        return Sizing(split.served, size, STOPPED, wait=_CONSENT)
    size = replace(size, outage_since=None if split.served else size.outage_since or now)
    size = replace(size, fitting_pods=min(canary.placed, canary.desired))
    if due := _wait_for_room(size, split.stable.placed + split.retired, canary.ready, now):
        wait = Wait(Reason.DRAINING, "the earlier pod to stop and make room")
        return Sizing(0, size, STOPPED, STOPPED, wait, due)
    # Knative fails a revision that asks a full quota for more, and then freezes its Route.
    may_grow = split.served and split.room != 0
    scale = Scale(canary.minimum) if may_grow else Scale(max(canary.placed, 1), is_capped=True)
    return Sizing(split.weight, size, STOPPED, scale)


def _run_stable(split: RolloutCapacity, size: Size, now: datetime) -> Sizing:
    """Stop the canary, and restart the stable version with a cap on its pods.

    Without the cap, waiting requests would make its autoscaler ask for more pods than the canary
    had room for.
    """
    stable = split.stable
    if stable.shortage:
        size = replace(size, fitting_pods=stable.placed)
    due = _wait_for_room(size, split.canary.placed + split.retired, stable.placed, now)
    subject = "the stable version to start again"
    wait = Wait(Reason.STABLE, f"{subject}: {stable.shortage}" if stable.shortage else subject)
    scale = STOPPED if due else Scale(max(stable.limit(size.fitting_pods), 1), is_capped=True)
    # The next model can share a Deployment with the earlier one, whose pod would keep the room.
    canary = split.canary
    has_left = not canary.ready and (canary.is_stopped or not canary.placed)
    is_due = has_left and split.is_open and split.is_wanted and split.may_stop_stable
    return Sizing(0, size, scale, STOPPED, wait, due, is_stop_due=is_due)


def _wait_for_room(size: Size, others: int, own: int, now: datetime) -> datetime | None:
    """Return until when a version must wait for the other pods to terminate, or None."""
    due = size.handover.capped_until if size.handover else None
    return due if due and now < due and others and not own else None
