"""Find the Service in front of a Gateway API Gateway's pods, and whether it is exposed."""

from typing import NamedTuple

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.gateway_features import ENVOY_GATEWAY
from ingressctl.api.refs import Raw, Ref, annotations_of, ref_of, uid_of
from ingressctl.core import naming
from ingressctl.core.kinds import GATEWAY, GATEWAY_CLASS, SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.provider import get_traits
from ingressctl.core.routing import envoy_proxies
from ingressctl.core.snapshot import Reader

ISTIO_SERVICE_TYPE = "networking.istio.io/service-type"
LOCAL_LABEL = "ingressctl.dev/local-gateway"
"""Marks a cluster-local Gateway, which aliases use if the configuration names no usable one."""
_LOCAL_SERVICE = "ingressctl.dev/local-gateway-service"

_ISTIO = "istio.io/gateway-controller"
_STANDARD_LABEL = f"{GATEWAY[0]}/gateway-name"
_ENVOY_GATEWAY_LABEL = "gateway.envoyproxy.io/owning-gateway"


class GatewayService(NamedTuple):
    """`is_private` means that neither a load balancer nor a node port leads to the Gateway."""

    ref: Ref
    is_private: bool


def find(gateway: Ref, reader: Reader) -> GatewayService | None:
    """Return the Gateway's Service. For files that lack it, return the one that will be created."""
    owned = {
        f"{_ENVOY_GATEWAY_LABEL}-name": gateway.name,
        f"{_ENVOY_GATEWAY_LABEL}-namespace": gateway.namespace,
    }
    found = reader.list(SERVICE, gateway.namespace, {_STANDARD_LABEL: gateway.name})
    if found := found or reader.list(SERVICE, None, owned):
        return GatewayService(ref_of(found[0]), all(map(is_private, found)))
    obj = reader.get_manifest(gateway)
    if obj is None or presence.is_complete(SERVICE, gateway.namespace, reader):
        return None
    return None if uid_of(obj) else _predict(obj, reader)  # a stored one has its Service already


def _predict(gateway: Raw, reader: Reader) -> GatewayService | None:
    """Predict the Service that a Gateway's controller creates, or return None.

    Only the Services of Istio and Envoy Gateway are known, and only without fixed addresses.
    """
    spec, own = get_mapping(gateway, "spec"), ref_of(gateway)
    if spec.get("addresses"):
        return None
    name = str(spec.get("gatewayClassName"))
    gateway_class = reader.get(Ref(*GATEWAY_CLASS, "", name)) or {}
    controller = get_mapping(gateway_class, "spec").get("controllerName")
    if controller == ENVOY_GATEWAY.controller:
        exposure = envoy_proxies.read_exposure(gateway, reader)
        if exposure is None or exposure.is_patched:
            return None
        return GatewayService(exposure.service, exposure.service_type == "ClusterIP")
    if name != "istio" and controller != _ISTIO:
        return None
    ref = Ref(*SERVICE, own.namespace, f"{own.name}-{name}")
    return GatewayService(ref, annotations_of(gateway).get(ISTIO_SERVICE_TYPE) == "ClusterIP")


def list_marked(reader: Reader) -> list[tuple[str, str]]:
    """Return the NAMESPACE/NAME of each marked Gateway, with the DNS name of its Service.

    Only those beside the configuration count, or a tenant could draw others' calls to its own.
    """
    kinds = sorted(
        {kind for item in reader.providers.values() for kind in get_traits(item).gateway_kinds}
    )
    return [
        ("/".join(ref_of(obj)[2:]), qualify(annotations_of(obj).get(_LOCAL_SERVICE, ""), reader))
        for kind in kinds
        for obj in reader.list(kind, reader.settings.config_namespace, {LOCAL_LABEL: "true"})
    ]


def assume_marked(reader: Reader) -> tuple[str, str]:
    """Return the usual name and Service of the chart's local Gateway, which files do not show."""
    host = qualify("ingressctl-ingressctl-local.envoy-gateway-system", reader)
    return f"{reader.settings.config_namespace}/{presence.CHART_GATEWAY}", host


def qualify(host: str, reader: Reader) -> str:
    """Return a Service's full name. DNS applies no search path to the target of an alias."""
    name, namespace, rest = service_hosts.split(host)
    if not namespace or rest not in ("", ".svc"):
        return host
    return naming.internal_host(name, namespace, reader.settings.cluster_domain)


def is_private(service: Raw) -> bool:
    """Return whether only pods can reach a Service."""
    spec = get_mapping(service, "spec")
    return (spec.get("type") or "ClusterIP") == "ClusterIP" and not spec.get("externalIPs")


def list_parents(route: Raw) -> list[tuple[Ref, Raw]]:
    """Return each Gateway of an HTTPRoute with the parentRef that names it."""
    own = ref_of(route).namespace
    return [
        (Ref(*GATEWAY, parent.get("namespace") or own, str(parent.get("name"))), parent)
        for parent in get_mapping(route, "spec").get("parentRefs") or ()
        if (parent.get("kind") or GATEWAY[1]) == GATEWAY[1]
    ]
