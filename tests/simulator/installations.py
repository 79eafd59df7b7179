"""The controller's settings and the objects around it, as the chart installs them per gateway."""

import json
from dataclasses import dataclass, field, replace
from functools import cached_property

from ingressctl import __version__
from ingressctl.api.knative import ingresses
from ingressctl.api.refs import Ref
from ingressctl.cluster.controller.guard.mass_change_guard import GuardOptions
from ingressctl.cluster.controller.reconcile_loop import ControllerOptions
from ingressctl.core.kinds import COLLECTOR, POD, SERVICE
from ingressctl.core.settings import Settings
from ingressctl.reconcile import registry
from tests.kingress.builders import build

SETTLE_SECONDS = 5.0
ACTIVATOR_ADDRESS = "10.0.1.1"
ROUTER_IMAGE = "router"
ADDED_GATEWAY = "gateways/added"
ADDED_CLASS = "added"
"""The name by which an Ingress selects `ADDED_GATEWAY`."""
PUBLIC_GATEWAY, STAFF_GATEWAY = "gateways/public", "gateways/staff"

_ENVOY = Ref(*SERVICE, "ingressctl", "ingressctl-gateway")
_ENVOY_LOCAL = Ref(*SERVICE, "ingressctl", "ingressctl-gateway-internal")
_PUBLIC, _LOCAL = Ref(*SERVICE, "gateways", "public"), Ref(*SERVICE, "gateways", "local")
_STAFF = Ref(*SERVICE, "gateways", "staff")
CLASSES = {"istio": "istio", "gateway_api": "gateway-api", "envoy": "kourier"}


@dataclass(frozen=True)
class Listener:
    """A gateway's Service, its pod's address, and its name in route tables."""

    service: Ref
    address: str
    entry: str
    is_envoy: bool = False
    is_added: bool = False
    """Whether it belongs to the provider to which the cluster moves."""

    @property
    def host(self):
        return f"{self.service.name}.{self.service.namespace}.svc.cluster.local"


@dataclass(frozen=True)
class Installation:
    """ingressctl in place of KServe and Knative. Other gateways have Envoy as the second hop."""

    name: str
    provider: str
    options: ControllerOptions = field(default_factory=lambda: ControllerOptions(workers=4))
    changes: dict = field(default_factory=dict)
    """Replaces fields of `settings`."""
    more_providers: tuple[str, ...] = ()
    has_choice: bool = False
    """Whether there is a second public gateway for services to select."""
    added: str = ""
    """The provider to which the cluster moves; see `moves`."""

    def __str__(self):
        return self.name

    def without_guard(self):
        """Return an installation that applies a change of domain or gateway without approval."""
        return replace(self, options=replace(self.options, guard=GuardOptions(enabled=False)))

    @cached_property
    def settings(self):
        fields = {
            "write": frozenset({"routes", "workloads", "serving"}),
            "ingress_classes": frozenset({ingresses.expand_class(CLASSES[self.provider])}),
            "absent": frozenset({COLLECTOR, POD}),
            "watched_namespaces": frozenset(),
        }
        return Settings(**fields | self.changes)

    @cached_property
    def providers(self):
        names = (self.provider, "envoy", *self.more_providers)
        return {name: registry.load_providers()[name] for name in names}

    @cached_property
    def listeners(self):
        """The public listener, the cluster-local one, the second hop's, and one to select."""
        if self.provider == "envoy":
            return (
                Listener(_ENVOY, "10.0.0.1", "knative-serving/knative-ingress-gateway", True),
                Listener(_ENVOY_LOCAL, "10.0.0.2", "knative-serving/knative-local-gateway", True),
            )
        return (
            Listener(_PUBLIC, "10.0.0.1", PUBLIC_GATEWAY),
            Listener(_LOCAL, "10.0.0.2", "gateways/local"),
            Listener(_ENVOY, "10.0.0.3", "ingressctl/ingressctl-gateway", True),
            Listener(_ENVOY_LOCAL, "10.0.0.4", "ingressctl/ingressctl-gateway-internal", True),
            *([Listener(_STAFF, "10.0.0.5", STAFF_GATEWAY)] if self.has_choice else []),
        )

    def build_objects(self):
        """Return everything but the ConfigMaps that name the domain."""
        network = {
            "ingress-class": ingresses.expand_class(CLASSES[self.provider]),
            "domain-template": "{{.Name}}-{{.Namespace}}.{{.Domain}}",
            "autocreate-cluster-domain-claims": "true",
        }
        return [
            build_knative_config("config-network", network),
            *build_serving_objects(),
            *(obj for listener in self.listeners for obj in _build_service(listener)),
            *self._build_gateways(),
        ]

    def build_domain_config(self, domain="example.com", **more):
        public, local = self.listeners[:2]
        ingress = {
            "ingressDomain": domain,
            "ingressGateway": public.entry,
            "kserveIngressGateway": public.entry,
            "localGateway": local.entry,
            "localGatewayService": local.host,
            "provider": {"Standard": self.provider, "Knative": self.provider},
        }
        if self.provider != "envoy":
            ingress["secondHop"] = f"{_ENVOY.namespace}/{_ENVOY.name}"
        if self.has_choice:
            ingress["ingressGateways"] = [PUBLIC_GATEWAY, STAFF_GATEWAY]
        if self.name == "envoy_gateway":
            ingress["gatewayImplementation"] = "envoy-gateway"
        router = {"image": f"{ROUTER_IMAGE}:{__version__}", "graphSource": "ConfigMap"}
        router |= dict.fromkeys(("cpuRequest", "cpuLimit", "memoryRequest", "memoryLimit"), "1")
        data = {"ingress": json.dumps(ingress | more), "router": json.dumps(router)}
        return [
            build("v1", "ConfigMap", "inferenceservice-config", "kserve", data=data),
            build_knative_config("config-domain", {domain: ""}),
        ]

    def _build_gateways(self):
        if self.provider == "envoy":
            return
        build_entry = build_istio_gateway if self.provider == "istio" else build_gateway
        if self.has_choice:
            yield build_entry(self.listeners[-1])[0]
        config = {}
        for key, listener in zip(("external", "local"), self.listeners, strict=False):
            gateway, entry = build_entry(listener)
            config[f"{key}-gateways"] = json.dumps([entry])
            yield gateway
        name = "config-istio" if self.provider == "istio" else "config-gateway"
        yield build_knative_config(name, config)


