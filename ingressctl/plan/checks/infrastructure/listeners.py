"""Check for routes that no listener of their gateway admits.

Each provider parses its objects into a route table, attaching them as the gateway would. Problems
found while parsing are reported too.
"""

from collections import defaultdict
from collections.abc import Iterator

from ingressctl.api.refs import Ref
from ingressctl.core.provider import get_traits, list_route_kinds
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source import route_tables
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.table import Table
from ingressctl.finding_codes import codes
from ingressctl.plan.checks.routes import redirect_bypass

IGNORED_CODES = frozenset(
    {codes.GATEWAY_NOT_IN_INPUT, codes.NOT_EVALUATED, codes.BACKEND_NOT_IN_INPUT}
)
"""Route table findings to omit.

Other checks cover missing gateways and backends, and unevaluated fields only matter to `explain`.
"""


def check(context: CheckContext) -> Iterator[Finding]:
    """Report rejected routes, bypassed redirects and parse problems for each provider."""
    for name, provider in context.reader.providers.items():
        traits = get_traits(provider)
        if not traits.check_routes:
            continue
        if not any(map(context.snapshot.has_any, list_route_kinds(provider))):
            continue
        if traits.check_requires and not context.snapshot.has_any(traits.check_requires):
            continue
        table = route_tables.load(name, context)
        yield from _report_rejected_routes(table, context)
        yield from redirect_bypass.check(table, context)
        yield from (item for item in table.findings if item.code not in IGNORED_CODES)
        for rule, text in table.pattern_faults(trusted=context.owners):
            yield Finding.of(codes.INVALID_REGEX, rule.source, path=rule.name, text=text)


def _report_rejected_routes(table: Table, context: CheckContext) -> Iterator[Finding]:
    served = {
        (rule.source, entry)
        for virtual_host in table.hosts
        for entry in virtual_host.entries
        for rule in virtual_host.rules
    }
    served |= {(item.source, item.entry) for item in table.refusals if item.has_listener}
    reasons: dict[tuple[Ref, str], dict[str, None]] = defaultdict(dict)
    for refusal in table.refusals:
        if (refusal.source, refusal.entry) not in served:
            reasons[refusal.source, refusal.entry][refusal.reason] = None
    for (source, entry), messages in reasons.items():
        refs = (source, context.get_owner(source), *_find_gateway(table.provider, entry, context))
        yield Finding.of(
            codes.NO_MATCHING_LISTENER, *refs, entry=entry, reasons="; ".join(messages)
        )


def _find_gateway(provider: str, entry: str, context: CheckContext) -> Iterator[Ref]:
    """Yield the Gateway called `entry` if it exists."""
    namespace, _, name = entry.rpartition("/")
    for kind in get_traits(context.reader.providers.get(provider)).gateway_kinds:
        ref = Ref(*kind, namespace, name)
        if context.snapshot.get(ref) is not None:
            yield ref
