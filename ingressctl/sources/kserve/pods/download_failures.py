"""Recognize pods whose storage initializer has failed, or whose model server keeps crashing."""

from typing import NamedTuple

from ingressctl.api.refs import Raw, annotations_of, is_terminating, labels_of
from ingressctl.sources.kserve.pods import editing, names

MAX_MESSAGE_LENGTH = 1024

MIN_CRASHES = 2
"""A single restart may be an accident."""

_METADATA = ("name", "namespace", "uid", "resourceVersion")
_LABELS = (names.SERVICE_LABEL, "component", "app")


class DownloadFailure(NamedTuple):
    """The exit code of a failed container, and the last line that it printed."""

    exit_code: int
    message: str
    is_crash: bool = False

    @property
    def subject(self) -> str:
        """The step that failed, as the status message names it."""
        return "the model server" if self.is_crash else "the model download"


def find_failure(pod: Raw) -> DownloadFailure | None:
    """Return the pod's last failure, which stands until a retry succeeds."""
    status = pod.get("status") or {}
    initializer = editing.find_named(status.get("initContainerStatuses"), names.INITIALIZER)
    server = editing.find_named(status.get("containerStatuses"), names.MAIN) or {}
    is_crashing = not server.get("ready") and (server.get("restartCount") or 0) >= MIN_CRASHES
    return _read_failure(pod, initializer or {}, is_crash=False) or (
        _read_failure(pod, server, is_crash=True) if is_crashing else None
    )


def is_download_failing(pod: Raw) -> bool:
    """Return whether the storage initializer has failed in several attempts, and not succeeded."""
    statuses = (pod.get("status") or {}).get("initContainerStatuses")
    initializer = editing.find_named(statuses, names.INITIALIZER) or {}
    is_repeated = (initializer.get("restartCount") or 0) >= MIN_CRASHES
    return is_repeated and _read_failure(pod, initializer, is_crash=False) is not None


def _read_failure(pod: Raw, status: Raw, *, is_crash: bool) -> DownloadFailure | None:
    states = (status.get(key) or {} for key in ("state", "lastState"))
    terminated: Raw = next((state["terminated"] for state in states if state.get("terminated")), {})
    code = terminated.get("exitCode")
    if not code or is_terminating(pod):
        return None
    if terminated.get("reason") == "OOMKilled":
        limit = "its memory limit" if is_crash else "storageInitializer.memoryLimit"
        return DownloadFailure(code, f"out of memory; raise {limit}", is_crash)
    lines = str(terminated.get("message") or "").strip().splitlines()
    message = lines[-1].strip()[:MAX_MESSAGE_LENGTH] if lines else f"exit code {code}"
    return DownloadFailure(code, message, is_crash)


def trim_pod(pod: Raw) -> Raw | None:
    """Reduce a pod to its failure, with the labels by which only such a pod is listed."""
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
    status: dict[str, object] = {"name": names.INITIALIZER, "state": {"terminated": terminated}}
    field = "initContainerStatuses"
    if is_download_failing(pod):
        status["restartCount"] = MIN_CRASHES
    if failure.is_crash:
        status |= {"name": names.MAIN, "restartCount": MIN_CRASHES}
        field = "containerStatuses"
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": metadata,
        "status": {field: [status]},
    }
