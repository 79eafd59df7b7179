"""Recognize pods whose storage initializer has failed."""

from __future__ import annotations

from typing import NamedTuple

from ingressctl.api.refs import Raw, annotations_of, is_terminating, labels_of
from ingressctl.sources.kserve.pods import editing, names

MAX_MESSAGE_LENGTH = 1024

_METADATA = ("name", "namespace", "uid", "resourceVersion")
_LABELS = (names.SERVICE_LABEL, "component", "app")


class DownloadFailure(NamedTuple):
    """The exit code of a storage initializer, and the last line that it printed."""

    exit_code: int
    message: str


def find_failure(pod: Raw) -> DownloadFailure | None:
    """Return the last failure of a pod's download, which stands until a retry succeeds."""
    statuses = (pod.get("status") or {}).get("initContainerStatuses")
    status = editing.find_named(statuses, names.INITIALIZER) or {}
    states = (status.get(key) or {} for key in ("state", "lastState"))
    terminated: Raw = next((state["terminated"] for state in states if state.get("terminated")), {})
    code = terminated.get("exitCode")
    if not code or is_terminating(pod):
        return None
    if terminated.get("reason") == "OOMKilled":
        return DownloadFailure(code, "out of memory; raise storageInitializer.memoryLimit")
    lines = str(terminated.get("message") or "").strip().splitlines()
    message = lines[-1].strip()[:MAX_MESSAGE_LENGTH] if lines else f"exit code {code}"
    return DownloadFailure(code, message)


def trim_pod(pod: Raw) -> Raw | None:
    """Reduce a pod to its failed download. Other pods are not worth caching."""
    failure = find_failure(pod)
    if failure is None:
        return None
    metadata = {
        **{key: pod["metadata"][key] for key in _METADATA if key in pod["metadata"]},
        "labels": {key: value for key, value in labels_of(pod).items() if key in _LABELS},
        "annotations": {
            key: value for key, value in annotations_of(pod).items() if key == names.SOURCE_URI
        },
    }
    terminated = {"exitCode": failure.exit_code, "message": failure.message}
    status = {"name": names.INITIALIZER, "state": {"terminated": terminated}}
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": metadata,
        "status": {"initContainerStatuses": [status]},
    }
