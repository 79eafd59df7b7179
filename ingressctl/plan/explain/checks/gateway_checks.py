"""Check the pods and ports behind an Istio Gateway.

A Gateway only configures the pods that its selector matches, and Istio merges the servers of all
Gateways that select the same pods and port.
"""

from collections.abc import Iterator
from itertools import product

from ingressctl.api import service_hosts
from ingressctl.api.refs import Raw, controller_of, ref_of
from ingressctl.core.kinds import DEPLOYMENT, GATEWAY, ISTIO_GATEWAY, SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.finding_codes import codes
from ingressctl.plan.explain.checks import service_checks
from ingressctl.plan.routing import cluster_dns, pod_templates
from ingressctl.plan.routing.gateway_topology import GatewayTopology
from ingressctl.plan.routing.pod_templates import get_selector
from ingressctl.providers.istio import gateways
from ingressctl.providers.istio.gateways import GatewayServer

SEPARATE_GATEWAY = "configure a separate local gateway, without a load balancer"
_MODES = {"http": "TLS termination", "tls": "TLS passthrough", "tcp": "TCP"}


def check(entry: str, topology: GatewayTopology) -> tuple[Finding, ...]:
    """Report a Gateway without pods, with conflicting servers, or that should not be public."""
    key = ("gateway findings", entry)
    return topology.reader.derived(key, lambda _: tuple(_check(entry, topology)))


def check_shared(entry: str, host: str, topology: GatewayTopology) -> Iterator[Finding]:
    """Report a gateway of any provider that serves a cluster-local host although it is public."""
    if topology.exposes_local_host(entry, host):
        yield Finding.of(
            codes.LOCAL_GATEWAY_IS_PUBLIC,
            topology.find_definition(entry),
            reason=f"{entry} is configured both as a public and as the local gateway",
            remedy=SEPARATE_GATEWAY,
        )


def check_service_port(entry: str, service: Raw, port: int, reader: Reader) -> Iterator[Finding]:
    """Report a port of a gateway's Service behind which the gateway has no server."""
    gateway, target = gateways.find(entry, reader), service_checks.get_target_port(service, port)
    if gateway is None or not isinstance(target, int):
        return
    has_namesake = reader.exists(ref_of(gateway)._replace(group=GATEWAY[0]))
    if has_namesake and not get_selector(gateway).items() <= get_selector(service).items():
        return  # the Service is that of the Gateway API's Gateway
    key = ("gateway ports", entry)
    ports = reader.derived(key, lambda inner: _list_shared_ports(gateway, inner))
    if ports and target not in ports and port not in _list_ports(gateway):
        ref, listed = ref_of(service), ", ".join(map(str, sorted(ports)))
        yield Finding.of(
            codes.PORT_NOT_SERVED,
            ref,
            ref_of(gateway),
            path="spec.ports",
            problem=f"{ref} sends port {port} to {target}, where Gateway {entry} has no server",
            remedy=f"use a Service port whose targetPort is that of a server ({listed})",
        )


def _check(entry: str, topology: GatewayTopology) -> Iterator[Finding]:
    reader, gateway = topology.reader, gateways.find(entry, topology.reader)
    if gateway is None:
        return
    yield from _check_selector(gateway, topology)
    for other in _list_peers(gateway, reader):
        yield from _check_conflicts(*sorted((gateway, other), key=ref_of))
    if reason := find_exposure(entry, topology):
        remedy = (
            "give the local gateway its own pods, or a port that no load balancer forwards to, "
            "such as 8081"
        )
        yield Finding.of(
            codes.LOCAL_GATEWAY_IS_PUBLIC, ref_of(gateway), reason=reason, remedy=remedy
        )
    for host in (host for name, host in topology.knative_local if name == entry):
        name = service_hosts.parse_local(host, reader.settings.cluster_domain)
        if service := name and reader.get(name):
            yield from service_checks.check(service, cluster_dns.HTTP_PORT, reader)
            yield from check_service_port(entry, service, cluster_dns.HTTP_PORT, reader)


