"""Remove the routes of a stopped service."""

from __future__ import annotations

from ingressctl.api.switches import Switch
from ingressctl.core.outcome import Keep
from ingressctl.sources.kserve.common import visibility
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext, RoutingResult


def reconcile_routes(context: RoutingContext, mode: str) -> RoutingResult:
    """Return no routes, and set IngressReady to False with reason Stopped.

    In Standard mode, KServe skips this for services that are not exposed.
    """
    if mode == "Standard" and not context.reads.differs(Switch.PRUNE_STALE_ROUTES):
        local = visibility.is_local_in_standard_mode(
            context.service, context.ingress, context.reads
        )
        if local or context.ingress.disableIngressCreation:
            context.draft.conditions.set("IngressReady", "True")
            return RoutingResult(keep=Keep(everything=True))
    context.draft.fields.pop("url", None)
    context.draft.fields.pop("address", None)
    context.draft.conditions.set("IngressReady", "False", "Stopped")
    return RoutingResult()
