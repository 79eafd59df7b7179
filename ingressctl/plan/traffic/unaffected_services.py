"""Leave the InferenceServices that a change cannot affect out of a comparison of traffic.

Reading routes back into tables is the main cost of the report. If only services and graphs change,
another service matters only if it shares a host, or if a user-written route may forward to it.
"""

from collections.abc import Collection, Iterator, Mapping
from itertools import islice

from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.provider import list_route_kinds
from ingressctl.core.snapshot import Reader
from ingressctl.plan.manifests import ownership
from ingressctl.plan.routing import host_index, references
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.reconcile import pipeline

_Owners = Mapping[Ref, Ref]
"""Maps an InferenceService, and each object that is generated for it, to that service."""


def leave_out(
    before: Simulation, after: Simulation, changed: Collection[Ref], reader: Reader
) -> tuple[Simulation, Simulation]:
    """Return both states without the services that the `changed` objects cannot affect."""
    dropped = find(before, after, changed, reader)
    return _drop(before, dropped), _drop(after, dropped)


def find(
    before: Simulation, after: Simulation, changed: Collection[Ref], reader: Reader
) -> set[Ref]:
    """Return the services that the `changed` objects cannot affect, with their descendants."""
    if any(ref.group_kind not in pipeline.SOURCES for ref in changed):
        return set()
    # Every unchanged InferenceService is a candidate, together with its generated objects.
    owners = {
        member: service
        for service in map(ref_of, after.snapshot.list(inferenceservices.KIND))
        if service not in changed
        for member in (service, *ownership.iter_descendants((service,), after.snapshot))
    }
    involved = {
        *_iter_referenced(owners, before, after, changed),
        *_iter_altered(owners, before, after),
        *_iter_sharing_hosts(owners, before, after, reader),
    }
    return {member for member, service in owners.items() if service not in involved}


def _iter_referenced(
    owners: _Owners, before: Simulation, after: Simulation, changed: Collection[Ref]
) -> Iterator[Ref]:
    """Yield the services that a user-written route or a changed graph may send requests to."""
    names = references.list_names(after.snapshot) | references.list_names(before.snapshot)
    called = set()
    for graph in (ref for ref in changed if ref.group_kind == inferencegraphs.KIND):
        for state in (before, after):
            spec = inferencegraphs.parse_lenient(state.snapshot.get(graph) or {})
            for step in inferencegraphs.iter_targets(spec) if spec else ():
                called.add(Ref(*inferenceservices.KIND, graph.namespace, step.serviceName))
    return (service for service in owners.values() if service.name in names or service in called)


def _iter_altered(owners: _Owners, before: Simulation, after: Simulation) -> Iterator[Ref]:
    """Yield the services whose generated objects, or whose routes in a proxy, differ."""
    for member, service in owners.items():
        if member != service and before.snapshot.get(member) != after.snapshot.get(member):
            yield service
    old_routes = {step.ref: step.output.routes for step in before.steps}
    new_routes = {step.ref: step.output.routes for step in after.steps}
    yield from (ref for ref in owners.values() if old_routes.get(ref) != new_routes.get(ref))
    # A proxy has a table only while it has a route, so one of its services always stays.
    yield from islice((ref for ref in owners.values() if old_routes.get(ref)), 1)


def _iter_sharing_hosts(
    owners: _Owners, before: Simulation, after: Simulation, reader: Reader
) -> Iterator[Ref]:
    """Yield the objects that have a wildcard host, or a host that another object has too."""
    users_by_host: dict[str, set[Ref]] = {}
    for state in (before, after):
        for ref, host in _iter_hosts(state, reader):
            users_by_host.setdefault(host, set()).add(owners.get(ref, ref))
    for host, users in users_by_host.items():
        if len(users) > 1 or "*" in host:
            yield from users


def _iter_hosts(state: Simulation, reader: Reader) -> Iterator[tuple[Ref, str]]:
    """Yield each route object, and each owner of a proxy's routes, with its hosts."""
    kinds = {kind for provider in reader.providers.values() for kind in list_route_kinds(provider)}
    for obj in (obj for kind in kinds for obj in state.snapshot.list(kind)):
        ref = ref_of(obj)
        hosts = host_index.list_host_patterns(obj, ref, reader.settings.cluster_domain)
        yield from ((ref, host) for host in hosts)
    for step in state.steps:
        for route in step.output.routes:
            yield from ((step.ref, host.name) for host in route.hosts())


def _drop(state: Simulation, refs: set[Ref]) -> Simulation:
    if not refs:  # a new snapshot would lose the cached predictions of Knative's routes
        return state
    steps = tuple(step for step in state.steps if step.ref not in refs)
    return replace(state, snapshot=state.snapshot.overlay((), without=refs), steps=steps)
