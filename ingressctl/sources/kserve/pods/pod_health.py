"""Read from a backend's pods whether it can serve, and how often it has crashed.

A Deployment's or Revision's conditions lag behind its pods, and do not show an eviction.
"""

import re
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime, timedelta

from ingressctl.api import containers
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items, select_keys
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.knative import keys
from ingressctl.api.knative.revision_overrides import MIN_SCALE
from ingressctl.api.kserve.rollout_waits import OVER_QUOTA, Lack, Shortage
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of, is_terminating, labels_of, ref_of
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.core.values import Value
from ingressctl.sources.kserve.pods import download_failures, names

TEMPLATE_LABEL = "pod-template-hash"
REPORT_SECONDS = 5
"""The time that the kubelet gets to report a change of a container."""
HANG_SECONDS = 20
"""Before Kubernetes 1.35, a kubelet that restarts marks its pods unready until their next probe."""
STALL_TIME = timedelta(minutes=2)

_LACKS = {"Unschedulable": Lack.NODE, "SchedulingGated": Lack.GATE}
_REFUSED_POD = re.compile(r'^pods "[^"]*" is forbidden: ')
_MAX_MESSAGE_LENGTH = 400
_METADATA = "name namespace uid resourceVersion creationTimestamp deletionTimestamp".split()
_LABELS = (names.SERVICE_LABEL, keys.SERVICE, keys.REVISION, "app", TEMPLATE_LABEL)
_CONDITIONS = ("Ready", "PodScheduled", "PodReadyToStartContainers", "DisruptionTarget")
_CONTAINER_FIELDS = ("name", "ready", "restartCount", "state", "lastState")
_START_FAILURES = {
    "ErrImagePull",
    "ImagePullBackOff",
    "ErrImageNeverPull",
    "InvalidImageName",
    "CreateContainerConfigError",
    "CreateContainerError",
}
_NODE_FAILURES = {"Unknown", "ContainerStatusUnknown"}
"""The reasons with which a container ends if its node restarts."""


class Health(Value, frozen=True):
    """The state of the pods that are not being evicted or deleted."""

    ready: frozenset[str]
    crashes: Mapping[str, int]
    """The count of each pod that has crashed."""
    interrupted: frozenset[str]
    """The pods whose count last rose because their node restarted, which is no fault of theirs."""
    unschedulable: Shortage | None
    """Why a pod has no node, or cannot start on it."""
    hanging: Mapping[str, datetime] = {}
    """Since when each pod has been unready without an exit. `crashes` includes that."""

    @property
    def is_crashed(self) -> bool:
        """Whether a crash has left no pod ready."""
        return bool(self.crashes.keys() - self.interrupted) and not self.ready

    def merge_crashes(self, stored: Mapping[str, int]) -> dict[str, int]:
        """Return the counts to store. One can dip while the kubelet restarts the container."""
        return {
            name: count if name in self.ready else max(count, stored.get(name, 0))
            for name, count in sorted(self.crashes.items())
        }


def count_crashes(
    health: Health, stored: Mapping[str, int] | None, reader: Reader, now: datetime | None
) -> dict[str, int]:
    """Return the counts to store. A hang counts only once it has lasted `HANG_SECONDS`."""
    crashes = dict(health.crashes)
    for name, since in health.hanging.items():
        if now and (remaining := HANG_SECONDS - (now - since).total_seconds()) > 0:
            reader.requeue_after(remaining)
            crashes[name] -= 1
    counts = replace(health, crashes=crashes).merge_crashes(stored or {})
    return {name: count for name, count in counts.items() if count}


