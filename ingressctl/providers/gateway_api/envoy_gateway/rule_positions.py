"""Update an HTTPRoute without creating, changing or removing a cluster that has traffic.

Envoy Gateway names a cluster after the position of its rule, and Envoy receives clusters, endpoints
and routes separately. A request fails if its route arrives before its cluster or outlasts it, or if
a rule's endpoints change at another moment than the rewrite or headers that they need. A cluster
whose protocol changes can even keep the whole Gateway from loading others for 15 s
(envoyproxy/gateway#9712).

So a rule keeps its position for as long as it needs the same clusters. Any other change takes three
writes, each of which waits until the one before is loaded:

1. Preload: the new rules are added at free positions, inactive.
2. Switch: the new rules become active and the old ones inactive. Only Envoy's routes change.
3. Release: the old rules become placeholders, whose positions later updates reuse.

An aborted canary must not wait for the second write, so the first one already takes its traffic.

The current step is read from the stored HTTPRoute, so an update survives a restart.

The first write turns off an aborted canary's sticky cookie, and leaves it one request in a million.
At weight 0, Envoy Gateway would delete a cluster that is still in use.
"""

import itertools
from collections.abc import Hashable, Sequence

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.gateway_features import ENVOY_GATEWAY
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.routing.stages import Stage, Step
from ingressctl.core.snapshot import Reader
from ingressctl.providers.gateway_api import inactive_rules
from ingressctl.providers.gateway_api.inactive_rules import (
    PLACEHOLDER,
    deactivate,
    is_inactive,
    is_probe,
)
from ingressctl.providers.gateway_api.overflow import MAX_RULES

Layout = dict[int, Raw]
"""Rules by position."""
_Headers = frozenset[tuple[str, str, str]]
"""The name, type and value of each header that a match requires."""

_MAX_WEIGHT = 1_000_000


def is_staged(stored: Raw, reader: Reader) -> bool:
    """Return whether updates of a stored route keep its positions.

    KServe's comparison would miss that a rule has become active.
    """
    parents = list_items(stored.get("status"), "parents")
    is_served = any(parent.get("controllerName") == ENVOY_GATEWAY.controller for parent in parents)
    return is_served and reader.is_enabled(Switch.EXACT_ROUTE_UPDATES)


def stage(desired: Raw, stored: Raw, *, is_loaded: bool) -> Stage:
    """Return the next version of the route. `is_loaded` refers to the stored one."""
    if _get_attachment(desired) != _get_attachment(stored):
        return Stage(finish(desired, stored))
    old, new = list_items(stored.get("spec"), "rules"), desired["spec"]["rules"]
    step, layout = _select_step(dict(enumerate(old)), new, is_loaded=is_loaded)
    return Stage(_with_rules(desired, layout), step)


def finish(desired: Raw, stored: Raw) -> Raw:
    """Return the route as it is after the last step."""
    new = desired["spec"]["rules"]
    layout = _assign_positions(list_items(stored.get("spec"), "rules"), new)
    return _with_rules(desired, layout if _fits(layout) else dict(enumerate(new)))


def _select_step(stored: Layout, new: Sequence[Raw], *, is_loaded: bool) -> tuple[Step, Layout]:
    """Return the next step and its rules.

    Knative's probe rules carry no client traffic, so they are replaced without staging.
    """
    layout = _assign_positions(list(stored.values()), new)
    unused = {
        position: rule
        for position, rule in stored.items()
        if position not in layout and not (_is_placeholder(rule) or is_probe(rule))
    }
    if not _fits(layout):
        # Free the positions of an earlier update. If there are none, staging is impossible.
        freed = {position: PLACEHOLDER for position, rule in unused.items() if is_inactive(rule)}
        if not freed:
            return Step.RELEASE, dict(enumerate(new))
        return Step.PRELOAD, stored | freed if is_loaded else stored

    serving = {position: rule for position, rule in layout.items() if not is_probe(rule)}
    added = {
        position: deactivate(rule)
        for position, rule in serving.items()
        if _is_placeholder(stored.get(position, PLACEHOLDER))
    }
    if added:
        return Step.PRELOAD, stored | _withdraw_backends(unused, new) | added
    if not is_loaded and any(is_inactive(stored[position]) for position in serving):
        return Step.PRELOAD, stored | _withdraw_backends(unused, new)

    # An old rule keeps its clusters until Envoy has loaded a version in which it is inactive.
    draining = {
        position: deactivate(rule)
        for position, rule in unused.items()
        if not (is_loaded and is_inactive(rule))
    }
    return Step.SWITCH if draining else Step.RELEASE, layout | draining


