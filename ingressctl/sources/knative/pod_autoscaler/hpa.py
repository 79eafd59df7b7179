"""Reconcile a PodAutoscaler of the HPA class, which delegates to a HorizontalPodAutoscaler."""

import math
from typing import Any

from ingressctl.api.formats import quantities
from ingressctl.api.refs import Raw, annotations_of, labels_of
from ingressctl.api.switches import Switch
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.pod_autoscaler.state import (
    ACTIVE,
    INITIALIZED,
    SKS_READY,
    AutoscalerReconciliation,
)

_UNLIMITED = 2**31 - 1


def reconcile(state: AutoscalerReconciliation) -> None:
    """Declare the HorizontalPodAutoscaler and report its sizes. Pods always serve directly."""
    observed = (state.get_child(resources.HPA, state.name) or {}).get("status") or {}
    sks = state.get_child(resources.SERVERLESS_SERVICE, state.name) or {}
    labels, annotations = labels_of(state.obj), annotations_of(state.obj)
    state.add_child(resources.HPA, state.name, labels, annotations, spec=_build_spec(state))
    state.add_serverless_service("Serve")
    state.copy_services(sks, "SKS Services are not ready yet")
    desired, actual = observed.get("desiredReplicas") or 0, observed.get("currentReplicas") or 0
    if state.is_assumed_ready and actual < max(1, state.ready_threshold):
        desired = actual = max(1, state.ready_threshold)
    if state.conditions.is_true(SKS_READY) and actual >= state.ready_threshold:
        state.conditions.set(INITIALIZED, "True")
    state.conditions.set(ACTIVE, "True")
    state.status |= {"desiredScale": desired, "actualScale": actual}


def _build_spec(state: AutoscalerReconciliation) -> Raw:
    spec: dict[str, Any] = {
        "scaleTargetRef": {key: state.target.get(key) for key in ("apiVersion", "kind", "name")},
        "maxReplicas": state.scaling.max_scale or _UNLIMITED,
    }
    if state.scaling.lower_bound > 0:
        spec["minReplicas"] = state.scaling.lower_bound
    if target := state.annotations.get_float("target", 0):
        spec["metrics"] = [_build_metric(state, target)]
    if window := int(state.annotations.get_seconds("window", 0)):
        rules = {"stabilizationWindowSeconds": window}
        spec["behavior"] = {"scaleUp": rules, "scaleDown": rules}
    return spec


def _build_metric(state: AutoscalerReconciliation, target: float) -> Raw:
    name = state.annotations.get("metric") or "cpu"
    if name == "cpu":
        utilization = {"type": "Utilization", "averageUtilization": math.ceil(target)}
        return {"type": "Resource", "resource": {"name": name, "target": utilization}}
    amount = target if state.reader.is_enabled(Switch.HPA_FRACTIONAL_TARGET) else int(target)
    text = f"{math.ceil(amount * 1024)}Ki" if name == "memory" else f"{round(amount * 1000)}m"
    value = {"type": "AverageValue", "averageValue": quantities.canonicalize(text)}
    if name == "memory":
        return {"type": "Resource", "resource": {"name": name, "target": value}}
    return {"type": "Pods", "pods": {"metric": {"name": name}, "target": value}}
