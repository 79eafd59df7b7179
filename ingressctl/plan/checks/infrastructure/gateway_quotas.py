"""Check HTTPRoutes against the quotas of the cloud load balancer behind their Gateway."""

from collections import Counter
from collections.abc import Iterator
from functools import cache, partial

from ingressctl.api import gateway_features
from ingressctl.api.gateway_features import Implementation
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import GATEWAY, HTTP_ROUTE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.finding_codes import codes
from ingressctl.providers.gateway_api import emit, implementations, route_attachment, route_rules
from ingressctl.providers.gateway_api.route_attachment import Attachment, ListenerCache


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each rule with too many backends, and each Gateway with too many rules."""
    identify = cache(partial(_identify, reader=context.reader))
    listeners: ListenerCache = {}
    counts: Counter[str] = Counter()
    for ref, route in context.list_objects(HTTP_ROUTE):
        parents = get_spec(route).get("parentRefs") or ()
        for entry in sorted({emit.format_parent_name(parent, ref.namespace) for parent in parents}):
            known = identify(entry)
            if known.max_backends:
                yield from _check_backends(ref, route, entry, known, context)
            if known.rule_quota:
                counts[entry] += _count_rules(route, entry, listeners, context.reader)
    for entry, count in counts.items():
        known = identify(entry)
        if count > known.rule_quota:
            yield Finding.of(
                codes.GATEWAY_QUOTA_EXCEEDED,
                Ref(*GATEWAY, *entry.split("/", 1)),
                gateway=entry,
                count=count,
                title=known.title,
                quota=known.rule_quota,
            )


def _identify(entry: str, reader: Reader) -> Implementation:
    """Return a Gateway's implementation, from its GatewayClass or else from the settings."""
    found = implementations.load_class(entry, reader).implementation
    if found.name:
        return found
    return gateway_features.BY_NAME[implementations.find_configured_name(entry, reader)]


def _check_backends(
    ref: Ref, route: Raw, entry: str, known: Implementation, context: CheckContext
) -> Iterator[Finding]:
    for index, rule in enumerate(route_rules.list_specs(route)):
        count = len(rule.get("backendRefs") or ())
        if count > known.max_backends:
            yield Finding.of(
                codes.REJECTED_BY_GATEWAY_CLASS,
                *dict.fromkeys((ref, context.get_owner(ref))),
                path=f"spec.rules[{index}].backendRefs",
                name=implementations.load_class(entry, context.reader).name or known.name,
                feature=f"a rule with {count} backends",
                reason=f"{known.title} allows at most {known.max_backends}",
                remedy="use fewer backends or canaries, or a Gateway of another class",
            )
            return


def _count_rules(route: Raw, entry: str, listeners: ListenerCache, reader: Reader) -> int:
    """Count the load balancer rules that an HTTPRoute needs.

    Each match needs a rule for each host and port at which the route is attached.
    """
    places = {
        (attached.port, host)
        for attached in route_attachment.attach_route(route, reader=reader, cache=listeners)
        if isinstance(attached, Attachment) and attached.entry == entry
        for host in attached.hosts
    }
    matches = sum(len(rule.get("matches") or [{}]) for rule in route_rules.list_specs(route))
    return len(places) * matches