def _withdraw_backends(old: Layout, new: Sequence[Raw]) -> Layout:
    """Return the old rules that stop sending requests to a backend which the new ones drop.

    At weight 0 a backend would lose its cluster, so it keeps one request in a million. The rules
    for sticky cookies become inactive, which leaves their requests to the split.
    """
    weights = {_identify_matches(rule): _get_weights(rule) for rule in new}
    changed: Layout = {}
    for position, rule in old.items():
        desired = weights.get(_identify_matches(rule))
        if is_inactive(rule):
            continue
        if desired is None and _is_sticky(rule):
            changed[position] = deactivate(rule)
        elif desired and desired.keys() < _get_weights(rule).keys():
            total = sum(desired.values())
            backends = [
                {**item, "weight": desired.get(item["name"], 0) * _MAX_WEIGHT // total or 1}
                if item.get("weight") != 0
                else item
                for item in rule["backendRefs"]
            ]
            changed[position] = {**rule, "backendRefs": backends}
    return changed


def _is_sticky(rule: Raw) -> bool:
    headers = inactive_rules.iter_header_matches(rule)
    return any(header.get("name") == "cookie" for header in headers)


def _get_weights(rule: Raw) -> dict[str, int]:
    """Return the weight of each backend that gets requests."""
    backends = list_items(rule, "backendRefs")
    return {item["name"]: item.get("weight", 1) for item in backends if item.get("weight") != 0}


def _fits(layout: Layout) -> bool:
    return max(layout, default=0) < MAX_RULES


def _assign_positions(old: Sequence[Raw], new: Sequence[Raw]) -> Layout:
    """Give each rule its stored position or a free one, behind the rules that must win a tie."""
    stored = [None if _is_placeholder(rule) else _identify(rule) for rule in old]
    layout: Layout = {}
    for rule in sorted(new, key=is_probe):
        start = max((at + 1 for at, other in layout.items() if _may_tie(other, rule)), default=0)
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
    used = [
        (index, backend) for index, backend in enumerate(backends) if backend.get("weight") != 0
    ]
    addresses = frozenset(
        f"{backend.get('namespace')}:{backend.get('port')}" for _, backend in used
    )
    has_own_clusters = any(backend.get("filters") for _, backend in used) and not is_probe(rule)
    clusters = tuple(
        (index, str(backend.get("name"))) for index, backend in used if has_own_clusters
    )
    rewrites = tuple(
        (str(one.get("hostname")), str(sorted(get_mapping(one, "path").items())))
        for item in list_items(rule, "filters")
        if (one := get_mapping(item, "urlRewrite"))
    )
    return _identify_matches(rule), addresses, clusters, rewrites


def _identify_matches(rule: Raw) -> Hashable:
    return tuple(map(_identify_match, list_items(rule, "matches")))


def _identify_match(match: Raw) -> tuple[str, _Headers]:
    path, headers = get_mapping(match, "path"), inactive_rules.list_headers(match)
    return (
        f"{match.get('method')} {path.get('type')} {path.get('value')}",
        frozenset(
            (str(header.get("name")), str(header.get("type") or "Exact"), str(header.get("value")))
            for header in headers
        ),
    )


def _may_tie(first: Raw, second: Raw) -> bool:
    """Return whether only their order could decide between two rules for a client's request."""
    pairs = itertools.product(
        *(map(_identify_match, list_items(rule, "matches")) for rule in (first, second))
    )
    return not is_probe(second) and any(
        path == other_path and len(headers) == len(others) and not _are_exclusive(headers, others)
        for (path, headers), (other_path, others) in pairs
    )


def _are_exclusive(first: _Headers, second: _Headers) -> bool:
    """Return whether two matches require different values of the same headers.

    A regular expression may match another rule's value, unless it selects a sticky cookie.
    """
    if {name for name, _, _ in first} != {name for name, _, _ in second}:
        return False
    values = {name: value for name, kind, value in first if kind == "Exact" or name == "cookie"}
    return any(
        values.get(name, value) != value
        for name, kind, value in second
        if kind == "Exact" or name == "cookie"
    )


def _is_placeholder(rule: Raw) -> bool:
    return is_inactive(rule) and not (rule.get("backendRefs") or rule.get("filters"))


def _with_rules(route: Raw, layout: Layout) -> Raw:
    positions = range(max(layout, default=-1) + 1)
    rules = [layout.get(position, PLACEHOLDER) for position in positions]
    return {**route, "spec": {**route["spec"], "rules": rules}}


def _get_attachment(route: Raw) -> Hashable:
    """Return a route's parents and hosts, to detect that they change.

    The old rules must not be served at a new host or Gateway.
    """
    spec = get_mapping(route, "spec")
    parents = [(ref.get("namespace"), ref.get("name")) for ref in list_items(spec, "parentRefs")]
    return str(parents), str(spec.get("hostnames"))
