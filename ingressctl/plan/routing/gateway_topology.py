"""Discover which gateways are private and which Service leads to each gateway.

A request routed to a gateway's Service continues at that gateway. The mapping comes from the KServe
and Knative configuration, and from Services that share an Istio Gateway's selector.
"""

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Literal

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.knative import ingresses, keys
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.model_host import lists_models
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, is_alias, labels_of, owner_of, ref_of
from ingressctl.core.kinds import (
    CONFIG_MAP,
    GATEWAY,
    HTTP_PROXY,
    HTTP_ROUTE,
    INFERENCE_SERVICE,
    ISTIO_GATEWAY,
    LLM_INFERENCE_SERVICE,
    SERVICE,
)
from ingressctl.core.model import External, Service, Target
from ingressctl.core.naming import internal_host, is_in_cluster
from ingressctl.core.routing import gateway_services, knative_gateways
from ingressctl.core.routing.gateway_services import GatewayService
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Table
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.plan.checks import knative_services
from ingressctl.providers.contour import config as contour_config
from ingressctl.providers.envoy.knative import gateways as envoy_gateways
from ingressctl.providers.istio.gateways import qualify_name
from ingressctl.providers.istio.knative import config as istio_config
from ingressctl.sources.kserve.common import configuration as config

MESH = "mesh"
_VIA_TYPES = ("gateway", "ingress")

Scheme = Literal["http", "https"]


