"""Build the routes that give in-cluster callers the predictor's canary split."""

from collections.abc import Iterator

from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.derived_names import CLUSTER_IP_SUFFIX
from ingressctl.api.kserve.inferenceservices import CLUSTER_LOCAL, KNATIVE_VISIBILITY
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core import naming, waits
from ingressctl.core.model import (
    ANY,
    MESH,
    ROUTED,
    GatewayRef,
    Host,
    HostGroup,
    Match,
    PathMatch,
    Redirect,
    Route,
    Rule,
)
from ingressctl.core.provider import Readiness
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.results.alias_probes import GATEWAY_PATH, PENDING, REDIRECT_HOST, AliasProbe
from ingressctl.core.results.outcome import Child, Patch
from ingressctl.core.route_format import parse_service
from ingressctl.core.routing import alias_service
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import domain_templates
from ingressctl.sources.kserve.inferenceservice import readiness, service_ports
from ingressctl.sources.kserve.inferenceservice.alias import alias_moves, in_cluster, stored_alias
from ingressctl.sources.kserve.inferenceservice.alias.in_cluster import InClusterRouting
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext
from ingressctl.sources.kserve.inferenceservice.routes import (
    alias_readiness,
    canary_weights,
    standard_routes,
)
from ingressctl.sources.kserve.inferenceservice.tags import header_rules

_GRPC_SUFFIX = "grpc"
_PROBE_RULE = Rule(
    "probe",
    (),
    (Match(PathMatch("exact", GATEWAY_PATH)),),
    (Redirect(host=REDIRECT_HOST, status=302),),
    pinned=True,
    refusal="The gateway serves this alias.",
)


class InClusterRoutes(Value, frozen=True):
    """The desired routes, and the stored objects that stay or must close instead."""

    routes: tuple[Route, ...] = ()
    kept_names: frozenset[str] = frozenset()
    closing: frozenset[Ref] = frozenset()
    """The objects through which the gateway would bypass a policy, or publish the predictor."""
    verdict: Readiness = Readiness.accepted()
    """Whether the alias answers, if callers depend on it."""
    alias_provider: str = ""
    probe: AliasProbe | None = None
    children: tuple[Child, ...] = ()
    restarts: tuple[Patch, ...] = ()


def select(context: RoutingContext) -> InClusterRoutes:
    """Return the routes of the alias and of the mesh, if the service has them."""
    service, reader = context.service, context.reader
    name, wait = stored_alias.get_ref(service).name, context.draft.alias_wait
    kept = frozenset((name,) if wait.keeps_former_route else ())
    if reader.additional_provider:  # the primary pass builds them, perhaps of this provider's kind
        return InClusterRoutes(kept_names=kept)
    split = in_cluster.select(service, reader)
    mesh = in_cluster.get_mesh_route_name(service, has_alias=split.is_kept)
    is_waiting = _should_wait_for_predictor(context)
    routes = [_build_mesh_route(context, mesh)] if split.has_mesh_route and not is_waiting else []
    if split.has_mesh_route and is_waiting:
        kept |= {mesh, f"{mesh}-{_GRPC_SUFFIX}"}
    gateway = split.routed_gateway
    provider = gateway.provider if gateway else _select_writer(context)
    if not (split.is_kept and provider):
        return InClusterRoutes(tuple(routes), kept)
    if is_waiting and (split.alias_gateway or stored_alias.find(service, reader)):
        return InClusterRoutes(kept_names=kept | {name})
    is_missing = in_cluster.is_named(service, reader) and not stored_alias.find(service, reader)
    if is_missing or wait.holds_callers or wait.holds_target or wait.keeps_former_route:
        reader.requeue_after(waits.DNS_SECONDS)  # so that a simulation takes the next step too
    version = _find_largest_version(context)
    move = _advance(context, split, version)
    route, target = _build_alias_route(context, split, move), parse_service(move.target, "")
    is_direct = alias_service.is_direct(route.ref, target)
    children = tuple(_build_cluster_ip(context, target.name if is_direct else version))
    if children and is_direct:
        route = replace(route, alias=move.target.replace(target.name, children[0].ref.name, 1))
    return InClusterRoutes(
        (route, *routes),
        kept,
        _list_closing(context, split),
        alias_readiness.judge(route, split, context),
        provider,
        alias_readiness.build_probe(split, version, context),
        children,
        move.restarts,
    )


def label_private(route: Route) -> Route:
    """Return an in-cluster route with the label by which policies for public routes skip it."""
    labels = {**dict(route.labels), KNATIVE_VISIBILITY: CLUSTER_LOCAL}
    return replace(route, labels=tuple(sorted(labels.items())))


def _select_writer(context: RoutingContext) -> str:
    """Return a provider that writes the Service of an alias without a route, or ""."""
    names = (context.provider, *sorted(context.reader.providers))
    return next((name for name in names if find_traits(name, context.reader).in_cluster_split), "")


def _list_closing(context: RoutingContext, split: InClusterRouting) -> frozenset[Ref]:
    """Return the objects to change now: first the alias, and then the route that it has left."""
    service, reader, obstacle = context.service, context.reader, split.obstacle
    if obstacle is None or not (obstacle.closes_route or obstacle.is_exposure):
        return frozenset()
    is_open = stored_alias.read_gateway_host(service, reader)
    refs = [stored_alias.get_ref(service)] if is_open else []
    if not context.draft.alias_wait.keeps_former_route:
        refs += map(ref_of, stored_alias.list_routes(service, reader))
    return frozenset(refs)


