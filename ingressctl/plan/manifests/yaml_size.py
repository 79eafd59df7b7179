"""Find an object that is far beyond the size limits, without building it.

PyYAML needs about 300 bytes for each value of a document before any of it can be looked at. Its
events need no memory, and reading them can stop early. Only long documents are scanned.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from itertools import pairwise
from typing import NamedTuple

import yaml

from ingressctl.api import limits

MAX_VALUES = 50_000
"""Leaves room for the metadata, managedFields and status of an object within the limits."""

_SEPARATOR = re.compile(rb"^---(?=[ \t\r\n]|$)", re.MULTILINE)
_MIN_BYTES = 2 * MAX_VALUES


class Excess(NamedTuple):
    """The field, and its 1-based line, at which reading stopped."""

    path: str
    problem: str
    line: int


@dataclass(slots=True)
class _Collection:
    """An open list with its current index, or mapping with its current key (None before one)."""

    position: str | int | None


def split_documents(data: bytes, min_bytes: int = 0) -> Iterator[tuple[bytes, int]]:
    """Yield each YAML document with its line offset."""
    starts, line = [0, *(match.start() for match in _SEPARATOR.finditer(data)), len(data)], 0
    for start, end in pairwise(starts):
        if end - start >= min_bytes and data[start:end].strip():
            yield data[start:end], line
        line += data.count(b"\n", start, end)


def find_excess(data: bytes) -> Excess | None:
    """Return the first excess in a YAML stream. Syntax errors are left to the parser."""
    for document, offset in split_documents(data, _MIN_BYTES) if len(data) >= _MIN_BYTES else ():
        with suppress(yaml.YAMLError):
            if excess := _scan(document):
                return excess._replace(line=excess.line + offset)
    return None


def _scan(document: bytes) -> Excess | None:
    stack: list[_Collection] = []
    values, is_limited = 0, False
    for event in yaml.parse(document, yaml.CSafeLoader):
        if isinstance(event, yaml.CollectionEndEvent):
            stack.pop()
        elif not isinstance(event, yaml.NodeEvent):
            continue
        elif stack and stack[-1].position is None and isinstance(event, yaml.ScalarEvent):
            stack[-1].position = event.value
            continue
        else:
            if len(stack) == 1 and stack[0].position == "apiVersion":
                is_limited = limits.applies_to(getattr(event, "value", ""))
                if not is_limited:
                    return None
            values += 1
            if is_limited and values > MAX_VALUES:
                return _describe(stack, event)
            if isinstance(event, yaml.CollectionStartEvent):
                stack.append(_Collection(0 if isinstance(event, yaml.SequenceStartEvent) else None))
                continue
        _advance(stack)
    return None


def _advance(stack: list[_Collection]) -> None:
    if stack:
        position = stack[-1].position
        stack[-1].position = position + 1 if isinstance(position, int) else None


def _describe(stack: list[_Collection], event: yaml.NodeEvent) -> Excess:
    path = tuple(item.position for item in stack[: limits.MAX_DEPTH] if item.position is not None)
    problem = f"the object has more than {MAX_VALUES:,} values, far beyond the size limits"
    line = event.start_mark.line + 1 if event.start_mark else 1
    return Excess(limits.shorten(limits.format_path(path[:-1])), problem, line)
