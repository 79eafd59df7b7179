"""Report the exact and prefix matches that hold a pattern, which gateways compare literally."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ingressctl.core.finding_codes import codes
from ingressctl.core.provider import list_route_kinds
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source import route_tables
from ingressctl.core.source.checks import CheckContext

_PROVIDERS = ("gateway_api", "istio")
"""Ingress controllers and Contour give some of these characters a meaning."""
_PATTERN = re.compile(r"^\^|\.[*+]|/\*|\$$|\[.+\][*+]|\(.*\|.*\)")


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each such path of a user-written route."""
    for name in filter(context.reader.providers.__contains__, _PROVIDERS):
        kinds = list_route_kinds(context.reader.providers[name])
        refs = (ref for kind in kinds if kind[0] for ref, _ in context.list_objects(kind))
        written = {ref for ref in refs if ref not in context.owners}
        hosts = route_tables.load(name, context).hosts if written else ()
        for rule in (rule for host in hosts for rule in host.rules if rule.source in written):
            for path in (match.match.path for match in rule.matches):
                if path and path.kind != "regex" and _PATTERN.search(path.value):
                    yield Finding.of(
                        codes.PATTERN_IN_LITERAL_PATH, rule.source, kind=path.kind, value=path.value
                    )
