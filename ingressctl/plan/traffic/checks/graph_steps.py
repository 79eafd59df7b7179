"""Trace the requests that a graph's router sends to the in-cluster URLs of its steps.

The reconciler resolves `serviceName` and `graphName`, but takes a `serviceUrl` as it is written.
"""

from collections.abc import Iterator
from urllib.parse import urlsplit

from ingressctl.api import service_hosts
from ingressctl.api.admission.graphs import locations
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.refs import Raw, Ref, is_alias, ref_of
from ingressctl.core.calls import backends, targets
from ingressctl.core.missing_objects import presence
from ingressctl.core.model import Service
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import service_protocols
from ingressctl.core.routing.headless import is_headless
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Request
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import knative_services
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.routing import cluster_dns
from ingressctl.plan.routing.gateway_topology import MESH
from ingressctl.plan.traffic.checks.request_failures import Failure
from ingressctl.providers.istio import mesh

_USE_NAME = "use serviceName, which follows the service's address and protocol"


def check(graph: Raw, tracer: Tracer) -> Iterator[Finding]:
    """Report each step whose URL is known to fail."""
    spec, ref = inferencegraphs.parse_lenient(graph), ref_of(graph)
    for path, target in locations.iter_targets(spec) if spec is not None else ():
        url = "" if target.nodeName else target.serviceUrl
        if url and (failure := _describe_failure(url, graph, tracer)):
            yield Finding.of(
                codes.STEP_URL_FAILS,
                ref,
                path=f"{path}.serviceUrl",
                url=url,
                problem=failure.problem,
                remedy=failure.remedy,
            )


def _describe_failure(url: str, graph: Raw, tracer: Tracer) -> Failure | None:
    """Return why a step's URL fails, or None. A host outside the cluster is not judged."""
    reader, namespace = tracer.tables.reader, ref_of(graph).namespace
    try:
        parts = urlsplit(url)
        host, port = parts.hostname or "", parts.port or cluster_dns.HTTP_PORT
    except ValueError:  # admission reports it
        return None
    # The router's resolver completes a bare name with the graph's namespace.
    is_bare = "." not in host
    host = f"{host}.{namespace}.svc" if is_bare else host
    service = service_hosts.parse_local(host, reader.settings.cluster_domain)
    if service is None or parts.scheme != "http":
        return None
    if is_bare and _is_routed_by_host(service, tracer) and not mesh.has_sidecar(graph, reader):
        problem = f"the Host header is {service.name}, which the local gateway does not know (404)"
        return Failure(problem, f"use the host {service.name}.{namespace}, or {_USE_NAME}")
    if not reader.exists(service):
        is_local = targets.is_in_cluster(host, service, reader)
        return _describe_missing(service, port, reader) if is_local else None
    # The Service exists, so trace the request, and then check the port.
    authority = host if port == cluster_dns.HTTP_PORT else f"{host}:{port}"
    explanation = tracer.trace(Request("POST", authority, parts.path or "/", port=port), MESH)
    for leaf in explanation.leaves:
        if leaf.share and leaf.branch and leaf.status:
            return Failure(leaf.branch.reason, f"correct the URL, or {_USE_NAME}")
    stored = reader.get(service)
    ports = [item.get("port") for item in service_protocols.list_ports(stored)]
    if ports and port not in ports and not is_headless(stored):
        return Failure(f"{service} has no port {port}", f"use port {ports[0]}, or {_USE_NAME}")
    return None


def _is_routed_by_host(service: Ref, tracer: Tracer) -> bool:
    """Return whether a Service is only another name for a gateway, as Knative's Services are."""
    reader = tracer.tables.reader
    if (stored := reader.get(service)) is None:
        return knative_services.is_placeholder(service, reader.snapshot)
    return is_alias(stored) and bool(tracer.topology.find_gateway(Service(*service[2:])))


def _describe_missing(service: Ref, port: int, reader: Reader) -> Failure | None:
    """Describe a Service that the snapshot lacks, unless it may exist all the same."""
    if knative_services.is_placeholder(service, reader.snapshot):
        return None
    model = reader.get(Ref(*inferenceservices.KIND, service.namespace, service.name))
    if model is None:
        found = backends.identify(service, reader)
        if (found and found.role == "former") or presence.is_missing(service, reader, port=port):
            return Failure(f"there is no {service}", f"correct the host, or {_USE_NAME}")
        return None
    # The URL names an InferenceService, which may have its address at another Service.
    address = get_mapping(model, "status", "address").get("url")
    if not address or str(urlsplit(str(address)).hostname).startswith(f"{service.name}."):
        return None
    return Failure(f"there is no {service}; the model answers at {address}", _USE_NAME)
