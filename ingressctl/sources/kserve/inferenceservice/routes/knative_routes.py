"""Build an InferenceService's route in Knative mode.

Requests are forwarded to Knative's local gateway with the Host rewritten to the entry component's.
Knative's route for that component then splits traffic between revisions (see
`sources.knative.prediction.traffic`).
"""

from collections.abc import Iterator, Mapping

from ingressctl.api import service_hosts
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import Record, replace
from ingressctl.api.switches import Switch
from ingressctl.core.model import (
    ANY,
    MESH,
    NO_TIMEOUT,
    External,
    GatewayRef,
    Host,
    HostGroup,
    Match,
    PathMatch,
    Retries,
    RewriteHost,
    RewritePath,
    Route,
    Rule,
    WeightedBackend,
)
from ingressctl.core.routing import knative_hosts, service_protocols
from ingressctl.core.status import host_record
from ingressctl.core.status.host_record import Target
from ingressctl.sources.kserve.common import (
    configuration,
    domain_templates,
    gateway_choice,
    gateways,
    metadata,
    previous_hosts,
    private_hosts,
    provider_moves,
    public_access,
)
from ingressctl.sources.kserve.inferenceservice import component_hosts
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster
from ingressctl.sources.kserve.inferenceservice.alias.local_gateway import LocalGateway
from ingressctl.sources.kserve.inferenceservice.reconcile_state import RoutingContext
from ingressctl.sources.kserve.inferenceservice.routes import patterns, route_names
from ingressctl.sources.kserve.inferenceservice.tags import header_rules, knative_rules

GATEWAY_PORT = 80


class Exposure(Record):
    """A service's host ("" if unknown), whether it is cluster-local, and its path."""

    host: str
    local: bool
    path: str


def build_route(context: RoutingContext, exposure: Exposure) -> Route:
    """Return the service's route, covering all its hosts."""
    labels, annotations = metadata.build_route_metadata(
        context.service, context.config, context.labels, context.provider, context.reader
    )
    targets = _select_component_hosts(context, exposure)
    route = Route(
        ref=context.service.ref,
        owner=context.service.owner,
        groups=(*_build_groups(context, exposure), *_build_component_groups(context, targets)),
        labels=labels,
        annotations=(*annotations, *host_record.build_annotations(targets)),
        regex_paths=gateways.allows_regex(context.ingress, context.traits),
        alias=context.ingress.localGatewayService,
    )
    return public_access.configure(
        route, context.service.annotations, context.ingress, context.provider, context.reader
    )


def build_alias(context: RoutingContext) -> Route:
    """Return only the ExternalName alias, which KServe creates regardless of readiness."""
    return Route(
        ref=context.service.ref,
        owner=context.service.owner,
        groups=(),
        alias=context.ingress.localGatewayService,
    )


def build_predictor_alias(context: RoutingContext, gateway: LocalGateway) -> Route:
    """Return the route at which the transformer's calls select a revision by the tag header."""
    service, reader = context.service, context.reader
    context = replace(context, provider=gateway.provider, forwarding=None)
    rules = (
        *_build_grpc_rules(context, "predictor"),
        *_build_rules(context, "predict", "predictor", ANY),
    )
    untagged = [rule for rule in rules if not rule.pinned]
    rules = tuple(
        item for rule in untagged for item in knative_rules.expand_for_alias(rule, context)
    )
    rules = header_rules.admit_other_steps(rules, context)
    entry = GatewayRef("gateway", gateway.name, reach="local")
    labels, annotations = metadata.build_route_metadata(
        service, context.config, context.labels, context.provider, reader
    )
    return Route(
        ref=service.ref._replace(name=in_cluster.get_route_name(service)),
        owner=service.owner,
        groups=(HostGroup(in_cluster.list_alias_hosts(service, reader), (entry,), rules),),
        labels=labels,
        annotations=annotations,
        regex_paths=gateways.allows_regex(context.ingress, context.traits),
        alias=gateway.host,
    )


def _build_groups(context: RoutingContext, exposure: Exposure) -> tuple[HostGroup, ...]:
    rules = _build_host_rules(context)
    public = list_public_gateways(context)
    groups = [
        HostGroup(
            domain_templates.list_internal_hosts(context.service, context.reader),
            _list_local_gateways(context),
            knative_rules.adapt_to_graphs(rules, context),
        )
    ]
    if private_hosts.has_private_explainer(context.service.raw, context.reader):
        context = context.omit_components("explainer")
        rules = _build_host_rules(context)
    own = [] if exposure.local else _build_own_groups(context, exposure.host, public, rules)
    groups += own[:1]
    if exposure.path and (not exposure.local or _has_dead_path_rules(context)):
        path_rules = _build_path_rules(context, exposure.path)
        shared = HostGroup(
            _list_shared_hosts(context), public, path_rules, "path", dead=exposure.local
        )
        groups += _add_forwarded_host(shared, context)
    groups += own[1:]  # KServe lists the additional hosts after the path's
    return tuple(groups)


