"""Reduce a revision's pods to what Serving's reconcilers read, before they are cached."""

from ingressctl.api.formats.mappings import select_keys
from ingressctl.api.knative import keys
from ingressctl.api.refs import Raw, labels_of

LABEL = keys.REVISION

_METADATA = ("name", "namespace", "uid", "resourceVersion", "labels", "deletionTimestamp")
_STATUS = ("phase", "podIP", "startTime", "conditions")
_CONTAINER_STATUS = ("name", "ready", "restartCount", "state", "lastState")


def trim_pod(pod: Raw) -> Raw | None:
    """Keep a pod's labels, address and health. Pods of other workloads are not cached."""
    if LABEL not in labels_of(pod):
        return None
    status = pod.get("status") or {}
    containers = {
        name: [select_keys(item, *_CONTAINER_STATUS) for item in status[name]]
        for name in ("containerStatuses", "initContainerStatuses")
        if status.get(name)
    }
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": select_keys(pod["metadata"], *_METADATA),
        "status": {**select_keys(status, *_STATUS), **containers},
    }
