"""Check and run the InferenceGraphs that a traced request reaches."""

from collections.abc import Collection, Mapping
from functools import cache
from typing import NamedTuple
from urllib.parse import urlsplit

from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.kserve.inferenceservices import FieldTypeError
from ingressctl.api.refs import Raw, ref_of
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.tracing import graph_walks
from ingressctl.core.kinds import AUTHORIZATION_POLICY
from ingressctl.core.results.outcome import Finding
from ingressctl.dataplane.http.interfaces import Target
from ingressctl.dataplane.router.simulator import SimulatedGraph, SimulationResult, StepEvent, Stub
from ingressctl.finding_codes import codes
from ingressctl.plan.explain import graph_resolver, tracer
from ingressctl.plan.routing import cluster_dns, effective_state
from ingressctl.plan.routing.host_tables import HostTables
from ingressctl.plan.traffic.checks import graph_steps, step_policies

_DENIAL = Stub(403, b"RBAC: access denied")


class GraphRuns(NamedTuple):
    """The run of each graph by its name, and the findings about the policies that its steps met."""

    results: dict[str, SimulationResult]
    findings: tuple[Finding, ...] = ()


class _StepPolicies:
    """Refuses the calls that a policy denies, and collects the findings about the policies."""

    def __init__(self, steps: tracer.Tracer, received: Mapping[str, str]) -> None:
        self._steps, self._received = steps, received
        graphs = map(ref_of, steps.tables.reader.list(inferencegraphs.KIND))
        self._graphs = {str(ref): ref for ref in graphs}
        self.findings: list[Finding] = []

    def guard(self, name: str, call: StepEvent) -> Stub | None:
        graph, forwarded = self._graphs[name], {key.lower(): text for key, text in call.headers}
        found = [
            *step_policies.check_call(graph, call.text, forwarded, self._received, self._steps)
        ]
        self.findings += found
        return _DENIAL if any(map(step_policies.is_denial, found)) else None


def check_steps(
    explanation: tracer.Explanation,
    state: effective_state.EffectiveState,
    context: CommandContext,
    *,
    has_body: bool,
) -> list[Finding]:
    """Report the failing step URLs of the graphs that the request reaches.

    Without a body no step is called, so the result of their policies is reported as unknown.
    """
    graphs = graph_resolver.find_reached(explanation, state.snapshot)
    if not graphs:
        return []
    steps = _build_tracer(state, context)
    found = [finding for graph in graphs for finding in graph_steps.check(graph, steps)]
    if not has_body and state.snapshot.has_any(AUTHORIZATION_POLICY):
        unknown = {"policy": "the policies of the graph's steps", "why": "only -d BODY runs them"}
        code = codes.AUTHORIZATION_RESULT_UNKNOWN
        found += (Finding.of(code, ref_of(graph)).with_args(**unknown) for graph in graphs)
    return found


def _build_tracer(state: effective_state.EffectiveState, context: CommandContext) -> tracer.Tracer:
    tables = HostTables(context.read(state.snapshot), state.extra_tables)
    return tracer.Tracer(tables, context.now, has_credentials=True)


def run(
    explanation: tracer.Explanation,
    state: effective_state.EffectiveState,
    context: CommandContext,
    graph_input: graph_walks.GraphInput,
    down: Collection[str],
) -> GraphRuns:
    """Run the request through each graph it can reach. The step URLs in `down` do not answer."""
    unreachable = {(part.hostname, part.port or 80) for part in map(urlsplit, down)}
    snapshot, settings = state.snapshot, context.settings
    if settings.controller.follows_workloads:  # the router is KServe's
        settings = settings.with_setup("kserve")
    compat, request = settings.compat, explanation.admitted_request
    policies = _StepPolicies(_build_tracer(state, context), request.headers)

    def resolve(obj: Raw) -> graph_resolver.ResolvedGraph:
        return graph_resolver.resolve(obj, snapshot, settings, context.providers)

    @cache
    def find_by_host(host: str) -> SimulatedGraph | Stub | None:
        obj = graph_resolver.find_by_host(host, snapshot, context.settings)
        try:
            found = None if obj is None else resolve(obj)
        except FieldTypeError:  # treat a malformed graph as an ordinary service
            return None
        if found is None:
            return None
        return Stub(0) if found.stopped else graph_walks.build_graph(found, compat)

    def find_by_target(target: Target) -> SimulatedGraph | Stub | None:
        """Find the graph at a target. Routers only serve plain HTTP on port 80."""
        if (target.host, target.port) in unreachable:
            return Stub(0)
        if target.tls or target.port != cluster_dns.HTTP_PORT:
            return None
        return find_by_host(target.host)

    reached = [
        graph_walks.build_graph(resolve(obj), compat)
        for obj in graph_resolver.find_reached(explanation, snapshot)
    ]
    if reached:
        graph_walks.check_names(graph_input.responses, reached, find_by_target)
    results = {
        graph.name: graph_walks.run(
            graph,
            request,
            graph_input,
            compat=compat,
            resolve_target=find_by_target,
            guard=policies.guard,
        )
        for graph in reached
    }
    return GraphRuns(results, tuple(policies.findings))
