"""Observe the pods of a rollout's two versions in either mode, and apply `sizing` to them."""

from __future__ import annotations

from contextlib import suppress
from datetime import timedelta

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.knative import autoscaler_config, keys
from ingressctl.api.knative.autoscaler_config import AutoscalerConfig
from ingressctl.api.knative.autoscaling import Annotations
from ingressctl.api.kserve.configmaps import ConfigError
from ingressctl.api.kserve.rollout_waits import Reason
from ingressctl.api.kserve.rollouts import Progress, RolloutState
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, annotations_of, labels_of, uid_of
from ingressctl.core.kinds import CONFIG_MAP, POD
from ingressctl.core.status import conditions, workload_progress
from ingressctl.sources.kserve.common.autoscaling import CLASS_ANNOTATION
from ingressctl.sources.kserve.inferenceservice.rollout import revision_upkeep, sizing
from ingressctl.sources.kserve.inferenceservice.rollout.revision_state import Revision, count_placed
from ingressctl.sources.kserve.inferenceservice.rollout.sizing import Pool, Sizing, Split
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.pods import pod_health


def size_deployments(scope: ServiceScope, progress: Progress, stored: Progress | None) -> Sizing:
    """Size a canary and the predictor in Standard mode. The canary may have left the spec."""
    service = scope.service
    canary = next(
        (item for item in service.canaries if item.predictor.name == progress.canary), None
    )
    canary = None if progress.is_idle else canary
    name = service.canary_name(canary) if canary else ""
    if not (scope.reader.snapshot.is_live or uid_of(scope.get_deployment(name)) or not canary):
        return Sizing(progress.weight)  # a preview shows the end of a start
    is_external = service.annotations.get(CLASS_ANNOTATION) == "external"
    can_scale = "workloads" in scope.reader.settings.write and not is_external
    stable, bounds = (
        _read_deployment(scope, service.object_name("predictor")),
        service.spec.predictor,
    )
    minimum = 1 if bounds.minReplicas is None else bounds.minReplicas
    if can_scale:
        stable = replace(stable, minimum=minimum, maximum=max(bounds.maxReplicas or 0, minimum, 1))
    pool = _read_deployment(scope, name) if canary else Pool()
    pool = replace(pool, minimum=(canary and canary.predictor.minReplicas) or 0, floor=pool.desired)
    split = _build_split(replace(stable, floor=minimum), pool, progress, stored)
    if canary is None:
        split = replace(split, weight=0, served=0, is_open=False)
    result = _decide(scope, replace(split, can_scale=can_scale), progress, stored)
    if canary and progress.is_complete:
        # A canary has no autoscaler, so it keeps the measured size until it is promoted.
        size = result.size if result.size and result.size.measured else None
        pods = max(size.needed, pool.minimum) if size and can_scale else None
        return Sizing(progress.weight, size, canary=pods)
    if result.size and result.size.release_at and stored and _is_handing_over(scope, stored.canary):
        size = replace(result.size, release_at=None, wanted=result.size.needed)
        return replace(result, size=size)  # the predictor has yet to get the load
    return result


def size_revisions(
    scope: ServiceScope,
    progress: Progress,
    stored: Progress | None,
    revisions: tuple[Revision, Revision],
    *,
    has_scaled_followers: bool = False,
) -> Sizing:
    """Size the stable revision and the canary's, which need not exist yet."""
    stable, canary = revisions
    is_promoted = progress.is_complete or canary.name == stable.name
    if is_promoted:
        stable = canary if canary.raw else stable
    if not (stable.raw and (scope.reader.snapshot.is_live or uid_of(canary.raw))):
        return Sizing(progress.weight)
    config = _load_config(scope)
    split = _build_split(
        read_revision(scope, stable), read_revision(scope, canary), progress, stored
    )
    if is_promoted:
        split = replace(split, canary=Pool(), weight=0, served=0, is_open=False)
    labels = {keys.SERVICE: labels_of(stable.raw).get(keys.SERVICE, "")}
    pods = scope.reader.list(POD, scope.service.namespace, labels) if split.is_open else ()
    names = (stable.name, canary.name)
    seconds = Annotations(annotations_of(stable.raw)).get_seconds("window", config.stable_window)
    split = replace(
        split,
        retired=count_placed(pod for pod in pods if labels_of(pod).get(keys.REVISION) not in names),
        has_scaled_followers=has_scaled_followers,
        window=timedelta(seconds=seconds),
    )
    result = _decide(scope, split, progress, stored)
    return replace(result, share=progress.weight) if is_promoted else result


