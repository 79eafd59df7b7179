"""Fields that a manager owns, as managedFields spell them, held against a wanted object.

An apply takes away what its manager owned and no longer sends. So an object whose stored
state says all that is wanted may still have to be applied: when we own more than that
(fieldsV1: ``f:`` a field, ``k:`` an entry of a list by its keys, ``v:`` a value of a set).
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import lru_cache
from typing import Any

import orjson

from ingressctl.api.refs import MAPPINGS
from ingressctl.core.values import Value


class Fields(Value, frozen=True):
    """What is owned of one value: of a mapping `names`, and more `below` some of them; of a list
    `entries` by their keys; of a set `values`."""

    names: frozenset[str] = frozenset()
    below: tuple[tuple[str, Fields], ...] = ()
    entries: tuple[tuple[Mapping[str, Any], Fields], ...] = ()
    values: tuple[Any, ...] = ()


@lru_cache(maxsize=1024)
def parse(text: bytes) -> Fields:
    """The fields of fieldsV1 as JSON; none where it is no such thing. They name fields and no
    values, so the thousands of objects of a cluster have a few texts between them."""
    try:
        return _fields(orjson.loads(text))
    except (ValueError, AttributeError, TypeError):
        return Fields()


def _fields(tree: Mapping[str, Any]) -> Fields:
    def marked(mark: str) -> list[tuple[str, Any]]:
        return [(key[2:], inner or {}) for key, inner in tree.items() if key.startswith(mark)]

    return Fields(
        frozenset(name for name, _ in marked("f:")),
        tuple((name, _fields(inner)) for name, inner in marked("f:") if inner),
        tuple((dict(orjson.loads(keys)), _fields(inner)) for keys, inner in marked("k:")),
        tuple(orjson.loads(value) for value, _ in marked("v:")),
    )


def exceed(owned: Fields, wanted: Any) -> bool:
    """Whether some owned field is not in the wanted value."""
    if owned.names and not (isinstance(wanted, MAPPINGS) and wanted.keys() >= owned.names):
        return True
    for name, inner in owned.below:
        if exceed(inner, wanted[name]):
            return True
    return _exceed_list(owned, wanted) if owned.entries or owned.values else False


def _exceed_list(owned: Fields, wanted: Any) -> bool:
    if not isinstance(wanted, (list, tuple)):
        return True
    for keys, inner in owned.entries:
        entry = _entry(keys, wanted)
        if entry is None or exceed(inner, entry):
            return True
    return not all(map(wanted.__contains__, owned.values))


def _entry(keys: Mapping[str, Any], wanted: Iterable[Any]) -> Any:
    """The entry of a list that has these values; defaults of keys count as absent."""
    for entry in wanted:
        if isinstance(entry, MAPPINGS) and keys.items() <= {**_DEFAULTS, **entry}.items():
            return entry
    return None


_DEFAULTS = {"protocol": "TCP"}
"""What the API server fills into keys of list entries."""
