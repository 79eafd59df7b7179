"""Find the policies that the alias of an in-cluster split would bypass, or that would block it.

Any pod that reaches the local gateway can call the alias, and the predictor then sees the gateway
as its client. So a policy that tells clients apart rules the alias out, and so does one whose
effect is unknown. A NetworkPolicy does not, if the model has a public host without a login.

A *login* is API keys, a JWT, or a SecurityPolicy, an AuthorizationPolicy or a required token at the
model's public gateway. The alias falls back if:

- A NetworkPolicy may stop the calls from the gateway, or those to it of a pod that reaches the
  predictor.
- A NetworkPolicy limits the clients of a model that is private or has a login.
- An AuthorizationPolicy may deny the calls, or the gateway or a waypoint may require a token.
- The predictor has a `STRICT` PeerAuthentication or a Linkerd or Kuma sidecar, or the service has
  `ingressctl.dev/protect-in-cluster`.
- The alias is new, and the controller cannot list these policies, or an egress policy admits the
  gateway but not a model that is private or has a login.

The gateway keeps the route for open connections, unless the annotation is "false". A route that is
public closes at once. One that bypasses a login or a mesh's policy closes once the known callers
have left, within five minutes. So does one that bypasses a private model's NetworkPolicy, if the
gateway ends its connections, as the built-in one and the chart's Envoy Gateway do.
"""

from collections.abc import Iterator, Mapping, Sequence
from itertools import product
from typing import NamedTuple

from ingressctl.api.access.settings import API_KEYS, IN_CLUSTER, JWT
from ingressctl.api.annotations.keys import SPLIT_IN_CLUSTER
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import route_labels
from ingressctl.api.kserve.inferenceservices import Component, InferenceService
from ingressctl.api.refs import Ref, annotations_of, labels_of
from ingressctl.core import naming
from ingressctl.core.access.controller_annotations import list_protective
from ingressctl.core.kinds import (
    AUTHORIZATION_POLICY,
    DEPLOYMENT,
    SERVICE,
)
from ingressctl.core.missing_objects import gaps
from ingressctl.core.model import HostGroup, Route
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.routing import alias_service, mesh_proxies, network_policies
from ingressctl.core.routing.network_policies import Verdict
from ingressctl.core.routing.policy_index import Pods, Port
from ingressctl.core.routing.service_protocols import list_ports
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import (
    configuration,
    deployment_modes,
    gateway_choice,
    gateways,
    visibility,
)
from ingressctl.sources.kserve.inferenceservice.alias import (
    istio_policies,
    local_gateway,
    stored_alias,
)
from ingressctl.sources.kserve.inferenceservice.alias.istio_policies import Calls
from ingressctl.sources.kserve.inferenceservice.alias.local_gateway import LocalGateway, Obstacle
from ingressctl.sources.kserve.pods.names import SERVICE_LABEL

CONSENT = "gateway"
"""The annotation's value with which an owner accepts that calls pass the gateway."""
GIVE_CONSENT = (
    "if every client of that gateway may call the predictor, and its policies admit these calls, "
    f'annotate the service with {SPLIT_IN_CLUSTER}: "{CONSENT}"'
)


class PodMetadata(NamedTuple):
    """The labels and annotations of a component's pods."""

    labels: Mapping[str, str]
    annotations: Mapping[str, str]


def read_pods(service: InferenceService, component: str, reader: Reader) -> PodMetadata:
    """Return the metadata of the pods of the predictor, the transformer or the explainer."""
    spec = getattr(service.spec, component)
    return _read_pods(service, component, spec, service.object_name(component), reader)


def read_service_label(service: InferenceService, key: str, reader: Reader) -> str:
    """Return a label of the predictor's Service, or else of its namespace."""
    namespace = mesh_proxies.get_namespace(service.namespace, reader)
    labels = {**labels_of(namespace), **service.labels, **(service.spec.predictor.labels or {})}
    return labels.get(key, "")


def is_protected(service: InferenceService) -> bool:
    """Return whether the service's keys and limits apply at the cluster-local gateway."""
    return service.annotations.get(IN_CLUSTER, "").lower() == "true"


def is_restricted(service: InferenceService, reader: Reader) -> bool:
    """Return whether a model is private or has a login, so that the alias could open it."""
    is_private = visibility.is_unexposed(service, configuration.load_ingress(reader), reader)
    return is_private or _has_login(service, reader)


def check(
    service: InferenceService,
    gateway: LocalGateway,
    hosts: Sequence[str],
    reader: Reader,
    *,
    has_consent: bool,
) -> Obstacle | None:
    """Return the policy that keeps callers from the gateway."""
    path = list(_evaluate_path(service, gateway, reader))
    reason, closes_route = "", False
    if not has_consent:
        reason, closes_route = _find_bypassed(service, gateway, hosts, reader)
        reason = reason or next((_describe(item.policies[0]) for item in path if item.policies), "")
    if policy := next((item.policies[0] for item in path if item.is_admitted is False), None):
        remedy = f"let {policy} admit the calls to and from the pods of {gateway.service}"
        reason = f"{policy} stops calls through the cluster-local gateway"
        return Obstacle(reason, remedy, closes_route=closes_route, fails_calls=True)
    return Obstacle(reason, GIVE_CONSENT, closes_route=closes_route) if reason else None


