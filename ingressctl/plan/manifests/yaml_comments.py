"""Keep the comments of text that an edit removes, by attaching them to the same value elsewhere.

A value is found again at its old path, which names list items instead of counting them, or at that
path without one list item. So the comment of `spec.canary[blue].predictor.model` moves to
`spec.predictor.model`.
"""

import re
from bisect import bisect
from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Sequence
from typing import NamedTuple

from ingressctl.plan.manifests import yaml_spans
from ingressctl.plan.manifests.yaml_spans import Entry, Node

_COMMENT = re.compile(r"(?<!\S)#[^\r\n]*")

_Path = tuple[Hashable, ...]
"""The number of a document, and then a string for each key and a tuple for each list item."""
Range = tuple[int, int]


class _Comment(NamedTuple):
    start: int
    text: str
    is_trailing: bool


class _Layout:
    """The entries and comments of a text."""

    def __init__(self, text: str) -> None:
        self.text = text
        self._scalars: list[Range] = []
        found = [
            item
            for number, root in enumerate(yaml_spans.parse(text))
            for item in self._walk(root, (number,))
        ]
        self.entries = {path: entry for path, entry, _ in found}
        self._owners = [(path, entry) for path, entry, is_owner in found if is_owner]
        self.comments = list(self._iter_comments())

    def _walk(self, node: Node, path: _Path) -> Iterator[tuple[_Path, Entry, bool]]:
        """Yield each entry with its path, and whether a comment on its line is about it."""
        if node.kind == "scalar":  # the first line of a block scalar may have a comment
            start = (
                yaml_spans.find_line_end(self.text, node.start)
                if node.style in ("|", ">")
                else node.start
            )
            self._scalars.append((start, node.end))
        for entry, step in zip(node.entries, _list_steps(node), strict=True):
            yield (*path, step), entry, not (node.is_flow and self.get_prefix(entry.start).strip())
            yield from self._walk(entry.node, (*path, step))

    def _iter_comments(self) -> Iterator[_Comment]:
        position = 0
        for start, end in (*self._scalars, (len(self.text), 0)):
            for found in _COMMENT.finditer(self.text, position, start):
                is_trailing = bool(self.get_prefix(found.start()).strip())
                yield _Comment(found.start(), found[0].rstrip(), is_trailing)
            position = end

    def find_owner(self, comment: _Comment) -> tuple[_Path, Entry] | None:
        """Return the entry before a trailing comment, or the one below a whole line."""
        index = bisect(self._owners, comment.start, key=lambda item: item[1].start)
        index -= comment.is_trailing
        return self._owners[index] if 0 <= index < len(self._owners) else None

    def get_prefix(self, position: int) -> str:
        """Return the text between the start of a line and a position."""
        return self.text[yaml_spans.find_line_start(self.text, position) : position]


def _list_steps(node: Node) -> Sequence[Hashable]:
    """Return the keys of a mapping, or the identities of a list's items, or else their content."""
    if node.kind != "sequence":
        return [entry.key for entry in node.entries]
    identities = [yaml_spans.identify(entry.node) for entry in node.entries]
    counts = Counter(identities)
    return [
        identity if identity[1] and counts[identity] == 1 else _flatten(entry.node)
        for entry, identity in zip(node.entries, identities, strict=True)
    ]


def _flatten(node: Node) -> tuple[Hashable, ...]:
    return node.value, *((entry.key, _flatten(entry.node)) for entry in node.entries)


def restore(before: str, after: str, removed: Sequence[Range]) -> tuple[str, list[str]]:
    """Add the comments in the `removed` ranges of `before` to `after`.

    Return the text, and the comments whose values no longer exist.
    """
    if not any("#" in before[start:end] for start, end in removed):
        return after, []
    old, new = _Layout(before), _Layout(after)
    newline = "\r\n" if "\r\n" in after else "\n"
    present = {
        (owner[0], comment.text) for comment in new.comments if (owner := new.find_owner(comment))
    }
    full_lines = {yaml_spans.find_line_end(new.text, comment.start) for comment in new.comments}
    insertions, dropped = [], []
    for comment in old.comments:
        if not any(start <= comment.start < end for start, end in removed):
            continue
        path = _find_new_path(old.find_owner(comment), new)
        if path is None:
            dropped.append(comment.text)
        elif (path, comment.text) not in present:
            insertions.append(_place(comment, new.entries[path], new, full_lines, newline))
    return _insert(after, insertions), dropped


def _find_new_path(owner: tuple[_Path, Entry] | None, new: _Layout) -> _Path | None:
    if owner is None:
        return None
    path, entry = owner
    if path in new.entries:
        return path
    items = (index for index, step in enumerate(path[:-1]) if isinstance(step, tuple))
    for shorter in (path[: index - 1] + path[index + 1 :] for index in items):
        if shorter in new.entries and new.entries[shorter].node.value == entry.node.value:
            return shorter
    return None


def _place(
    comment: _Comment, entry: Entry, new: _Layout, full_lines: set[int], newline: str
) -> tuple[int, str]:
    """Put a trailing comment at the end of its entry's line if that is free, or else above it."""
    end, node = yaml_spans.find_line_end(new.text, entry.start), entry.node
    continues = node.kind == "scalar" and node.end > end and node.style not in ("|", ">")
    if comment.is_trailing and end not in full_lines and not continues:
        full_lines.add(end)
        return end, f"  {comment.text}"
    prefix = new.get_prefix(entry.start)
    indent = prefix[: len(prefix) - len(prefix.lstrip(" "))]
    return entry.start - len(prefix), f"{indent}{comment.text}{newline}"


def _insert(text: str, insertions: Iterable[tuple[int, str]]) -> str:
    parts: list[str] = []
    position = 0
    for start, added in sorted(insertions, key=lambda item: item[0]):
        parts += (text[position:start], added)
        position = start
    return "".join((*parts, text[position:]))
