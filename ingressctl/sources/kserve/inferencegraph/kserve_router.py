"""Make a router that KServe manages follow the addresses of its services.

KServe copies each address into the router's arguments, but does not watch the services. Any write
to the graph makes it copy them again, so a status annotation changes when the router is outdated.
For the same reason, writes that can wait do so until a new address has pods.
"""

import hashlib
from collections.abc import Iterator
from typing import NamedTuple

from ingressctl.api import calls, service_hosts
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
    is_premature: bool = False
    """Whether a write to the graph may make KServe give the router an address without pods."""


def check(scope: GraphScope) -> RouterUpdate:
    """Compare the router's URLs with the addresses that KServe would give it now."""
    if not (scope.reader.settings.controller.follows_workloads and scope.reader.snapshot.is_live):
        return RouterUpdate()
    router = router_status.get_workload(scope)
    if router is None:
        return RouterUpdate()
    steps = list(_iter_steps(scope, router))
    moved = {host for called, service in steps if (host := _get_address_host(service)) != called}
    # KServe publishes an address before it has pods, and updates all steps together.
    if moved and all(_is_serving(scope, host) for host in moved):
        # With the generation, the value also changes if the same move is needed twice.
        text = f"{router['metadata'].get('generation')} {sorted(moved)}"
        return RouterUpdate(_UPDATING, hashlib.sha256(text.encode()).hexdigest()[:16])
    was_updating = conditions.get_reason(scope.graph.status, status.RESOLVED) == _UPDATING.reason
    is_premature = bool(moved) or any(_is_about_to_move(scope, *step) for step in steps)
    if was_updating and (moved or not workload_progress.is_rolled_out(router)):
        return RouterUpdate(_UPDATING, is_premature=is_premature)
    return RouterUpdate(is_premature=is_premature)


def _iter_steps(scope: GraphScope, router: Raw) -> Iterator[tuple[str, Raw]]:
    """Yield the called host and the service of each step whose address KServe resolves."""
    called = {call.field: call.host for call in calls.list_calls(router)}
    for call in calls.list_calls(scope.graph.raw):
        if not (call.target and call.target.group_kind == inferenceservices.KIND):
            continue
        service = scope.reader.get(call.target)
        if service is None or call.field not in called or _is_own_host(called[call.field], service):
            continue
        yield called[call.field], service


def _is_about_to_move(scope: GraphScope, called: str, obj: Raw) -> bool:
    """Return whether KServe has yet to replace a component's address with one that has no pods."""
    service = inferenceservices.parse_lenient(obj)
    name = service_hosts.get_name(called).removesuffix(inferenceservices.LEGACY_SUFFIX)
    if service is None or name == service.name:
        return False
    entry = service.object_name("predictor" if service.spec.transformer is None else "transformer")
    return entry != name and not _is_serving(scope, entry)


def _is_own_host(host: str, service: Raw) -> bool:
    """Return whether a host is a service's own routed address, NAME.NAMESPACE.

    A router from before the takeover calls that host, whose route follows every change.
    """
    is_routed = host == _get_address_host(route_status.decode(service))
    return is_routed and service_hosts.get_name(host) == service["metadata"]["name"]


def _get_address_host(service: Raw) -> str:
    return urls.get_host(str(get_mapping(service, "status", "address").get("url") or ""))


def _is_serving(scope: GraphScope, host: str) -> bool:
    name = service_hosts.get_name(host)
    if deployment := scope.reader.get(scope.build_ref(DEPLOYMENT, name)):
        return workload_progress.count_pods(deployment) > 0
    knative = scope.reader.get(scope.build_ref(KNATIVE_SERVICE, name))
    return conditions.get_status(get_mapping(knative, "status"), "RoutesReady") == "True"
