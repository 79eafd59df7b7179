"""Observe the pods of the stable revision and the canary's, and apply `sizing` to them."""

from __future__ import annotations

from contextlib import suppress
from datetime import timedelta

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative import autoscaler_config, keys
from ingressctl.api.knative.autoscaler_config import AutoscalerConfig
from ingressctl.api.knative.autoscaling import Annotations
from ingressctl.api.kserve.configmaps import ConfigError
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, annotations_of, labels_of, uid_of
from ingressctl.core.kinds import CONFIG_MAP, POD
from ingressctl.rollouts.sizing import Pool, Sizing
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import pod_pools
from ingressctl.sources.kserve.rollouts.knative import revision_upkeep
from ingressctl.sources.kserve.rollouts.knative.revision_state import Revision, count_placed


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
    split = pod_pools.build_split(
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
    result = pod_pools.decide(scope, split, progress, stored)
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


def _load_config(scope: ServiceScope) -> AutoscalerConfig:
    """Knative's webhook refuses an invalid ConfigMap, so its defaults are only a fallback."""
    namespace = scope.reader.settings.knative_namespace
    stored = scope.reader.get(Ref(*CONFIG_MAP, namespace, autoscaler_config.NAME))
    with suppress(ConfigError):
        return autoscaler_config.parse(get_mapping(stored, "data"))
    return AutoscalerConfig()
