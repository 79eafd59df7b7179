"""Find each position of a field in routes, and copy the routes with another value there."""

from collections.abc import Callable, Iterator
from functools import reduce
from itertools import permutations
from typing import Any

from ingressctl.api.records import Record, replace
from ingressctl.core.model import HeaderMatch, Host, PathMatch, Route, Rule, WeightedBackend
from ingressctl.core.values import Value
from ingressctl.providers.contract.fields.specimens import Routes, add_certificates

Path = tuple[str | int, ...]

_SETS = ("hosts", "entries", "matches", "splits", "mirrors")
"""The lists whose order does not decide which item applies."""


class Position(Record):
    """One occurrence of a field. `parents` leads from its route to the value that has the field."""

    path: Path
    parents: tuple[Value, ...]
    value: Any


def format_path(path: Path) -> str:
    """Return a path as in ``[0].groups[1].suffix``."""
    return "".join(f"[{step}]" if isinstance(step, int) else f".{step}" for step in path)


def find_positions(
    node: object, field: str, path: Path = (), parents: tuple[Value, ...] = ()
) -> Iterator[Position]:
    """Yield the positions of a field, given as ``Type.name``."""
    if isinstance(node, tuple):
        for index, item in enumerate(node):
            yield from find_positions(item, field, (*path, index), parents)
    elif isinstance(node, Value):
        kind = "Mirror" if path[-2:-1] == ("mirrors",) else type(node).__name__
        for name in node.__struct_fields__:
            value = getattr(node, name)
            if field == f"{kind}.{name}":
                yield Position((*path, name), (*parents, node), value)
            elif value and isinstance(value, tuple | Value):
                yield from find_positions(value, field, (*path, name), (*parents, node))


def substitute(routes: Routes, position: Position, value: object) -> Routes:
    """Return the routes with the value, and with the least that must change to keep them valid."""
    return tuple(_substitute(routes, position.path, value))


def substitute_all(routes: Routes, field: str, change: Callable[[Any], object]) -> Routes:
    """Set a field in every position to what `change` returns for the item that has the field."""
    for position in list(find_positions(routes, field)):
        routes = substitute(routes, position, change(position.parents[-1]))
    return routes


def add_twin(routes: Routes, position: Position, value: object) -> Iterator[Routes]:
    """Put a copy with the value before and after the list item that has the field.

    A provider that merges items by a key without this field then loses one of the two.
    """
    path = position.path
    depth = max(index for index, step in enumerate(path) if step in _SETS) + 1
    item: Any = reduce(_get_child, path[: depth + 1], routes)
    twin = _substitute(item, path[depth + 1 :], value)
    if twin != item:
        yield from (_substitute(routes, path[:depth], pair) for pair in permutations((item, twin)))


def _get_child(node: Any, step: str | int) -> Any:
    return node[step] if isinstance(step, int) else getattr(node, step)


def _substitute(node: Any, path: Path, value: object) -> Any:
    if not path:
        return value
    step, rest = path[0], path[1:]
    if isinstance(step, int):
        return (*node[:step], _substitute(node[step], rest, value), *node[step + 1 :])
    changed = replace(node, **{step: _substitute(getattr(node, step), rest, value)})
    return _repair(changed, node)


def _repair(node: Value, original: Any) -> Value:
    match node:
        case PathMatch(kind="regex") | HeaderMatch(kind="regex"):
            return replace(node, value=f"^{node.value.strip('^$')}$")
        case HeaderMatch(kind="present"):
            return replace(node, value="")
        case Host(kind="wildcard", reach="local"):
            return replace(node, kind="exact")
        case Host(kind="wildcard"):
            return replace(node, name=f"*.{node.name}")
        case Rule():
            return replace(node, splits=_balance(node.splits, original.splits))
        case Route() if node.tls and node.groups != original.groups:
            return add_certificates(node)
    return node


def _balance(
    splits: tuple[WeightedBackend, ...], original: tuple[WeightedBackend, ...]
) -> tuple[WeightedBackend, ...]:
    """Adjust the weights of the unchanged backends, so that all weights add up to 100."""
    if len(splits) == 1:
        return splits if splits[0].weight is None else (replace(splits[0], weight=100),)
    if sum(split.weight or 0 for split in splits) == 100:
        return splits
    if len({split.weight for split in splits}) == 1:  # twins
        return tuple(replace(split, weight=100 // len(splits)) for split in splits)
    kept = [split for split in splits if split in original]
    rest = 100 - sum(split.weight or 0 for split in splits if split not in kept)
    shares = {split: (rest + index) // len(kept) for index, split in enumerate(kept)}
    return tuple(replace(split, weight=shares.get(split, split.weight)) for split in splits)
