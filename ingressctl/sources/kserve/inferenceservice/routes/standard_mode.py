"""The routing phase in Standard mode: wait for components, route them, publish URLs."""

from __future__ import annotations

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.model import HostGroup, Route
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.results.outcome import KEEP_ALL, Finding, PrunePolicy, ReconcileFailure
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import domain_templates, ingress_extras, visibility
from ingressctl.sources.kserve.inferenceservice import in_cluster, readiness, service_ports
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext, RoutingResult
from ingressctl.sources.kserve.inferenceservice.routes import (
    compat_ingress,
    component_hosts,
    in_cluster_routes,
    standard_routes,
    tag_hosts,
    variant_options,
    variant_rules,
)

TOP_LEVEL = "InferenceService"


def reconcile_routes(context: RoutingContext) -> RoutingResult:
    """Return the service's routes, and set IngressReady, url and address in the draft."""
    return in_cluster_routes.add_route(_reconcile_gateway_routes(context), context)


def _reconcile_gateway_routes(context: RoutingContext) -> RoutingResult:
    if visibility.is_unexposed(context.service, context.ingress, context.reader):
        # A switch publishes the cluster-local URL.
        private = context.reader.is_enabled(Switch.PRIVATE_STATUS_URL)
        return RoutingResult(errors=_publish(context, private=private))
    try:
        if context.traits.route_api == "Ingress":
            return _add_variant_findings(_reconcile_ingress(context), context)
        return _add_variant_findings(_reconcile_per_component(context), context)
    except naming.InvalidNameError as error:
        return _fail_invalid_host(context, error)


def _add_variant_findings(result: RoutingResult, context: RoutingContext) -> RoutingResult:
    """Report tags without a host, and canary features that the provider lacks."""
    options = variant_options.parse(context.service, context.reader)
    if options is variant_options.UNSET:
        return result
    hosts = tag_hosts.render(context.service, context.ingress, context.reader)
    unsupported = variant_rules.report_unsupported(options, context)
    return replace(result, findings=(*result.findings, *hosts.findings, *unsupported))


def _fail_invalid_host(context: RoutingContext, error: naming.InvalidNameError) -> RoutingResult:
    """Fail on an invalid host or path. A switch also reports it in IngressReady."""
    text = str(error)
    if context.reader.is_enabled(Switch.VALIDATE_PUBLISHED_HOSTS):
        context.draft.conditions.set("IngressReady", "False", "InvalidHost", text)
    code = (
        codes.INVALID_PATH_TEMPLATE if isinstance(error, naming.PathFault) else codes.INVALID_HOST
    )
    return RoutingResult(
        keep=KEEP_ALL,
        findings=(
            Finding.of(code, context.service.ref, text=text, remedy=naming.suggest_fix(error)),
        ),
        errors=(ReconcileFailure(text, "routes"),),
    )


def _reconcile_ingress(context: RoutingContext) -> RoutingResult:
    """Return the routes of the single Ingress, once all its backends are ready."""
    components = dict(context.service.components)
    has_component_hosts = context.reader.is_enabled(Switch.INGRESS_COMPONENT_HOSTS)
    if not has_component_hosts and "transformer" in components:
        components.pop("explainer", None)
    waiting = readiness.find_first_unready(components, context.draft.conditions)
    if waiting:
        readiness.mark_route_waiting(context.draft.conditions, waiting, "False", context.reader)
        return RoutingResult(keep=KEEP_ALL)  # including a previous provider's objects
    routes = (
        _build_all_routes(context) if has_component_hosts else compat_ingress.build_routes(context)
    )
    desired = ingress_extras.add(routes, context.service, context.ingress)
    verdict = context.reader.providers[context.provider].readiness(desired[0], reads=context.reader)
    if context.reader.is_enabled(Switch.READY_REQUIRES_ROUTE) and not verdict.ready:
        context.draft.conditions.set("IngressReady", "False", verdict.reason, verdict.message)
        return RoutingResult(desired, requeue_after=verdict.requeue_after)
    return RoutingResult(desired, errors=_publish(context))


def _build_all_routes(context: RoutingContext) -> tuple[Route, ...]:
    order = [name for name, _ in context.service.components if name != "predictor"]
    return (
        standard_routes.build_top_level_route(context),
        *(standard_routes.build_component_route(context, name) for name in (*order, "predictor")),
    )


