"""Read from an object's status why its model could not be downloaded or loaded."""

from __future__ import annotations

from ingressctl.api.refs import Raw
from ingressctl.plan.describe import ready_state
from ingressctl.plan.describe.ready_state import ReadyState

REASON = "ModelLoadFailed"


def find_load_failure(obj: Raw) -> ReadyState | None:
    """Return the failure of the latest model, or None. An older model may still be served."""
    for state in map(ready_state.parse_condition, ready_state.get_conditions(obj)):
        if state.status == "False" and state.reason == REASON:
            return state
    model = (obj.get("status") or {}).get("modelStatus")
    if not isinstance(model, dict) or model.get("transitionStatus") != "BlockedByFailedLoad":
        return None
    info = model.get("lastFailureInfo")
    log = str(info.get("message") or "") if isinstance(info, dict) else ""
    return ReadyState("False", REASON, log.strip().rpartition("\n")[2])  # may be a traceback