def _find_bypassed(
    service: InferenceService, gateway: LocalGateway, hosts: Sequence[str], reader: Reader
) -> tuple[str, bool]:
    """Return why the alias may let a client past a policy, and whether its route must close.

    That cuts off the connections which a gateway never ends. Only authentication is worth that.
    """
    if is_protected(service):
        return f"{IN_CLUSTER} restricts the calls that pass the cluster-local gateway", True
    namespace = mesh_proxies.get_namespace(service.namespace, reader)
    if mesh_proxies.has_other_sidecar(namespace, *read_pods(service, "predictor", reader)):
        return "the predictor is in a mesh whose policies ingressctl cannot read", True
    if policy := next(_iter_istio_policies(service, gateway, hosts, reader), None):
        return _describe(policy), True
    backends = _list_backends(service, reader).values()
    for pods, port in product(backends, _list_ports(service, reader)):
        verdict = network_policies.evaluate(Pods(), pods, port, reader)
        if not verdict.is_admitted and is_restricted(service, reader):
            return _describe(verdict.policies[0]), gateway.ends_connections or _has_login(
                service, reader
            )
    current = stored_alias.read_gateway_host(service, reader)
    if current or stored_alias.read_tested_gateway(service, reader):
        return "", False  # neither another tenant nor a briefly denied list may end a split
    policy = next(_iter_bypassed_egress(service, gateway, reader), None)
    return _describe(policy) if policy else _find_unreadable(service, gateway, reader), False


def _has_login(service: InferenceService, reader: Reader) -> bool:
    """Return whether the model has keys, or its public gateway may turn some clients away."""
    ingress = configuration.load_ingress(reader)
    if {API_KEYS, JWT} & service.annotations.keys() or list_protective(service.annotations):
        return True
    if visibility.is_unexposed(service, ingress, reader):
        return False
    name = deployment_modes.select_provider("Standard", ingress, reader)
    entries = gateway_choice.select_entries(service.raw, "Standard", reader)
    entries = entries or gateways.select_gateways(ingress, find_traits(name, reader))
    for home, _, short in (entry.name.rpartition("/") for entry in entries):
        calls = Calls(Pods(home), (), 0, {("Gateway", home, short)})
        homes = (home, *mesh_proxies.list_root_namespaces(reader))
        if any(istio_policies.iter_restricting(calls, homes, reader)):
            return True
    list_logins = getattr(reader.providers.get(name), "list_logins", None)
    groups = tuple(HostGroup((), entries, (), suffix) for suffix in ("", *dict(service.components)))
    labels = tuple({**service.labels, **route_labels.build(service.ref)}.items())
    route = Route(service.ref, service.owner, groups, labels=labels)
    return bool(list_logins and list_logins(route, reads=reader))


def _describe(policy: Ref) -> str:
    return f"calls through the cluster-local gateway may bypass {policy}, or be stopped by it"


def _read_pods(
    service: InferenceService, component: str, spec: Component, name: str, reader: Reader
) -> PodMetadata:
    """Return the labels and annotations that a component's pods will have.

    Only the stored template has those of the runtime. The spec's take precedence, because they are
    about to be applied.
    """
    stored = reader.get_manifest(Ref(*DEPLOYMENT, service.namespace, name)) or {}
    template = get_mapping(stored, "spec", "template")
    own = {"app": f"isvc.{name}", "component": component, SERVICE_LABEL: service.name}
    return PodMetadata(
        {**labels_of(template), **service.labels, **(spec.labels or {}), **own},
        {**annotations_of(template), **service.annotations, **(spec.annotations or {})},
    )


def _list_backends(service: InferenceService, reader: Reader) -> dict[str, Pods]:
    """Return the pods behind each Service. A canary inherits the labels of the predictor."""
    stable = read_pods(service, "predictor", reader).labels
    labels = {service.object_name("predictor"): stable}
    for canary in service.canaries:
        name = service.canary_name(canary)
        own = _read_pods(service, "predictor", canary.predictor, name, reader).labels
        labels[name] = {**stable, **own}
    return {name: Pods(service.namespace, own, has_all_labels=True) for name, own in labels.items()}


def _list_ports(service: InferenceService, reader: Reader) -> list[Port]:
    """Return the ports of the predictor's pods, or one unknown port."""
    stored = reader.get(Ref(*SERVICE, service.namespace, service.object_name("predictor"))) or {}
    return [_parse_port(port.get("targetPort")) for port in list_ports(stored)] or [Port()]


