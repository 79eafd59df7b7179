"""Observe the pods of the predictor's and the canary's Deployments, and size them."""

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve.inferenceservices import Canary
from ingressctl.api.kserve.rollout_sizes import STOPPED, Handover, Scale, Size
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, labels_of, uid_of
from ingressctl.core.kinds import POD, SCALED_OBJECT
from ingressctl.core.status import workload_progress
from ingressctl.rollouts import room
from ingressctl.rollouts.pools import Pool, RolloutCapacity, Sizing, count_part
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads import canaries
from ingressctl.sources.kserve.inferenceservice.workloads.callers import split_bypass
from ingressctl.sources.kserve.inferenceservice.workloads.canary_changes import promotions
from ingressctl.sources.kserve.pods import names, pod_health
from ingressctl.sources.kserve.rollouts import pod_pools


def decide(scope: ServiceScope, progress: Progress, stored: Progress | None) -> Sizing:
    """Size a canary and the predictor in Standard mode. The canary may have left the spec."""
    canary = None if progress.is_idle else _find_canary(scope, progress.canary)
    name = scope.service.canary_name(canary) if canary else ""
    if canary and not (scope.reader.snapshot.is_live or uid_of(scope.get_deployment(name))):
        idle = Scale(1) if progress.is_complete else None
        return Sizing(progress.weight, stable=idle)  # a preview shows the end of a start
    split = build_split(
        scope, read_deployment(scope, name) if name else Pool(), progress, stored, name
    )
    if canary and progress.is_complete:
        return _size_succeeded(scope, split, progress, stored)
    if canary is None:
        split = replace(split, weight=0, served=0, settled=None, is_open=False)
    if stored and is_handing_over(scope, stored):
        return _size_handover(scope, split, progress, stored)
    result = pod_pools.decide(scope, split, progress, stored)
    own = (canary and canary.predictor.minReplicas) or 0
    is_making_room = split.is_returning or (result.size and result.size.exchange_at)
    is_free = not (is_making_room or split.max_surge or result.canary == STOPPED)
    if result.canary and result.canary.pods < own and is_free:
        return replace(result, canary=Scale(own))
    return result


def _size_handover(
    scope: ServiceScope, split: RolloutCapacity, progress: Progress, stored: Progress
) -> Sizing:
    """Size the predictor for a promotion, and request all its pods at once.

    The time until the autoscaler takes over starts only once the predictor has the traffic.
    """
    name = scope.service.build_predictor_name(stored.canary)
    pods = max(read_deployment(scope, name).desired, stored.size.needed if stored.size else 1)
    size = Size(pods, measured=pods if pods > split.stable.minimum else 0)
    split = replace(split, max_surge=None)
    result = pod_pools.decide(scope, split, progress, replace(stored, size=size))
    result = replace(result, size=result.size and replace(result.size, release_at=None))
    if shortage := split.stable.shortage:
        subject = f"the predictor to get pods for the promoted model: {shortage}"
        return replace(result, wait=Wait(Reason.STABLE, subject))
    return result


def _size_succeeded(
    scope: ServiceScope, split: RolloutCapacity, progress: Progress, stored: Progress | None
) -> Sizing:
    """Let a canary with all traffic follow the predictor's bounds until it is promoted.

    Its size stays on record, and so does an exchange, because the promotion needs both.
    """
    predictor, canary = split.stable, split.canary
    promoted = pod_pools.promote(split, canary, predictor)
    result = pod_pools.decide(scope, promoted, progress, stored)
    before = stored.size if stored and stored.size else Size(0)
    needed = max(result.size.needed if result.size else canary.desired, canary.minimum, 1)
    size = result.size or Size(needed, release_at=before.release_at, basis=before.basis)
    size = replace(
        size,
        measured=needed if needed > canary.minimum else 0,
        missing=max(needed - predictor.ready, 0),
        exchange_at=before.exchange_at,
        exchange=before.exchange,
        handover=Handover(0) if split.has_no_spare and needed == 1 else None,
    )
    is_kept = size.measured or size.exchange_at or split.has_no_spare
    if not split.can_scale:
        return Sizing(progress.weight)
    is_bypassed = not split.has_no_spare and split_bypass.is_bypassed(scope.service, scope.reader)
    is_idle = room.must_stop(promoted) and not is_bypassed
    stable = STOPPED if is_idle else Scale(min(predictor.minimum, 1))
    return Sizing(progress.weight, size if is_kept else None, stable, result.stable)


def apply(scope: ServiceScope, progress: Progress, sizing: Sizing) -> None:
    """Put the sizes into the draft, from which the Deployments' autoscalers are built."""
    if not pod_pools.can_scale(scope):
        return
    scale_predictor(scope, sizing.stable)
    if not progress.is_idle and _find_canary(scope, progress.canary):
        scale = sizing.canary
        if progress.stage == "RolledBack" and scale != STOPPED:
            scale = Scale(max(scale.pods if scale else 1, 1), is_capped=True)
        scale_canary(scope, progress.canary, scale, progress.weight, sizing.share)
    elif sizing.canary == STOPPED and sizing.size and sizing.size.is_stable_restarting:
        aborted = _find_canary(scope, progress.canary)
        if aborted and not aborted.trafficPercent:  # it has the pod that the predictor needs
            scope.draft.canary_scales = {progress.canary: STOPPED}


def scale_predictor(scope: ServiceScope, scale: Scale | None) -> None:
    """Give the predictor a size. None leaves it to the owner's bounds."""
    scope.draft.stable_scale = scale and canaries.add_maximum(scale, scope.service)


