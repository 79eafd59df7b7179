"""Configuration of one `ingressctl run` process, and the watches it implies."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Protocol, runtime_checkable

import msgspec

from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Kind, Ref
from ingressctl.cluster.cache.informers import BY_NAME, InformerTiming
from ingressctl.cluster.controller.leader_election import LeaseTiming
from ingressctl.cluster.controller.reconcile_loop import ControllerOptions
from ingressctl.cluster.controller.route_publisher import RouteSink
from ingressctl.cluster.webhook.options import WebhookOptions
from ingressctl.core.kinds import (
    COLLECTOR,
    CONFIG_MAP,
    GATEWAY,
    ISTIO_GATEWAY,
    KNATIVE_SERVICE,
    POD,
    SECRET,
    SERVICE,
    Resource,
)
from ingressctl.core.provider import Provider, get_traits
from ingressctl.core.routing import alias_service
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.interface import Reconcile
from ingressctl.reconcile.admission import registration
from ingressctl.reconcile.resources import kinds, rbac
from ingressctl.sources import registry

if TYPE_CHECKING:
    from ingressctl.cluster.webhook.service import AdmissionConfig


class RouteServer(RouteSink, Protocol):
    """A `RouteSink` run by the manager, which reads Services and endpoints from the cache."""

    @property
    def unready(self) -> str:
        """The reason why proxies are not served yet, or "" once they are."""
        ...

    def start(self, snapshot: Snapshot, wake: Callable[[Ref], None]) -> None:
        """Attach the cluster snapshot and the callback that requeues waiting owners."""
        ...

    def set_certificates(self, data: Mapping[str, bytes], host: str) -> None:
        """Switch to the certificates and CAs in `data`; `host` is the TLS server name."""
        ...

    async def serve(self) -> None:
        """Serve proxies once the initial sync is complete and a certificate is available."""
        ...

    def handle_change(self, ref: Ref) -> None:
        """Handle a change to a Service, an EndpointSlice, a Secret or a ConfigMap."""
        ...

    async def stop(self) -> None:
        """Stop serving proxies."""
        ...


@runtime_checkable
class CertificateHolder(Protocol):
    """A route server that also sends certificates to its proxies."""

    def list_certificate_expiries(self) -> Mapping[Ref, float]:
        """Return the expiry of each TLS Secret in use as a Unix time. Any thread may call this."""
        ...


class ManagerConfig(Record):
    """The manager's configuration.

    A port of 0 disables its server. Empty `namespaces` means all namespaces; otherwise
    `cluster_scoped` decides whether cluster-scoped kinds are still watched.
    """

    settings: Settings
    providers: Mapping[str, Provider]
    sources: Mapping[Kind, Reconcile]
    options: ControllerOptions
    namespaces: tuple[str, ...] = ()
    knative: bool = True
    knative_config_maps: tuple[str, ...] = ()
    """If set, only these are watched in Knative's namespace, so a role may be limited to them."""
    cluster_scoped: bool = True
    elect: bool = True
    lease_namespace: str = ""
    identity: str = ""
    health_port: int = 8081
    metrics_port: int = 9090
    resync: float = 0.0
    timing: InformerTiming = msgspec.field(default_factory=InformerTiming)
    lease_timing: LeaseTiming = msgspec.field(default_factory=LeaseTiming)
    request_seconds: float = 30.0
    secret_namespaces: tuple[str, ...] = ()
    """The namespaces whose Secrets are watched for the built-in gateway's certificates."""
    secret_namespaces_config_map: str = ""
    """The ConfigMap in the configuration's namespace that lists further ones."""
    webhook: WebhookOptions | None = None

    @property
    def mutates_pods(self) -> bool:
        """Whether the pod webhook is served. Beside KServe, its webhook completes the pods."""
        return self.webhook is not None and self.settings.manages_workloads


def needs_kserve_config(config: ManagerConfig) -> bool:
    """Return whether start-up waits for KServe's ConfigMap. Knative's kinds work without it."""
    is_needed = any(registry.reads_main_config(kind, config.settings) for kind in config.sources)
    return is_needed and not config.settings.replaces_serving


def resolve_settings(config: ManagerConfig) -> Settings:
    """Return the settings, marking optional kinds as absent if they are not watched.

    Otherwise the controller would not see the objects that it created, and would create them again
    at every start.
    """
    watched = {resource.identity for resource, _, _ in list_watches(config)}
    unwatched = {KNATIVE_SERVICE, COLLECTOR} - watched
    if not config.mutates_pods:  # KServe's sources infer from this that no sidecar is injected
        unwatched.add(POD)
    absent, namespaces = config.settings.absent | unwatched, frozenset(config.namespaces)
    return replace(config.settings, absent=absent, watched_namespaces=namespaces)


