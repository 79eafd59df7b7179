"""Build the graph status exactly as KServe does, for KServe-compatible mode."""

from typing import Any

from ingressctl.api.formats.mappings import get_mapping, omit_empty, omit_keys
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.sources.kserve.inferencegraph import route_builder, router_status
from ingressctl.sources.kserve.inferencegraph.route_phase import GraphRoutingResult
from ingressctl.sources.kserve.inferencegraph.scope import GraphScope

KNATIVE_TYPES = ("ConfigurationsReady", "Ready", "RoutesReady")


def build_status(scope: GraphScope, routing: GraphRoutingResult) -> dict[str, Any] | None:
    """Return the status, or None if KServe would not write one yet. Raises ConfigError."""
    if scope.graph.stopped:
        return _build_stopped_status(scope)
    if scope.is_standard:
        return _build_standard_status(scope, routing)
    return _build_knative_status(scope)


def _build_stopped_status(scope: GraphScope) -> dict[str, Any]:
    fields = omit_keys(scope.graph.status, "conditions", "url")
    ready = {"type": "Ready", "status": "False", "reason": "Stopped"}
    return {**fields, "conditions": [ready, _build_stopped_condition("True")]}


def _build_stopped_condition(status: str = "False") -> dict[str, Any]:
    return {"type": "Stopped", "status": status}


def _build_knative_status(scope: GraphScope) -> dict[str, Any]:
    """Copy the conditions and URL from the Knative Service."""
    fields = omit_keys(scope.graph.status, "conditions")
    stored = router_status.get_workload(scope)
    found = [router_status.get_condition(stored, kind) for kind in KNATIVE_TYPES]
    conditions = [omit_keys(item, "lastTransitionTime") for item in found if item is not None]
    if not conditions and scope.reader.assumes_ready(scope.graph.ref):
        conditions = [{"type": kind, "status": "True"} for kind in KNATIVE_TYPES]
    ready = next((item for item in conditions if item["type"] == "Ready"), None)
    url = router_status.get_knative_urls(scope)[0]
    if ready is not None:
        fields.pop("url", None)
        if ready["status"] == "True" and url:
            fields["url"] = url
    return {**fields, "conditions": [*conditions, _build_stopped_condition()]}


def _build_standard_status(scope: GraphScope, routing: GraphRoutingResult) -> dict[str, Any] | None:
    """Derive the status from the Deployment.

    KServe reports Ready as soon as an Available condition exists, even a False one. A compatibility
    switch uses the condition's value instead.
    """
    router, workload = router_status.get_readiness(scope), router_status.get_workload(scope)
    available = router_status.get_condition(workload, "Available")
    if available is None and not router.ready:
        return None
    fields = omit_keys(scope.graph.status, "conditions")
    if generation := get_mapping(workload, "status").get("observedGeneration"):
        fields["observedGeneration"] = generation
    ready: dict[str, Any] = {"type": "Ready", "status": "True"}
    if scope.reader.is_enabled(Switch.GRAPH_READY_REQUIRES_ROUTER) and not router.ready:
        ready |= omit_empty(status=router.status, reason=router.reason, message=router.message)
    if ready["status"] == "True":
        fields["url"] = _get_url(scope, routing)
    return {**fields, "conditions": [ready, _build_stopped_condition()]}


def _get_url(scope: GraphScope, routing: GraphRoutingResult) -> str:
    """Return the route's URL if there is one. KServe itself always reports an http URL."""
    if routing.url:
        return routing.url
    ingress = scope.load_ingress()
    scheme = ingress.urlScheme if scope.reader.is_enabled(Switch.GRAPH_CREATE_ROUTE) else "http"
    try:
        return f"{scheme}://{route_builder.render_host(scope, ingress)}"
    except naming.InvalidNameError:
        return route_builder.format_internal_url(scope)
