"""Check for routes that shadow each other on the same host.

In Istio, an exact host hides a wildcard host, and the older VirtualService's rules come first. With
Gateway API and Ingress, the older object wins between identical matches.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import combinations
from typing import Any, NamedTuple

import orjson

from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import HTTP_ROUTE, INGRESS
from ingressctl.core.outcome import Finding
from ingressctl.core.source.checks import CheckContext, get_age_key, get_spec
from ingressctl.plan.checks import istio
from ingressctl.plan.manifests import equality


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each pair of routes in which one receives the other's requests."""
    bindings = [entry for entry in istio.list_bindings(context) if entry.gateway != istio.MESH]
    yield from _check_hidden_wildcards(bindings)
    yield from _check_shadowed_rules(bindings, context)
    yield from _check_duplicate_matches(_list_http_route_matches(context), context)
    yield from _check_duplicate_matches(_list_ingress_matches(context), context)


def _check_hidden_wildcards(bindings: list[istio.HostBinding]) -> Iterator[Finding]:
    """Report hosts with only path rules, whose other paths no longer reach a wildcard."""
    by_host = _group_by_host(bindings)
    for wildcard in (entry for entry in bindings if "*" in entry.host):
        for (gateway, host), entries in by_host.items():
            if gateway != wildcard.gateway or not istio.is_wildcard_for(wildcard.host, host):
                continue
            rules = [rule for entry in entries for rule in entry.rules]
            if not rules or any(rule.is_catch_all for rule in rules):
                continue
            yield from (
                _report_hidden_wildcard(entry, wildcard)
                for entry in entries
                if entry.ref != wildcard.ref
            )


def _report_hidden_wildcard(entry: istio.HostBinding, wildcard: istio.HostBinding) -> Finding:
    return Finding.of(
        "IC2202",
        entry.ref,
        wildcard.ref,
        path="spec.hosts",
        host=entry.host,
        gateway=entry.gateway,
        star=wildcard.host,
        hidden=str(wildcard.ref),
        by=str(entry.ref),
    )


def _group_by_host(
    bindings: Iterable[istio.HostBinding],
) -> dict[tuple[str, str], list[istio.HostBinding]]:
    by_host: dict[tuple[str, str], list[istio.HostBinding]] = defaultdict(list)
    for entry in bindings:
        by_host[entry.gateway, entry.host].append(entry)
    return by_host


def _check_shadowed_rules(
    bindings: list[istio.HostBinding], context: CheckContext
) -> Iterator[Finding]:
    """Report VirtualServices whose requests an older VirtualService matches first."""
    seen: set[tuple[Ref, Ref, str]] = set()
    for (gateway, host), entries in _group_by_host(bindings).items():
        for older, newer in combinations(sorted(entries, key=lambda entry: entry.age), 2):
            if context.get_owner(older.ref) == context.get_owner(newer.ref):
                continue
            broad = _describe_shadowing_match(older.rules, newer.rules)
            if not broad or (older.ref, newer.ref, host) in seen:
                continue
            seen.add((older.ref, newer.ref, host))
            yield Finding.of(
                "IC2203",
                newer.ref,
                older.ref,
                host=host,
                gateway=gateway,
                winner=str(older.ref),
                loser=str(newer.ref),
                broad=broad,
            )


def _describe_shadowing_match(
    older: Iterable[istio.HostRule], newer: Iterable[istio.HostRule]
) -> str:
    """Describe the older match that shadows a newer rule, or return ""."""
    newer_rules = list(newer)
    for rule in older:
        if rule.has_conditions:
            continue
        if rule.is_catch_all:
            return "every path" if newer_rules else ""
        for kind, value in rule.uris:
            if kind == "prefix" and any(
                _is_shadowed_by_prefix(value, other, rule) for other in newer_rules
            ):
                return f"path prefix {value}"
    return ""


def _is_shadowed_by_prefix(prefix: str, other: istio.HostRule, rule: istio.HostRule) -> bool:
    return other.target != rule.target and any(
        kind in ("prefix", "exact") and value.startswith(prefix) for kind, value in other.uris
    )


class RouteMatch(NamedTuple):
    """One match of a route at a host and gateway, serialized for comparison."""

    ref: Ref
    age: tuple[bool, str, str, str]
    entry: str
    host: str
    match: bytes


def _list_http_route_matches(context: CheckContext) -> Iterator[RouteMatch]:
    for ref, obj in context.list_objects(HTTP_ROUTE):
        spec = equality.normalize_spec(obj)
        for parent in spec.get("parentRefs") or ():
            gateway = f"{parent.get('namespace') or ref.namespace}/{parent.get('name')}"
            if parent.get("kind") == "Service":
                port = parent.get("port") or parent.get("sectionName")
                gateway = f"Service {gateway}:{port}" if port else f"Service {gateway}"
            for host in spec.get("hostnames") or ["*"]:
                for rule in spec.get("rules") or ():
                    for match in rule.get("matches") or ():
                        yield RouteMatch(
                            ref, get_age_key(obj), gateway, host, _serialize_match(match)
                        )


def _list_ingress_matches(context: CheckContext) -> Iterator[RouteMatch]:
    for ref, obj in context.list_objects(INGRESS):
        spec = get_spec(obj)
        name = f"ingress class {_get_ingress_class(obj)!r}"
        for rule in spec.get("rules") or ():
            for path in (rule.get("http") or {}).get("paths") or ():
                match = {key: path.get(key) for key in ("path", "pathType")}
                host = str(rule.get("host") or "*")
                yield RouteMatch(ref, get_age_key(obj), name, host, _serialize_match(match))


def _get_ingress_class(obj: Raw) -> str:
    return str(get_spec(obj).get("ingressClassName") or "")


def _serialize_match(match: Any) -> bytes:
    return orjson.dumps(match, option=orjson.OPT_SORT_KEYS)


def _check_duplicate_matches(
    claims: Iterable[RouteMatch], context: CheckContext
) -> Iterator[Finding]:
    """Report routes that lose to an older route with the same host and match."""
    by_match: dict[tuple[str, str, bytes], list[RouteMatch]] = defaultdict(list)
    for claim in claims:
        by_match[claim.entry, claim.host, claim.match].append(claim)
    seen: set[tuple[Ref, Ref, str, str]] = set()
    for (entry, host, _), claimed in by_match.items():
        winner, *losers = sorted(claimed, key=lambda claim: claim.age)
        for loser in losers:
            key = (winner.ref, loser.ref, entry, host)
            if key in seen or context.get_owner(winner.ref) == context.get_owner(loser.ref):
                continue
            seen.add(key)
            yield Finding.of(
                "IC2201",
                loser.ref,
                winner.ref,
                host=host,
                entry=entry,
                winner=str(winner.ref),
                loser=str(loser.ref),
                rank="is older than" if winner.age[:2] < loser.age[:2] else "sorts before",
            )
