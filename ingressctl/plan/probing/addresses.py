"""Find the addresses at which clients reach the gateways, and the Services for a port-forward."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence

from ingressctl.api.formats import urls
from ingressctl.api.formats.mappings import get_list, get_mapping, get_text, list_items
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.installed import find_traits
from ingressctl.core.kinds import GATEWAY, SERVICE
from ingressctl.core.routing import gateway_services
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Table
from ingressctl.plan.explain.gateway_selection import DEFAULT_PORTS
from ingressctl.plan.installation import controllers
from ingressctl.plan.routing import cluster_dns, pod_templates
from ingressctl.plan.routing.gateway_topology import Scheme
from ingressctl.plan.traffic.routing_state import RoutingState
from ingressctl.providers.istio import gateways as istio_gateways

_LOCAL_PORTS = {"http": 8080, "https": 8443}


class Address(Record):
    """A host at which some gateways listen, or "" if they have none.

    `ports` has the port of each scheme that the user gave. Without it, a URL's own port applies.
    """

    host: str
    gateways: tuple[str, ...]
    ports: tuple[tuple[Scheme, int], ...] = ()
    service: Ref | None = None

    def __str__(self) -> str:
        return urls.join_host_port(self.host, self.ports[0][1]) if self.ports else self.host

    @property
    def title(self) -> str:
        """The gateways with their address, for a message."""
        names = " and ".join(filter(None, self.gateways))
        if not (names and self.host):
            return f"gateway {names or self}".strip()
        return f"gateway {names} at {self}"

    def get_origin(self, scheme: Scheme, port: int) -> str:
        """Return the URL to connect to for a client's scheme and port, or "" if there is none."""
        port = dict(self.ports).get(scheme, 0) if self.ports else port
        return f"{scheme}://{urls.join_host_port(self.host, port)}" if self.host and port else ""


class GivenOrigin(Record):
    """A value of --gateway. An empty `gateway`, `scheme` or `port` is one that it leaves open."""

    gateway: str
    scheme: Scheme | None
    host: str
    port: int


def discover(gateways: Iterable[str], state: RoutingState) -> list[Address]:
    """Return the gateways' addresses. Gateways that share an address or a Service are merged."""
    found: dict[object, Address] = {}
    for gateway in sorted(gateways):
        for address in _iter_addresses(gateway, state):
            key = address.host or address.service or gateway
            known = found.get(key, address)
            found[key] = replace(known, gateways=tuple(dict.fromkeys((*known.gateways, gateway))))
    return list(found.values())


def override(
    discovered: Sequence[Address], given: Sequence[GivenOrigin], default_scheme: Scheme
) -> list[Address]:
    """Replace the addresses of the named gateways, or all of them if a value names none."""
    result: list[Address] = []
    for origin in given:
        address = _adopt(origin, discovered, default_scheme)
        twin = next((item for item in result if _is_other_scheme(item, address)), None)
        if twin:
            result[result.index(twin)] = replace(twin, ports=(*twin.ports, *address.ports))
        elif address not in result:
            result.append(address)
    if all(origin.gateway for origin in given):
        named = {origin.gateway for origin in given}
        result += (item for item in discovered if named.isdisjoint(item.gateways))
    return result


def suggest_port_forward(address: Address, reader: Reader) -> str:
    """Return the commands with which to reach a gateway from anywhere."""
    service = address.service
    offered = _list_ports(reader.get(service) if service else None)
    remote = {scheme: port for scheme, port in DEFAULT_PORTS.items() if port in offered}
    if not remote:
        remote = {"http": offered[0]} if offered else DEFAULT_PORTS
    target = "NAMESPACE service/NAME"
    if service:
        target = f"{service.namespace} service/{service.name}"
    pairs = " ".join(f"{_LOCAL_PORTS[scheme]}:{port}" for scheme, port in remote.items())
    name = "".join(f"{gateway}=" for gateway in address.gateways[:1] if gateway)
    flags = (f"--gateway {name}{scheme}://127.0.0.1:{_LOCAL_PORTS[scheme]}" for scheme in remote)
    return f"run kubectl port-forward -n {target} {pairs}, and add {' '.join(flags)}"


def _adopt(origin: GivenOrigin, discovered: Sequence[Address], default_scheme: Scheme) -> Address:
    """Return the address for a flag, which stands for all gateways unless it identifies some."""
    if origin.gateway:
        same = [item for item in discovered if origin.gateway in item.gateways]
    else:
        same = [item for item in discovered if item.host == origin.host] or list(discovered)
    gateways = tuple(dict.fromkeys(name for item in same for name in item.gateways))
    services = {item.service for item in same}
    scheme = origin.scheme or default_scheme
    ports = (
        ((scheme, origin.port or DEFAULT_PORTS[scheme]),) if origin.scheme or origin.port else ()
    )
    return Address(
        origin.host, gateways or ("",), ports, None if len(services) != 1 else services.pop()
    )


