"""Build and apply JSON merge patches (RFC 7386)."""

from collections.abc import Mapping
from typing import Any


def build_merge_patch(desired: Mapping[str, Any], stored: Mapping[str, Any]) -> dict[str, Any]:
    """Return the patch that turns `stored` into `desired`."""
    patch: dict[str, Any] = {key: None for key in stored if key not in desired}
    for key, value in desired.items():
        current = stored.get(key)
        if isinstance(value, Mapping) and isinstance(current, Mapping):
            inner = build_merge_patch(value, current)
            if inner:
                patch[key] = inner
        elif value != current:
            patch[key] = value
    return patch


def apply_merge_patch(stored: Any, patch: Mapping[str, Any]) -> dict[str, Any]:
    """Return a patched copy of `stored`."""
    result = dict(stored) if isinstance(stored, Mapping) else {}
    for key, value in patch.items():
        if value is None:
            result.pop(key, None)
        elif isinstance(value, Mapping):
            result[key] = apply_merge_patch(result.get(key), value)
        else:
            result[key] = value
    return result
