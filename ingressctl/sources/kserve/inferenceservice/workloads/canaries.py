"""Derive the predictor spec and replica count of each entry in spec.canary.

A canary inherits the stable predictor's spec, overridden by its own non-empty fields.
"""

from collections.abc import Iterable
from typing import Any

from ingressctl.api.admission import canary_fields
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items, omit_keys
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import Canary, InferenceService
from ingressctl.api.kserve.rollout_sizes import STOPPED, Scale
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.kinds import POD
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import autoscaling
from ingressctl.sources.kserve.inferenceservice.errors import ModelError
from ingressctl.sources.kserve.inferenceservice.podspec import (
    predictor_pod,
    runtime_selection,
)
from ingressctl.sources.kserve.inferenceservice.podspec.predictor_pod import ResolvedPredictor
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
    return strategic_merge.overlay(kept, canary_fields.drop_empty_ports(overrides))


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


def is_sized(service: InferenceService, reader: Reader) -> bool:
    """Return whether the canaries scale as the predictor does, which keeps its own size."""
    is_managed = "workloads" in reader.settings.write and service.spec.predictor.workerSpec is None
    return is_managed and reader.is_enabled(Switch.GRADUAL_STABLE_SCALE_DOWN)


def select_scale(canary: Canary, service: InferenceService, *, reader: Reader) -> Scale:
    """Return the size of a canary that nothing else has sized."""
    scale = Scale(compute_canary_replicas(canary, service, reader=reader))
    if scale.pods and is_sized(service, reader):
        return complete_scale(scale, service, canary.trafficPercent)
    return scale


def complete_scale(scale: Scale, service: InferenceService, share: int) -> Scale:
    """Let a canary grow to the predictor's maximum, unless its size must be fixed."""
    if is_fixed(service, share) and scale != STOPPED:
        return Scale(max(scale.pods, 1), is_capped=True)
    return add_maximum(scale, service)


def add_maximum(scale: Scale, service: InferenceService) -> Scale:
    """Add the service's maximum to a size that has no cap.

    A component without `maxReplicas` would otherwise stay at the minimum that it is given.
    """
    return scale if scale.is_capped else Scale(max(scale.pods, 1), maximum=read_bounds(service)[1])


def read_bounds(service: InferenceService) -> tuple[int, int]:
    """Return the predictor's minimum and maximum."""
    predictor = service.spec.predictor
    return autoscaling.resolve_replica_bounds(predictor.minReplicas, predictor.maxReplicas)


def is_fixed(service: InferenceService, share: int) -> bool:
    """Return whether a canary gets a fixed size, because its only scaling metric is memory.

    Memory does not fall with the share, so the autoscaler would size the canary for all traffic.
    """
    return share < FULL_PERCENT and list_metrics(service) == {"memory"}


def list_metrics(service: InferenceService) -> set[str]:
    """Return the resource or the type of each metric on which the predictor scales."""
    predictor = get_mapping(service.raw, "spec", "predictor")
    metrics = list_items(predictor.get("autoScaling"), "metrics")
    found = {get_text(item, "resource", "name") or get_text(item, "type") for item in metrics}
    return found or {predictor.get("scaleMetric") or "cpu"}


def compute_stable_replicas(
    service: InferenceService, ready: Iterable[Canary], *, reader: Reader
) -> int | None:
    """Return minReplicas, or None. Like KServe, subtract the ready canaries' without the switch.

    Nothing is subtracted while a rollout can still send all traffic back at once.
    """
    min_replicas = service.spec.predictor.minReplicas
    keeps_size = reader.is_enabled(Switch.GRADUAL_STABLE_SCALE_DOWN) or _can_roll_back(service)
    if min_replicas is None or keeps_size:
        return min_replicas
    taken = sum(compute_canary_replicas(canary, service, reader=reader) for canary in ready)
    return max(min_replicas - taken, 1) if taken else min_replicas


def _can_roll_back(service: InferenceService) -> bool:
    if rollouts.PLAN_ANNOTATION not in service.annotations:
        return False
    progress = rollouts.read_progress(service.raw)
    return progress is None or progress.is_open or progress.phase == "RolledBack"