def _should_wait_for_predictor(context: RoutingContext) -> bool:
    """Return whether the in-cluster routes must wait for the predictor to be ready.

    A renamed predictor gets no traffic until then, but a change of weights must never wait.
    """
    return not (
        context.service.knows_canaries
        or context.draft.former
        or readiness.is_ready("predictor", context.draft.conditions)
    )


def _build_mesh_route(context: RoutingContext, name: str) -> Route:
    meshed = replace(context, is_for_mesh=True)
    route = standard_routes.build_route(context, name, tuple(_build_mesh_groups(meshed)))
    return label_private(replace(route, regex_paths=False))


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
    """Return a rule that lets already routed requests bypass the mesh's split.

    The second hop and a rollout's comparison have chosen their backend, and may have a sidecar.
    """
    if not (context.forwarding or rollouts.read_compare(context.service.raw)):
        return ()
    matches = (Match(headers=(ROUTED,)),)
    return (replace(rule, name="routed", matches=matches, timeout="", start_timeout=""),)


def _find_largest_version(context: RoutingContext) -> str:
    """Return the Service with the largest share. The stable one wins a tie."""
    if stored_alias.is_released(context.service, context.reader):
        return context.get_backend_name("predictor")  # it outlives every canary
    canaries = canary_weights.list_ready_canaries(context)
    shares = {context.service.canary_name(item): item.trafficPercent for item in canaries}
    shares = {context.get_backend_name("predictor"): 100 - sum(shares.values()), **shares}
    return max(shares, key=shares.__getitem__)


def _advance(context: RoutingContext, split: InClusterRouting, version: str) -> alias_moves.Move:
    """Return the alias's next step towards its gateway, or else towards the version."""
    service, reader, wait = context.service, context.reader, context.draft.alias_wait
    current = stored_alias.read_gateway_host(service, reader)
    gateway = current if wait.holds_target else split.alias_gateway and split.alias_gateway.host
    direct = naming.internal_host(version, service.namespace, reader.settings.cluster_domain)
    if wait.now is None:
        return alias_moves.Move(gateway or direct)
    is_failing = split.obstacle is not None and split.obstacle.fails_calls
    is_urgent = not gateway and (is_failing or not current)
    return alias_moves.advance(service, gateway or direct, reader, wait.now, is_urgent=is_urgent)


def _build_cluster_ip(context: RoutingContext, version: str) -> Iterator[Child]:
    """Yield a Service that maps port 80 to a version's pods, if their own one is headless."""
    service, reader = context.service, context.reader
    ref = stored_alias.get_ref(service)._replace(name=f"{service.name}{CLUSTER_IP_SUFFIX}")
    stored, own = reader.get(ref), reader.get(ref._replace(name=version)) or {}
    is_taken = stored is not None and not alias_service.is_own(stored, service.owner)
    if service_ports.find_headless_port(own) is not None and not is_taken:
        metadata = {"name": ref.name, "namespace": ref.namespace}
        body = {
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": {**metadata, "ownerReferences": [service.owner.reference()]},
            "spec": {key: own["spec"].get(key) for key in ("ports", "selector")},
        }
        yield Child(ref, body, "routes")


def _build_alias_route(
    context: RoutingContext, split: InClusterRouting, move: alias_moves.Move
) -> Route:
    """Return the alias's route at the gateway, or else one without hosts, with its records."""
    service, reader, wait = context.service, context.reader, context.draft.alias_wait
    name, gateway = stored_alias.get_ref(service).name, split.routed_gateway
    route = Route(service.ref._replace(name=name), service.owner, ())
    records = {alias_service.MOVED_AT: format_timestamp(move.since)} if move.since else {}
    if gateway:
        context = replace(context, provider=gateway.provider, forwarding=None)
        names = (gateway.name, *wait.former_gateways)
        entries = tuple(GatewayRef("gateway", item, reach="local") for item in names)
        rules = _split_rules(standard_routes.build_protocol_rules(context, "predictor"), context)
        group = HostGroup(
            in_cluster.list_alias_hosts(service, reader), entries, (_PROBE_RULE, *rules)
        )
        route = label_private(standard_routes.build_route(context, name, (group,)))
        if split.is_tested and (split.obstacle or move.target != gateway.host):
            records[alias_service.TESTED_GATEWAY] = gateway.host
    result = split.probe_result if split.obstacle else None
    if split.alias_gateway and not (split.is_confirmed or wait.holds_target):
        result = PENDING
    if result:
        records[alias_service.PROBE_RESULT] = f"{result.verdict}: {result.text}"
    return replace(route, alias=move.target, annotations=(*route.annotations, *records.items()))


def _split_rules(rules: tuple[Rule, ...], context: RoutingContext) -> tuple[Rule, ...]:
    if context.service.spec.predictor.timeout is None:  # direct calls have no default timeout
        rules = tuple(replace(rule, timeout="", start_timeout="") for rule in rules)
    if context.service.spec.transformer is not None and context.variants.cookie:
        # Its HTTP client keeps cookies, so each of its pods would stick to one variant.
        context = replace(context, variants=replace(context.variants, cookie=""))
    return header_rules.admit_other_steps(canary_weights.apply_weights(rules, context), context)
