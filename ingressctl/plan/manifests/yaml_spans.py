"""Parse YAML or JSON into nodes that record their position and style in the text."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any, Literal

import yaml
from yaml import events

from ingressctl.api.records import Record

_LINE_END = re.compile(r"\r?\n|\Z")


@dataclass(slots=True)
class Node:
    """A value and its character range. An alias stays unresolved, with its name in `value`."""

    kind: Literal["scalar", "alias", "mapping", "sequence"]
    start: int
    end: int
    anchor: str = ""
    value: str = ""
    style: str = ""
    is_flow: bool = False
    entries: list[Entry] = field(default_factory=list)


class Entry(Record):
    """A mapping entry or a sequence item. `start` is the position of its key or dash."""

    key: str | None
    start: int
    node: Node


def parse(text: str) -> list[Node]:
    """Return the root node of each document. Raises yaml.YAMLError."""
    stream = yaml.parse(text, yaml.CSafeLoader)
    return [
        _build_node(next(stream), stream, text)
        for event in stream
        if isinstance(event, events.DocumentStartEvent)
    ]


Identity = tuple[str, str]
"""The key of an item in its list: a field and its value, or a kind of item and text."""

NAMED = frozenset({"name", "flag"})
"""The kinds of identity that an item keeps through every edit."""


def identify(node: Node) -> Identity:
    """Return the identity of a list item, such as a variable's name or ``--workers``."""
    if node.kind == "scalar" and re.match(r"--?[A-Za-z]", node.value):
        return "flag", node.value.partition("=")[0]
    fields = {entry.key: entry.node for entry in node.entries}
    for holder in ("predictor", "metadata"):
        if holder in fields:
            return identify(fields[holder])
    for key in ("name", "tag", "revisionName", "mountPath", "key", "containerPort"):
        if key in fields:
            return key, fields[key].value
    return node.kind, node.value


def find_line_start(text: str, position: int) -> int:
    """Return the start of the line that contains `position`."""
    return text.rfind("\n", 0, position) + 1


def find_line_end(text: str, position: int) -> int:
    """Return the end of the line that contains `position`, before its line break."""
    return next(_LINE_END.finditer(text, position)).start()


def _build_node(event: Any, stream: Iterator[Any], text: str) -> Node:
    start, anchor = event.start_mark.index, event.anchor or ""
    end = start + len(text[start : event.end_mark.index].rstrip())
    if isinstance(event, events.AliasEvent):
        return Node("alias", start, end, value=anchor)
    if isinstance(event, events.ScalarEvent):
        if start == end:  # an omitted value is located at the next token
            start = end = _skip_back_to_content(text, start)
        return Node("scalar", start, end, anchor, event.value, event.style or "")
    is_mapping = isinstance(event, events.MappingStartEvent)
    node = Node("mapping" if is_mapping else "sequence", start, end, anchor)
    node.is_flow = bool(event.flow_style)
    while not isinstance(event := next(stream), events.CollectionEndEvent):
        child = _build_node(event, stream, text)
        if is_mapping:
            entry = Entry(child.value, child.start, _build_node(next(stream), stream, text))
        elif node.is_flow:
            entry = Entry(None, child.start, child)
        else:
            entry = Entry(None, _skip_back_to_content(text, child.start) - 1, child)
        node.entries.append(entry)
    closing: Any = event.end_mark
    node.end = closing.index if node.is_flow else node.entries[-1].node.end
    return node


def _skip_back_to_content(text: str, position: int) -> int:
    """Return the end of the dash or key before `position`, skipping comments and blank lines."""
    while position > 0:
        start = find_line_start(text, position)
        content = f" {text[start:position]}".partition(" #")[0][1:].rstrip()
        if content:
            return start + len(content)
        position = start - 1
    return 0
