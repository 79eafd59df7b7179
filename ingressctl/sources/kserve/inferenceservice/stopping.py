"""Remove the workloads and routes of a stopped service.

The first reconcile after a stop clears the status except for the mode and the saved stable
revisions, so revision tracking restarts when the service resumes.
"""

from ingressctl.api.switches import Switch
from ingressctl.core.results.outcome import KEEP_ALL
from ingressctl.sources.kserve.common import visibility
from ingressctl.sources.kserve.inferenceservice import readiness
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext, RoutingResult
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.status import saved_revisions
from ingressctl.sources.kserve.inferenceservice.workloads import stale_workloads

REASON = "Stopped"
CONDITION = "Stopped"


def reconcile_workloads(scope: ServiceScope) -> ComponentsResult:
    """Mark all workloads for deletion and all components as Stopped."""
    draft = scope.draft
    if not draft.conditions.is_true(CONDITION):
        for name, _ in scope.service.components:
            saved_revisions.save(scope, name)
        saved = saved_revisions.read(draft.fields)
        draft.reset()
        saved_revisions.write(scope, saved)
    for name, _ in scope.service.components:
        draft.conditions.set(readiness.READY[name], "False", REASON)
    if scope.service.canaries and scope.is_standard:
        draft.conditions.set("CanaryPredictorReady", "False", REASON)
    return ComponentsResult(deletes=stale_workloads.list_all(scope))


def reconcile_routes(context: RoutingContext, mode: str) -> RoutingResult:
    """Return no routes, and set IngressReady to False with reason Stopped.

    In Standard mode, KServe skips this for services that are not exposed, unless it routes them
    with an Ingress.
    """
    may_skip = (
        mode == "Standard"
        and not context.reader.is_enabled(Switch.PRUNE_STALE_ROUTES)
        and context.traits.route_api != "Ingress"
    )
    if may_skip and visibility.is_unexposed(context.service, context.ingress, context.reader):
        context.draft.conditions.set("IngressReady", "True")
        return RoutingResult(keep=KEEP_ALL)
    context.draft.fields.pop("url", None)
    context.draft.fields.pop("address", None)
    context.draft.conditions.set("IngressReady", "False", "Stopped")
    return RoutingResult()
