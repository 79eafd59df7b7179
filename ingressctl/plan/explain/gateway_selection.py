"""Select the gateways at which a request is traced."""

from collections.abc import Callable, Iterable

from ingressctl.api.records import replace
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.table import NoRoute, Request, Table, VirtualHost
from ingressctl.plan.routing import cluster_dns, gateway_topology
from ingressctl.plan.routing.gateway_topology import GatewayTopology

TableGateway = tuple[Table, str]
"""A route table and the name of one of its gateways."""

IsRelated = Callable[[VirtualHost], bool]
"""Return whether the routes of a wildcard host have anything to do with a request."""

DEFAULT_PORTS = {"http": 80, "https": 443}
"""The default port of each URL scheme."""


class UnknownEntry(ValueError):
    """The gateway that the user named does not exist. The message is user-facing."""

    def __init__(self, via: str, known: Iterable[str]) -> None:
        names = ", ".join(sorted(set(known) - {""})) or "none"
        super().__init__(f"unknown gateway {via!r}; known gateways: {names}")


def select_gateways(
    request: Request,
    via: str,
    tables: tuple[Table, ...],
    topology: GatewayTopology,
    is_related: IsRelated | None = None,
) -> tuple[list[TableGateway], bool]:
    """Return the gateways to trace, and whether the request is meant for the local ones.

    Public gateways that serve the host are preferred unless only a private gateway has a matching
    rule. The port is ignored here so that a wrong port does not make a host look private. A host
    that no gateway serves may still be the DNS name of a Service.

    A wildcard does not serve a cluster-local host, unless the host's clients connect to its
    gateway, nor any other host if it fails `is_related`.
    """
    port, request = request.port, replace(request, port=0)
    if via:
        return _find_named(via, tables, topology), False
    gateways = _list_candidates(request, tables, topology, is_related)
    private, public = _divide_by_clients(gateways, request, topology)
    private_matches = _keep_matching(private, request, port)
    is_service = cluster_dns.is_service(request, topology.reader)
    public_with_host = _keep(public, _has_host, request)
    if private_matches or is_service:
        public_with_host = _keep(public_with_host, _has_http_route, request)

    if private_matches and not _keep(public_with_host, _has_matching_rule, request):
        return [*private_matches, *_keep(public, _has_rejected_route, request)], True
    if public_with_host:
        return _drop_hostless_misses(public_with_host, request), False
    if private_with_host := _keep(private, _has_host, request):
        return private_with_host, True
    if is_service:
        return _find_named(gateway_topology.MESH, tables, topology), True
    return [(table, entry) for table, entry in public if entry], False


def _list_candidates(
    request: Request,
    tables: tuple[Table, ...],
    topology: GatewayTopology,
    is_related: IsRelated | None,
) -> list[TableGateway]:
    """Return the gateways that clients can call, except those with only an unrelated wildcard."""
    gateways = [
        (table, entry)
        for table in tables
        for entry in table.entries or ("",)
        if not topology.is_second_hop(entry)
    ]
    if not cluster_dns.is_local_host(request, topology.reader):
        return [
            item for item in gateways if not _has_only_unrelated_wildcard(item, request, is_related)
        ]
    return [
        (table, entry)
        for table, entry in gateways
        if not _has_only_unrelated_wildcard((table, entry), request, lambda _: False)
        or topology.is_addressed(entry, request.bare_host)
    ]


def _divide_by_clients(
    gateways: list[TableGateway], request: Request, topology: GatewayTopology
) -> tuple[list[TableGateway], list[TableGateway]]:
    """Return the gateways at which the host is meant for in-cluster clients, and the others."""
    private: list[TableGateway] = []
    public: list[TableGateway] = []
    for table, entry in gateways:
        group = private if topology.is_called_inside(entry, request.bare_host) else public
        group.append((table, entry))
    return private, public


def _keep(
    gateways: list[TableGateway], test: Callable[[TableGateway, Request], bool], request: Request
) -> list[TableGateway]:
    return [gateway for gateway in gateways if test(gateway, request)]


