"""Derive readiness from an HTTPRoute's status."""

from collections.abc import Iterable, Mapping
from typing import Any

from ingressctl.api.refs import Raw, Ref
from ingressctl.api.switches import Switch
from ingressctl.core.model import Route
from ingressctl.core.provider import Readiness
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.providers.gateway_api import emit, route_conditions, service_parents

NO_PARENT = Readiness.unready(
    "ParentStatusNotAvailable", "HttpRouteNotReady", 1.0, wait=GatewayWait.FIRST_REPORT
)
REQUIRED_CONDITIONS = ("Accepted", "ResolvedRefs")


def check_readiness(route: Route, name: str, *, reader: Reader) -> Readiness:
    """Return whether the named HTTPRoute is accepted by its Gateways."""
    obj = reader.get(Ref("gateway.networking.k8s.io", "HTTPRoute", route.ref.namespace, name))
    if obj is None or "status" not in obj:
        return Readiness.accepted() if reader.assumes_ready(route.owner.ref) else NO_PARENT
    parents = (obj.get("status") or {}).get("parents") or ()
    if not parents:
        return NO_PARENT
    if reader.is_enabled(Switch.CURRENT_PARENT_STATUS):
        return _check_parents(obj, route, parents)
    # Fail on any False condition, as KServe does, whatever its parent or generation.
    for parent in parents:
        for condition in parent.get("conditions") or ():
            if condition.get("status") == "False":
                return _build_rejection(condition)
    return Readiness.accepted()


def _check_parents(obj: Raw, route: Route, parents: Iterable[Mapping[str, Any]]) -> Readiness:
    """Require current Accepted and ResolvedRefs conditions from each parent, and no failure."""
    generation = (obj.get("metadata") or {}).get("generation")
    gateways = {
        entry.name for group in route.groups for entry in group.entries if entry.kind == "gateway"
    }
    services = {
        f"{route.ref.namespace}/{service_parents.get_name(group)}"
        for group in route.groups
        if group.mesh_port
    }
    # A policy controller adds an entry of its own, and so does each listener of some gateways.
    by_name = {
        emit.format_parent_name(parent.get("parentRef") or {}, route.ref.namespace): parent
        for parent in sorted(parents, key=lambda parent: _rank_entry(parent, obj))
    }
    for name in sorted(gateways | services):
        if name not in by_name:
            return NO_PARENT
        found = _check_parent(by_name[name], generation)
        if found.ready is not True:
            return found
    for failure in route_conditions.list_failures(obj):
        name = emit.format_parent_name(failure.parent, route.ref.namespace)
        is_blocking = failure.is_current and route_conditions.blocks_readiness(failure.condition)
        if is_blocking and name in gateways | services:
            return _build_rejection(failure.condition)
    return Readiness.accepted()


def _rank_entry(entry: Raw, obj: Raw) -> tuple[bool, bool, bool]:
    """Rank a Gateway's status entries. The highest is its current verdict on the route."""
    accepted = conditions.get_condition(entry, "Accepted")
    is_current = route_conditions.is_current(accepted, obj)
    return bool(accepted), is_current, accepted.get("status") == "True"


def _check_parent(parent: Mapping[str, Any], generation: object) -> Readiness:
    by_type = {str(item.get("type")): item for item in parent.get("conditions") or ()}
    for kind in REQUIRED_CONDITIONS:
        condition = by_type.get(kind)
        if condition is None:
            return Readiness.unready(
                f"{kind}NotReported",
                f"HTTPRoute has no {kind} condition",
                1.0,
                wait=GatewayWait.FIRST_REPORT,
            )
        observed = condition.get("observedGeneration")
        if observed is not None and generation is not None and observed != generation:
            message = f"HTTPRoute is at generation {generation}, but its status is for {observed}"
            return Readiness.unknown(
                "StatusOutdated", message, 1.0, wait=GatewayWait.CURRENT_REPORT
            )
        if condition.get("status") == "False":
            return _build_rejection(condition)
        if condition.get("status") != "True":
            message = str(condition.get("message") or "")
            return Readiness.unknown(str(condition.get("reason") or kind), message, 1.0)
    return Readiness.accepted()


def _build_rejection(condition: Mapping[str, Any]) -> Readiness:
    message = str(condition.get("message") or "")
    return Readiness.unready(str(condition.get("reason") or ""), message, 1.0)