class GatewayTopology(Record):
    """The gateways of a cluster.

    `private` gateways are only reachable in-cluster. `configured` gateways appear in the
    configuration, with or without routes. `by_host` maps a Service's DNS name to its gateway.
    """

    private: frozenset[str]
    configured: frozenset[str]
    by_host: Mapping[str, str]
    reader: Reader
    knative_local: tuple[tuple[str, str], ...] = ()
    """Knative's local gateways, each with the DNS name of its Service."""
    public: frozenset[str] = frozenset()
    """The gateways at which KServe or Knative is configured to publish hosts."""
    hop_listeners: tuple[str, ...] = ()
    """The second hop's public and local listeners, which clients reach through another gateway."""
    service_ports: Mapping[str, Mapping[int, Scheme]] = {}
    """The listeners of the gateways whose Service is known to have the same ports."""
    shared: frozenset[str] = frozenset()
    """The public gateways that also serve cluster-local hosts. None of them is `private`."""

    @property
    def local(self) -> frozenset[str]:
        """The gateways that serve cluster-local hosts, whether or not they are public too."""
        return self.private | self.shared

    def is_called_inside(self, entry: str, host: str) -> bool:
        """Return whether the intended clients of a host at a gateway are in the cluster."""
        return entry in self.private or self.exposes_local_host(entry, host)

    def exposes_local_host(self, entry: str, host: str) -> bool:
        """Return whether a host is a cluster-local one, at a gateway that has both roles."""
        if entry not in self.shared:
            return False
        domain = self.reader.settings.cluster_domain
        ref = service_hosts.parse_local(host, domain)
        return is_in_cluster(host, domain) or bool(ref and self.reader.exists(ref))

    def ignores_ports(self, entry: str, host: str = "") -> bool:
        """Return whether clients reach a gateway through a Service that may map its ports."""
        has_service = entry != MESH and entry not in self.service_ports
        return has_service and self.is_called_inside(entry, host)

    def is_second_hop(self, entry: str) -> bool:
        """Return whether a gateway is a listener of the second hop, which no client addresses."""
        return entry in self.hop_listeners

    def is_public_hop(self, entry: str) -> bool:
        """Return whether a gateway is the second hop's public listener."""
        return entry in self.hop_listeners[:1]

    def find_gateway(self, target: Target) -> str:
        """Return the gateway that a target points to, or "" for an ordinary backend."""
        name = get_dns_name(target, self.reader)
        if isinstance(target, External) and self.is_second_hop(target.entry):
            return target.entry  # the request stays in Envoy
        if isinstance(target, Service):
            obj = self.reader.get(target.ref) or {}
            if is_alias(obj):
                name = str(obj["spec"].get("externalName") or "").rstrip(".")
                if name in self.by_host and (own := self._find_route_parent(target)):
                    return own
        return self.by_host.get(name) or self._find_behind_placeholder(name)

    def is_istio_beside_kourier(self, target: Target) -> bool:
        """Return whether a target is Istio's local gateway, while Kourier has Knative's routes.

        Both gateways have the same name in route tables.
        """
        reader, host = self.reader, get_dns_name(target, self.reader)
        if host == envoy_gateways.get_local(reader.settings).host:
            return False
        of_istio = knative_gateways.find_for_class(knative_gateways.ISTIO_CLASS, reader).local
        is_istio = any(host == service for _, service in of_istio)
        return (
            is_istio and is_in_use("kourier", reader) and host not in _map_kourier_services(reader)
        )

    def is_addressed(self, entry: str, host: str) -> bool:
        """Return whether clients that call an in-cluster host connect to a gateway."""
        ref = service_hosts.parse_local(host, self.reader.settings.cluster_domain)
        return entry == MESH or bool(ref and self.find_gateway(Service(*ref[2:])) == entry)

    def select_table(self, entry: str, tables: Sequence[Table]) -> Table:
        """Return the table of the provider that would serve a gateway to which no route binds."""
        providers = self.reader.providers
        for table in tables:  # a proxy's table includes Knative's gateways
            if table.provider in providers and not providers[table.provider].kinds:
                return table
        name = self.find_provider(entry)
        return next((table for table in tables if table.provider == name), Table(name, ()))

    def find_provider(self, entry: str) -> str:
        """Return the provider that serves a gateway, by its kind or by Knative's configuration."""
        namespace, slash, name = entry.partition("/")
        if not slash:
            contour = find_contour_classes(self.reader)
            is_contour = entry in dict((*contour.public, *contour.local))
            return "istio" if entry == MESH else "contour" if is_contour else "ingress"
        is_declared = self.reader.exists(Ref(*GATEWAY, namespace, name))
        return "gateway_api" if is_declared or _uses_only("gateway-api", self.reader) else "istio"

    def find_definition(self, entry: str) -> Ref:
        """Return a gateway's object, or the ConfigMap that names it if it is a class of Contour."""
        provider = self.find_provider(entry)
        if provider == "contour":
            return Ref(*CONFIG_MAP, self.reader.settings.knative_namespace, "config-contour")
        namespace, _, name = entry.rpartition("/")
        return Ref(*(GATEWAY if provider == "gateway_api" else ISTIO_GATEWAY), namespace, name)

    def _find_route_parent(self, alias: Service) -> str:
        """Return the local Gateway of an alias's HTTPRoute, whose Service Knative's may share."""
        route = self.reader.get(Ref(*HTTP_ROUTE, alias.namespace, alias.name))
        parents = gateway_services.list_parents(route) if route else ()
        names = (f"{ref.namespace}/{ref.name}" for ref, _ in parents)
        return next((name for name in names if name in self.private), "")

    def _find_behind_placeholder(self, host: str) -> str:
        """Return the local gateway if the host is that of a Knative Service."""
        domain = self.reader.settings.cluster_domain
        ref = service_hosts.parse_local(host, domain)
        if ref is None or not host.endswith(domain) or not self.knative_local:
            return ""
        obj = self.reader.get(ref)
        if obj is not None and keys.ROUTE not in labels_of(obj):
            return ""
        exists = knative_services.is_placeholder(ref, self.reader.snapshot)
        return self.knative_local[0][0] if exists else ""


