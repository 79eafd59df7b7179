"""Build the route that gives in-cluster callers the predictor's canary split."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.kserve import rollouts
from ingressctl.api.records import replace
from ingressctl.core import naming
from ingressctl.core.model import ANY, MESH, ROUTED, GatewayRef, Host, HostGroup, Match, Route, Rule
from ingressctl.core.provider import InClusterSplit, Readiness
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import domain_templates
from ingressctl.sources.kserve.inferenceservice import in_cluster, readiness, service_ports
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext
from ingressctl.sources.kserve.inferenceservice.routes import canary_weights, standard_routes

_GRPC_SUFFIX = "grpc"


class InClusterRoutes(Value, frozen=True):
    """The desired route, or the names of the stored objects that stay instead, and the verdict."""

    routes: tuple[Route, ...] = ()
    kept_names: frozenset[str] = frozenset()
    verdict: Readiness = Readiness.accepted()


_NONE = InClusterRoutes()


def select(context: RoutingContext) -> InClusterRoutes:
    """Return the in-cluster route, if the service has one."""
    if context.reader.additional_provider:  # two routes for one Service would conflict in a mesh
        return _NONE
    mechanism = in_cluster.select_mechanism(context.service, context.reader)
    if not mechanism and _should_keep_alias(context):
        mechanism = "gateway"
    if not mechanism:
        return _NONE
    if _should_wait_for_predictor(context):
        name = in_cluster.get_route_name(context.service)
        return InClusterRoutes(kept_names=frozenset((name, f"{name}-{_GRPC_SUFFIX}")))
    route = _build_route(context, mechanism)
    return InClusterRoutes((route,), verdict=_judge(route, context))


def _should_wait_for_predictor(context: RoutingContext) -> bool:
    """A renamed predictor gets no traffic until it is ready, but weights must always change."""
    return not (
        context.service.knows_canaries
        or context.draft.former
        or readiness.is_ready("predictor", context.draft.conditions)
    )


def _build_route(context: RoutingContext, mechanism: InClusterSplit) -> Route:
    name = in_cluster.get_route_name(context.service)
    if mechanism == "mesh":
        route = standard_routes.build_route(context, name, tuple(_build_mesh_groups(context)))
        return replace(route, regex_paths=False)
    route = standard_routes.build_route(context, name, (_build_alias_group(context, name),))
    return replace(route, alias=context.ingress.localGatewayService)


def _build_mesh_groups(context: RoutingContext) -> Iterator[HostGroup]:
    """Yield a group for the REST port and one for the gRPC port. Other ports are not split."""
    service, backend = context.service, context.get_backend_name("predictor")
    host = domain_templates.format_internal_host(service, backend, context.reader)
    ports = service_ports.get_ports(service.namespace, backend, context.reader)
    for rule in standard_routes.build_protocol_rules(context, "predictor"):
        port = rule.splits[0].port
        yield HostGroup(
            (Host(host, reach="local", origin="internal"),),
            (replace(MESH, port=port),),
            (*_exempt_routed(rule, context), *_split_rules((replace(rule, matches=ANY),), context)),
            _GRPC_SUFFIX if ports.dual and port == ports.grpc else "",
        )


def _exempt_routed(rule: Rule, context: RoutingContext) -> tuple[Rule, ...]:
    """The second hop and a rollout's comparison have chosen a backend, and may have a sidecar."""
    if not (context.forwarding or rollouts.read_compare(context.service.raw)):
        return ()
    matches = (Match(headers=(ROUTED,)),)
    return (replace(rule, name="routed", matches=matches, timeout="", start_timeout=""),)


def _build_alias_group(context: RoutingContext, name: str) -> HostGroup:
    full, *short = naming.with_short_forms(
        domain_templates.format_internal_host(context.service, name, context.reader),
        context.reader.settings.cluster_domain,
    )
    hosts = (
        Host(full, "exact", "local", "internal"),
        *(Host(host, "short", "local", "internal") for host in short),
    )
    rules = _split_rules(standard_routes.build_protocol_rules(context, "predictor"), context)
    return HostGroup(
        hosts, (GatewayRef("gateway", context.ingress.localGateway, reach="local"),), rules
    )


def _split_rules(rules: tuple[Rule, ...], context: RoutingContext) -> tuple[Rule, ...]:
    if context.service.spec.predictor.timeout is None:  # direct calls have no default timeout
        rules = tuple(replace(rule, timeout="", start_timeout="") for rule in rules)
    return canary_weights.apply_weights(rules, context)


def _judge(route: Route, context: RoutingContext) -> Readiness:
    verdict = context.reader.providers[context.provider].readiness(route, reads=context.reader)
    if verdict.ready:
        return verdict
    message = f"the service mesh has not accepted route {route.ref.name}: {verdict.message}"
    return replace(verdict, message=message, requeue_after=verdict.requeue_after or 1.0)


def _should_keep_alias(context: RoutingContext) -> bool:
    """Keep an existing alias until the annotation is removed and its callers have moved."""
    service, reader = context.service, context.reader
    if in_cluster.ANNOTATION not in service.annotations and not context.draft.is_alias_used:
        return False
    if context.traits.in_cluster_split != "gateway":
        return False
    alias = reader.get(in_cluster.get_alias_ref(service))
    return alias is not None and not in_cluster.find_obstacle(service, reader)
