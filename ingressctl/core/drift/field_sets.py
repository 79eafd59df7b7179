"""Parse fieldsV1 field sets and compare them with a desired object.

Server-side apply removes fields that a manager owns but no longer sends. An object that already has
every desired value therefore still needs an apply if ingressctl owns extra fields. In fieldsV1,
``f:`` marks a field, ``k:`` a list item by its keys and ``v:`` a set member.
"""

from collections.abc import Iterable, Mapping
from functools import lru_cache
from typing import Any

import orjson

from ingressctl.api.refs import MAPPINGS
from ingressctl.core.values import Value


class FieldSet(Value, frozen=True):
    """The owned parts of a value.

    A mapping has field `names`, with nested sets in `below`. A list has keyed `entries`, and a set
    has `values`.
    """

    names: frozenset[str] = frozenset()
    below: tuple[tuple[str, FieldSet], ...] = ()
    entries: tuple[tuple[Mapping[str, Any], FieldSet], ...] = ()
    values: tuple[Any, ...] = ()


@lru_cache(maxsize=1024)
def parse(text: bytes) -> FieldSet:
    """Parse fieldsV1 JSON, returning an empty set if it is malformed.

    Field sets contain names, not values, so most objects share a few cache entries.
    """
    try:
        return _build_field_set(orjson.loads(text))
    except ValueError, AttributeError, TypeError:
        return FieldSet()


def _build_field_set(tree: Mapping[str, Any]) -> FieldSet:
    def select_prefixed(mark: str) -> list[tuple[str, Any]]:
        return [(key[2:], inner or {}) for key, inner in tree.items() if key.startswith(mark)]

    return FieldSet(
        frozenset(name for name, _ in select_prefixed("f:")),
        tuple((name, _build_field_set(inner)) for name, inner in select_prefixed("f:") if inner),
        tuple(
            (dict(orjson.loads(keys)), _build_field_set(inner))
            for keys, inner in select_prefixed("k:")
        ),
        tuple(orjson.loads(value) for value, _ in select_prefixed("v:")),
    )


def has_extra_fields(owned: FieldSet, desired: Any) -> bool:
    """Return whether any owned field is missing from the desired value."""
    if owned.names and not (isinstance(desired, MAPPINGS) and desired.keys() >= owned.names):
        return True
    for name, inner in owned.below:
        if has_extra_fields(inner, desired[name]):
            return True
    return _has_extra_items(owned, desired) if owned.entries or owned.values else False


def _has_extra_items(owned: FieldSet, desired: Any) -> bool:
    if not isinstance(desired, (list, tuple)):
        return True
    for keys, inner in owned.entries:
        entry = find_item(keys, desired)
        if entry is None or has_extra_fields(inner, entry):
            return True
    return not all(map(desired.__contains__, owned.values))


def find_item(keys: Mapping[str, Any], desired: Iterable[Any]) -> Any:
    """Return the list item that has these keys after defaulting, or None."""
    for entry in desired:
        if isinstance(entry, MAPPINGS) and keys.items() <= {**_DEFAULTS, **entry}.items():
            return entry
    return None


_DEFAULTS = {"protocol": "TCP"}
"""Defaults that the API server applies to the keys of list items."""
