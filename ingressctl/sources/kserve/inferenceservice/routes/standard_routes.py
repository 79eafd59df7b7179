"""Build an InferenceService's routes in Standard mode.

Each component has a route for its own host, and a top-level route covers the service host. Gateway
API emits one HTTPRoute per route; the Ingress provider combines them into one object.
"""

from collections.abc import Iterator, Sequence

from ingressctl.api.formats.go import durations
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import replace
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.model import (
    ANY,
    Host,
    HostGroup,
    Match,
    PathMatch,
    Retries,
    RewritePath,
    Role,
    Route,
    Rule,
    Service,
    WeightedBackend,
)
from ingressctl.sources.kserve.common import (
    domain_templates,
    gateways,
    metadata,
    models,
    previous_hosts,
    public_access,
)
from ingressctl.sources.kserve.inferenceservice import component_hosts, service_ports
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext
from ingressctl.sources.kserve.inferenceservice.routes import canary_weights, path_routes, patterns
from ingressctl.sources.kserve.inferenceservice.tags import standard_rules
from ingressctl.sources.kserve.inferenceservice.workloads.timeouts.grace_periods import (
    DEFAULT_TIMEOUT,
)

ROLES: dict[str, Role] = {
    "predictor": "stable",
    "transformer": "transformer",
    "explainer": "explainer",
}


def render_component_host(context: RoutingContext, component: str) -> str:
    """Return a component's public host. Raises InvalidNameError."""
    name = _get_template_name(context, component)
    return domain_templates.render_host(context.service, name, context.ingress, context.reader)


def _get_template_name(context: RoutingContext, component: str) -> str:
    return component_hosts.get_template_name(
        context.service, component, context.provider, context.reader
    )


def build_component_route(context: RoutingContext, component: str) -> Route:
    """Return the route for a component's host. Raises InvalidNameError."""
    host = render_component_host(context, component)
    rules = build_protocol_rules(context, component)
    tagged: tuple[HostGroup, ...] = ()
    if component == "predictor":
        variants = [
            (rule, canary_weights.list_variants(rule, context))
            for rule in rules
            if context.tags.hosts
        ]
        tagged = tuple(standard_rules.build_host_groups(variants, context))
        rules = canary_weights.apply_weights(rules, context)
    else:
        rules = tuple(
            item
            for rule in rules
            for item in (*canary_weights.build_component_tag_rules(rule, context), rule)
        )
    stored = (context.service.status.get("components") or {}).get(component) or {}
    names = (Host(host), *_list_inherited_hosts(context, component))
    names = (*names, *_list_former_hosts(context, stored.get("url"), [name.name for name in names]))
    group = HostGroup(names, context.select_standard_gateways(), rules)
    route_name = component_hosts.get_route_name(context.service, component, context.reader)
    return build_route(context, route_name, (group, *tagged))


def _list_inherited_hosts(context: RoutingContext, component: str) -> tuple[Host, ...]:
    """Return the component's host from KServe's naming, if it must keep being served.

    KServe's Ingress includes predictor.name in the component's host.
    """
    service, reader = context.service, context.reader
    if (named := service.object_name(component)) == _get_template_name(context, component):
        return ()
    try:
        host = domain_templates.render_host(service, named, context.ingress, reader)
    except naming.InvalidNameError:
        return ()
    return previous_hosts.list_inherited_hosts((host,), service.raw, reader)


def _list_former_hosts(
    context: RoutingContext, url: str | None, names: Sequence[str]
) -> tuple[Host, ...]:
    return previous_hosts.list_former_hosts(
        url, names, context.service.owner, context.provider, context.reader
    )


def build_top_level_route(context: RoutingContext) -> Route:
    """Return the route for the service host. Raises InvalidNameError."""
    service, ingress, reader = context.service, context.ingress, context.reader
    host = domain_templates.render_host(service, service.name, ingress, reader)
    names = (Host(host), *_list_additional_hosts(context, host))
    taken = [name.name for name in names]
    names = (*names, *_list_former_hosts(context, service.status.get("url"), taken))
    rules = canary_weights.apply_weights(
        (*_build_explain_rules(context), *build_protocol_rules(context, service.entry)), context
    )
    groups = [HostGroup(names, context.select_standard_gateways(), rules)]
    path = render_path(context)
    if path and (not can_use_regex(context) or path_routes.is_separate(context)):
        groups.append(_build_path_group(context, path))
    elif path:
        groups = [_merge_shared_host(context, groups[0], path)]
    return build_route(context, service.name, tuple(groups))


