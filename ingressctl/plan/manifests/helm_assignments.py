"""The syntax of Helm's --set and --set-string."""

import re
from collections.abc import Sequence
from typing import Any, NamedTuple

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw

_PAIR = re.compile(r"((?:\\.|[^\\=,])+)=(\{(?:\\.|[^\\}])*\}|(?:\\.|[^\\,])*),?", re.DOTALL)
"""``a.b=1`` or ``a={x,y}``. One flag can have several, separated by commas."""
_SEGMENT = re.compile(r"\[(\d{1,4})\]|((?:\\.|[^\\.\[])+)")
"""A list index or a key."""
_LIST_ELEMENT = re.compile(r"((?:\\.|[^\\,}])*)[,}]", re.DOTALL)
_SPECIAL = re.compile(r"[\\,\[\]{}]")
_INTEGER = re.compile(r"0|-?[1-9]\d{0,17}")
_KEYWORDS = {"true": True, "false": False, "null": None}
_MAX_DEPTH = 30
"""Helm rejects a longer path."""


class Assignment(NamedTuple):
    """One flag. `path` and `text` have Helm's backslash escapes."""

    path: str
    text: str
    is_string: bool = False

    @staticmethod
    def of_literal(path: str, text: str) -> Assignment:
        """Assign a text as it is. Helm's --set-literal would not read escaped dots in the path."""
        return Assignment(path, _SPECIAL.sub(r"\\\g<0>", text), is_string=True)

    def format_flag(self) -> str:
        """Return the argument for Helm."""
        return f"{'--set-string' if self.is_string else '--set'}={self.path}={self.text}"

    def apply(self, values: Raw) -> Raw:
        """Return a copy of the values with the assignment, up to its first syntax error."""
        expression, position = f"{self.path}={self.text}", 0
        while pair := _PAIR.match(expression, position):
            path = [
                int(index) if index else _unescape(key) for index, key in _SEGMENT.findall(pair[1])
            ]
            if not 0 < len(path) <= _MAX_DEPTH or isinstance(path[0], int):
                break
            values, position = _assign(values, path, self._parse_value(pair[2])), pair.end()
        return values

    def _parse_value(self, text: str) -> object:
        if text.startswith("{") and text.endswith("}"):
            return [self._parse_scalar(element) for element in _LIST_ELEMENT.findall(text[1:])]
        return self._parse_scalar(text)

    def _parse_scalar(self, escaped: str) -> object:
        text = _unescape(escaped)
        if self.is_string:
            return text
        return int(text) if _INTEGER.fullmatch(text) else _KEYWORDS.get(text.lower(), text)


def _unescape(text: str) -> str:
    return re.sub(r"\\(.)", r"\1", text, flags=re.DOTALL)


def _assign(parent: Any, path: Sequence[str | int], value: object) -> Any:
    if not path:
        return value
    key, *rest = path
    if isinstance(key, str):
        mapping = get_mapping(parent)
        return {**mapping, key: _assign(mapping.get(key), rest, value)}
    elements = list(parent) if isinstance(parent, list) else []
    elements += [None] * (key + 1 - len(elements))
    elements[key] = _assign(elements[key], rest, value)
    return elements
