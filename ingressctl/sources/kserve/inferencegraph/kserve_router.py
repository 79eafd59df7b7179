"""Make a router that KServe manages follow the addresses of its services.

KServe copies each address into the router's arguments, but does not watch the services. Any write
to the graph makes it copy them again, so a status annotation changes when the router is outdated.
"""

from __future__ import annotations

import hashlib
from typing import NamedTuple

from ingressctl.api import calls
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.network import urls
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.refs import Raw
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE
from ingressctl.core.status import conditions, route_status, workload_progress
from ingressctl.core.status.conditions import ConditionState
from ingressctl.sources.kserve.inferencegraph import router_status, status
from ingressctl.sources.kserve.inferencegraph.scope import GraphScope

_UPDATING = ConditionState(
    "Unknown", "RouterUpdating", "routers still call the previous address of a service"
)


class RouterUpdate(NamedTuple):
    """The ServicesResolved condition, and the annotation's value if KServe has to act."""

    resolved: ConditionState = ConditionState("True")
    request: str = ""


def check(scope: GraphScope) -> RouterUpdate:
    """Compare the router's URLs with the addresses that KServe would give it now."""
    if not (scope.reader.settings.controller.follows_workloads and scope.reader.snapshot.is_live):
        return RouterUpdate()
    router = router_status.get_workload(scope)
    if router is None:
        return RouterUpdate()
    moved = _find_moved_hosts(scope, router)
    # KServe publishes an address before it has pods, and updates all steps together.
    if moved and all(_is_serving(scope, host) for host in moved):
        # With the generation, the value also changes if the same move is needed twice.
        text = f"{router['metadata'].get('generation')} {sorted(moved)}"
        return RouterUpdate(_UPDATING, hashlib.sha256(text.encode()).hexdigest()[:16])
    was_updating = conditions.get_reason(scope.graph.status, status.RESOLVED) == _UPDATING.reason
    if was_updating and (moved or not workload_progress.is_rolled_out(router)):
        return RouterUpdate(_UPDATING)
    return RouterUpdate()


def _find_moved_hosts(scope: GraphScope, router: Raw) -> set[str]:
    """Return the new hosts of the services that the router calls at another one."""
    called, moved = {call.field: call.host for call in calls.list_calls(router)}, set()
    for call in calls.list_calls(scope.graph.raw):
        if not (call.target and call.target.group_kind == inferenceservices.KIND):
            continue
        service = scope.reader.get(call.target)
        if service is None or call.field not in called or _is_own_host(called[call.field], service):
            continue
        if (host := _get_address_host(service)) != called[call.field]:
            moved.add(host)
    return moved


def _is_own_host(host: str, service: Raw) -> bool:
    """Return whether a host is a service's own routed address, NAME.NAMESPACE.

    A router from before the takeover calls that host, whose route follows every change.
    """
    is_routed = host == _get_address_host(route_status.decode(service))
    return is_routed and host.partition(".")[0] == service["metadata"]["name"]


def _get_address_host(service: Raw) -> str:
    return urls.get_host(str(get_mapping(service, "status", "address").get("url") or ""))


def _is_serving(scope: GraphScope, host: str) -> bool:
    name = host.partition(".")[0]
    if deployment := scope.reader.get(scope.build_ref(DEPLOYMENT, name)):
        return workload_progress.count_pods(deployment) > 0
    knative = scope.reader.get(scope.build_ref(KNATIVE_SERVICE, name))
    return conditions.get_status(get_mapping(knative, "status"), "RoutesReady") == "True"
