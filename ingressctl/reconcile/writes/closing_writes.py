"""Plan the writes that close hosts, so that they depend on no other write."""

from __future__ import annotations

from ingressctl.api.refs import uid_of
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.values import replace
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes.safe_pruning import Delete
from ingressctl.reconcile.writes.write_plan import Fallback, WritePlan


def add_to_plan(plan: WritePlan, result: ReconcileResult, snapshot: Snapshot) -> WritePlan:
    """Add the withdrawals, and a fallback for each route that is closed by an update."""
    withdrawals = result.outcome.withdrawals
    if not (withdrawals or result.closing):
        return plan
    patched = {patch.ref for patch in plan.patches}
    patches = (*(patch for patch in withdrawals if patch.ref not in patched), *plan.patches)
    updated = {patch.ref for patch in patches}
    updated.update(apply.ref for stage in plan.stages for apply in stage)
    fallbacks = tuple(
        Fallback(patch, Delete(ref, uid_of(snapshot.get(ref) or {})))
        for ref, patch in result.served.exposing.items()
        if ref in updated and ref in result.closing
    )
    return replace(plan, patches=patches, fallbacks=fallbacks, revokes_access=True)
