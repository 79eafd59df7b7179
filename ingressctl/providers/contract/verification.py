"""Emit a case's route, read the objects back, and send the case's requests through the table."""

from __future__ import annotations

import copy
from collections.abc import Iterable, Iterator, Sequence

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.model import GatewayRef, Route
from ingressctl.core.passes import visibility
from ingressctl.core.provider import Provider, ProviderOutput, get_traits
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Hop, NoRoute, Request, Table
from ingressctl.finding_codes import codes
from ingressctl.providers.contract import cases, environment, probes
from ingressctl.providers.contract.cases import Case
from ingressctl.providers.contract.probes import Probe


class ContractError(AssertionError):
    """A provider does not meet the contract. The message has a line for each violation."""


def verify(provider: Provider, case: Case, *, objects: Iterable[Raw] = ()) -> None:
    """Raise ContractError unless the provider passes. It can look up the additional `objects`."""
    stored = Snapshot.of(environment.OBJECTS).overlay(objects)
    if violations := list(_find_violations(provider, case, stored)):
        raise ContractError("\n  ".join((f'{provider.name} fails the case "{case}":', *violations)))


def _find_violations(provider: Provider, case: Case, stored: Snapshot) -> Iterator[str]:
    output = copy.deepcopy(emit(provider, case.route, stored))
    if output.failure:
        yield f"emit failed: {output.failure}"
        return
    public = _find_public_gateways(provider, stored)
    if emit(provider, case.route, stored) != output:
        yield "emit returned another output for the same route"
    yield from _check_metadata(provider, output, case.route)

    emitted = provider.merge([output]).objects
    table = _read(provider, emitted, stored)
    for gateway in public:
        if table.find_hop(Request("POST", cases.PRIVATE_HOST, "/", entry=gateway)):
            yield f"the private host {cases.PRIVATE_HOST} is served at a public gateway"

    results = [(probe, _send(probe, table, public)) for probe in case.probes]
    differences = [text for probe, result in results for text in _compare(probe, result)]
    differences += (
        f"no object contains {text}" for text in case.written if text not in str(emitted).lower()
    )
    is_reported = any(finding.code == codes.UNSUPPORTED_FEATURE for finding in output.findings)
    if provider.capabilities.issuperset(case.needs):
        yield from differences
        if is_reported:
            yield "a loss is reported, although the provider declares every capability of the route"
        return
    if case.needs_finding and not is_reported:
        yield from (f"{text}, and no finding reports the loss" for text in differences)
    for probe, result in results:
        yield from _check_fallback(probe, result)


def emit(provider: Provider, route: Route, stored: Snapshot) -> ProviderOutput:
    """Translate a route as the pipeline does: for its kind of gateway, and after the safeguard."""
    if get_traits(provider).has_ingress_classes:
        classes = {cases.PUBLIC: GatewayRef("class", "public")}
        groups = (
            replace(group, entries=tuple(classes.get(entry, entry) for entry in group.entries))
            for group in route.groups
        )
        route = route.with_groups(tuple(groups))
    reader = _create_reader(provider, stored)
    routes, _ = visibility.apply((route,), reader)
    return provider.emit(routes, reads=reader)


def _create_reader(provider: Provider, stored: Snapshot) -> Reader:
    return Reader(stored, Settings(provider=provider.name), providers={provider.name: provider})


def _read(provider: Provider, emitted: Sequence[Raw], stored: Snapshot) -> Table:
    if not provider.kinds:  # its output is a proxy's configuration, which no cluster stores
        return provider.read(emitted, reads=_create_reader(provider, stored))
    applied = stored.overlay(emitted)
    return provider.read(applied, reads=_create_reader(provider, applied))


def _find_public_gateways(provider: Provider, stored: Snapshot) -> list[str]:
    """Each provider names its gateways in its own way, so find those that serve a public route."""
    output = provider.merge([emit(provider, cases.PLAIN.route, stored)])
    table = _read(provider, output.objects, stored)
    requests = (Request("POST", cases.HOST, "/", entry=name) for name in table.entries or ("",))
    return [request.entry for request in requests if table.find_hop(request)]


def _check_metadata(provider: Provider, output: ProviderOutput, route: Route) -> Iterator[str]:
    refs = [ref_of(obj) for obj in output.objects]
    for ref, obj in zip(refs, output.objects, strict=True):
        if ref.group_kind not in provider.kinds:
            yield f"{ref} is not among the provider's kinds"
        if ref.namespace != route.ref.namespace or not route.owner.controls(obj):
            yield f"{ref} needs the route's namespace and owner reference"
        if refs.count(ref) > 1:
            yield f"{ref} is emitted twice"


def _send(probe: Probe, table: Table, public: Sequence[str]) -> Hop | NoRoute:
    local = [name for name in table.entries if name not in (*public, "mesh")]
    gateways = {"public": public, "local": local, "mesh": ["mesh"]}[probe.gateway]
    hops = (table.find_hop(replace(probe.request, entry=name)) for name in gateways)
    return next(filter(None, hops), NoRoute("", 404, ()))


def _compare(probe: Probe, result: Hop | NoRoute) -> Iterator[str]:
    observed = probes.observe(result)
    if not probe.expected.items() <= observed.items():
        relevant = {key: observed[key] for key in observed if key in probe.expected}
        yield f"{probe}: expected {probe.expected}, got {relevant or observed}"


def _check_fallback(probe: Probe, result: Hop | NoRoute) -> Iterator[str]:
    """Without a feature, a request may fail or reach the stable backend, but no rule may widen."""
    expected = probe.expected.get("backends")
    limits = dict(expected) if isinstance(expected, dict) else {}
    if probe.expected.get("status") != 404:
        limits[cases.STABLE] = 100
    for backend, percent in probes.compute_percents(result).items():
        if percent > limits.get(backend, 0):
            yield f"{probe}: {backend} gets {percent}%, which is more than the route gives it"
