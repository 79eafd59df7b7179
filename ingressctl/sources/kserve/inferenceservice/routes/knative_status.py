"""Write IngressReady, url and address of a Knative-mode service, given its selected route."""

from urllib.parse import urlsplit, urlunsplit

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.records import replace
from ingressctl.api.switches import Switch
from ingressctl.core.results.outcome import Finding, ReconcileFailure
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.common import domain_templates
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext, RoutingResult
from ingressctl.sources.kserve.inferenceservice.routes import (
    knative_routes,
)
from ingressctl.sources.kserve.inferenceservice.routes.knative_mode import Selection


def report(selection: Selection) -> RoutingResult:
    """Update the draft, and return the result of the routing phase."""
    context, exposure = selection.context, selection.exposure
    result = RoutingResult(
        selection.routes,
        selection.keep,
        selection.findings,
        alias_provider=selection.alias_provider,
    )
    if selection.wait:
        context.draft.report_unready(selection.wait)
    if selection.path_error:
        return _report_invalid_path(result, selection.path_error, context)
    # KServe publishes as soon as the entry component has a URL.
    is_publishable = not (selection.wait and context.reader.is_enabled(Switch.READY_REQUIRES_ROUTE))
    if exposure is None:
        if is_publishable:
            _publish_component_url(context)
        return result
    if is_publishable and exposure.host:
        _set_urls(context, exposure, _select_internal_host(context))
        context.draft.conditions.set("IngressReady", "True")
    if selection.moves_url:
        _set_urls(context, exposure, _get_published_host(context))
    if selection.verdict.ready:
        return result
    context.draft.report_unready(selection.verdict)
    return replace(result, requeue_after=selection.verdict.requeue_after or 1.0)


def _report_invalid_path(
    result: RoutingResult, text: str, context: RoutingContext
) -> RoutingResult:
    """Report an invalid `pathTemplate` in IngressReady and as a finding, if the switch is on.

    KServe only logs the error.
    """
    if not context.reader.is_enabled(Switch.VALIDATE_PATH_TEMPLATE):
        return result
    context.draft.conditions.set("IngressReady", "False", "PathTemplateInvalid", text)
    finding = Finding.of(
        codes.INVALID_PATH_TEMPLATE,
        context.service.ref,
        text=text,
        difference=Switch.VALIDATE_PATH_TEMPLATE,
    )
    failure = ReconcileFailure(text, "routes", "pathTemplate")
    return replace(result, findings=(finding,), errors=(failure,))


def _select_internal_host(context: RoutingContext) -> str:
    """Return the service's own host if the provider serves it, or else the entry component's."""
    service = context.service
    is_served = context.supports("local-entry")
    name = service.name if is_served else service.object_name(service.entry)
    return domain_templates.format_internal_host(service, name, context.reader)


def _get_published_host(context: RoutingContext) -> str:
    """Return the host in `status.address`, or else the service's in-cluster host.

    A service that waits keeps its address, because a new one may not answer.
    """
    published = get_mapping(context.draft.fields, "address").get("url")
    return urlsplit(str(published or "")).hostname or _select_internal_host(context)


def _set_urls(context: RoutingContext, exposure: knative_routes.Exposure, internal: str) -> None:
    """Set url, and set address to the host `internal`."""
    scheme = context.ingress.urlScheme
    url = f"{scheme}://{exposure.host}"
    if exposure.local and context.reader.is_enabled(Switch.NO_PRIVATE_PATH_ROUTES):
        url = f"http://{internal}"
    elif exposure.path:
        url = f"{scheme}://{context.ingress.ingressDomain}{context.render_path()}"
    if not exposure.path:
        _overwrite_component_scheme(context)
    context.draft.publish(url, f"http://{internal}")


def _publish_component_url(context: RoutingContext) -> None:
    """Handle disableIstioVirtualHost: publish the entry component's URL, with no route."""
    service = context.service
    url = context.draft.get_component_url(service.entry)
    if not url:
        return
    address = domain_templates.format_internal_host(
        service, service.object_name(service.entry), context.reader
    )
    published = urlunsplit(urlsplit(url)._replace(scheme=context.ingress.urlScheme))
    _overwrite_component_scheme(context)
    context.draft.publish(published, f"http://{address}")
    context.draft.conditions.set("IngressReady", "True")


def _overwrite_component_scheme(context: RoutingContext) -> None:
    if not context.reader.is_enabled(Switch.KEEP_COMPONENT_SCHEME):
        context.draft.overwrite_scheme(context.service.entry, context.ingress.urlScheme)
