"""Describe the pods at both ends of a connection: a gateway's, and those behind a Service."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ingressctl.api.formats.mappings import get_list, get_mapping
from ingressctl.api.knative import ports
from ingressctl.api.kserve import route_labels
from ingressctl.api.records import Record
from ingressctl.api.refs import Ref, controller_of, labels_of, ref_of
from ingressctl.core.installed import find_traits
from ingressctl.core.kinds import GATEWAY, SERVICE
from ingressctl.core.second_hop.envoy_hop import ENVOY
from ingressctl.core.snapshot import Reader
from ingressctl.plan.checks import knative_services
from ingressctl.plan.installation import controllers
from ingressctl.plan.routing import cluster_dns, pod_templates
from ingressctl.plan.routing.gateway_topology import MESH, GatewayTopology
from ingressctl.plan.routing.network_policies import Pods, Port
from ingressctl.providers.gateway_api import implementations
from ingressctl.providers.gateway_api.envoy_gateway import behavior
from ingressctl.providers.istio import gateways

_H2C_SERVICE_PORT = 81
_OPENSHIFT_ROUTER = Pods(
    "openshift-ingress",
    namespace_labels={
        "network.openshift.io/policy-group": "ingress",
        "policy-group.network.openshift.io/ingress": "",
    },
)
_USUAL_NAMESPACES = {"contour": "projectcontour", "traefik": "traefik"}


class Client(Record):
    """The pods that open a connection. `is_assumed` if only their usual namespace is known."""

    name: str
    pods: Pods
    is_assumed: bool = False
    is_istio_gateway: bool = False


ANY_CLIENT = Client("clients in the cluster", Pods())


def find_gateway(provider: str, entry: str, topology: GatewayTopology) -> Client:
    """Describe the pods of a gateway, from the input or else from its usual installation."""
    if entry == MESH:
        return ANY_CLIENT
    reader, name = topology.reader, f"gateway {entry}" if entry else f"the {provider} gateway"
    selector, namespace, usual = _locate(provider, entry, reader)
    templates = pod_templates.find(selector, reader, namespace or None) if selector else []
    if len(templates) == 1:
        return Client(name, Pods(templates[0].ref.namespace, templates[0].labels, True))
    if provider == "openshift":
        return Client(name, _OPENSHIFT_ROUTER)
    known = {item.ref.namespace for item in templates} or set(
        _list_service_namespaces(entry, selector, topology)
    )
    namespace = namespace or (known.pop() if len(known) == 1 else "")
    return Client(name, Pods(namespace or usual, selector), is_assumed=not namespace)


def _locate(provider: str, entry: str, reader: Reader) -> tuple[Mapping[str, str], str, str]:
    """Return the labels of a gateway's pods, their namespace if certain, and the usual one."""
    namespace, _, name = entry.partition("/")
    route_api = find_traits(provider, reader).route_api
    if provider == ENVOY:
        return controllers.build_labels("gateway"), "", ""
    if route_api == "VirtualService":
        gateway = gateways.find(entry, reader)
        return pod_templates.get_selector(gateway or {}), "", "istio-system"
    if route_api == "HTTPRoute" and behavior.is_serving(entry, reader):
        owner = "gateway.envoyproxy.io/owning-gateway"
        labels = {f"{owner}-name": name, f"{owner}-namespace": namespace}
        return {**labels, "app.kubernetes.io/name": "envoy"}, "", "envoy-gateway-system"
    if route_api == "HTTPRoute":
        spec = get_mapping(reader.get(Ref(*GATEWAY, namespace, name)), "spec")
        # With `addresses`, Istio may configure existing pods instead of deploying its own.
        is_beside = implementations.is_istio(entry, reader) and not spec.get("addresses")
        return {f"{GATEWAY[0]}/gateway-name": name}, namespace if is_beside else "", namespace
    if route_api == "Ingress" and "nginx" in entry:
        return {"app.kubernetes.io/name": "ingress-nginx"}, "", "ingress-nginx"
    return {}, "", _USUAL_NAMESPACES.get(provider, "")


