"""Find the cluster-local gateway through which Standard-mode calls can be split.

KServe's ConfigMap names Istio's local gateway even where Istio is absent, so its settings prove
nothing. The gateway counts only if its objects exist, it is private, and it admits the namespace.
Files may lack those objects, and are then taken at their word.
"""

from collections.abc import Iterator
from functools import partial

from ingressctl.api import dns
from ingressctl.api.formats.mappings import get_list, get_mapping, get_text, list_items
from ingressctl.api.kinds import ENVOY_GATEWAY_GROUP
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, kind_of, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import CONFIG_MAP, GATEWAY, ISTIO_GATEWAY, KNATIVE_SERVICE, SERVICE
from ingressctl.core.missing_objects import namespace_selectors, presence
from ingressctl.core.projections import Bound
from ingressctl.core.provider import get_traits
from ingressctl.core.provider_support.installed import find_traits, suggest_providers
from ingressctl.core.route_format import parse_service
from ingressctl.core.routing import (
    envoy_proxies,
    gateway_services,
    knative_gateways,
    mesh_proxies,
)
from ingressctl.core.routing.service_protocols import list_ports
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import configuration, deployment_modes

PORT = 80
_ISTIO = "istio"
_ENDS_CONNECTIONS = "ingressctl.dev/ends-connections"
_MERGED_LABEL = f"{ENVOY_GATEWAY_GROUP}/owning-gatewayclass"
_PRODUCT_LABELS = {f"app.kubernetes.io/{key}" for key in ("component", "managed-by", "part-of")}
_DEFAULTS = configmaps.KSERVE_DEFAULTS["ingress"]
_CONFIGURE = (
    "set ingress.localGateway and ingress.localGatewayService to a gateway that shares no "
    "listener with a public one and has only a ClusterIP Service"
)


class LocalGateway(Value, frozen=True):
    """A gateway that only pods can reach."""

    name: str
    host: str
    """The DNS name of its Service."""
    provider: str
    """The provider that writes its routes, which may not be that of the public ones."""
    ends_connections: bool = False
    """Whether it limits their age, so that every client follows an alias within DNS_SECONDS."""

    @property
    def service(self) -> Ref:
        """The gateway's Service."""
        return parse_service(self.host, "")


class Obstacle(Value, frozen=True):
    """The reason why calls are not split, and its fix."""

    reason: str
    remedy: str
    is_exposure: bool = False
    """Whether a route at the gateway would be public, so that a stored one must not stay."""
    closes_route: bool = False
    """Whether a route at the gateway may bypass a policy, so that it closes after a delay."""
    fails_calls: bool = False
    """Whether the calls of connections that are open at the gateway fail."""


def find(namespace: str, reader: Reader, mode: str = "Standard") -> LocalGateway | Obstacle:
    """Return the gateway for the routes of a namespace. Raises ConfigError."""
    return reader.derived(("local gateway", namespace, mode), partial(_find, namespace, mode))


def get_target_port(service: Raw) -> object:
    """Return the port of the pods to which port 80 of a Service leads, or None."""
    ports = (port for port in list_ports(service) if port.get("port") == PORT)
    return next((port.get("targetPort") or PORT for port in ports), None)


def is_outside_istio(gateway: LocalGateway, reader: Reader) -> bool:
    """Return whether the gateway's pods are known to be neither Istio's nor in its mesh."""
    selector = get_mapping(reader.get(gateway.service), "spec", "selector")
    is_other = find_traits(gateway.provider, reader).in_cluster_split == "gateway" or any(
        key.startswith(ENVOY_GATEWAY_GROUP) for key in selector
    )
    namespace = mesh_proxies.get_namespace(gateway.service.namespace, reader)
    return is_other and mesh_proxies.get_istio_mode(namespace, {}, {}) == "outside"


def _find(namespace: str, mode: str, reader: Reader) -> LocalGateway | Obstacle:
    ingress = configuration.load_ingress(reader)
    provider = deployment_modes.select_provider(mode, ingress, reader)
    traits = find_traits(provider, reader)
    if not traits.in_cluster_split:
        remedy = suggest_providers(lambda other: bool(get_traits(other).in_cluster_split))
        return Obstacle(f"provider {provider} cannot route in-cluster traffic", remedy)
    host = gateway_services.qualify(ingress.localGatewayService, reader)
    is_built_in = traits.in_cluster_split == "gateway"
    configured = LocalGateway(ingress.localGateway, host, provider, ends_connections=is_built_in)
    if is_built_in:
        return _check_built_in(configured, reader) or configured
    found = _resolve(configured, namespace, reader)
    if isinstance(found, Obstacle):
        others = (_resolve(item, namespace, reader) for item in _list_others(provider, reader))
        usable = (other for other in others if isinstance(other, LocalGateway))
        return next(usable, None) or _assume_charts(configured, reader) or found
    return found


