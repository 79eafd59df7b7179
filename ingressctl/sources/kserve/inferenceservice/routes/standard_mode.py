"""Select the routes that a Standard-mode service gets now, and judge whether they serve.

`standard_routes` builds each route. Nothing here changes the status: `standard_status` writes it
from the `Selection`.
"""

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.model import HostGroup, Route
from ingressctl.core.provider import Readiness
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.results.outcome import KEEP_ALL, Finding, PrunePolicy
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import ingress_extras, private_hosts, visibility
from ingressctl.sources.kserve.inferenceservice import component_hosts, readiness
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext
from ingressctl.sources.kserve.inferenceservice.routes import (
    compat_ingress,
    in_cluster_routes,
    standard_routes,
    variant_rules,
)

TOP_LEVEL = "InferenceService"
_REQUEUE_SECONDS = 1.0


class Selection(Value, frozen=True):
    """The desired routes, the stored ones that must stay, and the verdict on both."""

    routes: tuple[Route, ...] = ()
    keep: PrunePolicy = PrunePolicy()
    verdict: Readiness = Readiness.accepted()
    """Whether the public routes serve. A service that should have none counts as served."""
    internal: in_cluster_routes.InClusterRoutes = in_cluster_routes.InClusterRoutes()
    is_exposed: bool = True
    has_top_level_route: bool = False
    """Whether the service's own host and path are routed, although the verdict may be open."""
    findings: tuple[Finding, ...] = ()


def select_routes(context: RoutingContext) -> Selection | naming.InvalidNameError:
    """Return the service's routes, or the invalid host or path that prevents building them."""
    try:
        public = _select_public_routes(context)
    except naming.InvalidNameError as error:
        return error
    internal = in_cluster_routes.select(context)
    return replace(
        public,
        routes=(*public.routes, *internal.routes),
        keep=replace(
            public.keep, names=public.keep.names | internal.kept_names, excluded=internal.closing
        ),
        internal=internal,
    )


def _select_public_routes(context: RoutingContext) -> Selection:
    if context.reader.settings.has_only_rollouts:
        return Selection()  # a policy on KServe's route would not cover a second one
    if visibility.is_unexposed(context.service, context.ingress, context.reader):
        return Selection(is_exposed=False)
    if private_hosts.has_private_explainer(context.service.raw, context.reader):
        context = context.omit_components("explainer")
    is_one_object = context.traits.route_api == "Ingress"
    selection = _select_together(context) if is_one_object else _select_per_component(context)
    findings = (*context.tags.findings, *variant_rules.report_unsupported(context))
    return replace(selection, findings=findings)


def _select_together(context: RoutingContext) -> Selection:
    """Return the routes of the single Ingress, once all its backends are ready."""
    components, build = dict(context.service.components), _build_all_routes
    if not context.reader.is_enabled(Switch.INGRESS_COMPONENT_HOSTS):
        build = compat_ingress.build_routes
        if "transformer" in components:
            components.pop("explainer", None)
    if waiting := readiness.find_first_unready(components, context.draft.conditions):
        # A previous provider's objects stay too.
        return Selection(keep=KEEP_ALL, verdict=_describe_wait(waiting, context))
    routes = ingress_extras.add(build(context), context.service, context.ingress)
    verdict = context.reader.providers[context.provider].readiness(routes[0], reads=context.reader)
    if verdict.ready or not context.reader.is_enabled(Switch.READY_REQUIRES_ROUTE):
        return Selection(routes)
    unready = Readiness.unready(verdict.reason, verdict.message, verdict.requeue_after)
    return Selection(routes, verdict=unready)


def _build_all_routes(context: RoutingContext) -> tuple[Route, ...]:
    order = [name for name, _ in context.service.components if name != "predictor"]
    return (
        standard_routes.build_top_level_route(context),
        *(standard_routes.build_component_route(context, name) for name in (*order, "predictor")),
    )


def _select_per_component(context: RoutingContext) -> Selection:
    """Route each ready component, and add the top-level route once all are ready."""
    components, conditions = (
        [name for name, _ in context.service.components],
        context.draft.conditions,
    )
    awaited = _list_awaited_components(context, components)
    unready = [name for name in awaited if not readiness.is_ready(name, conditions)]
    desired = {
        name: standard_routes.build_component_route(context, name)
        for name in components
        if name not in unready
    }
    if not unready:
        desired[TOP_LEVEL] = standard_routes.build_top_level_route(context)
        verdict = _judge(context, desired, unready)
        return Selection(tuple(desired.values()), verdict=verdict, has_top_level_route=True)
    waiting = (_get_route_name(context, name) for name in (*unready, TOP_LEVEL))
    return Selection(
        (*desired.values(), *_build_interim_routes(context)),
        PrunePolicy(names=frozenset((*waiting, *_stored_route_names(context, components)))),
        _judge(context, desired, unready),
    )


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


def _describe_wait(component: str, context: RoutingContext) -> Readiness:
    return readiness.describe_wait(context.draft.conditions, component, "False", context.reader)


def _judge(context: RoutingContext, desired: dict[str, Route], unready: list[str]) -> Readiness:
    """Return the verdict on the first route that does not serve, if there is one."""
    for name in (*(name for name, _ in context.service.components), TOP_LEVEL):
        if name in desired:
            verdict = _ask_gateway(context, name, desired[name])
        elif context.reader.is_enabled(Switch.READY_REQUIRES_ROUTE):
            verdict = _describe_wait(unready[0], context)
        else:
            verdict = _judge_stored_route(context, name)
        if not verdict.ready:
            return replace(verdict, requeue_after=verdict.requeue_after or _REQUEUE_SECONDS)
    return Readiness.accepted()


def _ask_gateway(context: RoutingContext, name: str, route: Route) -> Readiness:
    """Return a route's readiness, with the component's title in front of the message.

    KServe words it so. A message about a Gateway's listeners gets no title.
    """
    verdict = context.check_readiness(route)
    if verdict.ready or verdict.wait is GatewayWait.LISTENER:
        return verdict
    return replace(verdict, message=f"{readiness.TITLE.get(name, name)} {verdict.message}")


def _judge_stored_route(context: RoutingContext, name: str) -> Readiness:
    """Return the readiness of an unready component's stored route.

    KServe counts that route as serving if the gateway has accepted it.
    """
    ref = context.service.ref._replace(name=_get_route_name(context, name))
    kinds = context.reader.providers[context.provider].kinds[:1]
    if all(context.reader.get(Ref(*kind, ref.namespace, ref.name)) is None for kind in kinds):
        title = readiness.TITLE.get(name, name)
        return Readiness.unready(f"{title} Deployment NotReady", f"{title} HTTPRoute not created")
    group = HostGroup((), context.select_standard_gateways(), ())
    return _ask_gateway(context, name, Route(ref=ref, owner=context.service.owner, groups=(group,)))
