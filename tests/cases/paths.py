"""The path language of the field cases: ``spec.rules[*].host``, ``data["a.b"]``.

Dotted names with ``[*]`` (all entries), ``*`` (all values of a map), ``[n]``,
``[key=value]`` (all entries that have it) and ``["quoted.key"]``.
"""

import re
from collections.abc import Iterable, Mapping
from typing import Any

_TOKEN = re.compile(
    r"""\[\*\]                        # all entries
      | \["(?P<quoted>[^"]*)"\]       # a key with dots
      | \[(?P<index>-?\d+)\]          # one entry
      | \[(?P<key>[^=\]]+)=(?P<value>[^\]]*)\]
      | \.?(?P<star>\*)
      | \.?(?P<name>[^.\[\]*]+)
    """,
    re.VERBOSE,
)


class PathSyntaxError(ValueError):
    """The path is malformed."""


def tokenize(path: str) -> list[re.Match[str]]:
    """Split a path into steps. Raise PathSyntaxError if it is malformed."""
    found: list[re.Match[str]] = []
    offset = 0
    while offset < len(path):
        match = _TOKEN.match(path, offset)
        if match is None:
            raise PathSyntaxError(f"path {path!r} cannot be read from character {offset}")
        found.append(match)
        offset = match.end()
    return found


def is_many(path: str) -> bool:
    """Return whether the path contains a wildcard."""
    return any(match[0] == "[*]" or match["star"] for match in tokenize(path))


def find(value: Any, path: str) -> list[Any]:
    """Return the values at `path`, in order. An empty path selects `value` itself."""
    found = [value]
    for match in tokenize(path):
        found = [item for parent in found for item in _step(parent, match)]
    return found


def _step(parent: Any, match: re.Match[str]) -> Iterable[Any]:
    if match[0] == "[*]":
        return parent if isinstance(parent, list | tuple) else ()
    if match["star"]:
        return parent.values() if isinstance(parent, Mapping) else ()
    if match["index"] is not None:
        number = int(match["index"])
        inside = isinstance(parent, list | tuple) and -len(parent) <= number < len(parent)
        return (parent[number],) if inside else ()
    if match["key"] is not None:
        entries = parent if isinstance(parent, list | tuple) else ()
        return (item for item in entries if _has(item, match["key"], match["value"]))
    name = match["quoted"] if match["quoted"] is not None else match["name"]
    return (parent[name],) if isinstance(parent, Mapping) and name in parent else ()


def _has(item: Any, key: str, value: str) -> bool:
    if not isinstance(item, Mapping) or key not in item:
        return False
    bare = value.strip("\"'")
    actual = item[key]
    text = str(actual).lower() if isinstance(actual, bool) else str(actual)
    return text == bare
