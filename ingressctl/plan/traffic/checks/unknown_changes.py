"""Report the changes whose effect on traffic cannot be predicted."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.core.finding_codes import codes
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import get_spec
from ingressctl.plan.traffic.backend_changes import BackendChanges
from ingressctl.plan.traffic.routing_state import RoutingState, iter_services


def check(
    before: RoutingState, after: RoutingState, backends: BackendChanges
) -> tuple[Finding, ...]:
    """Return the findings for two states. Call it after they have been compared."""
    found = (
        *_report_unknown_changes(before, after),
        *_report_unknown_backends(backends),
        *_report_doubts(before, after),
    )
    return tuple(dict.fromkeys(found))


def _report_unknown_backends(backends: BackendChanges) -> Iterator[Finding]:
    for ref, reason in backends.unknown.items():
        yield Finding.of(codes.TRAFFIC_CHANGES_UNKNOWN, ref, text=reason)


def _report_unknown_changes(before: RoutingState, after: RoutingState) -> tuple[Finding, ...]:
    """Report the changed objects whose routes are not fully known, before or afterward."""
    tables = (*before.tables, *after.tables)
    reasons = {item.source: item.reason for table in tables for item in table.unknown}
    return tuple(
        Finding.of(codes.TRAFFIC_CHANGES_UNKNOWN, ref, text=reason)
        for ref, reason in reasons.items()
        if get_spec(before.reader.snapshot.get(ref) or {})
        != get_spec(after.reader.snapshot.get(ref) or {})
    )


def _report_doubts(before: RoutingState, after: RoutingState) -> Iterator[Finding]:
    """Report the NetworkPolicies that may start to block requests to an existing backend.

    Few policies admit every client in the cluster, so that only counts for a model without a route.
    """
    routed = {
        after.find_owner(ref)
        for hosts in (after.hosts.values() if after.doubts else ())
        for host in hosts
        for rule in host.rules
        if any(map(after.is_public, host.entries or ("",)))
        for ref in (rule.source, *iter_services(rule.splits))
    }
    for key, outage in after.doubts.items():
        if outage.is_any_client and after.find_owner(outage.service) in routed:
            continue
        policies, snapshot = outage.finding.refs, before.reader.snapshot
        is_edited = any(
            get_spec(snapshot.get(ref) or {}) != get_spec(after.reader.snapshot.get(ref) or {})
            for ref in policies
        )
        if is_edited or (key not in before.doubts and snapshot.get(outage.service)):
            yield Finding.of(codes.TRAFFIC_CHANGES_UNKNOWN, policies[0], text=outage.reason)
