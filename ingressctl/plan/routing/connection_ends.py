"""Describe the pods at both ends of a connection: a gateway's, and those behind a Service."""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_list, get_mapping
from ingressctl.api.knative import ports
from ingressctl.api.kserve import route_labels
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, controller_of, labels_of, ref_of
from ingressctl.core.kinds import GATEWAY, SERVICE
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.routing.headless import is_headless
from ingressctl.core.routing.policy_index import Pods, Port
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.second_hop.envoy_hop import ENVOY
from ingressctl.plan.checks import knative_services
from ingressctl.plan.installation import controllers
from ingressctl.plan.routing import pod_templates
from ingressctl.plan.routing.gateway_topology import MESH, GatewayTopology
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


class _GatewayPods(Record):
    """The labels and namespace of a gateway's pods, according to its configuration."""

    labels: Mapping[str, str]
    namespace: str = ""
    """Their namespace, if it is certain."""
    usual_namespace: str = ""
    """Their namespace in a default installation."""


ANY_CLIENT = Client("clients in the cluster", Pods())


def find_gateway(provider: str, entry: str, topology: GatewayTopology) -> Client:
    """Describe the pods of a gateway, from the input or else from its usual installation."""
    if entry == MESH:
        return ANY_CLIENT
    name = f"gateway {entry}" if entry else f"the {provider} gateway"
    expected = _locate(provider, entry, topology.reader)

    # If exactly one workload in the input has the expected labels, its pods are the gateway.
    templates = []
    if expected.labels:
        templates = pod_templates.find(expected.labels, topology.reader, expected.namespace or None)
    if len(templates) == 1:
        return Client(name, Pods(templates[0].ref.namespace, templates[0].labels, True))
    if provider == "openshift":
        return Client(name, _OPENSHIFT_ROUTER)

    # Otherwise, the matching workloads or the gateway's Services may agree on a namespace.
    candidates = {template.ref.namespace for template in templates}
    if not candidates:
        candidates = set(_list_service_namespaces(entry, expected.labels, topology))
    namespace = expected.namespace
    if not namespace and len(candidates) == 1:
        namespace = candidates.pop()
    if namespace:
        return Client(name, Pods(namespace, expected.labels))
    return Client(name, Pods(expected.usual_namespace, expected.labels), is_assumed=True)


def _locate(provider: str, entry: str, reader: Reader) -> _GatewayPods:
    """Return the labels and namespace that a gateway's implementation gives to its pods."""
    route_api = find_traits(provider, reader).route_api
    if provider == ENVOY:
        return _GatewayPods(controllers.build_labels("gateway"))
    if route_api == "VirtualService":
        selector = pod_templates.get_selector(gateways.find(entry, reader) or {})
        return _GatewayPods(selector, usual_namespace="istio-system")
    if route_api == "HTTPRoute":
        return _locate_gateway_api(entry, reader)
    if route_api == "Ingress" and "nginx" in entry:
        labels = {"app.kubernetes.io/name": "ingress-nginx"}
        return _GatewayPods(labels, usual_namespace="ingress-nginx")
    return _GatewayPods({}, usual_namespace=_USUAL_NAMESPACES.get(provider, ""))


def _locate_gateway_api(entry: str, reader: Reader) -> _GatewayPods:
    """Return the labels and namespace of the pods of the Gateway ``NAMESPACE/NAME``."""
    namespace, _, name = entry.partition("/")
    if behavior.is_serving(entry, reader):
        labels = {
            "gateway.envoyproxy.io/owning-gateway-name": name,
            "gateway.envoyproxy.io/owning-gateway-namespace": namespace,
            "app.kubernetes.io/name": "envoy",
        }
        return _GatewayPods(labels, usual_namespace="envoy-gateway-system")
    labels = {f"{GATEWAY[0]}/gateway-name": name}
    spec = get_mapping(reader.get(Ref(*GATEWAY, namespace, name)), "spec")
    # Istio deploys pods beside the Gateway. With `addresses`, it may configure existing ones.
    if implementations.is_istio(entry, reader) and not spec.get("addresses"):
        return _GatewayPods(labels, namespace)
    return _GatewayPods(labels, usual_namespace=namespace)


