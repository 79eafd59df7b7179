"""Trace a request hop by hop through the routing objects in a snapshot.

The objects that mention a host, plus the routes Knative would create, are parsed into one route
table per provider. The request is evaluated at each public gateway that serves its host, or at the
named one, and `walker` follows it from there. Nothing is reconciled here, so callers run the
simulation first.
"""

from collections.abc import Iterable, Mapping
from datetime import UTC, datetime

from ingressctl.api.inference_pools import Pool
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.model import Access, Service, WeightedBackend
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Hop, NoRoute, Request, Table
from ingressctl.extensions.second_hop.envoy_hop import ENVOY
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import missing_services
from ingressctl.plan.describe import backend_failures
from ingressctl.plan.explain import (
    authentication,
    backend_roles,
    connection_errors,
    gateway_selection,
    graph_resolver,
    hop_timeouts,
    no_route_hints,
    pool_members,
    uncertainty,
)
from ingressctl.plan.explain.checks import backend_checks, path_checks, unreachable_backends
from ingressctl.plan.explain.checks.outages import Outages
from ingressctl.plan.explain.checks.pools import pool_checks
from ingressctl.plan.explain.formats import as_json, render_text
from ingressctl.plan.explain.gateway_selection import IsRelated, UnknownEntry
from ingressctl.plan.explain.listener_handling import Evaluate
from ingressctl.plan.explain.model import Attempt, Branch, CallTrace, Explanation
from ingressctl.plan.explain.walker import Edge, Step, Walker
from ingressctl.plan.routing import activator_path, cluster_dns, component_calls, gateway_topology
from ingressctl.plan.routing.host_tables import HostTables, relevant
from ingressctl.reconcile import registry

__all__ = ["Explanation", "UnknownEntry", "as_json", "explain", "relevant", "render_text"]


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
    tracer = Tracer(HostTables(reader, carried), now)
    explanation = tracer.trace(request, via)
    return replace(explanation, calls=tracer.trace_calls(explanation))


class Tracer:
    """Traces any number of requests. With `has_credentials`, each passes authentication.

    To trace every URL of a shared host, pass `Table.match_briefly` as `evaluate`.
    """

    def __init__(
        self,
        tables: HostTables,
        now: datetime,
        *,
        has_credentials: bool = False,
        evaluate: Evaluate = Table.match,
    ) -> None:
        self.tables, self.topology = tables, gateway_topology.discover(tables.reader)
        self.outages = Outages(self.topology)

        def authenticate(access: Access, request: Request) -> authentication.Authentication:
            return authentication.authenticate(access, request.headers, tables.reader, now)

        self._walker = Walker(
            self.topology,
            tables.get_for_host,
            evaluate=evaluate,
            authenticate=None if has_credentials else authenticate,
        )

    def trace(
        self, request: Request, via: str = "", is_related: IsRelated | None = None
    ) -> Explanation:
        """Trace one request, as `explain` does. `is_related` limits the wildcards that count."""
        topology, trace = self.topology, _Trace(self)
        tables = self.tables.get_for_host(request.bare_host)
        if via and not gateway_selection.is_known(via, tables, topology):
            all_tables = self.tables.build_all()
            if not gateway_selection.is_known(via, all_tables, topology):
                bound = (entry for table in all_tables for entry in table.entries)
                raise gateway_selection.UnknownEntry(via, (*topology.configured, *bound))
        selected, private = gateway_selection.select_gateways(
            request, via, tables, topology, is_related
        )
        private = private and topology.shared.isdisjoint(entry for _, entry in selected)
        attempts = []
        for (table, first), also in gateway_selection.group_equivalent(selected, request, topology):
            sent = gateway_selection.address_to_gateway(request, first, topology)
            attempts.append(trace.describe(self._walker.walk(sent, table), tuple(also)))
        for attempt in attempts:
            trace.record(path_checks.check_path(attempt, topology))
            trace.record(backend_checks.check_admission(attempt, self.tables.knative.original))
        trace.record(self.tables.check_domain_claims(request.bare_host))
        answer = Explanation(request, tuple(attempts), tuple(trace.findings), private)
        if not answer.missed:
            return answer
        failures = self.tables.knative.iter_findings()
        trace.record(item for item in failures if item.refs[0].name in request.bare_host)
        trace.record(item.to_finding() for table in tables for item in table.unknown)
        trace.record(no_route_hints.check_internal_domain(request, topology.reader))
        return replace(answer, findings=tuple(trace.findings))

    def trace_calls(self, explanation: Explanation) -> tuple[CallTrace, ...]:
        """Trace the call of each transformer, explainer or router that a request reaches."""
        requests: dict[component_calls.Call, Request] = {}
        for leaf in explanation.leaves:
            if not (leaf.share and leaf.service) or leaf.status:
                continue
            own, hop = component_calls.find(leaf.service, self.tables.reader), leaf.hops[-1]
            steps = graph_resolver.list_canary_calls(leaf.service, hop.headers, self.tables.reader)
            for call, path in ((own, hop.path),) if own else steps:
                request = component_calls.build_request(call, path, self.topology, hop.headers)
                requests.setdefault(call, request)
        return tuple(self.trace_call(call, item) for call, item in requests.items())

    def trace_call(self, call: component_calls.Call, request: Request) -> CallTrace:
        """Trace the request of one call. It has no attempt if nothing answers its host."""
        is_mesh = request.entry == gateway_topology.MESH
        no_routes = Table(cluster_dns.PROVIDER, ()) if is_mesh and not call.may_use_mesh else None
        step = self._walker.walk(request, no_routes)
        if isinstance(step.answer, NoRoute) and (is_mesh or not request.entry):
            return CallTrace(call, None)
        trace = _Trace(self, is_call=True)
        return CallTrace(call, trace.describe(step), tuple(trace.findings))


