"""Identify the implementation behind a Gateway, for behavior that the specification leaves open."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import GATEWAY
from ingressctl.core.world import Reads

HEADER_FILTERS = frozenset({"RequestHeaderModifier", "ResponseHeaderModifier"})
STANDARD_FILTERS = HEADER_FILTERS | {"URLRewrite", "RequestRedirect", "RequestMirror", "CORS"}


def is_istio(entry: str, reads: Reads) -> bool:
    """Return whether Istio serves a Gateway, judging by its class's controllerName or name."""
    class_name, known = _find_class(entry, reads)
    controller = str((known.get("spec") or {}).get("controllerName") or class_name)
    return controller.partition("/")[0] in ("istio", "istio.io")


def lacks_feature(entry: str, feature: str, reads: Reads) -> bool:
    """Return whether a Gateway's class lists its supported features, and omits this one."""
    listed = (_find_class(entry, reads)[1].get("status") or {}).get("supportedFeatures")
    if not listed or not isinstance(listed, list):
        return False
    # Gateway API 1.1 and earlier list plain names.
    return feature not in (item.get("name") if isinstance(item, dict) else item for item in listed)


def _find_class(entry: str, reads: Reads) -> tuple[str, Raw]:
    """Return the name of a Gateway's class and the GatewayClass, which is empty if unknown."""
    namespace, _, name = entry.partition("/")
    gateway = reads.get(Ref(*GATEWAY, namespace, name)) or {}
    class_name = str((gateway.get("spec") or {}).get("gatewayClassName") or "")
    return class_name, reads.get(Ref(GATEWAY[0], "GatewayClass", "", class_name)) or {}


def iter_istio_errors(rule: Raw) -> Iterator[str]:
    """Yield the reasons for which istiod rejects a rule."""
    for item in rule.get("filters") or ():
        if item.get("type") not in STANDARD_FILTERS:
            yield f"Istio does not support filter {item.get('type')}"
    for backend in rule.get("backendRefs") or ():
        for item in backend.get("filters") or ():
            if backend.get("weight") != 0 and item.get("type") not in HEADER_FILTERS:
                yield f"Istio does not support filter {item.get('type')} on a backendRef"
