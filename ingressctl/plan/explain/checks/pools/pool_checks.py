"""Run the checks of all InferencePools that a route uses."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ingressctl.api import inference_pools
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import CheckContext
from ingressctl.plan.explain.checks.pools import picker_checks, uses
from ingressctl.providers.gateway_api import implementations

if TYPE_CHECKING:
    from ingressctl.plan.explain.checks.pools import gateway_support, istio_checks, pod_checks
else:
    istio_checks = DeferredModule("ingressctl.plan.explain.checks.pools.istio_checks")
    pod_checks = DeferredModule("ingressctl.plan.explain.checks.pools.pod_checks")
    gateway_support = DeferredModule("ingressctl.plan.explain.checks.pools.gateway_support")


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each problem once."""
    return iter(_list_findings(context.reader))


def list_for_trace(route: Ref, pool: Ref, reader: Reader) -> list[Finding]:
    """Return the findings that concern a request which a route sends to a pool."""
    return [
        finding
        for finding in _list_findings(reader)
        if pool in finding.refs and (route in finding.refs or not _has_route(finding, route))
    ]


def is_picker_rule(rule: Raw, reader: Reader) -> bool:
    """Return whether the checks judge the TLS settings of a DestinationRule."""
    return any(
        istio_checks.is_judged(rule, inference_pools.parse(pool), use.entry, reader)
        for use in uses.list_uses(reader)
        if (pool := reader.get(use.pool)) and implementations.is_istio(use.entry, reader)
    )


def _has_route(finding: Finding, route: Ref) -> bool:
    return any(ref.group_kind == route.group_kind for ref in finding.refs)


def _list_findings(reader: Reader) -> tuple[Finding, ...]:
    return reader.derived(__name__, lambda inner: tuple(dict.fromkeys(_iter_findings(inner))))


def _iter_findings(reader: Reader) -> Iterator[Finding]:
    found = uses.list_uses(reader)
    pools = {use.pool: inference_pools.parse(obj) for use in found if (obj := reader.get(use.pool))}
    for pool in pools.values():
        yield from pod_checks.check(pool, reader)
        yield from picker_checks.check(pool, reader)
    yield from picker_checks.check_sharing(pools.values(), reader)
    on_istio = [use for use in found if implementations.is_istio(use.entry, reader)]
    for use in found:
        yield from gateway_support.check(use, reader)
    shares_pickers = bool(on_istio) and not istio_checks.has_picker_per_backend(reader)
    for use in on_istio:
        if shares_pickers:
            yield from istio_checks.check_backends(reader.get(use.route) or {}, reader)
        if use.pool in pools:
            yield from istio_checks.check_tls(pools[use.pool], use.entry, reader)
    if shares_pickers:
        yield from istio_checks.check_rule_names({use.entry for use in on_istio}, reader)
