"""Decide whether a trace that ends in a 404 proves a fault, or only shows an incomplete input."""

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.formats.network import urls
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Ref
from ingressctl.core import naming
from ingressctl.core.calls import backends
from ingressctl.core.kinds import KNATIVE_SERVICE, VIRTUAL_SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Request
from ingressctl.plan.checks import knative_services
from ingressctl.plan.routing.gateway_topology import GatewayTopology
from ingressctl.plan.routing.host_tables import HostTables


def describe_absent_component(service: Ref, reader: Reader) -> str:
    """Return a message if a Service is named after a component that its model does not have."""
    found = backends.identify(service, reader)
    if found is None or found.role != "former" or found.is_predictor or reader.exists(service):
        return ""
    return f"{found.owner} has no {found.component}"


def find_remedy(
    request: Request, tables: HostTables, topology: GatewayTopology, *, is_generated: bool = False
) -> str:
    """Return the fix for a host that the request's gateway lacks, or "" if it may have it.

    `is_generated` means that the forwarding route belongs to one of KServe's kinds.
    """
    reader, host = topology.reader, request.bare_host
    entries = (
        entry
        for table in tables.get_for_host(host)
        for entry in table.entries
        if entry != "mesh"
        and next(table.candidates(Request("GET", host, "/", {}, entry)), ("*",))[0] == host
    )
    ref = service_hosts.parse_local(host, reader.settings.cluster_domain)
    if ref is None or not (
        naming.is_service_host(host) or reader.has_any(KNATIVE_SERVICE, ref.namespace)
    ):
        if request.entry in dict(topology.knative_local):
            return _suggest_local_host(reader)
        is_known = presence.is_complete(VIRTUAL_SERVICE, "", reader)
        return "add a route for the host at that gateway" if is_known else ""
    if knative_services.is_placeholder(ref, reader.snapshot):
        return _suggest_local_gateway(set(entries), topology, is_generated=is_generated)
    if request.entry not in topology.local:
        return "forward cluster-local hosts to the local gateway"
    if reader.exists(ref):
        return f"route directly to {ref}, which is not a Knative Service"
    if problem := describe_absent_component(ref, reader):
        return f"{problem}; set the Host header to one of its components"
    if service := _find_standard_service(ref, reader):
        return f"route directly to {service}, because its model is in Standard mode"
    is_model = reader.exists(Ref(*inferenceservices.KIND, *ref[2:]))
    if is_model or presence.is_missing(Ref(*KNATIVE_SERVICE, *ref[2:]), reader):
        return "set the Host header to the name of an existing Knative Service"
    return ""


def _suggest_local_host(reader: Reader) -> str:
    if reader.has_any(inferenceservices.KIND) and not reader.has_any(KNATIVE_SERVICE):
        return "route directly to the model's Service, because no model is in Knative mode"
    return "rewrite the Host header to NAME.NAMESPACE.svc.cluster.local"


def _find_standard_service(named: Ref, reader: Reader) -> Ref | None:
    """Return the Service that takes the requests for a Standard-mode model of that name."""
    model = reader.get(Ref(*inferenceservices.KIND, *named[2:]))
    host = urls.get_host(get_text(model, "status", "address", "url"))
    service = service_hosts.parse_local(host, reader.settings.cluster_domain)
    if service is None or knative_services.is_placeholder(service, reader.snapshot):
        return None
    return service if service != named and reader.exists(service) else None


def _suggest_local_gateway(
    serving: set[str], topology: GatewayTopology, *, is_generated: bool
) -> str:
    """Return the advice that sends a cluster-local host to the gateway that serves it.

    Local gateways are preferred, because a public one lists such a host too, but has no rule for
    it.
    """
    services = dict(topology.knative_local)
    entry = min(serving & services.keys() or serving & topology.local or serving, default="")
    if is_generated and services.get(entry):
        has_own_key = topology.reader.settings.controller.has(Feature.KNATIVE_GATEWAY_SERVICE)
        setting = "knativeLocalGatewayService" if has_own_key else "localGatewayService"
        return f"set ingress.{setting} to {services[entry]} in inferenceservice-config"
    return f"forward to {entry}, which serves the host" if entry else ""
