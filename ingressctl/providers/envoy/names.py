"""Format and parse the names of xDS resources.

Names encode a cluster's target and a route's source object. A config dump therefore shows where
each resource came from, and `read` needs no extra state.
"""

import re
from collections.abc import Iterable
from contextlib import suppress
from typing import NamedTuple

from ingressctl.api.refs import Ref
from ingressctl.core.model import External, HeaderMatch, Service, Target

PUBLIC = "public"
LOCAL = "local"
"""Listener names: PUBLIC faces clients, and LOCAL receives only gateway hops."""

INTERNAL = "internal"
"""The listener for in-cluster clients. It serves the route tables of LOCAL on a TCP port."""

VERIFIER = "verifier"
"""The listener on which hosts have credentials checked; see `access.verifiers`."""

WILDCARDS = "*"
"""The scope that contains all wildcard hosts."""

ANY_SERVER_NAME = "*"
"""The server name of the certificate for clients that send an unknown name or none."""

CORS_FILTER = "envoy.filters.http.cors"
AUTHZ_FILTER = "envoy.filters.http.ext_authz"
AUTHN_FILTER = "ingressctl.authentication"
CLAIMS_FILTER = "ingressctl.claims"
CLIENT_LIMIT_FILTER = "ingressctl.client-limit"
SERVICE_LIMIT_FILTER = "ingressctl.service-limit"
SHARED_CLIENT_LIMIT_FILTER = "ingressctl.shared-client-limit"
SHARED_SERVICE_LIMIT_FILTER = "ingressctl.shared-service-limit"
MODELS_FILTER = "ingressctl.models"
MEMBER_FILTER = "ingressctl.model-member"
REWRITE_FILTER = "ingressctl.model-rewrite"
STREAM_FILTER = "ingressctl.streams"

TRUST_BUNDLE = "trust-bundle"
"""The SDS resource with the authorities of TLS backends."""

PLAIN_HTTP = HeaderMatch("x-forwarded-proto", "exact", "http")
"""Envoy sets this header itself, unless it trusts a load balancer that terminates TLS."""

FALLBACKS = ("ingressctl.any-spelling", "ingressctl.wildcards")
"""Names of the filters that handle a Host with no exactly matching scope."""

HOST_HEADER = "x-ingressctl-host"
ENTRY_HEADER = "x-ingressctl-entry"
"""Internal headers that pass data between Envoy's filters."""

LOG_ID_HEADER = "x-ingressctl-log-id"
"""Identifies one request in the logs of both listeners. The steps of a graph share X-Request-Id."""

NO_RULE = "no-rule"
"""Name of a host's final route, which returns 404 if no rule matches."""

NO_HOST = "no-host"
"""Name of the route with which `up` answers an unknown Host."""

TYPES = "type.googleapis.com/"
CLUSTER = TYPES + "envoy.config.cluster.v3.Cluster"
ENDPOINTS = TYPES + "envoy.config.endpoint.v3.ClusterLoadAssignment"
LISTENER = TYPES + "envoy.config.listener.v3.Listener"
SCOPE = TYPES + "envoy.config.route.v3.ScopedRouteConfiguration"
ROUTES = TYPES + "envoy.config.route.v3.RouteConfiguration"
SECRET = TYPES + "envoy.extensions.transport_sockets.tls.v3.Secret"
FILTER = TYPES + "envoy.config.core.v3.TypedExtensionConfig"

ORDER = (CLUSTER, ENDPOINTS, FILTER, LISTENER, SCOPE, ROUTES, SECRET)
"""Delivery order of resource types, so that clusters exist before routes refer to them."""

_EXTERNAL = "external"
_DNS = "_dns"
_KEY_SERVER = "_keys"
_UPSTREAM = re.compile(
    r"(?P<namespace>[^/]*)/(?P<host>[^/@]*):(?P<port>\d+)"
    r"(?P<h2>/h2)?(?P<tls>/tls)?(?P<hash>/hash)?(?P<pinned>/pinned)?(?:@(?P<entry>.*))?"
)


class Upstream(NamedTuple):
    """The identity of a cluster. With `dns`, Envoy resolves the external target itself."""

    target: Target
    port: int
    h2: bool
    tls: bool = False
    dns: bool = False
    has_affinity: bool = False
    is_key_server: bool = False
    is_pinned: bool = False

    @property
    def name(self) -> str:
        """The cluster's name.

        It is ``NAMESPACE/NAME:PORT[/h2][/tls][/hash][/pinned]`` or
        ``external/HOST:PORT[@GATEWAY]``. A target that Envoy resolves has ``_dns`` in place of the
        namespace, and a server of JWT keys has ``_keys``. ``external`` is also a valid namespace,
        so a host that could be the name of a Service always has the ``@``.
        """
        port = f"{self.port}{'/h2' if self.h2 else ''}{'/tls' if self.tls else ''}"
        port += "/hash" if self.has_affinity else ""
        port += "/pinned" if self.is_pinned else ""
        if isinstance(self.target, External):
            if self.is_key_server:
                return f"{_KEY_SERVER}/{self.target.host}:{port}"
            is_ambiguous = not self.dns and "." not in self.target.host
            entry = f"@{self.target.entry}" if self.target.entry or is_ambiguous else ""
            return f"{_DNS if self.dns else _EXTERNAL}/{self.target.host}:{port}{entry}"
        return f"{self.target.namespace}/{self.target.name}:{port}"


VERIFIERS = Upstream(External(VERIFIER, VERIFIER), 0, h2=True)
"""The cluster of the listener VERIFIER. No route can name it, because its port is 0."""


def parse_upstream(name: str) -> Upstream:
    """Parse a cluster name. Raises ValueError if it is not in ingressctl's format."""
    match = _UPSTREAM.fullmatch(name)
    if match is None:
        raise ValueError(f"cluster {name!r} is not named NAMESPACE/NAME:PORT")
    namespace, host, port, h2, tls, hashed, pinned, entry = match.groups("")
    if namespace == _KEY_SERVER:
        return Upstream(External(host), int(port), False, bool(tls), dns=True, is_key_server=True)
    is_host = namespace == _DNS or (namespace == _EXTERNAL and ("." in host or "@" in name))
    target = External(host, entry) if is_host else Service(namespace, host)
    return Upstream(
        target,
        int(port),
        bool(h2),
        bool(tls),
        namespace == _DNS,
        bool(hashed),
        is_pinned=bool(pinned),
    )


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


def format_log_field(header: str) -> str:
    """Return the field of the access log that has a request header."""
    return f"header:{header.lower()}"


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
