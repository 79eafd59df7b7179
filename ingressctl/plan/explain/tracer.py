"""Trace a request hop by hop through the routing objects in a snapshot.

The objects that mention a host, plus the routes Knative would create, are parsed into one route
table per provider. The request is evaluated at each public gateway that serves its host, or at the
named one, and followed through backends that are gateways. Nothing is reconciled here, so callers
run the simulation first.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from http import HTTPStatus

from ingressctl.api.refs import Ref
from ingressctl.core import values
from ingressctl.core.access.policy import CLIENT_HEADER
from ingressctl.core.finding_codes import codes
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.model import Service, SetHeaders, WeightedBackend
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Hop, NoRoute, Request, Table, set_headers
from ingressctl.plan.checks import missing_services
from ingressctl.plan.explain import (
    authentication,
    gateway_selection,
    hop_timeouts,
    listener_handling,
    no_route_hints,
    path_checks,
    uncertainty,
)
from ingressctl.plan.explain.formats import as_json, render_text
from ingressctl.plan.explain.gateway_selection import UnknownEntry
from ingressctl.plan.explain.model import Attempt, Branch, Explanation
from ingressctl.plan.routing import activator_path, cluster_dns, gateway_topology
from ingressctl.plan.routing.gateway_topology import GatewayTopology
from ingressctl.plan.routing.host_tables import HostTables, relevant
from ingressctl.reconcile import registry

MAX_HOPS = 8

__all__ = ["Explanation", "UnknownEntry", "as_json", "explain", "relevant", "render_text"]

Seen = frozenset[tuple[str, str, str]]
"""The (gateway, host, path) triples visited so far, used to detect routing loops."""


@dataclass(slots=True)
class _Trace:
    """The state of one trace and the findings collected so far."""

    tables: HostTables
    topology: GatewayTopology
    reader: Reader
    now: datetime
    has_credentials: bool
    findings: dict[Finding, None] = field(default_factory=dict)

    def record(self, found: Iterable[Finding]) -> None:
        """Add findings in order, skipping duplicates."""
        self.findings.update(dict.fromkeys(found))


def explain(
    request: Request,
    world: Snapshot,
    settings: Settings,
    *,
    via: str = "",
    providers: Mapping[str, Provider] | None = None,
    carried: tuple[Table, ...] = (),
    now: datetime | None = None,
) -> Explanation:
    """Trace a request. `via` is ``gateway ns/name``, ``ingress CLASS`` or a name.

    `carried` holds the route tables of providers that create no Kubernetes objects. Raises
    UnknownEntry if `via` names an unknown gateway.
    """
    installed = registry.load_providers() if providers is None else providers
    reader = Reader(world, settings, providers=installed)
    now = now or datetime.now(UTC)
    return Tracer(HostTables(reader, carried), now).trace(request, via)


class Tracer:
    """Traces any number of requests. With `has_credentials`, each passes authentication."""

    def __init__(self, tables: HostTables, now: datetime, *, has_credentials: bool = False) -> None:
        self.tables, self.topology = tables, gateway_topology.discover(tables.reader)
        self._now, self._has_credentials = now, has_credentials

    def trace(self, request: Request, via: str = "") -> Explanation:
        """Trace one request, as `explain` does."""
        reader = self.tables.reader
        trace = _Trace(self.tables, self.topology, reader, self._now, self._has_credentials)
        tables = trace.tables.get_for_host(request.bare_host)
        if via and not gateway_selection.is_known(via, tables, trace.topology):
            all_tables = trace.tables.build_all()
            if not gateway_selection.is_known(via, all_tables, trace.topology):
                bound = (entry for table in all_tables for entry in table.entries)
                raise gateway_selection.UnknownEntry(via, (*trace.topology.configured, *bound))
        selected, private = gateway_selection.select_gateways(request, via, tables, trace.topology)
        attempts = tuple(
            replace(
                _trace_gateway(
                    table,
                    gateway_selection.address_to_gateway(request, first, trace.topology),
                    trace,
                ),
                also=tuple(also),
            )
            for (table, first), also in gateway_selection.group_equivalent(
                selected, request, trace.topology
            )
        )
        for attempt in attempts:
            trace.record(path_checks.check_path(attempt, trace.topology))
        trace.record(self.tables.check_domain_claims(request.bare_host))
        answer = Explanation(request, attempts, tuple(trace.findings), private)
        if not answer.missed:
            return answer
        trace.record(item.to_finding() for table in tables for item in table.unknown)
        trace.record(no_route_hints.check_internal_domain(request, reader))
        return replace(answer, findings=tuple(trace.findings))


def _trace_gateway(
    table: Table,
    request: Request,
    trace: _Trace,
    seen: Seen = frozenset(),
    *,
    is_inside: bool = False,
) -> Attempt:
    """With `is_inside`, the request has not left the proxy, which has already authenticated it."""
    answer = listener_handling.match(table, request)
    if is_inside and isinstance(answer, Hop) and answer.rule.access:
        trace = replace(trace, has_credentials=True)
    attempt = _trace_answer(table, request, answer, trace, seen)
    return replace(
        attempt, unknown=uncertainty.describe(table, request, attempt.answer, trace.reader)
    )


def _trace_answer(
    table: Table, request: Request, answer: Hop | NoRoute, trace: _Trace, seen: Seen
) -> Attempt:
    trace.record(path_checks.check_match(table, request.entry, answer))
    if (
        isinstance(answer, NoRoute)
        and request.entry == gateway_topology.MESH
        and not answer.virtual_host
    ):
        direct_hop = cluster_dns.build_direct_hop(request, answer.losers, trace.reader)
        if direct_hop is not None:
            branches = tuple(_trace_branches(table, request, direct_hop, trace, seen))
            return Attempt(cluster_dns.PROVIDER, request.entry, request, direct_hop, None, branches)
    if isinstance(answer, NoRoute):
        return Attempt(table.provider, request.entry, request, answer)
    limit = hop_timeouts.get_rule_timeout(table.provider, request.entry, answer.rule)
    result = _authenticate(request, answer, trace)
    attempt = Attempt(table.provider, request.entry, request, answer, limit, authentication=result)
    if attempt.status:
        return attempt
    if result and result.client:
        answer = replace(answer, headers={**answer.headers, CLIENT_HEADER: result.client})
    branches = tuple(_trace_branches(table, request, answer, trace, seen))
    mirrors = tuple(
        (backend_name(split, trace.reader), share) for split, share in answer.rule.mirrors
    )
    return replace(attempt, answer=answer, branches=branches, mirrors=mirrors)


def _authenticate(
    request: Request, hop: Hop, trace: _Trace
) -> authentication.Authentication | None:
    """Evaluate the rule's policy, except for a preflight."""
    rule = hop.rule
    if (
        trace.has_credentials
        or rule.access is None
        or 0 < rule.status < HTTPStatus.MULTIPLE_CHOICES
    ):
        return None
    return authentication.authenticate(rule.access, request.headers, trace.reader, trace.now)


