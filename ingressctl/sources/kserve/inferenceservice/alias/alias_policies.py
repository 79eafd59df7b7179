"""Find the policies that the alias of an in-cluster split would bypass, or that would block it.

Any pod that reaches the local gateway can call the alias, and the predictor then sees the gateway
as its client. So a policy that tells clients apart rules the alias out, and so does one whose
effect is unknown.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from ingressctl.api.access.settings import IN_CLUSTER
from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve.inferenceservices import Component, InferenceService
from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of, ref_of
from ingressctl.core.kinds import (
    AUTHORIZATION_POLICY,
    DEPLOYMENT,
    NETWORK_POLICY,
    PEER_AUTHENTICATION,
)
from ingressctl.core.routing import mesh_proxies, network_policies
from ingressctl.core.routing.network_policies import Pods, Port, Verdict
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.inferenceservice.alias import local_gateway
from ingressctl.sources.kserve.inferenceservice.alias.local_gateway import LocalGateway
from ingressctl.sources.kserve.pods.names import SERVICE_LABEL

_KINDS = (NETWORK_POLICY, AUTHORIZATION_POLICY, PEER_AUTHENTICATION)
_ISTIO_ROOT = "istio-system"


class PodMetadata(NamedTuple):
    """The labels and annotations of a component's pods."""

    labels: Mapping[str, str]
    annotations: Mapping[str, str]


def read_pods(service: InferenceService, component: str, reader: Reader) -> PodMetadata:
    """Return the metadata of the pods of the predictor, the transformer or the explainer."""
    spec = getattr(service.spec, component)
    return _read_pods(service, component, spec, service.object_name(component), reader)


def find_bypassed(service: InferenceService, gateway: LocalGateway, reader: Reader) -> str:
    """Return why the alias may let a client past a policy or be stopped by one, or ""."""
    if service.annotations.get(IN_CLUSTER, "").lower() == "true":
        return f"{IN_CLUSTER} restricts the calls that pass the cluster-local gateway"
    unreadable = reader.settings.forbidden.intersection(_KINDS)
    if unreadable and reader.snapshot.is_live:  # a command's user may see less than the controller
        return f"the controller may not list objects of the kind {min(unreadable)[1]}"
    anyone = Pods()
    open_to_all = (
        network_policies.evaluate(anyone, pods, Port(), reader)
        for pods in _list_backends(service, reader)
    )
    for verdict in (*open_to_all, *_evaluate_path(service, gateway, reader)):
        if not verdict.is_admitted:
            return _describe(verdict.policies[0])
    return _check_mesh(service, gateway, reader)


def find_blocking(service: InferenceService, gateway: LocalGateway, reader: Reader) -> Ref | None:
    """Return a NetworkPolicy that is certain to stop the calls through the gateway."""
    verdicts = _evaluate_path(service, gateway, reader)
    return next((item.policies[0] for item in verdicts if item.is_admitted is False), None)


def _describe(policy: Ref) -> str:
    return f"calls through the cluster-local gateway may bypass {policy}, or be stopped by it"


def _read_pods(
    service: InferenceService, component: str, spec: Component, name: str, reader: Reader
) -> PodMetadata:
    """Only the stored template has the runtime's metadata. The spec's is about to replace it."""
    stored = reader.get_manifest(Ref(*DEPLOYMENT, service.namespace, name)) or {}
    template = get_mapping(stored, "spec", "template")
    own = {"app": f"isvc.{name}", "component": component, SERVICE_LABEL: service.name}
    return PodMetadata(
        {**labels_of(template), **service.labels, **(spec.labels or {}), **own},
        {**annotations_of(template), **service.annotations, **(spec.annotations or {})},
    )


def _list_backends(service: InferenceService, reader: Reader) -> Iterator[Pods]:
    """Yield the pods of the predictor and of each canary, which inherits its labels."""
    stable = read_pods(service, "predictor", reader).labels
    yield Pods(service.namespace, stable, has_all_labels=True)
    for canary in service.canaries:
        name = service.canary_name(canary)
        own = _read_pods(service, "predictor", canary.predictor, name, reader).labels
        yield Pods(service.namespace, {**stable, **own}, has_all_labels=True)


def _evaluate_path(
    service: InferenceService, gateway: LocalGateway, reader: Reader
) -> Iterator[Verdict]:
    """Evaluate the connection from the callers to the gateway, and those to the backends."""
    stored = reader.get(gateway.service) or {}
    proxy = Pods(gateway.service.namespace, get_mapping(stored, "spec", "selector"))
    target = local_gateway.get_target_port(stored)
    port = Port(target) if isinstance(target, int) else Port(0, str(target) if target else None)
    callers = Pods(service.namespace)
    if service.spec.transformer is not None:
        labels = read_pods(service, "transformer", reader).labels
        callers = Pods(service.namespace, labels, has_all_labels=True)
    yield network_policies.evaluate(callers, proxy, port, reader)
    for backend in _list_backends(service, reader):
        yield network_policies.evaluate(proxy, backend, Port(), reader)


def _check_mesh(service: InferenceService, gateway: LocalGateway, reader: Reader) -> str:
    namespace = mesh_proxies.get_namespace(service.namespace, reader)
    predictor = read_pods(service, "predictor", reader)
    if mesh_proxies.has_other_sidecar(namespace, *predictor):
        return "the predictor is in a mesh whose policies ingressctl cannot read"
    selector = get_mapping(reader.get(gateway.service) or {}, "spec", "selector")
    proxy = Pods(gateway.service.namespace, selector)
    policies = list(filter(_may_deny, _list_policies(AUTHORIZATION_POLICY, proxy, reader)))
    if mesh_proxies.get_istio_mode(namespace, *predictor) != "outside":
        for pods in _list_backends(service, reader):
            policies += filter(_may_deny, _list_policies(AUTHORIZATION_POLICY, pods, reader))
            policies += filter(_is_strict, _list_policies(PEER_AUTHENTICATION, pods, reader))
    return _describe(ref_of(policies[0])) if policies else ""


def _list_policies(kind: tuple[str, str], pods: Pods, reader: Reader) -> Iterator[Raw]:
    """Yield Istio's policies that may apply to the pods. One with `targetRefs` has no selector."""
    for namespace in dict.fromkeys((pods.namespace, _ISTIO_ROOT)):
        for policy in reader.list(kind, namespace):
            selector = get_mapping(policy, "spec", "selector")
            if network_policies.match_pods(selector, pods) is not False:
                yield policy


def _may_deny(policy: Raw) -> bool:
    spec, action = get_mapping(policy, "spec"), get_text(policy, "spec", "action") or "ALLOW"
    if action == "AUDIT" or annotations_of(policy).get("istio.io/dry-run") == "true":
        return False
    return action != "ALLOW" or {} not in (spec.get("rules") or ())


def _is_strict(policy: Raw) -> bool:
    spec = get_mapping(policy, "spec")
    settings = (spec.get("mtls"), *get_mapping(spec, "portLevelMtls").values())
    return any(get_text(setting, "mode") == "STRICT" for setting in settings)
