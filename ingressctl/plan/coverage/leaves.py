"""Flatten an object into its scalar fields, and find those that differ between two versions."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from ingressctl.api.refs import Raw

Path = tuple[str, ...]

_NOT_CONTENT = ("apiVersion", "kind", "metadata", "status")
_IDENTIFYING_FIELDS = ("name", "match", "matches", "conditions")


class Leaf(NamedTuple):
    """A scalar or an empty mapping. `path` has no list indexes, and so names a field of a kind."""

    path: Path
    value: str
    indexes: tuple[int, ...]
    identities: tuple[str, ...]
    """The name or the match of each list item on the path, or else its whole content."""


def list_leaves(obj: Raw | None) -> list[Leaf]:
    """Return the leaves of an object's labels, annotations and content, but not of its status."""
    if obj is None:
        return []
    metadata = {key: obj["metadata"].get(key) for key in ("labels", "annotations")}
    fields = {"metadata": metadata, **get_content(obj)}
    # An empty mapping has a meaning inside a spec, but not in place of one.
    return [
        leaf
        for leaf in _flatten(fields, Leaf((), "", (), ()))
        if leaf.value != "{}" or len(leaf.path) > (2 if leaf.path[0] == "metadata" else 1)
    ]


def subtract(leaves: Sequence[Leaf], others: Sequence[Leaf]) -> list[Leaf]:
    """Return the leaves that `others` lacks.

    A leaf stays the same if its list items keep their positions, or else their names or matches.
    So neither inserting a rule nor editing its match counts as a change of its other fields.
    """
    by_index = {(leaf.path, leaf.value, leaf.indexes) for leaf in others}
    by_identity = Counter((leaf.path, leaf.value, leaf.identities) for leaf in others)
    moved = []
    for leaf in leaves:
        by_identity[leaf.path, leaf.value, leaf.identities] -= 1
        is_matched = by_identity[leaf.path, leaf.value, leaf.identities] >= 0
        if not is_matched and (leaf.path, leaf.value, leaf.indexes) not in by_index:
            moved.append(leaf)
    return moved


def list_changed(before: Raw | None, after: Raw | None) -> list[Leaf]:
    """Return the leaves that only one of two versions has."""
    old, new = list_leaves(before), list_leaves(after)
    return [*subtract(new, old), *subtract(old, new)]


def list_reordered(old: Sequence[Leaf], new: Sequence[Leaf]) -> list[Leaf]:
    """Return a leaf of each field that keeps its values, but has them in another order."""
    sequences: dict[Path, tuple[list[str], list[str]]] = {}
    for side, found in enumerate((old, new)):
        for leaf in found:
            sequences.setdefault(leaf.path, ([], []))[side].append(leaf.value)
    paths = {path for path, (a, b) in sequences.items() if a != b and sorted(a) == sorted(b)}
    return list({leaf.path: leaf for leaf in new if leaf.path in paths}.values())


def get_content(obj: Raw | None) -> Raw:
    """Return an object without its identity, metadata and status."""
    return {key: value for key, value in (obj or {}).items() if key not in _NOT_CONTENT and value}


def _flatten(value: Any, parent: Leaf) -> Iterator[Leaf]:
    path, _, indexes, identities = parent
    if isinstance(value, list):
        seen: Counter[str] = Counter()
        for index, item in enumerate(value):
            seen[name := _identify(item)] += 1  # two rules with one match are not alike
            inner = Leaf(path, "", (*indexes, index), (*identities, f"{name} {seen[name]}"))
            yield from _flatten(_to_entry(item), inner)
    elif isinstance(value, dict) and value:
        for key, item in value.items():
            yield from _flatten(item, Leaf((*path, str(key)), "", indexes, identities))
    elif value is not None:
        text = str(value).lower() if isinstance(value, bool) else str(value)
        yield Leaf(path, text, indexes, identities)


def _identify(item: Any) -> str:
    fields = item if isinstance(item, dict) else {}
    name = next((fields[key] for key in _IDENTIFYING_FIELDS if fields.get(key)), item)
    return json.dumps(name, sort_keys=True, default=str)


def _to_entry(item: Any) -> Any:
    """Read ``{name: Host, value: a}`` as ``{Host: a}``, so that a rule can name the header."""
    is_pair = isinstance(item, dict) and item.keys() == {"name", "value"}
    return {str(item["name"]): item["value"]} if is_pair else item
