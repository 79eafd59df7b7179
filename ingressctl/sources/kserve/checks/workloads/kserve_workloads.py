"""Check for workloads that KServe leaves behind or fails to update."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve.inferenceservices import (
    OPTIONAL_COMPONENTS,
    FieldTypeError,
    InferenceService,
)
from ingressctl.api.refs import Ref, kind_of, ref_of, uid_of
from ingressctl.core.calls import callers
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.kinds import DEPLOYMENT, HTTP_ROUTE, KNATIVE_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.cluster_local import has_knative_local_label
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.inferenceservice import views

if TYPE_CHECKING:
    from ingressctl.sources.kserve.inferencegraph import graph_json
else:
    graph_json = DeferredModule("ingressctl.sources.kserve.inferencegraph.graph_json")


def check(context: KServeContext) -> Iterator[Finding]:
    """Check each service for the changes that the cluster's controllers cannot make safely."""
    controller = context.settings.controller
    for service in context.services:
        if not controller.workloads.deletes_removed_components:
            yield from _check_leftovers(service, context)
        if service.stopped:
            continue
        if not controller.routes.updates_graph_routers:
            yield from _check_routers(_find_previous(service, context), service, context)


def _find_previous(service: InferenceService, context: KServeContext) -> InferenceService:
    """Return a service as it was before the change, or as it is if it has no earlier version."""
    previous = context.base.previous
    stored = None if previous is None else previous.get(service.ref)
    try:
        return views.read(stored, context.reader) if stored else service
    except FieldTypeError:
        return service


def _check_routers(
    before: InferenceService, after: InferenceService, context: KServeContext
) -> Iterator[Finding]:
    """Report the graphs whose routers lack a service's current address."""
    address = get_text(after.status, "address", "url")
    if not address:
        return
    entry = after.object_name(after.entry)
    has_moved = entry != before.object_name(before.entry) and f"//{entry}." in address
    # Without the revert, the graph would call the withdrawn transformer too.
    is_withdrawal = after.ref in context.settings.reverted and after.entry == "predictor"
    for caller in callers.list_callers(after, entry, context.reader):
        if caller.kind != "graph" or caller.host:
            continue
        steps = _read_router(caller.ref, context)
        is_stale = address not in steps if steps else has_moved
        if is_stale:
            yield Finding.of(
                codes.ROUTER_KEEPS_OLD_ADDRESS,
                caller.ref,
                after.ref,
                service=str(after.ref),
                address=address,
            ).lower_if(is_withdrawal)


def _read_router(graph: Ref, context: KServeContext) -> str:
    """Return the resolved graph of a running router, or "" if only files define it."""
    for kind in (DEPLOYMENT, KNATIVE_SERVICE):
        router = context.snapshot.get(Ref(*kind, graph.namespace, graph.name))
        if router and uid_of(router):
            return graph_json.get_stored_argument(router) or ""
    return ""


def _check_leftovers(service: InferenceService, context: KServeContext) -> Iterator[Finding]:
    """Report the objects of a transformer or explainer that the spec no longer has."""
    owned = context.snapshot.owned(service.owner)
    for component in OPTIONAL_COMPONENTS:
        name = service.object_name(component)
        left = {kind_of(obj): obj for obj in owned if ref_of(obj).name == name}
        if not left or component in dict(service.components):
            continue
        if KNATIVE_SERVICE in left:
            kinds, is_public = "ksvc", not has_knative_local_label(left[KNATIVE_SERVICE])
        elif HTTP_ROUTE in left:
            kinds, is_public = "httproute,deployment,service,hpa", True
        else:
            kinds, is_public = "deployment,service,hpa", False
        yield Finding.of(
            codes.REMOVED_COMPONENT_KEEPS_RUNNING,
            service.ref,
            component=component,
            name=name,
            namespace=service.namespace,
            kinds=kinds,
            exposure=", and its public host still leads to the model" if is_public else "",
        ).lower_if(not is_public or service.ref in context.settings.reverted)
