"""Reduce routes to what a provider claims by its capabilities and traits."""

from ingressctl.api.records import replace
from ingressctl.core import lowering
from ingressctl.core.kinds import SERVICE
from ingressctl.core.model import GatewayRef, HostGroup, Route, Rule, Service
from ingressctl.core.provider import Provider, get_traits
from ingressctl.core.routing import alias_service
from ingressctl.providers.contract.fields import catalog
from ingressctl.providers.contract.fields.specimens import Routes, share_gateways


def restrict(
    provider: Provider, routes: Routes, *, backends: int = 0, mirrors: int | None = None
) -> Routes:
    """Return routes that the provider must translate in full, unless it has a limit of its own."""
    traits = get_traits(provider)
    gateways = {entry for route in routes for group in route.groups for entry in group.entries}
    if traits.has_ingress_classes and len(gateways) > 1:  # a service has one class
        routes = share_gateways(routes)
    if not catalog.is_strict(provider):  # all routes may share one object, as in an Ingress
        routes = (*routes[:1], *(replace(item, labels=(), annotations=()) for item in routes[1:]))
    has_mesh_ports = traits.in_cluster_split == "mesh"
    limits = lowering.Limits(
        provider.name, provider.capabilities, backends, has_mesh_ports, remedy=""
    )
    offered = (drop_unreported_features(provider, route, mirrors) for route in routes)
    return lowering.lower(tuple(_apply_traits(provider, route) for route in offered), limits)[0]


def is_offered(provider: Provider, routes: Routes) -> bool:
    """Return whether the provider must either translate the routes in full or report a loss."""
    limits = lowering.Limits(provider.name, provider.capabilities, remedy="")
    return restrict(provider, routes) == routes or bool(lowering.lower(routes, limits)[1])


def _apply_traits(provider: Provider, route: Route) -> Route:
    traits = get_traits(provider)
    if not traits.route_certificates and traits.route_api != "Ingress":
        route = replace(route, tls=())
    if not traits.enforces_access:
        route = replace(route, access=None)
    serves_alias = "local-entry" in provider.capabilities or alias_service.is_dedicated(route)
    if not serves_alias or SERVICE not in alias_service.list_written_kinds(provider.kinds):
        route = replace(route, alias="")
    groups = [group for group in route.groups if group.entries]
    if not traits.forwards_to_hop:
        groups = [group for group in groups if not _leaves_namespace(group, route.ref.namespace)]
    return route.with_groups(tuple(groups))


def _leaves_namespace(group: HostGroup, namespace: str) -> bool:
    targets = (split.target for rule in group.rules for split in (*rule.splits, *rule.mirrors))
    return any(isinstance(item, Service) and item.namespace != namespace for item in targets)


def drop_unreported_features(provider: Provider, route: Route, mirrors: int | None = None) -> Route:
    """Remove what a provider may lack without a finding, and what `lower` leaves in place."""
    traits = get_traits(provider)

    def strip(rule: Rule) -> Rule:
        kept = rule.mirrors[:mirrors] if "mirror" in provider.capabilities else ()
        rule = replace(rule, mirrors=kept)
        if not traits.has_start_timeout:
            rule = replace(rule, start_timeout="")
        if "split-headers" not in provider.capabilities:
            rule = replace(rule, splits=tuple(replace(split, headers=()) for split in rule.splits))
        if "retries-off" not in provider.capabilities:
            rule = replace(rule, retries=None)
        if "response-headers" not in provider.capabilities:
            splits = (replace(split, response_headers=(), cookie="") for split in rule.splits)
            rule = replace(rule, splits=tuple(splits))
        return rule

    def is_usable(entry: GatewayRef) -> bool:
        if entry.kind == "mesh" and entry.port:
            return traits.in_cluster_split == "mesh"
        return entry.kind != "mesh" or "mesh" in provider.capabilities

    groups = (
        replace(
            group,
            entries=tuple(filter(is_usable, group.entries)),
            rules=tuple(map(strip, group.rules)),
        )
        for group in route.groups
    )
    return route.with_groups(tuple(groups))
