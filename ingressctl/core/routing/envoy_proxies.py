"""Read the EnvoyProxy settings that decide who can reach a Gateway's pods."""

import hashlib
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kinds import ENVOY_GATEWAY_GROUP
from ingressctl.api.refs import Kind, Raw, Ref, ref_of
from ingressctl.core.kinds import GATEWAY, SERVICE
from ingressctl.core.snapshot import Reader

ENVOY_PROXY: Kind = (ENVOY_GATEWAY_GROUP, "EnvoyProxy")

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
    name = str(get_mapping(gateway, "spec").get("gatewayClassName"))
    gateway_class = reader.get(Ref(GATEWAY[0], "GatewayClass", "", name))
    infrastructure = get_mapping(gateway, "spec", "infrastructure")
    own = _load_parameters(infrastructure, ref_of(gateway).namespace, reader)
    shared = gateway_class and _load_parameters(get_mapping(gateway_class, "spec"), "", reader)
    if own is None or shared is None:
        return None
    if shared.get("mergeGateways") is True:
        return _build_exposure(_get_service(shared), name, is_merged=True)
    inherited = shared if not own or own.get("mergeType") not in (None, "Replace") else {}
    service = {**_get_service(inherited), **_get_service(own)}
    return _build_exposure(service, "/".join(ref_of(gateway)[2:]), is_merged=False)


def _build_exposure(service: Raw, owner: str, *, is_merged: bool) -> Exposure:
    """Describe the Service that Envoy Gateway creates for its proxies.

    It is named after its owner, which is the Gateway or a merged GatewayClass.
    """
    readable = owner.replace("/", "-")[:_MAX_READABLE_NAME].removesuffix("-")
    digest = hashlib.sha256(owner.encode(errors="replace")).hexdigest()[:8]
    name = str(service.get("name") or f"envoy-{readable}-{digest}")
    patch = str(get_mapping(service, "patch").get("value"))
    return Exposure(
        str(service.get("type") or "LoadBalancer"),
        is_merged,
        Ref(*SERVICE, _DEFAULT_NAMESPACE, name),
        is_patched=any(word in patch for word in ("externalIPs", "LoadBalancer", "NodePort")),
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


def _get_service(spec: Raw) -> Raw:
    return get_mapping(spec, "provider", "kubernetes", "envoyService")
