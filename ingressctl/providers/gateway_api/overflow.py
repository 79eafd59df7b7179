"""Spread a host group over several HTTPRoutes if its tag and sticky rules exceed the rule limit."""

from collections.abc import Iterable, Iterator

from ingressctl.api.records import replace
from ingressctl.core.model import HostGroup, RewritePath, Route, Rule
from ingressctl.core.routing import derived_rules

MAX_RULES = 16


def iter_groups(route: Route) -> Iterator[HostGroup]:
    """Yield one group per HTTPRoute. The weighted rules stay in the original object."""
    for whole in route.groups:
        group = replace(whole, rules=_separate_rewrites(whole.rules))
        if len(group.rules) <= MAX_RULES:
            yield group
        else:
            yield from _split_group(group)


def _separate_rewrites(rules: Iterable[Rule]) -> tuple[Rule, ...]:
    """Give each match of a rule that rewrites the path a rule of its own.

    The CRD allows ReplacePrefixMatch only with one match. Some gateways get it for a full rewrite.
    """
    separated: list[Rule] = []
    for rule in rules:
        if rule.filter(RewritePath) is not None and len(rule.matches) > 1:
            separated += (replace(rule, matches=(match,)) for match in rule.matches)
        else:
            separated.append(rule)
    return tuple(separated)


def _split_group(group: HostGroup) -> Iterator[HostGroup]:
    """Split a host group into its ordinary rules and batches of its tag and sticky rules.

    A tie between objects goes to the older one, so tags must outrank cookies explicitly.
    """
    yield replace(group, rules=tuple(rule for rule in group.rules if not rule.pinned))
    pinned = derived_rules.outrank_sticky_rules(tuple(rule for rule in group.rules if rule.pinned))
    pinned = _separate_rewrites(pinned)
    for number, start in enumerate(range(0, len(pinned), MAX_RULES), 1):
        suffix = f"{group.suffix}-variants-{number}".removeprefix("-")
        yield replace(group, rules=pinned[start : start + MAX_RULES], suffix=suffix)
