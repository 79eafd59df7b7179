"""Build and read the mappings of JSON objects."""

import json
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, TypeGuard

from ingressctl.api.refs import MAPPINGS, Raw


def omit_empty(**fields: object) -> dict[str, Any]:
    """Omit empty and zero fields, as Go's `omitempty` and protobuf JSON do."""
    return {name: value for name, value in fields.items() if value}


def omit_keys(values: Mapping[str, Any], *keys: str) -> dict[str, Any]:
    """Return a shallow copy without these keys."""
    return {key: value for key, value in values.items() if key not in keys}


def select_keys(values: Mapping[str, Any], *keys: str) -> dict[str, Any]:
    """Return a shallow copy with only these keys. Those that are missing are left out."""
    return {key: values[key] for key in keys if key in values}


def get_mapping(value: object, *path: str) -> Raw:
    """Return the mapping at a path of keys, or an empty one if there is none."""
    for key in path:
        if type(value) is not dict and not _is_mapping(value):  # a hot path, mostly with dicts
            return {}
        value = value.get(key)
    return value if type(value) is dict or _is_mapping(value) else {}


def _is_mapping(value: object) -> TypeGuard[Raw]:
    return value is not None and isinstance(value, Mapping)


def get_list(value: object, key: str) -> list[Any]:
    """Return the list in a field, or an empty one."""
    found = get_mapping(value).get(key)
    return found if isinstance(found, list) else []


def get_text(value: object, *path: str) -> str:
    """Return the scalar at a path as text, or ""."""
    found = get_mapping(value, *path[:-1]).get(path[-1])
    return format_scalar(found) if isinstance(found, str | int | float) else ""


def format_scalar(value: object) -> str:
    """Return a value as text, with Booleans in lower case as in YAML."""
    return str(value).lower() if isinstance(value, bool) else str(value)


def list_items(parent: object, field: str) -> list[Raw]:
    """Return the mappings in a list field. Users may have edited a stored object."""
    items = parent.get(field) if isinstance(parent, MAPPINGS) else None
    return [item for item in items if isinstance(item, MAPPINGS)] if isinstance(items, list) else []


def iter_leaves(value: Any, path: str) -> Iterator[tuple[str, Any]]:
    """Yield each nested value that is not a mapping, with its dotted path below `path`."""
    if isinstance(value, dict):
        for key, item in value.items():
            yield from iter_leaves(item, f"{path}.{key}")
    else:
        yield path, value


def group_by[K, T](items: Iterable[T], get_key: Callable[[T], K]) -> dict[K, list[T]]:
    """Return the items by their key. Both keep the order of their first appearance."""
    groups: dict[K, list[T]] = {}
    for item in items:
        groups.setdefault(get_key(item), []).append(item)
    return groups


def parse_json(text: str | bytes, loads: Callable[[str | bytes], Any] = json.loads) -> Any:
    """Return the value of a JSON text, or None if it is invalid or nested too deeply."""
    try:
        return loads(text)
    except ValueError, RecursionError:
        return None
