"""Build ownership chains of stored objects, with uids and statuses."""

from typing import Any

CREATED = "2026-05-01T12:00:00Z"


def build_object(
    api_version: str, kind: str, name: str, *, owner: dict[str, Any] | None = None, **more: Any
) -> dict[str, Any]:
    """Build an object in namespace "a", with `more` as its top-level fields."""
    uid = f"{kind}-{name}"
    metadata = {"name": name, "namespace": "a", "uid": uid, "creationTimestamp": CREATED}
    if owner is not None:
        metadata["ownerReferences"] = [  # type: ignore[assignment]
            {
                "apiVersion": owner["apiVersion"],
                "kind": owner["kind"],
                "name": owner["metadata"]["name"],
                "uid": owner["metadata"]["uid"],
                "controller": True,
            }
        ]
    metadata |= more.pop("metadata", {})
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, **more}


def ready(status: str, reason: str = "", message: str = "", kind: str = "Ready") -> dict[str, Any]:
    condition = {"type": kind, "status": status, "reason": reason, "message": message}
    return {"conditions": [condition]}


def service(**status: Any) -> dict[str, Any]:
    """An InferenceService of Standard mode with one canary."""
    return build_object(
        "serving.kserve.io/v1beta1",
        "InferenceService",
        "m",
        metadata={"annotations": {"serving.kserve.io/deploymentMode": "Standard"}},
        spec={
            "predictor": {"model": {"modelFormat": {"name": "sklearn"}, "storageUri": "s3://m"}},
            "canary": [
                {
                    "trafficPercent": 10,
                    "predictor": {
                        "name": "two",
                        "model": {"modelFormat": {"name": "sklearn"}, "storageUri": "s3://2"},
                    },
                }
            ],
        },
        status=status or ready("False", "MinimumReplicasUnavailable"),
    )


def waiting_pod(owner: dict[str, Any], reason: str = "ImagePullBackOff") -> dict[str, Any]:
    """Build a pod whose init container is waiting."""
    waiting = {"reason": reason, "message": "no such image"}
    return build_object(
        "v1",
        "Pod",
        f"{owner['metadata']['name']}-x",
        owner=owner,
        status={
            **ready("False", "ContainersNotReady"),
            "initContainerStatuses": [
                {"name": "storage-initializer", "state": {"waiting": waiting}}
            ],
        },
    )


RUNTIME = {
    "apiVersion": "serving.kserve.io/v1alpha1",
    "kind": "ClusterServingRuntime",
    "metadata": {"name": "sklearn", "uid": "runtime"},
    "spec": {
        "supportedModelFormats": [{"name": "sklearn", "version": "1", "autoSelect": True}],
        "protocolVersions": ["v1", "v2"],
        "containers": [{"name": "kserve-container", "image": "sklearn"}],
    },
}


def build_stuck_canary() -> list[dict[str, Any]]:
    """Build a service with a healthy predictor and a canary pod that cannot start."""
    isvc = service()
    fine = build_object(
        "apps/v1", "Deployment", "m-predictor", owner=isvc, status=ready("True", kind="Available")
    )
    bad = build_object(
        "apps/v1",
        "Deployment",
        "m-two-predictor",
        owner=isvc,
        status=ready("False", "MinimumReplicasUnavailable", kind="Available"),
    )
    replicas = build_object(
        "apps/v1",
        "ReplicaSet",
        "m-two-predictor-1",
        owner=bad,
        spec={"replicas": 1},
        status={"replicas": 1},
    )
    return [isvc, fine, bad, replicas, waiting_pod(replicas), RUNTIME]
