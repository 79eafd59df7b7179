"""Evaluate requests on the route model, and generate requests that exercise each rule."""

import itertools
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import get_args

from ingressctl.api.records import replace
from ingressctl.core import table
from ingressctl.core.matching import cors
from ingressctl.core.model import (
    ACME_PATH,
    GatewayRef,
    HeaderMatch,
    HostGroup,
    Match,
    Redirect,
    Route,
    Rule,
)
from ingressctl.core.table import NoRoute, Request, Table, TableMatch, TableRule, VirtualHost
from ingressctl.providers.contract import probes
from ingressctl.providers.contract.probes import Gateway, Probe

_PATHS = ("/v1/models/iris:predict?raw=1", "/v1/models/iris:explain", "/v2/models/iris/explain")
_PREFIXES = ("", "/models/iris", "/models/iris2")
_CONTENT_TYPES = (
    "application/json",
    *(f"application/grpc{end}" for end in ("", "+proto", "+json")),
)
_VARIANTS = ("stable", "blue", "green", "latest", "prev")
_SELECTORS = (
    {},
    *({"knative-serving-tag": name} for name in _VARIANTS),
    *({"cookie": f"a=b; variant={name}"} for name in _VARIANTS),
    {"knative-serving-tag": "green", "cookie": "variant=blue"},
)
_REDIRECTED = TableMatch(
    Match(headers=(HeaderMatch(":scheme", "exact", "http"),)),
    without=(HeaderMatch(":path", "prefix", ACME_PATH),),
)


def build_table(
    routes: Iterable[Route], name_gateway: Callable[[GatewayRef], Iterable[str]] | None = None
) -> Table:
    """Return the routes as a table. By default, its gateways are "public", "local" and "mesh"."""
    served: dict[tuple[str, str], list[TableRule]] = {}
    for route in routes:
        for group in route.groups:
            rules = tuple(_convert_rule(route, rule) for rule in group.rules)
            for entry in group.entries:
                is_local = entry.reach == "local"
                names = tuple(
                    host.name for host in group.hosts if is_local or host.reach == "public"
                )
                applied = rules if is_local else _add_public_policies(route, rules)
                gateways = name_gateway(entry) if name_gateway else (_classify(entry),)
                for key in itertools.product(gateways, names):
                    served.setdefault(key, []).extend(applied)
    hosts = (VirtualHost((key[0],), (key[1],), tuple(found)) for key, found in served.items())
    return Table("reference", tuple(hosts))


def _add_public_policies(route: Route, rules: tuple[TableRule, ...]) -> tuple[TableRule, ...]:
    if route.cors:
        origins = tuple(cors.match_origins(route.cors))
        rules = tuple(replace(rule, cors_origins=origins) for rule in rules)
    if route.https_redirect:
        return (TableRule(route.ref, "redirect", (_REDIRECTED,), (), (Redirect("https"),)), *rules)
    return rules


def _classify(entry: GatewayRef) -> Gateway:
    return "mesh" if entry.kind == "mesh" else entry.reach


def _convert_rule(route: Route, rule: Rule) -> TableRule:
    return TableRule(
        route.ref,
        rule.name,
        tuple(map(TableMatch, rule.matches)),
        rule.splits,
        rule.filters,
        rule.timeout,
        start_timeout=rule.start_timeout,
        retries=rule.retries.attempts if rule.retries else None,
        mirrors=tuple((mirror, (mirror.weight or 0) / 100) for mirror in rule.mirrors),
    )


def generate_probes(routes: tuple[Route, ...]) -> Iterator[Probe]:
    """Yield requests for each host, at its own gateways and at the public one."""
    reference = build_table(routes)
    for group in (group for route in routes for group in route.groups):
        used = {"public", *map(_classify, group.entries)}
        gateways = [gateway for gateway in get_args(Gateway) if gateway in used]
        samples = _list_samples(group)
        for host, gateway, (path, headers) in itertools.product(group.hosts, gateways, samples):
            request = Request("POST", host.name, path, headers, gateway, port=80)
            observed = probes.observe(reference.find_hop(request) or NoRoute(gateway, 404, ()))
            # The gateway's default applies where the rule has no timeout or retry policy.
            expected = {key: value for key, value in observed.items() if value is not None}
            yield Probe(gateway, request, expected)


def _list_samples(group: HostGroup) -> list[tuple[str, Mapping[str, str]]]:
    """Combine each path with each set of headers that the group's matches can tell apart."""
    matches = [match for rule in group.rules for match in rule.matches]
    paths = _select_distinct(
        (prefix + path for prefix in _PREFIXES for path in _PATHS),
        [Match(match.path) for match in matches],
        lambda path: Request("POST", "", path),
    )
    headers = _select_distinct(
        ({"content-type": kind, **selector} for kind in _CONTENT_TYPES for selector in _SELECTORS),
        [Match(headers=(header,)) for match in matches for header in match.headers],
        lambda headers: Request("POST", "", "/", headers),
    )
    near_miss = _PREFIXES[-1] + _PATHS[0]
    return [*itertools.product(paths, headers), (near_miss, {})]


def _select_distinct[T](
    samples: Iterable[T], conditions: list[Match], build_request: Callable[[T], Request]
) -> list[T]:
    """Keep the first sample for each subset of the conditions that is met."""
    unique = [TableMatch(condition) for condition in dict.fromkeys(conditions)]
    selected: dict[tuple[bool, ...], T] = {}
    for sample in samples:
        request = build_request(sample)
        selected.setdefault(tuple(not table.mismatch(item, request) for item in unique), sample)
    return list(selected.values())


def compute_limits(reference: Table, probe: Probe) -> dict[str, int]:
    """Return the largest percentage of a request that each backend may get after a loss.

    Without its rule, a request falls to a later one that matches. Without weights, a rule's first
    backend gets the share of the others.
    """
    request = replace(probe.request, entry=probe.gateway)
    limits: dict[str, int] = {}
    for _, host in reference.candidates(request):
        for rule in host.rules:
            if all(table.mismatch(match, request) for match in rule.matches):
                continue
            for index, split in enumerate(rule.splits):
                address = probes.format_address(split)
                percent = 100 if index == 0 else split.weight or 0
                limits[address] = max(percent, limits.get(address, 0))
    return limits
