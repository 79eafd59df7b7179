"""Divide the rules of a large VirtualService among its hosts.

Knative writes one VirtualService for all tags of a service, whose rules tell the hosts apart by
their `authority`. Giving every host all rules would make the table quadratic in the tags.
"""

from ingressctl.core.matching.rule_index import PrefixMap, get_host_prefix
from ingressctl.core.table import TableRule, pattern_fault

_MIN_DIVIDED_RULES = 48
"""A smaller object keeps all rules at each host, so that `explain` says why each was skipped."""


class RulesByAuthority:
    """The rules of one object, indexed by the start of the host that they require."""

    def __init__(self, rules: list[TableRule]) -> None:
        self._rules = rules
        self._is_divided = len(rules) >= _MIN_DIVIDED_RULES
        self._positions: PrefixMap[list[int]] = PrefixMap()
        # Istio passes a host that has no route at all to a wildcard, so each host keeps one.
        self._first_route: list[int] = []
        for position, rule in enumerate(rules if self._is_divided else ()):
            match = rule.matches[0]
            prefix = "" if pattern_fault(match) else get_host_prefix(match)
            self._positions.setdefault(prefix, []).append(position)
            if not self._first_route and (not match.never or match.undecided):
                self._first_route.append(position)

    def select(self, host: str) -> list[TableRule]:
        """Return the rules in order, without most of those that require another host."""
        if not self._is_divided or host.startswith("*"):
            return self._rules
        positions = set(self._first_route).union(*self._positions.find(host))
        return [self._rules[position] for position in sorted(positions)]
