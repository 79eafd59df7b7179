"""Build the router's HPA or KEDA ScaledObject in Standard mode."""

from typing import Any

from ingressctl.api.refs import Raw, Ref
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import HPA, SCALED_OBJECT
from ingressctl.core.results.outcome import ReconcileFailure
from ingressctl.sources.kserve.common import autoscaling
from ingressctl.sources.kserve.common.autoscaling import CLASS_ANNOTATION
from ingressctl.sources.kserve.inferencegraph.scope import GraphScope
from ingressctl.sources.kserve.inferencegraph.standard_workload import build_skeleton

CLASSES = ("hpa", "keda", "none", "external")


class UnknownAutoscalerClassError(ValueError):
    """The autoscalerClass annotation has an unknown value."""


def build_autoscaler(scope: GraphScope) -> tuple[Ref, Raw] | None:
    """Return the desired autoscaler, or None. Raises UnknownAutoscalerClassError.

    In KServe-compatible mode, an existing HPA keeps being updated even after the class changes.
    """
    autoscaler_class = scope.autoscaler_class
    if autoscaler_class not in CLASSES:
        raise UnknownAutoscalerClassError(f"unknown autoscaler class type: {autoscaler_class}")
    if autoscaler_class == "keda":
        if check_triggers(scope):
            return None
        return scope.build_ref(SCALED_OBJECT), _build_scaled_object(scope)
    if autoscaler_class == "hpa" or should_keep_hpa(scope):
        return scope.build_ref(HPA), _build_hpa(scope)
    return None


def check_triggers(scope: GraphScope) -> tuple[ReconcileFailure, ...]:
    """Return the API server's error for a ScaledObject that would have no triggers."""
    if scope.autoscaler_class != "keda" or _build_triggers(scope):
        return ()
    text = f'ScaledObject.keda.sh "{scope.graph.name}" is invalid: spec.triggers: Required value'
    return (ReconcileFailure(text, "components", remedy=f"set {CLASS_ANNOTATION} to hpa"),)


def should_keep_hpa(scope: GraphScope) -> bool:
    """Return whether an existing HPA is kept even if not desired, as KServe does."""
    if scope.reader.is_enabled(Switch.GRAPH_PRUNE_AUTOSCALERS):
        return False
    stored = scope.reader.get(scope.build_ref(HPA))
    return stored is not None and scope.graph.owner.controls(stored)


def _get_replica_bounds(scope: GraphScope) -> tuple[int, int]:
    return autoscaling.resolve_replica_bounds(
        scope.graph.spec.minReplicas, scope.graph.spec.maxReplicas
    )


def _build_metrics(scope: GraphScope) -> list[autoscaling.Metric]:
    return autoscaling.build_resource_metrics(
        scope.graph.spec.scaleMetric, scope.graph.spec.scaleTarget
    )


def _build_hpa(scope: GraphScope) -> Raw:
    spec = autoscaling.build_hpa_spec(
        scope.graph.name, _get_replica_bounds(scope), _build_metrics(scope), behavior={}
    )
    return {**build_skeleton(scope, autoscaling.HPA_VERSION, HPA[1]), "spec": spec}


def _build_scaled_object(scope: GraphScope) -> Raw:
    min_replicas, max_replicas = _get_replica_bounds(scope)
    spec: dict[str, Any] = {
        "scaleTargetRef": {"name": scope.graph.name},
        "minReplicaCount": min_replicas,
        "maxReplicaCount": max_replicas,
        "triggers": _build_triggers(scope),
    }
    return {
        **build_skeleton(scope, autoscaling.SCALED_OBJECT_VERSION, SCALED_OBJECT[1]),
        "spec": spec,
    }


def _build_triggers(scope: GraphScope) -> list[dict[str, Any]]:
    """Return the KEDA triggers, or none in KServe-compatible mode."""
    if not scope.reader.is_enabled(Switch.GRAPH_AUTOSCALING):
        return []
    return [
        {
            "type": metric["resource"]["name"],
            "metricType": "Utilization",
            "metadata": {"value": str(metric["resource"]["target"]["averageUtilization"])},
        }
        for metric in _build_metrics(scope)
    ]
