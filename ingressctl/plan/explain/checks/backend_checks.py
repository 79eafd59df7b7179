"""Check that each backend on a request's path has the port and the pods to answer it."""

from collections.abc import Iterator

from ingressctl.api import service_hosts
from ingressctl.api.refs import Raw, Ref, controller_ref, is_alias, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import DESTINATION_RULE, HTTP_ROUTE
from ingressctl.core.model import Service
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.core.table import Hop
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import knative_rejections, knative_services
from ingressctl.plan.checks.routes import cross_namespace
from ingressctl.plan.explain.checks import gateway_checks, service_checks
from ingressctl.plan.explain.model import Attempt, Branch, walk
from ingressctl.plan.routing.gateway_topology import MESH, GatewayTopology
from ingressctl.providers.gateway_api import backends
from ingressctl.providers.gateway_api.provider import is_granted_by_controller
from ingressctl.providers.istio import gateways

_PLACEHOLDER_PORTS = (80, 443)
"""The ports of the Service that Knative creates for each of its Services and tags."""


def check(attempt: Attempt, topology: GatewayTopology) -> Iterator[Finding]:
    """Check the gateway of one hop, and the backends that it forwards to."""
    if find_traits(attempt.provider, topology.reader).route_api == "VirtualService":
        for entry in _list_gateways(attempt, topology):
            yield from gateway_checks.check(entry, topology)
    for entry in (attempt.entry, *attempt.also):
        yield from gateway_checks.check_shared(entry, attempt.request.bare_host, topology)
    if isinstance(attempt.answer, Hop):
        for branch in _list_forwarding_branches(attempt):
            yield from _check_branch(attempt, attempt.answer.rule.source, branch, topology)


def check_admission(attempt: Attempt, reader: Reader) -> Iterator[Finding]:
    """Report the revisions on a request's path whose Knative Service the webhook would reject."""
    for hop in walk(attempt):
        for branch in hop.branches:
            ref = _find_service(branch, reader) if branch.share else None
            if ref is None:
                continue
            owner = knative_services.find_revision_owner(ref, reader.snapshot)
            if owner:
                yield from knative_rejections.check_service(owner, reader)


def _list_forwarding_branches(attempt: Attempt) -> list[Branch]:
    """Return the branches that receive requests and that the gateway does not answer itself."""
    return [branch for branch in attempt.branches if branch.share and not branch.status]


def _find_service(branch: Branch, reader: Reader) -> Ref | None:
    """Return the Service that a branch points to, or None for a host outside the cluster."""
    target = branch.split.target
    if isinstance(target, Service):
        return target.ref
    return service_hosts.parse_local(target.host, reader.settings.cluster_domain)


def _list_gateways(attempt: Attempt, topology: GatewayTopology) -> Iterator[str]:
    """Yield the gateways that a request enters, and the local ones that should have served it.

    If a cluster-local host ends up at a public gateway, the error is in the local gateway.
    """
    yield from (entry for entry in (attempt.entry, *attempt.also) if entry != MESH)
    host, domain = attempt.request.bare_host, topology.reader.settings.cluster_domain
    if attempt.entry not in topology.local and naming.is_in_cluster(host, domain):
        yield from sorted(topology.private - {MESH})


def _check_branch(
    attempt: Attempt, route: Ref, branch: Branch, topology: GatewayTopology
) -> Iterator[Finding]:
    reader, target, port = topology.reader, branch.split.target, branch.split.port
    ref = _find_service(branch, reader)
    if ref is None:
        return
    if isinstance(target, Service) and attempt.entry != MESH:
        yield from _check_grant(route, ref, reader)
    if (service := _resolve_alias(reader.get(ref), reader)) is None:
        if not reader.exists(ref) and port and port not in _PLACEHOLDER_PORTS:
            yield from _check_placeholder(route, ref, port, reader)
        return
    if branch.split.subset:
        yield from service_checks.check_subset(route, service, branch.split.subset, reader)
    entry = topology.find_gateway(target)
    ports = [item.get("port") for item in get_spec(service).get("ports") or ()]
    if entry:
        yield from _check_plain_text(attempt, route, ref, port, entry, reader)
    if not port and ports[1:]:
        yield from _check_implied_port(attempt, route, service, entry, reader)
        return
    port = port or next(iter(ports), 0)
    yield from service_checks.check(service, port, reader)
    if entry:
        yield from gateway_checks.check_service_port(entry, service, port, reader)


def _check_grant(route: Ref, service: Ref, reader: Reader) -> Iterator[Finding]:
    """Report an assumed ReferenceGrant. If one is known to be missing, the trace shows a 500."""
    if route.group != HTTP_ROUTE[0] or backends.may_refer(route, service, reader):
        return
    obj = reader.get(route)
    is_generated = obj is not None and controller_ref(obj) is not None
    if obj and not (is_generated and is_granted_by_controller(service, reader)):
        yield cross_namespace.report_missing_grant(route, service, is_known=False)


def _resolve_alias(service: Raw | None, reader: Reader) -> Raw | None:
    if service is None or not is_alias(service):
        return service
    host = str(service["spec"].get("externalName"))
    ref = service_hosts.parse_local(host, reader.settings.cluster_domain)
    return reader.get(ref) if ref else None


def _check_placeholder(route: Ref, ref: Ref, port: int, reader: Reader) -> Iterator[Finding]:
    if knative_services.is_placeholder(ref, reader.snapshot):
        yield Finding.of(
            codes.PORT_NOT_SERVED,
            route,
            problem=f"{ref} belongs to a Knative Service and has no port {port}",
            remedy="use port 80, whatever the port of the container",
        )


def _check_plain_text(
    attempt: Attempt, route: Ref, service: Ref, port: int, next_gateway: str, reader: Reader
) -> Iterator[Finding]:
    """Report a route that sends plain text to another gateway's TLS port.

    Istio does so unless a DestinationRule originates TLS.
    """
    if find_traits(attempt.provider, reader).route_api != "VirtualService":
        return
    used = port or attempt.request.port
    servers = gateways.list_servers(gateways.find(next_gateway, reader) or {})
    if {server.scheme for server in servers if server.port == used} != {"https"}:
        return
    hosts = (str(get_spec(rule).get("host")) for rule in reader.list(DESTINATION_RULE))
    if not any(host.startswith(("*", service.name)) for host in hosts):
        yield Finding.of(
            codes.PORT_NOT_SERVED,
            route,
            problem=f"Istio sends plain text to port {used} of {service}, which expects TLS",
            remedy="set destination.port.number to the gateway's HTTP port, usually 80",
        )


def _check_implied_port(
    attempt: Attempt, route: Ref, service: Raw, next_gateway: str, reader: Reader
) -> Iterator[Finding]:
    """Check the port of a destination that names none.

    Istio then uses the port on which it received the request.
    """
    port, ref = attempt.request.port, ref_of(service)
    if find_traits(attempt.provider, reader).route_api != "VirtualService" or attempt.entry == MESH:
        return
    is_known = bool(port and gateways.find(attempt.entry, reader))
    is_served = service_checks.get_target_port(service, port) is not None and not (
        next_gateway and any(gateway_checks.check_service_port(next_gateway, service, port, reader))
    )
    if is_served and is_known:
        yield from service_checks.check(service, port, reader)
        return
    outcome = (
        f"port {port}, on which nothing answers" if is_known else "port, which may not be served"
    )
    yield Finding.of(
        codes.PORT_NOT_SERVED,
        route,
        problem=f"the destination has no port and {ref} has several; "
        f"Istio uses the listener's {outcome}",
        remedy="set destination.port.number",
    ).lower_if(not is_known)
