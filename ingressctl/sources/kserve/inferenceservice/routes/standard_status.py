"""Write IngressReady, url and address of a Standard-mode service, given its selected routes."""

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.provider import Readiness
from ingressctl.core.results.outcome import KEEP_ALL, Finding, ReconcileFailure
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import domain_templates
from ingressctl.sources.kserve.inferenceservice import readiness, service_ports
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext, RoutingResult
from ingressctl.sources.kserve.inferenceservice.routes import standard_routes
from ingressctl.sources.kserve.inferenceservice.routes.standard_mode import Selection


def report(
    selection: Selection | naming.InvalidNameError, context: RoutingContext
) -> RoutingResult:
    """Update the draft, and return the result of the routing phase."""
    if isinstance(selection, naming.InvalidNameError):
        return _fail_invalid_host(context, selection)
    result = RoutingResult(
        selection.routes,
        selection.keep,
        selection.findings,
        alias_provider=selection.internal.alias_provider,
        alias_probe=selection.internal.probe,
        children=selection.internal.children,
        patches=selection.internal.restarts,
    )
    if not selection.verdict.ready:
        if selection.has_top_level_route and (url := _build_path_url(context)):
            context.draft.fields["url"] = url
        return _report_unready(result, selection.verdict, context)
    if errors := _publish(selection, context):
        return replace(result, errors=errors)
    if context.draft.conditions.is_true("IngressReady") and not selection.internal.verdict.ready:
        return _report_unready(result, selection.internal.verdict, context)
    return result


def _report_unready(
    result: RoutingResult, verdict: Readiness, context: RoutingContext
) -> RoutingResult:
    context.draft.report_unready(verdict)
    return replace(result, requeue_after=verdict.requeue_after)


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


def _publish(selection: Selection, context: RoutingContext) -> tuple[ReconcileFailure, ...]:
    """Set url, address and IngressReady, or return an error if the Service is missing."""
    service, reader = context.service, context.reader
    name = context.get_backend_name(service.entry)
    if service.entry == "predictor" and not context.draft.alias_wait.holds_callers:
        name = in_cluster.resolve_service_name(service, "", name, reader)
    backend = reader.get(Ref("", "Service", service.namespace, name))
    is_missing = backend is None and name == context.get_backend_name(service.entry)
    if is_missing and not reader.is_enabled(Switch.VALIDATE_PUBLISHED_HOSTS):
        return (ReconcileFailure(f"failed to get entry point service: {name} not found", "routes"),)
    internal_host = domain_templates.format_internal_host(service, name, reader)
    address = _format_address(internal_host, backend, context)
    if _is_unanswered(context):
        address = str(get_mapping(context.draft.fields, "address").get("url") or "")
    if not address:
        wait = readiness.describe_wait(context.draft.conditions, service.entry, "False", reader)
        context.draft.report_unready(wait)
        return ()
    is_private = not selection.is_exposed and reader.is_enabled(Switch.PRIVATE_STATUS_URL)
    context.draft.publish(address if is_private else _select_url(context, address), address)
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
            standard_routes.render_component_host(context, component)
        return _build_public_url(context)
    except naming.InvalidNameError:
        return address


def _build_public_url(context: RoutingContext) -> str:
    """Return the path-based URL if path routing is in effect, else the host-based URL."""
    if url := _build_path_url(context):
        return url
    service, ingress = context.service, context.ingress
    host = domain_templates.render_host(service, service.name, ingress, context.reader)
    return f"{ingress.urlScheme}://{host}"


def _build_path_url(context: RoutingContext) -> str:
    """Return the URL on the shared host, or "" if the service's own host is published.

    KServe has adopted the path route but not its URL, so only `--compat` itself decides here.
    """
    path = standard_routes.render_path(context)
    if not (path and context.reader.settings.compat.is_enabled(Switch.PATH_PREFIX_ROUTING)):
        return ""
    return f"{context.ingress.urlScheme}://{context.ingress.ingressDomain}{path}"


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
