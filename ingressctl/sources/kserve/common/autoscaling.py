"""Build KServe-compatible HorizontalPodAutoscalers for components and routers."""

from collections.abc import Iterable
from typing import Any

from ingressctl.api.refs import Raw

HPA_VERSION = "autoscaling/v2"
SCALED_OBJECT_VERSION = "keda.sh/v1alpha1"

CLASS_ANNOTATION = "serving.kserve.io/autoscalerClass"
DEFAULT_TARGET = 80
"""Target CPU utilization, as a percentage of the request."""

Metric = dict[str, Any]


def resolve_replica_bounds(
    min_replicas: int | None, max_replicas: int | None, *, lowest: int = 1
) -> tuple[int, int]:
    """Return (minimum, maximum) replicas. The maximum defaults to the minimum."""
    minimum = max(1 if min_replicas is None else min_replicas, lowest)
    return minimum, max(max_replicas or 0, minimum)


def build_resource_metrics(metric: str | None, target: int | None) -> list[Metric]:
    """Return the HPA metric for CPU (the default) or memory. Others yield no metric."""
    metric = metric or "cpu"
    if metric == "cpu" and target is None:
        target = DEFAULT_TARGET
    if metric not in ("cpu", "memory") or target is None:
        return []
    return [build_utilization_metric(metric, target)]


def build_utilization_metric(resource: str, percent: int) -> Metric:
    """Return a metric that targets a percentage of the pods' resource request."""
    target = {"type": "Utilization", "averageUtilization": percent}
    return {"type": "Resource", "resource": {"name": resource, "target": target}}


def build_hpa_spec(
    deployment: str,
    replicas: tuple[int, int],
    metrics: Iterable[Metric],
    *,
    behavior: Raw,
) -> dict[str, Any]:
    """Return an HPA spec, leaving unset fields for the API server to default."""
    metric_list = list(metrics)
    return {
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": deployment},
        "minReplicas": replicas[0],
        "maxReplicas": replicas[1],
        "behavior": behavior,
        **({"metrics": metric_list} if metric_list else {}),
    }
