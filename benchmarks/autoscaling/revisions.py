"""Store the objects of revisions from the PodAutoscaler down, with pods that do not run."""

import ipaddress
from typing import Any

from e2e.scale import cluster
from ingressctl.api.knative import keys
from ingressctl.api.refs import Raw
from ingressctl.cluster.client.rest import MERGE_PATCH, RestClient

NAMESPACE = "default"
NETWORK = ipaddress.ip_network("10.244.0.0/16")
ACTIVATOR = str(NETWORK[2])
ACTIVATOR_SERVICE = "knative-serving/activator-service"
PODS = 3

_PODS = f"/api/v1/namespaces/{NAMESPACE}/pods"
_CONTAINERS = [{"name": "user-container", "image": "model"}]
_STATUS = {
    "phase": "Running",
    "startTime": "2020-01-01T00:00:00Z",
    "conditions": [{"type": "Ready", "status": "True"}],
}


def list_addresses(number: int) -> list[str]:
    """Return the pod addresses of the numbered busy revision."""
    return [str(NETWORK[256 + PODS * number + index]) for index in range(PODS)]


def build_activator() -> list[Raw]:
    """Return the endpoints of one activator."""
    namespace, name = ACTIVATOR_SERVICE.split("/")
    labels = {"kubernetes.io/service-name": name}
    endpoints = [{"addresses": [ACTIVATOR], "conditions": {"ready": True}}]
    objects = [
        _build_endpoints(name, [ACTIVATOR], labels={}),
        _build("discovery.k8s.io/v1", "EndpointSlice", name, labels)
        | {"addressType": "IPv4", "endpoints": endpoints},
    ]
    return [obj | {"metadata": {**obj["metadata"], "namespace": namespace}} for obj in objects]


async def create(api: RestClient, name: str, addresses: list[str]) -> None:
    """Create a revision that is at zero without addresses, and otherwise in Serve mode."""
    labels = dict.fromkeys((keys.REVISION, keys.REVISION_UID, keys.CONFIGURATION), name)
    template = {"metadata": {"labels": labels}, "spec": {"containers": _CONTAINERS}}
    spec = {"replicas": len(addresses), "selector": {"matchLabels": labels}, "template": template}
    await cluster.create(api, _build("apps/v1", "Deployment", name, labels, spec=spec))
    for index, address in enumerate(addresses):
        pod = _build("v1", "Pod", f"{name}-{index}", labels, spec=template["spec"])
        await api.send("POST", _PODS, None, pod)
        patch = {"status": {**_STATUS, "podIP": address}}
        await api.send("PATCH", f"{_PODS}/{name}-{index}/status", None, patch, MERGE_PATCH)
    private = {**labels, "networking.internal.knative.dev/serviceType": "Private"}
    await cluster.create(api, _build_endpoints(f"{name}-private", addresses, private))
    await cluster.create(api, _build_autoscaler(name, labels, len(addresses)))


def _build_autoscaler(name: str, labels: dict[str, str], replicas: int) -> Raw:
    settings = {
        "class": "kpa.autoscaling.knative.dev",
        "metric": "concurrency",
        "initial-scale": str(replicas),
        "max-scale": str(2 * PODS),
        "target-burst-capacity": "0",
    }
    target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": name}
    spec = {"scaleTargetRef": target, "protocolType": "http1", "reachability": "Reachable"}
    obj = _build("autoscaling.internal.knative.dev/v1alpha1", "PodAutoscaler", name, labels)
    annotations = {f"autoscaling.knative.dev/{key}": value for key, value in settings.items()}
    return obj | {"metadata": {**obj["metadata"], "annotations": annotations}, "spec": spec}


def _build_endpoints(name: str, addresses: list[str], labels: dict[str, str]) -> Raw:
    subset = {
        "addresses": [{"ip": address} for address in addresses],
        "ports": [{"name": "http", "port": 8012}],
    }
    return _build("v1", "Endpoints", name, labels, subsets=[subset] if addresses else [])


def _build(version: str, kind: str, name: str, labels: dict[str, str], **fields: Any) -> Raw:
    metadata = {"name": name, "namespace": NAMESPACE, "labels": labels}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, **fields}