def read_revision(scope: ServiceScope, revision: Revision) -> Pool:
    """Return the pods of a revision."""
    if not revision.raw:
        return Pool()
    config, own = _load_config(scope), Annotations(annotations_of(revision.raw))
    minimum = own.get_int("min-scale", config.min_scale)
    pods = scope.reader.list(POD, scope.service.namespace, {keys.REVISION: revision.name})
    status = get_mapping(revision.raw, "status")
    # A command may not have read the pods.
    ready = len(revision.pods.ready) if pods else int(status.get("actualReplicas") or 0)
    return Pool(
        ready=ready,
        placed=max(count_placed(pods), ready),
        desired=int(status.get("desiredReplicas") or 0),
        minimum=minimum,
        maximum=own.get_int("max-scale", config.max_scale),
        floor=max(minimum, revision_upkeep.get_minimum(scope, revision.name)),
        shortage=revision.shortage,
    )


def add_size(state: RolloutState, progress: Progress, result: Sizing) -> RolloutState:
    """Complete a state that was observed at the limited share with the step's own weight."""
    state = replace(
        state, progress=replace(state.progress, weight=progress.weight, size=result.size)
    )
    if result.wait and (state.wait is None or state.wait.reason == Reason.GATEWAY):
        return replace(state, wait=result.wait)
    return state


def _build_split(stable: Pool, canary: Pool, progress: Progress, stored: Progress | None) -> Split:
    served = stored.share if stored and stored.has_same_model(progress) else 0
    return Split(stable, canary, progress.weight, served, is_open=progress.phase != "RolledBack")


def _decide(
    scope: ServiceScope, split: Split, progress: Progress, stored: Progress | None
) -> Sizing:
    if scope.now is None:
        return Sizing(progress.weight)
    result = sizing.decide(split, stored.size if stored else None, scope.now)
    if scope.reader.snapshot.is_live:
        if result.due and result.due > scope.now:
            scope.reader.requeue_after((result.due - scope.now).total_seconds())
        return result
    # A preview shows the end of a change, but keeps the limit that the controller has set.
    if stored is None or not (stored.has_same_model(progress) and stored.weight == progress.weight):
        return Sizing(progress.weight)
    if result.size and result.size.release_at and not (stored.size and stored.size.release_at):
        return Sizing(progress.weight)
    is_limited = stored.wait == Reason.PODS
    return replace(result, share=stored.share if is_limited else progress.weight)


def _read_deployment(scope: ServiceScope, name: str) -> Pool:
    deployment = scope.get_deployment(name)
    pods = scope.reader.list(POD, scope.service.namespace, {"app": f"isvc.{name}"})
    refusal = conditions.get_condition(get_mapping(deployment, "status"), "ReplicaFailure")
    ready, desired = workload_progress.count_pods(deployment), get_mapping(deployment, "spec")
    return Pool(
        ready=ready,
        placed=max(count_placed(pods), ready),
        desired=desired.get(
            "replicas", workload_progress.count_pods(deployment, "updatedReplicas")
        ),
        shortage=pod_health.observe(pods).unschedulable or refusal.get("message") or "",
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


def _load_config(scope: ServiceScope) -> AutoscalerConfig:
    """Knative's webhook refuses an invalid ConfigMap, so its defaults are only a fallback."""
    namespace = scope.reader.settings.knative_namespace
    stored = scope.reader.get(Ref(*CONFIG_MAP, namespace, autoscaler_config.NAME))
    with suppress(ConfigError):
        return autoscaler_config.parse(get_mapping(stored, "data"))
    return AutoscalerConfig()
