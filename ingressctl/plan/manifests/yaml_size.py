"""Find a document that is far beyond the size limits, without building it.

PyYAML needs about 300 bytes for each value of a document before any of it can be looked at. Its
events need no memory, and reading them can stop early. Only long documents are scanned.
"""

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import lru_cache
from itertools import islice, pairwise
from typing import NamedTuple

import yaml

from ingressctl.api import limits

MAX_VALUES = 50_000
"""Leaves room for the metadata, managedFields and status of an object within the limits."""
MAX_DATA_VALUES = 200_000
"""The limit of a document that is no Kubernetes object, such as a values file or a data set."""
MAX_NODES = 2_000_000
"""The limit on the keys and values of any document, such as a List with a cluster's objects."""

_NODES_BY_INDICATOR = {b"- ": 1, b"-\n": 1, b"-\r": 1, b",": 2, b":": 2, b"[": 1, b"{": 2, b"?": 2}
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


@lru_cache(maxsize=1)  # a file that fails to load is read again to explain why
def find_excess(data: bytes) -> Excess | None:
    """Return the first excess in a YAML stream. Syntax errors are left to the parser."""
    for document, offset in split_documents(data, _MIN_BYTES) if len(data) >= _MIN_BYTES else ():
        with suppress(yaml.YAMLError):
            if excess := _scan(document) or _count_nodes(document):
                return excess._replace(line=excess.line + offset)
    return None


def _scan(document: bytes) -> Excess | None:
    """Apply the limit of the document's type, if it has one."""
    stack: list[_Collection] = []
    values, limit = 0, MAX_DATA_VALUES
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
                if not limits.applies_to(getattr(event, "value", "")):
                    return None
                limit = MAX_VALUES
            values += 1
            if values > limit:
                # A List may have its items before its apiVersion.
                is_list = stack[0].position == "items" and b"apiVersion" in document
                return None if is_list else _describe(stack, event, limit)
            if isinstance(event, yaml.CollectionStartEvent):
                stack.append(_Collection(0 if isinstance(event, yaml.SequenceStartEvent) else None))
                continue
        _advance(stack)
    return None


def _count_nodes(document: bytes) -> Excess | None:
    """Apply `MAX_NODES`. The punctuation rules out most documents without parsing them."""
    most = sum(nodes * document.count(text) for text, nodes in _NODES_BY_INDICATOR.items())
    if most <= MAX_NODES:
        return None
    events = yaml.parse(document, yaml.CSafeLoader)
    nodes = (event for event in events if isinstance(event, yaml.NodeEvent))
    if next(islice(nodes, MAX_NODES, None), None) is None:
        return None
    return Excess("", f"the document has more than {MAX_NODES:,} keys and values", 1)


def _advance(stack: list[_Collection]) -> None:
    if stack:
        position = stack[-1].position
        stack[-1].position = position + 1 if isinstance(position, int) else None


def _describe(stack: list[_Collection], event: yaml.NodeEvent, limit: int) -> Excess:
    path = tuple(item.position for item in stack[: limits.MAX_DEPTH] if item.position is not None)
    problem = f"the object has more than {limit:,} values, far beyond the size limits"
    line = event.start_mark.line + 1 if event.start_mark else 1
    return Excess(limits.shorten(limits.format_path(path[:-1])), problem, line)