@dataclass
class _Discovery:
    """The local gateways found so far, and the gateway behind each Service's DNS name."""

    local: set[str]
    by_host: dict[str, str]

    def map_services(self, gateways: Iterable[tuple[str, str]]) -> None:
        """Record the Service of each gateway that has one, replacing earlier entries."""
        self.by_host |= {service: name for name, service in gateways if service}

    def add_kserve_gateway(
        self,
        ingress: configmaps.IngressConfig,
        knative: knative_gateways.KnativeGateways,
        reader: Reader,
    ) -> None:
        """Add KServe's `localGateway`, and the Services that its settings name."""
        if not ingress.localGateway:
            return
        name = _normalize(ingress.localGateway)
        self.local.add(name)
        is_qualified = "/" in name
        if not is_qualified:  # Istio looks for it in the namespace of each route
            services = reader.list(INFERENCE_SERVICE)
            self.local.update(f"{ref_of(obj).namespace}/{name}" for obj in services)
        own = gateway_services.qualify(ingress.localGatewayService, reader)
        if own and (is_qualified or own not in self.by_host):
            self.by_host[own] = name
        # Knative's Service differs where KServe has a local gateway of its own.
        if of_knative := ingress.knativeLocalGatewayService:
            self.by_host.setdefault(of_knative, knative.local[0][0] if knative.local else name)

    def add_marked_gateways(self, reader: Reader) -> None:
        """Add the Gateways that are marked as local, with their Services."""
        marked = {service: name for name, service in gateway_services.list_marked(reader)}
        name, host = gateway_services.assume_marked(reader)
        if any(get_text(obj, "spec", "externalName") == host for obj in reader.list(SERVICE)):
            marked.setdefault(host, name)
        self.local.update(marked.values())
        self.by_host |= marked

    def add_envoy_gateways(self, hop: envoy_hop.EnvoyHop | None, reader: Reader) -> None:
        """Add the built-in gateway's listeners for KIngresses and for the second hop."""
        if reader.has_any(ingresses.KIND):
            envoy = envoy_gateways.get_local(reader.settings)
            self.local.add(envoy.entry.name)
            self.by_host.setdefault(envoy.host, envoy.entry.name)
        if hop:
            self.local.add(hop.local_entry.name)
            for ref, entry in zip(hop.services, (hop.public_entry, hop.local_entry), strict=True):
                self.by_host[get_dns_name(Service(ref.namespace, ref.name), reader)] = entry.name

    def add_llm_gateways(
        self, gateways: Mapping[str, GatewayService], configured: Container[str], reader: Reader
    ) -> None:
        """Add the Gateways of LLMInferenceServices. A `configured` one keeps its role."""
        for name, service in gateways.items():
            self.by_host.setdefault(get_dns_name(Service(*service.ref[2:]), reader), name)
            if service.is_private and name not in configured:
                self.local.add(name)


def discover(reader: Reader) -> GatewayTopology:
    """Discover the gateways in the snapshot."""
    knative, contour = knative_gateways.find_in_use(reader), find_contour_classes(reader)
    istio_public, istio_local = _list_istio_gateways(reader)
    ingress, hop = config.load_ingress_or_default(reader), envoy_hop.load(reader)
    public = {
        *(name for name, _ in (*knative.public, *contour.public)),
        *istio_public,
        *map(_normalize, ingress.gateways),
        *filter(None, (ingress.kserveIngressGateway, ingress.ingressClassName)),
    }

    # Several settings can name the same Service, so the order of these steps matters.
    found = _Discovery({MESH, *istio_local}, _match_by_selector(reader))
    found.local.update(name for name, _ in (*knative.local, *contour.local))
    found.map_services((*knative.public, *knative.local))
    found.add_kserve_gateway(ingress, knative, reader)
    found.add_marked_gateways(reader)
    # KServe's default may name another Gateway for this Service than the one that Knative binds.
    if _has_knative_gateway_settings(reader):
        found.map_services(knative.local)
    found.map_services((*contour.public, *contour.local))
    found.by_host = _map_kourier_services(reader) | found.by_host
    found.add_envoy_gateways(hop, reader)
    configured = found.local | public
    llm_gateways = dict(_iter_llm_gateways(reader))
    found.add_llm_gateways(llm_gateways, configured, reader)

    first = contour.local if _uses_only("contour", reader) else ()
    return GatewayTopology(
        private=frozenset(found.local - public),
        configured=frozenset(configured),
        by_host=found.by_host,
        reader=reader,
        knative_local=(*first, *knative.local),
        public=frozenset(public),
        hop_listeners=(hop.public_entry.name, hop.local_entry.name) if hop else (),
        service_ports={
            name: _map_listeners(name, reader) for name in llm_gateways if name not in configured
        },
        shared=frozenset(found.local & public),
    )


def _has_knative_gateway_settings(reader: Reader) -> bool:
    """Return whether config-istio exists, or Knative uses Gateway API instead of Istio."""
    ref = Ref(*CONFIG_MAP, reader.settings.knative_namespace, "config-istio")
    return reader.exists(ref) or _uses_only("gateway-api", reader)


def _map_kourier_services(reader: Reader) -> dict[str, str]:
    """Map each possible DNS name of Kourier's Services to its gateway.

    Kourier's manifests, the operator and OpenShift each install it in a different namespace.
    """
    if not is_in_use("kourier", reader):
        return {}
    settings = reader.settings
    services = {
        "kourier": envoy_gateways.get_public(settings),
        "kourier-internal": envoy_gateways.get_local(settings),
    }
    return {
        internal_host(name, namespace, settings.cluster_domain): gateway.entry.name
        for namespace in ("kourier-system", settings.knative_namespace, "knative-serving-ingress")
        for name, gateway in services.items()
    }


