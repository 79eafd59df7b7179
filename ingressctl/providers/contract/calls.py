"""Check how a provider's methods treat their arguments, whatever the routes mean."""

import copy
from collections.abc import Iterator, Sequence
from itertools import pairwise

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core import emitting, table
from ingressctl.core.model import Route
from ingressctl.core.provider import Provider, reject_routes
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Snapshot
from ingressctl.providers.contract import cases, recorded, translation
from ingressctl.providers.contract.fields import catalog
from ingressctl.providers.contract.fields.specimens import Routes

_REQUEST = table.Request("POST", cases.HOST, "/")


def check(provider: Provider, stored: Snapshot) -> Iterator[str]:
    """Yield a line for each argument that a method changes, remembers or misreads."""
    original = copy.deepcopy(list(stored))
    copied = Snapshot.of(copy.deepcopy(original))
    for routes in recorded.ROUTES.values():
        yield from _check_purity(provider, routes, copied)
    if list(copied) != original:
        yield "an object from `reads` was changed; copy it first"
    if catalog.is_strict(provider):
        if translation.emit(provider, (), stored).objects or provider.merge(()).objects:
            yield "there are objects without any route"
        yield from _check_names(provider, stored)
        yield from _check_losses(provider, stored)
        yield from _check_merge(provider, stored)
        yield from _check_read(provider, stored)


def _check_purity(provider: Provider, routes: Routes, stored: Snapshot) -> Iterator[str]:
    output = translation.emit(provider, routes, stored)
    original = copy.deepcopy(output)
    neighbor = translation.emit(provider, cases.NEIGHBORS[:1], stored)
    objects = translation.store(provider.merge([output, neighbor]).objects)
    if output != original:
        yield "a later call of emit or merge changed an earlier output"
    before = translation.store(objects)
    reader = translation.create_reader(provider, stored)
    first = provider.read(objects, reads=reader)
    if objects != before:
        yield "read changed the objects"
    elif provider.read(objects, reads=reader) != first:
        yield "read returned another table for the same objects"


def _check_names(provider: Provider, stored: Snapshot) -> Iterator[str]:
    route, other = cases.PLAIN.route, cases.NEIGHBORS[0]
    routes = (
        route.with_groups((replace(route.groups[0], suffix="path"),)),
        replace(other, ref=other.ref._replace(name=f"{route.ref.name}-path")),
    )
    first, second = (translation.emit(provider, (item,), stored).objects for item in routes)
    for ref in sorted({*map(ref_of, first)} & {*map(ref_of, second)}):
        yield f"{ref} is emitted for a group's suffix, and for a service whose name ends in it"


def _check_losses(provider: Provider, stored: Snapshot) -> Iterator[str]:
    """Check that the finding for one lost feature does not hide that for another."""
    lossy: list[tuple[Route, tuple[Finding, ...]]] = []
    single = {case.needs[0]: case for case in cases.CASES if len(case.needs) == 1}
    for case in (case for need, case in single.items() if need not in provider.capabilities):
        route = replace(case.route, ref=case.route.ref._replace(name=f"iris{len(lossy)}"))
        findings = translation.emit(provider, (route,), stored).findings
        if any(not finding.is_minor for finding in findings):
            lossy.append((route, findings))
    for (route, first), (other, second) in pairwise(lossy):
        both = translation.emit(provider, (route, other), stored).findings
        if both in (first, second) and set(first).isdisjoint(second):
            yield "of two routes that lose different features, only one gets a finding"


def _check_merge(provider: Provider, stored: Snapshot) -> Iterator[str]:
    outputs = [
        replace(
            translation.emit(provider, (route,), stored),
            findings=(emitting.loss(route, provider.name, "a feature"),),
        )
        for route in cases.NEIGHBORS
    ]
    outputs.append(reject_routes(cases.PLAIN.route.owner, "too many rules"))
    merged = provider.merge(outputs)
    if provider.merge(iter(outputs)) != merged:
        yield "merge returned another output for an iterator than for a list"
    if any(output.findings[0] not in merged.findings for output in outputs):
        yield "merge lost a finding"


def _check_read(provider: Provider, stored: Snapshot) -> Iterator[str]:
    """Check `read` on the objects of two services that claim the same requests.

    One of them must win, whatever the order or the owner of the objects.
    """
    routes = (cases.PLAIN.route, cases.NEIGHBORS[0].with_groups(cases.PLAIN.route.groups))
    outputs = [translation.emit(provider, (route,), stored) for route in routes]
    objects = translation.store(provider.merge(outputs).objects)

    def read(given: Sequence[Raw]) -> table.Table:
        reader = translation.create_reader(provider, stored.overlay(given))
        return provider.read(iter((*given, *stored)), reads=reader)

    found = read(objects)
    if found.provider != provider.name:
        yield f"the table names the provider {found.provider!r}"
    if not found.hosts and not found.refusals:
        yield "read found no route in an iterator of objects"
    for source in sorted(table.sources([found]).difference(map(ref_of, objects))):
        yield f"the source of a rule is {source}, which is none of the objects"
    if _find_winners(read(objects[::-1])) != _find_winners(found):
        yield "the order in which read gets the objects decides which rule applies"
    unowned = [{**obj, "metadata": obj["metadata"] | {"ownerReferences": []}} for obj in objects]
    if _find_winners(read(unowned)) != _find_winners(found):
        yield "read skipped objects that ingressctl does not own"
    if _find_winners(read([{**obj, "apiVersion": "other.example/v1"} for obj in objects])):
        yield "read accepted a kind of the same name in another API group"


def _find_winners(found: table.Table) -> dict[str, Ref]:
    hops = (found.find_hop(replace(_REQUEST, entry=name)) for name in found.entries or ("",))
    return {hop.entry: hop.rule.source for hop in hops if hop}
