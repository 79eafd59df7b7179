"""The addresses to which probes go, and how --gateway replaces them."""

from collections.abc import Sequence
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.formats.network import urls
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref
from ingressctl.core.snapshot import Reader
from ingressctl.plan.explain.gateway_selection import DEFAULT_PORTS
from ingressctl.plan.routing.gateway_topology import Scheme

_LOCAL_PORTS = {"http": 8080, "https": 8443}


class Gateway(NamedTuple):
    """A gateway of the route tables. During a move, those of two providers may share a name."""

    name: str = ""
    provider: str = ""

    def __str__(self) -> str:
        return "/".join(filter(None, (self.provider, self.name)))

    def is_named(self, text: str) -> bool:
        """Return whether a name from --gateway selects it."""
        return text in (self.name, str(self))


class Address(Record):
    """A host at which some gateways listen, or "" if they have none."""

    host: str
    gateways: tuple[Gateway, ...]
    ports: tuple[tuple[Scheme, int], ...] = ()
    """The port of each scheme that the user gave. If there is none, a URL's own port applies."""
    service: Ref | None = None
    """The Service for a port-forward."""
    owners: frozenset[Ref] = frozenset()
    """The only services at this address, if each Ingress has its own load balancer."""

    def __str__(self) -> str:
        return urls.join_host_port(self.host, self.ports[0][1]) if self.ports else self.host

    @property
    def title(self) -> str:
        """The address with the names of its gateways, for a message."""
        listed = dict.fromkeys(item.name for item in self.gateways if item.name)
        names = self._kourier or " and ".join(listed)
        if names and self.host:
            return f"gateway {names} at {self}"
        return f"gateway {names or self}".strip()

    @property
    def _kourier(self) -> str:
        """The NAMESPACE/NAME of the Service if it is Kourier's, or "".

        In route tables, Kourier has the name of Istio's Gateway.
        """
        ref = self.service
        return f"{ref.namespace}/{ref.name}" if ref and ref.name == "kourier" else ""

    def get_origin(self, scheme: Scheme, port: int) -> str:
        """Return the URL to connect to for a client's scheme and port, or "" if there is none."""
        port = dict(self.ports).get(scheme, 0) if self.ports else port
        return f"{scheme}://{urls.join_host_port(self.host, port)}" if self.host and port else ""

    def has_gateway(self, name: str) -> bool:
        """Return whether a name from --gateway selects one of its gateways."""
        is_service = bool(name) and name == self._kourier
        return is_service or any(gateway.is_named(name) for gateway in self.gateways)


class GivenOrigin(Record):
    """A value of --gateway. An empty `gateway`, `scheme` or `port` is one that it leaves open."""

    gateway: str
    scheme: Scheme | None
    host: str
    port: int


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
    names = [origin.gateway for origin in given]
    if all(names):
        result += (item for item in discovered if not any(map(item.has_gateway, names)))
    return result


def select(addresses: Sequence[Address], service: Ref) -> list[Address]:
    """Return the addresses for a service. If no load balancer is its own, one stands for all."""
    dedicated = [item for item in addresses if item.owners]
    own = [item for item in dedicated if service in item.owners] or dedicated[:1]
    return [*(item for item in addresses if not item.owners), *own]


def suggest_port_forward(address: Address, reader: Reader) -> str:
    """Return the commands with which to reach a gateway from anywhere."""
    target, remote = "NAMESPACE service/NAME", DEFAULT_PORTS
    if service := address.service:
        target = f"{service.namespace} service/{service.name}"
        ports = list_items(get_mapping(reader.get(service), "spec"), "ports")
        offered = [item["port"] for item in ports if "port" in item]
        usual = {scheme: port for scheme, port in DEFAULT_PORTS.items() if port in offered}
        remote = usual or dict(zip(["http"], offered, strict=False)) or DEFAULT_PORTS
    pairs = " ".join(f"{_LOCAL_PORTS[scheme]}:{port}" for scheme, port in remote.items())
    name = f"{address.gateways[0]}=" if service else ""
    flags = (f"--gateway {name}{scheme}://127.0.0.1:{_LOCAL_PORTS[scheme]}" for scheme in remote)
    return f"run kubectl port-forward -n {target} {pairs}, and add {' '.join(flags)}"


def _adopt(origin: GivenOrigin, discovered: Sequence[Address], default_scheme: Scheme) -> Address:
    """Return the address for a flag, which stands for all gateways unless it identifies some."""
    if origin.gateway:
        same = [item for item in discovered if item.has_gateway(origin.gateway)]
    else:
        same = [item for item in discovered if item.host == origin.host] or list(discovered)
    ports: tuple[tuple[Scheme, int], ...] = ()
    if origin.scheme or origin.port:
        scheme = origin.scheme or default_scheme
        ports = ((scheme, origin.port or DEFAULT_PORTS[scheme]),)
    if len(same) == 1:
        return replace(same[0], host=origin.host, ports=ports)
    gateways = tuple(dict.fromkeys(gateway for item in same for gateway in item.gateways))
    return Address(origin.host, gateways or (Gateway(),), ports)


def _is_other_scheme(first: Address, second: Address) -> bool:
    if (first.host, first.gateways) != (second.host, second.gateways):
        return False
    schemes = dict(first.ports)
    return bool(first.ports and second.ports) and second.ports[0][0] not in schemes
