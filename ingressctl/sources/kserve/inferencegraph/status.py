"""Build a graph's status and Events from the results of the reconcile phases.

Ready aggregates GraphValid, ServicesResolved, RouterReady and, if it applies, RouteReady.
"""

from collections.abc import Iterable, Mapping
from typing import Any

from ingressctl.api.kserve import modes
from ingressctl.api.records import replace
from ingressctl.api.switches import Switch
from ingressctl.core.results.outcome import Event
from ingressctl.core.status.conditions import (
    Conditions,
    ConditionState,
    get_condition,
    get_reason,
    get_status,
)
from ingressctl.core.values import Value
from ingressctl.sources.kserve.inferencegraph import graph_updates, route_builder, router_status
from ingressctl.sources.kserve.inferencegraph.route_phase import GraphRoutingResult
from ingressctl.sources.kserve.inferencegraph.router_status import STOPPED
from ingressctl.sources.kserve.inferencegraph.scope import GraphScope
from ingressctl.sources.kserve.inferencegraph.targets import UnresolvedTarget
from ingressctl.sources.kserve.inferencegraph.view import GraphView

VALID, RESOLVED, ROUTER, ROUTE = "GraphValid", "ServicesResolved", "RouterReady", "RouteReady"
MAX_LISTED_PROBLEMS = 5


class PhaseResults(Value, frozen=True):
    """The result of each phase of one reconcile."""

    valid: ConditionState
    resolved: ConditionState
    router: ConditionState
    routing: GraphRoutingResult


def build_status(scope: GraphScope, results: PhaseResults) -> dict[str, Any]:
    """Return the complete status."""
    graph = scope.graph
    if results.valid.ready and results.resolved.ready:
        previous = get_reason(graph.status, ROUTER)
        was_unresolved = get_status(graph.status, RESOLVED) in ("False", "Unknown")
        router = graph_updates.check_progress(
            scope, results.router, previous, was_unresolved=was_unresolved
        )
        results = replace(results, router=router)
    routed = scope.is_standard or results.routing.lost or results.routing.decides_url
    dependents = (VALID, RESOLVED, ROUTER, *((ROUTE,) if routed else ()))
    conditions = Conditions(dependents)
    states = {VALID: results.valid, RESOLVED: results.resolved, ROUTER: results.router}
    if routed:
        states[ROUTE] = results.routing.said
    for kind, state in states.items():
        conditions.set(kind, *state)
    conditions.set("Stopped", "True" if graph.stopped else "False")
    if not scope.is_standard and not graph.stopped:
        _copy_knative_conditions(scope, conditions)
    return {**_build_fields(scope, results), "conditions": conditions.dump()}


def _build_fields(scope: GraphScope, results: PhaseResults) -> dict[str, Any]:
    graph = scope.graph
    fields: dict[str, Any] = {}
    if graph.generation:
        fields["observedGeneration"] = graph.generation
    if scope.reader.is_enabled(Switch.GRAPH_KEEP_DEPLOYMENT_MODE):
        fields[modes.STATUS_FIELD] = scope.mode
    if graph.stopped:
        return fields
    if scope.is_standard:
        url, address = _get_standard_url(scope, results), route_builder.format_internal_url(scope)
    else:
        url, address = router_status.get_knative_urls(scope)
        is_kept = results.router == graph_updates.UPDATING and graph.status.get("url")
        url = url if (results.router.ready or is_kept) and not results.routing.lost else ""
        if results.routing.decides_url:
            url = _get_standard_url(scope, results)
    if url:
        fields["url"] = url
    if address and (url or scope.is_standard):
        fields["address"] = {"url": address}
    return fields


def _get_standard_url(scope: GraphScope, results: PhaseResults) -> str:
    """Return the URL, keeping the stored one during a failure unless the host is lost."""
    if results.routing.url or results.routing.lost:
        return results.routing.url
    return str(scope.graph.status.get("url") or "")


def _copy_knative_conditions(scope: GraphScope, conditions: Conditions) -> None:
    for kind in ("ConfigurationsReady", "RoutesReady"):
        observed = router_status.get_condition(router_status.get_workload(scope), kind)
        if observed is not None:
            conditions.set(kind, *ConditionState.of(observed))


def build_stopped_results() -> PhaseResults:
    """Return the results for a stopped graph, which is not validated or resolved."""
    unknown = ConditionState("Unknown", STOPPED.reason, STOPPED.message)
    return PhaseResults(unknown, unknown, STOPPED, GraphRoutingResult(STOPPED))


def build_resolved_condition(problems: Iterable[UnresolvedTarget]) -> ConditionState:
    """Return ServicesResolved, listing any targets that could not be resolved."""
    listed = tuple(problems)
    if not listed:
        return ConditionState("True")
    texts = [f"{problem.path}: {problem.message}" for problem in listed[:MAX_LISTED_PROBLEMS]]
    more = len(listed) - len(texts)
    message = "; ".join([*texts, *([f"{more} more"] if more else [])])
    failed = [problem for problem in listed if not problem.is_starting]
    return ConditionState("False" if failed else "Unknown", (failed or listed)[0].reason, message)


def build_events(graph: GraphView, status: Mapping[str, Any]) -> tuple[Event, ...]:
    """Return an Event if Ready changed. The plan layer reports other conditions."""
    before, now = get_condition(graph.status, "Ready"), get_condition(status, "Ready")
    was_ready = before.get("status") == "True"
    if now.get("status") == "True" and not was_ready:
        text = f"InferenceGraph [{graph.name}] is Ready"
        return (Event("Normal", "InferenceGraphReady", text, topic="Ready"),)

    was_waiting = before.get("status") == "Unknown" and "url" in graph.status
    if (was_ready or was_waiting) and now.get("status") == "False":
        detail = str(now.get("message") or "")
        text = f"InferenceGraph [{graph.name}] is no longer Ready: {detail}".rstrip(": ")
        return (Event("Warning", "InferenceGraphNotReady", text, topic="Ready"),)
    return ()
