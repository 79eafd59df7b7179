"""Read the hosts and ports that an Istio Gateway accepts.

A server host is ``namespace/host``, where the namespace restricts which VirtualServices may bind
(``*`` for any, ``.`` for the Gateway's own).
"""

from collections.abc import Iterator
from typing import Any, Literal

from ingressctl.api import service_hosts
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import ISTIO_GATEWAY
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import host_matches

MESH = "mesh"

_ANY_HOST = ("*", "*")
_PLAIN = frozenset({"HTTP", "HTTP2", "GRPC", "GRPC-WEB"})


class GatewayServer(Record):
    """A Gateway server. `port` is 0 if it is unknown."""

    port: int
    scheme: Literal["", "http", "https"]
    hosts: tuple[tuple[str, str], ...]
    redirects: bool = False
    section: Literal["http", "tls", "tcp"] = "http"
    """The list of a VirtualService's routes that the server uses."""
    needs_client_certificate: bool = False

    def can_bind(self, host: str, namespace: str) -> bool:
        """Return whether a VirtualService in `namespace` may bind the host to this server."""
        return _ANY_HOST in self.hosts or bool(self.intersect(host, namespace))

    def intersect(self, host: str, namespace: str) -> list[str]:
        """Return the narrower of `host` and each server host that overlaps it."""
        if self.hosts == (_ANY_HOST,):
            return [host]
        return [
            host if host_matches(pattern, host) else pattern
            for host_namespace, pattern in self.hosts
            if host_namespace in ("*", namespace) and has_overlap(pattern, host)
        ]


ASSUMED_SERVERS = (GatewayServer(0, "", (_ANY_HOST,)),)
"""The servers assumed for a Gateway that is not in the snapshot."""


def find(name: str, reads: Reader) -> Raw | None:
    """Return the Gateway ``namespace/name`` without its status, or None."""
    namespace, _, bare = name.rpartition("/")
    return reads.get_manifest(Ref(*ISTIO_GATEWAY, namespace, bare))


def format_selector(gateway: Raw) -> str:
    """Return the Gateway's pod selector as a string, or "" if it has none."""
    selector = (gateway.get("spec") or {}).get("selector") or {}
    return ",".join(f"{key}={value}" for key, value in sorted(selector.items()))


def list_servers(gateway: Raw) -> tuple[GatewayServer, ...]:
    """Return the HTTP servers, sorted by scheme (http first) and port."""
    found = (server for server in parse_servers(gateway) if server.section == "http")
    return tuple(sorted(found, key=lambda server: (server.scheme, server.port)))


def list_stream_servers(gateway: Raw) -> tuple[GatewayServer, ...]:
    """Return the servers that forward TCP or TLS connections."""
    return tuple(server for server in parse_servers(gateway) if server.section != "http")


def parse_servers(gateway: Raw) -> Iterator[GatewayServer]:
    """Yield all servers in the order written."""
    for raw in (gateway.get("spec") or {}).get("servers") or ():
        yield _parse_server(raw, ref_of(gateway).namespace)


def _parse_server(raw: dict[str, Any], namespace: str) -> GatewayServer:
    port, tls = raw.get("port") or {}, raw.get("tls") or {}
    number, protocol = int(port.get("number") or 0), str(port.get("protocol") or "").upper()
    hosts = tuple(_parse_host(str(host), namespace) for host in raw.get("hosts") or ())
    if protocol in _PLAIN:
        return GatewayServer(number, "http", hosts, bool(tls.get("httpsRedirect")))
    if tls.get("mode") in ("PASSTHROUGH", "AUTO_PASSTHROUGH"):
        return GatewayServer(number, "https", hosts, section="tls")
    if protocol == "HTTPS":
        is_mutual = tls.get("mode") in ("MUTUAL", "ISTIO_MUTUAL")
        return GatewayServer(number, "https", hosts, needs_client_certificate=is_mutual)
    return GatewayServer(number, "https" if protocol == "TLS" else "", hosts, section="tcp")


def _parse_host(text: str, namespace: str) -> tuple[str, str]:
    host_namespace, slash, host = text.rpartition("/")
    return (namespace if host_namespace == "." else host_namespace if slash else "*", host.lower())


def has_overlap(pattern: str, host: str) -> bool:
    """Return whether some host matches both patterns."""
    bare, other = pattern.removeprefix("*."), host.removeprefix("*.")
    if pattern.startswith("*.") and host.startswith("*."):
        return bare == other or bare.endswith("." + other) or other.endswith("." + bare)
    return host_matches(pattern, host) or host_matches(host, pattern)


def qualify_name(gateway: str, namespace: str) -> str:
    """Normalize a VirtualService's gateway reference to ``namespace/name`` or ``mesh``."""
    if gateway.startswith("./"):
        return namespace + gateway[1:]
    if gateway == MESH or "/" in gateway:
        return gateway
    name, own_namespace, _ = service_hosts.split(gateway)
    return f"{own_namespace or namespace}/{name}"


def qualify_host(host: str, namespace: str, reader: Reader) -> str:
    """Expand a host without dots to an FQDN. Istio expands no other short names."""
    host = host.lower()
    if "." in host or host == "*":
        return host
    return f"{host}.{namespace}.svc.{reader.settings.cluster_domain}"


def list_exports(obj: Raw) -> set[str]:
    """Return the namespaces that an object is visible in, where ``*`` means all."""
    listed = (obj.get("spec") or {}).get("exportTo") or ["*"]
    return {ref_of(obj).namespace if item == "." else item for item in listed}
