"""Spread a host group over several HTTPRoutes if its tag and sticky rules exceed the rule limit."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.core.model import Group, HeaderMatch, Route, Rule
from ingressctl.core.values import replace

MAX_RULES = 16
_HAS_COOKIE = HeaderMatch("cookie", "present")


def iter_groups(route: Route) -> Iterator[Group]:
    """Yield one group per HTTPRoute. The weighted rules stay in the original object."""
    for group in route.groups:
        if len(group.rules) <= MAX_RULES:
            yield group
        else:
            yield from _split_group(group)


def _split_group(group: Group) -> Iterator[Group]:
    yield replace(group, rules=tuple(rule for rule in group.rules if not rule.pinned))
    pinned = [rule for rule in group.rules if rule.pinned]
    if not all(rule.tag for rule in pinned):
        pinned = [_outrank_sticky_rules(rule) if rule.tag else rule for rule in pinned]
    for number, start in enumerate(range(0, len(pinned), MAX_RULES), 1):
        suffix = f"{group.suffix}-variants-{number}".removeprefix("-")
        yield replace(group, rules=tuple(pinned[start : start + MAX_RULES]), suffix=suffix)


def _outrank_sticky_rules(rule: Rule) -> Rule:
    """Add matches with one more header, because a tie between objects goes to the older one."""
    extra = (replace(match, headers=(*match.headers, _HAS_COOKIE)) for match in rule.matches)
    return replace(rule, matches=(*rule.matches, *extra))
