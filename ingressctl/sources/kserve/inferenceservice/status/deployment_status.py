"""Derive a component's readiness from its Deployments."""

from collections.abc import Sequence

from ingressctl.api.refs import Raw
from ingressctl.core.status.conditions import ConditionState, Status, get_condition

PREFIXES = ("predictor-container", "worker-container")


def compute_readiness(deployments: Sequence[Raw]) -> ConditionState:
    """Combine the head's and any worker's conditions. Later checks override earlier ones."""
    available = _merge_condition(deployments, "Available")
    progressing = _merge_condition(deployments, "Progressing")
    failure = _merge_condition(deployments, "ReplicaFailure")
    ready = ConditionState("False")
    if available is not None and available.status == "True":
        ready = available
    if progressing is not None:
        ready = _apply_progressing(progressing, ready)
    if available is not None and available.status == "False":
        ready = available
    if failure is not None and failure.status == "True":
        ready = failure._replace(status="False")
    return ready


def _apply_progressing(progressing: ConditionState, ready: ConditionState) -> ConditionState:
    if progressing.status == "False":
        return progressing if progressing.message else ready
    if progressing.status == "True" and progressing.reason == "NewReplicaSetAvailable":
        return progressing
    if progressing.status == "True" and ready.status != "True":
        return progressing._replace(status="Unknown")
    return ready


def _merge_condition(deployments: Sequence[Raw], kind: str) -> ConditionState | None:
    """Merge a condition across Deployments, or return None if any of them lacks it."""
    if len(deployments) == 1:
        return _read_condition(deployments[0], kind)
    found = [_read_condition(deployment, kind) for deployment in deployments]
    present = [condition for condition in found if condition is not None]
    if not present or len(present) < len(found):
        return None
    status: Status = "True" if all(item.status == "True" for item in present) else "False"
    reasons = {item.reason for item in present}
    reason = (
        reasons.pop() if len(reasons) == 1 else _join_messages([item.reason for item in present])
    )
    return ConditionState(status, reason, _join_messages([item.message for item in present]))


def _join_messages(texts: Sequence[str]) -> str:
    return ", ".join(f"{prefix}: {text}" for prefix, text in zip(PREFIXES, texts, strict=False))


def _read_condition(deployment: Raw, kind: str) -> ConditionState | None:
    found = get_condition(deployment.get("status") or {}, kind)
    return ConditionState.of(found) if found else None
