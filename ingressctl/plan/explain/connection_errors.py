"""Decide whether a request fails before HTTP, because its gateway has no listener for it.

The listeners of other Gateways that share its pods count too. Contour is assumed to listen on ports
80 and 443. The ports of an Ingress controller and of the built-in gateway are not checked.
"""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import GATEWAY, ISTIO_GATEWAY
from ingressctl.core.routing import envoy_proxies
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.core.table import Request, Table, host_matches
from ingressctl.plan.explain.checks import gateway_checks
from ingressctl.providers.gateway_api import route_attachment
from ingressctl.providers.istio import gateways

_SCHEMES = {"HTTP": "http", "HTTPS": "https", "TLS": "https"}
"""The URL scheme that each protocol of a Gateway API listener accepts. TCP accepts both."""


class _Listener(NamedTuple):
    """An open port. `scheme` is "" if it accepts any bytes."""

    port: int
    scheme: str
    hosts: tuple[str, ...] = ("*",)


def describe(table: Table, request: Request, reader: Reader) -> str:
    """Return how the connection fails, or "" if it succeeds or the listeners are unknown."""
    if not request.port:
        return ""
    listeners = _list_listeners(table, request.entry, reader)
    if not listeners or not all(listener.port for listener in listeners):
        return ""
    port, known = request.port, f"the gateway listens on {_format_ports(listeners)}"
    on_port = [listener for listener in listeners if listener.port == port]
    if not on_port:
        return f"connection refused: no listener is open on port {port}; {known}"
    with_scheme = [listener for listener in on_port if listener.scheme in ("", request.scheme)]
    if not with_scheme:
        return f"connection fails: port {port} does not accept {request.scheme.upper()}; {known}"
    patterns = (pattern for listener in with_scheme for pattern in listener.hosts)
    has_host = any(host_matches(pattern, request.bare_host) for pattern in patterns)
    if request.scheme == "https" and not has_host:
        return f"TLS handshake fails: no listener on port {port} accepts {request.bare_host}"
    return ""


def _list_listeners(table: Table, entry: str, reader: Reader) -> list[_Listener]:
    """Return the listeners of the proxy behind a gateway, which may serve other gateways too."""
    namespace, _, name = entry.partition("/")
    if table.provider == "istio":
        gateway = reader.get(Ref(*ISTIO_GATEWAY, namespace, name))
        return list(_iter_istio_listeners(gateway, reader)) if gateway else []
    if table.provider == "gateway_api":
        gateway = reader.get(Ref(*GATEWAY, namespace, name))
        return list(_iter_gateway_api_listeners(gateway, reader)) if gateway else []
    if table.provider == "contour":
        # Its Envoy has both standard ports, but accepts TLS only for the hosts that configure it.
        tls_hosts = (name for host in table.hosts if host.scheme == "https" for name in host.hosts)
        return [_Listener(80, "http"), _Listener(443, "https", tuple(tls_hosts))]
    return []


def _iter_istio_listeners(gateway: Raw, reader: Reader) -> Iterator[_Listener]:
    for other in reader.list(ISTIO_GATEWAY):
        if gateway_checks.has_same_pods(other, gateway, reader):
            for server in gateways.parse_servers(other):
                hosts = tuple(host for _, host in server.hosts)
                yield _Listener(server.port, server.scheme, hosts)


def _iter_gateway_api_listeners(gateway: Raw, reader: Reader) -> Iterator[_Listener]:
    for other in reader.list(GATEWAY):
        if _has_same_proxy(other, gateway, reader):
            for listener in route_attachment.list_all_listeners(other, reader):
                scheme = _SCHEMES.get(listener.protocol, "")
                yield _Listener(listener.port, scheme, (listener.hostname,))


def _has_same_proxy(other: Raw, gateway: Raw, reader: Reader) -> bool:
    """Return whether two Gateways are served by the same proxy.

    Gateways share a proxy through their addresses, or through Envoy Gateway's mergeGateways.
    """
    if ref_of(other) == ref_of(gateway):
        return True
    spec, other_spec = get_spec(gateway), get_spec(other)
    if spec.get("gatewayClassName") != other_spec.get("gatewayClassName"):
        return False
    if spec.get("addresses") and spec["addresses"] == other_spec.get("addresses"):
        return True
    exposure = envoy_proxies.read_exposure(gateway, reader)
    return exposure is not None and exposure.is_merged


def _format_ports(listeners: Iterable[_Listener]) -> str:
    ports = sorted({(listener.port, listener.scheme.upper() or "TCP") for listener in listeners})
    return ", ".join(f"{port} ({protocol})" for port, protocol in ports)
