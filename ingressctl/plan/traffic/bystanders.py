"""Leave the InferenceServices that a change cannot affect out of a comparison of traffic.

Reading routes back into tables is the main cost of the report. If only services and graphs change,
another service matters only if it shares a host, or if a user-written route may forward to it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from itertools import islice

from ingressctl.api.kserve import inferenceservices
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.provider import list_route_kinds
from ingressctl.core.snapshot import Reader
from ingressctl.plan.routing import host_index, references
from ingressctl.plan.simulate import serving_storage
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.reconcile import pipeline


def leave_out(
    before: Simulation, after: Simulation, changed: Collection[Ref], reader: Reader
) -> tuple[Simulation, Simulation]:
    """Return both states without the bystanders of the `changed` objects."""
    if any(ref.group_kind not in pipeline.SOURCES for ref in changed):
        return before, after
    owners = {
        member: ref
        for ref in map(ref_of, after.snapshot.list(inferenceservices.KIND))
        if ref not in changed
        for member in (ref, *serving_storage.list_descendants((ref,), after.snapshot))
    }
    named = references.list_names(after.snapshot) | references.list_names(before.snapshot)
    involved = {ref for ref in owners.values() if ref.name in named}
    involved.update(
        owner
        for member, owner in owners.items()
        if member != owner and before.snapshot.get(member) != after.snapshot.get(member)
    )
    proxied = [{step.ref: step.output.routes for step in one.steps} for one in (before, after)]
    involved.update(ref for ref in owners.values() if proxied[0].get(ref) != proxied[1].get(ref))
    # A proxy has a table only while it has a route, so one of its services always stays.
    involved.update(islice((ref for ref in owners.values() if proxied[0].get(ref)), 1))
    users: dict[str, set[Ref]] = {}
    for state in (before, after):
        for ref, host in _iter_hosts(state, reader):
            users.setdefault(host, set()).add(owners.get(ref, ref))
    involved.update(*(refs for host, refs in users.items() if len(refs) > 1 or "*" in host))
    dropped = {member for member, owner in owners.items() if owner not in involved}
    return _drop(before, dropped), _drop(after, dropped)


def _iter_hosts(state: Simulation, reader: Reader) -> Iterator[tuple[Ref, str]]:
    """Yield each route object, and each owner of a proxy's routes, with its hosts."""
    kinds = {kind for provider in reader.providers.values() for kind in list_route_kinds(provider)}
    for obj in (obj for kind in kinds for obj in state.snapshot.list(kind)):
        ref = ref_of(obj)
        hosts = host_index.list_host_patterns(obj, ref, reader.settings.cluster_domain)
        yield from ((ref, host) for host in hosts)
    for step in state.steps:
        yield from ((step.ref, host.name) for one in step.output.routes for host in one.hosts())


def _drop(state: Simulation, refs: set[Ref]) -> Simulation:
    steps = tuple(step for step in state.steps if step.ref not in refs)
    return replace(state, snapshot=state.snapshot.overlay((), without=refs), steps=steps)
