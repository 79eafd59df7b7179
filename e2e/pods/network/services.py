"""Generate nftables rules from Services and EndpointSlices, like kube-proxy.

Each connection goes to a random ready endpoint, or to a terminating one that is still serving if
none is ready. A Service without endpoints rejects connections.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from e2e.pods.network import addresses

Objects = Iterable[Mapping[str, Any]]
SERVICE_LABEL = "kubernetes.io/service-name"


@dataclass(frozen=True, slots=True)
class Frontend:
    """A Service address and port, with its backends."""

    address: str
    port: int
    protocol: str
    backends: tuple[tuple[str, int], ...]


def list_frontends(services: Objects, slices: Objects) -> list[Frontend]:
    """Return the sorted frontends of all Services that have an address."""
    by_service = _group_by_service(slices)
    found: list[Frontend] = []
    for service in services:
        meta, spec = service["metadata"], service["spec"]
        service_slices = by_service.get((meta["namespace"], meta["name"]), [])
        for address in _list_addresses(service):
            for port in spec.get("ports", ()):
                protocol = port.get("protocol", "TCP").lower()
                backends = tuple(sorted(_list_backends(service_slices, port.get("name", ""))))
                found.append(Frontend(address, port["port"], protocol, backends))
    return sorted(found, key=lambda frontend: (frontend.address, frontend.port, frontend.protocol))


def list_endpoints(slices: Objects) -> list[Mapping[str, Any]]:
    """Return the ready endpoints, or the serving ones if none is ready."""
    candidates = [item for eps in slices for item in eps.get("endpoints") or ()]
    condition = _select_endpoint_filter(candidates)
    return [item for item in candidates if condition(item)]


def find_slices(slices: Objects, namespace: str, name: str) -> list[Mapping[str, Any]]:
    """Return the EndpointSlices of one Service."""
    return _group_by_service(slices).get((namespace, name), [])


def build_ruleset(frontends: Sequence[Frontend], *, hosts: Sequence[str]) -> str:
    """Return an nftables script that replaces the whole table atomically."""
    hairpins = sorted({(ip, ip) for frontend in frontends for ip, _ in frontend.backends})
    hairpins += [(item, other) for item in hosts for other in hosts]
    lines = ["add table ip services", "delete table ip services", "table ip services {"]
    lines += [
        "set own {",
        "type ipv4_addr . ipv4_addr",
        f"elements = {{ {_format_pairs(hairpins)} }}",
        "}",
    ]
    for number, frontend in enumerate(frontends):
        lines += _build_chain(number, frontend)
    lines += ["chain incoming {", "type nat hook prerouting priority dstnat"]
    for protocol in ("tcp", "udp"):
        lines += _build_dispatch(frontends, protocol)
    # Masquerade hairpin traffic, since a pod drops packets from its own address.
    lines += ["}", "chain outgoing {", "type nat hook postrouting priority srcnat"]
    lines += ["ip saddr . ip daddr @own masquerade", "}"]
    lines += ["chain passing {", "type filter hook forward priority filter"]
    lines += [f"ip daddr {addresses.SERVICES} meta l4proto tcp reject with tcp reset"]
    lines += [f"ip daddr {addresses.SERVICES} reject", "}", "}"]
    return "\n".join(lines) + "\n"


def _build_chain(number: int, frontend: Frontend) -> list[str]:
    if not frontend.backends:
        return []
    one_of = ", ".join(f"{i} : {ip} . {port}" for i, (ip, port) in enumerate(frontend.backends))
    choice = f"numgen random mod {len(frontend.backends)} map {{ {one_of} }}"
    return [f"chain front{number} {{", f"meta l4proto {frontend.protocol} dnat ip to {choice}", "}"]


def _build_dispatch(frontends: Sequence[Frontend], protocol: str) -> list[str]:
    known = [
        f"{frontend.address} . {frontend.port} : goto front{number}"
        for number, frontend in enumerate(frontends)
        if frontend.backends and frontend.protocol == protocol
    ]
    return [f"ip daddr . {protocol} dport vmap {{ {', '.join(known)} }}"] if known else []


def _format_pairs(hairpins: Iterable[tuple[str, str]]) -> str:
    return ", ".join(f"{source} . {target}" for source, target in hairpins)


def _list_addresses(service: Mapping[str, Any]) -> list[str]:
    spec = service["spec"]
    cluster = [ip for ip in spec.get("clusterIPs", ()) if ip != "None" and ":" not in ip]
    balancer = service.get("status", {}).get("loadBalancer", {}).get("ingress") or ()
    balancer_ips = [item["ip"] for item in balancer if item.get("ip", "").startswith("10.96.")]
    return [*cluster, *balancer_ips]


def _list_backends(slices: Objects, port: str) -> Iterator[tuple[str, int]]:
    ipv4_slices = [eps for eps in slices if eps.get("addressType") == "IPv4"]
    is_usable = _select_endpoint_filter(
        [item for eps in ipv4_slices for item in eps.get("endpoints") or ()]
    )
    for eps in ipv4_slices:
        numbers = [item["port"] for item in eps.get("ports") or () if item.get("name", "") == port]
        for endpoint in filter(is_usable, eps.get("endpoints") or ()):
            yield from ((ip, number) for ip in endpoint["addresses"] for number in numbers)


def _select_endpoint_filter(
    candidates: Iterable[Mapping[str, Any]],
) -> Callable[[Mapping[str, Any]], bool]:
    def is_ready(endpoint: Mapping[str, Any]) -> bool:
        return bool(endpoint.get("conditions", {}).get("ready", True))

    def is_serving(endpoint: Mapping[str, Any]) -> bool:
        return bool(endpoint.get("conditions", {}).get("serving", False))

    return is_ready if any(map(is_ready, candidates)) else is_serving


def _group_by_service(slices: Objects) -> dict[tuple[str, str], list[Mapping[str, Any]]]:
    found: dict[tuple[str, str], list[Mapping[str, Any]]] = {}
    for eps in slices:
        meta = eps["metadata"]
        name = meta.get("labels", {}).get(SERVICE_LABEL, "")
        found.setdefault((meta["namespace"], name), []).append(eps)
    return found
