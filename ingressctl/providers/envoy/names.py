"""Format and parse the names of xDS resources.

Names encode a cluster's target and a route's source object. A config dump therefore shows where
each resource came from, and `read` needs no extra state.
"""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from typing import NamedTuple

from ingressctl.api.refs import Ref
from ingressctl.core.model import External, Service, Target

PUBLIC = "public"
LOCAL = "local"
"""Listener names: PUBLIC faces clients, and LOCAL receives only gateway hops."""

INTERNAL = "internal"
"""The listener for in-cluster clients. It serves the route tables of LOCAL on a TCP port."""

WILDCARDS = "*"
"""The scope that contains all wildcard hosts."""

ANY_SERVER_NAME = "*"
"""The server name of the certificate for clients that send an unknown name or none."""

CORS_FILTER = "envoy.filters.http.cors"

FALLBACKS = ("ingressctl.any-spelling", "ingressctl.wildcards")
"""Names of the filters that handle a Host with no exactly matching scope."""

HOST_HEADER = "x-ingressctl-host"
ENTRY_HEADER = "x-ingressctl-entry"
"""Internal headers that pass data between Envoy's filters."""

NO_RULE = "no-rule"
"""Name of a host's final route, which returns 404 if no rule matches."""

TYPES = "type.googleapis.com/"
CLUSTER = TYPES + "envoy.config.cluster.v3.Cluster"
ENDPOINTS = TYPES + "envoy.config.endpoint.v3.ClusterLoadAssignment"
LISTENER = TYPES + "envoy.config.listener.v3.Listener"
SCOPE = TYPES + "envoy.config.route.v3.ScopedRouteConfiguration"
ROUTES = TYPES + "envoy.config.route.v3.RouteConfiguration"
SECRET = TYPES + "envoy.extensions.transport_sockets.tls.v3.Secret"

ORDER = (CLUSTER, ENDPOINTS, LISTENER, SCOPE, ROUTES, SECRET)
"""Delivery order of resource types, so that clusters exist before routes refer to them."""

_EXTERNAL = "external"
_H2 = "h2"


class Upstream(NamedTuple):
    """The identity of a cluster: a target, a port and whether it uses HTTP/2."""

    target: Target
    port: int
    h2: bool

    @property
    def name(self) -> str:
        """``NAMESPACE/NAME:PORT`` or ``external/HOST:PORT``, with ``/h2`` or ``@GATEWAY``."""
        if isinstance(self.target, External):
            entry = f"@{self.target.entry}" if self.target.entry else ""
            return f"{_EXTERNAL}/{self.target.host}:{self.port}{entry}"
        protocol = f"/{_H2}" if self.h2 else ""
        return f"{self.target.namespace}/{self.target.name}:{self.port}{protocol}"


def parse_upstream(name: str) -> Upstream:
    """Parse a cluster name. Raises ValueError if it is not in ingressctl's format."""
    namespace, _, rest = name.partition("/")
    host, _, tail = rest.partition(":")
    if not tail:
        raise ValueError(f"cluster {name!r} is not named NAMESPACE/NAME:PORT")
    if namespace == _EXTERNAL:
        port, _, entry = tail.partition("@")
        return Upstream(External(host, entry), int(port), h2=False)
    port, _, protocol = tail.partition("/")
    return Upstream(Service(namespace, host), int(port), h2=protocol == _H2)


def parse_upstreams(clusters: Iterable[str]) -> tuple[Upstream, ...]:
    """Parse cluster names, skipping those that are not in ingressctl's format."""
    found: list[Upstream] = []
    for name in clusters:
        with suppress(ValueError):
            found.append(parse_upstream(name))
    return tuple(found)


def format_route_configuration(listener: str, host: str) -> str:
    """Return the name of the RouteConfiguration for a host on a listener."""
    return f"{listener}/{host}"


def format_https_listener(listener: str) -> str:
    """Return the name of the listener that serves another's routes over TLS."""
    return f"{listener}-https"


def format_secret(listener: str, server_name: str) -> str:
    """Return the name of the certificate for a server name on a listener."""
    return f"{listener}/{server_name}"


def format_route(source: Ref, rule: str) -> str:
    """Return ``GROUP/KIND/NAMESPACE/NAME#RULE``."""
    return f"{source.group}/{source.kind}/{source.namespace}/{source.name}#{rule}"


def parse_route(name: str) -> tuple[Ref, str]:
    """Return a route name's source and rule. Other formats yield an empty Ref."""
    path, mark, rule = name.partition("#")
    parts = path.split("/")
    if not mark or len(parts) != 4:
        return Ref("", "", "", ""), name
    return Ref(*parts), rule
