"""Split gjson paths into components, handling brackets, quotes and escapes.

The syntax, including edge cases, follows tidwall/gjson 1.18 as used by KServe's router.
"""

import json
from collections.abc import Callable

from ingressctl.api.records import Record

OPENING = "[({"
CLOSING = "])}"


def trim(text: str) -> str:
    """Strip spaces and control characters from both ends."""
    return text.strip("".join(map(chr, range(33))))


def find_closing_quote(text: str, start: int) -> int:
    """Return the offset of the quote that closes `start`, or the length of the text."""
    pos = start + 1
    while pos < len(text) and text[pos] != '"':
        pos += 2 if text[pos] == "\\" else 1
    return min(pos, len(text))


def find_value_end(text: str) -> int:
    """Return the offset after the leading bracketed or quoted value.

    An unterminated value extends to the end of the text.
    """
    if text[:1] == '"':
        return min(find_closing_quote(text, 0) + 1, len(text))
    depth = 1
    pos = 1
    while pos < len(text):
        char = text[pos]
        if char == "\\":
            pos += 1
        elif char == '"':
            pos = find_closing_quote(text, pos)
        elif char in OPENING:
            depth += 1
        elif char in CLOSING:
            depth -= 1
            if depth == 0:
                return pos + 1
        pos += 1
    return len(text)


def unescape(quoted: str) -> str:
    """Decode JSON escapes, or drop the backslashes if the escapes are invalid."""
    try:
        return str(json.loads(f'"{quoted}"', strict=False))
    except ValueError:
        return quoted.replace("\\", "")


class KeyPart(Record):
    """The first component of a path, as applied to an object."""

    key: str
    wild: bool = False
    rest: str | None = None
    pipe: str | None = None


def parse_key_part(path: str, is_pipe: Callable[[str], bool]) -> KeyPart:
    """Split off the leading key. `is_pipe` decides whether a dot acts as a pipe."""
    key: list[str] = []
    wild = False
    pos = 0
    while pos < len(path):
        char = path[pos]
        if char == "\\":
            pos += 1
            key.append(path[pos : pos + 1])
        elif char == "|":
            return KeyPart("".join(key), wild, pipe=path[pos + 1 :])
        elif char == ".":
            rest = path[pos + 1 :]
            if rest and is_pipe(rest):
                return KeyPart("".join(key), wild, pipe=rest)
            return KeyPart("".join(key), wild, rest=rest)
        else:
            wild = wild or char in "*?"
            key.append(char)
        pos += 1
    return KeyPart("".join(key), wild)


class Query(Record):
    """A ``#(path op operand)`` query. Without an operator, the path only has to exist.

    If the closing bracket is missing, `closed` is False and the query is empty.
    """

    path: str = ""
    op: str = ""
    operand: str = ""
    every: bool = False
    closed: bool = True


class ArrayPart(Record):
    """The first component of a path, as applied to an array.

    `each` is the path after ``#.``, which is applied to every element.
    """

    part: str
    each: str | None = None
    query: Query | None = None
    rest: str | None = None
    pipe: str | None = None


def parse_array_part(path: str, is_pipe: Callable[[str], bool]) -> ArrayPart:
    """Split off the leading index, count or query."""
    each = path[2:] if path.startswith("#.") else None
    query, pos = _parse_leading_query(path)
    if query is not None and not query.closed:
        return ArrayPart(path, query=query)
    hashed = query is not None
    while pos < len(path):
        char = path[pos]
        if char == "|":
            return ArrayPart(path[:pos], each, query, pipe=path[pos + 1 :])
        if char == ".":
            rest = path[pos + 1 :]
            if rest and not hashed and is_pipe(rest):
                return ArrayPart(path[:pos], each, query, pipe=rest)
            return ArrayPart(path[:pos], each, query, rest=rest)
        hashed = hashed or char == "#"
        pos += 1
    return ArrayPart(path, each, query)


