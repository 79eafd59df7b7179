"""The routing phase: select the provider, build the routes, report them, and check their hosts.

Each mode has one module that selects the routes and changes nothing (`standard_mode`,
`knative_mode`), and one that writes the status from that selection (`standard_status`,
`knative_status`).
"""

from collections.abc import Iterable, Mapping

from ingressctl.api import model_host
from ingressctl.api.kserve.inferenceservices import OPTIONAL_COMPONENTS, InferenceService
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core import passes
from ingressctl.core.results.outcome import (
    KEEP_ALL,
    ReconcileFailure,
)
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.second_hop import hop_usage
from ingressctl.sources.kserve.common import (
    configuration,
    knative_moves,
    provider_moves,
)
from ingressctl.sources.kserve.inferenceservice import stopping, variant_options
from ingressctl.sources.kserve.inferenceservice.reconcile_state import (
    Forwarding,
    RoutingContext,
    RoutingResult,
    StatusDraft,
    TagCallers,
)
from ingressctl.sources.kserve.inferenceservice.routes import (
    knative_mode,
    knative_status,
    path_routes,
    standard_mode,
    standard_status,
)
from ingressctl.sources.kserve.inferenceservice.tags import delivery, graphs, names, transformers


def run_routing_phase(
    service: InferenceService,
    config: configuration.KServeConfig,
    deployment_mode: str,
    labels: Mapping[str, str],
    draft: StatusDraft,
    reader: Reader,
    desired_services: Iterable[Raw] = (),
) -> tuple[RoutingResult, str]:
    """Return the routing result and its provider. Raises ConfigError.

    `desired_services` are treated as if they already existed.
    """
    ingress = configuration.load_ingress(reader)
    provider = provider_moves.select_routed(deployment_mode, ingress, reader)
    if not provider:
        return _fail_routing(f"unsupported deployment mode for ingress: {deployment_mode}")
    if problem := provider_moves.check_routed(deployment_mode, ingress, reader):
        return _fail_routing(problem)
    context = RoutingContext(
        service,
        config,
        ingress,
        provider,
        labels,
        draft,
        reader.over(desired_services),
        tags=names.read(service, deployment_mode, reader),
        variants=variant_options.parse(service, reader),
    )
    if reader.settings.has_only_rollouts:  # KServe's routes could not refuse a tag that gets lost
        context = replace(context, tags=names.NO_TAGS, variants=variant_options.UNSET)
    else:
        context = _attach_extensions(context)
    if service.stopped:
        return stopping.reconcile_routes(context, deployment_mode), provider
    context = replace(context, tag_callers=_read_tag_callers(context, deployment_mode))
    route = _route_standard if deployment_mode == "Standard" else _route_knative
    routing = _check_routes(route(context), context)
    if not reader.is_enabled(Switch.PRUNE_STALE_ROUTES):
        routing = replace(routing, keep=path_routes.keep_other_routes(context))
    return routing, provider


def _route_standard(context: RoutingContext) -> RoutingResult:
    return standard_status.report(standard_mode.select_routes(context), context)


def _route_knative(context: RoutingContext) -> RoutingResult:
    routed = _list_routed_components(context.service, context.reader)
    selection = knative_mode.select_route(replace(context, routed_components=routed))
    return knative_status.report(selection)


def _attach_extensions(context: RoutingContext) -> RoutingContext:
    """Add what the route builders must know of the model host and the second hop."""
    obj, provider, reader = context.service.raw, context.provider, context.reader
    if model_host.lists_models(obj):
        context = replace(context, stream_timeout=model_host.START_TIMEOUT_SECONDS)
    hop = hop_usage.select_declared(obj, provider, reader)
    if hop is None:
        return context
    forwarding = Forwarding(
        is_bypassed=lambda: hop_usage.is_bypassed(context.service.owner, hop, reader),
        check_readiness=lambda route: hop_usage.check_readiness(obj, route, provider, reader),
    )
    return replace(context, forwarding=forwarding)


def _read_tag_callers(context: RoutingContext, mode: str) -> TagCallers:
    service, reader = context.service, context.reader
    gateway = None if mode == "Standard" else transformers.find_knative_gateway(service, reader)
    if not context.tags.components and not context.tags.is_enabled:
        return TagCallers(gateway=gateway)
    foreign_tags = graphs.list_foreign_tags(service, reader)
    if mode == "Standard":
        return TagCallers(
            is_forwarded=transformers.does_deployment_forward(service, reader),
            delivered={
                name: delivery.list_for_component(service, name, context.draft.fields, reader)
                for name in OPTIONAL_COMPONENTS
            },
            foreign_tags=foreign_tags,
        )
    return TagCallers(
        is_forwarded=transformers.is_declared(service),
        does_revision_forward=lambda name: transformers.does_revision_forward(
            name, service, reader
        ),
        foreign_tags=foreign_tags,
        has_public_graph=graphs.has_public_graph(service, reader),
        gateway=gateway,
    )


def _list_routed_components(service: InferenceService, reader: Reader) -> tuple[str, ...]:
    return tuple(
        component
        for component, _ in service.components
        if knative_moves.needs_own_route(service.raw, service.object_name(component), reader)
    )


def _fail_routing(text: str) -> tuple[RoutingResult, str]:
    """Return a routing error that keeps the existing routes."""
    return RoutingResult(keep=KEEP_ALL, errors=(ReconcileFailure(text, "routes"),)), ""


def _check_routes(routing: RoutingResult, context: RoutingContext) -> RoutingResult:
    """Remove the hosts that the service may not have, and report them in the status."""
    routes, found = passes.apply(routing.routes, context.reader)
    if not found:
        return routing
    if removal := passes.explain_removed_hosts(found):
        context.draft.fields.pop("url", None)
        context.draft.conditions.set("IngressReady", "False", *removal)
        context.draft.gateway_wait = None
    return replace(routing, routes=routes, findings=(*routing.findings, *found))
