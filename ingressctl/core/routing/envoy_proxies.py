"""Read the EnvoyProxy settings that decide who can reach a Gateway's pods, and their names."""

import hashlib
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kinds import ENVOY_GATEWAY_GROUP
from ingressctl.api.refs import Kind, Raw, Ref, ref_of
from ingressctl.core.kinds import GATEWAY, SERVICE
from ingressctl.core.snapshot import Reader

ENVOY_PROXY: Kind = (ENVOY_GATEWAY_GROUP, "EnvoyProxy")
NAMED_KINDS = {
    "envoyService": "Service",
    "envoyDeployment": "Deployment",
    "envoyDaemonSet": "DaemonSet",
    "envoyHpa": "HorizontalPodAutoscaler",
    "envoyPDB": "PodDisruptionBudget",
}
"""The kinds of object that each Gateway needs for itself, by their field in an EnvoyProxy."""

_DEFAULT_NAMESPACE = "envoy-gateway-system"
_MAX_READABLE_NAME = 48


class Exposure(NamedTuple):
    """The type of a Gateway's Service, and whether all Gateways of its class share that Service."""

    service_type: str
    is_merged: bool
    service: Ref
    """The Service, if Envoy Gateway is installed in its default namespace."""
    is_patched: bool
    """Whether a patch may expose the Service in another way than its type does."""


def read_exposure(gateway: Raw, reader: Reader) -> Exposure | None:
    """Return how a Gateway is exposed, or None if the input lacks an object that decides it."""
    spec = _merge_parameters(gateway, reader)
    if spec is None:
        return None
    is_merged = spec.get("mergeGateways") is True
    class_name = get_text(gateway, "spec", "gatewayClassName")
    owner = class_name if is_merged else "/".join(ref_of(gateway)[2:])
    service = get_mapping(spec, "provider", "kubernetes", "envoyService")
    return _build_exposure(service, owner, is_merged=is_merged)


def read_own_settings(gateway: Raw, reader: Reader) -> Raw:
    """Return the Kubernetes settings of a Gateway's own proxies. Empty if merged or unknown."""
    spec = _merge_parameters(gateway, reader) or {}
    return {} if spec.get("mergeGateways") else get_mapping(spec, "provider", "kubernetes")


def list_names(settings: Raw) -> dict[str, str]:
    """Return the names that Kubernetes settings choose, by their field in `NAMED_KINDS`."""
    names = {field: _get_name(get_mapping(settings, field)) for field in NAMED_KINDS}
    return {field: name for field, name in names.items() if name}


def has_host_ports(settings: Raw) -> bool:
    """Return whether a patch in Kubernetes settings makes the proxies listen on their nodes."""
    for field in ("envoyDeployment", "envoyDaemonSet"):
        pod = get_mapping(settings, field, "patch", "value", "spec", "template", "spec")
        ports = (
            port for item in list_items(pod, "containers") for port in list_items(item, "ports")
        )
        if pod.get("hostNetwork") or any(port.get("hostPort") for port in ports):
            return True
    return False


def _get_name(settings: Raw) -> str:
    return get_text(settings, "patch", "value", "metadata", "name") or get_text(settings, "name")


def _merge_parameters(gateway: Raw, reader: Reader) -> Raw | None:
    """Return the EnvoyProxy spec that applies to a Gateway, or None if the input lacks a part."""
    name = get_text(gateway, "spec", "gatewayClassName")
    gateway_class = reader.get(Ref(GATEWAY[0], "GatewayClass", "", name))
    infrastructure = get_mapping(gateway, "spec", "infrastructure")
    own = _load_parameters(infrastructure, ref_of(gateway).namespace, reader)
    shared = gateway_class and _load_parameters(get_mapping(gateway_class, "spec"), "", reader)
    if own is None or shared is None:
        return None
    if shared.get("mergeGateways") is True or not own:
        return shared
    inherited = {} if own.get("mergeType") in (None, "Replace") else shared
    return apply_merge_patch(inherited, {**own, "mergeGateways": False})  # only a class can merge


def _build_exposure(service: Raw, owner: str, *, is_merged: bool) -> Exposure:
    """Describe the Service that Envoy Gateway creates for its proxies.

    It is named after its owner, which is the Gateway or a merged GatewayClass.
    """
    readable = owner.replace("/", "-")[:_MAX_READABLE_NAME].removesuffix("-")
    digest = hashlib.sha256(owner.encode(errors="replace")).hexdigest()[:8]
    name = _get_name(service) or f"envoy-{readable}-{digest}"
    patched = get_mapping(service, "patch", "value", "spec")
    return Exposure(
        str(service.get("type") or "LoadBalancer"),
        is_merged,
        Ref(*SERVICE, _DEFAULT_NAMESPACE, name),
        is_patched=bool(patched.get("externalIPs"))
        or patched.get("type") not in (None, "ClusterIP"),
    )


def _load_parameters(holder: Raw, namespace: str, reader: Reader) -> Raw | None:
    """Return the spec of the EnvoyProxy in `parametersRef`: empty without one, None if missing."""
    ref = get_mapping(holder, "parametersRef")
    if ref.get("kind") != ENVOY_PROXY[1]:
        return {}
    obj = reader.get(
        Ref(*ENVOY_PROXY, namespace or str(ref.get("namespace")), str(ref.get("name")))
    )
    return obj and get_mapping(obj, "spec")
