"""Compare the in-cluster URLs that need no route, because they name a model's Service."""

from __future__ import annotations

from collections.abc import Container, Iterator
from contextlib import suppress
from urllib.parse import urlsplit

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.refs import Ref, controller_of, ref_of
from ingressctl.core.model import Service, WeightedBackend
from ingressctl.core.table import Request
from ingressctl.plan.routing import cluster_dns
from ingressctl.plan.routing.gateway_topology import MESH
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.plan.traffic.backend_changes import BackendChanges
from ingressctl.plan.traffic.model import TrafficChange
from ingressctl.plan.traffic.routing_state import RoutingState
from ingressctl.reconcile import pipeline


def list_addresses(simulation: Simulation) -> dict[Ref, str]:
    """Return each model's `status.address.url`."""
    stored = {
        ref_of(obj): get_text(obj, "status", "address", "url")
        for kind in pipeline.SOURCES
        for obj in simulation.snapshot.list(kind)
        if not controller_of(obj)
    }
    computed = {
        step.ref: url
        for step in simulation.steps
        if step.ref in stored and (url := get_text(step.outcome.status, "address", "url"))
    }
    return {ref: url for ref, url in (stored | computed).items() if url}


def iter_lost(
    addresses: dict[Ref, str], before: RoutingState, after: RoutingState, backends: BackendChanges
) -> Iterator[TrafficChange]:
    """Yield the addresses that stop answering."""
    for owner, url in addresses.items():
        if (found := _parse(url, before, after)) is None:
            continue
        request, split = found
        if not (backends.affects_policies or backends.is_changed(split)):
            continue
        if (old := before.resolve(request)) and not after.resolve(request):
            subject = f"http://{request.host}/*"
            yield TrafficChange("lost", owner, subject, "", request.bare_host, False, request, old)


def iter_new(
    addresses: dict[Ref, str], before: RoutingState, after: RoutingState, skipped: Container[Ref]
) -> Iterator[TrafficChange]:
    """Yield the addresses of new models, except for the `skipped` ones that have other URLs."""
    for owner, url in addresses.items():
        is_new = owner not in skipped and before.reader.snapshot.get(owner) is None
        if is_new and (found := _parse(url, before, after)) and (new := after.resolve(found[0])):
            request, subject = found[0], f"http://{found[0].host}/*"
            yield TrafficChange(
                "new", owner, subject, "", request.bare_host, False, request, None, new
            )


def _parse(url: str, *states: RoutingState) -> tuple[Request, WeightedBackend] | None:
    """Return None for a host that has routes, which `comparison` covers."""
    with suppress(ValueError):
        parts = urlsplit(url)
        host, port = parts.hostname or "", parts.port or cluster_dns.HTTP_PORT
        ref = cluster_dns.parse_service_host(host, states[0].reader.settings.cluster_domain)
        if ref and not any(host in state.hosts for state in states):
            request = Request("POST", parts.netloc, "/", {}, MESH, "http", port)
            return request, WeightedBackend(Service(ref.namespace, ref.name), port)
    return None
