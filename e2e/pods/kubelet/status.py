"""Compute a pod's status from the state of its containers."""

from collections.abc import Mapping
from typing import Any

from e2e.pods.kubelet.pod_state import ContainerState, PodState, now
from e2e.pods.network import addresses

_UNSCHEDULABLE = {
    "reason": "Unschedulable",
    "message": "0/1 nodes are available: 1 Insufficient cpu.",
}


def build_status(pod: PodState) -> dict[str, Any]:
    """Return the status patch. It omits other writers' conditions, which the merge keeps."""
    if pod.is_unschedulable():
        condition = _update_condition(pod, "PodScheduled", False) | _UNSCHEDULABLE
        return {"phase": "Pending", "conditions": [condition]}
    status: dict[str, Any] = {
        "phase": compute_phase(pod),
        "startTime": pod.started,
        "hostIP": addresses.NODE,
        "hostIPs": [{"ip": addresses.NODE}],
        "conditions": _build_conditions(pod),
        "initContainerStatuses": [
            _build_container_status(container, pod) for container in pod.inits
        ],
        "containerStatuses": [
            _build_container_status(container, pod) for container in pod.containers
        ],
    }
    if pod.sandbox is not None:
        status |= {"podIP": pod.sandbox.address, "podIPs": [{"ip": pod.sandbox.address}]}
    return status


def compute_phase(pod: PodState) -> str:
    """Return Pending until all containers start, then Running until they all finish."""
    policy = pod.obj["spec"].get("restartPolicy", "Always")
    if policy == "Never" and any(container.exit_code for container in pod.inits):
        return "Failed"
    if not pod.containers or not pod.initialized:
        return "Pending"
    exit_codes = [
        container.exit_code for container in pod.containers if "terminated" in container.state
    ]
    if len(exit_codes) == len(pod.containers) and policy != "Always":
        if not any(exit_codes):
            return "Succeeded"
        if policy == "Never":
            return "Failed"
    all_started = all(
        container.exit_code is not None or _is_running(container) for container in pod.containers
    )
    return "Running" if all_started else "Pending"


def _is_running(container: ContainerState) -> bool:
    return "running" in container.state


def _build_conditions(pod: PodState) -> list[dict[str, Any]]:
    ready = bool(pod.containers) and all(container.ready for container in pod.containers)
    return [
        _update_condition(pod, kind, is_true)
        for kind, is_true in (
            ("PodScheduled", True),
            ("PodReadyToStartContainers", pod.sandbox is not None),
            ("Initialized", pod.initialized),
            ("ContainersReady", ready),
            ("Ready", ready and _has_passed_gates(pod)),
        )
    ]


def _has_passed_gates(pod: PodState) -> bool:
    conditions = pod.obj.get("status", {}).get("conditions") or ()
    true = {condition["type"] for condition in conditions if condition["status"] == "True"}
    return all(gate["conditionType"] in true for gate in pod.obj["spec"].get("readinessGates", ()))


def _update_condition(pod: PodState, kind: str, is_true: bool) -> dict[str, Any]:
    state = "True" if is_true else "False"
    before: Mapping[str, Any] = pod.conditions.get(kind, {})
    if before.get("status") != state:
        before = {"type": kind, "status": state, "lastTransitionTime": now()}
        pod.conditions[kind] = before
    return dict(before)


def _build_container_status(container: ContainerState, pod: PodState) -> dict[str, Any]:
    has_succeeded = "terminated" in container.state and container.exit_code == 0
    return {
        "name": container.name,
        "image": container.spec.get("image", ""),
        "imageID": container.spec.get("image", ""),
        "ready": container.ready or (has_succeeded and container in pod.inits),
        "started": container.started.is_set(),
        "restartCount": container.restarts,
        "state": container.state,
        "lastState": container.last_state,
    }
