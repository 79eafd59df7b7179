"""Read the hosts and ports that an Istio Gateway accepts.

A server host is ``namespace/host``, where the namespace restricts which VirtualServices may bind
(``*`` for any, ``.`` for the Gateway's own). TCP and TLS passthrough servers are ignored.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, Literal

from ingressctl.api.refs import Raw, Ref
from ingressctl.core.table import host_matches
from ingressctl.core.world import Kind, Reads

GATEWAY: Kind = ("networking.istio.io", "Gateway")
MESH = "mesh"

_PLAIN = frozenset({"HTTP", "HTTP2", "GRPC", "GRPC-WEB"})


@dataclass(frozen=True, slots=True)
class GatewayServer:
    """A Gateway server that handles HTTP routes. `port` is 0 if it is unknown."""

    port: int
    scheme: Literal["", "http", "https"]
    hosts: tuple[tuple[str, str], ...]
    redirects: bool = False

    def can_bind(self, host: str, namespace: str) -> bool:
        """Return whether a VirtualService in `namespace` may bind the host to this server."""
        return any(
            host_namespace in ("*", namespace) and has_overlap(pattern, host)
            for host_namespace, pattern in self.hosts
        )


ASSUMED_SERVERS = (GatewayServer(0, "", (("*", "*"),)),)
"""The servers assumed for a Gateway that is not in the snapshot."""


def find(name: str, reads: Reads) -> Raw | None:
    """Return the Gateway ``namespace/name``, or None."""
    namespace, _, bare = name.rpartition("/")
    return reads.get(Ref(*GATEWAY, namespace, bare))


def format_selector(gateway: Raw) -> str:
    """Return the Gateway's pod selector as a string, or "" if it has none."""
    selector = (gateway.get("spec") or {}).get("selector") or {}
    return ",".join(f"{key}={value}" for key, value in sorted(selector.items()))


def list_servers(gateway: Raw) -> tuple[GatewayServer, ...]:
    """Return the HTTP servers, sorted by scheme (http first) and port."""
    namespace = gateway["metadata"].get("namespace") or ""
    listed = (gateway.get("spec") or {}).get("servers") or ()
    found = [server for raw in listed for server in _parse_server(raw, namespace)]
    return tuple(sorted(found, key=lambda server: (server.scheme, server.port)))


def _parse_server(raw: dict[str, Any], namespace: str) -> Iterator[GatewayServer]:
    port = raw.get("port") or {}
    protocol = str(port.get("protocol") or "").upper()
    tls = raw.get("tls") or {}
    terminates = protocol == "HTTPS" and tls.get("mode") not in ("PASSTHROUGH", "AUTO_PASSTHROUGH")
    if protocol not in _PLAIN and not terminates:
        return
    hosts = tuple(_parse_host(str(host), namespace) for host in raw.get("hosts") or ())
    scheme: Literal["http", "https"] = "https" if terminates else "http"
    yield GatewayServer(int(port.get("number") or 0), scheme, hosts, bool(tls.get("httpsRedirect")))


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
    if gateway == MESH or "/" in gateway:
        return gateway
    name, _, rest = gateway.partition(".")
    return f"{rest.partition('.')[0] or namespace}/{name}"
