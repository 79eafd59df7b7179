"""Find the address of a Gateway, and the probes that reach its pods."""

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.core import naming
from ingressctl.core.results.probes import Scheme
from ingressctl.core.routing import service_protocols
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress.adapter import LoadBalancer, Probe
from ingressctl.providers.gateway_api.https_redirect import HTTP_PORT, HTTPS_PORT
from ingressctl.providers.gateway_api.knative.config import ConfiguredGateway

_PORTS = {"http": HTTP_PORT, "https": HTTPS_PORT}
_PORT_NAMES = {"http": ("http", "http2", "http-80"), "https": ("https", "https-443")}


def find_load_balancer(gateway: ConfiguredGateway, reader: Reader) -> LoadBalancer | None:
    """Return the host of the Service, or else the first address in the Gateway's status."""
    if (service := gateway.service) is not None:
        domain = reader.settings.cluster_domain
        return LoadBalancer(naming.internal_host(service.name, service.namespace, domain))
    return reader.project(gateway.ref, _read_first_address)


def _read_first_address(gateway: Raw) -> LoadBalancer | None:
    addresses = (gateway.get("status") or {}).get("addresses")
    if not addresses:
        return None
    value, kind = str(addresses[0].get("value")), addresses[0].get("type") or "IPAddress"
    return LoadBalancer(ip=value) if kind == "IPAddress" else LoadBalancer(value)


def address_probe(probe: Probe, gateway: ConfiguredGateway, reader: Reader) -> Probe:
    """Direct a probe at the Gateway's pods, or at its address if it has no Service."""
    probe = replace(probe, proxy_protocol=gateway.proxy_protocol)
    if gateway.service is not None:
        return replace(
            probe, service=gateway.service, port=_select_port(gateway, probe.scheme, reader)
        )
    balancer = find_load_balancer(gateway, reader)
    addresses = (balancer.ip or balancer.domain_internal,) if balancer else ()
    return replace(probe, addresses=addresses, port=_PORTS[probe.scheme])


def _select_port(gateway: ConfiguredGateway, scheme: Scheme, reader: Reader) -> int:
    """Prefer the conventional name, then the standard number, appProtocol and the first port."""
    ports = service_protocols.list_ports(gateway.service and reader.get(gateway.service))
    standard, names = _PORTS[scheme], _PORT_NAMES[scheme]
    candidates = (
        *(port for port in ports if port.get("name") in names),
        *(port for port in ports if port.get("port") == standard),
        *(port for port in ports if str(port.get("appProtocol")).lower() in names),
        *(ports if scheme == "http" else ()),
    )
    return int(candidates[0].get("port") or standard) if candidates else standard
