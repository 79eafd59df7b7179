"""Build a component's KEDA ScaledObject."""

from typing import Any

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import SCALED_OBJECT
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import autoscaling, configuration
from ingressctl.sources.kserve.inferenceservice.workload import Workload

WINDOW = "stabilizationWindowSeconds"

Trigger = dict[str, Any]


def build_scaled_object(workload: Workload, *, reader: Reader) -> Raw:
    """Return the ScaledObject for a component that has metrics. Raises ConfigError."""
    max_replicas = workload.raw.get("maxReplicas")
    min_replicas, max_replicas = autoscaling.resolve_replica_bounds(
        workload.replicas, max_replicas, lowest=0
    )
    spec: dict[str, Any] = {
        "scaleTargetRef": {"name": workload.name},
        "minReplicaCount": min_replicas,
        "maxReplicaCount": max_replicas,
        "triggers": [_build_trigger(metric, workload, reader) for metric in workload.metrics],
    }
    behavior = _build_behavior(workload.scaling_behavior, reader)
    if behavior:
        hpa = {"behavior": behavior}
        spec["advanced"] = {"horizontalPodAutoscalerConfig": hpa, "scalingModifiers": {}}
    kind = SCALED_OBJECT[1]
    return {
        **workload.build_autoscaler_skeleton(autoscaling.SCALED_OBJECT_VERSION, kind),
        "spec": spec,
    }


def _build_behavior(spec: Raw, reader: Reader) -> dict[str, Any]:
    """Merge the component's behavior over the configured stabilization windows.

    KServe copies only the windows. A compatibility switch copies the other fields too.
    """
    config = configuration.load_autoscaler(reader)
    windows = {
        "scaleUp": config.scaleUpStabilizationWindowSeconds,
        "scaleDown": config.scaleDownStabilizationWindowSeconds,
    }
    behavior = {}
    for direction, window in windows.items():
        own = spec.get(direction) or {}
        overrides = (
            own
            if reader.is_enabled(Switch.COPY_SCALING_BEHAVIOR)
            else {key: own[key] for key in own if key == WINDOW}
        )
        behavior[direction] = {**({} if window is None else {WINDOW: window}), **overrides}
    return {direction: rules for direction, rules in behavior.items() if rules}


def _build_trigger(metric: Raw, workload: Workload, reader: Reader) -> Trigger:
    source = metric.get("external") or metric.get("podmetric")
    if not source:
        return _build_resource_trigger(metric.get("resource") or {})
    target = get_mapping(source, "target")
    kind = get_text(target, "type") if reader.is_enabled(Switch.KEDA_TARGET_TYPE) else ""
    value, average = get_text(target, "value"), get_text(target, "averageValue")
    threshold = (average or value) if kind == "AverageValue" else (value or average)
    if metric.get("external"):
        trigger = _build_external_trigger(source, threshold)
    else:
        trigger = _build_pod_metric_trigger(source, threshold, workload, reader)
    return {**trigger, "metricType": kind} if kind in ("Value", "AverageValue") else trigger


def _build_resource_trigger(resource: Raw) -> Trigger:
    target = resource.get("target") or {}
    kind = target.get("type") or "Utilization"
    value = target.get("averageUtilization" if kind == "Utilization" else "averageValue")
    return {
        "type": resource.get("name"),
        "metricType": kind,
        "metadata": {"value": str(autoscaling.DEFAULT_TARGET if value is None else value)},
    }


def _build_external_trigger(external: Raw, threshold: str) -> Trigger:
    """Return a trigger that queries an external metrics server."""
    metric = external.get("metric") or {}
    access = external.get("authenticationRef") or {}
    fields = {
        "serverAddress": metric.get("serverAddress"),
        "query": metric.get("query"),
        "threshold": threshold,
        "namespace": metric.get("namespace") if metric.get("backend") == "prometheus" else None,
        "authModes": access.get("authModes"),
    }
    trigger: Trigger = {"type": metric.get("backend"), "metadata": _stringify_set_fields(fields)}
    if access.get("authenticationRef"):
        trigger["authenticationRef"] = access["authenticationRef"]
    return trigger


def _build_pod_metric_trigger(
    spec: Raw, threshold: str, workload: Workload, reader: Reader
) -> Trigger:
    """Return a trigger for a pod metric gathered by an OpenTelemetry collector."""
    metric = spec.get("metric") or {}
    selector = f'namespace="{workload.service.namespace}", deployment="{workload.name}"'
    fields = {
        "metricQuery": f"sum({metric.get('query')}{{{selector}}})",
        "targetValue": threshold,
        "scalerAddress": metric.get("serverAddress")
        or configuration.load_metric_scaler_endpoint(reader),
        "operationOverTime": metric.get("operationOverTime"),
    }
    return {"type": "external", "metadata": _stringify_set_fields(fields)}


def _stringify_set_fields(fields: Raw) -> dict[str, str]:
    return {key: str(value) for key, value in fields.items() if value not in (None, "")}
