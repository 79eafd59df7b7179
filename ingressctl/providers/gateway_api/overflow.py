"""Spread a host group over several HTTPRoutes if its tag and sticky rules exceed the rule limit."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.records import replace
from ingressctl.core.model import HostGroup, Route
from ingressctl.core.routing import derived_rules

MAX_RULES = 16


def iter_groups(route: Route) -> Iterator[HostGroup]:
    """Yield one group per HTTPRoute. The weighted rules stay in the original object."""
    for group in route.groups:
        if len(group.rules) <= MAX_RULES:
            yield group
        else:
            yield from _split_group(group)


def _split_group(group: HostGroup) -> Iterator[HostGroup]:
    """A tie between objects goes to the older one, so tags must outrank cookies explicitly."""
    yield replace(group, rules=tuple(rule for rule in group.rules if not rule.pinned))
    pinned = derived_rules.outrank_sticky_rules(tuple(rule for rule in group.rules if rule.pinned))
    for number, start in enumerate(range(0, len(pinned), MAX_RULES), 1):
        suffix = f"{group.suffix}-variants-{number}".removeprefix("-")
        yield replace(group, rules=pinned[start : start + MAX_RULES], suffix=suffix)
