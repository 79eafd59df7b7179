"""Build a component's HPA or KEDA ScaledObject in Standard mode.

Autoscaler class "none" uses a fixed replica count, and "external" leaves scaling to another
controller.
"""

from collections.abc import Iterator

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import HPA, SCALED_OBJECT
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import autoscaling
from ingressctl.sources.kserve.common.autoscaling import CLASS_ANNOTATION, Metric
from ingressctl.sources.kserve.inferenceservice.workload import Workload
from ingressctl.sources.kserve.inferenceservice.workloads.builders import scaled_objects


def build_autoscaler(workload: Workload, *, reader: Reader) -> tuple[Ref, Raw] | None:
    """Return the component's autoscaler, or None. Raises ConfigError."""
    autoscaler_class = workload.annotations.get(CLASS_ANNOTATION, "hpa")
    if autoscaler_class == "hpa":
        return workload.build_ref(*HPA), _build_hpa(workload, reader)
    if autoscaler_class == "keda" and not is_keda_without_metrics(workload):
        return workload.build_ref(*SCALED_OBJECT), scaled_objects.build_scaled_object(
            workload, reader=reader
        )
    return None


def has_fixed_replicas(workload: Workload) -> bool:
    """Return whether the autoscaler class is "none", so spec.replicas must be set."""
    return workload.annotations.get(CLASS_ANNOTATION) == "none"


def mark_fixed_replicas(workload: Workload, reader: Reader, *, is_canary: bool) -> Workload:
    """Give the class "none" to a KEDA workload without autoScaling, where KServe does or did.

    The class is in the pod template. ingressctl adds no such mark itself, because its canaries
    gain and lose the predictor's autoScaling while their pods run.
    """
    if workload.annotations.get(CLASS_ANNOTATION) != "keda":
        return workload
    is_unscaled = workload.raw.get("autoScaling") is None
    if workload.pod_format.marks_fixed_replicas:
        is_marked = is_unscaled or is_canary
    else:
        stored = annotations_of(workload.get_stored_template(reader, standard=True))
        may_scale = is_canary and reader.is_enabled(Switch.GRADUAL_STABLE_SCALE_DOWN)
        is_marked = is_unscaled and not may_scale and stored.get(CLASS_ANNOTATION) == "none"
    if not is_marked:
        return workload
    return replace(workload, annotations={**workload.annotations, CLASS_ANNOTATION: "none"})


def is_keda_without_metrics(workload: Workload) -> bool:
    """Return whether the component selects KEDA but defines no metrics."""
    return workload.annotations.get(CLASS_ANNOTATION) == "keda" and not workload.metrics


def _build_hpa(workload: Workload, reader: Reader) -> Raw:
    raw = workload.raw
    if workload.metrics:
        metrics = [
            converted for metric in workload.metrics for converted in _convert_metric(metric)
        ]
    else:
        metrics = autoscaling.build_resource_metrics(raw.get("scaleMetric"), raw.get("scaleTarget"))
    spec = autoscaling.build_hpa_spec(
        workload.name,
        autoscaling.resolve_replica_bounds(workload.replicas, raw.get("maxReplicas")),
        metrics,
        behavior=workload.scaling_behavior
        if reader.is_enabled(Switch.COPY_SCALING_BEHAVIOR)
        else {},
    )
    return {**workload.build_autoscaler_skeleton(autoscaling.HPA_VERSION, HPA[1]), "spec": spec}


def _convert_metric(metric: Raw) -> Iterator[Metric]:
    """Convert a resource metric. KServe's HPAs ignore others and scale CPU by percentage."""
    resource = metric.get("resource") or {}
    name, target = resource.get("name"), resource.get("target") or {}
    if name == "memory" and target.get("type") == "AverageValue":
        value = {"type": "AverageValue", "averageValue": target.get("averageValue")}
        yield {"type": "Resource", "resource": {"name": name, "target": value}}
    elif name:
        yield from autoscaling.build_resource_metrics(name, target.get("averageUtilization"))
