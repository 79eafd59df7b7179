"""Find each position of a field in routes, and copy the routes with another value there."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ingressctl.api.records import Record, replace
from ingressctl.core.model import HeaderMatch, Host, PathMatch, Route, Rule, WeightedBackend
from ingressctl.core.values import Value
from ingressctl.providers.contract.fields.specimens import Routes, add_certificates

Path = tuple[str | int, ...]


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
            elif isinstance(value, tuple | Value):
                yield from find_positions(value, field, (*path, name), (*parents, node))


def substitute(routes: Routes, position: Position, value: object) -> Routes:
    """Return the routes with the value, and with the least that must change to keep them valid."""
    return tuple(_substitute(routes, position.path, value))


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
            return replace(node, value=f"^{node.value}$")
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
    """Let the backends that did not change share what the changed one leaves of 100."""
    if len(splits) == 1:
        return splits if splits[0].weight is None else (replace(splits[0], weight=100),)
    if sum(split.weight or 0 for split in splits) == 100:
        return splits
    kept = [split for split in splits if split in original]
    rest = 100 - sum(split.weight or 0 for split in splits if split not in kept)
    shares = {split: (rest + index) // len(kept) for index, split in enumerate(kept)}
    return tuple(replace(split, weight=shares.get(split, split.weight)) for split in splits)
