"""Remove the workloads of a stopped service.

The first reconcile after a stop clears the status except for the mode, so revision tracking
restarts when the service resumes.
"""

from __future__ import annotations

from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import readiness
from ingressctl.sources.kserve.inferenceservice.workloads import stale_workloads
from ingressctl.sources.kserve.inferenceservice.workloads.phase_result import ComponentsResult

REASON = "Stopped"
CONDITION = "Stopped"


def reconcile(scope: ServiceScope) -> ComponentsResult:
    """Mark all workloads for deletion and all components as Stopped."""
    draft = scope.draft
    if not draft.conditions.is_true(CONDITION):
        draft.reset()
    for name, _ in scope.service.components:
        draft.conditions.set(readiness.READY[name], "False", REASON)
    if scope.service.canaries and scope.is_standard:
        draft.conditions.set("CanaryPredictorReady", "False", REASON)
    return ComponentsResult(gone=stale_workloads.list_all(scope))
