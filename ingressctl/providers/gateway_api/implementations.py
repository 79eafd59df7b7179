"""Identify the implementation behind a Gateway, for behavior that the specification leaves open."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import GATEWAY
from ingressctl.core.world import Reads

HEADER_FILTERS = frozenset({"RequestHeaderModifier", "ResponseHeaderModifier"})
STANDARD_FILTERS = HEADER_FILTERS | {"URLRewrite", "RequestRedirect", "RequestMirror"}


def is_istio(entry: str, reads: Reads) -> bool:
    """Return whether Istio serves a Gateway, judging by its class's controllerName or name."""
    namespace, _, name = entry.partition("/")
    gateway = reads.get(Ref(*GATEWAY, namespace, name)) or {}
    class_name = str((gateway.get("spec") or {}).get("gatewayClassName") or "")
    known = reads.get(Ref(GATEWAY[0], "GatewayClass", "", class_name)) or {}
    controller = str((known.get("spec") or {}).get("controllerName") or class_name)
    return controller.partition("/")[0] in ("istio", "istio.io")


def iter_istio_errors(rule: Raw) -> Iterator[str]:
    """Yield the reasons for which istiod rejects a rule."""
    for item in rule.get("filters") or ():
        if item.get("type") not in (*STANDARD_FILTERS, "CORS"):
            yield f"Istio does not support filter {item.get('type')}"
    for backend in rule.get("backendRefs") or ():
        for item in backend.get("filters") or ():
            if backend.get("weight") != 0 and item.get("type") not in HEADER_FILTERS:
                yield f"Istio does not support filter {item.get('type')} on a backendRef"