def _build_path_group(context: RoutingContext, path: str) -> HostGroup:
    """Return the rules for the service's path on the shared hosts. Raises PathFault."""
    if path == "/" and not context.reader.settings.controller.routes.has_providers:
        raise naming.PathFault("KServe requires pathTemplate to render a path other than /")
    shared = context.ingress.pathTemplateHosts or (context.ingress.ingressDomain,)
    rules = canary_weights.apply_weights(tuple(_build_path_rules(context, path)), context)
    hosts = tuple(map(_build_shared_host, shared))
    return HostGroup(hosts, context.select_standard_gateways(), rules, path_routes.SUFFIX)


def _merge_shared_host(context: RoutingContext, group: HostGroup, path: str) -> HostGroup:
    """Add the shared host as KServe did up to 0.21, so that all rules apply to both hosts."""
    rules = canary_weights.apply_weights(_build_regex_path_rules(context, path), context)
    shared = _build_shared_host(context.ingress.ingressDomain)
    return replace(group, hosts=(*group.hosts, shared), rules=(*group.rules, *rules))


def _build_shared_host(name: str) -> Host:
    return Host(name, "wildcard" if "*" in name else "exact", "public", "shared")


def build_protocol_rules(context: RoutingContext, component: str) -> tuple[Rule, ...]:
    """Return one rule, or a gRPC rule and a REST rule if the Service has both ports."""
    service = context.service
    available = service_ports.get_ports(
        service.namespace, context.get_backend_name(component), context.reader
    )
    always_port_80 = context.traits.route_api == "Ingress" and not context.reader.is_enabled(
        Switch.SELECT_HTTP_PORT
    )
    has_grpc_rule = context.reader.settings.controller.has(Feature.GRPC_RULE)
    if available.dual and has_grpc_rule and not always_port_80:
        matches = _build_grpc_matches(context)
        return (
            _build_rule(context, f"{component}-grpc", component, matches, available.grpc),
            _build_rule(context, component, component, ANY, available.rest),
        )
    port = available.select_single(existing=context.reader.is_enabled(Switch.SELECT_HTTP_PORT))
    return (_build_rule(context, component, component, ANY, port),)


def _build_explain_rules(context: RoutingContext) -> tuple[Rule, ...]:
    if context.service.spec.explainer is None:
        return ()
    matches = patterns.build_explain_matches(context.reader)
    if not can_use_regex(context):
        matches = patterns.build_exact_explain_matches(context.service.name, context.reader)
    return (_build_rule(context, "explain", "explainer", matches),)


def _build_grpc_matches(context: RoutingContext) -> tuple[Match, ...]:
    if not gateways.allows_regex(context.ingress, context.traits):
        return patterns.build_exact_grpc_matches()
    return patterns.build_grpc_matches(context.reader)


def can_use_regex(context: RoutingContext) -> bool:
    """Return whether the provider and the configuration allow regex path matches."""
    return context.supports("regex-path") and gateways.allows_regex(context.ingress, context.traits)


def _build_path_rules(context: RoutingContext, path: str) -> Iterator[Rule]:
    """Yield rules that match only the service's path prefix and strip it."""
    for number, suffix in enumerate(_list_explain_paths(context)):
        exact = (Match(PathMatch("exact", path.removesuffix("/") + suffix)),)
        rule = _build_rule(context, f"path-explain{number or ''}", "explainer", exact)
        yield replace(rule, filters=(RewritePath("full", suffix), *rule.filters))

    entry, prefix = context.service.entry, (Match(PathMatch("prefix", path)),)
    backend = context.get_backend_name(entry)
    ports = service_ports.get_ports(context.service.namespace, backend, context.reader)
    rule = _build_rule(context, "path", entry, prefix, ports.rest if ports.dual else None)
    yield replace(rule, filters=(RewritePath("prefix", "/"), *rule.filters))


def _list_explain_paths(context: RoutingContext) -> list[str]:
    """Return the exact explain paths of the model that the explainer serves, if there is one.

    KServe reads the model's name from the explainer's arguments. A switch adds the service's name.
    """
    service, reader = context.service, context.reader
    if service.spec.explainer is None:
        return []
    explainer = get_mapping(service.raw, "spec", "explainer")
    container = get_mapping(explainer, "art") or next(iter(list_items(explainer, "containers")), {})
    names = [models.get_name_from_args(container) or service.name]
    if service.name not in names and reader.is_enabled(Switch.MATCH_GRPC_AND_EXPLAIN):
        names.insert(0, service.name)
    return [path for name in names for path in patterns.list_explain_paths(name, reader)]