def _list_others(provider: str, reader: Reader) -> Iterator[LocalGateway]:
    """Yield the gateways that the chart has marked, and then Knative's, if their Service exists."""
    for name, host in (*gateway_services.list_marked(reader), *knative_gateways.find(reader).local):
        if host and reader.exists(parse_service(host, "")):
            yield LocalGateway(name, host, provider)


def _check_built_in(gateway: LocalGateway, reader: Reader) -> Obstacle | None:
    """Return what keeps the built-in gateway from serving in-cluster calls, or None.

    KServe's default is Istio's gateway, which is accepted only if the input has no configuration.
    """
    settings, stock = reader.settings, str(_DEFAULTS["localGatewayService"])
    if gateway.host in (stock, dns.move_to_cluster_domain(stock, settings.cluster_domain)):
        if not _has_configuration(reader):
            return None
        return Obstacle(
            "ingress.localGatewayService is KServe's default, which is Istio's gateway",
            f"change ingress.localGatewayService from Istio's {gateway.host} to "
            "the DNS name of the built-in gateway's internal Service",
        )
    if not (gateway.name and gateway.host):
        return Obstacle("the gateway's internal Service is not configured", _CONFIGURE)
    return _check_service(gateway, reader)


def _resolve(gateway: LocalGateway, namespace: str, reader: Reader) -> LocalGateway | Obstacle:
    """Find and check a local gateway's object.

    Return the gateway, or the obstacle. Beside HTTPRoutes, Knative's Istio Gateway serves as well.
    """
    if not gateway.name:
        return Obstacle("no cluster-local gateway is configured", _CONFIGURE)
    home, _, name = gateway.name.rpartition("/")
    kinds = find_traits(gateway.provider, reader).gateway_kinds or (ISTIO_GATEWAY,)
    own, of_istio = (Ref(*kind, home or namespace, name) for kind in (kinds[0], ISTIO_GATEWAY))
    ref = own if reader.exists(own) or _ISTIO not in reader.providers else of_istio
    if (obj := reader.get_manifest(ref)) is None:
        is_istios_name = own != of_istio and gateway.name == _DEFAULTS["localGateway"]
        if is_istios_name and _may_run_knatives(of_istio, reader):
            gateway = replace(gateway, provider=_ISTIO)
        elif (is_istios_name and _has_configuration(reader)) or presence.is_missing(own, reader):
            return _describe_missing(own, reader)
        return _check_exposure(gateway, own, reader) or _check_service(gateway, reader) or gateway
    provider = gateway.provider if ref == own else _ISTIO
    is_limited = annotations_of(obj).get(_ENDS_CONNECTIONS) == "true"
    gateway = replace(gateway, provider=provider, ends_connections=is_limited)
    return (
        _check_exposure(gateway, ref, reader)
        or _check_own_service(gateway, ref, reader)
        or _check_service(gateway, reader)
        or _check_listeners(gateway, obj, namespace, reader)
        or gateway
    )


def _has_configuration(reader: Reader) -> bool:
    """Return whether the input has the ConfigMap. Files lack the one that the chart writes."""
    return reader.exists(Ref(*CONFIG_MAP, reader.settings.config_namespace, configuration.NAME))


def _may_run_knatives(ref: Ref, reader: Reader) -> bool:
    """Return whether Knative's gateway may exist, although files with KServe's settings lack it."""
    is_usual = reader.settings.beside_kserve and _ISTIO in reader.providers
    if not (is_usual and _has_configuration(reader)) or presence.is_missing(ref, reader):
        return False
    return configuration.load(reader).default_mode != "Standard" or reader.has_any(KNATIVE_SERVICE)


