"""Decide which route serves a Standard-mode service's path on the host of `pathTemplate`.

Up to 0.21, KServe adds that shared host to the service's own HTTPRoute. Its catch-all rule then
takes the requests for other services, and no prefix is removed. From 0.22 on, and in ingressctl,
the path has a route of its own, `NAME-path`.

A path is served as clients send it, so `/modèles` becomes `/mod%C3%A8les`. KServe 0.22 keeps the
service's own host in `status.url`. `--compat kserve` keeps whichever form a service has stored.
"""

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.refs import Raw, Ref, controller_ref, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.results.outcome import KEEP_ALL, PrunePolicy
from ingressctl.core.status import stored_routes
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext

SUFFIX = "path"


def is_separate(context: RoutingContext) -> bool:
    """Return whether the path has a route of its own.

    Under `--compat kserve`, ingressctl may not know which release it took over from. So it keeps
    the form that is stored, and adds no catch-all to a host that already has path routes.
    """
    reader, settings = context.reader, context.reader.settings
    if reader.is_enabled(Switch.PATH_PREFIX_ROUTING):
        return True
    if Switch.PATH_PREFIX_ROUTING in settings.compat.declined:
        return False
    if not settings.controller.routes.has_providers or context.traits.route_api != "HTTPRoute":
        return False
    service = context.service
    own = get_mapping(reader.get(Ref(*HTTP_ROUTE, service.namespace, service.name)), "spec")
    if context.ingress.ingressDomain in (own.get("hostnames") or ()):
        return False
    if _find_stored(context) or (reader.snapshot.is_live and not settings.kserve_release):
        return True
    return stored_routes.has_matching(HTTP_ROUTE, None, _is_path_route, reader)


def keep_other_routes(context: RoutingContext) -> PrunePolicy:
    """Return KServe's policy. It prunes only a path route, once `pathTemplate` is removed."""
    stored = None if context.ingress.pathTemplate else _find_stored(context)
    if stored is None or not is_separate(context):
        return KEEP_ALL
    names = {ref_of(obj).name for obj in context.reader.owned(context.service.owner)}
    return PrunePolicy(names=frozenset(names - {ref_of(stored).name}))


def _find_stored(context: RoutingContext) -> Raw | None:
    service = context.service
    route = context.reader.get(Ref(*HTTP_ROUTE, service.namespace, f"{service.name}-{SUFFIX}"))
    return route if route and service.owner.controls(route) else None


def _is_path_route(route: Raw) -> bool:
    owner = controller_ref(route)
    if owner is None or owner.group_kind != inferenceservices.KIND:
        return False
    return ref_of(route).name == f"{owner.name}-{SUFFIX}"