def _build_regex_path_rules(context: RoutingContext, path: str) -> tuple[Rule, ...]:
    entry = context.service.entry
    prefix_match = (Match(PathMatch("regex", path.removesuffix("/") + "/")),)
    rules = [_build_rule(context, "path", entry, prefix_match, service_ports.COMMON_PORT)]
    if context.service.spec.explainer is not None:
        pattern = patterns.build_path_explain_regex(path, context.reader)
        matches = (Match(PathMatch("regex", pattern)),)
        rules.insert(
            0, _build_rule(context, "path-explain", "explainer", matches, service_ports.COMMON_PORT)
        )
    return tuple(rules)


def _build_rule(
    context: RoutingContext,
    name: str,
    component: str,
    matches: tuple[Match, ...],
    port: int | None = None,
) -> Rule:
    """Build a rule that forwards to a component's Service, by default to its main port."""
    service = context.service
    target = Service(service.namespace, context.get_backend_name(component))
    if port is None:
        ports = service_ports.get_ports(target.namespace, target.name, context.reader)
        port = ports.select_single(existing=context.reader.is_enabled(Switch.SELECT_HTTP_PORT))

    timeout = _resolve_timeout(context, component)
    is_start_only = _limits_only_start(context, component)
    return Rule(
        name=name,
        matches=matches,
        splits=(WeightedBackend(target, port, role=ROLES[component]),),
        filters=patterns.list_service_headers(service, context.reader),
        timeout="" if is_start_only else timeout,
        start_timeout=timeout if is_start_only else "",
        retries=Retries(0) if context.reader.is_enabled(Switch.DISABLE_DEFAULT_RETRIES) else None,
        reason=f"{component} of {service.namespace}/{service.name}",
    )


def _limits_only_start(context: RoutingContext, component: str) -> bool:
    """Return whether a timeout applies only until the response starts.

    Only the explicit timeout of a service without models may cut a streamed response.
    """
    is_default = dict(context.service.components)[component].timeout is None
    is_able = context.traits.has_start_timeout or context.forwarding is not None
    return is_able and (is_default or context.stream_timeout is not None)


def _resolve_timeout(context: RoutingContext, component: str) -> str:
    """Return the component's timeout or the default, or "" if timeouts are disabled.

    The default is omitted for providers without timeout support. With the switch on, admission
    rejects negative values, and one that is already stored means no timeout.
    """
    if context.ingress.disableHTTPRouteTimeout:
        return ""
    seconds = dict(context.service.components)[component].timeout
    if seconds is None:
        is_allowed = gateways.allows_default_timeout(context.ingress, context.traits)
        default = context.stream_timeout or DEFAULT_TIMEOUT
        return f"{default}s" if context.supports("timeout") and is_allowed else ""
    if context.reader.is_enabled(Switch.VALID_ROUTE_TIMEOUTS):
        return durations.format_seconds(max(seconds, 0))
    return f"{seconds}s"


def _list_additional_hosts(context: RoutingContext, host: str) -> tuple[Host, ...]:
    is_ingress = context.traits.route_api == "Ingress"
    if is_ingress and not context.reader.is_enabled(Switch.INGRESS_ADDITIONAL_DOMAINS):
        return ()
    known, extra = (context.ingress.ingressDomain,), context.ingress.additionalIngressDomains
    return domain_templates.list_additional_hosts(host, known, extra, context.reader)


def render_path(context: RoutingContext) -> str:
    """Render pathTemplate without a trailing slash. Raises InvalidNameError.

    Returns "" if it is unset or the provider cannot strip a path prefix, as with Ingress.
    """
    if not (context.ingress.pathTemplate and context.supports("path-rewrite")):
        return ""
    try:
        path = context.render_path()
    except naming.PathFault as error:
        raise naming.PathFault(f"failed to generate URL from pathTemplate: {error}") from None
    return path.rstrip("/") or "/"


def build_route(context: RoutingContext, name: str, groups: tuple[HostGroup, ...]) -> Route:
    """Return a route with the service's owner, metadata, HTTPS and CORS settings."""
    labels, annotations = metadata.build_route_metadata(
        context.service, context.config, context.labels, context.provider, context.reader
    )
    route = Route(
        ref=context.service.ref._replace(name=name),
        owner=context.service.owner,
        groups=groups,
        labels=labels,
        annotations=annotations,
        regex_paths=can_use_regex(context),
    )
    return public_access.configure(
        route, context.service.annotations, context.ingress, context.provider, context.reader
    )
