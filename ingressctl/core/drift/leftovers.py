"""Find the fields that an object's controller wrote and no longer wants, and take them over.

Server-side apply removes only fields that the applying manager alone owns. After a take-over, the
previous controller still owns everything it wrote. Its unwanted fields are therefore moved to
ingressctl's managedFields entry, which changes nothing else, and the next apply removes them
together with the rest of the change.
"""

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

import orjson

from ingressctl.api.refs import MAPPINGS, Raw
from ingressctl.core.drift import field_sets, managed_fields, server_defaults
from ingressctl.core.drift.managed_fields import is_apply, is_controller
from ingressctl.core.drift.server_defaults import Defaults

Tree = Mapping[str, Any]
"""A field set in the fieldsV1 format."""

_EMPTY_STRUCTS = frozenset({"metadata", "resources", "securityContext"})
"""Go clients send these even when empty. Owning one says nothing about the fields inside it."""


def has_leftovers(stored: Raw, desired: Raw) -> bool:
    """Return whether a workload's spec has unwanted fields that its controller wrote.

    An object without managedFields comes from a file or a simulation, and has no other writer.
    """
    defaults = server_defaults.get_defaults(stored)
    specs = stored.get("spec"), desired.get("spec")
    if defaults is None or not server_defaults.has_extra_values("spec", *specs, defaults):
        return False
    entries = managed_fields.list_entries(stored)
    return not entries or any("f:spec" in tree for tree in _find(entries, stored, desired))


def take_over(stored: Raw, desired: Raw, manager: str) -> list[Raw] | None:
    """Return managedFields with which an apply by `manager` removes all leftovers.

    Returns None if it already would. The result can be written only if `stored` has its complete
    managedFields instead of the cached digest.
    """
    entries = managed_fields.list_entries(stored)
    found = _find(entries, stored, desired)
    own = next(
        (entry for entry in entries if entry.get("manager") == manager and is_apply(entry)),
        {"manager": manager, "operation": "Apply", "apiVersion": stored.get("apiVersion")},
    )
    others = [(entry, tree) for entry, tree in zip(entries, found, strict=True) if entry is not own]
    owned = _merge((_get_tree(own), *found))
    if owned == _get_tree(own) and not any(tree for _, tree in others):
        return None
    rest = ({**other, "fieldsV1": _subtract(_get_tree(other), tree)} for other, tree in others)
    return [*rest, {**own, "fieldsType": "FieldsV1", "fieldsV1": owned}]


def release_removed_fields(obj: Raw) -> Raw:
    """Return a written object without the ownership of spec fields that it no longer has.

    The API server does this at every write. Unless a simulation does it too, a removed field still
    looks unwanted, and the object never seems to have its desired spec.
    """
    entries = managed_fields.list_entries(obj)
    kept = [_release_removed(entry, obj.get("spec")) for entry in entries]
    if kept == entries:
        return obj
    return {**obj, "metadata": {**obj["metadata"], "managedFields": kept}}


def _release_removed(entry: Raw, spec: Any) -> Raw:
    tree = _get_tree(entry)
    if "f:spec" not in tree:
        return entry
    return {**entry, "fieldsV1": {**tree, "f:spec": _select_present(tree["f:spec"], spec)}}


def _select_present(owned: Tree, stored: Any) -> Tree:
    """Return the part of `owned` that exists in the stored value."""
    present: dict[str, Any] = {}
    for key, inner in owned.items():
        if not key.startswith(("f:", "k:")):  # the parent itself ("."), or a member of a set
            present[key] = inner
        elif (value := _look_up(key, stored)) is not None:
            present[key] = _select_present(inner, value)
    return present


def get_foreign_fields(stored: Raw) -> Tree:
    """Return the fields of every manager other than the object's current or former controller."""
    entries = managed_fields.list_entries(stored)
    return _merge(_get_tree(entry) for entry in entries if not is_controller(entry, stored))


def _get_tree(entry: Raw) -> Tree:
    return entry.get("fieldsV1") or {}


def _find(entries: Sequence[Raw], stored: Raw, desired: Raw) -> list[Tree]:
    """Return the leftovers of each entry in the spec, the labels and the annotations."""
    foreign = _merge(_get_tree(entry) for entry in entries if not is_controller(entry, stored))
    defaults = server_defaults.get_defaults(stored) or {}
    values = _select_content(stored), _select_content(desired)
    return [
        _select("", _get_tree(entry), foreign, *values, defaults=defaults)
        if is_controller(entry, stored)
        else {}
        for entry in entries
    ]


def _select_content(obj: Raw) -> Raw:
    meta = {field: obj["metadata"].get(field) or {} for field in managed_fields.MERGED}
    return {"metadata": meta, "spec": obj.get("spec") or {}}


def _select(
    parent: str, owned: Tree, foreign: Tree, stored: Any, desired: Any, *, defaults: Defaults
) -> Tree:
    """Return the part of `owned` that is stored, but neither desired, foreign nor a default."""
    found: dict[str, Any] = {}
    for key, inner in owned.items():
        value, desired_value = _look_up(key, stored), _look_up(key, desired)
        name = key[2:] if key.startswith("f:") else parent
        if value is None or value == desired_value or (not inner and name in _EMPTY_STRUCTS):
            continue
        if desired_value is None and server_defaults.is_default(parent, name, value, defaults):
            continue
        if desired_value is None and key not in foreign:
            found[key] = inner
        elif inner:
            shared = foreign.get(key) or {}
            if below := _select(name, inner, shared, value, desired_value, defaults=defaults):
                found[key] = below
        elif key not in foreign and server_defaults.has_extra_values(
            name, value, desired_value, defaults
        ):
            found[key] = inner  # an atomic list or map
    if "f:serviceAccountName" in found and "serviceAccount" in stored:
        found["f:serviceAccount"] = {}  # the API server would restore the name from this alias
    return found


def _look_up(key: str, value: Any) -> Any:
    """Return the field or list item that a fieldsV1 key names, or None."""
    if key.startswith("f:") and isinstance(value, MAPPINGS):
        return value.get(key[2:])
    if key.startswith("k:") and isinstance(value, (list, tuple)):
        try:
            return field_sets.find_item(dict(orjson.loads(key[2:])), value)
        except ValueError, TypeError:  # malformed managedFields in a manifest
            return None
    return None


def _merge(trees: Iterable[Tree]) -> Tree:
    merged: dict[str, Any] = {}
    for tree in trees:
        for key, inner in tree.items():
            merged[key] = _merge((merged[key], inner)) if key in merged else inner
    return merged


def _subtract(tree: Tree, part: Tree) -> Tree:
    """Remove the fields of `part` from a field tree.

    An emptied parent is dropped, because `{}` would mean that the parent itself is owned.
    """
    rest = {key: _subtract(tree[key], part[key]) for key in part.keys() & tree.keys()}
    return {key: rest.get(key, inner) for key, inner in tree.items() if rest.get(key, True)}
