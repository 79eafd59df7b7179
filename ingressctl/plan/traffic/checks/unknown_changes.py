"""Report the changes whose effect on traffic cannot be predicted."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_list, get_text
from ingressctl.api.refs import Ref, labels_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import get_spec
from ingressctl.finding_codes import codes
from ingressctl.plan.installation import controllers
from ingressctl.plan.traffic.backend_changes import BackendChanges
from ingressctl.plan.traffic.routing_state import RoutingState, iter_services


def check(
    before: RoutingState, after: RoutingState, backends: BackendChanges
) -> tuple[Finding, ...]:
    """Return the findings for two states. Call it after they have been compared."""
    found = (
        *_report_unknown_changes(before, after),
        *_report_unknown_backends(backends),
        *_report_possible_outages(before, after),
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
        if _is_edited(ref, before, after)
    )


def _report_possible_outages(before: RoutingState, after: RoutingState) -> Iterator[Finding]:
    """Report the NetworkPolicies that may start to block requests to an existing backend.

    Few policies admit every client in the cluster, so that only counts for a model without a route.
    """
    if not after.possible_outages:
        return
    routed = set(map(after.find_owner, _iter_publicly_routed(after)))
    for key, outage in after.possible_outages.items():
        if outage.is_any_client and after.find_owner(outage.service) in routed:
            continue
        policies = outage.finding.refs
        is_edited = any(_is_edited(ref, before, after) for ref in policies)
        if not is_edited and all(_is_open_to_clients(ref, after) for ref in policies):
            continue
        is_new = key not in before.possible_outages
        if is_edited or (is_new and before.reader.snapshot.get(outage.service)):
            yield Finding.of(codes.TRAFFIC_CHANGES_UNKNOWN, policies[0], text=outage.reason)


def _iter_publicly_routed(state: RoutingState) -> Iterator[Ref]:
    """Yield the route objects at public gateways, and the Services to which they lead."""
    for host in (host for hosts in state.hosts.values() for host in hosts):
        if any(map(state.is_public, host.entries or ("",))):
            for rule in host.rules:
                yield rule.source
                yield from iter_services(rule.splits)


def _is_open_to_clients(policy: Ref, state: RoutingState) -> bool:
    """Return whether it is the chart's policy for the gateway, and admits any client."""
    obj = state.reader.snapshot.get(policy) or {}
    if not controllers.build_labels("gateway").items() <= labels_of(obj).items():
        return False
    rules = (rule for rule in get_list(get_spec(obj), "ingress") if not get_list(rule, "from"))
    ports = (port for rule in rules for port in get_list(rule, "ports"))
    return any(get_text(port, "port") == "http" for port in ports)


def _is_edited(ref: Ref, before: RoutingState, after: RoutingState) -> bool:
    old, new = before.reader.snapshot.get(ref), after.reader.snapshot.get(ref)
    return get_spec(old or {}) != get_spec(new or {})
