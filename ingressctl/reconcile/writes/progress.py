"""Report that a Ready owner's latest spec is not served yet, or was rolled back.

Ready stays True during an update, because the previous pods and routes keep serving. Tools that use
kstatus, such as Flux, wait while the condition Reconciling is True. It is removed afterwards, since
Argo CD counts every False condition as a problem.

Ready also stays True after a rollback, so that graphs keep calling the stable version. kstatus
reports a failure for Stalled=True, but only if Reconciling does not come first.
"""

from collections.abc import Iterator, Mapping
from typing import Any

from ingressctl.api.observed_generation import is_observed
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import conditions, rollback_status, workload_progress
from ingressctl.reconcile.pipeline import ReconcileResult

CONDITION = "Reconciling"

_CANARIES_READY = "CanaryPredictorReady"


def report(
    obj: Raw,
    status: Mapping[str, Any] | None,
    result: ReconcileResult,
    snapshot: Snapshot,
    *,
    are_routes_pending: bool,
) -> Mapping[str, Any] | None:
    """Return the status with both conditions set or removed."""
    if status is None:
        return None
    status = rollback_status.with_condition(status)
    is_stalled = conditions.get_status(status, rollback_status.CONDITION)
    may_progress = conditions.get_status(status, "Ready") == "True" and not is_stalled
    message = ""
    if may_progress and rollback_status.is_comparing(status):
        message = rollback_status.COMPARING
    elif may_progress and not is_served(obj):
        message = next(_list_pending(status, result, snapshot), "")
        # The first Ready has already waited for the gateway.
        was_routed = conditions.get_status(obj.get("status") or {}, result.outcome.ready_condition)
        if not message and are_routes_pending and was_routed == "True":
            message = "the routes have not reached the gateway yet"
    if message:
        return conditions.set_informational(
            status, CONDITION, "True", reason="Progressing", message=message
        )
    has_condition = conditions.get_status(status, CONDITION)
    return conditions.omit_conditions(status, (CONDITION,)) if has_condition else status


def is_final(stored: Mapping[str, Any]) -> bool:
    """Return whether `report` has nothing to add to or remove from an unchanged status."""
    is_updating = conditions.get_status(stored, CONDITION) or rollback_status.is_comparing(stored)
    return not is_updating and rollback_status.with_condition(stored) == stored


def is_served(obj: Raw) -> bool:
    """Return whether the stored status reports the latest spec as served.

    Scaling and restarts after that are no update, and do not bring the condition back.
    """
    stored = obj.get("status") or {}
    return (
        is_observed(obj)
        and conditions.get_status(stored, "Ready") == "True"
        and not conditions.get_status(stored, CONDITION)
    )


def _list_pending(
    status: Mapping[str, Any], result: ReconcileResult, snapshot: Snapshot
) -> Iterator[str]:
    written = {*map(ref_of, result.changes.created), *map(ref_of, result.changes.changed)}
    rollout = result.outcome.rollout
    is_reverted = rollout and rollout.progress.is_reverted  # its latest revision never gets a pod
    for ref in (child.ref for child in result.outcome.children):
        if ref.group_kind not in (DEPLOYMENT, KNATIVE_SERVICE):
            continue
        stored = snapshot.get(ref)
        is_updating = stored and not (is_reverted or workload_progress.is_rolled_out(stored))
        if ref in written or is_updating:
            yield f"{ref} is being updated"
    if conditions.get_status(status, _CANARIES_READY) == "False":
        yield "a canary is not ready"
