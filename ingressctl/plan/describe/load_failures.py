"""Read from an object's status why its model could not be downloaded or loaded."""

from collections.abc import Iterator
from itertools import product

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve.inferenceservices import OPTIONAL_COMPONENTS
from ingressctl.api.refs import labels_of
from ingressctl.core.kinds import KNATIVE_REVISION, POD
from ingressctl.plan.describe import ready_state
from ingressctl.plan.describe.owner_chain import OwnerNode
from ingressctl.plan.describe.ready_state import ReadyState

REASON = "ModelLoadFailed"


def find_load_failure(node: OwnerNode) -> ReadyState | None:
    """Return the failure of the latest model, or None. An older model may still be served."""
    obj = node.obj or {}
    for state in map(ready_state.parse_condition, ready_state.get_conditions(obj)):
        if state.status == "False" and state.reason == REASON:
            return state
    model = (obj.get("status") or {}).get("modelStatus")
    if not isinstance(model, dict) or model.get("transitionStatus") != "BlockedByFailedLoad":
        return None
    info = model.get("lastFailureInfo")
    log = str(info.get("message") or "") if isinstance(info, dict) else ""
    message = log.strip().rpartition("\n")[2]  # the log may be a traceback
    return None if _is_outdated(node, message) else ReadyState("False", REASON, message)


def _is_outdated(node: OwnerNode, message: str) -> bool:
    """Return whether a load failure belongs to an earlier model.

    KServe keeps a failure in `modelStatus` until a later model loads or fails to load.
    """
    current = list(_walk_latest_predictor(node))
    if pods := [item for item in current if item.ref.group_kind == POD]:
        logs = (log for pod in pods if pod.state.is_unready for log in _list_crash_logs(pod))
        return not any(message in log for log in logs)
    # Knative removes the pods of a failed revision, and keeps only the reason.
    states = (item.state for item in current if item.ref.group_kind == KNATIVE_REVISION)
    return any(
        state.status == "True"
        or (state.status == "False" and not _may_be_load_failure(state, message))
        for state in states
    )


def _may_be_load_failure(revision: ReadyState, message: str) -> bool:
    return revision.reason == "ProgressDeadlineExceeded" or message in revision.message


def _walk_latest_predictor(node: OwnerNode) -> Iterator[OwnerNode]:
    for child in node.list_dependencies():
        if labels_of(child.obj or {}).get("component") not in OPTIONAL_COMPONENTS:
            yield child
            yield from _walk_latest_predictor(child)


def _list_crash_logs(pod: OwnerNode) -> Iterator[str]:
    status = get_mapping(pod.obj, "status")
    for key, state in product(
        ("initContainerStatuses", "containerStatuses"), ("state", "lastState")
    ):
        for container in list_items(status, key):
            terminated = get_mapping(container, state, "terminated")
            if terminated.get("exitCode"):
                yield get_text(terminated, "message").strip()
