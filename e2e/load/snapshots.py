"""Snapshots of a service's objects that can be compared between runs.

Timestamps, versions and UIDs are ignored, and so is the output of other controllers: ReplicaSets,
pods, EndpointSlices and the statuses of workloads and routes.
"""

import json
import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from e2e.pods import api
from ingressctl.core.status import route_record
from ingressctl.reconcile.writes import planner

Object = dict[str, Any]

LISTS = {
    "InferenceService": "/apis/serving.kserve.io/v1beta1/namespaces/{}/inferenceservices",
    "Deployment": "/apis/apps/v1/namespaces/{}/deployments",
    "Service": "/api/v1/namespaces/{}/services",
    "HorizontalPodAutoscaler": "/apis/autoscaling/v2/namespaces/{}/horizontalpodautoscalers",
    "HTTPRoute": "/apis/gateway.networking.k8s.io/v1/namespaces/{}/httproutes",
    "VirtualService": "/apis/networking.istio.io/v1/namespaces/{}/virtualservices",
}
VOLATILE_METADATA = ("uid", "resourceVersion", "generation", "creationTimestamp", "managedFields")
REPLICA_SET_HASH = re.compile(r"(?<=-predictor-)[a-f0-9]{6,10}\b")
"""ReplicaSet names contain a hash of the pod template, which includes the service's name."""

SERVER_ASSIGNED = ("clusterIP", "clusterIPs")


class ServiceSnapshot(dict[str, Object]):
    """The objects whose names start with a service's name, keyed by `Kind/name`."""

    @property
    def service(self) -> Object:
        """The InferenceService."""
        return next(obj for key, obj in self.items() if key.startswith("InferenceService/"))

    @property
    def status(self) -> Mapping[str, Any]:
        """The status of the InferenceService."""
        found: Mapping[str, Any] = self.service.get("status") or {}
        return found

    def condition(self, kind: str) -> str:
        """Return the status of an InferenceService condition, or "" if it is missing."""
        found = (item for item in self.status.get("conditions") or () if item["type"] == kind)
        return next((str(item["status"]) for item in found), "")

    def names(self, kind: str) -> set[str]:
        """Return the names of all objects of a kind."""
        return {key.partition("/")[2] for key in self if key.startswith(f"{kind}/")}

    def versions(self) -> dict[str, str]:
        """Return the resourceVersion of each object."""
        return {key: obj["metadata"]["resourceVersion"] for key, obj in self.items()}

    def normalize(self, replacements: Mapping[str, str]) -> dict[str, Any]:
        """Return the comparable fields, with run-specific names and domains replaced."""
        text = json.dumps({key: _strip_volatile(obj) for key, obj in self.items()}, sort_keys=True)
        for word, placeholder in replacements.items():
            text = text.replace(word, placeholder)
        text = REPLICA_SET_HASH.sub("SET", text)
        found: dict[str, Any] = json.loads(text)
        return found


async def take_snapshot(kubeconfig: Path, namespace: str, name: str) -> ServiceSnapshot:
    """Read a service's current objects."""
    snapshot = ServiceSnapshot()
    async with api.connect(kubeconfig) as client:
        for kind, path in LISTS.items():
            for obj in (await client.get(path.format(namespace)))["items"]:
                object_name = obj["metadata"]["name"]
                if object_name == name or object_name.startswith(f"{name}-"):
                    snapshot[f"{kind}/{object_name}"] = obj
    return snapshot


def _strip_volatile(obj: Object) -> Object:
    meta = {key: value for key, value in obj["metadata"].items() if key not in VOLATILE_METADATA}
    for owner in meta.get("ownerReferences") or ():
        owner.pop("uid")
    kept = {key: value for key, value in obj.items() if key not in ("metadata", "status")}
    spec = kept.get("spec") or {}
    kept["spec"] = {key: value for key, value in spec.items() if key not in SERVER_ASSIGNED}
    if "predictor" in spec:
        kept["status"] = _normalize_status(obj.get("status") or {})
        if (routes := route_record.read(obj)) is not None:  # compressed, and contains the UID
            readable = repr([(route.ref.name, route.groups) for route in routes])
            kept["status"] = route_record.with_text(kept["status"], readable)
    return {"metadata": meta, **kept}


def _normalize_status(status: Mapping[str, Any]) -> Object:
    """Drop transition times and a true TrafficSettled condition.

    A restarted controller may find the wait already over and never write that condition.
    """
    conditions = [
        {key: value for key, value in item.items() if key != "lastTransitionTime"}
        for item in status.get("conditions") or ()
        if (item["type"], item["status"]) != (planner.SETTLED, "True")
    ]
    return {**status, "conditions": sorted(conditions, key=lambda item: str(item["type"]))}


def list_differences(left: Any, right: Any, path: str = "") -> Iterator[str]:
    """Yield a description of each difference between two snapshots."""
    if isinstance(left, dict) and isinstance(right, dict):
        for key in sorted({*left, *right}):
            yield from list_differences(left.get(key), right.get(key), f"{path}/{key}")
    elif isinstance(left, list) and isinstance(right, list) and len(left) == len(right):
        for index, pair in enumerate(zip(left, right, strict=True)):
            yield from list_differences(*pair, f"{path}/{index}")
    elif left != right:
        yield f"{path}: {left!r} is {right!r}"
