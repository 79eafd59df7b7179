"""Compare desired and stored objects, ignoring API server defaults.

`is_equal` is exact after defaulting. `is_derivative` is KServe's looser comparison of HTTPRoutes,
in which empty desired fields match anything and, depending on the release, stored lists may be
longer. It is used with `--compat kserve`.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve.releases import Feature, Features
from ingressctl.api.refs import Raw, get_manifest
from ingressctl.core.drift import managed_fields

BACKEND_DEFAULTS = {"group": "", "kind": "Service", "weight": 1}
PARENT_DEFAULTS = {"group": "gateway.networking.k8s.io", "kind": "Gateway"}
PATH_DEFAULT = {"type": "PathPrefix", "value": "/"}


def is_equal(desired: Raw, stored: Raw, *, ignore_foreign: bool) -> bool:
    """Return whether labels, annotations and spec are equal after defaulting.

    With `ignore_foreign`, labels and annotations set by other field managers are ignored.
    """
    keys_agree = _has_equal_managed_keys if ignore_foreign else _has_equal_keys
    for field in managed_fields.MERGED:
        if not keys_agree(desired, stored, field):
            return False
    spec = normalize_spec(desired)
    # An object from a cluster is already defaulted, but one from a file may not be.
    return bool(spec == stored.get("spec") or spec == normalize_spec(stored))


def _has_equal_keys(desired: Raw, stored: Raw, field: str) -> bool:
    return _get_metadata_map(desired, field) == _get_metadata_map(stored, field)


def _has_equal_managed_keys(desired: Raw, stored: Raw, field: str) -> bool:
    desired_part, stored_part = _get_metadata_map(desired, field), _get_metadata_map(stored, field)
    if desired_part == stored_part:
        return True
    if not desired_part.items() <= stored_part.items():
        return False
    extra = stored_part.keys() - desired_part.keys()
    return not (extra and extra & managed_fields.get_owned_keys(stored, field))


def get_foreign_keys(desired: Raw, stored: Raw, field: str) -> dict[str, str]:
    """Return the labels or annotations that other field managers set."""
    own = {*_get_metadata_map(desired, field), *managed_fields.get_owned_keys(stored, field)}
    return {key: text for key, text in _get_metadata_map(stored, field).items() if key not in own}


def _get_metadata_map(obj: Raw, key: str) -> Mapping[str, str]:
    return (obj.get("metadata") or {}).get(key) or {}


def normalize_spec(obj: Raw) -> Any:
    """Return the spec with the API server's defaults filled in."""
    spec = obj.get("spec") or {}
    if obj.get("kind") != "HTTPRoute":
        return spec
    return {
        **spec,
        "parentRefs": [{**PARENT_DEFAULTS, **parent} for parent in spec.get("parentRefs") or ()],
        "rules": [_normalize_rule(rule) for rule in spec.get("rules") or ()],
    }


def _normalize_rule(rule: Mapping[str, Any]) -> dict[str, Any]:
    normal = dict(rule)
    normal["matches"] = [
        {**match, "path": {**PATH_DEFAULT, **(match.get("path") or {})}}
        for match in rule.get("matches") or [{"path": None}]
    ]
    normal["backendRefs"] = [
        {**BACKEND_DEFAULTS, **backend} for backend in rule.get("backendRefs") or ()
    ]
    return normal


def is_derivative(desired: Raw, stored: Raw, lacking: Features) -> bool:
    """Return whether a KServe without these features takes a stored HTTPRoute to be up to date."""
    counted: list[str] = []
    if Feature.ROUTE_LENGTH_COMPARISON not in lacking:
        counted += ("backendRefs",)
    if Feature.PARTIAL_ROUTE_COMPARISON in lacking:
        counted += ("hostnames", "parentRefs", "matches", "filters")
    if any(_count(desired, field) != _count(stored, field) for field in counted):
        return False
    return _is_derivative(get_manifest(desired), get_manifest(stored))


def _count(route: Raw, field: str) -> list[int]:
    """Return the length of a list in an HTTPRoute's spec, and in each of its rules."""
    spec = get_mapping(route, "spec")
    return [len(part.get(field) or ()) for part in (spec, *list_items(spec, "rules"))]


def _is_derivative(desired: Any, stored: Any) -> bool:
    """Apply Kubernetes' DeepDerivative, for which the number 0 is a value like any other."""
    if desired in (None, "", [], {}, ()):
        return True
    if isinstance(desired, Mapping):
        return isinstance(stored, Mapping) and all(
            _is_derivative(value, stored.get(key)) for key, value in desired.items()
        )
    if isinstance(desired, list | tuple):
        return (
            isinstance(stored, list | tuple)
            and len(stored) >= len(desired)
            and all(map(_is_derivative, desired, stored, strict=False))
        )
    return bool(desired == stored)