def observe(pods: Iterable[Raw], probe_seconds: float = 0) -> Health:
    """Summarize some pods. A sidecar's probe takes `probe_seconds` to notice a model's restart."""
    ready, crashes, interrupted, unschedulable, hanging = set(), {}, set(), None, {}
    for pod in filter(is_active, pods):
        name, status = ref_of(pod).name, get_mapping(pod, "status")
        if conditions.get_status(status, "Ready") == "True":
            ready.add(name)
        containers = list(list_items(status, "containerStatuses"))
        if since := _find_hang(containers, status, probe_seconds):
            hanging[name] = since
        # One fault can end several containers, so their exits do not add up.
        if count := max(map(_count_exits, containers), default=0) + (name in hanging):
            crashes[name] = count
        reasons = {end.get("reason") for end in map(_get_last_exit, containers) if end}
        if reasons and reasons <= _NODE_FAILURES and name not in hanging:
            interrupted.add(name)
        scheduled = conditions.get_condition(status, "PodScheduled")
        lack = _LACKS.get(scheduled.get("reason") or "", Lack.SCHEDULER)
        if lack is Lack.NODE or (scheduled.get("status") == "False" and unschedulable is None):
            message = scheduled.get("message") or scheduled.get("reason") or "not scheduled"
            unschedulable = _build_shortage(lack, message)
    return Health(frozenset(ready), crashes, frozenset(interrupted), unschedulable, hanging)


def add_stall(health: Health, pods: Iterable[Raw], reader: Reader, now: datetime | None) -> Health:
    """Add a pod that has stayed Pending for `STALL_TIME`, although no condition gives a cause."""
    for pod in filter(is_active, pods) if now and not health.unschedulable else ():
        status, name = get_mapping(pod, "status"), ref_of(pod).name
        if not _is_scheduled(status):
            stall = Shortage(Lack.SCHEDULER, f"no scheduler has reported on pod {name}")
        elif conditions.get_status(status, "PodReadyToStartContainers") == "False":
            stall = Shortage(Lack.VOLUME, f"pod {name} has a node, but no volumes or network yet")
        else:
            continue
        scheduled = conditions.get_condition(status, "PodScheduled").get("lastTransitionTime")
        since = parse_timestamp(scheduled or get_text(pod, "metadata", "creationTimestamp"))
        if now and since and now >= since + STALL_TIME:
            return replace(health, unschedulable=stall)
        if now and since:
            reader.requeue_after((since + STALL_TIME - now).total_seconds())
    return health


def count_room(pods: Iterable[Raw], reader: Reader, now: datetime | None) -> tuple[int, str]:
    """Count the pods that use capacity, and return the name of one that fails to terminate.

    That one is not counted, so that nothing waits for it. A ResourceQuota does not count it either.
    """
    counted, overdue = [], ""
    for pod in pods:
        deadline = parse_timestamp(get_text(pod, "metadata", "deletionTimestamp"))
        remaining = (deadline + STALL_TIME - now).total_seconds() if deadline and now else None
        if remaining is not None and remaining <= 0:
            overdue = ref_of(pod).name
            continue
        if remaining:
            reader.requeue_after(remaining)
        counted.append(pod)
    return count_placed(counted), overdue


def find_shortage(health: Health, refusal: str) -> Shortage | None:
    """Return why a pod is missing. `refusal` is the message of a `FailedCreate` condition."""
    if not refusal:
        return health.unschedulable
    cause = _REFUSED_POD.sub("", refusal, count=1)
    return _build_shortage(Lack.QUOTA if cause.startswith(OVER_QUOTA) else Lack.ADMISSION, cause)


def find_deployment_shortage(health: Health, status: Raw) -> Shortage | None:
    """Return why a Deployment with this status lacks a pod."""
    refusal = conditions.get_condition(status, "ReplicaFailure").get("message") or ""
    return find_shortage(health, refusal)


def _build_shortage(lack: Lack, message: str) -> Shortage:
    return Shortage(lack, message[:_MAX_MESSAGE_LENGTH].rstrip("."))


def find_start_failure(pods: Iterable[Raw]) -> str:
    """Return why a pod that has a node cannot run its model server, or "".

    The text reaches the status, so it has nothing that a container has printed.
    """
    for pod in filter(is_active, pods):
        name = ref_of(pod).name
        if download_failures.is_download_failing(pod):
            return f"the model download of pod {name} keeps failing; check the storage URI"
        for container in list_items(pod.get("status"), "containerStatuses"):
            if (reason := get_text(container, "state", "waiting", "reason")) in _START_FAILURES:
                return f"a container of pod {name} has {reason}; read the pod's Events"
    return ""


def count_placed(pods: Iterable[Raw]) -> int:
    """Count the pods that use a node's capacity, including those that start or terminate."""
    statuses = (get_mapping(pod, "status") for pod in pods)
    running = (status for status in statuses if status.get("phase") not in ("Failed", "Succeeded"))
    return sum(map(_is_scheduled, running))