def _reconcile_per_component(context: RoutingContext) -> RoutingResult:
    """Route each ready component, and add the top-level route once all are ready."""
    conditions = context.draft.conditions
    desired: dict[str, Route] = {}
    waiting: list[str] = []
    components = [name for name, _ in context.service.components]
    awaited = _list_awaited_components(context, components)
    for name in (*components, TOP_LEVEL):
        own = (name,) if name in awaited else ()
        unready = readiness.find_first_unready(awaited if name == TOP_LEVEL else own, conditions)
        if unready:
            readiness.mark_route_waiting(conditions, unready, "False", context.reader)
            waiting.append(_get_route_name(context, name))
        elif name == TOP_LEVEL:
            desired[name] = standard_routes.build_top_level_route(context)
        else:
            desired[name] = standard_routes.build_component_route(context, name)
    requeue_after = _check_route_readiness(context, components, desired)
    interim = () if TOP_LEVEL in desired else _build_interim_routes(context)
    errors: tuple[ReconcileFailure, ...] = ()
    if requeue_after is None:
        errors = _publish(context)
    elif (
        TOP_LEVEL in desired
        and standard_routes.render_path(context)
        and context.reader.is_enabled(Switch.PATH_PREFIX_ROUTING)
    ):
        context.draft.fields["url"] = _build_public_url(context)
    routes = (*desired.values(), *interim)
    keep = PrunePolicy(
        names=frozenset((*waiting, *_stored_route_names(context, components)) if waiting else ())
    )
    return RoutingResult(routes, keep, errors=errors, requeue_after=requeue_after)


def _build_interim_routes(context: RoutingContext) -> tuple[Route, ...]:
    """Return the top-level route without the new components, if it waits only for those.

    A rollback or a new access policy must not wait for a transformer that may never start.
    """
    served = context.omit_new_components()
    if served is context or not context.reader.is_enabled(Switch.UPDATE_UNREADY_WEIGHTS):
        return ()
    awaited = _list_awaited_components(served, [name for name, _ in served.service.components])
    if readiness.find_first_unready(awaited, context.draft.conditions):
        return ()
    return (standard_routes.build_top_level_route(served),)


def _stored_route_names(context: RoutingContext, components: list[str]) -> list[str]:
    """Return the names of the provider's objects, except those of removed components.

    One route can be several objects, such as one per host, and all of them must stay with it.
    """
    kinds = context.reader.providers[context.provider].kinds
    removed = tuple(
        _get_route_name(context, name) for name in readiness.READY if name not in components
    )
    refs = map(ref_of, context.reader.owned(context.service.owner))
    return [
        ref.name for ref in refs if ref.group_kind in kinds and not ref.name.startswith(removed)
    ]


def _list_awaited_components(context: RoutingContext, components: list[str]) -> list[str]:
    """Return the components whose readiness gates the routes.

    Canary weights must be able to change while a component is down. With canaries and the switch
    on, only components that have never been ready (and so have no URL) are awaited.
    """
    if context.draft.former:  # it serves in place of the predictor
        components = [name for name in components if name != "predictor"]
    if not (
        context.service.knows_canaries and context.reader.is_enabled(Switch.UPDATE_UNREADY_WEIGHTS)
    ):
        return components
    return [name for name in components if not context.draft.get_component_url(name)]


def _get_route_name(context: RoutingContext, name: str) -> str:
    if name == TOP_LEVEL:
        return context.service.name
    return component_hosts.get_route_name(context.service, name, context.reader)


def _check_route_readiness(
    context: RoutingContext, components: list[str], desired: dict[str, Route]
) -> float | None:
    """Record the first unready route in IngressReady and return the requeue delay.

    Returns None if the gateway has accepted all routes.
    """
    for name in (*components, TOP_LEVEL):
        title = readiness.TITLE.get(name, name)
        if name not in desired and (
            context.reader.is_enabled(Switch.READY_REQUIRES_ROUTE)
            or not _is_route_stored(context, name)
        ):
            _report_missing_route(context, title)
            return 1.0
        route = desired.get(name) or _build_retained_route(context, name)
        verdict = context.check_readiness(route)
        if not verdict.ready:
            # KServe puts the route's title first. A message about a Gateway's hosts stands alone.
            is_sentence = verdict.wait is GatewayWait.LISTENER
            message = verdict.message if is_sentence else f"{title} {verdict.message}"
            return context.report_unready(verdict, message)
    return None