def scale_canary(
    scope: ServiceScope, name: str, scale: Scale | None, weight: int, share: int
) -> None:
    """Give a canary a size. None stands for its weight's part of the owner's minimum."""
    if scale is None:
        canary, (minimum, _) = _find_canary(scope, name), canaries.read_bounds(scope.service)
        scale = Scale(
            max(count_part(minimum, weight), (canary and canary.predictor.minReplicas) or 1)
        )
    completed = canaries.complete_scale(scale, scope.service, share)
    scope.draft.canary_scales = {**scope.draft.canary_scales, name: completed}


def count_fixed_pods(scope: ServiceScope, progress: Progress) -> int:
    """Return the size of a canary with traffic that KServe keeps below the predictor's maximum."""
    canary = _find_canary(scope, progress.canary)
    if not (canary and scope.is_following_kserve and progress.weight):
        return 0
    pods = read_deployment(scope, scope.service.canary_name(canary)).desired
    return pods if pods < canaries.read_bounds(scope.service)[1] else 0


def _find_canary(scope: ServiceScope, name: str) -> Canary | None:
    return next((item for item in scope.service.canaries if item.predictor.name == name), None)


def build_split(
    scope: ServiceScope, canary: Pool, progress: Progress, stored: Progress | None, *names: str
) -> RolloutCapacity:
    """Return the predictor beside the pods of the canaries whose Deployments have these names."""
    predictor = scope.service.object_name("predictor")
    minimum, maximum = canaries.read_bounds(scope.service)
    stable = replace(read_deployment(scope, predictor), floor=minimum)
    if pod_pools.can_scale(scope):
        stable = replace(stable, minimum=minimum, maximum=maximum)
        canary = replace(canary, minimum=minimum, maximum=maximum)
    share = stored.share if stored else 0
    is_fixed = not pod_pools.can_scale(scope) or canaries.is_fixed(scope.service, share)
    canary = replace(canary, is_fixed=is_fixed)
    pod = get_mapping(scope.get_deployment(predictor), "spec", "template", "spec")
    return replace(
        pod_pools.build_split(scope, (stable, canary), pod, progress, stored),
        is_promoting=progress.is_accepted and not progress.is_complete,
        retired=_count_retired(scope, (predictor, *names)) if stored and stored.size else 0,
        follows_share=canaries.list_metrics(scope.service) <= {"cpu", "PodMetric"},
    )


def _count_retired(scope: ServiceScope, current: tuple[str, ...]) -> int:
    """Count the pods of the canaries that have left the spec."""
    service = scope.service
    kept = {f"isvc.{name}" for name in (*current, *map(service.canary_name, service.canaries))}

    def is_retired(pod: Raw) -> bool:
        app = labels_of(pod).get("app", "")
        return app.endswith("-predictor") and app not in kept

    pods = scope.reader.list(POD, service.namespace, {names.SERVICE_LABEL: service.name})
    return pod_health.count_room(filter(is_retired, pods), scope.reader, scope.now)[0]


def read_deployment(scope: ServiceScope, name: str) -> Pool:
    """Return the pods of a Deployment."""
    deployment = scope.get_deployment(name)
    pods = scope.reader.list(POD, scope.service.namespace, {"app": f"isvc.{name}"})
    ready, desired = workload_progress.count_pods(deployment), get_mapping(deployment, "spec")
    health = pod_health.add_stall(pod_health.observe(pods), pods, scope.reader, scope.now)
    if pods:  # a command may not have read them
        ready = min(ready, len(health.ready))
    placed, overdue = pod_health.count_room(pods, scope.reader, scope.now)
    has_keda = scope.reader.exists(scope.build_ref(SCALED_OBJECT, name))  # it scales to zero too
    return Pool(
        ready=ready,
        placed=max(placed, ready),
        desired=desired.get("replicas", _count_requested(deployment)),
        shortage=pod_health.find_deployment_shortage(health, get_mapping(deployment, "status")),
        terminating=overdue,
        failure=pod_health.find_start_failure(pods),
        is_stopped=desired.get("replicas") == 0 and not has_keda,
    )


def _count_requested(deployment: Raw) -> int:
    """Count the pods of the current template, including those that a quota has refused."""
    unavailable = workload_progress.count_pods(deployment, "unavailableReplicas")
    total = workload_progress.count_pods(deployment) + unavailable
    requested = total - workload_progress.count_old_pods(deployment)
    return max(requested, workload_progress.count_pods(deployment, "updatedReplicas"))


def is_handing_over(scope: ServiceScope, stored: Progress) -> bool:
    """Return whether a promoted canary still serves while the predictor loads its model."""
    if stored.share and not stored.is_complete:
        return False
    if stored.size and (stored.size.is_stable_stopped or stored.size.is_stable_restarting):
        return False  # the canary's pod must go first
    deployment = scope.get_deployment(scope.service.build_predictor_name(stored.canary))
    template = get_mapping(deployment, "spec", "template")
    if not promotions.has_model(template, scope.get_component_spec("predictor")):
        return False  # the old pods of a replaced canary can have traffic too
    specified = {canary.predictor.name: canary.trafficPercent for canary in scope.service.canaries}
    return any(
        item.get("name") == stored.canary
        and item.get("ready")
        and (item.get("trafficPercent") or 0) > specified.get(stored.canary, 0)
        for item in list_items(scope.service.status, "canaryStatuses")
    )