ISTIO = Installation("istio", "istio")
ENVOY_GATEWAY = Installation("envoy_gateway", "gateway_api")
GATEWAY_API = Installation("gateway_api", "gateway_api")
ENVOY = Installation("envoy", "envoy")
WITHOUT_KNATIVE = Installation(
    "without_knative", "gateway_api", changes={"write": frozenset({"routes", "workloads"})}
)
BY_NAME = {item.name: item for item in (ISTIO, ENVOY_GATEWAY, GATEWAY_API, ENVOY)}


def build_serving_objects():
    """Return what a revision needs to become ready."""
    deployment = {"queue-sidecar-image": "queue", "registries-skipping-tag-resolving": "*"}
    ports = [{"name": "http", "port": 8012, "protocol": "TCP"}]
    activators = [{"addresses": [{"ip": ACTIVATOR_ADDRESS}], "ports": ports}]
    return [
        build_knative_config("config-autoscaler", {}),
        build_knative_config("config-deployment", deployment),
        build("v1", "Endpoints", "activator-service", "knative-serving", subsets=activators),
    ]


def build_knative_config(name, data):
    return build("v1", "ConfigMap", name, "knative-serving", data=data)


def _build_service(listener):
    namespace, name = listener.service[2:]
    ports = [{"name": "http", "port": 80}]
    yield build("v1", "Service", name, namespace, spec={"ports": ports, "selector": {"app": name}})
    yield build(
        "discovery.k8s.io/v1",
        "EndpointSlice",
        name,
        namespace,
        meta={"labels": {"kubernetes.io/service-name": name}},
        addressType="IPv4",
        endpoints=[{"addresses": [listener.address]}],
        ports=ports,
    )


def build_istio_gateway(listener):
    """Return the Gateway and its entry in config-istio."""
    namespace, name = listener.service[2:]
    server = {"hosts": ["*"], "port": {"name": "http", "number": 80, "protocol": "HTTP"}}
    spec = {"selector": {"app": name}, "servers": [server]}
    gateway = build("networking.istio.io/v1", "Gateway", name, namespace, spec=spec)
    return gateway, {"name": name, "namespace": namespace, "service": listener.host}


def build_gateway(listener):
    """Return the Gateway and its entry in config-gateway."""
    namespace, name = listener.service[2:]
    routes = {"namespaces": {"from": "All"}}
    listeners = [{"name": "http", "port": 80, "protocol": "HTTP", "allowedRoutes": routes}]
    spec = {"gatewayClassName": "any", "listeners": listeners}
    gateway = build("gateway.networking.k8s.io/v1", "Gateway", name, namespace, spec=spec)
    entry = {"class": "any", "gateway": listener.entry, "service": listener.entry}
    return gateway, entry | {"reference-grants": name == _LOCAL.name}
