"""Find the addresses at which clients reach the gateways, and the Services for a port-forward.

- Gateway API: `status.addresses` of the Gateway.
- Ingress class, Contour: `status.loadBalancer` of the routes. If each Ingress has its own load
  balancer, a service is probed only there.
- Istio, Kourier, the built-in gateway: the load balancer or `externalIPs` of the gateway's Service.

The port is that of the URL. Node ports, cluster IPs and addresses in files are not used.
"""

from collections.abc import Iterable, Iterator

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_list, get_mapping, get_text, list_items
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_of, ref_of
from ingressctl.core.kinds import GATEWAY, SERVICE
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.routing import gateway_services
from ingressctl.core.snapshot import Reader
from ingressctl.plan.installation import controllers
from ingressctl.plan.probe.addresses import Address, Gateway
from ingressctl.plan.routing import pod_templates
from ingressctl.plan.traffic import backend_owners
from ingressctl.plan.traffic.routing_state import RoutingState
from ingressctl.providers.istio import gateways as istio_gateways


class Discovery:
    """Finds addresses in `stored`, the cluster's own objects. Anyone can write one into a file."""

    def __init__(self, state: RoutingState, stored: Reader) -> None:
        self._state, self.stored = state, stored

    def find(self, gateways: Iterable[Gateway]) -> list[Address]:
        """Return the gateways' addresses. Those that share an address or a Service are merged."""
        found: dict[object, Address] = {}
        for gateway in sorted(gateways):
            for address in self._list_addresses(gateway):
                key = address.host or address.service or gateway
                known = found.get(key, address)
                found[key] = replace(known, gateways=tuple(sorted({*known.gateways, gateway})))
        return list(found.values())

    def find_configured(self) -> list[Address]:
        """Return the addresses of the public gateways that exist, even without routes."""
        topology = self._state.topology
        names = filter(self._state.is_public, topology.configured)
        found = self.find(Gateway(name, topology.find_provider(name)) for name in names)
        return [item for item in found if item.host or item.service]

    def _list_addresses(self, gateway: Gateway) -> list[Address]:
        """Prefer what a gateway's controller reports to the address of its Service."""
        services = self._list_services(gateway)
        first = ref_of(services[0]) if services else self._guess_ingress_service(gateway)
        reported = self._read_gateway_status(gateway) or self._read_route_statuses(gateway)
        if reported:
            is_shared = len(set(reported.values())) == 1
            balancers = self.stored.list(SERVICE)
            by_host = {host: ref_of(obj) for obj in balancers for host in _iter_external(obj)}
            return [
                Address(
                    host,
                    (gateway,),
                    (),
                    by_host.get(host, first),
                    frozenset(() if is_shared else owners),
                )
                for host, owners in reported.items()
            ]
        external = {host: ref_of(obj) for obj in services for host in _iter_external(obj)}
        pairs = external.items() or [("", first)]
        return [Address(host, (gateway,), service=ref) for host, ref in pairs]

    def _read_gateway_status(self, gateway: Gateway) -> dict[str, frozenset[Ref]]:
        if self._get_route_api(gateway) != "HTTPRoute":
            return {}
        status = get_mapping(self.stored.get(_to_ref(gateway)), "status")
        hosts = (
            get_text(item, "value")
            for item in list_items(status, "addresses")
            if item.get("type", "IPAddress") in ("IPAddress", "Hostname")
        )
        return {host: frozenset() for host in hosts if host and not self._is_internal(host)}

    def _read_route_statuses(self, gateway: Gateway) -> dict[str, frozenset[Ref]]:
        """Return the load balancers that a class's routes report, with the owners of the routes."""
        tables = (table for table in self._state.tables if table.provider == gateway.provider)
        hosts = (host for table in tables for host in table.hosts)
        bound = (host for host in hosts if gateway.name in (host.entries or ("",)))
        owners: dict[str, set[Ref]] = {}
        for source in sorted({rule.source for host in bound for rule in host.rules}):
            route = self.stored.get(source)
            for host in _iter_balancers(route) if route and controller_of(route) else ():
                owners.setdefault(host, set()).add(backend_owners.find_root(source, self.stored))
        return {host: frozenset(refs) for host, refs in owners.items()}

    def _is_internal(self, host: str) -> bool:
        """Return whether a host is a Service's DNS name or cluster IP.

        Outside the cluster, such an address may belong to something else.
        """
        if service_hosts.is_qualified(host, self.stored.settings.cluster_domain):
            return True
        return any(
            get_text(obj, "spec", "clusterIP") == host and host not in _iter_external(obj)
            for obj in self.stored.list(SERVICE)
        )

    def _list_services(self, gateway: Gateway) -> list[Raw]:
        """Return the Services in front of a gateway's pods."""
        reader, route_api = self.stored, self._get_route_api(gateway)
        services: list[Raw | None] = []
        if route_api == "HTTPRoute":
            found = gateway_services.find(_to_ref(gateway), reader)
            services = [reader.get(found.ref)] if found else []
        elif route_api == "VirtualService":
            services = list(_iter_istio_services(gateway.name, reader))
        elif gateway.provider in reader.providers and not reader.providers[gateway.provider].kinds:
            own = reader.list(SERVICE, None, controllers.build_labels("gateway"))
            services = [obj for obj in own if ref_of(obj).name.endswith("-gateway")]
        if not any(services):  # Knative's configuration may name one
            hosts = (
                host for host, name in self._state.topology.by_host.items() if name == gateway.name
            )
            refs = (
                service_hosts.parse_local(host, reader.settings.cluster_domain) for host in hosts
            )
            services = [reader.get(ref) for ref in refs if ref]
        return list(filter(None, services))

    def _guess_ingress_service(self, gateway: Gateway) -> Ref | None:
        """Guess the Service of an ingress class from its name and ports.

        No object links the two, so the result is only ever used as a suggestion.
        """
        if self._get_route_api(gateway) != "Ingress" or not gateway.name:
            return None
        for obj in self.stored.list(SERVICE):
            ports = (item.get("port") for item in list_items(get_mapping(obj, "spec"), "ports"))
            if gateway.name in ref_of(obj).name and {80, 443} <= set(ports):
                return ref_of(obj)
        return None

    def _get_route_api(self, gateway: Gateway) -> str:
        return find_traits(gateway.provider, self.stored).route_api


def _to_ref(gateway: Gateway) -> Ref:
    namespace, _, name = gateway.name.partition("/")
    return Ref(*GATEWAY, namespace, name)


def _iter_istio_services(name: str, reader: Reader) -> Iterator[Raw]:
    """Yield the Services that select the pods of an Istio Gateway, in those pods' namespace."""
    labels = pod_templates.get_selector(istio_gateways.find(name, reader) or {})
    if not labels:
        return
    templates = pod_templates.find(labels, reader, None)
    for service in reader.list(SERVICE):
        selector, namespace = pod_templates.get_selector(service).items(), ref_of(service).namespace
        pods = (item.labels for item in templates if item.ref.namespace == namespace)
        if templates:
            is_selecting = bool(selector) and any(selector <= pod.items() for pod in pods)
        else:
            is_selecting = labels.items() <= selector
        if is_selecting:
            yield service


def _iter_external(service: Raw) -> Iterator[str]:
    yield from _iter_balancers(service)
    yield from map(str, get_list(get_mapping(service, "spec"), "externalIPs"))


def _iter_balancers(obj: Raw | None) -> Iterator[str]:
    for item in list_items(get_mapping(obj, "status", "loadBalancer"), "ingress"):
        if host := get_text(item, "ip") or get_text(item, "hostname"):
            yield host
