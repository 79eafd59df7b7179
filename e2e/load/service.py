"""Manifests and host names of the service under test."""

import json
from typing import Any

from e2e import gateway_config

Object = dict[str, Any]

NAMESPACE = "team-a"
GRACE = 600
"""Seconds that a terminating pod gets to finish its open streams."""


def build_container(version: str, *, drain: float) -> Object:
    """Return an `echo` container that keeps serving for `drain` seconds after SIGTERM."""
    variables = {"VERSION": version, "DRAIN": f"{drain:g}", "GRPC_PORT": "8081"}
    return {
        "name": "kserve-container",
        "image": "echo",
        "env": [{"name": name, "value": value} for name, value in variables.items()],
        "ports": [
            {"containerPort": 8080, "name": "http1", "protocol": "TCP"},
            {"containerPort": 8081, "name": "grpc", "protocol": "TCP"},
        ],
        "readinessProbe": {
            "httpGet": {"path": "/ready", "port": 8080},
            "periodSeconds": 1,
            "failureThreshold": 1,
        },
    }


def build_predictor(version: str, *, drain: float, name: str = "") -> Object:
    """Return a predictor that allows hour-long streams."""
    return {
        **({"name": name} if name else {}),
        "timeout": 3600,
        "terminationGracePeriodSeconds": GRACE,
        "containers": [build_container(version, drain=drain)],
    }


def build_service(
    name: str, stable: Object, canary: Object | None = None, percent: int = 0
) -> Object:
    """Return an InferenceService, optionally with a canary at `percent`."""
    spec: Object = {"predictor": stable}
    if canary is not None:
        spec["canary"] = [{"trafficPercent": percent, "predictor": canary}]
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {
            "name": name,
            "namespace": NAMESPACE,
            "annotations": {"serving.kserve.io/deploymentMode": "Standard"},
        },
        "spec": spec,
    }


def build_config(domain: str) -> Object:
    """Return KServe's ConfigMap with this ingress domain."""
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "inferenceservice-config", "namespace": "kserve"},
        "data": {
            "deploy": '{"defaultDeploymentMode": "Standard"}',
            "ingress": json.dumps({**gateway_config.INGRESS, "ingressDomain": domain}),
        },
    }


def format_host(name: str, domain: str) -> str:
    """Return the service's public host under a domain."""
    return f"{name}.{NAMESPACE}.{domain}"