def _map_listeners(gateway: str, reader: Reader) -> dict[int, Scheme]:
    """Return the scheme of each port of a Gateway API Gateway."""
    namespace, _, name = gateway.partition("/")
    spec = get_mapping(reader.get(Ref(*GATEWAY, namespace, name)) or {}, "spec")
    return {
        item["port"]: "https" if item.get("protocol") == "HTTPS" else "http"
        for item in list_items(spec, "listeners")
        if isinstance(item.get("port"), int)
    }


def _iter_llm_gateways(reader: Reader) -> Iterator[tuple[str, GatewayService]]:
    """Yield the Gateways to which the model host forwards the requests of LLMInferenceServices."""
    members = filter(lists_models, reader.list(LLM_INFERENCE_SERVICE))
    owned = (child for obj in members for child in reader.owned(owner_of(obj)))
    routes = (obj for obj in owned if ref_of(obj).group_kind == HTTP_ROUTE)
    for ref in {ref for route in routes for ref, _ in gateway_services.list_parents(route)}:
        if found := gateway_services.find(ref, reader):
            yield f"{ref.namespace}/{ref.name}", found


def _uses_only(ingress_class: str, reader: Reader) -> bool:
    """Return whether a class is in use instead of Istio's, which is the default."""
    return is_in_use(ingress_class, reader) and not knative_gateways.is_class_in_use(
        "istio", reader
    )


def is_in_use(ingress_class: str, reader: Reader) -> bool:
    """Return whether config-network or a KIngress selects a class."""
    is_default = knative_gateways.read_default_class(reader) == ingresses.expand_class(
        ingress_class
    )
    return is_default or knative_gateways.is_class_in_use(ingress_class, reader)


def _list_istio_gateways(reader: Reader) -> tuple[set[str], set[str]]:
    """Return the public and the local gateways of config-istio, also those with a selector."""
    if not knative_gateways.is_class_in_use("istio", reader):
        return set(), set()
    try:
        found = istio_config.load(reader)
    except configmaps.ConfigError:
        return set(), set()
    return {item.name for item in found.external}, {item.name for item in found.local}


def find_contour_classes(reader: Reader) -> knative_gateways.KnativeGateways:
    """Return the classes in config-contour, each with the DNS name of its Service."""
    is_used = reader.has_any(HTTP_PROXY) or is_in_use("contour", reader)
    try:
        found = contour_config.load(reader) if is_used else None
    except configmaps.ConfigError:
        found = None
    if found is None:
        return knative_gateways.KnativeGateways((), ())
    domain = reader.settings.cluster_domain
    public, local = (
        (item.ingress_class, internal_host(item.service.name, item.service.namespace, domain))
        for item in (found.public, found.local)
    )
    return knative_gateways.KnativeGateways((public,), (local,))


def _normalize(gateway: str) -> str:
    """Convert Istio's legacy ``name.namespace`` form to ``namespace/name``."""
    return qualify_name(gateway, "") if "." in gateway and "/" not in gateway else gateway


def _match_by_selector(reader: Reader) -> dict[str, str]:
    """Map each Service that selects exactly one Istio Gateway's pods to that Gateway."""
    by_selector: dict[frozenset[tuple[str, str]], list[str]] = {}
    for gateway in reader.list(ISTIO_GATEWAY):
        ref = ref_of(gateway)
        by_selector.setdefault(_get_selector(gateway), []).append(f"{ref.namespace}/{ref.name}")
    if not by_selector:
        return {}
    found = {}
    for service in reader.list(SERVICE):
        names, ref = by_selector.get(_get_selector(service), []), ref_of(service)
        if len(names) == 1:
            found[internal_host(ref.name, ref.namespace, reader.settings.cluster_domain)] = names[0]
    return found


def _get_selector(obj: Raw) -> frozenset[tuple[str, str]]:
    return frozenset(((obj.get("spec") or {}).get("selector") or {"": ref_of(obj).name}).items())


def get_dns_name(target: Target, reader: Reader) -> str:
    """Return the DNS name of a route target."""
    if isinstance(target, External):
        return target.host.rstrip(".")
    return internal_host(target.name, target.namespace, reader.settings.cluster_domain)


def parse_via(text: str) -> tuple[str, str]:
    """Split ``gateway ns/name``, ``ingress CLASS`` or a bare name into type and name."""
    word, _, rest = text.strip().partition(" ")
    return (word, rest.strip()) if word in _VIA_TYPES and rest else ("", text.strip())
