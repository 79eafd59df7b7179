"""Route the requests whose affinity key must never pass on to another pod or variant.

Envoy bounds the load per cluster, not per request. So each rule with affinity gets a copy for
pinned keys, which leads to clusters without the bound.
"""

from typing import TYPE_CHECKING

from ingressctl.api.records import replace
from ingressctl.core.model import HeaderMatch, HostGroup, Rule, ServeModels, Service
from ingressctl.extensions.serving.activator import affinity

if TYPE_CHECKING:  # every command imports this module, and few need protobuf
    from envoy.config.route.v3 import route_components_pb2 as components

_PINNED = HeaderMatch(affinity.HEADER, "prefix", affinity.PINNED)


def add_pinned_rules(group: HostGroup) -> HostGroup:
    """Return the group with a pinned copy before each rule that has affinity."""
    if not any(map(_has_affinity, group.rules)):
        return group
    rules: list[Rule] = []
    for rule in group.rules:
        if _has_affinity(rule):
            matches = (replace(match, headers=(_PINNED, *match.headers)) for match in rule.matches)
            rules.append(replace(rule, matches=tuple(matches)))
        rules.append(rule)
    return replace(group, rules=tuple(rules))


def is_pinned_rule(rule: Rule) -> bool:
    """Return whether `add_pinned_rules` added the rule."""
    return any(_PINNED in match.headers for match in rule.matches)


def is_pinned_route(route: components.Route) -> bool:
    """Return whether a route was built from such a rule."""
    return any(
        header.name == affinity.HEADER and header.string_match.prefix == affinity.PINNED
        for header in route.match.headers
    )


def _has_affinity(rule: Rule) -> bool:
    mark = rule.filter(ServeModels)
    has_pods = mark and any(isinstance(split.target, Service) for split in rule.splits)
    return bool(mark and mark.has_affinity and has_pods)
