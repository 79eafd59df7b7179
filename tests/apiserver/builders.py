"""Build the objects that controller tests store in the API server."""

import json
from typing import Any

from tests.apiserver.server import ApiServer
from tests.builders import inference_service

INGRESS = {
    "enableGatewayApi": True,
    "kserveIngressGateway": "kserve/kserve-ingress-gateway",
    "ingressGateway": "knative-serving/knative-ingress-gateway",
    "localGateway": "knative-serving/knative-local-gateway",
    "localGatewayService": "knative-local-gateway.istio-system.svc.cluster.local",
    "ingressDomain": "example.com",
    "ingressClassName": "istio",
    "domainTemplate": "{{ .Name }}-{{ .Namespace }}.{{ .IngressDomain }}",
    "urlScheme": "http",
}

Object = dict[str, Any]


def config(**changes: Any) -> Object:
    """Build KServe's ConfigMap, overriding keys of its `ingress` section."""
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "inferenceservice-config", "namespace": "kserve"},
        "data": {
            "deploy": '{"defaultDeploymentMode": "Standard"}',
            "ingress": json.dumps({**INGRESS, **changes}),
        },
    }


def gateway() -> Object:
    """Build a Gateway that accepts routes from every namespace."""
    listener = {
        "name": "http",
        "port": 80,
        "protocol": "HTTP",
        "allowedRoutes": {"namespaces": {"from": "All"}},
    }
    return {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "Gateway",
        "metadata": {"name": "kserve-ingress-gateway", "namespace": "kserve"},
        "spec": {"gatewayClassName": "istio", "listeners": [listener]},
    }


def namespace(name: str) -> Object:
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}}


def service(name: str, namespace: str = "team-a", *, image: str = "stub", **meta: Any) -> Object:
    """Build an InferenceService with one container."""
    container = {
        "name": "kserve-container",
        "image": image,
        "ports": [{"containerPort": 8080, "protocol": "TCP"}],
    }
    return inference_service(
        {"predictor": {"containers": [container]}}, name=name, namespace=namespace, **meta
    )


AVAILABLE: Object = {
    "status": {
        "conditions": [
            {"type": "Available", "status": "True", "reason": "MinimumReplicasAvailable"}
        ],
        "observedGeneration": 1,
        "replicas": 1,
        "readyReplicas": 1,
        "availableReplicas": 1,
        "updatedReplicas": 1,
    }
}
"""The status of a Deployment whose pods are running."""


def seed_cluster(server: ApiServer) -> None:
    """Create the namespaces, ConfigMap and Gateway that services depend on."""
    server.put(namespace("kserve"), namespace("team-a"), namespace("team-b"))
    server.put(config(), gateway())


def mark_available(server: ApiServer, name: str, namespace: str = "team-a") -> None:
    """Mark a Deployment as available."""
    server.patch("Deployment", name, AVAILABLE, namespace=namespace, subresource="status")


def get_condition_status(obj: Object | None, kind: str) -> str:
    """Return a condition's status, or "" if it is absent."""
    found = (item for item in ((obj or {}).get("status") or {}).get("conditions") or ())
    return next((item["status"] for item in found if item["type"] == kind), "")
