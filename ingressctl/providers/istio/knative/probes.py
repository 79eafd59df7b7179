"""Choose the gateway ports and hosts to probe before a KIngress is Ready.

Istio applies a VirtualService as a whole, so one host for each server is enough.
"""

from collections.abc import Iterable, Iterator, Sequence

from ingressctl.api.knative.ingresses import EXTERNAL, KIngress, Visibility
from ingressctl.api.knative.istio_config import ConfiguredGateway
from ingressctl.api.refs import Raw, Ref
from ingressctl.api.switches import Switch
from ingressctl.core.snapshot import Reader
from ingressctl.core.status.conditions import HOST_NOT_ON_GATEWAY
from ingressctl.extensions.kingress import lookups
from ingressctl.extensions.kingress.adapter import Pending, Probe
from ingressctl.providers.istio import gateways, unbound_hosts
from ingressctl.providers.istio.gateways import GatewayServer
from ingressctl.providers.istio.knative import tls_gateways

_DEFAULT_SERVER = GatewayServer(tls_gateways.HTTP_PORT, "http", (("*", "*"),))
"""Assumed for a missing Gateway, so that failing probes keep the KIngress from being Ready."""


def list_probes(
    ingress: KIngress,
    visibility: Visibility,
    configured: Iterable[ConfiguredGateway],
    created: Iterable[Raw],
    reader: Reader,
) -> Iterator[Probe]:
    """Yield the probes for the `configured` gateways and the Gateways `created` on their pods."""
    servers = [server for obj in created for server in gateways.list_servers(obj)]
    if not reader.is_enabled(Switch.ISTIO_PROBE_TLS_SERVERS):
        servers = [server for server in servers if server.scheme == "http"]
    is_replaced = visibility == EXTERNAL and tls_gateways.replaces_public_gateways(ingress)
    for gateway in configured:
        for server in servers if is_replaced else (*servers, *_list_servers(gateway, reader)):
            if probe := _build_probe(ingress, visibility, gateway.service, server, reader):
                yield probe


def find_unbound_host(
    ingress: KIngress,
    configured: Sequence[ConfiguredGateway],
    created: Iterable[Raw],
    reader: Reader,
) -> Pending | None:
    """Report a public host that no server exposes with its scheme, since no probe would fail."""
    hosts = ingress.list_hosts(EXTERNAL)
    if not (hosts and configured):
        return None
    servers = [server for obj in created for server in gateways.list_servers(obj)]
    servers += (server for gateway in configured for server in _list_servers(gateway, reader))
    names = (gateway.name for gateway in configured)
    is_https = lookups.needs_gateway_certificate(reader)
    problem = unbound_hosts.describe(hosts, ingress.namespace, names, servers, is_https=is_https)
    return Pending(HOST_NOT_ON_GATEWAY, problem, is_failed=True) if problem else None


def _list_servers(gateway: ConfiguredGateway, reader: Reader) -> tuple[GatewayServer, ...]:
    stored = gateways.find(gateway.name, reader)
    return gateways.list_servers(stored) if stored else (_DEFAULT_SERVER,)


def _build_probe(
    ingress: KIngress, visibility: Visibility, service: Ref, server: GatewayServer, reader: Reader
) -> Probe | None:
    hosts = ingress.list_hosts(visibility)
    host = next((host for host in hosts if server.can_bind(host, ingress.namespace)), "")
    port = _find_service_port(service, server.port, reader) if host else 0
    if not port or server.needs_client_certificate:
        return None
    if server.scheme == "https":
        return Probe((host,), service, port, "https")
    is_redirected = server.redirects or (visibility == EXTERNAL and ingress.is_redirected)
    return Probe((host,), service, port, accepts_redirect=is_redirected)


def _find_service_port(ref: Ref, number: int, reader: Reader) -> int:
    """Return the Service port that leads to a server, or 0. A server names either end of it."""
    service = reader.get(ref)
    if service is None:
        return number
    ports = (service.get("spec") or {}).get("ports") or ()
    found = (item for key in ("port", "targetPort") for item in ports if item.get(key) == number)
    return next((int(item.get("port") or 0) for item in found), 0)
