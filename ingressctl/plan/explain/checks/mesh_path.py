"""Report what keeps a request from its pods in an Istio mesh, whatever credentials it has."""

from collections.abc import Iterator

from ingressctl.api.knative import ports
from ingressctl.api.knative.names import build_deployment_name
from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of, ref_of
from ingressctl.core import naming
from ingressctl.core.calls import backends
from ingressctl.core.kinds import (
    AUTHORIZATION_POLICY,
    DEPLOYMENT,
    DESTINATION_RULE,
    PEER_AUTHENTICATION,
)
from ingressctl.core.model import WeightedBackend
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import knative_services
from ingressctl.plan.explain.checks import authorization
from ingressctl.plan.installation import controllers
from ingressctl.plan.routing import activator_path
from ingressctl.providers.istio import gateways as istio_gateways
from ingressctl.providers.istio import mesh
from ingressctl.providers.istio.mesh import Pods
from ingressctl.providers.istio.workloads import ROOT_NAMESPACE, Workload

JOIN_MESH = "set the chart's mesh.mode to sidecar or ambient"
_USE_WAYPOINT = (
    "in ambient mode only a waypoint can match HTTP fields; attach the policy to one with "
    "targetRefs, or to the gateway's pods"
)
_AVOID_SIDECAR = "use the istio provider, or Istio's ambient mode with mesh.mode=ambient"


def has_policies(reader: Reader) -> bool:
    """Return whether there is any resource that these checks evaluate."""
    kinds = (AUTHORIZATION_POLICY, PEER_AUTHENTICATION, DESTINATION_RULE)
    return any(map(reader.has_any, kinds))


def check_istio_hop(
    service: Ref, split: WeightedBackend, caller: str, proxy: Workload, reader: Reader
) -> Iterator[Finding]:
    """Check the connection from an Istio proxy. `caller` is its namespace, or "" if unknown."""
    pods = find_pods(service, reader)
    if caller and not activator_path.is_always_in_path(service, reader):
        yield from check_authorization(pods, caller, "the gateway", reader)
    host = naming.internal_host(service.name, service.namespace, reader.settings.cluster_domain)
    client = caller or ROOT_NAMESPACE
    rule = mesh.find_destination_rule(host, service.namespace, client, proxy, reader, split.subset)
    if rule is None or not mesh.match_rule_selector(rule, proxy):
        return
    if (tls := mesh.get_tls(rule, split.port, split.subset)) is None:
        return
    ref, mode = ref_of(rule), str(tls.get("mode") or "DISABLE")
    if mode in ("DISABLE", "SIMPLE") and (policy := mesh.find_strict_policy(pods, reader)):
        arguments = {"rule": str(ref), "mode": mode, "host": host, "policy": str(policy)}
        yield Finding.of(codes.TLS_MODE_REFUSED, ref, policy, **arguments)
    elif mode == "ISTIO_MUTUAL" and mesh.get_mode(pods, reader) == "outside":
        yield Finding.of(codes.MUTUAL_TLS_WITHOUT_SIDECAR, ref, rule=str(ref), host=host)


def check_envoy_hop(service: Ref, reader: Reader) -> Iterator[Finding]:
    """Check the connection from the built-in gateway, which has a sidecar only as a second hop."""
    if activator_path.is_always_in_path(service, reader):
        return  # `check_activator_hops` covers the connections that are made instead
    pods, is_second_hop = find_pods(service, reader), envoy_hop.load(reader) is not None
    gateways = list_deployments("gateway", reader)
    if caller := find_envoy_caller(reader):
        yield from check_authorization(pods, caller, "the built-in gateway", reader)
    elif (gateways or not is_second_hop) and (policy := mesh.find_strict_policy(pods, reader)):
        remedy = JOIN_MESH if is_second_hop else _AVOID_SIDECAR
        yield _report_plain_text(policy, "the built-in gateway", service, remedy)


def find_istio_caller(entry: str, reader: Reader) -> str:
    """Return the namespace of a Gateway's pods, or "" if it is unknown."""
    namespaces = authorization.find_gateway_pods(entry, reader).namespaces
    return min(namespaces) if len(namespaces) == 1 and istio_gateways.find(entry, reader) else ""