def _parse_leading_query(path: str) -> tuple[Query | None, int]:
    """Return the leading query, if any, and the offset after its closing bracket."""
    if path[:2] not in ("#(", "#["):
        return None, 0
    operator, end, escaped = _find_query_bounds(path)
    if end < 0:
        return Query(closed=False), len(path)
    every = path[end + 1 : end + 2] == "#"
    if not operator:
        return Query(trim(path[2:end]), every=every), end + 1
    op, operand = _split_operator(trim(path[operator:end]))
    if len(operand) >= 2 and operand[0] == operand[-1] == '"':
        operand = unescape(operand[1:-1]) if escaped else operand[1:-1]
    return Query(trim(path[2:operator]), op, operand, every), end + 1


def _find_query_bounds(path: str) -> tuple[int, int, bool]:
    """Return the operator offset or 0, the closing offset or -1, and whether escapes occur."""
    depth, operator, escaped = 1, 0, False
    pos = 2
    while pos < len(path):
        char = path[pos]
        if depth == 1 and not operator and char in "!=<>%":
            operator = pos
        elif char == "\\":
            pos += 1
        elif char in "[(":
            depth += 1
        elif char in "])":
            depth -= 1
            if depth == 0:
                return operator, pos, escaped
        elif char == '"':
            end = find_closing_quote(path, pos)
            escaped = escaped or "\\" in path[pos:end]
            pos = end
        pos += 1
    return operator, -1, escaped


def _split_operator(text: str) -> tuple[str, str]:
    """Return the operator and operand. ``==`` means ``=``; ``!`` alone is not an operator."""
    if len(text) == 1:
        return text, ""
    if text[:2] == "==":
        return "=", trim(text[2:])
    if text[:2] in ("!=", "!%", "<=", ">="):
        return text[:2], trim(text[2:])
    if text[0] == "!":
        return "", text
    return text[0], trim(text[1:])


def split_at_pipe(path: str) -> tuple[str, str] | None:
    """Split the path at its first pipe outside a query, or return None."""
    if "|" not in path:
        return None
    if path[0] == "{":
        end = find_value_end(path)
        return (path[:end], path[end + 1 :]) if path[end : end + 1] == "|" else None
    pos = 0
    while pos < len(path):
        char = path[pos]
        if char == "\\":
            pos += 1
        elif char == "|":
            return path[:pos], path[pos + 1 :]
        elif path[pos : pos + 3] in (".#(", ".#["):
            pos = _find_closing_bracket(path, pos + 2)
        elif char == "." and pos == len(path) - 1:
            return None
        pos += 1
    return None


def _find_closing_bracket(path: str, start: int) -> int:
    """Return the offset of the bracket that closes `start`, ignoring other bracket types."""
    opening = path[start]
    closing = CLOSING[OPENING.index(opening)]
    depth = 0
    pos = start
    while pos < len(path):
        char = path[pos]
        if char == "\\":
            pos += 1
        elif char == opening:
            depth += 1
        elif char == closing:
            depth -= 1
            if depth == 0:
                return pos
        elif char == '"':
            pos = find_closing_quote(path, pos)
        pos += 1
    return len(path)


class Multipath(Record):
    """``[a,b]`` or ``{"k":a,b}``, as (optional name, path) pairs and the remaining path."""

    pairs: tuple[tuple[str | None, str], ...]
    rest: str


def parse_multipath(path: str) -> Multipath | None:
    """Parse the leading multipath, or return None if it is not closed."""
    pairs: list[tuple[str | None, str]] = []
    depth, start, colon, modifier = 1, 1, 0, False
    pos = 1
    while pos < len(path):
        char = path[pos]
        if char == "\\":
            pos += 1
        elif char == "@":
            modifier = modifier or path[pos - 1] in ".|"
        elif char == ":" and depth == 1 and not modifier and not colon:
            colon = pos
        elif char == '"':
            pos = find_closing_quote(path, pos)
        elif char in OPENING:
            depth += 1
        elif char in CLOSING:
            depth -= 1
        if depth == 0 or (depth == 1 and char == ","):
            name = path[start:colon] if colon else None
            pairs.append((name, path[(colon + 1 if colon else start) : pos]))
            start, colon, modifier = pos + 1, 0, False
        if depth == 0:
            return Multipath(tuple(pairs), path[pos + 1 :])
        pos += 1
    return None