def _parse_port(target: object) -> Port:
    return Port(target) if isinstance(target, int) else Port(0, str(target) if target else None)


def _read_proxy(gateway: LocalGateway, reader: Reader) -> tuple[Pods, Port]:
    """Return the gateway's pods, and the port at which they get the alias's requests."""
    stored = reader.get(gateway.service) or {}
    proxy = Pods(gateway.service.namespace, get_mapping(stored, "spec", "selector"))
    return proxy, _parse_port(local_gateway.get_target_port(stored))


def _evaluate_path(
    service: InferenceService, gateway: LocalGateway, reader: Reader
) -> Iterator[Verdict]:
    """Evaluate the connection from the callers to the gateway, and those to the backends."""
    proxy, port = _read_proxy(gateway, reader)
    callers = Pods(service.namespace)
    if service.spec.transformer is not None:
        labels = read_pods(service, "transformer", reader).labels
        callers = Pods(service.namespace, labels, has_all_labels=True)
    backends, ports = _list_backends(service, reader).values(), _list_ports(service, reader)
    yield network_policies.evaluate_detour(callers, (proxy, port), product(backends, ports), reader)
    for backend in backends:
        yield network_policies.evaluate(proxy, backend, ports[0], reader)


def _iter_bypassed_egress(
    service: InferenceService, gateway: LocalGateway, reader: Reader
) -> Iterator[Ref]:
    """Yield the egress policies whose pods would gain a way to a private or protected model."""
    if is_restricted(service, reader):
        proxy, port = _read_proxy(gateway, reader), _list_ports(service, reader)[0]
        for backend in _list_backends(service, reader).values():
            yield from network_policies.list_bypassed_egress(proxy, (backend, port), reader)


def _iter_istio_policies(
    service: InferenceService, gateway: LocalGateway, hosts: Sequence[str], reader: Reader
) -> Iterator[Ref]:
    """Yield Istio's policies that may treat calls through the alias unlike direct ones."""
    roots = mesh_proxies.list_root_namespaces(reader)
    proxy, port = _read_proxy(gateway, reader)
    home, _, name = gateway.name.rpartition("/")
    is_istios = not local_gateway.is_outside_istio(gateway, reader)
    yield from istio_policies.iter_restricting(
        Calls(proxy, hosts, port.number, {("Gateway", home, name)}),
        (proxy.namespace, *(roots if is_istios else ())),
        reader,
    )

    namespace = mesh_proxies.get_namespace(service.namespace, reader)
    predictor = read_pods(service, "predictor", reader)
    mode = mesh_proxies.get_istio_mode(namespace, *predictor)
    if mode == "outside" and mesh_proxies.is_injection_refused(namespace, *predictor):
        return
    # Istio can be set to inject sidecars without any label, so a namespace's own policies count.
    roots = () if mode == "outside" else roots
    waypoint = find_waypoint(service, reader)
    for name, pods in _list_backends(service, reader).items():
        full = naming.internal_host(name, service.namespace, reader.settings.cluster_domain)
        direct = (name, *naming.with_short_forms(full, reader.settings.cluster_domain))
        targets = {("Service", service.namespace, name), *waypoint}
        calls = Calls(pods, (*hosts, *direct), 0, targets, is_passed_directly=True)
        homes = (service.namespace, *roots, *(home for _, home, _ in waypoint))
        yield from istio_policies.iter_restricting(calls, homes, reader)
        yield from istio_policies.iter_strict(pods, roots, reader)


def find_waypoint(service: InferenceService, reader: Reader) -> list[tuple[str, str, str]]:
    """Return the kind, namespace and name of the predictor's waypoint, if it has one."""
    name = read_service_label(service, mesh_proxies.USE_WAYPOINT, reader)
    home = read_service_label(service, mesh_proxies.WAYPOINT_NAMESPACE, reader)
    return [] if name in ("", "none") else [("Gateway", home or service.namespace, name)]


def _find_unreadable(service: InferenceService, gateway: LocalGateway, reader: Reader) -> str:
    """Return which policies the controller cannot see, or ""."""
    namespace = mesh_proxies.get_namespace(service.namespace, reader)
    mode = mesh_proxies.get_istio_mode(namespace, *read_pods(service, "predictor", reader))
    homes = {service.namespace, gateway.service.namespace}
    if mode != "outside" and AUTHORIZATION_POLICY not in reader.settings.absent:
        istiod = mesh_proxies.list_istiod_namespaces(reader) or [mesh_proxies.DEFAULT_ROOT]
        homes.update(istiod, (home for _, home, _ in find_waypoint(service, reader)))
    for home in sorted(homes):
        if gaps.is_unwatched(home, reader):
            return f"the controller does not watch the policies in namespace {home}"
    for kind, home in product(sorted(alias_service.POLICY_KINDS), homes):
        if gaps.is_unreadable(kind, home, reader):
            return f"the controller cannot list objects of the kind {kind[1]}"
    return ""
