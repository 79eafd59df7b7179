"""Report the changes whose effect on traffic cannot be predicted."""

import re
from collections.abc import Iterator, Mapping

from ingressctl.api.formats.mappings import get_list, get_text
from ingressctl.api.refs import Ref, controller_of, labels_of
from ingressctl.core.calls import backends
from ingressctl.core.kinds import SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing.policy_index import Pods
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.finding_codes import codes
from ingressctl.plan.explain.checks import outages
from ingressctl.plan.installation import controllers
from ingressctl.plan.routing import cluster_dns, connection_ends, pod_templates
from ingressctl.plan.traffic.backend_changes import BackendChanges
from ingressctl.plan.traffic.routing_state import RoutingState


def check(
    before: RoutingState, after: RoutingState, changes: BackendChanges
) -> tuple[Finding, ...]:
    """Return the findings for two states. Call it after they have been compared."""
    found = (
        *_report_unknown_changes(before, after),
        *_report_unknown_backends(changes),
        *_report_possible_outages(before, after),
    )
    return tuple(dict.fromkeys(found))


def _report_unknown_backends(changes: BackendChanges) -> Iterator[Finding]:
    for ref, reason in changes.unknown.items():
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

    A policy is meant to keep some clients in the cluster out, so only those in the files count.
    """
    for key, outage in after.possible_outages.items():
        if _is_of_other_application(outage.service, after):
            continue
        if outage.is_any_client:
            known = dict(_iter_blocked_callers(outage.service, before))
            blocked = _iter_blocked_callers(outage.service, after)
            yield from (finding for caller, finding in blocked if caller not in known)
            continue
        policies = outage.finding.refs
        is_edited = any(_is_edited(ref, before, after) for ref in policies)
        if not is_edited and all(_is_open_to_clients(ref, after) for ref in policies):
            continue
        is_new = key not in before.possible_outages
        if is_edited or (is_new and before.reader.snapshot.get(outage.service)):
            yield Finding.of(codes.TRAFFIC_CHANGES_UNKNOWN, policies[0], text=outage.reason)


def _is_of_other_application(ref: Ref, state: RoutingState) -> bool:
    """Return whether an object is a Service that leads to no model."""
    is_written = ref.group_kind == SERVICE and state.find_owner(ref) == ref
    return is_written and backends.identify(ref, state.reader) is None


def _iter_blocked_callers(service: Ref, state: RoutingState) -> Iterator[tuple[Ref, Finding]]:
    """Yield the workloads that call a Service, but that may not connect to it."""
    reader = state.reader
    servers = connection_ends.list_servers(service, cluster_dns.HTTP_PORT, reader)
    for caller, labels in _iter_applications(service, reader):
        pods = Pods(caller.namespace, labels, has_all_labels=True)
        client = connection_ends.Client(str(caller), pods)
        outage = outages.check_servers(client, servers, service, reader)
        if outage and outage.is_certain:
            yield caller, outage.finding


def _iter_applications(service: Ref, reader: Reader) -> Iterator[tuple[Ref, Mapping[str, str]]]:
    """Yield the users' workloads that name a Service's host, with their pods' labels."""
    for template in pod_templates.list_templates(reader):
        workload = reader.get(template.ref)
        if workload is None or controller_of(workload):
            continue
        is_near = template.ref.namespace == service.namespace
        host = service.name if is_near else f"{service.name}.{service.namespace}"
        if re.search(rf"['/= ]{re.escape(host)}(?![\w-])", str(get_spec(workload))):
            yield template.ref, template.labels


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
