"""Decode manifests as editors and shells save them, and find characters that look like spaces."""

import json
import re
from contextlib import suppress
from typing import Any

_SPACES = "\u00a0\u2007\u202f"
_SPACE = re.compile(f"[{_SPACES}]")
_SPACE_BYTES = re.compile("|".join(_SPACES).encode())
_IN_SYNTAX = re.compile(rf"^[ -]*(?:[\w./\"'-]+ ?:? *)?[{_SPACES}]|^[^#]*[{_SPACES}]\s*$")
"""In the indentation, around a key or at the end of a line."""


def decode(data: bytes) -> str:
    """Return a file's text, also from the UTF-16 that PowerShell writes. Raises UnicodeError."""
    return drop_byte_order_marks(data.decode(json.detect_encoding(data)))


def drop_byte_order_marks(text: str) -> str:
    """Remove the marks that joined files bring along, each at the start of a line."""
    return re.sub("(?m)^\ufeff+", "", text) if "\ufeff" in text else text


def to_utf8(data: bytes) -> bytes:
    """Return a file's text as plain UTF-8. Other data stays as it is, for `describe_error`."""
    with suppress(UnicodeError):
        return decode(data).encode()
    return data


def describe_error(data: bytes) -> str:
    """Return why the data is not UTF-8 text, or ""."""
    if b"\0" in data:
        return "is a binary file"
    try:
        data.decode()
    except UnicodeDecodeError as error:
        line = data.count(b"\n", 0, error.start) + 1
        return f"is not UTF-8 text (line {line})"
    return ""


def find_no_break_space(data: bytes) -> tuple[int, str] | None:
    """Return the line and code point of the first no-break space in place of YAML white space."""
    if data.isascii() or not _SPACE_BYTES.search(data):
        return None
    for number, line in enumerate(data.decode().split("\n"), 1):
        if (space := _SPACE.search(line)) and _IN_SYNTAX.search(line):
            return number, f"U+{ord(space[0]):04X}"
    return None


def has_no_break_key(value: Any) -> bool:
    """Return whether a no-break space has become part of a key, at any depth."""
    pending = [value]
    while pending:
        item = pending.pop()
        if isinstance(item, dict):
            if any(map(_SPACE.search, item)):
                return True
            pending += item.values()
        elif isinstance(item, list):
            pending += item
    return False


def normalize_spaces(data: bytes) -> bytes:
    """Replace no-break spaces with ordinary ones."""
    return data if data.isascii() else _SPACE_BYTES.sub(b" ", data)
