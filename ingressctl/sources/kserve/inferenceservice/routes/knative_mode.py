"""Select the route that a Knative-mode service gets now, and judge whether it serves.

`knative_routes` builds the route. Nothing here changes the status: `knative_status` writes it from
the `Selection`.
"""

from contextlib import suppress
from typing import NamedTuple

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.model import Route
from ingressctl.core.provider import Readiness
from ingressctl.core.results.outcome import KEEP_ALL, Finding, PrunePolicy
from ingressctl.core.source import cluster_local
from ingressctl.core.status import stored_routes
from ingressctl.core.status.conditions import Status, get_status
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import claim_priority, domain_templates, visibility
from ingressctl.sources.kserve.inferenceservice import component_hosts, readiness
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster, stored_alias
from ingressctl.sources.kserve.inferenceservice.alias.local_gateway import Obstacle
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext
from ingressctl.sources.kserve.inferenceservice.routes import (
    in_cluster_routes,
    knative_routes,
    variant_rules,
)
from ingressctl.sources.kserve.inferenceservice.tags import knative_rules


class Selection(Value, frozen=True):
    """The desired route, whether the stored one must stay, and the verdict."""

    context: RoutingContext
    """The service as it is routed, which may lack the components that are still starting."""
    wait: Readiness | None
    """The verdict on the first unready component, if there is one."""
    routes: tuple[Route, ...] = ()
    keep: PrunePolicy = PrunePolicy()
    exposure: knative_routes.Exposure | None = None
    """The service's addresses. It is None if it has no route, or if `path_error` is set."""
    path_error: str = ""
    verdict: Readiness = Readiness.accepted()
    """Whether the gateway serves the route. It is asked only if no component is awaited."""
    moves_url: bool = False
    """Whether the URL of an unready service changes, because its visibility did."""
    findings: tuple[Finding, ...] = ()
    alias_provider: str = ""


class _VisibilityChange(NamedTuple):
    """The effects of a change of visibility, which apply even while the service is unready."""

    moves_url: bool = False
    rebuilds_route: bool = False


def select_route(context: RoutingContext) -> Selection:
    """Return the service's route, and the alias that its transformer may call.

    The alias does not wait for the components, because it must answer before the transformer does.
    """
    selection, service, reader = _select_own_route(context), context.service, context.reader
    gateway = context.tag_callers.gateway
    if gateway is None or (isinstance(gateway, Obstacle) and gateway.is_exposure):
        return selection
    if isinstance(gateway, Obstacle) or reader.additional_provider:
        if not stored_alias.find(service, reader):
            return selection
        names = selection.keep.names | {in_cluster.get_route_name(service)}
        return replace(selection, keep=replace(selection.keep, names=names))
    alias = in_cluster_routes.label_private(knative_routes.build_predictor_alias(context, gateway))
    return replace(selection, routes=(*selection.routes, alias), alias_provider=gateway.provider)


def _select_own_route(whole: RoutingContext) -> Selection:
    """Build the service's own route, or keep the stored one.

    An unready service keeps its stored route, where that is safe.
    """
    wait = _find_wait(whole)
    if whole.ingress.disableIstioVirtualHost:
        return Selection(whole, wait)
    omits_new = wait and whole.reader.is_enabled(Switch.READY_REQUIRES_ROUTE)
    context = whole.omit_new_components() if omits_new else whole
    try:
        path = knative_routes.render_path(context)
        _check_path(context, path)
    except naming.InvalidNameError as error:
        return _keep_stored_route(Selection(context, wait, path_error=str(error)))
    host = _select_host(context, whole)
    exposure = knative_routes.Exposure(host, _is_local(whole, host), path)
    change = _find_visibility_change(context, exposure) if host and wait else _VisibilityChange()
    selection = Selection(context, wait, exposure=exposure, moves_url=change.moves_url)
    if not host or (wait and not (change.rebuilds_route or _has_outdated_tags(context))):
        return _keep_stored_route(selection)
    route = knative_routes.build_route(context, exposure)
    return replace(
        selection,
        routes=(route,),
        verdict=Readiness.accepted() if wait else context.check_readiness(route),
        findings=tuple(variant_rules.report_unsupported(context))
        if context.tags.is_enabled
        else (),
    )


