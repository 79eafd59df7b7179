"""Find the fields of an object that a tree of names lacks, and tell typos from newer fields.

The API server prunes such a field, unless a newer CRD has it.
"""

import re
from collections.abc import Iterator, Mapping
from itertools import islice
from typing import Any, NamedTuple

from ingressctl.api import limits
from ingressctl.api.formats.messages import spelling
from ingressctl.api.refs import Raw

_OBJECT = frozenset({"apiVersion", "kind", "metadata", "spec", "status"})
_METADATA = frozenset(
    "annotations creationTimestamp deletionGracePeriodSeconds deletionTimestamp finalizers "
    "generateName generation labels managedFields name namespace ownerReferences "
    "resourceVersion selfLink uid".split()
)


class FieldTree(NamedTuple):
    """The valid field names at one level, and the subtrees to check below them.

    For a map with arbitrary keys, `each` is the subtree for every value. An open level accepts any
    name, and checks only its `children`. A detail, such as a pod's affinity, is checked too, but a
    field elsewhere is never assumed to belong in it.
    """

    names: frozenset[str]
    children: Mapping[str, FieldTree]
    each: FieldTree | None = None
    is_open: bool = False
    is_detail: bool = False


class UnknownField(NamedTuple):
    """An unknown field. `known` is the closest valid name, or "" if none is close."""

    path: str
    name: str
    known: str


def find(obj: Raw, tree: FieldTree) -> Iterator[UnknownField]:
    """Yield the object's unknown fields in document order."""
    return islice(_find_in(obj, tree, ""), limits.MAX_FINDINGS)


def may_be_newer(field: UnknownField, tree: FieldTree) -> bool:
    """Return whether a field is named like an API field, and resembles none at any level."""
    is_camel_case = field.name[:1].islower() and field.name.isalnum()
    return is_camel_case and not field.known and not _has_name(tree, field.name)


def find_home(field: UnknownField, tree: FieldTree) -> str:
    """Return the nearest path at which a field of this name is valid, or ""."""
    written = re.sub(r"\[\d+\]", "", field.path).split(".")

    def count_moves(path: list[str]) -> int:
        shared = sum(path[: end + 1] == written[: end + 1] for end in range(len(path)))
        return len(path) + len(written) - 2 * shared

    nearest = min(_iter_paths(tree, field.name), key=count_moves, default=None)
    return ".".join(nearest or ())


def _iter_paths(level: FieldTree, name: str) -> Iterator[list[str]]:
    if name in level.names:
        yield [name]
    for key, inner in _list_below(level).items():
        yield from ([key, *path] for path in _iter_paths(inner, name))


def _list_below(level: FieldTree) -> Mapping[str, FieldTree]:
    below = {"*": level.each} if level.each else level.children
    return {key: inner for key, inner in below.items() if not inner.is_detail}


def _has_name(level: FieldTree, name: str) -> bool:
    is_here = name in level.names or bool(spelling.find_other_number(name, level.names))
    return is_here or any(_has_name(inner, name) for inner in _list_below(level).values())


def _suggest(name: str, level: FieldTree) -> str:
    return spelling.find_other_number(name, level.names) or spelling.suggest(name, level.names)


def _find_in(value: Any, level: FieldTree, path: str) -> Iterator[UnknownField]:
    if isinstance(value, list):
        for index, item in enumerate(value):
            yield from _find_in(item, level, f"{path}[{index}]")
    if not isinstance(value, Mapping):
        return
    for name, inner in value.items():
        field_path = f"{path}.{name}" if path else str(name)
        if level.each is not None:
            yield from _find_in(inner, level.each, field_path)
        elif not level.is_open and name not in level.names:
            yield UnknownField(field_path, str(name), _suggest(str(name), level))
        elif name in level.children:
            yield from _find_in(inner, level.children[name], field_path)


def build_tree(leaves: str = "", /, **children: FieldTree) -> FieldTree:
    """Build a tree from space-separated leaf names and named subtrees."""
    return FieldTree(frozenset((*leaves.split(), *children)), children)


def build_object_tree(spec: FieldTree) -> FieldTree:
    """Return the tree of a Kubernetes object with the given spec."""
    return FieldTree(_OBJECT, {"metadata": METADATA, "spec": spec})


UNCHECKED = FieldTree(frozenset(), {}, is_open=True)
METADATA = FieldTree(_METADATA, {})
