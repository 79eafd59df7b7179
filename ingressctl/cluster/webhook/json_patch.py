"""Compute the JSON Patch (RFC 6902) between two documents."""

from collections.abc import Iterator, Mapping
from typing import Any


def diff(before: Any, after: Any, pointer: str = "") -> Iterator[dict[str, Any]]:
    """Yield the operations that turn `before` into `after`. A changed list is replaced whole."""
    if before == after:
        return
    if not (isinstance(before, Mapping) and isinstance(after, Mapping)):
        yield {"op": "replace", "path": pointer, "value": after}
        return
    for key in before:
        if key not in after:
            yield {"op": "remove", "path": _join(pointer, key)}
    for key, value in after.items():
        if key in before:
            yield from diff(before[key], value, _join(pointer, key))
        else:
            yield {"op": "add", "path": _join(pointer, key), "value": value}


def _join(pointer: str, key: str) -> str:
    return f"{pointer}/{key.replace('~', '~0').replace('/', '~1')}"