def _keep_matching(gateways: list[TableGateway], request: Request, port: int) -> list[TableGateway]:
    """Return the gateways with a rule for the request, either without a port or on this one."""
    return [
        gateway
        for gateway in gateways
        if _has_matching_rule(gateway, request)
        or (port and _has_matching_rule(gateway, replace(request, port=port)))
    ]


def group_equivalent(
    gateways: list[TableGateway], request: Request, topology: GatewayTopology
) -> list[tuple[TableGateway, list[str]]]:
    """Group gateways that share the same virtual hosts, so each group is traced once."""
    first: dict[tuple[int, ...], int] = {}
    groups: list[tuple[TableGateway, list[str]]] = []
    for table, entry in gateways:
        hosts = table.candidates(address_to_gateway(request, entry, topology))
        shared = tuple(id(virtual_host) for _, virtual_host in hosts)
        if shared and shared in first:
            groups[first[shared]][1].append(entry)
            continue
        first[shared] = len(groups)
        groups.append(((table, entry), []))
    return groups


def _has_only_unrelated_wildcard(
    gateway: TableGateway, request: Request, is_related: IsRelated | None
) -> bool:
    """Return whether a gateway matches the host only with an unrelated wildcard."""
    table, entry = gateway
    if is_related is None or not table.hosts:
        return False
    pattern, host = next(table.candidates(replace(request, entry=entry)), ("", None))
    if host is None or not pattern.startswith("*") or is_related(host):
        return False
    return not any(
        refusal.entry == entry and request.bare_host in refusal.hosts for refusal in table.refusals
    )


def _drop_hostless_misses(gateways: list[TableGateway], request: Request) -> list[TableGateway]:
    """Drop the gateways that only have other paths for any host, if another one names the host."""
    kept = [
        gateway
        for gateway in gateways
        if not _has_only_unrelated_wildcard(
            gateway, request, lambda host: not {"", "*"} & {*host.hosts}
        )
        or _has_matching_rule(gateway, request)
    ]
    return kept if any(_has_matching_rule(gateway, request) for gateway in kept) else gateways


def _has_host(gateway: TableGateway, request: Request) -> bool:
    table, entry = gateway
    return bool(table.hosts) and any(table.candidates(replace(request, entry=entry)))


def _has_http_route(gateway: TableGateway, request: Request) -> bool:
    """Return whether the host has more than a server's HTTPS redirect or a TCP route."""
    table, entry = gateway
    return any(
        rule.source.kind != "Gateway" and not rule.name.startswith("tcp[")
        for _, host in table.candidates(replace(request, entry=entry))
        for rule in host.rules
    )


def _has_matching_rule(gateway: TableGateway, request: Request) -> bool:
    table, entry = gateway
    return table.find_hop(replace(request, entry=entry)) is not None


def _has_rejected_route(gateway: TableGateway, request: Request) -> bool:
    """Return whether a route for the host exists but the gateway did not admit it."""
    table, entry = gateway
    answer = table.match_briefly(replace(request, entry=entry))
    return isinstance(answer, NoRoute) and not answer.virtual_host and bool(answer.losers)


def _find_named(
    via: str, tables: tuple[Table, ...], topology: GatewayTopology
) -> list[TableGateway]:
    """Return the tables that have the gateway, or else that of the gateway's provider."""
    gateway_type, name = gateway_topology.parse_via(via)
    candidates = [
        table
        for table in tables
        if not gateway_type
        or find_traits(table.provider, topology.reader).has_ingress_classes
        == (gateway_type == "ingress")
    ]
    known = [table for table in candidates if name in table.entries]
    return [(table, name) for table in known or [topology.select_table(name, candidates)]]


def is_known(via: str, tables: Iterable[Table], topology: GatewayTopology) -> bool:
    """Return whether a route table or the configuration mentions the gateway."""
    _, name = gateway_topology.parse_via(via)
    return name in topology.configured or any(name in table.entries for table in tables)


def address_to_gateway(request: Request, entry: str, topology: GatewayTopology) -> Request:
    """Return the request as it arrives at a gateway, with the port filled in.

    The port is ignored for a private gateway whose Service port may differ from the listener's.
    """
    if topology.ignores_ports(entry, request.bare_host):
        return replace(request, entry=entry, port=0)
    return replace(request, entry=entry, port=request.port or DEFAULT_PORTS[request.scheme])
