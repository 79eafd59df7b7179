"""Emit a case's routes, read the objects back, and send the case's requests through the table."""

import copy
from collections.abc import Iterable, Iterator, Sequence
from functools import partial

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core import lowering
from ingressctl.core.model import Route
from ingressctl.core.provider import Provider, ProviderOutput
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.table import Hop, NoRoute, Request, Table
from ingressctl.finding_codes import codes
from ingressctl.providers.contract import (
    calls,
    cases,
    claims,
    environment,
    host_names,
    ordering,
    probes,
    readiness,
    reference,
    translation,
)
from ingressctl.providers.contract.cases import Case
from ingressctl.providers.contract.field_check import FieldCheck
from ingressctl.providers.contract.probes import Probe
from ingressctl.providers.contract.translation import emit

_MAX_LINES = 10


class ContractError(AssertionError):
    """A provider does not meet the contract. The message has a line for each violation."""


def verify(provider: Provider, case: Case, *, objects: Iterable[Raw] = ()) -> None:
    """Raise ContractError unless the provider passes. It can look up the additional `objects`."""
    _report(provider, case, _run(provider, case, tuple(objects)))


def _run(provider: Provider, case: Case, objects: Sequence[Raw]) -> Iterable[str]:
    if case.field:
        return FieldCheck(provider, objects).check_field(case.field)
    stored = Snapshot.of(environment.OBJECTS).overlay(objects)
    match case.check:
        case "all features together":
            return FieldCheck(provider, objects).check_combinations()
        case "calls":
            return calls.check(provider, stored)
        case "host names":
            return host_names.check(provider, stored)
        case "readiness":
            return readiness.check(provider, objects)
        case None:
            variants = _list_variants(provider, case)
            return (line for item in variants for line in _find_violations(provider, item, stored))


def _report(provider: Provider, case: Case, violations: Iterable[str]) -> None:
    lines = list(dict.fromkeys(violations))
    if len(lines) > _MAX_LINES:
        lines[_MAX_LINES:] = [f"and {len(lines) - _MAX_LINES} more"]
    if lines:
        raise ContractError("\n  ".join((f'{provider.name} fails the case "{case}":', *lines)))


def _list_variants(provider: Provider, case: Case) -> list[Case]:
    """Repeat a combined case with only the declared features, so that no loss excuses another."""
    if not case.is_combined:
        return [case]
    routes = tuple(claims.drop_unreported_features(provider, route) for route in case.routes)
    limits = lowering.Limits(provider.name, provider.capabilities, remedy="")
    supported = tuple(route for route in lowering.lower(routes, limits)[0] if route.groups)
    distinct = dict.fromkeys(filter(None, (routes, supported)))
    return [cases.combine(case.name, variant) for variant in distinct]


def _find_violations(provider: Provider, case: Case, stored: Snapshot) -> Iterator[str]:
    output = copy.deepcopy(emit(provider, case.routes, stored))
    if output.failure:
        yield f"emit failed: {output.failure}"
        return
    yield from _check_stability(provider, case, output, stored)
    before, after = (emit(provider, (route,), stored) for route in cases.NEIGHBORS)
    yield from translation.check_metadata(provider, output, case.route)
    yield from translation.check_metadata(provider, after, cases.NEIGHBORS[1])
    for ref in sorted({*map(ref_of, output.objects)} & {*map(ref_of, before.objects)}):
        yield f"{ref} is also emitted for another service; derive the name from the route's"

    emitted = provider.merge([before, output, after]).objects
    table = translation.read(provider, emitted, stored)
    if table.unknown:  # the results of the requests would only hide the cause
        yield from (f"read failed for {item.source}: {item.reason}" for item in table.unknown)
        return
    public = _find_public_gateways(provider, stored)
    yield from _check_privacy(case, table, public)
    yield from _check_requests(provider, case, output, table, public)
    for probe in cases.NEIGHBOR_PROBES:
        yield from probes.compare(probe, _send(probe, table, public))


def _translate(provider: Provider, routes: tuple[Route, ...], stored: Snapshot) -> Sequence[Raw]:
    return provider.merge([emit(provider, routes, stored)]).objects


def _find_public_gateways(provider: Provider, stored: Snapshot) -> list[str]:
    """Return the gateways that serve a plain public route.

    They must be discovered, because each provider names its gateways in its own way.
    """
    table = translation.read(provider, _translate(provider, cases.PLAIN.routes, stored), stored)
    names = table.entries or ("",)
    requests = (Request("POST", cases.HOST, "/", entry=name) for name in names)
    return [request.entry for request in requests if table.find_hop(request)] or list(names)


def _check_stability(
    provider: Provider, case: Case, output: ProviderOutput, stored: Snapshot
) -> Iterator[str]:
    if emit(provider, case.routes, stored) != output:
        yield "emit returned another output for the same route"
    elif case.is_combined:
        field = ordering.find_unstable_field(partial(_translate, provider), case.routes, stored)
        if field:
            yield f"the order of {field} depends on hashes; sort it, or keep the order of the route"


def _check_privacy(case: Case, table: Table, public: Sequence[str]) -> Iterator[str]:
    private = (
        host.name for route in case.routes for host in route.hosts() if host.reach == "local"
    )
    for host in (*private, cases.PRIVATE_HOST):
        if any(table.find_hop(Request("POST", host, "/", entry=name)) for name in public):
            yield f"the private host {host} is served at a public gateway"


def _check_requests(
    provider: Provider, case: Case, output: ProviderOutput, table: Table, public: Sequence[str]
) -> Iterator[str]:
    results = [(probe, _send(probe, table, public)) for probe in case.probes]
    differences = [text for probe, result in results for text in probes.compare(probe, result)]
    emitted = str(provider.merge([output]).objects).lower()
    differences += (f"no object contains {text}" for text in case.written if text not in emitted)
    is_reported = any(finding.code == codes.UNSUPPORTED_FEATURE for finding in output.findings)

    # Real routes may exceed a limit that no capability describes, such as a number of backends.
    if not case.is_combined and provider.capabilities.issuperset(case.needs):
        yield from differences
        if is_reported:
            yield "a loss is reported, although the provider declares every capability of the route"
        return
    if case.needs_finding and not is_reported:
        yield from (f"{text}, and no finding reports the loss" for text in differences)
    intended = reference.build_table(case.routes)
    for probe, result in results:
        yield from _check_fallback(probe, result, intended)


def _send(probe: Probe, table: Table, public: Sequence[str]) -> Hop | NoRoute:
    local = [name for name in table.entries if name not in (*public, "mesh")]
    gateways = {"public": public, "local": local, "mesh": ["mesh"]}[probe.gateway]
    requests = [replace(probe.request, entry=name) for name in gateways]
    if not requests:
        return NoRoute("", 404, ())
    return next(filter(None, map(table.find_hop, requests)), None) or table.match(requests[0])


def _check_fallback(probe: Probe, result: Hop | NoRoute, intended: Table) -> Iterator[str]:
    """Report a backend that gets more traffic than the route gives it.

    Without a feature, a request may fail or reach the stable backend, but no rule may widen.
    """
    limits = reference.compute_limits(intended, probe)
    for backend, percent in probes.observe(result).get("backends", {}).items():
        if percent > limits.get(backend, 0):
            yield f"{probe}: {backend} gets {percent}%, which is more than the route gives it"
