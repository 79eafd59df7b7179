"""Apply `sizing` to the pods that an adapter has observed."""

from datetime import datetime

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollout_sizes import Size
from ingressctl.api.kserve.rollout_waits import Reason, Shortage, Wait
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.rollouts import last_pod, sizing
from ingressctl.rollouts.pools import Pool, RolloutCapacity, Sizing
from ingressctl.sources.kserve.common.autoscaling import CLASS_ANNOTATION
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import outage_consent, quotas


def can_scale(scope: ServiceScope) -> bool:
    """Return whether ingressctl sets the sizes of the service's revisions or Deployments."""
    is_external = scope.service.annotations.get(CLASS_ANNOTATION) == "external"
    return not scope.is_standard or ("workloads" in scope.reader.settings.write and not is_external)


def has_no_spare(scope: ServiceScope) -> bool:
    """Return whether the service's plan has a `maxSurge: 0` that applies."""
    plan = rollouts.read_plan(scope.service.raw)
    return bool(plan and plan.max_surge and plan.max_surge.is_zero) and can_scale(scope)


def explain_first_pod(scope: ServiceScope, shortage: Shortage) -> str:
    """Return the cause and the remedies for a canary that has no pod yet."""
    if has_no_spare(scope) or not (shortage.lacks_room and can_scale(scope)):
        return str(shortage)
    return f"{shortage}, or set maxSurge: 0 in the plan, which stops a stable pod first"


def build_split(
    scope: ServiceScope,
    pools: tuple[Pool, Pool],
    pod: Raw,
    progress: Progress,
    stored: Progress | None,
) -> RolloutCapacity:
    """Return the stable version and the canary, whose pods have the spec `pod`."""
    plan, same = rollouts.read_plan(scope.service.raw), _select_same(progress, stored)
    size, weight = same.size if same else None, progress.weight
    is_rejected = progress.phase == "RolledBack"
    is_wanted = plan is None or plan.steps[-1].weight > 0 or progress.is_accepted
    if plan and size and size.is_stable_stopped:  # there is no split
        weight = FULL_PERCENT if is_wanted and not (progress.held or is_rejected) else 0
    is_sized = not progress.is_complete or (stored and stored.size)
    room = quotas.find_room(scope, pod) if is_sized else None
    return RolloutCapacity(
        *pools,
        weight,
        served=same.share if same else 0,
        is_open=not is_rejected,
        is_wanted=is_wanted,
        settled=size.settled_share if size and not size.leaving else None,
        is_gradual=progress.is_gradual or not is_rejected,
        max_surge=plan.max_surge if plan else None,
        may_stop_stable=outage_consent.may_stop_stable(scope, progress.canary),
        may_stop_canary=outage_consent.may_stop_canary(scope, progress.canary),
        room=room.pods if room else None,
        can_scale=can_scale(scope),
    )


def promote(split: RolloutCapacity, serving: Pool, former: Pool) -> RolloutCapacity:
    """Return the split after a success, in which the former canary is the stable version."""
    promoted = replace(split, stable=serving, canary=former, is_promoted=True)
    return replace(promoted, weight=0, served=0, settled=None, is_open=False)


def _select_same(progress: Progress, stored: Progress | None) -> Progress | None:
    return stored if stored and stored.has_same_model(progress) else None


def decide(
    scope: ServiceScope, split: RolloutCapacity, progress: Progress, stored: Progress | None
) -> Sizing:
    """Return the sizes and the share, and reconcile again when they are due to change."""
    if scope.now is None:
        return Sizing(progress.weight)
    size = stored.size if stored else None
    same = _select_same(progress, stored)
    if size and split.is_open and not split.served and (size.leaving or not same):
        size = _pass_on(size, scope.now)
    result = sizing.decide(split, size, scope.now)
    if scope.reader.snapshot.is_live:
        if result.due and result.due > scope.now:
            scope.reader.requeue_after((result.due - scope.now).total_seconds())
        return result
    # A preview shows the end of a change, but keeps the limit that the controller has set.
    if same is None or same.weight != progress.weight:
        return Sizing(progress.weight)
    if not (same.size and result.size) or not (split.is_open or same.size.basis):
        is_short = split.is_open and result.size and result.size.ready < result.size.wanted
        return Sizing(progress.weight, result.size if is_short and not scope.is_fresh else None)
    is_limited = same.wait == Reason.PODS or same.size.is_stable_stopped
    return replace(result, share=same.share if is_limited else progress.weight, is_stop_due=False)


def _pass_on(size: Size, now: datetime) -> Size:
    """Return the size for a new rollout, which has its own exchange unless one is being undone."""
    if size.is_stable_stopped:
        return last_pod.restart_stable(size, now)
    if size.is_stable_restarting or size.leaving:
        return size
    return Size(size.needed, size.measured, outage_since=size.outage_since)


def apply_share(progress: Progress, result: Sizing) -> Progress:
    """Return the progress to route. An only pod has all traffic, but that is no approval."""
    routed = replace(progress, weight=result.share)
    is_unapproved = routed.is_complete and not progress.is_complete
    return replace(routed, phase="Progressing") if is_unapproved else routed


def add_size(
    scope: ServiceScope, state: RolloutState, progress: Progress, result: Sizing
) -> RolloutState:
    """Add the sizes, their wait and the step's own weight to the state.

    The state was observed at the share that the pods can carry, which may be lower.
    """
    edits = outage_consent.record(scope, progress, result)
    sized = replace(state.progress, weight=progress.weight, size=result.size, edits=edits)
    is_reverted = outage_consent.is_reverted(scope, progress, result)
    sized = replace(sized, is_reverted=is_reverted)
    if progress.stage == "AwaitingApproval":
        sized = replace(sized, phase=progress.phase)
    state = replace(state, progress=sized, has_shortage=result.has_shortage, stall=result.stall)
    if result.size and result.size.needed == 1 and has_no_spare(scope) and result.size.wanted:
        return _add_last_pod(state, result)
    if result.wait and result.wait.reason in (Reason.DRAINING, Reason.STABLE, Reason.CONFIGURATION):
        return state.block(result.wait)
    if result.wait and (state.wait is None or state.wait.reason == Reason.GATEWAY):
        return replace(state, wait=result.wait)
    has_started = result.size and result.size.ready
    if result.wait and state.wait and state.wait.reason == Reason.STARTING and has_started:
        return replace(state, wait=Wait(Reason.STARTING, result.wait.subject))  # it has the cause
    return state


def _add_last_pod(state: RolloutState, result: Sizing) -> RolloutState:
    """Adjust the state for the exchange of a service's only pod.

    A version that the rollout has stopped is not down, and no wait for its pods applies.
    """
    progress, size = state.progress, result.size
    if size and (size.is_stable_stopped or size.is_stable_restarting):
        state = replace(state, is_stable_down=False)
    needs_stable = not progress.is_accepted and (state.plan.compare or state.plan.gates)
    if result.is_stop_due and not (result.wait and needs_stable):
        held = rollouts.hold(progress) if progress.phase == "Progressing" else progress
        return replace(
            state, progress=held, wait=None, is_blocked=False, is_updated=True, is_stop_due=True
        )
    return state.block(result.wait) if result.wait else state