def find_envoy_caller(reader: Reader) -> str:
    """Return the namespace as which the built-in gateway calls pods, or "" outside the mesh."""
    modes = ("ambient", "sidecar") if envoy_hop.load(reader) else ("ambient",)
    gateways = map(Pods.of, list_deployments("gateway", reader))
    return next(
        (gateway.namespace for gateway in gateways if mesh.get_mode(gateway, reader) in modes), ""
    )


def check_activator_hops(revision: Ref, caller: str, reader: Reader) -> Iterator[Finding]:
    """Check the connections from a gateway to the activator, and from there to a revision."""
    activator = find_activator(reader)
    if activator is None:
        return
    ref, source = ref_of(activator), Pods.of(activator)
    is_own = bool(list_deployments("activator", reader))
    target, mode = find_pods(revision, reader), mesh.get_mode(source, reader)
    if mode == "outside" and (policy := mesh.find_strict_policy(target, reader)):
        remedy = JOIN_MESH if is_own else f"enable sidecar injection in namespace {ref.namespace}"
        yield _report_plain_text(policy, f"the activator ({ref})", revision, remedy)
    elif mode != "unknown":
        identity = "" if mode == "outside" else ref.namespace
        yield from check_authorization(target, identity, "the activator", reader)
    if caller:
        remedy = f"add namespace {caller} to the chart's mesh.allowFrom" if is_own else ""
        yield from check_authorization(source, caller, "the gateway", reader, remedy, ports.HTTP)


def find_activator(reader: Reader) -> Raw | None:
    """Return the Deployment of the chart's activator, or else of Knative's."""
    knative = Ref(*DEPLOYMENT, reader.settings.knative_namespace, "activator")
    return next(iter(list_deployments("activator", reader)), None) or reader.get(knative)


def list_deployments(component: str, reader: Reader) -> list[Raw]:
    """Return the Deployments of one of the chart's components."""
    return list(reader.list(DEPLOYMENT, None, controllers.build_labels(component)))


def _report_plain_text(policy: Ref, client: str, service: Ref, remedy: str) -> Finding:
    arguments = {"client": client, "namespace": service.namespace, "remedy": remedy}
    return Finding.of(codes.CLIENT_OUTSIDE_STRICT_MESH, policy, policy=str(policy), **arguments)


def check_authorization(
    pods: Pods, caller: str, client: str, reader: Reader, remedy: str = "", port: int = 0
) -> Iterator[Finding]:
    """Report a policy that denies all predictions from a namespace, or "" for outside the mesh."""
    if mesh.get_mode(pods, reader) not in ("sidecar", "ambient"):
        return
    if policy := authorization.find_total_denial(pods.workload, caller, reader, port):
        allow = f"add an ALLOW policy in namespace {pods.namespace} for source namespace {caller}"
        if authorization.needs_waypoint(reader.get(policy) or {}, pods.workload, reader):
            remedy = _USE_WAYPOINT
        yield Finding.of(
            codes.POLICY_DENIES_ALL_REQUESTS,
            policy,
            policy=str(policy),
            client=f"{client} in namespace {caller}" if caller else client,
            namespace=pods.namespace,
            remedy=remedy or (allow if caller else JOIN_MESH),
        )


def find_pods(service: Ref, reader: Reader) -> Pods:
    """Describe a Service's pods from their Deployment, or else from the spec that asks for them."""
    namespace, name = service.namespace, service.name
    selector = get_spec(reader.get(service) or {}).get("selector") or {}
    for candidate in (name, build_deployment_name(name)):
        if deployment := reader.get(Ref(*DEPLOYMENT, namespace, candidate)):
            pods = Pods.of(deployment)
            if selector.items() <= pods.labels.items():
                return pods
    labels = dict(selector)
    annotations: dict[str, str] = {}
    for holder in _list_pod_metadata(service, reader):
        labels |= labels_of(holder)
        annotations |= annotations_of(holder)
    return Pods(namespace, labels, annotations)


def _list_pod_metadata(service: Ref, reader: Reader) -> Iterator[Raw]:
    """Yield the objects whose labels and annotations are copied to the Service's pods."""
    if owner := knative_services.find_revision_owner(service, reader.snapshot):
        yield get_spec(owner).get("template") or {}
        return
    found = backends.identify(service, reader)
    if found and found.component and found.role != "alias" and (owner := reader.get(found.owner)):
        yield from (owner, {"metadata": get_spec(owner).get(found.component) or {}})
