"""Translate each variant of a field, and compare the result with the route model."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import accumulate, chain, groupby, product

import msgspec

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, is_alias, ref_of
from ingressctl.core.model import GatewayRef, Match, PathMatch, Route
from ingressctl.core.provider import Provider, ProviderOutput, concat_outputs, get_traits
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.table import NoRoute, Request, Table, TableMatch
from ingressctl.finding_codes import codes
from ingressctl.providers.contract import claims, environment, probes, reference, translation
from ingressctl.providers.contract.fields import (
    catalog,
    combinations,
    placement,
    sampling,
    specimens,
    variants,
)
from ingressctl.providers.contract.fields.specimens import Routes

_LIMITS = (codes.UNSUPPORTED_FEATURE, codes.ROUTE_EXCEEDS_LIMIT)
_MAX_VALUE_LENGTH = 200
_DEFAULTED = ("timeout", "start timeout", "retries")
_ANY, _ANY_PATH = (TableMatch(Match()),), (TableMatch(Match(PathMatch("prefix", "/"))),)


class _Result(Record):
    """A provider's translation of some routes. `objects` is the merged output."""

    routes: Routes
    stored: Snapshot
    outputs: Mapping[Route, ProviderOutput]
    """The output of each owner, by its first route."""
    unmerged: ProviderOutput
    objects: Sequence[Raw]
    written: Sequence[Raw]
    """`objects`, and the settings that a proxy's xDS server applies once it has their Secrets."""

    @property
    def has_loss(self) -> bool:
        return any(finding.code in _LIMITS for finding in self.unmerged.findings)


class FieldCheck:
    """The variants of routes for one provider, which can look up the additional `objects`."""

    def __init__(self, provider: Provider, objects: Iterable[Raw] = ()) -> None:
        self._provider, self._objects = provider, tuple(objects)
        self._send_plain = cache(self._send_plain_request)
        self._sampled_matches: list[object] = []

    def check_field(self, name: str) -> list[str]:
        """Return the first change that the output does not follow, and what is wrong with it."""
        changes = list(self.iter_changes(name))
        is_ignored = all(base.written == result.written for _, base, result in changes)
        if is_ignored and not catalog.FIELDS[name].is_claimed(self._provider):
            return []
        for change, base, result in changes:
            if lines := [*_check_change(name, base, result), *self._check(base, result, [name])]:
                return [f"with {change}:", *lines]
        return []

    def check_combinations(self) -> Iterator[str]:
        """Add to each specimen all the features that the provider supports together with it."""
        for base in filter(None, map(self._fit, combinations.SPECIMENS)):
            names: list[str] = []
            combined = base
            for stage in combinations.STAGES:
                for name, change in stage.items():
                    routes = variants.substitute_all(combined.routes, name, change)
                    is_claimed = catalog.FIELDS[name].is_claimed(self._provider)
                    if is_claimed and routes != combined.routes and (added := self._offer(routes)):
                        combined = added
                        names.append(name)
                if lines := list(self._check(combined, combined, names)):
                    yield from (f"with {', '.join(names)}:", *lines)
                    return

    def iter_changes(self, name: str) -> Iterator[tuple[str, _Result, _Result]]:
        """Yield each change that the provider supports, with its output before and after."""
        for base in filter(None, map(self._fit, catalog.FIELDS[name].specimens)):
            seen = {base.routes}
            for change, routes in _iter_variants(self._provider, base.routes, name):
                if routes not in seen and (result := self._offer(routes)):
                    yield change, base, result
                seen.add(routes)

    def _offer(self, routes: Routes) -> _Result | None:
        if not claims.is_offered(self._provider, routes):
            return None
        result = self._translate(routes)
        return None if result.has_loss else result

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
        by_owner = (tuple(owned) for _, owned in groupby(routes, lambda route: route.owner))
        outputs = {owned[0]: translation.emit(self._provider, owned, stored) for owned in by_owner}
        objects = self._provider.merge(list(outputs.values())).objects
        unmerged = concat_outputs(outputs.values())
        secured = [part for route in unmerged.routes for part in (*route.tls, route.access)]
        written = (*objects, *msgspec.to_builtins(secured))
        return _Result(routes, stored, outputs, unmerged, objects, written)

    def _check(self, base: _Result, result: _Result, names: Iterable[str]) -> Iterator[str]:
        for route, output in result.outputs.items():
            if output.failure:
                yield f"emit failed: {output.failure}"
                return
            yield from translation.check_metadata(self._provider, output, route)
        if any(route.alias for route in base.routes):
            yield from _check_aliases(result)
        yield from self._check_requests(base, result)
        if any(route.tls for route in result.routes):  # it must follow each change of its hosts
            names = (*names, "Tls.secret")
        written = [name for name in dict.fromkeys(names) if catalog.FIELDS[name].is_written]
        document = placement.Document(result.written if written else ())
        for name in written:
            if positions := list(variants.find_positions(result.routes, name)):
                not_below = catalog.FIELDS[name].not_below
                yield from placement.check(document, result.routes, positions, not_below)

    def _check_requests(self, base: _Result, result: _Result) -> Iterator[str]:
        table = translation.read(self._provider, result.objects, result.stored)
        yield from (f"read failed for {item.source}: {item.reason}" for item in table.unknown)
        intended = reference.build_table(result.routes, self._send_plain)
        # A host that has lost its certificate need not serve HTTPS.
        former = (replace(route, tls=()) for route in base.routes if route not in result.routes)
        both = (*result.routes, *former)
        entries = (entry for route in both for group in route.groups for entry in group.entries)
        gateways = dict(item for entry in entries for item in self._send_plain(entry).items())
        samples = sampling.list_requests(both, has_misses=self._needs_misses(intended, table))
        for host, (gateway, defaults) in product(samples, gateways.items()):
            probe = Request("POST", host, "/", entry=gateway)
            if not any(chain(intended.candidates(probe), table.candidates(probe))):
                continue
            for sample in samples[host]:
                request = replace(sample, host=host, entry=gateway)
                yield from _compare(self._provider, request, intended, table, defaults)

    def _needs_misses(self, intended: Table, table: Table) -> bool:
        """Return whether to send requests that narrowly miss the matches.

        They prove nothing if the matches were copied unchanged, or if the same ones were tested
        before.
        """
        desired, actual = _list_matches(intended), _list_matches(table)
        if desired == actual or (desired, actual) in self._sampled_matches:
            return False
        self._sampled_matches.append((desired, actual))
        return True

    def _send_plain_request(self, entry: GatewayRef) -> dict[str, Raw]:
        """Return the provider's names for a gateway, each with the defaults that it applies."""
        group = replace(specimens.build_group("plain", entry.reach, "a"), entries=(entry,))
        result = self._translate((Route(specimens.REF, specimens.OWNER, (group,)),))
        table = translation.read(self._provider, result.objects, result.stored)
        request = Request("POST", group.hosts[0].name, "/", port=80)
        hops = (table.find_hop(replace(request, entry=name)) for name in table.entries or ("",))
        return {hop.entry: probes.observe(hop) for hop in hops if hop}


