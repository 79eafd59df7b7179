"""Compare the in-cluster URLs that need no route, because they name a model's Service."""

from collections.abc import Container, Iterable, Iterator
from contextlib import suppress
from typing import NamedTuple
from urllib.parse import urlsplit

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.refs import Ref, controller_of, controller_ref, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import INFERENCE_GRAPH, INFERENCE_SERVICE, SERVICE
from ingressctl.core.model import Service, WeightedBackend
from ingressctl.core.table import Request
from ingressctl.plan.routing import cluster_dns
from ingressctl.plan.routing.gateway_topology import MESH
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.plan.traffic.backend_changes import BackendChanges
from ingressctl.plan.traffic.model import ChangeKind, Destination, TrafficChange
from ingressctl.plan.traffic.routing_state import RoutingState
from ingressctl.reconcile import pipeline

_Url = tuple[Ref, str]
"""A URL with the model that it belongs to."""


class _Address(NamedTuple):
    """A request for an in-cluster URL, and the Service that it reaches directly."""

    request: Request
    backend: WeightedBackend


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


def iter_unpublished(state: RoutingState, routed: Iterable[TrafficChange]) -> Iterator[_Url]:
    """Yield the Services of graphs and explainers, which a status may not name.

    They may be the only way to reach those. The ones behind a lost route are reported with it.
    """
    reader = state.reader
    lost = (change.before for change in routed if change.kind == "lost" and change.before)
    reported = {ref for destination in lost for ref in destination.services}
    for kind, suffix in ((INFERENCE_GRAPH, ""), (INFERENCE_SERVICE, "-explainer")):
        for owner in map(ref_of, reader.list(kind)):
            ref = Ref(*SERVICE, owner.namespace, owner.name + suffix)
            if ref not in reported and controller_ref(reader.get(ref) or {}) == owner:
                host = naming.internal_host(ref.name, ref.namespace, reader.settings.cluster_domain)
                yield owner, f"http://{host}"


def iter_lost(
    addresses: Iterable[_Url], before: RoutingState, after: RoutingState, backends: BackendChanges
) -> Iterator[TrafficChange]:
    """Yield the addresses that stop answering."""
    for owner, url in dict.fromkeys(addresses):
        if (found := _parse(url, before, after)) is None:
            continue
        request, split = found
        if not (backends.affects_policies or backends.is_changed(split)):
            continue
        if (old := before.resolve(request)) and not after.resolve(request):
            yield _build_change("lost", owner, request, old, None)


def iter_new(
    addresses: dict[Ref, str], before: RoutingState, after: RoutingState, skipped: Container[Ref]
) -> Iterator[TrafficChange]:
    """Yield the addresses of new models, except for the `skipped` ones that have other URLs."""
    for owner, url in addresses.items():
        if owner in skipped or before.reader.snapshot.get(owner) is not None:
            continue
        if (found := _parse(url, before, after)) is None:
            continue
        request = found.request
        if new := after.resolve(request):
            yield _build_change("new", owner, request, None, new)


def _build_change(
    kind: ChangeKind, owner: Ref, request: Request, old: Destination | None, new: Destination | None
) -> TrafficChange:
    subject = f"http://{request.host}/*"
    return TrafficChange(
        kind, owner, subject, host=request.bare_host, request=request, before=old, after=new
    )


def _parse(url: str, *states: RoutingState) -> _Address | None:
    """Parse a Service's URL. Return None for a host that has routes, which `comparison` covers."""
    with suppress(ValueError):
        parts = urlsplit(url)
        host, port = parts.hostname or "", parts.port or cluster_dns.HTTP_PORT
        ref = service_hosts.parse_local(host, states[0].reader.settings.cluster_domain)
        if ref and not any(host in state.hosts for state in states):
            request = Request("POST", parts.netloc, "/", {}, MESH, "http", port)
            return _Address(request, WeightedBackend(Service(ref.namespace, ref.name), port))
    return None