def _is_scheduled(status: Raw) -> bool:
    """Return whether a pod has been assigned to a node.

    A new pod has no condition until the scheduler has tried it.
    """
    scheduled = conditions.get_status(status, "PodScheduled")
    return scheduled == "True" or (not scheduled and status.get("phase") != "Pending")


def is_active(pod: Raw) -> bool:
    """Return whether a pod is meant to run, so that the end of a container is a crash."""
    status = get_mapping(pod, "status")
    is_evicted = conditions.get_status(status, "DisruptionTarget") == "True"
    return not (is_terminating(pod) or is_evicted or status.get("phase") in ("Failed", "Succeeded"))


def find_last_restart(pod: Raw) -> datetime | None:
    """Return when a running container of the pod was last restarted."""
    containers = list_items(pod.get("status"), "containerStatuses")
    restarted = (item for item in containers if item.get("restartCount"))
    starts = (get_text(item, "state", "running", "startedAt") for item in restarted)
    return parse_timestamp(max(starts, default=""))


def _count_exits(container: Raw) -> int:
    """Count the restarts, and the failure that the kubelet has yet to count as one."""
    state = get_mapping(container, "state")
    # A container that waits for any other reason is being restarted, and may be counted already.
    is_down = "terminated" in state or get_text(state, "waiting", "reason") == "CrashLoopBackOff"
    count = int(container.get("restartCount") or 0) + is_down
    return max(count, int(bool(_get_last_exit(container))))


def _get_last_exit(container: Raw) -> Raw:
    return get_mapping(container, "state", "terminated") or get_mapping(
        container, "lastState", "terminated"
    )


def _find_hang(containers: Sequence[Raw], pod_status: Raw, probe_seconds: float) -> datetime | None:
    """Return when the pod became unready, unless the start or exit of a container explains that.

    A server that hangs fails its probes without exiting. In Knative, they are the queue-proxy's.
    """
    ready = conditions.get_condition(pod_status, "Ready")
    lost = parse_timestamp(ready.get("lastTransitionTime"))
    if not lost or ready.get("status") != "False" or all(item.get("ready") for item in containers):
        return None
    for container in containers:
        started = parse_timestamp(get_text(container, "state", "running", "startedAt"))
        # The kubelet can restart a container before it reports the crash.
        delay = REPORT_SECONDS + (probe_seconds if container.get("restartCount") else 0)
        if not started or (lost - started).total_seconds() <= delay:
            return None
    return lost


def trim_pod(pod: Raw) -> Raw | None:
    """Reduce a model's pod to its health, its failure to load, and the call that it makes."""
    if names.SERVICE_LABEL not in labels_of(pod):
        return None
    status = get_mapping(pod, "status")
    metadata = {
        **select_keys(pod["metadata"], *_METADATA),
        "labels": select_keys(labels_of(pod), *_LABELS),
    }
    if MIN_SCALE in annotations_of(pod):  # only Knative before 1.21 copies it to pods
        metadata["annotations"] = select_keys(annotations_of(pod), MIN_SCALE)
    containers = list_items(status, "containerStatuses")
    kept = {
        **select_keys(status, "phase"),
        "conditions": [
            item for item in list_items(status, "conditions") if item.get("type") in _CONDITIONS
        ],
        "containerStatuses": [select_keys(item, *_CONTAINER_FIELDS) for item in containers],
    }
    health = {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "status": kept}
    if spec := _trim_spec(pod):
        health["spec"] = spec
    trimmed: Raw = apply_merge_patch(download_failures.trim_pod(pod) or {}, health)
    return trimmed


def _trim_spec(pod: Raw) -> Raw:
    """Reduce the spec of a transformer's or an explainer's pod to its host and headers."""
    container: Raw = next(iter(list_items(get_mapping(pod, "spec"), "containers")), {})
    host = containers.get_flag(container, "predictor_host")
    env = [
        item
        for item in list_items(container, "env")
        if item.get("name") == containers.HEADERS_VARIABLE
    ]
    return {"containers": [{"args": [containers.PREDICTOR_HOST, host], "env": env}]} if host else {}
