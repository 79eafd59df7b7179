"""Treat a weight in the spec as a step that never ends, so that `sizing` applies without a plan.

Between two reconciles, an idle progress keeps the sizes.

If the stable version has given up pods, a lower weight, a revert or a removed canary returns the
traffic as those pods return. `canary abort` does not wait, and marks its edit with the annotation
`ingressctl.dev/aborted-generation`. In Knative mode, sizing applies only to the predictor, and only
once the load takes more than `minReplicas` or a pod lacks room.
"""

from ingressctl.api.annotations.keys import ABORTED_GENERATION
from ingressctl.api.kserve.rollout_plans import Surge
from ingressctl.api.kserve.rollout_sizes import STOPPED, Exchange, Scale, Size
from ingressctl.api.kserve.rollout_waits import Reason
from ingressctl.api.kserve.rollouts import NO_ROLLOUT, Progress
from ingressctl.api.observed_generation import get_generation
from ingressctl.api.records import replace
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.rollouts import room
from ingressctl.rollouts.pools import RolloutCapacity, Sizing
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import pod_pools

_NO_SPARE = Exchange("the canary has all the room", surge=0)


def build(
    scope: ServiceScope, stored: Progress | None, weight: int, served: int, *, is_moving: bool
) -> tuple[Progress, Progress]:
    """Return the step, and its state so far. While routes are moving, an earlier share counts."""
    service, size = scope.service, stored.size if stored else None
    is_aborted = service.annotations.get(ABORTED_GENERATION) == str(get_generation(service.raw))
    step = Progress("", "Progressing" if weight else "RolledBack", 1, 1, weight)
    step = replace(step, is_gradual=not is_aborted)
    if size is None:
        return step, replace(step, served=served)
    settled = size.settled_share if is_moving else served
    before = replace(
        step,
        weight=size.basis.weight if size.basis else weight,
        served=served,
        size=replace(size, settled_share=settled, leaving=""),
        wait=Reason.PODS if size.waiting_for else "",
    )
    return step, before


def decide(scope: ServiceScope, split: RolloutCapacity, step: Progress, before: Progress) -> Sizing:
    """Return the sizes and the share."""
    size, split = before.size, replace(split, is_wanted=bool(split.weight))
    if _has_no_spare(split, size) and scope.now:
        size = size or Size(split.stable.placed + split.canary.placed)
        size = replace(size, exchange=_NO_SPARE, exchange_at=size.exchange_at or scope.now)
        split, before = replace(split, max_surge=Surge("0")), replace(before, size=size)
    sizing = pod_pools.decide(scope, split, step, before)
    if not (split.weight == split.moved == FULL_PERCENT and scope.now):
        return sizing
    # The owner has asked for no traffic on the stable version, so it is only a reserve.
    is_in_the_way = room.must_stop(pod_pools.promote(split, split.canary, split.stable))
    if is_in_the_way and (split.canary.lacks_room or split.stable.is_stopped):
        wanted = sizing.size.wanted if sizing.size else 1
        return replace(sizing, share=FULL_PERCENT, stable=STOPPED, canary=Scale(wanted), wait=None)
    return replace(sizing, share=FULL_PERCENT, wait=None)


def _has_no_spare(split: RolloutCapacity, size: Size | None) -> bool:
    """Return whether traffic must return to a stable version that has no room for more pods.

    The service then runs with one pod less during the move.
    """
    if not split.is_returning:
        return False
    if size and size.exchange == _NO_SPARE:
        return True
    stable, canary = split.stable, split.canary
    is_full = size is not None and stable.placed + canary.placed <= size.needed
    is_giving = (
        size is not None
        and size.handover
        and size.handover.is_canary
        and not size.handover.freed_at
    )
    return stable.lacks_room and is_full and canary.ready > 1 and not is_giving


def record(canary: str, split: RolloutCapacity, sizing: Sizing) -> Progress | None:
    """Return the progress to store. It also remembers a canary that has given up its last pod."""
    if sizing.size is None and (split.weight or sizing.canary != STOPPED):
        return None
    return replace(build_idle(canary), size=sizing.size)


def build_idle(canary: str) -> Progress:
    """Return the progress of a service that has no rollout."""
    return Progress(canary, "Succeeded", 1, 1, FULL_PERCENT, NO_ROLLOUT)
