"""Strip status, defaults and server metadata from objects, and mask Secret values.

These fields would otherwise bury the lines that actually changed.
"""

import base64
from collections.abc import Collection, Mapping
from typing import Any

from ingressctl.api.formats.mappings import get_mapping, omit_keys
from ingressctl.api.formats.messages.masking import MASK
from ingressctl.api.knative import keys
from ingressctl.api.refs import Raw
from ingressctl.plan.manifests import last_applied
from ingressctl.reconcile.diff import equality

HIDDEN_METADATA = frozenset(
    (
        "managedFields resourceVersion generation uid creationTimestamp selfLink "
        "deletionTimestamp deletionGracePeriodSeconds ownerReferences finalizers generateName"
    ).split()
)
LAST_APPLIED = last_applied.ANNOTATION
HIDDEN_ANNOTATIONS = frozenset(
    (LAST_APPLIED, "deployment.kubernetes.io/revision", keys.ROUTING_STATE_MODIFIED)
)
_HIDDEN_KEYS: Mapping[str, Collection[str]] = {
    "annotations": HIDDEN_ANNOTATIONS,
    "labels": {"ingressctl.dev/pod-inputs"},
}
"""Bookkeeping. When the label's hash changes, the diff shows the pod template that caused it."""

_SERVICE_DEFAULTS: Mapping[str, Any] = {
    "internalTrafficPolicy": "Cluster",
    "ipFamilyPolicy": "SingleStack",
    "sessionAffinity": "None",
    "type": "ClusterIP",
}
_SERVICE_ASSIGNED = ("clusterIPs", "ipFamilies")


def redact(
    obj: Raw, *, everything: bool = False, other: Raw | None = None, side: str = ""
) -> Mapping[str, Any]:
    """Return the object for display. With `everything`, only Secrets are masked.

    `other` is the other side of a diff. A Secret value that differs from it gets `side` added to
    its mask, which shows the change but not the value.
    """
    masked = _mask_secret(obj, other, side) if obj.get("kind") == "Secret" else obj
    if everything:
        return masked
    result = {key: masked[key] for key in ("apiVersion", "kind") if key in masked}
    result["metadata"] = _strip_metadata(masked)
    rest = {key: value for key, value in masked.items() if key not in result and key != "status"}
    if "spec" in rest:
        rest["spec"] = _strip_spec(masked)
    return {**result, **rest}


def _strip_metadata(obj: Raw) -> dict[str, Any]:
    kept = {}
    for key, value in (obj.get("metadata") or {}).items():
        if key in HIDDEN_METADATA:
            continue
        visible = omit_keys(value, *_HIDDEN_KEYS[key]) if value and key in _HIDDEN_KEYS else value
        if visible:
            kept[key] = visible
    return kept


def _strip_spec(obj: Raw) -> Any:
    kind = obj.get("kind")
    if kind == "HTTPRoute":
        return _strip_route_defaults(equality.normalize_spec(obj))
    spec = _strip_empty(obj["spec"])
    if kind == "Service" and isinstance(spec, dict):
        return _strip_service_defaults(spec)
    return spec


def _strip_route_defaults(spec: Mapping[str, Any]) -> dict[str, Any]:
    tidy = dict(spec)
    tidy["parentRefs"] = [
        _strip_defaults(item, equality.PARENT_DEFAULTS) for item in spec["parentRefs"]
    ]
    tidy["rules"] = [
        {**rule, "backendRefs": _strip_backend_defaults(rule["backendRefs"])}
        for rule in spec["rules"]
    ]
    cleaned: dict[str, Any] = _strip_empty(tidy)
    if any(parent.get("group") == "" for parent in tidy["parentRefs"]):
        cleaned["parentRefs"] = tidy["parentRefs"]  # "" is the core group, not the default
    return cleaned


def _strip_backend_defaults(backends: list[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Remove defaults, but keep the weight if there are several backends."""
    defaults = equality.BACKEND_DEFAULTS
    if len(backends) > 1:
        defaults = {key: value for key, value in defaults.items() if key != "weight"}
    return [_strip_defaults(backend, defaults) for backend in backends]


def _strip_defaults(value: Mapping[str, Any], defaults: Mapping[str, Any]) -> dict[str, Any]:
    return {key: item for key, item in value.items() if defaults.get(key, _NOTHING) != item}


_NOTHING = object()


def _strip_service_defaults(spec: dict[str, Any]) -> dict[str, Any]:
    stripped = omit_keys(spec, *_SERVICE_ASSIGNED)
    if stripped.get("clusterIP") != "None":
        stripped.pop("clusterIP", None)
    stripped = _strip_defaults(stripped, _SERVICE_DEFAULTS)
    if "ports" in stripped:
        stripped["ports"] = [
            _strip_defaults(port, {"protocol": "TCP"}) for port in stripped["ports"]
        ]
    return stripped


def _strip_empty(value: Any) -> Any:
    """Remove null and empty fields, which equal unset ones. List items are kept."""
    if isinstance(value, dict):
        cleaned = {}
        for key, item in value.items():
            if type(item) is not str and isinstance(item, (dict, list)):
                if kept := _strip_empty(item):
                    cleaned[key] = kept
            elif item is not None and item != "":
                cleaned[key] = item
        return cleaned
    if isinstance(value, list):
        return [_strip_empty(item) for item in value]
    return value


def _mask_secret(obj: Raw, other: Raw | None, side: str) -> Raw:
    """Mask a Secret's values and its last-applied-configuration annotation."""
    values = _merge_secret_data(obj)
    others = values if other is None else _merge_secret_data(other)
    data = {
        key: MASK if others.get(key, value) == value else f"{MASK} ({side})"
        for key, value in values.items()
    }
    hidden = omit_keys(obj, "data", "stringData")
    metadata = {**(obj.get("metadata") or {})}
    if LAST_APPLIED in (metadata.get("annotations") or {}):
        metadata["annotations"] = {**metadata["annotations"], LAST_APPLIED: MASK}
    return {**hidden, "metadata": metadata, **({"data": data} if data else {})}


def _merge_secret_data(secret: Raw) -> dict[str, Any]:
    """Merge `stringData` over `data`, as the API server does."""
    data, plain = get_mapping(secret, "data"), get_mapping(secret, "stringData")
    encoded = {key: base64.b64encode(str(value).encode()).decode() for key, value in plain.items()}
    return {**data, **encoded}
