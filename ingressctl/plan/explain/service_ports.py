"""Compare the port of an in-cluster URL with the Service that its host leads to.

The route tables ignore that port, because a gateway's Service maps it to the one of a listener.

If the input lacks the Service, any port other than 80 makes the result unknown.
"""

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, is_alias
from ingressctl.core.model import Service
from ingressctl.core.routing.headless import is_headless
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Hop, NoRoute, Request
from ingressctl.plan.explain.gateway_selection import DEFAULT_PORTS
from ingressctl.plan.explain.model import Attempt, Explanation
from ingressctl.plan.routing import cluster_dns, gateway_topology

_NO_RESPONSE = 502


def apply(explanation: Explanation, reader: Reader) -> Explanation:
    """Return a trace that fails at a closed port, or that is unknown if the Service is."""
    request = explanation.request
    port = request.port or DEFAULT_PORTS[request.scheme]
    if explanation.missed or not explanation.private:
        return explanation
    gateway, host = _find_gateway(request, reader)
    ref = service_hosts.parse_local(host, reader.settings.cluster_domain)
    if ref is None:
        gateway, ref = gateway_topology.MESH, _find_direct_service(explanation, reader)
    if ref is None:
        return explanation
    ports = [item.get("port") for item in list_items(get_mapping(reader.get(ref), "spec"), "ports")]
    if port in ports or (port == cluster_dns.HTTP_PORT and not ports):
        return explanation
    if not ports:
        reason = f"the host leads to {ref}, which is not in the input and may lack port {port}"
        attempts = (replace(item, unknown=item.unknown or reason) for item in explanation.attempts)
        return replace(explanation, attempts=tuple(attempts))
    error = (
        f"connection fails: the host leads to {ref}, which has no port {port}, only "
        f"{', '.join(map(str, ports))}"
    )
    answer = NoRoute(gateway, _NO_RESPONSE, (), request.bare_host)
    failed = Attempt(
        explanation.attempts[0].provider, gateway, request, answer, connection_error=error
    )
    return replace(explanation, attempts=(failed,), findings=(), calls=())


def _find_direct_service(explanation: Explanation, reader: Reader) -> Ref | None:
    """Return the Service that the client connects to itself. A headless one has any port."""
    first, *others = explanation.attempts
    if others or first.provider != cluster_dns.PROVIDER or not isinstance(first.answer, Hop):
        return None
    ref = first.answer.rule.source
    stored = reader.get(ref) or {}
    return None if is_headless(stored) or is_alias(stored) else ref


def _find_gateway(request: Request, reader: Reader) -> tuple[str, str]:
    """Return the gateway that a host is an alias of, and the DNS name of its Service, or ""."""
    ref = service_hosts.parse_local(request.bare_host, reader.settings.cluster_domain)
    if ref is None:
        return "", ""
    topology = gateway_topology.discover(reader)
    gateway = topology.find_gateway(Service(ref.namespace, ref.name))
    alias = get_text(reader.get(ref), "spec", "externalName")
    return gateway, gateway and (alias or dict(topology.knative_local).get(gateway, ""))