def _is_other_scheme(first: Address, second: Address) -> bool:
    if (first.host, first.gateways) != (second.host, second.gateways):
        return False
    return bool(first.ports and second.ports) and dict(first.ports).keys().isdisjoint(
        dict(second.ports)
    )


def _iter_addresses(gateway: str, state: RoutingState) -> Iterator[Address]:
    """Prefer what a gateway's controller reports to the address of its Service."""
    reader = state.reader
    tables = [table for table in state.tables if _is_bound(gateway, table)]
    providers = [table.provider for table in tables] or [state.topology.find_provider(gateway)]
    services = [obj for name in providers for obj in _list_services(gateway, name, state)]
    hosts = dict.fromkeys(_iter_reported(gateway, providers, tables, reader))
    for host in hosts:
        owners = (obj for obj in reader.list(SERVICE) if host in _iter_external(obj))
        service = next(iter(services), None) or next(owners, None)
        yield Address(host, (gateway,), service=ref_of(service) if service else None)
    if hosts:
        return
    external = {host: ref_of(obj) for obj in services for host in _iter_external(obj)}
    yield from (Address(host, (gateway,), service=ref) for host, ref in external.items())
    if not external:
        yield Address("", (gateway,), service=ref_of(services[0]) if services else None)


def _is_bound(gateway: str, table: Table) -> bool:
    return any(gateway in (host.entries or ("",)) for host in table.hosts if host.rules)


def _iter_reported(
    gateway: str, providers: Sequence[str], tables: Sequence[Table], reader: Reader
) -> Iterator[str]:
    """Yield the addresses in the status of a Gateway, or of the Ingresses of a class."""
    if any(find_traits(name, reader).route_api == "HTTPRoute" for name in providers):
        namespace, _, name = gateway.partition("/")
        status = get_mapping(reader.get(Ref(*GATEWAY, namespace, name)), "status")
        for item in list_items(status, "addresses"):
            value = get_text(item, "value")
            is_reachable = item.get("type", "IPAddress") in ("IPAddress", "Hostname")
            if value and is_reachable and not _is_cluster_address(value, reader):
                yield value
    bound = (host for table in tables for host in table.hosts if gateway in (host.entries or ("",)))
    for source in sorted({rule.source for host in bound for rule in host.rules}):
        yield from _iter_balancers(reader.get(source))


def _is_cluster_address(host: str, reader: Reader) -> bool:
    """Outside the cluster, a Service's name or cluster IP may belong to something else."""
    if host.endswith(f".svc.{reader.settings.cluster_domain}"):
        return True
    return any(
        get_text(obj, "spec", "clusterIP") == host and host not in _iter_external(obj)
        for obj in reader.list(SERVICE)
    )


def _list_services(gateway: str, provider: str, state: RoutingState) -> list[Raw]:
    """Return the Services in front of a gateway's pods."""
    reader = state.reader
    route_api = find_traits(provider, reader).route_api
    if route_api == "HTTPRoute":
        namespace, _, name = gateway.partition("/")
        found = gateway_services.find(Ref(*GATEWAY, namespace, name), reader)
        if found and (service := reader.get(found.ref)):
            return [service]
    if provider in reader.providers and not reader.providers[provider].kinds:
        own = reader.list(SERVICE, None, controllers.build_labels("gateway"))
        if public := [obj for obj in own if ref_of(obj).name.endswith("-gateway")]:
            return public
    hosts = (host for host, name in state.topology.by_host.items() if name == gateway)
    refs = (cluster_dns.parse_service_host(host, reader.settings.cluster_domain) for host in hosts)
    services = list(filter(None, map(reader.get, filter(None, refs))))
    if route_api == "VirtualService":
        selector = pod_templates.get_selector(istio_gateways.find(gateway, reader) or {})
        services += _iter_selecting(selector, reader) if selector else ()
    return services


def _iter_selecting(labels: Mapping[str, str], reader: Reader) -> Iterator[Raw]:
    """Yield the Services that lead to the pods with these labels."""
    templates = pod_templates.find(labels, reader, None)
    for service in reader.list(SERVICE):
        selector, namespace = pod_templates.get_selector(service).items(), ref_of(service).namespace
        pods = (item.labels for item in templates if item.ref.namespace == namespace)
        if labels.items() <= selector or (
            selector and any(selector <= pod.items() for pod in pods)
        ):
            yield service


def _iter_external(service: Raw) -> Iterator[str]:
    yield from _iter_balancers(service)
    yield from map(str, get_list(get_mapping(service, "spec"), "externalIPs"))


def _iter_balancers(obj: Raw | None) -> Iterator[str]:
    for item in list_items(get_mapping(obj, "status", "loadBalancer"), "ingress"):
        if host := get_text(item, "ip") or get_text(item, "hostname"):
            yield host


def _list_ports(service: Raw | None) -> list[int]:
    ports = (item.get("port") for item in list_items(get_mapping(service, "spec"), "ports"))
    return [port for port in ports if isinstance(port, int)]
