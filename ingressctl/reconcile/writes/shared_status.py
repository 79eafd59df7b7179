"""Spare KServe the status updates that only report progress.

Each of them starts a reconcile in KServe, and makes the one under way fail with a conflict and a
Warning. So routes that stay unready report their new reason only once nothing else is changing.
"""

from datetime import datetime

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core import waits
from ingressctl.core.drift import managed_fields
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import route_status
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes.write_plan import WritePlan


def defer_progress(
    plan: WritePlan, obj: Raw, result: ReconcileResult, snapshot: Snapshot, now: datetime
) -> WritePlan:
    """Return the plan without its status if that can wait, and is likely to change again soon."""
    if plan.status is None or result.errors or result.is_withdrawn:
        return plan
    if not route_status.is_progress(obj, plan.status):
        return plan
    changes = [managed_fields.get_last_foreign_time(obj), now if plan.writes_routes else None]
    for route in filter(None, map(snapshot.get, map(ref_of, result.output.objects))):
        changes.append(managed_fields.get_last_write_time(route))
        changes.append(managed_fields.get_last_status_time(route))
    delay = max(waits.compute_settling(snapshot.settle, changed, now) for changed in changes)
    if not delay:
        return plan
    requeue_after = waits.select_earliest(plan.requeue_after, delay)
    return replace(plan.without_status(), is_transient=False, requeue_after=requeue_after)