def _build_own_groups(
    context: RoutingContext, host: str, public: tuple[GatewayRef, ...], rules: tuple[Rule, ...]
) -> list[HostGroup]:
    """Return the group of the service's public host, and then those of its additional hosts."""
    main = HostGroup((Host(host, "exact", "public", "url"),), public, rules)
    groups = list(_add_forwarded_host(main, context))
    service, domains = context.service, context.ingress.additionalIngressDomains or ()
    additional = component_hosts.list_additional_knative_hosts(
        service, host, domains, context.reader
    )
    if extra := (*additional, *_list_inherited_hosts(context, host)):
        groups += _add_forwarded_host(HostGroup(extra, public, rules, "additional"), context)
    return route_names.keep_hosts_in_place(groups, context)


def _select_component_hosts(context: RoutingContext, exposure: Exposure) -> dict[str, Target]:
    """Return the public hosts of components and tags that the route serves in Knative's place."""
    service, reader = context.service, context.reader
    if exposure.local or not context.routed_components:
        return {}
    # The status keeps a public URL until Knative has acted on a new visibility label.
    private = private_hosts.list_private_targets(service.raw, reader)
    return {
        host: Target(component, tag)
        for component in context.routed_components
        for tag, host in component_hosts.iter_knative_hosts(component, context)
        if host != exposure.host and not private_hosts.is_private(Target(component, tag), private)
    }


def _build_component_groups(
    context: RoutingContext, targets: Mapping[str, Target]
) -> Iterator[HostGroup]:
    service = context.service
    for host, (component, tag) in targets.items():
        rules = (
            *_build_grpc_rules(context, component),
            *_build_rules(context, "predict", component, ANY),
        )
        if tag:  # a header must not select another revision than the host does
            local, *_ = knative_hosts.list_local_hosts(
                service.object_name(component), service.namespace, reader=context.reader, tag=tag
            )
            rules = tuple(
                knative_rules.rewrite_host(rule, local) for rule in rules if not rule.pinned
            )
        name = Host(host, origin="tag" if tag else "template")
        suffix = f"{component}-{tag}" if tag else component
        group = HostGroup((name,), list_public_gateways(context), rules, suffix)
        yield from _add_forwarded_host(group, context)


def _add_forwarded_host(group: HostGroup, context: RoutingContext) -> Iterator[HostGroup]:
    """Split the group by host to set X-Forwarded-Host, if that switch is on."""
    if not context.reader.is_enabled(Switch.FORWARD_ORIGINAL_HOST):
        yield group
        return
    for index, host in enumerate(group.hosts):
        rules = group.rules
        if host.kind != "wildcard":
            rules = tuple(patterns.add_forwarded_host(rule, host.name) for rule in rules)
        suffix = f"{group.suffix}-{index}" if index else group.suffix
        yield replace(group, hosts=(host,), rules=rules, suffix=suffix)


def _has_dead_path_rules(context: RoutingContext) -> bool:
    """Return whether to emit unreachable path rules for a cluster-local service.

    KServe writes them for a gateway that the VirtualService is not bound to.
    """
    return context.traits.route_api == "VirtualService" and not context.reader.is_enabled(
        Switch.NO_PRIVATE_PATH_ROUTES
    )


def _list_local_gateways(context: RoutingContext) -> tuple[GatewayRef, ...]:
    local = GatewayRef("gateway", context.ingress.localGateway, reach="local")
    return (
        (local, MESH) if context.reader.settings.controller.has(Feature.MESH_GATEWAY) else (local,)
    )


def list_public_gateways(context: RoutingContext) -> tuple[GatewayRef, ...]:
    """Return the gateways that are chosen for the service, or the configured ones.

    KServe supports only Istio in Knative mode, so the Ingress and Gateway API providers use the
    class or gateway configured for Standard mode.
    """
    if chosen := gateway_choice.select_entries(context.service.raw, "Knative", context.reader):
        return chosen
    if context.traits.route_api == "Ingress":
        return (GatewayRef("class", context.ingress.ingressClassName or ""),)
    if context.traits.route_api == "HTTPRoute" and context.ingress.kserveIngressGateway:
        return (GatewayRef("gateway", context.ingress.kserveIngressGateway),)
    return tuple(GatewayRef("gateway", name) for name in context.ingress.gateways)


def _list_shared_hosts(context: RoutingContext) -> tuple[Host, ...]:
    names = context.ingress.pathTemplateHosts or (context.ingress.ingressDomain,)
    return tuple(
        Host(name, "wildcard" if "*" in name else "exact", "public", "shared") for name in names
    )


def _list_inherited_hosts(context: RoutingContext, host: str) -> tuple[Host, ...]:
    """Return the hosts from KServe's naming that the service must keep serving.

    KServe keeps predictor.name in the service's host, and may drop a `-default` from it.
    """
    kserve = component_hosts.derive_kserve_host(context.service, context.draft.get_component_url)
    if kserve in ("", host):
        return ()
    domains = configuration.list_knative_domains(context.reader)
    extra = context.ingress.additionalIngressDomains or ()
    additional = domain_templates.list_additional_hosts(kserve, domains, extra, context.reader)
    names = (kserve, *(other.name for other in additional))
    return previous_hosts.list_inherited_hosts(names, context.service.raw, context.reader)


