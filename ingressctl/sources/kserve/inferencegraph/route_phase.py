"""The routing phase of a graph: wait for the router, route it, check the gateway."""

from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import replace
from ingressctl.core import naming, passes
from ingressctl.core.model import Route
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.results.outcome import (
    KEEP_ALL,
    PRUNE_PUBLIC,
    Finding,
    PrunePolicy,
    ReconcileFailure,
)
from ingressctl.core.source.visibility import WITHHELD_REASON
from ingressctl.core.status.conditions import ConditionState, Status
from ingressctl.core.values import Value
from ingressctl.extensions.second_hop import hop_usage
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import (
    domain_templates,
    knative_moves,
    provider_moves,
)
from ingressctl.sources.kserve.inferencegraph import knative_workload, privacy, route_builder
from ingressctl.sources.kserve.inferencegraph.scope import GraphScope

NOT_PUBLISHED = ConditionState(
    "True", "ClusterLocal", "the graph is reachable only inside the cluster"
)


class GraphRoutingResult(Value, frozen=True):
    """The desired routes, the RouteReady condition (`said`) and the URL to publish.

    `url` is "" until the gateway serves it. `lost` means that the graph may not use its host.
    """

    said: ConditionState
    routes: tuple[Route, ...] = ()
    provider: str = ""
    url: str = ""
    lost: bool = False
    keep: PrunePolicy = PrunePolicy()
    findings: tuple[Finding, ...] = ()
    errors: tuple[ReconcileFailure, ...] = ()
    requeue_after: float | None = None
    replaces_knative: bool = False
    """Whether the graph's own route serves the host that Knative would publish."""
    gateway_wait: GatewayWait | None = None

    @property
    def decides_url(self) -> bool:
        """Whether `url` applies in Knative mode too, in place of the one that Knative reports."""
        return self.replaces_knative or self.said.reason == WITHHELD_REASON


def check_knative_host(scope: GraphScope) -> GraphRoutingResult:
    """Check that the host Knative would assign is allowed and has no other owner."""
    try:
        host = knative_workload.render_public_host(scope)
    except ConfigError, naming.InvalidNameError:  # Knative reports this itself
        return GraphRoutingResult(ConditionState("True"))
    finding = passes.check_host(host, scope.graph.ref, scope.reader) if host else None
    found = (finding,) if finding else ()
    if removal := passes.explain_removed_hosts(found):
        return GraphRoutingResult(ConditionState("False", *removal), lost=True, findings=found)
    return GraphRoutingResult(ConditionState("True"))


def reconcile_knative(scope: GraphScope, router: ConditionState) -> GraphRoutingResult:
    """Route a Knative-mode graph only if it needs gateways other than Knative's.

    Otherwise Knative serves its host. Raises ConfigError.
    """
    graph, reader = scope.graph, scope.reader
    if privacy.find_obstacle(graph.raw, reader):
        host = domain_templates.format_internal_host(graph, graph.name, reader)
        return _withhold_route(f"http://{host}")
    checked = check_knative_host(scope)
    if checked.lost or not knative_moves.needs_own_route(graph.raw, graph.name, reader):
        return checked
    is_public = knative_workload.is_known_to_be_public(scope)
    return replace(reconcile(scope, router), replaces_knative=True) if is_public else checked


def reconcile(scope: GraphScope, router: ConditionState) -> GraphRoutingResult:
    """Return the route once the router is ready. Raises ConfigError."""
    ingress = scope.load_ingress()
    if scope.is_standard and route_builder.is_private(scope, ingress):
        return GraphRoutingResult(
            NOT_PUBLISHED,
            url=route_builder.format_internal_url(scope),
            keep=PRUNE_PUBLIC,
        )
    if scope.is_standard and privacy.find_obstacle(scope.graph.raw, scope.reader):
        return _withhold_route(route_builder.format_internal_url(scope))
    provider = provider_moves.select_routed(scope.mode, ingress, scope.reader)
    if problem := provider_moves.check_routed(scope.mode, ingress, scope.reader):
        condition = ConditionState("False", "ProviderNotFollowed", problem)
        return GraphRoutingResult(
            condition,
            keep=KEEP_ALL,
            errors=(ReconcileFailure(problem, "routes"),),
        )
    if not router.ready:
        text = "waiting for the router to become ready"
        return GraphRoutingResult(ConditionState("Unknown", "RouterNotReady", text), keep=KEEP_ALL)
    try:
        if scope.is_standard:
            host = route_builder.render_host(scope, ingress)
            route = route_builder.build_route(scope, ingress, provider)
        else:
            host = knative_workload.render_host(scope)
            route = route_builder.build_knative_route(scope, ingress, provider, host)
    except naming.InvalidNameError as error:
        return _fail_invalid_host(scope, error)
    url = f"{ingress.urlScheme}://{host}"
    passed, found = passes.apply((route,), scope.reader)
    if removal := passes.explain_removed_hosts(found):
        condition = ConditionState("False", *removal)
        return GraphRoutingResult(condition, passed, provider, lost=True, findings=found)
    verdict = hop_usage.check_readiness(scope.graph.raw, passed[0], provider, scope.reader)
    result = GraphRoutingResult(ConditionState("True"), passed, provider, url=url, findings=found)
    if verdict.ready:
        return result
    status: Status = "Unknown" if verdict.ready is None else "False"
    condition = ConditionState(status, verdict.reason, verdict.message)
    return replace(
        result,
        said=condition,
        url="",
        requeue_after=verdict.requeue_after,
        gateway_wait=verdict.wait,
    )


def _withhold_route(url: str) -> GraphRoutingResult:
    """Return a result that removes the graph's public route.

    `reconcile.served.visibility` adds the cause, also if the reconcile fails before this point.
    """
    return GraphRoutingResult(ConditionState("True", WITHHELD_REASON), url=url, keep=PRUNE_PUBLIC)


def _fail_invalid_host(scope: GraphScope, error: naming.InvalidNameError) -> GraphRoutingResult:
    text, remedy = str(error), naming.suggest_fix(error)
    return GraphRoutingResult(
        ConditionState("False", "InvalidHost", text),
        keep=KEEP_ALL,
        findings=(Finding.of(codes.INVALID_HOST, scope.graph.ref, text=text, remedy=remedy),),
        errors=(ReconcileFailure(text, "routes"),),
    )
