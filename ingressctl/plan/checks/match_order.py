"""Recognize the rules whose order Gateway API leaves to each implementation."""

from __future__ import annotations

from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import TableRule
from ingressctl.providers.gateway_api import read


def is_assumed(early: TableRule, late: TableRule, entry: str, reader: Reader) -> bool:
    """Return whether a regular expression only precedes another path by our assumption."""
    if early.source.group_kind != HTTP_ROUTE or not (early.matches and late.matches):
        return False
    first, second = early.matches[0].match.path, late.matches[0].match.path
    is_regex = first is not None and first.kind == "regex"
    return is_regex and first != second and not read.has_known_order(entry, reader)