def _report_missing_route(context: RoutingContext, title: str) -> None:
    if not context.reader.is_enabled(Switch.READY_REQUIRES_ROUTE):
        reason, message = f"{title} Deployment NotReady", f"{title} HTTPRoute not created"
        context.draft.conditions.set("IngressReady", "False", reason, message)


def _is_route_stored(context: RoutingContext, name: str) -> bool:
    """Return whether the route's object exists. False for providers without objects."""
    kinds = context.reader.providers[context.provider].kinds[:1]
    namespace, own = context.service.namespace, _get_route_name(context, name)
    return any(context.reader.get(Ref(*kind, namespace, own)) is not None for kind in kinds)


def _build_retained_route(context: RoutingContext, name: str) -> Route:
    """Return a placeholder for checking the existing route of an unready component."""
    ref = context.service.ref._replace(name=_get_route_name(context, name))
    group = HostGroup((), context.select_standard_gateways(), ())
    return Route(ref=ref, owner=context.service.owner, groups=(group,))


def _publish(context: RoutingContext, *, private: bool = False) -> tuple[ReconcileFailure, ...]:
    """Set url, address and IngressReady, or return an error if the Service is missing."""
    service, reader = context.service, context.reader
    name = context.get_backend_name(service.entry)
    if service.entry == "predictor":
        name = in_cluster.resolve_service_name(service, name, reader)
    backend = reader.get(Ref("", "Service", service.namespace, name))
    is_missing = backend is None and name == context.get_backend_name(service.entry)
    if is_missing and not reader.is_enabled(Switch.VALIDATE_PUBLISHED_HOSTS):
        return (ReconcileFailure(f"failed to get entry point service: {name} not found", "routes"),)
    internal_host = domain_templates.format_internal_host(service, name, reader)
    address = _format_address(internal_host, backend, context)
    if _is_unanswered(context):
        address = str(get_mapping(context.draft.fields, "address").get("url") or "")
    if not address:
        readiness.mark_route_waiting(context.draft.conditions, service.entry, "False", reader)
        return ()
    context.draft.publish(address if private else _select_url(context, address), address)
    context.draft.conditions.set("IngressReady", "True")
    return ()


def _is_unanswered(context: RoutingContext) -> bool:
    """Return whether the entry component's address must not be published yet."""
    is_serving = context.draft.former and context.service.entry == "predictor"
    is_ready = is_serving or readiness.is_ready(context.service.entry, context.draft.conditions)
    return not is_ready and context.reader.is_enabled(Switch.READY_REQUIRES_ROUTE)


def _select_url(context: RoutingContext, address: str) -> str:
    """Return the public URL.

    If ingress creation is disabled, an invalid host is harmless, so a compatibility switch falls
    back to the cluster-local address.
    """
    if not context.ingress.disableIngressCreation or not context.reader.is_enabled(
        Switch.VALIDATE_PUBLISHED_HOSTS
    ):
        return _build_public_url(context)
    try:
        for component, _ in context.service.components:
            standard_routes.build_component_route(context, component)
        return _build_public_url(context)
    except naming.InvalidNameError:
        return address


def _build_public_url(context: RoutingContext) -> str:
    """Return the path-based URL if path routing is in effect, else the host-based URL."""
    ingress = context.ingress
    path = standard_routes.render_path(context)
    if path and context.reader.is_enabled(Switch.PATH_PREFIX_ROUTING):
        return f"{ingress.urlScheme}://{ingress.ingressDomain}{path}"
    host = domain_templates.render_host(
        context.service, context.service.name, ingress, context.reader
    )
    return f"{ingress.urlScheme}://{host}"


def _format_address(host: str, backend: Raw | None, context: RoutingContext) -> str:
    """Return the in-cluster URL. That of a headless Service needs the pods' port."""
    controller = context.reader.settings.controller
    scheme = "http" if controller.has(Feature.HTTP_ADDRESS) else context.ingress.urlScheme
    port = service_ports.find_headless_port(backend or {})
    if port is None or not controller.has(Feature.HEADLESS_PORT):
        return f"{scheme}://{host}"
    if not controller.has(Feature.HEADLESS_TARGET_PORT):
        port = service_ports.DEFAULT_TARGET_PORT
    return f"{scheme}://{host}:{port}"
