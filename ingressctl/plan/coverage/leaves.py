"""Flatten an object into its scalar fields, and find those that differ between two versions."""

import json
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from ingressctl.api.refs import Raw

Path = tuple[str, ...]

_NOT_CONTENT = ("apiVersion", "kind", "metadata", "status")
_IDENTIFYING_FIELDS = ("name", "match", "matches", "conditions")


class Leaf(NamedTuple):
    """A scalar or an empty mapping. `path` has no list indexes, and so names a field of a kind.

    For example, ``spec.ports[1].port: 80`` has the path ``("spec", "ports", "port")``, the value
    ``"80"`` and the indexes ``(1,)``.
    """

    path: Path
    value: str
    indexes: tuple[int, ...]
    identities: tuple[str, ...]
    """The name or the match of each list item on the path, or else its whole content."""

    @property
    def setting(self) -> tuple[Path, str]:
        """The field and its value, regardless of the list item that has them."""
        return self.path, self.value


def list_leaves(obj: Raw | None) -> list[Leaf]:
    """Return the leaves of an object's labels, annotations and content, but not of its status."""
    if obj is None:
        return []
    metadata = {key: obj["metadata"].get(key) for key in ("labels", "annotations")}
    fields = {"metadata": metadata, **get_content(obj)}
    return [leaf for leaf in _flatten(fields, Leaf((), "", (), ())) if not _is_empty_section(leaf)]


def _is_empty_section(leaf: Leaf) -> bool:
    """Return whether the leaf is ``{}`` in place of a whole spec, or of all labels or annotations.

    Only inside such a section does an empty mapping have a meaning.
    """
    section_depth = 2 if leaf.path[0] == "metadata" else 1
    return leaf.value == "{}" and len(leaf.path) <= section_depth


def subtract(leaves: Sequence[Leaf], others: Sequence[Leaf]) -> list[Leaf]:
    """Return the leaves that `others` lacks.

    A leaf stays the same if its list items keep their positions, or else their names or matches.
    So neither inserting a rule nor editing its match counts as a change of its other fields.
    """
    by_index = {(leaf.setting, leaf.indexes) for leaf in others}
    unmatched = Counter((leaf.setting, leaf.identities) for leaf in others)
    missing = []
    for leaf in leaves:
        # Each of the other leaves can match one leaf by identity.
        if unmatched[leaf.setting, leaf.identities] > 0:
            unmatched[leaf.setting, leaf.identities] -= 1
        elif (leaf.setting, leaf.indexes) not in by_index:
            missing.append(leaf)
    return missing


def list_changed(before: Raw | None, after: Raw | None) -> list[Leaf]:
    """Return the leaves that only one of two versions has."""
    old, new = list_leaves(before), list_leaves(after)
    return [*subtract(new, old), *subtract(old, new)]


def list_reordered(old: Sequence[Leaf], new: Sequence[Leaf]) -> list[Leaf]:
    """Return a leaf of each field that keeps its values, but has them in another order."""
    old_values, new_values = _group_values(old), _group_values(new)
    last_leaves = {leaf.path: leaf for leaf in new}
    reordered = []
    for path, values in new_values.items():
        previous = old_values.get(path, [])
        if values != previous and sorted(values) == sorted(previous):
            reordered.append(last_leaves[path])
    return reordered


def _group_values(leaves: Sequence[Leaf]) -> dict[Path, list[str]]:
    """Return the values of each field, in the order of the lists."""
    values: dict[Path, list[str]] = {}
    for leaf in leaves:
        values.setdefault(leaf.path, []).append(leaf.value)
    return values


def get_content(obj: Raw | None) -> Raw:
    """Return an object without its identity, metadata and status."""
    return {key: value for key, value in (obj or {}).items() if key not in _NOT_CONTENT and value}


def _flatten(value: Any, parent: Leaf) -> Iterator[Leaf]:
    """Yield the leaves of a value. `parent` holds its position in the object."""
    path, _, indexes, identities = parent
    if isinstance(value, list):
        seen: Counter[str] = Counter()
        for index, item in enumerate(value):
            # Number the items with one identity, such as two rules with the same match.
            name = _identify(item)
            seen[name] += 1
            inner = Leaf(path, "", (*indexes, index), (*identities, f"{name} {seen[name]}"))
            yield from _flatten(_to_entry(item), inner)
    elif isinstance(value, dict) and value:
        for key, item in value.items():
            yield from _flatten(item, Leaf((*path, str(key)), "", indexes, identities))
    elif value is not None:
        text = str(value).lower() if isinstance(value, bool) else str(value)
        yield Leaf(path, text, indexes, identities)


def _identify(item: Any) -> str:
    """Return what identifies a list item: its name or match, or else its whole content."""
    fields = item if isinstance(item, dict) else {}
    name = next((fields[key] for key in _IDENTIFYING_FIELDS if fields.get(key)), item)
    return json.dumps(name, sort_keys=True, default=str)


def _to_entry(item: Any) -> Any:
    """Read ``{name: Host, value: a}`` as ``{Host: a}``, so that a rule can name the header."""
    is_pair = isinstance(item, dict) and item.keys() == {"name", "value"}
    return {str(item["name"]): item["value"]} if is_pair else item
