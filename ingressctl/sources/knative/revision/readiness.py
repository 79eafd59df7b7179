"""Derive a Revision's conditions from its Deployment, pods and PodAutoscaler."""

from ingressctl.api.knative import keys
from ingressctl.api.refs import Raw, is_terminating, labels_of
from ingressctl.core.kinds import POD
from ingressctl.core.status import conditions
from ingressctl.sources.knative.common.reconciliation import Reconciliation
from ingressctl.sources.knative.revision import pod_failures
from ingressctl.sources.knative.revision.view import Revision

RESOURCES = "ResourcesAvailable"
HEALTHY = "ContainerHealthy"
DEPENDENTS = (RESOURCES, HEALTHY)

_DEPLOYING = "Deploying"
_DEADLINE_EXCEEDED = "ProgressDeadlineExceeded"
_REPLICAS = {"actualReplicas": "actualScale", "desiredReplicas": "desiredScale"}


def has_failed(state: Reconciliation) -> bool:
    """Return whether a condition that Ready depends on is False."""
    return any(state.conditions.status(kind) == "False" for kind in DEPENDENTS)


def observe(
    state: Reconciliation,
    deployment: Raw | None,
    autoscaler: Raw | None,
    *,
    is_always_schedulable: bool,
) -> None:
    """Update the status from the stored children. A simulation assumes that the pods start."""
    _observe_deployment(state, deployment, is_always_schedulable=is_always_schedulable)
    _observe_autoscaler(state, autoscaler)
    if state.assumes_ready and not has_failed(state):
        _mark_ready(state)


def _mark_ready(state: Reconciliation) -> None:
    for kind in DEPENDENTS:
        state.conditions.set(kind, "True")


def _observe_deployment(
    state: Reconciliation, deployment: Raw | None, *, is_always_schedulable: bool
) -> None:
    """Update the conditions from the Deployment and, if none is available, from its pods."""
    if deployment is None:
        for kind in DEPENDENTS:
            state.conditions.set(kind, "Unknown", _DEPLOYING)
        return
    status = deployment.get("status") or {}
    progressing = conditions.get_condition(status, "Progressing")
    replica_failure = conditions.get_condition(status, "ReplicaFailure")
    if replica_failure.get("status") == "True":
        state.conditions.copy(RESOURCES, {**replica_failure, "status": "False"})
    else:
        state.conditions.copy(RESOURCES, progressing or {"status": "Unknown", "reason": _DEPLOYING})
    if (deployment.get("spec") or {}).get("replicas") and not status.get("availableReplicas"):
        is_overdue = progressing.get("reason") == _DEADLINE_EXCEEDED
        uid = Revision(state.obj, deployment).uid
        _observe_pods(
            state, uid, is_overdue=is_overdue, is_always_schedulable=is_always_schedulable
        )
    if status.get("readyReplicas"):
        state.conditions.set(HEALTHY, "True")


def _observe_pods(
    state: Reconciliation, uid: str, *, is_overdue: bool, is_always_schedulable: bool
) -> None:
    failures = (
        failure
        for pod in state.reader.list(POD, state.namespace, {keys.REVISION: state.name})
        if labels_of(pod).get(keys.REVISION_UID) == uid and not is_terminating(pod)
        for failure in pod_failures.list_failures(pod)
    )
    for kind, reason, message in failures:
        if kind == "exited":
            state.conditions.set(HEALTHY, "False", reason, message)
            return
        if is_overdue or (kind == "unschedulable" and not is_always_schedulable):
            state.conditions.set(RESOURCES, "False", reason, message)
            return


def _observe_autoscaler(state: Reconciliation, autoscaler: Raw | None) -> None:
    """Update the replica counts and the conditions from the PodAutoscaler."""
    status = (autoscaler or {}).get("status") or {}
    for field, source in _REPLICAS.items():
        state.status.pop(field, None)
        if status.get(source) is not None and status[source] >= 0:
            state.status[field] = status[source]
    ready = conditions.get_condition(status, "Ready")
    state.conditions.copy("Active", ready or {"status": "Unknown", "reason": _DEPLOYING})
    if not has_failed(state):
        _observe_initial_scale(state, status)


def _observe_initial_scale(state: Reconciliation, autoscaler_status: Raw) -> None:
    has_service = autoscaler_status.get("serviceName")
    if has_service and conditions.get_status(autoscaler_status, "ScaleTargetInitialized") == "True":
        _mark_ready(state)
    elif has_service and conditions.get_status(autoscaler_status, "Ready") == "False":
        # The failed pods have been scaled away, so only the stored condition still has the cause.
        stored = conditions.get_condition(state.obj.get("status") or {}, RESOURCES)
        if stored.get("status") == "False":
            state.conditions.copy(RESOURCES, stored)
        else:
            state.conditions.set(
                RESOURCES, "False", _DEADLINE_EXCEEDED, "Initial scale was never achieved"
            )
    else:
        state.conditions.set(RESOURCES, "Unknown", _DEPLOYING)
