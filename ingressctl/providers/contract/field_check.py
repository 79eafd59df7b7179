"""Translate each variant of a field, and compare the result with the route model."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import cache
from itertools import product

import msgspec

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, is_alias, ref_of
from ingressctl.core.model import GatewayRef, Route
from ingressctl.core.provider import Provider, ProviderOutput
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.table import NoRoute, Request, Table
from ingressctl.finding_codes import codes
from ingressctl.providers.contract import claims, environment, probes, reference, translation
from ingressctl.providers.contract.fields import catalog, placement, sampling, specimens, variants
from ingressctl.providers.contract.fields.specimens import Routes

_LIMITS = (codes.UNSUPPORTED_FEATURE, codes.ROUTE_EXCEEDS_LIMIT)
_DEFAULTED = ("timeout", "start timeout", "retries")


class _Result(Record):
    """A provider's translation of some routes. `objects` is the merged output."""

    routes: Routes
    stored: Snapshot
    output: ProviderOutput
    objects: Sequence[Raw]
    written: Sequence[Raw]
    """`objects`, and the settings that a proxy's xDS server applies once it has their Secrets."""

    @property
    def has_loss(self) -> bool:
        return any(finding.code in _LIMITS for finding in self.output.findings)


class FieldCheck:
    """The variants of one field for one provider, which can look up the additional `objects`."""

    def __init__(self, provider: Provider, name: str, objects: Iterable[Raw] = ()) -> None:
        self._provider, self._name, self._objects = provider, name, tuple(objects)
        self._field = catalog.FIELDS[name]
        self._send_plain = cache(self._send_plain_request)

    def find_violations(self) -> list[str]:
        """Return the first change that the output does not follow, and what is wrong with it."""
        changes = list(self.iter_changes())
        is_ignored = all(base.written == result.written for _, base, result in changes)
        if is_ignored and not self._field.is_claimed(self._provider):
            return []
        for change, base, result in changes:
            if lines := list(self._check(base, result)):
                return [f"with {change}:", *lines]
        return []

    def iter_changes(self) -> Iterator[tuple[str, _Result, _Result]]:
        """Yield each change that the provider supports, with its output before and after."""
        for base in filter(None, map(self._fit, self._field.specimens)):
            seen = {base.routes}
            for position in variants.find_positions(base.routes, self._name):
                for value in self._field.values(position.value):
                    routes = variants.substitute(base.routes, position, value)
                    if routes in seen or claims.restrict(self._provider, routes) != routes:
                        continue
                    seen.add(routes)
                    if not (result := self._translate(routes)).has_loss:
                        change = f"routes{variants.format_path(position.path)} = {value!r:.200}"
                        yield change, base, result

    def _fit(self, specimen: Routes) -> _Result | None:
        """Shorten the lists until no loss is reported, so that a limit excuses no other field."""
        for backends, mirrors in product((3, 2, 1), repeat=2):
            routes = claims.restrict(self._provider, specimen, backends=backends, mirrors=mirrors)
            if not any(route.groups for route in routes):
                break
            if not (result := self._translate(routes)).has_loss:
                return result
        return None

    def _translate(self, routes: Routes) -> _Result:
        stored = Snapshot.of(environment.build_objects(routes)).overlay(self._objects)
        output = translation.emit(self._provider, routes, stored)
        objects = self._provider.merge([output]).objects
        secured = [part for route in output.routes for part in (*route.tls, route.access)]
        return _Result(routes, stored, output, objects, (*objects, *msgspec.to_builtins(secured)))

    def _check(self, base: _Result, result: _Result) -> Iterator[str]:
        if result.output.failure:
            yield f"emit failed: {result.output.failure}"
            return
        yield from translation.check_metadata(self._provider, result.output, result.routes[0])
        if any(route.alias for route in base.routes):
            yield from _check_aliases(result)
        yield from self._check_requests(base, result)
        if self._field.is_written and result.written == base.written:
            yield "the output does not change"
        elif self._name == "Cors.credentials" and _count_true(result) < _count_true(base):
            yield "the output has the opposite value"
        # A certificate must also follow each change of its hosts.
        for name in dict.fromkeys((self._name, "Tls.secret")):
            field = catalog.FIELDS[name]
            if field.is_written and (positions := [*variants.find_positions(result.routes, name)]):
                document = placement.Document(result.written)
                yield from placement.check(document, result.routes, positions, field.not_below)

    def _check_requests(self, base: _Result, result: _Result) -> Iterator[str]:
        table = translation.read(self._provider, result.objects, result.stored)
        yield from (f"read failed for {item.source}: {item.reason}" for item in table.unknown)
        intended = reference.build_table(result.routes, self._send_plain)
        both = tuple(dict.fromkeys((*result.routes, *base.routes)))
        entries = (entry for route in both for group in route.groups for entry in group.entries)
        gateways = dict(item for entry in entries for item in self._send_plain(entry).items())
        for sample, (gateway, defaults) in product(sampling.list_requests(both), gateways.items()):
            yield from _compare(replace(sample, entry=gateway), intended, table, defaults)

    def _send_plain_request(self, entry: GatewayRef) -> dict[str, Raw]:
        """Return the provider's names for a gateway, each with the defaults that it applies."""
        group = replace(specimens.build_group("plain", entry.reach, "a"), entries=(entry,))
        result = self._translate((Route(specimens.REF, specimens.OWNER, (group,)),))
        table = translation.read(self._provider, result.objects, result.stored)
        request = Request("POST", group.hosts[0].name, "/", port=80)
        hops = (table.find_hop(replace(request, entry=name)) for name in table.entries or ("",))
        return {hop.entry: probes.observe(hop) for hop in hops if hop}


def _compare(request: Request, intended: Table, table: Table, defaults: Raw) -> Iterator[str]:
    desired, actual = intended.find_hop(request), table.find_hop(request)
    if desired is None and actual is None:
        return
    expected = probes.observe(desired or NoRoute(request.entry, 404, ()))
    if "backends" in expected:
        expected |= {key: defaults.get(key) for key in _DEFAULTED if expected[key] is None}
        expected = {f"header {name}": None for name in request.headers} | expected
    elif expected.get("location"):
        del expected["status"]  # any kind of redirect will do
    probe = probes.Probe(request.entry or "public", request, expected)
    yield from probes.compare(probe, actual or table.match(request))


def _count_true(result: _Result) -> int:
    return len(placement.Document(result.written).find("true"))


def _check_aliases(result: _Result) -> Iterator[str]:
    services = filter(is_alias, result.output.objects)
    targets = {ref_of(obj).name: get_mapping(obj, "spec").get("externalName") for obj in services}
    for route in result.routes:
        if (target := targets.get(route.ref.name, "")) != route.alias:
            yield f"the alias Service {route.ref.name} leads to {target!r}, not {route.alias!r}"
