"""Report the exact and prefix matches that hold a pattern, which gateways compare literally."""

import re
from collections.abc import Iterator

from ingressctl.core.provider import list_route_kinds
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source import route_tables
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.table import TableRule
from ingressctl.finding_codes import codes

_PROVIDERS = ("gateway_api", "istio")
"""Ingress controllers and Contour give some of these characters a meaning."""
_PATTERN = re.compile(r"^\^|\.[*+]|/\*|\$$|\[.+\][*+]|\(.*\|.*\)")
"""Matches ``^/v1``, ``/v1/.*``, ``/v1/*``, ``/v1$``, ``/[a-z]+`` and ``/(a|b)``."""


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each such path of a user-written route."""
    for provider in _PROVIDERS:
        if provider in context.reader.providers:
            for rule in _list_written_rules(provider, context):
                yield from _check_rule(rule)


def _list_written_rules(provider: str, context: CheckContext) -> list[TableRule]:
    """Return the rules of a provider's route objects that no reconciler generates."""
    kinds = list_route_kinds(context.reader.providers[provider])
    # Providers also write Services, which are in the core group and have no rules.
    refs = (ref for group, kind in kinds if group for ref, _ in context.list_objects((group, kind)))
    written = {ref for ref in refs if ref not in context.owners}
    if not written:
        return []
    hosts = route_tables.load(provider, context).hosts
    return [rule for host in hosts for rule in host.rules if rule.source in written]


def _check_rule(rule: TableRule) -> Iterator[Finding]:
    for match in rule.matches:
        path = match.match.path
        if path and path.kind != "regex" and _PATTERN.search(path.value):
            yield Finding.of(
                codes.PATTERN_IN_LITERAL_PATH, rule.source, kind=path.kind, value=path.value
            )