def _assume_charts(configured: LocalGateway, reader: Reader) -> LocalGateway | None:
    """Return the Gateway that the chart creates in place of KServe's default, which files lack."""
    home = reader.settings.config_namespace
    is_stock = reader.settings.beside_kserve and configured.name in ("", _DEFAULTS["localGateway"])
    has_gateway_api = GATEWAY in find_traits(configured.provider, reader).gateway_kinds
    if not (is_stock and has_gateway_api) or presence.is_complete(GATEWAY, home, reader):
        return None
    name, host = gateway_services.assume_marked(reader)
    return LocalGateway(name, host, configured.provider, ends_connections=True)


def _describe_missing(ref: Ref, reader: Reader) -> Obstacle:
    """Name the missing object, unless it is KServe's default in a cluster without Knative."""
    watched = reader.settings.watched_namespaces
    is_stock = f"{ref.namespace}/{ref.name}" == _DEFAULTS["localGateway"]
    if is_stock and ref.group_kind == GATEWAY and not reader.has_any(KNATIVE_SERVICE):
        return Obstacle("a cluster-local gateway was not found", _CONFIGURE)
    if watched and ref.namespace not in watched:
        remedy = f"add {ref.namespace} to the controller's namespaces"
        return Obstacle(f"the controller cannot see the cluster-local gateway's {ref}", remedy)
    return Obstacle(f"the cluster-local gateway's {ref} was not found", _CONFIGURE)


def _describe_exposure(cause: str) -> Obstacle:
    return Obstacle(
        f"the cluster-local gateway is public: {cause}",
        _CONFIGURE,
        is_exposure=True,
        fails_calls=True,
    )


def _check_exposure(gateway: LocalGateway, ref: Ref, reader: Reader) -> Obstacle | None:
    ingress = configuration.load_ingress(reader)
    public = (ingress.kserveIngressGateway,) if ref.group_kind == GATEWAY else ingress.gateways
    own = reader.get_manifest(ref)
    for name in (*public, *(ingress.ingressGateways or ())):
        if name == gateway.name:
            return _describe_exposure(f"{ref} also serves public hosts")
        home, _, short = name.rpartition("/")
        other = reader.get_manifest(ref._replace(namespace=home, name=short)) if own else None
        if own and other and _share_listener(gateway, own, other, reader):
            return _describe_exposure(f"{ref} shares its proxies and port with {ref_of(other)}")
    return None


def _share_listener(gateway: LocalGateway, own: Raw, other: Raw, reader: Reader) -> bool:
    """Return whether one listener of one proxy serves both Gateways, so that no host is private."""
    if _list_port_numbers(own).isdisjoint(_list_port_numbers(other)):
        return False
    if kind_of(own) == ISTIO_GATEWAY:
        return _share_pods(own, other)
    addresses = reader.project(ref_of(other), _list_addresses) or set()
    if reader.project(ref_of(own), Bound(_has_any_address, addresses)):
        return True
    exposure = envoy_proxies.read_exposure(own, reader)
    selector = get_mapping(reader.get(gateway.service), "spec", "selector")
    is_merged = _MERGED_LABEL in selector or (exposure is not None and exposure.is_merged)
    classes = {get_text(obj, "spec", "gatewayClassName") for obj in (own, other)}
    return is_merged and len(classes) == 1


def _list_port_numbers(obj: Raw) -> set[str]:
    spec = get_mapping(obj, "spec")
    servers = (get_mapping(item, "port").get("number") for item in list_items(spec, "servers"))
    return set(map(str, (*servers, *(item.get("port") for item in list_items(spec, "listeners")))))


def _has_any_address(obj: Raw, addresses: set[str]) -> bool:
    return not addresses.isdisjoint(_list_addresses(obj))


def _list_addresses(obj: Raw) -> set[str]:
    return {str(item.get("value")) for item in list_items(get_mapping(obj, "status"), "addresses")}


def _check_own_service(gateway: LocalGateway, ref: Ref, reader: Reader) -> Obstacle | None:
    """Check the Service that an implementation of Gateway API creates for a Gateway."""
    own = gateway_services.find(ref, reader) if ref.group_kind == GATEWAY else None
    if own is None:
        return None
    if not own.is_private:
        return _describe_exposure(f"{own.ref} exposes {ref}")
    stored, configured = reader.get(own.ref), reader.get(gateway.service)
    if stored is None or own.ref == gateway.service or _share_pods(stored, configured or {}):
        return None
    host = naming.internal_host(own.ref.name, own.ref.namespace, reader.settings.cluster_domain)
    remedy = f"set ingress.localGatewayService to {host}"
    return Obstacle(f"ingress.localGatewayService does not lead to {ref}", remedy)


