"""Observe the pods of the predictor's and the canary's Deployments, and size them."""

from __future__ import annotations

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve.rollout_sizes import Scale
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import uid_of
from ingressctl.core.kinds import POD
from ingressctl.core.status import conditions, workload_progress
from ingressctl.rollouts.pools import Pool
from ingressctl.rollouts.sizing import Sizing
from ingressctl.sources.kserve.common.autoscaling import CLASS_ANNOTATION
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.pods import pod_health
from ingressctl.sources.kserve.rollouts import pod_pools


def decide(scope: ServiceScope, progress: Progress, stored: Progress | None) -> Sizing:
    """Size a canary and the predictor in Standard mode. The canary may have left the spec."""
    service = scope.service
    canary = next(
        (item for item in service.canaries if item.predictor.name == progress.canary), None
    )
    canary = None if progress.is_idle else canary
    name = service.canary_name(canary) if canary else ""
    if not (scope.reader.snapshot.is_live or uid_of(scope.get_deployment(name)) or not canary):
        return Sizing(progress.weight)  # a preview shows the end of a start
    is_scaled = can_scale(scope)
    stable, bounds = (
        _read_deployment(scope, service.object_name("predictor")),
        service.spec.predictor,
    )
    minimum = 1 if bounds.minReplicas is None else bounds.minReplicas
    if is_scaled:
        stable = replace(stable, minimum=minimum, maximum=max(bounds.maxReplicas or 0, minimum, 1))
    pool = _read_deployment(scope, name) if canary else Pool()
    pool, own = replace(pool, floor=pool.desired), (canary and canary.predictor.minReplicas) or 0
    split = pod_pools.build_split(scope, replace(stable, floor=minimum), pool, progress, stored)
    split = replace(split, can_scale=is_scaled, has_canary_autoscaler=False)
    if canary is None:
        split = replace(split, weight=0, served=0, is_open=False)
    result = pod_pools.decide(scope, split, progress, stored)
    if canary and progress.is_complete:
        # A canary has no autoscaler, so it keeps the measured size until it is promoted.
        # The record of an exchange stays too, because the promotion must not need room either.
        is_kept = result.size and (result.size.measured or result.size.exchange_at)
        size = result.size if is_kept else None
        scale = Scale(max(size.needed, own)) if size and is_scaled else None
        return Sizing(progress.weight, size, canary=scale)
    is_making_room = split.is_returning or (result.size and result.size.exchange_at)
    if result.canary and result.canary.pods < own and not (is_making_room or split.max_surge):
        result = replace(result, canary=Scale(own))
    if result.size and result.size.release_at and stored and _is_handing_over(scope, stored.canary):
        size = replace(result.size, release_at=None, wanted=result.size.needed)
        return replace(result, size=size)  # the predictor has yet to get the load
    return result


def can_scale(scope: ServiceScope) -> bool:
    """Return whether ingressctl sets the sizes of the service's Deployments."""
    is_external = scope.service.annotations.get(CLASS_ANNOTATION) == "external"
    return "workloads" in scope.reader.settings.write and not is_external


def apply(scope: ServiceScope, canary: str, sizing: Sizing) -> None:
    """Put the sizes into the draft, from which the Deployments' autoscalers are built."""
    scope.draft.stable_scale = sizing.stable
    scope.draft.canary_scales = {canary: sizing.canary} if sizing.canary else {}


def _read_deployment(scope: ServiceScope, name: str) -> Pool:
    deployment = scope.get_deployment(name)
    pods = scope.reader.list(POD, scope.service.namespace, {"app": f"isvc.{name}"})
    refusal = conditions.get_condition(get_mapping(deployment, "status"), "ReplicaFailure")
    ready, desired = workload_progress.count_pods(deployment), get_mapping(deployment, "spec")
    health = pod_health.observe(pods)
    if pods:  # a command may not have read them
        ready = min(ready, len(health.ready))
    return Pool(
        ready=ready,
        placed=max(pod_health.count_placed(pods), ready),
        desired=desired.get(
            "replicas", workload_progress.count_pods(deployment, "updatedReplicas")
        ),
        shortage=pod_health.find_shortage(health, refusal.get("message") or ""),
    )


def _is_handing_over(scope: ServiceScope, name: str) -> bool:
    """Return whether a promoted canary still serves while the predictor loads its model."""
    specified = {canary.predictor.name: canary.trafficPercent for canary in scope.service.canaries}
    return any(
        item.get("name") == name
        and item.get("ready")
        and (item.get("trafficPercent") or 0) > specified.get(name, 0)
        for item in list_items(scope.service.status, "canaryStatuses")
    )