def build_options(config: ManagerConfig, namespace: str) -> ControllerOptions:
    """Return the controller's options, with the guard bound to the installation in `namespace`."""
    parts: dict[str, Iterable[str]] = {
        "write": config.settings.write,
        "namespaces": config.namespaces,
        "selector": (
            str((term.key, term.negated, sorted(term.values or ())))
            for term in config.settings.selector.terms
        ),
        "providers": config.providers,
        "controllers": (kind for _, kind in config.sources),
    }
    scope = " ".join(f"{name}={','.join(sorted(values))}" for name, values in parts.items())
    guard = replace(config.options.guard, installation=namespace, scope=scope)
    return replace(config.options, guard=guard)


def list_watches(config: ManagerConfig) -> Iterator[tuple[Resource, str, str]]:
    """Return (resource, namespace, selector) for each watch; "" matches all."""
    features = rbac.select_features(
        providers=config.providers,
        write=config.settings.write,
        knative=config.knative,
        pods=config.mutates_pods,
        ingress_classes=config.settings.ingress_classes or (),
        llm_services=config.settings.has_llm_services,
        second_hop=config.settings.has_second_hop,
    )
    roles = rbac.list_roles(config.providers.values())
    selectors: dict[tuple[Resource, str], tuple[str, ...]] = {}
    for resource, scope in rbac.list_watched(roles, features):
        for namespace in _list_namespaces(resource, scope, config):
            if scope == "everywhere":
                by_label = rbac.list_watch_selectors(resource.identity, features)
                selectors.setdefault((resource, namespace), by_label)
            elif scope == "knative" and resource.identity == CONFIG_MAP:
                by_name = tuple(BY_NAME + name for name in config.knative_config_maps)
                selectors[resource, namespace] = by_name or ("",)
            else:
                selectors[resource, namespace] = ("",)
    secrets = kinds.BY_IDENTITY[SECRET]
    for namespace in () if (secrets, "") in selectors else config.secret_namespaces:
        selectors[secrets, namespace] = ("",)
    return ((*key, selector) for key, several in selectors.items() for selector in several)


def list_shared_namespaces(config: ManagerConfig, own: str) -> frozenset[str]:
    """Return the watched namespaces that all tenants depend on; "" is a cluster-wide watch."""
    settings = config.settings
    services = (
        settings.activator_service,
        settings.gateway_service,
        settings.gateway_internal_service,
    )
    of_services = (service.partition("/")[0] for service in services)
    return frozenset({"", own, settings.config_namespace, settings.knative_namespace, *of_services})


def build_admission_config(
    config: ManagerConfig, options: WebhookOptions, namespace: str
) -> AdmissionConfig:
    """Return the configuration of the enabled sources' webhooks, served from `namespace`.

    Its watches are among the controller's, so they need no further permissions.
    """
    from ingressctl.cluster.webhook.service import AdmissionConfig  # noqa: PLC0415 - it loads cryptography

    sources = [source for kind, source in registry.BY_KIND.items() if kind in config.sources]
    cached = registration.list_cached_resources(sources, config.settings)
    homes = (config.settings.config_namespace, config.settings.knative_namespace)
    config_maps = {(CONFIG_MAP, name) for name in homes}
    # With these, the webhook finds the gateway and the policies that the controller finds.
    policies = (
        kind for item in config.providers.values() for kind in get_traits(item).policy_kinds
    )
    listed = frozenset((*alias_service.POLICY_KINDS, *policies, GATEWAY, ISTIO_GATEWAY, SERVICE))
    return AdmissionConfig(
        options=options,
        settings=replace(config.settings, listed=listed),
        providers=config.providers,
        sources=sources,
        mutates_pods=config.mutates_pods,
        own_namespace=namespace,
        namespaces=config.namespaces,
        shared_namespaces=list_shared_namespaces(config, namespace),
        watches=[
            (resource, scope, selector if selector.startswith(BY_NAME) else "")
            for resource, scope, selector in list_watches(config)
            if resource in cached
            or resource.identity in listed
            or (resource.identity, scope) in config_maps
        ],
        timing=config.timing,
    )


def _list_namespaces(
    resource: Resource, scope: rbac.RoleScope, config: ManagerConfig
) -> tuple[str, ...]:
    if scope == "config":
        return (config.settings.config_namespace,)
    if scope == "knative":
        return (config.settings.knative_namespace,)
    if scope == "activator":
        return _list_unwatched_namespaces(config, config.settings.activator_service)
    if scope == "gateway":
        services = (config.settings.gateway_service, config.settings.gateway_internal_service)
        return _list_unwatched_namespaces(config, *services)
    if not resource.namespaced:
        # A namespaced Role cannot grant access to cluster-scoped kinds.
        return ("",) if config.cluster_scoped or not config.namespaces else ()
    return config.namespaces or ("",)


def _list_unwatched_namespaces(config: ManagerConfig, *services: str) -> tuple[str, ...]:
    """Return the namespaces of NAMESPACE/NAME Services that --namespace leaves out."""
    found = {service.partition("/")[0] for service in services} if config.namespaces else set()
    return tuple(sorted(found.difference(config.namespaces)))