def _list_service_namespaces(
    entry: str, selector: Mapping[str, str], topology: GatewayTopology
) -> Iterator[str]:
    """A Service selects only pods of its own namespace."""
    reader = topology.reader
    for service in reader.list(SERVICE) if selector else ():
        if selector.items() <= pod_templates.get_selector(service).items():
            yield ref_of(service).namespace
    for host, gateway in topology.by_host.items():
        ref = cluster_dns.parse_service_host(host, reader.settings.cluster_domain)
        if ref and gateway == entry:
            yield ref.namespace


def find_activator(reader: Reader) -> Client:
    """Describe the activator: the chart's, or else Knative's."""
    namespace, labels = reader.settings.knative_namespace, {"app": "activator"}
    found = pod_templates.find(controllers.build_labels("activator"), reader, None)
    found = found or pod_templates.find(labels, reader, namespace)
    pods = Pods(found[0].ref.namespace, found[0].labels, True) if found else Pods(namespace, labels)
    return Client("the activator", pods)


def list_servers(service: Ref, port: int, reader: Reader) -> list[tuple[Pods, Port]]:
    """Describe each workload behind a Service, with the container port behind `port`."""
    namespace, name = service.namespace, service.name
    if owner := knative_services.find_revision_owner(namespace, name, reader.snapshot):
        labels = {
            "app": name,
            **labels_of(get_mapping(owner, "spec", "template")),
            **{
                f"serving.knative.dev/{key}": ref_of(owner).name
                for key in ("service", "configuration")
            },
            "serving.knative.dev/revision": name,
        }
        number = ports.H2C if port == _H2C_SERVICE_PORT else ports.HTTP
        return [(Pods(namespace, labels, True), Port(number, "queue-port"))]
    stored = reader.get(service) or {}
    selector, target = pod_templates.get_selector(stored), find_target_port(stored, port)
    unnamed = Port(target) if isinstance(target, int) else Port(0, target)
    templates = find_templates(selector, namespace, reader)
    return [
        (Pods(namespace, item.labels, True), _find_port(item, target) or unnamed)
        for item in templates
    ] or [(Pods(namespace, selector), unnamed)]


def find_templates(
    selector: Mapping[str, str], namespace: str, reader: Reader
) -> list[pod_templates.PodTemplate]:
    """Return the workloads that a Service's selector matches.

    A model's Deployment may be absent from the snapshot, but its Service has the pods' labels.
    """
    if not selector:
        return []

    def list_implied(inner: Reader) -> list[pod_templates.PodTemplate]:
        return [
            pod_templates.PodTemplate(ref_of(obj), {**labels_of(obj), **own}, (), is_gateway=False)
            for obj in inner.list(SERVICE, namespace)
            if route_labels.find_owner(obj)
            and controller_of(obj)
            and (own := pod_templates.get_selector(obj))
        ]

    return pod_templates.find(selector, reader, namespace) or [
        item
        for item in reader.derived(("implied pod templates", namespace), list_implied)
        if selector.items() <= item.labels.items()
    ]


def find_target_port(service: Mapping[str, object], port: int) -> int | str:
    """Return the pod port behind a Service's port, or behind its only one. 0 means unknown."""
    items = [get_mapping(item) for item in get_list(service.get("spec"), "ports")]
    for item in items:
        if item.get("port") == port or (not port and len(items) == 1):
            target: int | str = item.get("targetPort") or item.get("port") or 0
            return target
    return port if is_headless(service) else 0


def is_headless(service: Mapping[str, object]) -> bool:
    """Return whether a Service's name resolves to the addresses of its pods."""
    return get_mapping(service, "spec").get("clusterIP") == "None"


def _find_port(template: pod_templates.PodTemplate, target: int | str) -> Port | None:
    for item in template.ports:
        number = item.get("containerPort")
        if target in (number, item.get("name")) and isinstance(number, int):
            return Port(number, str(item.get("name") or ""))
    return None