def _check_selector(gateway: Raw, topology: GatewayTopology) -> Iterator[Finding]:
    reader, selector = topology.reader, get_selector(gateway)
    if not pod_templates.can_evaluate(selector) or pod_templates.find(selector, reader, None):
        return
    if any(_is_external(obj) for obj in _list_services(gateway, reader)):
        return  # its pods come from elsewhere, such as a chart or a DaemonSet
    is_local = _get_name(gateway) in topology.private
    peers = [
        get_selector(obj)
        for obj in reader.list(ISTIO_GATEWAY)
        if (_get_name(obj) in topology.private) == is_local and get_selector(obj)
    ]
    is_complete = presence.is_complete(DEPLOYMENT, "", reader)
    meant = [
        template
        for template in pod_templates.list_gateways(reader)
        if is_complete
        or (
            not presence.may_be_installed(template.ref.namespace, reader.snapshot)
            and not any(peer.items() <= template.labels.items() for peer in peers)
        )
    ]
    has_istiod = is_complete and pod_templates.find({"app": "istiod"}, reader, None)
    if meant or has_istiod:
        yield Finding.of(
            codes.GATEWAY_SELECTS_NO_PODS,
            ref_of(gateway),
            path="spec.selector",
            entry=_get_name(gateway),
            selector=pod_templates.format_selector(selector),
            remedy=service_checks.describe_labels(meant[0])
            if meant
            else "install an Istio gateway",
        )


def _check_conflicts(gateway: Raw, other: Raw) -> Iterator[Finding]:
    for server, other_server in product(
        gateways.parse_servers(gateway), gateways.parse_servers(other)
    ):
        modes = _describe_mode(server), _describe_mode(other_server)
        if (
            server.port != other_server.port
            or modes[0] == modes[1]
            or (gateway is other and modes[0] > modes[1])
        ):
            continue
        # SNI tells TLS servers apart, as long as their hosts differ.
        has_same_host = {host for _, host in server.hosts} & {
            host for _, host in other_server.hosts
        }
        if has_same_host or not server.scheme == other_server.scheme == "https":
            refs = ref_of(gateway), ref_of(other)
            yield Finding.of(
                codes.SERVERS_CONFLICT,
                *dict.fromkeys(refs),
                port=server.port,
                gateway=str(refs[0]),
                mode=modes[0],
                other=str(refs[1]),
                other_mode=modes[1],
            )


def _describe_mode(server: GatewayServer) -> str:
    if server.scheme == "http":
        return "plain HTTP"
    return "mutual TLS" if server.needs_client_certificate else _MODES[server.section]


def _list_peers(gateway: Raw, reader: Reader) -> Iterator[Raw]:
    """Yield the user-written Gateways that select a Gateway's pods, including itself."""
    for obj in reader.list(ISTIO_GATEWAY):
        if not controller_of(obj) and has_same_pods(obj, gateway, reader):
            yield obj


def find_exposure(name: str, topology: GatewayTopology) -> str:
    """Return how clients outside the cluster reach a Gateway that should be private, or ""."""
    local = gateways.find(name, topology.reader) if name in topology.private else None
    if local is None:
        return ""
    ports = _list_ports(local)
    for other in _list_peers(local, topology.reader):
        if _get_name(other) in topology.public and (shared := ports & _list_ports(other)):
            return f"{name} shares its pods and port {min(shared)} with {_get_name(other)}"
    for service in filter(_is_external, _list_services(local, topology.reader)):
        for item in get_spec(service).get("ports") or ():
            if item.get("port") in ports or item.get("targetPort") in ports:
                kind = get_spec(service)["type"]
                return f"port {item.get('port')} of the {kind} {ref_of(service)} leads to {name}"
    return ""


def has_same_pods(one: Raw, other: Raw, reader: Reader) -> bool:
    """Return whether two Gateways or Services select the same gateway pods."""
    first, second = get_selector(one), get_selector(other)
    if first == second or not (first and second):
        return first == second
    both = {*first.items(), *second.items()}
    return any(both <= item.labels.items() for item in pod_templates.list_gateways(reader))


def _list_services(gateway: Raw, reader: Reader) -> Iterator[Raw]:
    """Yield the Services that select a Gateway's pods."""
    if selector := get_selector(gateway):
        for obj in reader.list(SERVICE):
            if selector.items() <= get_selector(obj).items() or (
                _is_external(obj) and has_same_pods(obj, gateway, reader)
            ):
                yield obj


def _is_external(service: Raw) -> bool:
    return get_spec(service).get("type") in ("LoadBalancer", "NodePort")


def _list_ports(gateway: Raw) -> set[int]:
    return {server.port for server in gateways.parse_servers(gateway)}


def _list_shared_ports(gateway: Raw, reader: Reader) -> set[int]:
    others = (obj for obj in reader.list(ISTIO_GATEWAY) if has_same_pods(obj, gateway, reader))
    return {port for obj in others for port in _list_ports(obj)}


def _get_name(gateway: Raw) -> str:
    return "/".join(ref_of(gateway)[2:])
