"""The routing phase in Knative mode: wait for components, route them, publish URLs."""

from __future__ import annotations

from contextlib import suppress
from urllib.parse import urlsplit, urlunsplit

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Ref
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.model import Route
from ingressctl.core.results.outcome import KEEP_ALL, Finding, ReconcileFailure
from ingressctl.core.source import cluster_local
from ingressctl.core.status import stored_routes
from ingressctl.core.status.conditions import get_status
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import claim_priority, domain_templates, visibility
from ingressctl.sources.kserve.inferenceservice import readiness
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext, RoutingResult
from ingressctl.sources.kserve.inferenceservice.routes import (
    component_hosts,
    knative_routes,
    knative_tags,
    variant_options,
    variant_rules,
)


def reconcile_routes(context: RoutingContext) -> RoutingResult:
    """Return the service's route, and set IngressReady, url and address in the draft."""
    service = context.service
    if context.ingress.disableIstioVirtualHost:
        return _publish_component_url(context)
    waiting, whole = _check_components(context), context
    if waiting and context.reader.is_enabled(Switch.READY_REQUIRES_ROUTE):
        context = context.omit_new_components()
        service = context.service
    try:
        path = knative_routes.render_path(context)
        _check_path(context, path)
    except naming.InvalidNameError as error:
        return _handle_invalid_path(context, str(error))
    host = _select_host(context, whole)
    exposure = knative_routes.Exposure(host, _is_local(whole, host), path)
    _publish(context, exposure, waiting)
    if not host or (waiting and not _must_rebuild(context, exposure)):
        return RoutingResult((knative_routes.build_alias(context),), KEEP_ALL)
    options = variant_options.parse(service, context.reader)
    unsupported = tuple(variant_rules.report_unsupported(options, context)) if options.tags else ()
    route = knative_routes.build_route(context, exposure)
    requeue_after = None if waiting else _check_route(context, route)
    return RoutingResult((route,), findings=unsupported, requeue_after=requeue_after)


def _select_host(context: RoutingContext, whole: RoutingContext) -> str:
    """Return the service's host, or "". Unlike `context`, `whole` has the starting components.

    One edit may add a transformer and make the predictor private. The service then keeps its public
    host, although no component reports one until the transformer is ready.
    """
    service, reader = whole.service, whole.reader
    is_replacing_entry = _is_labeled_private(context) and not _is_labeled_private(whole)
    if is_replacing_entry and claim_priority.has_public_url(service.raw, reader):
        with suppress(naming.InvalidNameError):
            return component_hosts.predict_knative_host(service, reader)
    get_url = context.draft.get_component_url
    return component_hosts.derive_knative_host(context.service, get_url, reader)


def _must_rebuild(context: RoutingContext, exposure: knative_routes.Exposure) -> bool:
    """Return whether an unready service cannot keep its stored route."""
    return _update_visibility(context, exposure) or knative_tags.has_withdrawn_tag(context)


def _check_route(context: RoutingContext, route: Route) -> float | None:
    """If the gateway has not accepted the route, record why and return the requeue delay."""
    verdict = context.check_readiness(route)
    return None if verdict.ready else context.report_unready(verdict, verdict.message)


def _check_components(context: RoutingContext) -> str:
    """Return the first unready component and record it in IngressReady, or return ""."""
    names = [name for name, _ in context.service.components]
    waiting = readiness.find_first_unready(names, context.draft.conditions)
    if waiting:
        conditions = context.draft.conditions
        failed = conditions.status(readiness.READY[waiting]) == "False"
        readiness.mark_route_waiting(
            conditions, waiting, "False" if failed else "Unknown", context.reader
        )
    return waiting


def _update_visibility(context: RoutingContext, exposure: knative_routes.Exposure) -> bool:
    """Update the URL of an unready service, and return whether its route must be rebuilt.

    An unready service keeps its stored route. But earlier revisions keep serving after a failed
    update, so a service that has been routed must still be able to become private, public or
    protected.
    """
    service, reader = context.service, context.reader
    if "address" not in context.draft.fields or not reader.is_enabled(Switch.PRUNE_STALE_ROUTES):
        return False
    if exposure.local and _is_labeled_private(context):  # pruning removes the public hosts
        _set_urls(context, exposure, keeps_address=True)
    served = stored_routes.list_served_hosts(service.raw, reader)
    if not reader.providers[context.provider].kinds and stored_routes.XDS not in served:
        return False  # without a route record, the served hosts are unknown
    internal = {host.name for host in domain_templates.list_internal_hosts(service, reader)}
    hosts: set[str] = set().union(*served.values())
    public = hosts - internal
    if not exposure.local and stored_routes.has_host(service.owner, exposure.host, reader):
        public.add(exposure.host)
    if exposure.local and public:  # otherwise pruning would delete its in-cluster hosts too
        _set_urls(context, exposure, keeps_address=True)
        return True
    is_outdated = not hosts if exposure.local else not public
    if is_outdated and not _has_serving_revisions(context):
        return False
    if is_outdated or exposure.local or exposure.host in public:
        _set_urls(context, exposure, keeps_address=True)
    return is_outdated or (bool(public) and _must_move_to_hop(context))


