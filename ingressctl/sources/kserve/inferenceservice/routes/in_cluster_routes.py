"""Build the routes that give in-cluster callers the predictor's canary split."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.kserve import rollouts
from ingressctl.api.records import replace
from ingressctl.core.model import ANY, MESH, ROUTED, GatewayRef, Host, HostGroup, Match, Route, Rule
from ingressctl.core.provider import Readiness
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import domain_templates
from ingressctl.sources.kserve.inferenceservice import readiness, service_ports
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster
from ingressctl.sources.kserve.inferenceservice.alias.local_gateway import LocalGateway, Obstacle
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext
from ingressctl.sources.kserve.inferenceservice.routes import canary_weights, standard_routes
from ingressctl.sources.kserve.inferenceservice.tags import header_rules

_GRPC_SUFFIX = "grpc"


class InClusterRoutes(Value, frozen=True):
    """The desired routes, or the names of the stored objects that stay instead."""

    routes: tuple[Route, ...] = ()
    kept_names: frozenset[str] = frozenset()
    verdict: Readiness = Readiness.accepted()
    """Whether the alias answers, if callers depend on it."""
    alias_provider: str = ""


_NONE = InClusterRoutes()


def select(context: RoutingContext) -> InClusterRoutes:
    """Return the routes of the alias and of the mesh, if the service has them."""
    service, reader = context.service, context.reader
    name, wait = in_cluster.get_route_name(service), context.draft.alias_wait
    kept = frozenset((name,) if wait.keeps_former_route else ())
    if reader.additional_provider:  # the primary pass builds them, perhaps of this provider's kind
        return InClusterRoutes(
            kept_names=frozenset((name,)) if context.draft.is_alias_used else kept
        )
    split = in_cluster.select(service, reader)
    gateway = split.gateway or _find_former_gateway(context)
    if gateway is None and not split.has_mesh_route:
        return _NONE
    mesh = in_cluster.get_mesh_route_name(service, has_alias=gateway is not None)
    if _should_wait_for_predictor(context):
        return InClusterRoutes(kept_names=frozenset((name, mesh, f"{mesh}-{_GRPC_SUFFIX}")))
    meshed = (_build_mesh_route(context, mesh),) if split.has_mesh_route else ()
    if not isinstance(gateway, LocalGateway):
        return InClusterRoutes(meshed, kept_names=frozenset((name,) if gateway else ()))
    route = _build_alias_route(context, gateway)
    is_called = split.gateway is not None and not context.draft.alias_wait.holds_callers
    verdict = _judge(route, gateway, context) if is_called else Readiness.accepted()
    return InClusterRoutes((route, *meshed), kept, verdict, gateway.provider)


def _find_former_gateway(context: RoutingContext) -> LocalGateway | Obstacle | None:
    """Return the gateway of an alias that is no longer given to callers, but may have some.

    An obstacle means that the gateway is unusable, so the stored route stays as it is.
    """
    service, reader = context.service, context.reader
    is_used = context.draft.is_alias_used
    if not (is_used or in_cluster.get_setting(service) == "false"):
        return None
    found, is_stored = (
        in_cluster.find_gateway(service, reader),
        in_cluster.has_alias(service, reader),
    )
    if isinstance(found, Obstacle):
        return found if is_used and is_stored and not found.is_exposure else None
    if in_cluster.check_policies(service, found, reader):
        return found if is_used and is_stored else None
    return found if is_used or is_stored else None


def _should_wait_for_predictor(context: RoutingContext) -> bool:
    """A renamed predictor gets no traffic until it is ready, but weights must always change."""
    return not (
        context.service.knows_canaries
        or context.draft.former
        or readiness.is_ready("predictor", context.draft.conditions)
    )


def _build_mesh_route(context: RoutingContext, name: str) -> Route:
    meshed = replace(context, is_for_mesh=True)
    route = standard_routes.build_route(context, name, tuple(_build_mesh_groups(meshed)))
    return replace(route, regex_paths=False)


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


def _build_alias_route(context: RoutingContext, gateway: LocalGateway) -> Route:
    name = in_cluster.get_route_name(context.service)
    context = replace(context, provider=gateway.provider, forwarding=None)
    hosts = in_cluster.list_alias_hosts(context.service, context.reader)
    rules = _split_rules(standard_routes.build_protocol_rules(context, "predictor"), context)
    wait = context.draft.alias_wait
    names = (gateway.name, *wait.former_gateways)
    entries = tuple(GatewayRef("gateway", item, reach="local") for item in names)
    route = standard_routes.build_route(context, name, (HostGroup(hosts, entries, rules),))
    return replace(route, alias=wait.former_host or gateway.host)


def _split_rules(rules: tuple[Rule, ...], context: RoutingContext) -> tuple[Rule, ...]:
    if context.service.spec.predictor.timeout is None:  # direct calls have no default timeout
        rules = tuple(replace(rule, timeout="", start_timeout="") for rule in rules)
    if context.service.spec.transformer is not None and context.variants.cookie:
        # Its HTTP client keeps cookies, so each of its pods would stick to one variant.
        context = replace(context, variants=replace(context.variants, cookie=""))
    return header_rules.admit_other_steps(canary_weights.apply_weights(rules, context), context)


def _judge(route: Route, gateway: LocalGateway, context: RoutingContext) -> Readiness:
    verdict = context.reader.providers[gateway.provider].readiness(route, reads=context.reader)
    if verdict.ready:
        return verdict
    message = (
        f"the cluster-local gateway has not accepted route {route.ref.name}: {verdict.message}"
    )
    return replace(verdict, message=message, requeue_after=verdict.requeue_after or 1.0)