def _list_matches(table: Table) -> list[list[object]]:
    return [
        [_ANY if rule.matches == _ANY_PATH else rule.matches for rule in host.rules]
        for host in table.hosts
    ]


def _iter_variants(provider: Provider, routes: Routes, name: str) -> Iterator[tuple[str, Routes]]:
    field = catalog.FIELDS[name]
    for index, position in enumerate(variants.find_positions(routes, name)):
        further = field.strict_values(position.value) if catalog.is_strict(provider) else ()
        for value in (*field.values(position.value), *further):
            change = f"routes{variants.format_path(position.path)} = {_abbreviate(value)}"
            yield change, variants.substitute(routes, position, value)
            if field.has_twins and index == 0:
                for twins in variants.add_twin(routes, position, value):
                    yield f"{change}, beside an item that differs only in this", twins


def _abbreviate(value: object) -> str:
    """Shorten a long list by leaving out whole items, so that each value shown is complete."""
    if not isinstance(value, tuple) or len(repr(value)) <= _MAX_VALUE_LENGTH or len(value) == 1:
        return repr(value)
    lengths = accumulate(len(repr(item)) for item in value[:-1])
    shown = value[: max(1, sum(length <= _MAX_VALUE_LENGTH for length in lengths))]
    return f"({', '.join(map(repr, shown))}, and {len(value) - len(shown)} more)"


def _check_change(name: str, base: _Result, result: _Result) -> Iterator[str]:
    if catalog.FIELDS[name].is_written and result.written == base.written:
        yield "the output does not change"
    elif name == "Cors.credentials" and _count_true(result) < _count_true(base):
        yield "the output has the opposite value"


def _compare(
    provider: Provider, request: Request, intended: Table, table: Table, defaults: Raw
) -> Iterator[str]:
    desired, actual = intended.find_hop(request), table.find_hop(request)
    if desired is None and actual is None:
        return
    expected = probes.observe(desired or NoRoute(request.entry, 404, ()))
    if "backends" in expected:
        expected |= {key: defaults.get(key) for key in _DEFAULTED if expected[key] is None}
        expected = {f"header {name}": None for name in request.headers} | expected
        is_unset = actual is not None and not actual.rule.timeout
        if is_unset and get_traits(provider).route_api == "VirtualService":
            # Istio rejects 0s, and has no timeout by default.
            expected["timeout"] = expected["timeout"] or None
    elif expected.get("location"):
        del expected["status"]  # any kind of redirect will do
    probe = probes.Probe(request.entry or "public", request, expected)
    yield from probes.compare(probe, actual or table.match(request))


def _count_true(result: _Result) -> int:
    return len(placement.Document(result.written).find("true"))


def _check_aliases(result: _Result) -> Iterator[str]:
    services = filter(is_alias, result.unmerged.objects)
    targets = {ref_of(obj).name: get_mapping(obj, "spec").get("externalName") for obj in services}
    for route in result.routes:
        if (target := targets.get(route.ref.name, "")) != route.alias:
            yield f"the alias Service {route.ref.name} leads to {target!r}, not {route.alias!r}"