def _must_move_to_hop(context: RoutingContext) -> bool:
    """A stored route that bypasses the hop of a protected service would be deleted."""
    return context.forwarding is not None and context.forwarding.is_bypassed()


def _has_serving_revisions(context: RoutingContext) -> bool:
    """Return whether Knative routes every component to a ready revision."""
    service = context.service
    names = (service.object_name(component) for component, _ in service.components)
    stored = (context.reader.get(Ref(*KNATIVE_SERVICE, service.namespace, name)) for name in names)
    return all(
        get_status((obj or {}).get("status") or {}, "RoutesReady") == "True" for obj in stored
    )


def _is_local(context: RoutingContext, host: str) -> bool:
    internal = domain_templates.format_internal_host(
        context.service, context.service.name, context.reader
    )
    return _is_labeled_private(context) or host == internal


def _is_labeled_private(context: RoutingContext) -> bool:
    """The entry component's label counts at once, before Knative has reported its new URL."""
    service, reader = context.service, context.reader
    is_labeled = visibility.has_local_label(service, "Knative", reader)
    return is_labeled or cluster_local.is_enforced(service.raw, reader)


def _check_path(context: RoutingContext, path: str) -> None:
    template = context.ingress.pathTemplate
    if not path or not context.reader.is_enabled(Switch.VALIDATE_PATH_TEMPLATE):
        return
    other = naming.render_path(template, name=context.service.name, namespace="another-namespace")
    if other.rstrip("/") == path.rstrip("/"):
        raise naming.InvalidNameError(
            f"pathTemplate {template!r} lacks {{{{ .Namespace }}}}; add it, or services with the "
            "same name in different namespaces would share a path"
        )


def _handle_invalid_path(context: RoutingContext, text: str) -> RoutingResult:
    """Keep the existing route. KServe only logs the error; a switch reports it."""
    alias = (knative_routes.build_alias(context),)
    if not context.reader.is_enabled(Switch.VALIDATE_PATH_TEMPLATE):
        return RoutingResult(alias, KEEP_ALL)
    context.draft.conditions.set("IngressReady", "False", "PathTemplateInvalid", text)
    finding = Finding.of(
        codes.INVALID_PATH_TEMPLATE,
        context.service.ref,
        text=text,
        difference=Switch.VALIDATE_PATH_TEMPLATE,
    )
    return RoutingResult(
        alias, KEEP_ALL, (finding,), (ReconcileFailure(text, "routes", "pathTemplate"),)
    )


def _publish(context: RoutingContext, exposure: knative_routes.Exposure, waiting: str) -> None:
    """Set url, address and IngressReady once the entry component has a URL.

    A compatibility switch delays this until all components are ready.
    """
    if not exposure.host or (waiting and context.reader.is_enabled(Switch.READY_REQUIRES_ROUTE)):
        return
    _set_urls(context, exposure)
    context.draft.conditions.set("IngressReady", "True")


def _select_internal_host(context: RoutingContext) -> str:
    """Return the service's own host if the provider serves it, or else the entry component's."""
    service = context.service
    is_served = context.supports("local-entry")
    name = service.name if is_served else service.object_name(service.entry)
    return domain_templates.format_internal_host(service, name, context.reader)


def _set_urls(
    context: RoutingContext, exposure: knative_routes.Exposure, *, keeps_address: bool = False
) -> None:
    """Set url and address. A service that waits keeps its address, as a new one may not answer."""
    internal = _select_internal_host(context)
    if keeps_address:
        published = get_mapping(context.draft.fields, "address").get("url")
        internal = urlsplit(str(published or "")).hostname or internal
    scheme = context.ingress.urlScheme
    url = f"{scheme}://{exposure.host}"
    if exposure.local and context.reader.is_enabled(Switch.NO_PRIVATE_PATH_ROUTES):
        url = f"http://{internal}"
    elif exposure.path:
        url = f"{scheme}://{context.ingress.ingressDomain}{context.render_path()}"
    if not exposure.path:
        _overwrite_component_scheme(context)
    context.draft.publish(url, f"http://{internal}")


def _publish_component_url(context: RoutingContext) -> RoutingResult:
    """Handle disableIstioVirtualHost: publish the entry component's URL, with no route."""
    waiting = _check_components(context)
    service = context.service
    url = context.draft.get_component_url(service.entry)
    if url and not (waiting and context.reader.is_enabled(Switch.READY_REQUIRES_ROUTE)):
        parts = urlsplit(url)
        address = domain_templates.format_internal_host(
            service, service.object_name(service.entry), context.reader
        )
        published = urlunsplit(parts._replace(scheme=context.ingress.urlScheme))
        _overwrite_component_scheme(context)
        context.draft.publish(published, f"http://{address}")
        context.draft.conditions.set("IngressReady", "True")
    return RoutingResult()


def _overwrite_component_scheme(context: RoutingContext) -> None:
    if not context.reader.is_enabled(Switch.KEEP_COMPONENT_SCHEME):
        context.draft.overwrite_scheme(context.service.entry, context.ingress.urlScheme)