def _trace_branches(
    table: Table, request: Request, rule_hop: Hop, trace: _Trace, seen: Seen
) -> Iterator[Branch]:
    refused = {item.split: item for item in rule_hop.rule.refused}
    for index, (split, share) in enumerate(rule_hop.rule.shares()):
        hop = rule_hop.for_backend(index)
        headers = dict(hop.headers)
        host = set_headers(headers, SetHeaders(split.headers), hop.host)
        branch = Branch(split, share, backend_name(split, trace.reader), host, headers)
        if hop.location:
            yield replace(branch, status=hop.rule.status, reason=f"Location: {hop.location}")
            continue
        rejection = refused.get(split)
        if rejection is not None:
            finding = Finding.of(
                codes.BACKEND_NOT_IN_INPUT,
                hop.rule.source,
                backend=rejection.reason,
                status=rejection.status,
            )
            trace.record([] if split.subset else [finding])  # the table reports subsets
            yield replace(branch, status=rejection.status, reason=rejection.reason)
            continue
        yield _follow_branch(branch, request, hop, trace, seen) if share else branch


def _follow_branch(branch: Branch, request: Request, hop: Hop, trace: _Trace, seen: Seen) -> Branch:
    """Add the next hop to a branch whose backend is a gateway."""
    entry = trace.topology.find_gateway(branch.split.target)
    if not entry:
        return _finish_branch(branch, hop, trace)
    step = (entry, branch.host, hop.path)
    if step in seen or len(seen) >= MAX_HOPS:
        loop = Finding.of(
            codes.ROUTING_LOOP, hop.rule.source, entry=entry, host=branch.host, rule=hop.rule.name
        )
        trace.record([loop])
        return replace(branch, status=missing_services.UNAVAILABLE_STATUS, reason="routing loop")
    next_request = Request(request.method, branch.host, hop.path, branch.headers, entry)
    tables = trace.tables.get_for_host(next_request.bare_host)
    bound = [table for table in tables if entry in table.entries] or [tables[0]]
    table = next((item for item in bound if any(item.candidates(next_request))), bound[0])
    if next(table.candidates(next_request), None) is None and not trace.tables.has_knative:
        return replace(branch, reason=f"the input has no routes for {entry}")
    is_inside = entry in trace.topology.private and request.entry in table.entries
    then = _trace_gateway(table, next_request, trace, seen | {step}, is_inside=is_inside)
    if is_inside and trace.topology.is_second_hop(entry):  # its target is another gateway
        branch = replace(branch, backend=f"{entry}, inside Envoy")
    return replace(branch, then=then)


