"""Update an HTTPRoute without creating, changing or removing a cluster that has traffic.

Envoy Gateway names a cluster after the position of its rule, and Envoy receives clusters, endpoints
and routes separately. A request fails if its route arrives before its cluster or outlasts it, or if
a rule's endpoints change at another moment than the rewrite or headers that they need. A cluster
whose protocol changes can even keep the whole Gateway from loading others for 15 s
(envoyproxy/gateway#9712).

So a rule keeps its position for as long as it needs the same clusters. Any other change takes three
writes, each of which waits until the one before is loaded:

1. The new rules are added at free positions, inactive.
2. The new rules become active and the old ones inactive, which changes only Envoy's routes.
3. The old rules become placeholders, whose positions later updates reuse.

The current step is read from the stored HTTPRoute, so an update survives a restart.
"""

from __future__ import annotations

import itertools
from collections.abc import Hashable, Sequence
from datetime import datetime

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.gateway_features import ENVOY_GATEWAY
from ingressctl.api.knative.ingresses import HASH_HEADER
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.routing import stages
from ingressctl.core.routing.stages import Stage
from ingressctl.core.snapshot import Reader
from ingressctl.providers.gateway_api import inactive_rules
from ingressctl.providers.gateway_api.inactive_rules import PLACEHOLDER, deactivate, is_inactive
from ingressctl.providers.gateway_api.overflow import MAX_RULES

Layout = dict[int, Raw]
"""Rules by position."""


def is_staged(stored: Raw, reader: Reader) -> bool:
    """Return whether updates of a stored route keep its positions.

    KServe's comparison would miss that a rule has become active.
    """
    return bool(_list_parents(stored)) and reader.is_enabled(Switch.EXACT_ROUTE_UPDATES)


def stage(desired: Raw, stored: Raw, now: datetime | None) -> Stage:
    """Return the next version of the route. Without `now`, return the last one."""
    old, new = list_items(stored.get("spec"), "rules"), desired["spec"]["rules"]
    wait = None
    if now is not None and _get_attachment(desired) == _get_attachment(stored):
        wait = _compute_wait(stored, now)
    rules, is_final = _select_rules(old, new, wait)
    route = {**desired, "spec": {**desired["spec"], "rules": rules}}
    return Stage(route, None if is_final else wait or stages.LOAD_SECONDS)


def _select_rules(
    old: Sequence[Raw], new: Sequence[Raw], wait: float | None
) -> tuple[list[Raw], bool]:
    """Return the rules to write, and whether they are final. Probes need no care."""
    layout, stored = _assign_positions(old, new), dict(enumerate(old))
    unused = {
        at: rule
        for at, rule in stored.items()
        if at not in layout and not (_is_placeholder(rule) or _is_probe(rule))
    }
    if max(layout, default=0) >= MAX_RULES:
        spare = {at: PLACEHOLDER for at, rule in unused.items() if is_inactive(rule)}
        if wait is None or not spare:
            return list(new), True
        return _to_list(stored if wait else stored | spare), False
    if wait is None:
        return _to_list(layout), True
    serving = {at: rule for at, rule in layout.items() if not _is_probe(rule)}
    added = {
        at: deactivate(rule)
        for at, rule in serving.items()
        if _is_placeholder(stored.get(at, PLACEHOLDER))
    }
    if added or (wait and any(is_inactive(stored[at]) for at in serving)):
        return _to_list(stored | added), False
    draining = {
        at: deactivate(rule) for at, rule in unused.items() if wait or not is_inactive(rule)
    }
    return _to_list(layout | draining), not draining


def _assign_positions(old: Sequence[Raw], new: Sequence[Raw]) -> Layout:
    """Give each rule its stored position or a free one, behind the rules that must win a tie."""
    stored = [None if _is_placeholder(rule) else _identify(rule) for rule in old]
    layout: Layout = {}
    for rule in sorted(new, key=_is_probe):
        start = max((at + 1 for at, one in layout.items() if _may_tie(one, rule)), default=0)
        key = _identify(rule)
        same = (at for at in range(start, len(old)) if stored[at] == key)
        free = (at for at in itertools.count(start) if at >= len(old) or stored[at] is None)
        layout[next(at for at in itertools.chain(same, free) if at not in layout)] = rule
    return layout


def _identify(rule: Raw) -> Hashable:
    """Return what must stay the same at a position.

    Backends without filters share a cluster, so replacing them changes only its endpoints. Their
    namespace and port stand for the protocol.
    """
    backends = list_items(rule, "backendRefs")
    used = [(index, one) for index, one in enumerate(backends) if one.get("weight") != 0]
    addresses = frozenset(f"{one.get('namespace')}:{one.get('port')}" for _, one in used)
    has_own_clusters = any(one.get("filters") for _, one in used) and not _is_probe(rule)
    clusters = tuple((index, str(one.get("name"))) for index, one in used if has_own_clusters)
    rewrites = tuple(
        (str(one.get("hostname")), str(sorted(get_mapping(one, "path").items())))
        for item in list_items(rule, "filters")
        if (one := get_mapping(item, "urlRewrite"))
    )
    return tuple(map(_identify_match, list_items(rule, "matches"))), addresses, clusters, rewrites


def _identify_match(match: Raw) -> tuple[str, frozenset[tuple[str, str]]]:
    path, headers = get_mapping(match, "path"), inactive_rules.list_headers(match)
    return (
        f"{match.get('method')} {path.get('type')} {path.get('value')}",
        frozenset((str(one.get("name")), str(one.get("value"))) for one in headers),
    )


def _may_tie(first: Raw, second: Raw) -> bool:
    """Return whether only their order could decide between two rules for a client's request."""
    pairs = itertools.product(
        *(map(_identify_match, list_items(rule, "matches")) for rule in (first, second))
    )
    return not _is_probe(second) and any(
        path == other_path
        and len(headers) == len(others)
        and (headers == others or dict(headers).keys() != dict(others).keys())
        for (path, headers), (other_path, others) in pairs
    )


def _is_probe(rule: Raw) -> bool:
    headers = (one for match in list_items(rule, "matches") for one in list_items(match, "headers"))
    return any(one.get("name") == HASH_HEADER for one in headers)


def _is_placeholder(rule: Raw) -> bool:
    return is_inactive(rule) and not (rule.get("backendRefs") or rule.get("filters"))


def _to_list(layout: Layout) -> list[Raw]:
    return [layout.get(at, PLACEHOLDER) for at in range(max(layout, default=-1) + 1)]


def _get_attachment(route: Raw) -> Hashable:
    """The old rules must not be served at a new host or Gateway."""
    spec = get_mapping(route, "spec")
    parents = [(one.get("namespace"), one.get("name")) for one in list_items(spec, "parentRefs")]
    return str(parents), str(spec.get("hostnames"))


def _list_parents(stored: Raw) -> list[Raw]:
    parents = list_items(stored.get("status"), "parents")
    return [one for one in parents if one.get("controllerName") == ENVOY_GATEWAY.controller]


def _compute_wait(stored: Raw, now: datetime) -> float:
    reports = (one for parent in _list_parents(stored) for one in list_items(parent, "conditions"))
    return stages.compute_wait(stored, reports, now)
