"""Trace the requests that a graph's router sends to the in-cluster URLs of its steps.

The reconciler resolves `serviceName` and `graphName`, but takes a `serviceUrl` as it is written.
"""

from __future__ import annotations

from collections.abc import Iterator
from urllib.parse import urlsplit

from ingressctl.api.admission.graphs import locations
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core import presence
from ingressctl.core.finding_codes import codes
from ingressctl.core.kinds import SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import service_protocols
from ingressctl.core.routing.headless import is_headless
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Request
from ingressctl.plan.checks import knative_services
from ingressctl.plan.explain.model import iter_leaves
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.routing import cluster_dns
from ingressctl.plan.routing.gateway_topology import MESH
from ingressctl.plan.traffic.checks.request_failures import Failure

_USE_NAME = "use serviceName, which follows the service's address and protocol"


def check(graph: Raw, tracer: Tracer) -> Iterator[Finding]:
    """Report each step whose URL is known to fail."""
    spec, ref = inferencegraphs.parse_lenient(graph), ref_of(graph)
    for path, target in locations.iter_targets(spec) if spec is not None else ():
        url = "" if target.nodeName else target.serviceUrl
        if url and (failure := _describe_failure(url, ref.namespace, tracer)):
            yield Finding.of(
                codes.STEP_URL_FAILS,
                ref,
                path=f"{path}.serviceUrl",
                url=url,
                problem=failure.problem,
                remedy=failure.remedy,
            )


def _describe_failure(url: str, namespace: str, tracer: Tracer) -> Failure | None:
    """Return why a step's URL fails, or None. A host outside the cluster is not judged."""
    reader = tracer.tables.reader
    try:
        parts = urlsplit(url)
        host, port = parts.hostname or "", parts.port or cluster_dns.HTTP_PORT
    except ValueError:  # admission reports it
        return None
    # The router's resolver completes a bare name with the graph's namespace.
    host = host if "." in host else f"{host}.{namespace}.svc"
    service = cluster_dns.parse_service_host(host, reader.settings.cluster_domain)
    if service is None or parts.scheme != "http":
        return None
    if not reader.exists(service):
        is_local = ".svc" in host or reader.has_any(SERVICE, service.namespace)
        return _describe_missing(service, port, reader) if is_local else None
    # The Service exists, so trace the request, and then check the port.
    authority = host if port == cluster_dns.HTTP_PORT else f"{host}:{port}"
    explanation = tracer.trace(Request("POST", authority, parts.path or "/", port=port), MESH)
    for leaf in (leaf for attempt in explanation.attempts for leaf in iter_leaves(attempt)):
        if leaf.share and leaf.branch and leaf.status:
            return Failure(leaf.branch.reason, f"correct the URL, or {_USE_NAME}")
    stored = reader.get(service)
    ports = [item.get("port") for item in service_protocols.list_ports(stored)]
    if ports and port not in ports and not is_headless(stored):
        return Failure(f"{service} has no port {port}", f"use port {ports[0]}, or {_USE_NAME}")
    return None


def _describe_missing(service: Ref, port: int, reader: Reader) -> Failure | None:
    """Describe a Service that the snapshot lacks, unless it may exist all the same."""
    if knative_services.is_placeholder(service.namespace, service.name, reader.snapshot):
        return None
    model = reader.get(Ref(*inferenceservices.KIND, service.namespace, service.name))
    if model is None:
        if presence.is_missing(service, reader, port=port):
            return Failure(f"there is no {service}", f"correct the host, or {_USE_NAME}")
        return None
    # The URL names an InferenceService, which may have its address at another Service.
    address = get_mapping(model, "status", "address").get("url")
    if not address or str(urlsplit(str(address)).hostname).startswith(f"{service.name}."):
        return None
    return Failure(f"there is no {service}; the model answers at {address}", _USE_NAME)
