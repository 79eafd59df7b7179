"""A simplified model of server-side apply and managed fields.

Ownership is tracked per label, per annotation and per top-level key of spec, data and status.
Anything nested deeper is atomic. That matches routes, but is coarser than a real API server for
Deployments.
"""

from collections.abc import Iterator, Mapping
from typing import Any

import orjson

from tests.apiserver.statuses import StatusError

Path = tuple[str, ...]
Object = dict[str, Any]

_DEEP = ("spec", "data", "status")
_MERGED = ("labels", "annotations")


def clone(value: Any) -> Any:
    """Copy a JSON value. This is many times faster than `copy.deepcopy`."""
    return orjson.loads(orjson.dumps(value))


def flatten_fields(obj: Mapping[str, Any]) -> dict[Path, Any]:
    """Return the value of every field that a manager can own, by path."""
    found: dict[Path, Any] = {}
    for top, value in obj.items():
        if top in ("apiVersion", "kind"):
            continue
        if top == "metadata":
            found.update(_iter_metadata_fields(value))
        elif top in _DEEP and isinstance(value, Mapping):
            found.update({(top, key): inner for key, inner in value.items()})
        else:
            found[top,] = value
    return found


def _iter_metadata_fields(meta: Mapping[str, Any]) -> Iterator[tuple[Path, Any]]:
    for merged in _MERGED:
        for key, value in (meta.get(merged) or {}).items():
            yield ("metadata", merged, key), value
    for key in ("ownerReferences", "finalizers"):
        if key in meta:
            yield ("metadata", key), meta[key]


def set_field(obj: Object, path: Path, value: Any) -> None:
    """Set a field."""
    for key in path[:-1]:
        inner = obj.get(key)
        obj[key] = inner if isinstance(inner, dict) else {}
        obj = obj[key]
    obj[path[-1]] = clone(value)


def remove_field(obj: Object, path: Path) -> None:
    """Remove a field and any parents that become empty."""
    *above, last = path
    parents = [obj]
    for key in above:
        if not isinstance(parents[-1].get(key), dict):
            return
        parents.append(parents[-1][key])
    parents[-1].pop(last, None)
    for key, parent in zip(reversed(above), reversed(parents[:-1]), strict=True):
        if not parent[key] and key not in ("metadata", "spec"):
            del parent[key]


class FieldManagers:
    """The fields of one object, grouped by manager, operation and subresource."""

    def __init__(self) -> None:
        self._sets: dict[tuple[str, str, str], set[Path]] = {}
        self._times: dict[tuple[str, str, str], str] = {}

    def copy(self) -> FieldManagers:
        """Return an independent copy."""
        result = FieldManagers()
        result._sets = {key: set(owned) for key, owned in self._sets.items()}
        result._times = dict(self._times)
        return result

    def apply(
        self, stored: Object, desired: Mapping[str, Any], manager: str, *, force: bool, when: str
    ) -> Object:
        """Return the object after an apply. Raise StatusError on a field conflict."""
        own_key, new = (manager, "Apply", ""), flatten_fields(desired)
        now = flatten_fields(stored)
        for path, value in new.items():
            other_keys = [
                key for key, owned in self._sets.items() if path in owned and key != own_key
            ]
            if other_keys and now.get(path) != value:
                if not force:
                    raise StatusError(409, f"conflict with {other_keys[0][0]!r}: .{'.'.join(path)}")
                for key in other_keys:
                    self._sets[key].discard(path)
        result = clone(stored)
        for path in self._sets.get(own_key, set()) - new.keys():
            if not any(path in owned for key, owned in self._sets.items() if key != own_key):
                remove_field(result, path)
        for path, value in new.items():
            set_field(result, path, value)
        if self._sets.get(own_key) != set(new) or flatten_fields(result) != now:
            self._times[own_key] = when
        self._sets[own_key] = set(new)
        self._drop_empty_managers()
        return result

    def record_update(
        self, before: Object, after: Object, manager: str, *, subresource: str, when: str
    ) -> None:
        """Give `manager` the fields it changed with a verb other than apply."""
        old, new = flatten_fields(before), flatten_fields(after)
        own_key = (manager, "Update", subresource)
        changed = {path for path, value in new.items() if old.get(path, self) != value}
        removed = old.keys() - new.keys()
        for owned in self._sets.values():
            owned.difference_update(changed | removed)
        if changed:
            self._sets.setdefault(own_key, set()).update(changed)
            self._times[own_key] = when
        self._drop_empty_managers()

    def to_managed_fields(self) -> list[dict[str, Any]]:
        """Return the value of metadata.managedFields."""
        return [
            {
                "manager": manager,
                "operation": operation,
                "apiVersion": "v1",
                "time": self._times.get((manager, operation, subresource), ""),
                "fieldsType": "FieldsV1",
                "fieldsV1": _to_fields_v1(owned),
                **({"subresource": subresource} if subresource else {}),
            }
            for (manager, operation, subresource), owned in self._sets.items()
        ]

    def _drop_empty_managers(self) -> None:
        self._sets = {key: owned for key, owned in self._sets.items() if owned}


def _to_fields_v1(paths: set[Path]) -> dict[str, Any]:
    tree: dict[str, Any] = {}
    for path in sorted(paths):
        at = tree
        for key in path:
            at = at.setdefault(f"f:{key}", {})
    return tree


def merge_patch(stored: Any, patch: Any) -> Any:
    """Apply a JSON merge patch (RFC 7386) to a copy of `stored`."""
    return clone(_merge(stored, patch))


def _merge(stored: Any, patch: Any) -> Any:
    if not isinstance(patch, Mapping):
        return patch
    result = dict(stored) if isinstance(stored, Mapping) else {}
    for key, value in patch.items():
        if value is None:
            result.pop(key, None)
        else:
            result[key] = _merge(result.get(key), value)
    return result