def _build_host_rules(context: RoutingContext) -> tuple[Rule, ...]:
    rules = _build_rules(context, "predict", context.service.entry, ANY)
    rules = (*_build_grpc_rules(context, context.service.entry), *rules)
    if context.service.spec.explainer is None:
        return rules
    matches = patterns.build_explain_matches(context.reader)
    if not gateways.allows_regex(context.ingress, context.traits):
        matches = patterns.build_exact_explain_matches(context.service.name, context.reader)
    return (*_build_rules(context, "explain", "explainer", matches), *rules)


def _build_grpc_rules(context: RoutingContext, component: str) -> tuple[Rule, ...]:
    """Send gRPC to the local gateway's HTTP/2 port. The other port keeps WebSockets working."""
    is_moving = provider_moves.list_additional("Knative", context.ingress, context.reader)
    if context.traits.route_api != "HTTPRoute" and not is_moving:
        return ()
    gateway = _select_local_gateway(context, component)
    service = context.reader.get(service_hosts.parse(gateway.host))
    port = service_protocols.find_second_h2_port(service, GATEWAY_PORT)
    if not port:
        return ()
    matches = patterns.build_exact_grpc_matches()
    if gateways.allows_regex(context.ingress, context.traits):
        matches = patterns.build_grpc_matches(context.reader)
    return _build_rules(context, "grpc", component, matches, port=port)


def _build_path_rules(context: RoutingContext, path: str) -> tuple[Rule, ...]:
    prefix_match = (Match(PathMatch("prefix", path)),)
    rules = _build_rules(
        context, "path-predict", context.service.entry, prefix_match, RewritePath("prefix", "/")
    )
    has_explain_rule = context.reader.settings.controller.has(Feature.PATH_EXPLAIN)
    if context.service.spec.explainer is None or not has_explain_rule:
        return rules
    can_rewrite = context.supports("regex-rewrite")
    if not (can_rewrite and gateways.allows_regex(context.ingress, context.traits)):
        return (*_iter_exact_explain_rules(context, path), *rules)
    pattern = patterns.build_path_explain_regex(path, context.reader)
    matches, rewrite = (Match(PathMatch("regex", pattern)),), RewritePath("regex", r"\1", pattern)
    return (*_build_rules(context, "path-explain", "explainer", matches, rewrite), *rules)


def _iter_exact_explain_rules(context: RoutingContext, path: str) -> Iterator[Rule]:
    suffixes = patterns.list_explain_paths(context.service.name, context.reader)
    for number, suffix in enumerate(suffixes):
        name, rewrite = f"path-explain{number or ''}", RewritePath("full", suffix)
        matches = (Match(PathMatch("exact", path.removesuffix("/") + suffix)),)
        yield from _build_rules(context, name, "explainer", matches, rewrite)


def _build_rules(
    context: RoutingContext,
    name: str,
    component: str,
    matches: tuple[Match, ...],
    rewrite: RewritePath | None = None,
    *,
    port: int = GATEWAY_PORT,
) -> tuple[Rule, ...]:
    service, reader = context.service, context.reader
    backend = domain_templates.format_internal_host(service, service.object_name(component), reader)
    target = _select_local_gateway(context, component)
    filters = (
        *((rewrite,) if rewrite else ()),
        RewriteHost(backend),
        *patterns.list_service_headers(service, reader),
    )
    rule = Rule(
        name=name,
        matches=matches,
        splits=(WeightedBackend(target, port, 100, role="gateway"),),
        filters=filters,
        timeout=_select_timeout(context),
        retries=Retries(0) if reader.is_enabled(Switch.DISABLE_DEFAULT_RETRIES) else None,
        reason=f"{component} of {service.namespace}/{service.name} by Knative's local gateway",
    )
    return knative_rules.expand(rule, component, context)


def _select_local_gateway(context: RoutingContext, component: str) -> External:
    namespace, name = context.service.namespace, context.service.object_name(component)
    return provider_moves.select_local_gateway(namespace, name, context.ingress, context.reader)


def _select_timeout(context: RoutingContext) -> str:
    """Return the timeout of the service's route.

    The revision enforces the component's timeout, so an HTTPRoute must disable the gateway's
    default.
    """
    is_allowed = gateways.allows_default_timeout(context.ingress, context.traits)
    return NO_TIMEOUT if context.traits.route_api == "HTTPRoute" and is_allowed else ""


def render_path(context: RoutingContext) -> str:
    """Render pathTemplate without a trailing slash, or "" if unset. Raises InvalidNameError."""
    if not context.ingress.pathTemplate:
        return ""
    return context.render_path().removesuffix("/") or "/"
