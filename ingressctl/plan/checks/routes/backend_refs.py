"""Check user-written Gateway API routes for backendRefs that the gateway cannot resolve."""

from collections.abc import Iterator

from ingressctl.core.kinds import GRPC_ROUTE, HTTP_ROUTE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import CheckContext
from ingressctl.plan.checks import missing_services


def check(context: CheckContext) -> Iterator[Finding]:
    """Report invalid references. `backends` covers the Services and ports of HTTPRoutes."""
    provider = context.reader.providers.get("gateway_api")
    routes = [
        obj
        for kind in (HTTP_ROUTE, GRPC_ROUTE)
        for ref, obj in context.list_objects(kind)
        if ref not in context.owners
    ]
    if provider is None or not routes:
        return
    table = provider.read(routes, reads=context.reader)
    for rule in (rule for host in table.hosts for rule in host.rules):
        for item in rule.refused:
            if item.is_bad_reference or rule.source.group_kind == GRPC_ROUTE:
                yield missing_services.report_invalid(item, rule.source)
