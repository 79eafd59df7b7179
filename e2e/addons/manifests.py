"""Apply manifests, wait for their Deployments and publish load balancer addresses."""

import json
from collections.abc import Iterable, Mapping
from typing import Any

from e2e.bed import poll
from e2e.bed.bed import Bed

Object = dict[str, Any]

ROLLOUT_SECONDS = 600
"""The default progress deadline of a Deployment, before which Kubernetes reports no failure either.
On a busy machine, the real node needs over four minutes to pull the images."""
LOAD_BALANCER = "10.96.0.100"
"""The external IP of the public gateway. The node forwards only addresses of the Service range."""


def apply(bed: Bed, objects: Iterable[Object]) -> None:
    """Apply objects in order. Unquoted dates in vendor manifests are written as strings."""
    # For a List, kubectl would download the OpenAPI v2 schema, which is rebuilt after every CRD.
    bed.apply("\n".join(json.dumps(obj, default=str) for obj in objects))


def build_config_map(namespace: str, name: str, data: Mapping[str, str]) -> Object:
    """Return a ConfigMap."""
    metadata = {"name": name, "namespace": namespace}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": dict(data)}


def build_deployment(namespace: str, name: str, labels: Mapping[str, str], pod: Object) -> Object:
    """Return a Deployment with one replica of this pod spec."""
    template = {"metadata": {"labels": dict(labels)}, "spec": pod}
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": name, "namespace": namespace},
        "spec": {"selector": {"matchLabels": dict(labels)}, "template": template},
    }


def wait_for_deployments(bed: Bed, namespace: str) -> None:
    """Wait until every Deployment in a namespace has rolled out."""

    def has_rolled_out() -> bool:
        listed = json.loads(bed.kubectl("get", "deployments", "-n", namespace, "-o=json"))
        return all(map(_is_complete, listed["items"]))

    poll.until(
        f"the Deployments in {namespace} (pod logs: {bed.logs / 'pods'})",
        has_rolled_out,
        seconds=ROLLOUT_SECONDS,
        interval=poll.KUBECTL_INTERVAL,
        watch=bed.check,
    )


def expose(bed: Bed, namespace: str, service: str, address: str = LOAD_BALANCER) -> str:
    """Assign an external IP to a LoadBalancer Service, as a cloud would, and return it."""
    status = {"status": {"loadBalancer": {"ingress": [{"ip": address}]}}}
    target = ("service", service, "-n", namespace, "--subresource=status")
    bed.kubectl("patch", *target, "--type=merge", "-p", json.dumps(status))
    return address


def _is_complete(deployment: Object) -> bool:
    status = deployment["status"]
    counts = {status.get(key, 0) for key in ("replicas", "updatedReplicas", "readyReplicas")}
    is_current = status.get("observedGeneration") == deployment["metadata"]["generation"]
    return is_current and counts == {deployment["spec"]["replicas"]}
