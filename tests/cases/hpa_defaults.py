"""The API server's defaults for HorizontalPodAutoscalers, as recorded in the cases."""

from __future__ import annotations

from ingressctl.api.refs import Raw
from ingressctl.core.source import scaling
from ingressctl.sources.kserve.common import autoscaling

ALL = {"type": "Percent", "value": 100, "periodSeconds": 15}
FOUR = {"type": "Pods", "value": 4, "periodSeconds": 15}
BEHAVIOR = {
    "scaleUp": {
        "stabilizationWindowSeconds": 0,
        "selectPolicy": "Max",
        "policies": [FOUR, ALL],
    },
    "scaleDown": {"selectPolicy": "Max", "policies": [ALL]},
}


def apply_defaults(obj: Raw) -> Raw:
    """Fill in the default behavior and metrics of an HPA."""
    if obj["kind"] != scaling.HPA[1]:
        return obj
    spec = obj["spec"]
    filled = {
        "metrics": [autoscaling.build_utilization_metric("cpu", autoscaling.DEFAULT_TARGET)],
        **spec,
        "behavior": spec["behavior"] or BEHAVIOR,
    }
    return {**obj, "spec": filled}