def _has_outdated_tags(context: RoutingContext) -> bool:
    return knative_rules.has_withdrawn_tag(context) or knative_rules.must_refuse_tags(context)


def _keep_stored_route(selection: Selection) -> Selection:
    """Write only the ExternalName alias, and prune none of the stored routes."""
    return replace(
        selection, routes=(knative_routes.build_alias(selection.context),), keep=KEEP_ALL
    )


def _find_wait(context: RoutingContext) -> Readiness | None:
    conditions = context.draft.conditions
    waiting = readiness.find_first_unready(dict(context.service.components), conditions)
    if not waiting:
        return None
    has_failed = conditions.status(readiness.READY[waiting]) == "False"
    status: Status = "False" if has_failed else "Unknown"
    return readiness.describe_wait(conditions, waiting, status, context.reader)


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


def _find_visibility_change(
    context: RoutingContext, exposure: knative_routes.Exposure
) -> _VisibilityChange:
    """Compare the stored route of an unready service with the visibility that it should have.

    Earlier revisions keep serving after a failed update, so a service that has been routed must
    still be able to become private, public or protected.
    """
    service, reader = context.service, context.reader
    if "address" not in context.draft.fields or not reader.is_enabled(Switch.PRUNE_STALE_ROUTES):
        return _VisibilityChange()
    # Pruning removes the public hosts of such a service, whatever is decided below.
    is_closing = exposure.local and _is_labeled_private(context)
    served = stored_routes.list_served_hosts(service.raw, reader)
    if not reader.providers[context.provider].kinds and stored_routes.XDS not in served:
        return _VisibilityChange(moves_url=is_closing)  # without a record, the hosts are unknown
    internal = {host.name for host in domain_templates.list_internal_hosts(service, reader)}
    hosts: set[str] = set().union(*served.values())
    public = hosts - internal
    if not exposure.local and stored_routes.has_host(service.owner, exposure.host, reader):
        public.add(exposure.host)
    if exposure.local and public:  # otherwise pruning would delete its in-cluster hosts too
        return _VisibilityChange(moves_url=True, rebuilds_route=True)
    is_outdated = not hosts if exposure.local else not public
    if is_outdated and not _has_serving_revisions(context):
        return _VisibilityChange(moves_url=is_closing)
    return _VisibilityChange(
        moves_url=is_outdated or exposure.local or exposure.host in public,
        rebuilds_route=is_outdated or (bool(public) and _must_move_to_hop(context)),
    )


def _must_move_to_hop(context: RoutingContext) -> bool:
    """Return whether a protected service's stored route bypasses the second hop.

    Such a route would be deleted, so it must be rebuilt.
    """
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
    """Return whether a label makes the service private.

    The entry component's label counts at once, before Knative has reported its new URL.
    """
    service, reader = context.service, context.reader
    is_labeled = visibility.has_local_label(service, "Knative", reader)
    return is_labeled or cluster_local.is_enforced(service.raw, reader)


def _check_path(context: RoutingContext, path: str) -> None:
    template = context.ingress.pathTemplate
    if not path or not context.reader.is_enabled(Switch.VALIDATE_PATH_TEMPLATE):
        return
    other = naming.render_path(template, name=context.service.name, namespace="another-namespace")
    if naming.normalize_path(other).rstrip("/") == path.rstrip("/"):
        raise naming.InvalidNameError(
            f"pathTemplate {template!r} lacks {{{{ .Namespace }}}}; add it, or services with the "
            "same name in different namespaces would share a path"
        )