class _Trace:
    """Describes the steps of one request, and collects the findings along them."""

    def __init__(self, tracer: Tracer, *, is_call: bool = False) -> None:
        self._tracer, self._reader = tracer, tracer.tables.reader
        self._is_call = is_call
        self.findings: dict[Finding, None] = {}

    def record(self, found: Iterable[Finding]) -> None:
        """Add findings in order, skipping duplicates."""
        self.findings.update(dict.fromkeys(found))

    def describe(self, step: Step, also: tuple[str, ...] = ()) -> Attempt:
        """Add the names, timeouts and unknowns of a step and of those that follow it."""
        has_providers = self._reader.settings.controller.routes.has_providers
        is_kourier = step.table.provider == ENVOY and not has_providers
        attempt = self._describe_step(step, also)
        return replace(attempt, is_kourier=True) if is_kourier else attempt

    def _describe_step(self, step: Step, also: tuple[str, ...]) -> Attempt:
        table, request, answer, reader = step.table, step.request, step.answer, self._reader
        provider, entry = cluster_dns.PROVIDER if step.is_direct else table.provider, request.entry
        self.record(path_checks.check_match(table, entry, answer))
        unknown = uncertainty.describe(table, request, answer, reader)
        if isinstance(answer, NoRoute):
            miss = Attempt(provider, entry, request, answer, also=also, unknown=unknown)
            if unknown or answer.virtual_host:
                return miss
            error = connection_errors.describe(table, request, reader)
            return replace(miss, connection_error=error)
        rule = answer.rule
        limit = None if step.is_direct else hop_timeouts.get_rule_timeout(provider, entry, rule)
        branches = tuple(
            self._describe_edge(step, edge, answer.for_backend(index))
            for index, edge in enumerate(step.edges)
        )
        mirrors = tuple(
            (backend_name(split, reader), share) for split, share in rule.mirrors if branches
        )
        return Attempt(
            provider,
            entry,
            request,
            answer,
            limit,
            branches,
            also,
            mirrors,
            unknown,
            step.authentication,
        )

    def _describe_edge(self, step: Step, edge: Edge, hop: Hop) -> Branch:
        sent, source, reader = edge.sent, hop.rule.source, self._reader
        split = replace(edge.split, role=backend_roles.find(edge, reader))
        branch = Branch(split, edge.share, backend_name(split, reader), sent.host, sent.headers)
        if edge.location:
            return replace(branch, status=hop.rule.status, reason=f"Location: {edge.location}")
        if refusal := edge.refusal:
            self.record(unreachable_backends.check_refusal(edge, source))
            return replace(branch, status=refusal.status, reason=refusal.reason)
        if edge.is_loop:
            self.record([unreachable_backends.report_loop(edge, hop.rule)])
            return _mark_unavailable(branch, "routing loop")
        if edge.then is not None:
            return self._describe_next_hop(branch, edge.then)
        if not edge.share:
            return branch
        if failure := backend_failures.find(split.target, self._tracer.tables.knative.original):
            return _mark_unavailable(branch, failure.message)
        branch = self._describe_backend(branch, source)
        outage = self._tracer.outages.find(step, edge)
        # The policies for a component's own connections are evaluated where the request reaches it.
        if outage and not (self._is_call and outage.is_any_client):
            self.record([outage.finding])
            if outage.is_certain:
                return _mark_unavailable(branch, outage.reason)
            return replace(branch, reason=f"unknown: {outage.reason}")
        return branch

    def _describe_next_hop(self, branch: Branch, step: Step) -> Branch:
        entry = step.request.entry
        if not step.answer.virtual_host and not self._tracer.tables.has_knative:
            return replace(branch, reason=f"the input has no routes for {entry}")
        if step.is_inside and self._tracer.topology.is_second_hop(entry):
            branch = replace(branch, backend=f"{entry}, inside Envoy")  # its target is not Envoy
        return replace(branch, then=self.describe(step))

    def _describe_backend(self, branch: Branch, source: Ref) -> Branch:
        """Check that the final backend exists and add its revision timeout."""
        reader, target = self._reader, branch.split.target
        self.record(unreachable_backends.check_presence(branch.split, source, reader))
        if pool := pool_members.find(target, reader):
            return self._describe_pool(branch, pool, source)
        if not isinstance(target, Service):
            return branch
        return replace(
            branch,
            limit=hop_timeouts.get_revision_timeout(branch.split, source, reader),
            uses_activator=activator_path.is_in_path(
                target.namespace, target.name, reader.snapshot
            ),
        )

    def _describe_pool(self, branch: Branch, pool: Pool, source: Ref) -> Branch:
        found = pool_checks.list_for_trace(source, pool.ref, self._reader)
        self.record(found)
        if any(
            finding.code == codes.POOL_SELECTS_NO_PODS and not finding.is_minor for finding in found
        ):
            return _mark_unavailable(branch, "the pool has no pods")
        return replace(branch, reason=pool_members.describe(pool, self._reader))


def _mark_unavailable(branch: Branch, reason: str) -> Branch:
    return replace(branch, status=missing_services.UNAVAILABLE_STATUS, reason=reason)


def backend_name(split: WeightedBackend, reader: Reader) -> str:
    """Return a backend's ``host:port``, or just the host if the port is unknown."""
    name = gateway_topology.get_dns_name(split.target, reader)
    return f"{name}:{split.port}" if split.port else name
