"""Split a stored object by its managedFields into the parts that each field manager has written."""

from collections.abc import Iterable, Iterator, Mapping
from functools import reduce
from typing import Any, NamedTuple

import orjson

from ingressctl.api.formats.mappings import get_mapping, parse_json
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import Raw
from ingressctl.core.drift import field_sets, managed_fields

ListKeys = Mapping[str, tuple[str, ...]]
"""The fields that identify the items of a list, by the list's name."""


class Manager(NamedTuple):
    """An entry of managedFields. `fields` is its fieldsV1."""

    name: str
    is_server_side: bool
    time: str
    fields: Raw


class FieldOwners:
    """The field managers of an object. kubectl omits them from a dump unless it is asked."""

    def __init__(self, live: Raw) -> None:
        self._live = live
        self.managers = [
            Manager(
                entry.get("manager", ""),
                entry.get("operation") == "Apply",
                entry.get("time") or "",
                entry["fieldsV1"],
            )
            for entry in managed_fields.list_entries(live)
            if entry.get("fieldsV1") and entry.get("subresource") != "status"
        ]
        self._all_fields = _unite(self.managers)

    def extract(self, *managers: Manager) -> Raw:
        """Return the object with only the fields that any of these managers owns."""
        return _extract(self._live, _unite(managers), self._all_fields) if managers else {}

    def find_list_keys(self) -> ListKeys:
        """Return the keys of the lists whose items are owned one by one."""
        return dict(_iter_list_keys(self._all_fields))


def _unite(managers: Iterable[Manager]) -> Raw:
    return reduce(apply_merge_patch, (manager.fields for manager in managers), {})


def _extract(value: Any, fields: Raw, all_fields: Raw) -> Any:
    if not all_fields:  # no manager owns a part of the value, so it is atomic
        return value
    if isinstance(value, dict):
        return {
            name: _extract(inner, fields[key], all_fields[key])
            for name, inner in value.items()
            if (key := f"f:{name}") in fields
        }
    if isinstance(value, list):
        # Owning a field of an item does not keep the item. "." marks the item's own owners.
        owned = (key for key, inner in fields.items() if "." in inner or not inner)
        return [
            {**keys, **_extract(item, fields[key], all_fields[key])}
            for key in owned
            if (keys := _parse_item_key(key)) and (item := field_sets.find_item(keys, value))
        ]
    return value


def _iter_list_keys(fields: Raw, parent: str = "") -> Iterator[tuple[str, tuple[str, ...]]]:
    for key, inner in fields.items():
        if keys := _parse_item_key(key):
            # Manifests usually leave a port's protocol to its default.
            yield parent.removeprefix("f:"), tuple(name for name in keys if name != "protocol")
        yield from _iter_list_keys(inner, key)


def _parse_item_key(key: str) -> Raw:
    """Return the fields in a key such as ``k:{"name":"http"}``, or none for any other key."""
    return get_mapping(parse_json(key[2:], orjson.loads)) if key.startswith("k:") else {}