def _list_service_namespaces(
    entry: str, selector: Mapping[str, str], topology: GatewayTopology
) -> Iterator[str]:
    """Yield the namespaces of a gateway's Services, which must be those of its pods."""
    reader = topology.reader
    for service in reader.list(SERVICE) if selector else ():
        if selector.items() <= pod_templates.get_selector(service).items():
            yield ref_of(service).namespace
    for host, gateway in topology.by_host.items():
        ref = service_hosts.parse_local(host, reader.settings.cluster_domain)
        if ref and gateway == entry:
            yield ref.namespace


def find_activator(reader: Reader) -> Client:
    """Describe the activator: the chart's, or else Knative's."""
    namespace, labels = reader.settings.knative_namespace, {"app": "activator"}
    found = pod_templates.find(controllers.build_labels("activator"), reader, None)
    if not found:
        found = pod_templates.find(labels, reader, namespace)
    if not found:
        return Client("the activator", Pods(namespace, labels))
    return Client("the activator", Pods(found[0].ref.namespace, found[0].labels, True))


class Server(NamedTuple):
    """The pods of one workload behind a Service, and the port on which they receive requests."""

    pods: Pods
    port: Port


def find_activator_server(reader: Reader) -> Server:
    """Describe the activator as the receiver of a revision's HTTP requests."""
    pods = find_activator(reader).pods
    templates = pod_templates.find(pods.labels, reader, pods.namespace)
    declared = _find_port(templates[0], ports.HTTP) if templates else None
    return Server(pods, declared or Port(ports.HTTP))


def list_servers(service: Ref, port: int, reader: Reader) -> list[Server]:
    """Describe each workload behind a Service, with the container port behind `port`."""
    namespace = service.namespace
    if owner := knative_services.find_revision_owner(service, reader.snapshot):
        return [_describe_revision(service, port, owner)]
    stored = reader.get(service) or {}
    selector, target = pod_templates.get_selector(stored), find_target_port(stored, port)
    # Without a container that declares the port, only its number or only its name is known.
    undeclared = Port(target) if isinstance(target, int) else Port(0, target)
    templates = find_templates(selector, namespace, reader)
    if not templates:
        return [Server(Pods(namespace, selector), undeclared)]
    return [
        Server(Pods(namespace, template.labels, True), _find_port(template, target) or undeclared)
        for template in templates
    ]


def _describe_revision(service: Ref, port: int, owner: Raw) -> Server:
    """Describe a revision's pods, in which the queue-proxy receives the requests."""
    labels = {
        "app": service.name,
        **labels_of(get_mapping(owner, "spec", "template")),
        "serving.knative.dev/service": ref_of(owner).name,
        "serving.knative.dev/configuration": ref_of(owner).name,
        "serving.knative.dev/revision": service.name,
    }
    number = ports.H2C if port == _H2C_SERVICE_PORT else ports.HTTP
    return Server(Pods(service.namespace, labels, True), Port(number, "queue-port"))


def find_templates(
    selector: Mapping[str, str], namespace: str, reader: Reader
) -> list[pod_templates.PodTemplate]:
    """Return the workloads that a Service's selector matches.

    A model's Deployment may be absent from the snapshot, but its Service has the pods' labels.
    """
    if not selector:
        return []

    def list_implied(inner: Reader) -> list[pod_templates.PodTemplate]:
        templates = []
        for obj in inner.list(SERVICE, namespace):
            is_generated = route_labels.find_owner(obj) and controller_of(obj)
            if is_generated and (selected := pod_templates.get_selector(obj)):
                labels = {**labels_of(obj), **selected}
                templates.append(
                    pod_templates.PodTemplate(ref_of(obj), labels, (), is_gateway=False)
                )
        return templates

    if workloads := pod_templates.find(selector, reader, namespace):
        return workloads
    implied = reader.derived(("implied pod templates", namespace), list_implied)
    return [template for template in implied if selector.items() <= template.labels.items()]


def find_target_port(service: Mapping[str, object], port: int) -> int | str:
    """Return the pod port behind a Service's port, or behind its only one. 0 means unknown."""
    items = [get_mapping(item) for item in get_list(service.get("spec"), "ports")]
    for item in items:
        if item.get("port") == port or (not port and len(items) == 1):
            target: int | str = item.get("targetPort") or item.get("port") or 0
            return target
    return port if is_headless(service) else 0


def _find_port(template: pod_templates.PodTemplate, target: int | str) -> Port | None:
    """Return the container port with this number or name, if the template declares it."""
    for item in template.ports:
        number = item.get("containerPort")
        if target in (number, item.get("name")) and isinstance(number, int):
            return Port(number, str(item.get("name") or ""))
    return None