def _finish_branch(branch: Branch, hop: Hop, trace: _Trace) -> Branch:
    """Check that the final backend exists and add its revision timeout."""
    problem = _describe_missing_backend(branch.split, trace.reader)
    if problem:
        finding = Finding.of(
            codes.BACKEND_NOT_IN_INPUT,
            hop.rule.source,
            backend=problem,
            status=missing_services.UNAVAILABLE_STATUS,
        )
        trace.record([finding])
    source = hop.rule.source
    owner = Ref(*KNATIVE_SERVICE, source.namespace, source.name.removesuffix("-ingress"))
    limit = hop_timeouts.get_revision_timeout(_with_role(branch.split), owner, trace.reader)
    target = branch.split.target
    if not isinstance(target, Service):
        return replace(branch, limit=limit)
    uses_activator = activator_path.is_in_path(target.namespace, target.name, trace.reader.snapshot)
    return replace(branch, limit=limit, uses_activator=uses_activator)


def _describe_missing_backend(split: WeightedBackend, reader: Reader) -> str:
    """Return a message if the Service or port is missing from a known namespace."""
    target = split.target
    if not isinstance(target, Service) or _with_role(split).role == "revision":
        return ""
    if text := missing_services.describe_if_missing(
        target.namespace, target.name, reader.snapshot, port=split.port, settings=reader.settings
    ):
        return text
    stored = reader.get(Ref(*missing_services.SERVICE, target.namespace, target.name)) or {}
    ports = (stored.get("spec") or {}).get("ports") or ()
    known = {port.get("port") for port in ports}
    if not known or not split.port or split.port in known:
        return ""
    return f"port {split.port} of Service {target.namespace}/{target.name} is not in the input"


def _with_role(split: WeightedBackend) -> WeightedBackend:
    """Mark a backend as a revision if it has Knative's revision header."""
    marked = any(name == "Knative-Serving-Revision" for name, _ in split.headers)
    return values.replace(split, role="revision") if marked else split


def backend_name(split: WeightedBackend, reader: Reader) -> str:
    """Return a backend's ``host:port``, or just the host if the port is unknown."""
    name = gateway_topology.get_dns_name(split.target, reader)
    return f"{name}:{split.port}" if split.port else name
