"""HorizontalPodAutoscalers as KServe makes them, for services and for routers of graphs."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ingressctl.api.refs import Raw
from ingressctl.core.world import Kind

HPA: Kind = ("autoscaling", "HorizontalPodAutoscaler")
SCALED_OBJECT: Kind = ("keda.sh", "ScaledObject")
KINDS = (HPA, SCALED_OBJECT)
HPA_VERSION = "autoscaling/v2"
SCALED_OBJECT_VERSION = "keda.sh/v1alpha1"

CLASS_ANNOTATION = "serving.kserve.io/autoscalerClass"
DEFAULT_TARGET = 80
"""Percent of the requested processor time."""

Metric = dict[str, Any]


def bounds(least: int | None, most: int | None, *, lowest: int = 1) -> tuple[int, int]:
    """The fewest and the most replicas; without a most there is no scaling."""
    fewest = max(1 if least is None else least, lowest)
    return fewest, max(most or 0, fewest)


def fewest_pods(obj: Raw) -> int | None:
    """What a Deployment or an autoscaler asks for at least; None where an object does not say."""
    spec = obj.get("spec") or {}
    said = map(spec.get, ("replicas", "minReplicas", "minReplicaCount"))
    return next((count for count in said if isinstance(count, int)), None)


def by_resource(metric: str | None, target: int | None) -> list[Metric]:
    """By processor unless said otherwise; what an HPA cannot scale by makes no metric."""
    metric = metric or "cpu"
    if metric == "cpu" and target is None:
        target = DEFAULT_TARGET
    if metric not in ("cpu", "memory") or target is None:
        return []
    return [utilization(metric, target)]


def utilization(resource: str, percent: int) -> Metric:
    """Scaling by the used share of what pods request."""
    target = {"type": "Utilization", "averageUtilization": percent}
    return {"type": "Resource", "resource": {"name": resource, "target": target}}


def hpa_spec(
    deployment: str,
    replicas: tuple[int, int],
    metrics: Iterable[Metric],
    *,
    behavior: Raw,
) -> dict[str, Any]:
    """The spec of an HPA; the API server fills in what is not said."""
    given = list(metrics)
    return {
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": deployment},
        "minReplicas": replicas[0],
        "maxReplicas": replicas[1],
        "behavior": behavior,
        **({"metrics": given} if given else {}),
    }