def _check_service(gateway: LocalGateway, reader: Reader) -> Obstacle | None:
    """Return the obstacle if a gateway's Service is missing, lacks its port or is public.

    Callers must not be sent to a name that resolves to anything but a private gateway.
    """
    if not gateway.host:
        return Obstacle("ingress.localGatewayService is not set", _CONFIGURE)
    service = reader.get(gateway.service)
    if service is None:
        is_missing = presence.is_missing(gateway.service, reader)
        return _describe_missing(gateway.service, reader) if is_missing else None
    if get_target_port(service) is None:
        return Obstacle(f"{gateway.service} has no port {PORT}", _CONFIGURE)
    exposing = reader.derived(
        ("exposing Services", gateway.service), partial(_list_exposing, gateway.service)
    )
    return _describe_exposure(f"{exposing[0]} exposes its port") if exposing else None


def _list_exposing(ref: Ref, reader: Reader) -> tuple[Ref, ...]:
    """Return the public Services that lead to the same port of the same pods as a Service."""
    return reader.project_all(SERVICE, ref.namespace, Bound(_find_exposure, reader.get(ref)))


def _find_exposure(other: Raw, service: Raw) -> Ref | None:
    """Return the other Service if it is public and exposes the same port of the same pods.

    Public and local hosts often share their pods, and only the port keeps them apart.
    """
    if gateway_services.is_private(other):
        return None
    targets = (item.get("targetPort") or item.get("port") for item in list_ports(other))
    is_same = ref_of(other) == ref_of(service) or _share_pods(service, other)
    return ref_of(other) if is_same and get_target_port(service) in targets else None


def _share_pods(first: Raw, second: Raw) -> bool:
    """Return whether the selectors of two Services or Istio Gateways may match the same pods.

    The labels that all pods of a product have show that only if one selector has no others.
    """
    own, other = (get_mapping(obj, "spec", "selector") for obj in (first, second))
    common = own.keys() & other.keys()
    is_telling = common in (own.keys(), other.keys()) or not common <= _PRODUCT_LABELS
    return bool(common) and is_telling and all(own[key] == other[key] for key in common)


def _check_listeners(
    gateway: LocalGateway, obj: Raw, namespace: str, reader: Reader
) -> Obstacle | None:
    """Return the obstacle if a Gateway has no listener for the namespace's in-cluster hosts.

    It must accept any such host over plain HTTP, at its Service's port.
    """
    ref, spec = ref_of(obj), get_mapping(obj, "spec")
    service = reader.get(gateway.service)
    ports = (PORT, get_target_port(service)) if service else None
    if ref.group_kind == GATEWAY:
        listeners = list_items(spec, "listeners")
        numbers = [item.get("port") for item in listeners if _admits(item, ref, namespace, reader)]
    else:
        if service and spec.get("selector") and not _share_pods(service, obj):
            return Obstacle(f"{gateway.service} does not lead to {ref}", _CONFIGURE)
        servers = (item for item in list_items(spec, "servers") if _binds(item, ref, namespace))
        numbers = [get_mapping(item, "port").get("number") for item in servers]
    if any(ports is None or number in ports for number in numbers):
        return None
    return Obstacle(
        f"{ref} does not admit the in-cluster hosts of namespace {namespace}",
        f"give {ref} an HTTP listener for any host, which admits routes of that namespace",
    )


def _admits(listener: Raw, gateway: Ref, namespace: str, reader: Reader) -> bool:
    if listener.get("protocol") != "HTTP" or listener.get("hostname"):
        return False
    allowed = get_mapping(listener, "allowedRoutes", "namespaces")
    if allowed.get("from") == "Selector":
        return bool(namespace_selectors.match(get_mapping(allowed, "selector"), namespace, reader))
    return allowed.get("from") == "All" or gateway.namespace == namespace


def _binds(server: Raw, gateway: Ref, namespace: str) -> bool:
    is_plain = str(get_mapping(server, "port").get("protocol")).upper() in ("HTTP", "HTTP2", "GRPC")
    any_host = {"*", "*/*", f"{namespace}/*", *(["./*"] if gateway.namespace == namespace else [])}
    redirects = get_mapping(server, "tls").get("httpsRedirect")
    return (
        is_plain and not redirects and any(host in any_host for host in get_list(server, "hosts"))
    )
