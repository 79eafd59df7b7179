"""Recognize the rules whose order Gateway API leaves to each implementation."""

from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import TableRule
from ingressctl.providers.gateway_api import read


def is_assumed(early: TableRule, late: TableRule, entry: str, reader: Reader) -> bool:
    """Return whether a regular expression only precedes another path by our assumption."""
    if not (is_regex_rule(early) and late.matches):
        return False
    is_other_path = early.matches[0].match.path != late.matches[0].match.path
    return is_other_path and not read.has_known_order(entry, reader)


def is_regex_rule(rule: TableRule) -> bool:
    """Return whether a rule of an HTTPRoute matches paths by a regular expression."""
    path = rule.matches[0].match.path if rule.matches else None
    return rule.source.group_kind == HTTP_ROUTE and path is not None and path.kind == "regex"
