"""Read the observed or assumed status of a graph's router workload."""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.refs import Raw
from ingressctl.core import naming, waits
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE
from ingressctl.core.status import workload_progress
from ingressctl.core.status.conditions import ConditionState
from ingressctl.sources.kserve.common import domain_templates
from ingressctl.sources.kserve.inferencegraph import knative_workload
from ingressctl.sources.kserve.inferencegraph.scope import GraphScope

ASSUMED = ConditionState("True", "AssumedReady", "the input has no status; assumed to be ready")
STOPPED = ConditionState("False", "Stopped", "the graph is stopped")


def get_workload(scope: GraphScope) -> Raw | None:
    """Return the router's stored Deployment or Knative Service.

    If ingressctl manages workloads, an object that the graph does not control is ignored.
    """
    stored = scope.reader.get(scope.build_ref(DEPLOYMENT if scope.is_standard else KNATIVE_SERVICE))
    foreign = stored is not None and not scope.graph.owner.controls(stored)
    return None if foreign and scope.writes_workloads else stored


def get_condition(obj: Raw | None, kind: str) -> Mapping[str, Any] | None:
    """Return a condition of a stored object, or None."""
    found = ((obj or {}).get("status") or {}).get("conditions") or ()
    return next((item for item in found if item.get("type") == kind), None)


def get_readiness(scope: GraphScope) -> ConditionState:
    """Return the readiness of the router's pods."""
    stored = get_workload(scope)
    observed = get_condition(stored, "Available" if scope.is_standard else "Ready")
    if observed is not None:
        is_waiting = observed.get("status") == "False" and _is_starting(scope, stored or {})
        state = ConditionState.of(observed)
        return state._replace(status="Unknown") if is_waiting else state
    if scope.reader.assumes_ready(scope.graph.ref):
        return ASSUMED
    kind = "Deployment" if scope.is_standard else "Knative Service"
    return ConditionState(
        "Unknown", "RouterStarting", f"the {kind} has not reported its status yet"
    )


def _is_starting(scope: GraphScope, workload: Raw) -> bool:
    return waits.is_reported_as_progress(scope.reader) and workload_progress.is_starting(workload)


def get_knative_urls(scope: GraphScope) -> tuple[str, str]:
    """Return the Knative Service's URL and address, predicted if readiness is assumed."""
    status = (get_workload(scope) or {}).get("status") or {}
    url = str(status.get("url") or "")
    address = str((status.get("address") or {}).get("url") or "")
    if url or not scope.reader.assumes_ready(scope.graph.ref):
        return url, address
    graph = scope.graph
    internal = f"http://{domain_templates.format_internal_host(graph, graph.name, scope.reader)}"
    try:
        host = knative_workload.render_host(scope)
    except naming.InvalidNameError:
        return "", internal
    return f"http://{host}", internal
