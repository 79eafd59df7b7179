"""Serialize values to YAML, optionally with the field path of each line.

PyYAML's emitter is too slow for thousands of objects and cannot provide the paths that diff headers
need. Strings are quoted whenever they could be misread.
"""

import json
import re
from collections.abc import Mapping
from functools import lru_cache
from typing import Any, NamedTuple

from ingressctl.api.refs import MAPPINGS

_PLAIN = re.compile(r"[A-Za-z/][A-Za-z0-9_./@+-]*(?: [A-Za-z0-9_./@+-]+)*\Z")
_DURATION = re.compile(r"[0-9]+(?:ms|s|m|h)\Z")
_RESERVED_WORDS = frozenset("y n yes no true false on off null nan inf".split())

_BLOCK = re.compile(r"[ -~\n]+\Z")
"""Text that is allowed in a block scalar: printable ASCII and newlines."""


class Line(NamedTuple):
    """A line of YAML and the field path of its value."""

    text: str
    path: str


def dump(value: Any) -> str:
    """Return a YAML document with a trailing newline, preserving key order."""
    return "".join(f"{text}\n" for text in dump_lines(value))


def dump_lines(value: Any, *, ordered: bool = False, margin: str = "") -> list[str]:
    """Return YAML lines prefixed with `margin`. `ordered` sorts keys, as kubectl does."""
    writer = _Writer(ordered, paths=False, margin=margin)
    writer.write_document(value)
    return writer.texts


def dump_with_paths(value: Any, *, ordered: bool = False) -> list[Line]:
    """Return YAML lines with their field paths."""
    writer = _Writer(ordered, paths=True)
    writer.write_document(value)
    return [Line(*pair) for pair in zip(writer.texts, writer.places, strict=True)]


class _Writer:
    """Collects the lines of one document and, optionally, their field paths."""

    __slots__ = ("margin", "ordered", "paths", "places", "texts")

    def __init__(self, ordered: bool, *, paths: bool, margin: str = "") -> None:
        self.margin = margin
        self.ordered = ordered
        self.paths = paths
        self.texts: list[str] = []
        self.places: list[str] = []

    def write_document(self, value: Any) -> None:
        """Write a top-level value."""
        if isinstance(value, Mapping) and value:
            self._write_mapping(value, self.margin, "")
        elif isinstance(value, list | tuple) and value:
            self._write_list(value, self.margin, "")
        else:
            self._add(f"{self.margin}{_format_scalar(value)}", "")

    def _add(self, text: str, path: str) -> None:
        self.texts.append(text)
        if self.paths:
            self.places.append(path)

    def _write_mapping(self, value: Mapping[str, Any], indent: str, path: str) -> None:
        child_path, texts, fast = "", self.texts, not self.paths
        for key in sorted(value) if self.ordered else value:
            item = value[key]
            if fast and type(key) is str:  # the common types, without further calls
                kind = type(item)
                if kind is str and "\n" not in item:
                    texts.append(f"{indent}{_format_string(key)}: {_format_string(item)}")
                    continue
                if item and (kind is dict or kind is list):
                    texts.append(f"{indent}{_format_string(key)}:")
                    if kind is dict:
                        self._write_mapping(item, f"{indent}  ", "")
                    else:
                        self._write_list(item, indent, "")
                    continue
            if self.paths:
                child_path = f"{path}.{key}" if path else str(key)
            self._write_value(
                f"{indent}{_format_string(str(key))}:", item, indent, child_path, indent
            )

    def _write_list(self, value: list[Any] | tuple[Any, ...], indent: str, path: str) -> None:
        """Write list items, starting a mapping on the line of its dash."""
        child_path = ""
        for index, item in enumerate(value):
            if self.paths:
                child_path = f"{path}[{index}]"
            if item and isinstance(item, MAPPINGS):
                first = len(self.texts)
                self._write_mapping(item, f"{indent}  ", child_path)
                self.texts[first] = f"{indent}- {self.texts[first][len(indent) + 2 :]}"
                if self.paths:
                    self.places[first] = child_path
            else:
                self._write_value(f"{indent}-", item, indent, child_path, f"{indent}  ")

    def _write_value(self, start: str, item: Any, indent: str, path: str, list_indent: str) -> None:
        """Write the value after ``key:`` or ``-``. A list is not indented under its key."""
        if isinstance(item, str):
            if "\n" in item and _is_block(item):
                self._write_block(start, item, indent, path)
            else:
                self._add(f"{start} {_format_string(item)}", path)
        elif item and isinstance(item, (list, tuple)):
            self._add(start, path)
            self._write_list(item, list_indent, path)
        elif item and isinstance(item, MAPPINGS):
            self._add(start, path)
            self._write_mapping(item, f"{indent}  ", path)
        else:
            self._add(f"{start} {_format_scalar(item)}", path)

    def _write_block(self, start: str, item: str, indent: str, path: str) -> None:
        indicator = "|" if item.endswith("\n") else "|-"
        self._add(f"{start} {indicator}", path)
        for text in item.removesuffix("\n").split("\n"):
            self._add(f"{indent}  {text}" if text else self.margin, path)


def _is_block(text: str) -> bool:
    """Return whether a multi-line string round-trips as a block scalar."""
    return (
        not text.startswith((" ", "\n"))
        and not text.endswith("\n\n")
        and text != "\n"
        and _BLOCK.match(text) is not None
    )


def _format_scalar(value: Any) -> str:
    if isinstance(value, str):
        return _format_string(value)
    if value is None:
        return "null"
    if isinstance(value, bool):
        return "true" if value else "false"
    if type(value) is int:
        return str(value)
    if isinstance(value, int | float):
        return json.dumps(value)
    return "{}" if isinstance(value, Mapping) else "[]"


@lru_cache(maxsize=65536)
def _format_string(text: str) -> str:
    if (_PLAIN.match(text) and text.lower() not in _RESERVED_WORDS) or _DURATION.match(text):
        return text
    quoted = json.dumps(text, ensure_ascii=False)
    if quoted.isprintable():
        return quoted
    return "".join(c if c.isprintable() else f"\\U{ord(c):08x}" for c in quoted)
