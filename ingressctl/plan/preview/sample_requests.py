"""Build a working sample request for each source object that has a URL.

`status.url` lacks the inference path, which depends on the protocol: v1, v2 (Open Inference
Protocol) or OpenAI. For gRPC, the host and method are shown instead.

Each request is traced through the generated routes and omitted if it reaches no backend.
"""

from collections.abc import Container, Iterator, Mapping
from datetime import UTC, datetime
from urllib.parse import urlsplit

from ingressctl.api import service_hosts
from ingressctl.api.records import Record
from ingressctl.api.refs import Ref
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Request
from ingressctl.plan.explain.model import iter_leaves
from ingressctl.plan.explain.tracer import Tracer
from ingressctl.plan.routing import gateway_topology, proxy_routes
from ingressctl.plan.routing.host_tables import HostTables
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.reconcile import registry
from ingressctl.sources import registry as source_registry


class SampleRequest(Record):
    """A service's request URLs. `external_url` is "" if the service is cluster-local."""

    service: Ref
    external_url: str
    internal_url: str
    grpc_method: str = ""

    def format(self, url: str) -> str:
        """Format the request for one of the URLs."""
        if self.grpc_method:
            return f"{self.service}: grpc {urlsplit(url).netloc} {self.grpc_method}"
        return f"{self.service}: POST {url}"


def format_requests(
    simulation: Simulation,
    *,
    settings: Settings,
    providers: Mapping[str, Provider] | None = None,
    only: Container[Ref] | None = None,
) -> tuple[str, ...]:
    """Return lines with an external and an in-cluster request for each service."""
    installed = registry.load_providers() if providers is None else providers
    carried = proxy_routes.build_tables(simulation, settings, installed)
    reader = Reader(simulation.snapshot, settings, providers=installed)
    tracer = Tracer(HostTables(reader, carried), datetime.now(UTC))

    def is_routable(url: str, via: str = "") -> bool:
        explanation = tracer.trace(_build_request(url), via)
        ends = (leaf for attempt in explanation.attempts for leaf in iter_leaves(attempt))
        return explanation.is_denied or any(leaf.status == 0 for leaf in ends)

    lines: list[str] = []
    for item in list_requests(simulation, settings=settings):
        if only is not None and item.service not in only:
            continue
        if item.external_url and is_routable(item.external_url):
            lines.append(item.format(item.external_url))
        if is_routable(item.internal_url) or is_routable(item.internal_url, gateway_topology.MESH):
            lines.append(f"{item.format(item.internal_url)} (in the cluster)")
    return tuple(lines)


def _build_request(url: str) -> Request:
    parts = urlsplit(url)
    return Request(
        "POST",
        parts.netloc,
        parts.path,
        {},
        scheme="https" if parts.scheme == "https" else "http",
        port=parts.port or 0,
    )


def list_requests(simulation: Simulation, *, settings: Settings) -> Iterator[SampleRequest]:
    """Yield a sample request for each service that has a URL."""
    for result in simulation.steps:
        obj = simulation.snapshot.get(result.ref)
        status = result.outcome.status or {}
        url = str(status.get("url") or "")
        if obj is None or not url:
            continue
        source = source_registry.find_source(obj)
        get_sample = source.commands.get_sample_request if source else None
        path, call = get_sample(obj, simulation) if get_sample else ("/", "")
        if not path:
            continue
        internal_url = str((status.get("address") or {}).get("url") or "")
        local = service_hosts.is_qualified(urlsplit(url).hostname or "", settings.cluster_domain)
        external_url = "" if local else url.rstrip("/") + path
        yield SampleRequest(
            result.ref, external_url, (internal_url or url).rstrip("/") + path, call
        )
