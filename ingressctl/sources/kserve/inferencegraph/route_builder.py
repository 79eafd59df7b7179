"""Build the route to a graph's router: in Standard mode, or at chosen gateways.

KServe publishes a URL in Standard mode but creates no route. With the compatibility switch on, the
host from domainTemplate is routed to the router's Service through the same providers and gateways
as an InferenceService, unless the graph is cluster-local.
"""

from ingressctl.api import dns
from ingressctl.api.formats.go import durations
from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.api.refs import Ref
from ingressctl.api.switches import Switch
from ingressctl.core.model import (
    NO_TIMEOUT,
    Host,
    HostGroup,
    Retries,
    RewriteHost,
    Route,
    Rule,
    Service,
    WeightedBackend,
)
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.sources.kserve.common import (
    configuration,
    domain_templates,
    gateway_choice,
    gateways,
    ingress_extras,
    metadata,
    previous_hosts,
    provider_moves,
    public_access,
    visibility,
)
from ingressctl.sources.kserve.inferencegraph import router_pod, standard_workload
from ingressctl.sources.kserve.inferencegraph.scope import GraphScope


def is_private(scope: GraphScope, ingress: IngressConfig) -> bool:
    """Return whether the graph must not be exposed outside the cluster."""
    return visibility.is_unexposed(scope.graph, ingress, scope.reader)


def render_host(scope: GraphScope, ingress: IngressConfig) -> str:
    """Return the public host. Raises InvalidNameError."""
    return domain_templates.render_host(scope.graph, scope.graph.name, ingress, scope.reader)


def format_internal_url(scope: GraphScope) -> str:
    """Return the cluster-local URL, with the pod's port if the Service is headless."""
    port = f":{router_pod.PORT}" if configuration.is_headless(scope.reader) else ""
    host = domain_templates.format_internal_host(scope.graph, scope.graph.name, scope.reader)
    return f"http://{host}{port}"


def list_additional_hosts(
    scope: GraphScope, ingress: IngressConfig, primary_host: str
) -> tuple[Host, ...]:
    """Return the host under each additional ingress domain."""
    known = (ingress.ingressDomain,)
    return domain_templates.list_additional_hosts(
        primary_host, known, ingress.additionalIngressDomains, scope.reader
    )


def get_route_name(scope: GraphScope) -> str:
    """Return the route's name, suffixed so it does not clash with an InferenceService."""
    return dns.cut(f"{scope.graph.name}-graph", dns.SUBDOMAIN_LIMIT)


def build_route(scope: GraphScope, ingress: IngressConfig, provider: str) -> Route:
    """Return the graph's route. Raises InvalidNameError."""
    graph, reader = scope.graph, scope.reader
    primary_host = render_host(scope, ingress)
    names = [Host(primary_host), *list_additional_hosts(scope, ingress, primary_host)]
    taken = [name.name for name in names]
    names += previous_hosts.list_former_hosts(
        graph.status.get("url"), taken, graph.owner, provider, reader
    )
    rule = Rule(
        name="graph",
        splits=(WeightedBackend(Service(graph.namespace, graph.name), standard_workload.PORT),),
        timeout=_resolve_timeout(scope, ingress, provider),
        retries=Retries(0) if reader.is_enabled(Switch.DISABLE_DEFAULT_RETRIES) else None,
        reason=f"router of {graph.namespace}/{graph.name}",
    )
    return _build_public_route(scope, ingress, provider, names, rule)


def build_knative_route(
    scope: GraphScope, ingress: IngressConfig, provider: str, host: str
) -> Route:
    """Return the route from a graph's chosen gateways to its cluster-local Knative Service."""
    graph, reader = scope.graph, scope.reader
    traits = find_traits(provider, reader)
    # The revision enforces the graph's timeout, so an HTTPRoute must lift the gateway's.
    lifts_timeout = traits.route_api == "HTTPRoute" and gateways.allows_default_timeout(
        ingress, traits
    )
    local_gateway = provider_moves.select_local_gateway(
        graph.namespace, graph.name, ingress, reader
    )
    rule = Rule(
        name="graph",
        splits=(WeightedBackend(local_gateway, 80, 100, role="gateway"),),
        filters=(RewriteHost(domain_templates.format_internal_host(graph, graph.name, reader)),),
        timeout=NO_TIMEOUT if lifts_timeout else "",
        retries=Retries(0),
        reason=f"router of {graph.namespace}/{graph.name} by Knative's local gateway",
    )
    return _build_public_route(scope, ingress, provider, [Host(host)], rule)


def _build_public_route(
    scope: GraphScope, ingress: IngressConfig, provider: str, names: list[Host], rule: Rule
) -> Route:
    graph, reader = scope.graph, scope.reader
    traits = find_traits(provider, reader)
    chosen = gateway_choice.select_entries(graph.raw, scope.mode, reader)
    entries = chosen or gateways.select_gateways(ingress, traits)
    labels, annotations = metadata.build_route_metadata(graph, scope.config, {}, provider, reader)
    refusals = scope.tags.build_rules(rule, provider)
    result = Route(
        ref=Ref(graph.ref.group, graph.ref.kind, graph.namespace, get_route_name(scope)),
        owner=graph.owner,
        groups=(HostGroup(tuple(names), entries, (*refusals, rule)),),
        labels=labels,
        annotations=annotations,
        regex_paths=gateways.allows_regex(ingress, traits),
    )
    result = public_access.configure(result, graph.annotations, ingress, provider, reader)
    is_ingress = traits.route_api == "Ingress"
    return ingress_extras.add((result,), graph, ingress)[0] if is_ingress else result


def _resolve_timeout(scope: GraphScope, ingress: IngressConfig, provider: str) -> str:
    """Return the graph's timeout, or the router's default if the provider supports it."""
    if ingress.disableHTTPRouteTimeout:
        return ""
    spec = scope.graph.spec
    seconds = spec.timeout if scope.reader.is_enabled(Switch.GRAPH_REQUEST_DEADLINE) else None
    if seconds is None and spec.routerTimeouts is not None:
        seconds = spec.routerTimeouts.serverWrite
    if seconds is None:
        known = "timeout" in scope.reader.providers[provider].capabilities
        is_allowed = gateways.allows_default_timeout(ingress, find_traits(provider, scope.reader))
        return f"{standard_workload.DEFAULT_TIMEOUT}s" if known and is_allowed else ""
    return durations.format_seconds(max(seconds, 0))
