"""Derive the predictor spec and replica count of each entry in spec.canary.

A canary inherits the stable predictor's spec, overridden by its own non-empty fields.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ingressctl.api.formats.mappings import omit_keys
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import Canary, InferenceService
from ingressctl.api.refs import Raw, Ref
from ingressctl.api.switches import Switch
from ingressctl.core import control_annotations
from ingressctl.core.kinds import POD
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.inferenceservice.errors import ModelError
from ingressctl.sources.kserve.inferenceservice.podspec import (
    predictor_pod,
    runtime_selection,
)
from ingressctl.sources.kserve.inferenceservice.podspec.predictor_pod import ResolvedPredictor
from ingressctl.sources.kserve.inferenceservice.workloads import split_bypass
from ingressctl.sources.kserve.pods import strategic_merge

AUTOSCALING_FIELDS = ("scaleTarget", "scaleMetric", "scaleMetricType", "autoScaling")
NOT_INHERITED = frozenset(
    ("name", "minReplicas", "maxReplicas", *AUTOSCALING_FIELDS, "deploymentStrategy")
)
AGENT_FIELDS = ("logger", "batcher")


def select_runtime(
    raw: Raw, stable: ResolvedPredictor, service: InferenceService, *, reader: Reader
) -> ResolvedPredictor:
    """Return the canary's merged predictor and its runtime. Raises ComponentError."""
    overrides = (
        predictor_pod.normalize(raw) if reader.is_enabled(Switch.DEFAULT_CANARY_MODEL) else raw
    )
    may_reselect = reader.is_enabled(Switch.SELECT_CANARY_RUNTIME)
    if stable.effects is None or stable.choice is None:
        base = stable.written
    elif may_reselect and not _can_inherit_runtime(overrides, stable, reader):
        base = {**stable.written, "model": omit_keys(stable.written["model"], "runtime")}
    else:
        base = {**stable.written, "model": _pin_stable_model(stable, reader)}
    return predictor_pod.select_runtime(_inherit(base, overrides, reader), service, reader=reader)


def _inherit(base: Raw, overrides: Raw, reader: Reader) -> Raw:
    kept = omit_keys(base, *NOT_INHERITED)
    if POD in reader.settings.absent:  # without the pod webhook, no agent is injected
        kept = drop_agent(kept)
    if reader.is_enabled(Switch.MOUNT_CANARY_STORAGE_URIS):
        kept = _drop_replaced_models(kept, overrides)
    model = overrides.get("model")
    if model and kept.get("model") and reader.is_enabled(Switch.REPLACE_PROBE_HANDLER):
        kept["model"] = strategic_merge.drop_replaced_probe_handlers(kept["model"], model)
    if model and kept.get("model") and reader.is_enabled(Switch.SELECT_CANARY_RUNTIME):
        kept["model"] = strategic_merge.drop_replaced_storage(kept["model"], model)
    return strategic_merge.overlay(kept, overrides)


def drop_agent(predictor: Raw) -> dict[str, Any]:
    """Return the predictor without its logger and batcher."""
    return omit_keys(predictor, *AGENT_FIELDS)


def _drop_replaced_models(base: dict[str, Any], overrides: Raw) -> dict[str, Any]:
    """Let a canary's storageUri replace the stable's storageUris, and the other way round."""
    model = overrides.get("model") or {}
    if model.get("storageUri") or strategic_merge.has_storage_path(model):
        return omit_keys(base, "storageUris")
    if overrides.get("storageUris") and base.get("model"):
        return {**base, "model": omit_keys(base["model"], "storageUri")}
    return base


def _can_inherit_runtime(overrides: Raw, stable: ResolvedPredictor, reader: Reader) -> bool:
    """Return whether the canary names a runtime or is supported by the stable's runtime."""
    assert stable.choice is not None
    if (overrides.get("model") or {}).get("runtime"):
        return True
    try:
        runtime_selection.check(
            stable.choice.serves,
            predictor_pod.get_requirements(_inherit(stable.written, overrides, reader)),
        )
    except ModelError:
        return False
    return True


def _pin_stable_model(stable: ResolvedPredictor, reader: Reader) -> dict[str, Any]:
    """Return the stable model with its runtime and protocol set explicitly.

    KServe copies the model after applying server type defaults, so they are applied twice.
    """
    assert stable.effects is not None
    assert stable.choice is not None
    model = (
        stable.written["model"]
        if reader.is_enabled(Switch.DEFAULT_CANARY_ONCE)
        else stable.effects.model
    )
    return {
        **model,
        "runtime": stable.choice.named.ref.name,
        "protocolVersion": stable.effects.protocol,
    }


def compute_canary_replicas(canary: Canary, service: InferenceService, *, reader: Reader) -> int:
    """Return minReplicas, or else the canary's share of the stable's, rounded up.

    A compatibility switch raises a share of zero to one.
    """
    explicit = canary.predictor.minReplicas
    if explicit is not None:
        return explicit
    stable = service.spec.predictor.minReplicas
    share = -(-(1 if stable is None else stable) * canary.trafficPercent // 100)
    return max(share, 1) if reader.is_enabled(Switch.CANARY_MINIMUM_REPLICA) else share


def compute_stable_replicas(
    service: InferenceService, ready: Iterable[Canary], *, reader: Reader
) -> int | None:
    """Return minReplicas minus the ready canaries' replicas (at least 1), or None.

    Nothing is subtracted if traffic bypasses the split, or while a rollout can still send all
    traffic back at once. Raises ConfigError.
    """
    min_replicas = service.spec.predictor.minReplicas
    if min_replicas is None or _can_roll_back(service):
        return min_replicas
    canary_replicas = sum(_count_canary_replicas(canary, service, reader) for canary in ready)
    remaining = max(min_replicas - canary_replicas, 1) if canary_replicas else min_replicas
    if (
        remaining < min_replicas
        and reader.is_enabled(Switch.GRADUAL_STABLE_SCALE_DOWN)
        and split_bypass.is_bypassed(service, reader)
    ):
        return min_replicas
    return remaining


def _can_roll_back(service: InferenceService) -> bool:
    if rollouts.PLAN_ANNOTATION not in service.annotations:
        return False
    progress = rollouts.read_progress(service.raw)
    return progress is None or progress.is_open or progress.phase == "RolledBack"


def _count_canary_replicas(canary: Canary, service: InferenceService, reader: Reader) -> int:
    """Return the number of replicas that a canary takes from the stable predictor.

    With the compatibility switch on, only available replicas count. None do if the canary has no
    share of the traffic, or if another controller manages the weights.
    """
    desired = compute_canary_replicas(canary, service, reader=reader)
    if not reader.is_enabled(Switch.GRADUAL_STABLE_SCALE_DOWN):
        return desired
    if canary.trafficPercent == 0 or control_annotations.is_external(service.raw):
        return 0
    stored = reader.get(Ref("apps", "Deployment", service.namespace, service.canary_name(canary)))
    status = (stored or {}).get("status")
    if not status:
        return desired
    return min(desired, int(status.get("availableReplicas") or 0))
