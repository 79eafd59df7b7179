"""Identify the implementation behind a Gateway, for behavior that the specification leaves open."""

from collections.abc import Iterator
from fnmatch import fnmatchcase
from typing import NamedTuple

from ingressctl.api import gateway_features
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.gateway_features import Feature, Implementation
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Raw, Ref, labels_of
from ingressctl.core.kinds import GATEWAY
from ingressctl.core.routing import gateway_services
from ingressctl.core.snapshot import Reader

HEADER_FILTERS = frozenset({"RequestHeaderModifier", "ResponseHeaderModifier"})
STANDARD_FILTERS = HEADER_FILTERS | {"URLRewrite", "RequestRedirect", "RequestMirror", "CORS"}

_EXTERNAL_NAME_REFUSERS = {
    "gateway.envoyproxy.io/gatewayclass-controller": "Envoy Gateway",
    "io.cilium/gateway-controller": "Cilium",
    "traefik.io/gateway-controller": "Traefik",
}
_BY_CONTROLLER = {known.controller: known for known in gateway_features.KNOWN}
_USUAL_CLASS_NAMES = {"cilium": "Cilium", "eg": "Envoy Gateway", "traefik": "Traefik"}


class GatewayClass(NamedTuple):
    """The traits of a GatewayClass. `listed` is empty unless it publishes its features."""

    name: str
    implementation: Implementation
    listed: frozenset[str]

    def omits(self, feature: Feature) -> bool:
        """Return whether the class lists its supported features, but not this one."""
        name = feature.standard_name
        return bool(self.listed and name) and name not in self.listed

    def lacks(self, feature: Feature) -> bool:
        """Return whether the class cannot serve a feature. Its own list takes precedence."""
        if feature.standard_name in self.listed or feature in self.implementation.unlisted:
            return False
        return self.omits(feature) or self.implementation.lacks(feature)


def load_configured(entry: str, reader: Reader) -> Implementation:
    """Return the implementation that the settings name for a Gateway. Raises ConfigError.

    Generated routes follow this setting and not the GatewayClass, so that an upgrade of ingressctl
    or of the implementation changes no route.
    """
    if not reader.settings.controller.routes.reads_extensions:
        return gateway_features.BY_NAME[""]
    config = configmaps.load_gateway_implementation(reader.kserve_config("ingress"))
    if config is None or not _is_configured(entry, config, reader):
        return gateway_features.BY_NAME[""]
    return gateway_features.BY_NAME[config.gatewayImplementation]


def _is_configured(entry: str, config: configmaps.IngressConfig, reader: Reader) -> bool:
    """Return whether a Gateway is a public one, or a cluster-local one of the same class."""
    if entry in (config.kserveIngressGateway, *config.ingressGateways):
        return True
    own, public = (_get_manifest(name, reader) for name in (entry, config.kserveIngressGateway))
    if entry != config.localGateway and gateway_services.LOCAL_LABEL not in labels_of(own):
        return False
    classes = {get_text(obj, "spec", "gatewayClassName") for obj in (own, public) if obj}
    return len(classes) <= 1


def _get_manifest(entry: str, reader: Reader) -> Raw:
    namespace, _, name = entry.rpartition("/")
    return reader.get_manifest(Ref(*GATEWAY, namespace, name)) or {}


def find_configured_name(entry: str, reader: Reader) -> str:
    """Return the name of the configured implementation, or "" if it is unset or unreadable."""
    try:
        return load_configured(entry, reader).name
    except configmaps.ConfigError:
        return ""


def load_class(entry: str, reader: Reader) -> GatewayClass:
    """Return a Gateway's class. If the snapshot lacks it, its name indicates the implementation."""
    name, obj = _find_class(entry, reader)
    controller = (obj.get("spec") or {}).get("controllerName")
    matching = (
        known
        for known in gateway_features.KNOWN
        if controller == known.controller
        or (name and not controller and fnmatchcase(name, known.class_pattern))
    )
    listed = (obj.get("status") or {}).get("supportedFeatures")
    items = listed if isinstance(listed, list) else ()
    # Gateway API 1.1 and earlier list plain names.
    names = frozenset(str(item.get("name") if isinstance(item, dict) else item) for item in items)
    return GatewayClass(name, next(matching, gateway_features.GENERIC), names)


def identify(entry: str, route: Ref, reader: Reader) -> Implementation:
    """Return the implementation that serves a route on a Gateway, without the settings.

    The controller reads no GatewayClasses, but a route's status names each parent's controller.
    """
    if reported := _find_reported_controller(entry, route, reader):
        return _BY_CONTROLLER.get(reported, gateway_features.GENERIC)
    return load_class(entry, reader).implementation


def identify_reported(entry: str, route: Ref, reader: Reader) -> Implementation:
    """Return the implementation that a stored route's status names for a Gateway."""
    reported = _find_reported_controller(entry, route, reader)
    return _BY_CONTROLLER.get(reported, gateway_features.GENERIC)


def find_controller(entry: str, route: Ref, reader: Reader) -> str:
    """Return the controllerName behind a route's Gateway, or "" if it is unknown."""
    declared = get_text(_find_class(entry, reader)[1], "spec", "controllerName")
    return _find_reported_controller(entry, route, reader) or declared


def _find_reported_controller(entry: str, route: Ref, reader: Reader) -> str:
    for parent in ((reader.get(route) or {}).get("status") or {}).get("parents") or ():
        ref = parent.get("parentRef") or {}
        if f"{ref.get('namespace') or route.namespace}/{ref.get('name')}" == entry:
            return str(parent.get("controllerName") or "")
    return ""


def is_istio(entry: str, reader: Reader) -> bool:
    """Return whether Istio serves a Gateway, judging by its class's controllerName or name."""
    class_name, known = _find_class(entry, reader)
    controller = str((known.get("spec") or {}).get("controllerName") or class_name)
    return controller.partition("/")[0] in ("istio", "istio.io")


def find_external_name_refuser(entry: str, reader: Reader) -> str:
    """Return the name of a Gateway's implementation if it refuses ExternalName Services."""
    class_name, known = _find_class(entry, reader)
    if controller := (known.get("spec") or {}).get("controllerName"):
        return _EXTERNAL_NAME_REFUSERS.get(controller, "")
    return _USUAL_CLASS_NAMES.get(class_name, "")


def _find_class(entry: str, reader: Reader) -> tuple[str, Raw]:
    """Return the name of a Gateway's class and the GatewayClass, which is empty if unknown."""
    namespace, _, name = entry.partition("/")
    gateway = reader.get_manifest(Ref(*GATEWAY, namespace, name)) or {}
    class_name = str((gateway.get("spec") or {}).get("gatewayClassName") or "")
    return class_name, reader.get(Ref(GATEWAY[0], "GatewayClass", "", class_name)) or {}


def iter_istio_errors(rule: Raw) -> Iterator[str]:
    """Yield the reasons for which istiod rejects a rule."""
    for item in rule.get("filters") or ():
        if item.get("type") not in STANDARD_FILTERS:
            yield f"Istio does not support filter {item.get('type')}"
    for backend in rule.get("backendRefs") or ():
        for item in backend.get("filters") or ():
            if backend.get("weight") != 0 and item.get("type") not in HEADER_FILTERS:
                yield f"Istio does not support filter {item.get('type')} on a backendRef"
