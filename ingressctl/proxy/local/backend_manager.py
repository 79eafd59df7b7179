"""Run the local backends of `ingressctl up`: commands, echo servers and InferenceGraph routers."""

from collections.abc import Callable, Mapping

from ingressctl.api.records import Record, replace
from ingressctl.core.model import Service
from ingressctl.core.provider import Provider
from ingressctl.core.routing import alias_service
from ingressctl.core.settings import Settings
from ingressctl.plan.explain import graph_resolver
from ingressctl.plan.explain.graph_resolver import ResolvedGraph
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.routing.proxy_routes import ServedRoutes
from ingressctl.providers.envoy import snapshot
from ingressctl.providers.envoy.options import GatewayOptions
from ingressctl.providers.envoy.upstream.service_discovery import EndpointSliceResolver
from ingressctl.proxy.local import backends, envoy, graph_routers
from ingressctl.proxy.local.backends import Backend, LocalFacts
from ingressctl.proxy.local.command_backends import CommandBackends
from ingressctl.proxy.local.echo_servers import EchoIdentity, EchoServers
from ingressctl.proxy.local.graph_routers import RouterPool, StepResolver

_LOOPBACK = "127.0.0.1"


class LoadedInput(Record):
    """The loaded manifests, with the settings and providers used to reconcile them."""

    manifests: Overlay
    settings: Settings
    providers: Mapping[str, Provider]
    uses_defaults: bool = False
    """Whether the files lack KServe's configuration."""


class BackendManager:
    """Manages local backends. With `stub`, Services without one get an echo server."""

    def __init__(
        self,
        overrides: tuple[Backend, ...],
        *,
        stub: bool,
        warn: Callable[[str], None],
        commands: CommandBackends | None = None,
    ) -> None:
        self._overrides = overrides
        self.stubs = EchoServers() if stub else None
        self.routers = RouterPool(warn)
        self._commands = commands
        self._internal_port = 0

    @property
    def resources(self) -> snapshot.Resources:
        """The xDS resources that the backends need besides those of the routes."""
        return self._commands.resources if self._commands else {}

    def add_internal_listener(self, options: GatewayOptions) -> GatewayOptions:
        """Add the listener through which graphs call aliases. Only this machine can reach it."""
        return replace(options, internal_port=self._internal_port, internal_address=_LOOPBACK)

    def build_facts(self, served: ServedRoutes) -> LocalFacts:
        """Return the addresses of the backends that are currently running."""
        snapshot = EndpointSliceResolver.of(served.snapshot)
        return LocalFacts(snapshot, self._overrides, self.stubs, self.routers, self._commands)

    async def start_backends(
        self, served: ServedRoutes, loaded: LoadedInput, port: int
    ) -> LocalFacts:
        """Start the backends that routes and graphs need, and return their addresses.

        `port` is Envoy's port. Raises OSError if an echo server cannot start, EnvoyError if a
        router cannot, and ConfigError if the scaling settings of a command are invalid.
        """
        domain = loaded.settings.cluster_domain
        desired = graph_resolver.resolve_owners(
            served.routes, served.snapshot, loaded.settings, loaded.providers
        )
        facts = self.build_facts(served)
        if self._commands is not None:
            services = _list_services(served, desired, facts, domain)
            await self._commands.serve(services, served.snapshot, loaded.settings.knative_namespace)
        self.routers.allocate(desired)
        if self.stubs is not None:
            await self.stubs.serve(_list_echo_identities(served, desired, facts, domain))
        aliases = _list_aliases(served)
        if aliases and desired and not self._internal_port:
            self._internal_port = envoy.claim_port(0, _LOOPBACK)
        public = _build_public_host_lookup(served)
        resolver = StepResolver(facts.addresses, public, port, domain, aliases, self._internal_port)
        await self.routers.serve(
            {
                service: replace(
                    graph, spec=graph_resolver.rewrite_urls(graph.spec, resolver.rewrite_url)
                )
                for service, graph in desired.items()
            },
            compat=loaded.settings.compat.text,
        )
        return facts

    def retire_unused(self) -> None:
        """Retire the routers of removed graphs. Call after publishing the new routes."""
        self.routers.retire_unused()

    @property
    def has_graphs(self) -> bool:
        """Whether any route targets an InferenceGraph, which does not accept GET."""
        return self.routers.has_graphs

    async def stop(self) -> None:
        """Stop all echo servers, commands and routers."""
        if self.stubs is not None:
            await self.stubs.stop()
        if self._commands is not None:
            await self._commands.stop()
        await self.routers.stop()


def _list_services(
    served: ServedRoutes, desired: Mapping[Service, ResolvedGraph], facts: LocalFacts, domain: str
) -> list[Service]:
    """Return the Services that routes and graph steps send requests to, unless --backend has them.

    A step's call of a Knative Service or an alias goes through Envoy, so it adds no Service.
    """
    routes = (route for owned in served.routes.values() for route in owned)
    targets = (upstream.target for upstream in snapshot.list_upstreams(routes, facts))
    routed = [target for target in targets if isinstance(target, Service)]
    via_envoy = {*map(graph_resolver.strip_revision, routed), *_list_aliases(served)}
    called = graph_routers.list_called_services(desired.values(), domain)
    services = dict.fromkeys(
        (*routed, *(callee for callee, _ in called if callee not in via_envoy))
    )
    return [
        service
        for service in services
        if not any(backend.matches(service) for backend in facts.backends)
    ]


def _list_echo_identities(
    served: ServedRoutes, desired: Mapping[Service, ResolvedGraph], facts: LocalFacts, domain: str
) -> set[EchoIdentity]:
    """Return the echo servers needed by routes and by graph steps that call a Service.

    A step that calls an InferenceService reachable only through a gateway goes through Envoy, and
    so uses the echo servers behind its routes.
    """
    public, aliases = _build_public_host_lookup(served), _list_aliases(served)
    routes = (route for owned in served.routes.values() for route in owned)
    identities = set(backends.list_echo_identities(snapshot.list_upstreams(routes, facts), facts))
    for service, port in graph_routers.list_called_services(desired.values(), domain):
        if facts.needs_echo_server(service, port) and not (public(service) or service in aliases):
            identities.add(EchoIdentity(service.name, service.namespace, port))
    return identities


def _list_aliases(served: ServedRoutes) -> frozenset[Service]:
    """Return the Services whose calls the internal listener splits between a service's variants."""
    routes = (route for owned in served.routes.values() for route in owned)
    return frozenset(
        Service(*route.ref[2:]) for route in routes if alias_service.is_dedicated(route)
    )


def _build_public_host_lookup(served: ServedRoutes) -> Callable[[Service], str]:
    return lambda service: graph_resolver.find_public_host(service, served.snapshot)
