"""Build and read the mappings of JSON objects."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ingressctl.api.refs import MAPPINGS, Raw


def omit_empty(**fields: object) -> dict[str, Any]:
    """Omit empty and zero fields, as Go's `omitempty` and protobuf JSON do."""
    return {name: value for name, value in fields.items() if value}


def get_mapping(parent: object, key: str) -> Mapping[str, Any]:
    """Return `parent[key]`, or an empty mapping if it or the parent is not a mapping."""
    value = parent.get(key) if isinstance(parent, MAPPINGS) else None
    return value if value is not None and isinstance(value, MAPPINGS) else {}


def list_items(parent: object, field: str) -> list[Raw]:
    """Return the mappings in a list field. Users may have edited a stored object."""
    items = parent.get(field) if isinstance(parent, Mapping) else None
    return [item for item in items if isinstance(item, Mapping)] if isinstance(items, list) else []
