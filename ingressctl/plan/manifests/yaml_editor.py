"""Change one object in a YAML or JSON file and leave all other text as it is.

Dumping a parsed document would normalize its indentation and spacing, so only the ranges of changed
values are rewritten. The result is parsed again and rejected unless it has the intended values.
`yaml_comments` keeps the comments of values that move.
"""

import json
from collections.abc import Callable
from typing import Any, NamedTuple

from yaml import YAMLError

from ingressctl.api.formats.messages.line_diff import LineMatcher
from ingressctl.api.refs import Raw
from ingressctl.plan.manifests import encoding, yaml_comments, yaml_parser, yaml_spans, yaml_writer
from ingressctl.plan.manifests.yaml_spans import Entry, Node

_BOM = b"\xef\xbb\xbf"
_MERGE_KEY = "<<"
_MISSING = object()
"""The default of a lookup in which None is a value."""

_Kept = dict[int, tuple[Any, Any] | None]
"""The old and new value of each entry that stays, by its index. None leaves its text as it is."""
_Added = list[tuple[int, str | None, Any]]
"""The index of the entry that each new one precedes, its key and its value. An item has no key."""


class YamlEditError(ValueError):
    """The text cannot be edited safely. The message is user-facing."""


class EditedFile(NamedTuple):
    """A file's new content, and the comments that were removed together with their values."""

    data: bytes
    dropped_comments: list[str]


def edit_objects(data: bytes, transform: Callable[[Raw], Raw]) -> EditedFile:
    """Apply `transform` to each document and List item. Raises YamlEditError."""
    bom = _BOM if data.startswith(_BOM) else b""
    try:
        text = encoding.drop_byte_order_marks(data.decode())
    except UnicodeDecodeError:
        raise YamlEditError("only UTF-8 files can be edited") from None
    try:
        before = _load(text)
        after = [_transform_items(value, transform) for value in before]
        editor = _Editor(text)
        for root, old, new in zip(yaml_spans.parse(text), before, after, strict=True):
            if old != new:
                editor.update(root, old, new, in_flow=False)
        result, dropped = yaml_comments.restore(text, editor.render(), editor.list_ranges())
        if _load(result) == after:
            return EditedFile(bom + result.encode(), dropped)
    except (YAMLError, yaml_parser.YamlError) as error:
        raise YamlEditError("it uses YAML syntax that cannot be edited in place") from error
    raise YamlEditError("the edit would change other values")


def _load(text: str) -> list[Any]:
    if _is_json(text):
        return [json.loads(text)]
    return [document.value for document in yaml_parser.load(text.encode())]


def _is_json(text: str) -> bool:
    try:
        json.loads(text)
    except ValueError:
        return False
    return True


def _transform_items(value: Any, transform: Callable[[Raw], Raw]) -> Any:
    if not isinstance(value, dict):
        return value
    if str(value.get("kind")).endswith("List") and isinstance(value.get("items"), list):
        return {**value, "items": [_transform_items(item, transform) for item in value["items"]]}
    return transform(value)


class _Editor:
    """Collects text replacements while it walks a document in order.

    Each anchor's new value is recorded, so that an alias which no longer gives the right value can
    be written out.
    """

    def __init__(self, text: str) -> None:
        self._text = text
        self._is_json = _is_json(text)
        self._newline = "\r\n" if "\r\n" in text else "\n"
        self._anchors: dict[str, Any] = {}
        self._replacements: list[tuple[int, int, str]] = []

    def render(self) -> str:
        """Return the text with all replacements applied."""
        parts: list[str] = []
        position = 0
        for start, end, text in sorted(self._replacements, key=lambda item: item[:2]):
            parts += (self._text[position:start], text.replace("\n", self._newline))
            position = max(position, end)
        return "".join((*parts, self._text[position:]))

    def list_ranges(self) -> list[yaml_comments.Range]:
        """Return the ranges of the text that are replaced."""
        return [(start, end) for start, end, _ in self._replacements]

    def update(self, node: Node, old: Any, new: Any, *, in_flow: bool) -> bool:
        """Edit a node in place. Return False if its whole entry must be rewritten instead."""
        if node.kind == "alias":
            return bool(self._anchors.get(node.value, _MISSING) == new)
        if node.kind == "scalar":
            updated = old == new or self._update_scalar(node, new, in_flow)
        else:
            updated = type(old) is type(new) and self._update_collection(node, old, new)
        if updated and node.anchor:
            self._anchors[node.anchor] = new
        return updated

    def _update_scalar(self, node: Node, new: Any, in_flow: bool) -> bool:
        if isinstance(new, dict | list) or node.start == node.end or node.style in ("|", ">"):
            return False
        text = json.dumps(new, ensure_ascii=False)
        if isinstance(new, str) and new.isprintable():
            if node.style == "'":
                text = "'" + new.replace("'", "''") + "'"
            elif not (node.style or self._is_json or (in_flow and set(new) & set(",[]{}?"))):
                text = yaml_writer.dump(new).strip()
        anchor = f"&{node.anchor} " if node.anchor else ""
        self._replacements.append((node.start, node.end, anchor + text))
        return True

    def _update_collection(self, node: Node, old: Any, new: Any) -> bool:
        is_mapping = node.kind == "mapping"
        kept, added = self._match_keys(node, old, new) if is_mapping else _match_items(old, new)
        if not kept:
            return not node.entries and not new
        for index, entry in enumerate(node.entries):
            if index not in kept:
                self._remove(node, index, kept)
                continue
            if (values := kept[index]) is None:
                continue
            before, after = values
            if self.update(entry.node, before, after, in_flow=node.is_flow):
                continue
            text = self._format_entry(entry.key, after, node, entry)
            self._replacements.append((entry.start, entry.node.end, text))
        for following, key, value in added:
            if earlier := [index for index in kept if index < following]:
                self._insert_after(node.entries[max(earlier)], node, key, value)
            else:
                self._insert_first(node, min(kept), value)
        return True

    def _match_keys(self, node: Node, old: Raw, new: Raw) -> tuple[_Kept, _Added]:
        """Match a mapping's entries by key. Those that are not returned as kept are removed.

        From ``{<<: *base, a: 1, b: 2}`` to base's fields with ``a: 5`` and ``c: 3``, the result is
        ``{0: None, 1: (1, 5)}`` and ``[(3, "c", 3)]``. The merge key stays, and `b` goes.
        """
        effective = {entry.key: entry for entry in node.entries}  # the last duplicate wins
        kept: _Kept = {}
        implied = {} if _MERGE_KEY in effective else old  # keys such as `on` are read as "true"
        for index, entry in enumerate(node.entries):
            key = str(entry.key)
            if key == _MERGE_KEY:
                merged = self._resolve_merge(entry.node)
                if merged is not None and merged.keys() <= new.keys():
                    kept[index], implied = None, {**merged, **implied}
            elif key in old and key in new and effective[key] is entry:
                kept[index] = (old[key], new[key])
            elif key in new or key not in old:
                kept[index] = None  # an earlier duplicate, or a key that the parser has renamed
        return kept, [
            (len(node.entries), key, value)
            for key, value in new.items()
            if key not in effective and implied.get(key, _MISSING) != value
        ]

    def _resolve_merge(self, node: Node) -> Raw | None:
        """Return the fields that a merge key provides, or None if they must be written out."""
        sources = [entry.node for entry in node.entries] if node.kind == "sequence" else [node]
        merged: Raw = {}
        for source in sources:
            if source.kind != "alias" or source.value not in self._anchors:
                return None
            merged = {**self._anchors[source.value], **merged}
        return merged

    def _remove(self, node: Node, index: int, kept: _Kept) -> None:
        entry = node.entries[index]
        follows_dash = index < min(kept) and self._get_prefix(node.entries[0]).strip()
        if node.is_flow and index > max(kept):
            start, end = node.entries[index - 1].node.end, entry.node.end
        elif node.is_flow or follows_dash:
            start, end = entry.start, node.entries[index + 1].start
        else:  # take the preceding line break, because the last line may have none
            start = self._find_first_line(node, index)
            start = max(start - (2 if self._text.endswith("\r\n", 0, start) else 1), 0)
            end = yaml_spans.find_line_end(self._text, entry.node.end)
        self._replacements.append((start, end, ""))

    def _find_first_line(self, node: Node, index: int) -> int:
        """Return where an entry's lines start. A list item includes the comment above it."""
        entry = node.entries[index]
        start = yaml_spans.find_line_start(self._text, entry.start)
        while start and node.kind == "sequence":
            above = yaml_spans.find_line_start(self._text, start - 1)
            if not self._text.startswith(f"{self._get_prefix(entry)}#", above):
                break
            start = above
        return start

    def _insert_after(self, last: Entry, node: Node, key: str | None, value: Any) -> None:
        prefix = self._get_prefix(last)
        if node.is_flow:
            position, separator = last.node.end, ", " if prefix.strip() else f",\n{prefix}"
        else:
            position, separator = (
                yaml_spans.find_line_end(self._text, last.node.end),
                "\n" + " " * len(prefix),
            )
        text = separator + self._format_entry(key, value, node, last)
        self._replacements.append((position, position, text))

    def _insert_first(self, node: Node, index: int, value: Any) -> None:
        """Insert an item before the first one that stays, and before the comment above that."""
        first = node.entries[index]
        text, prefix = self._format_entry(None, value, node, first), self._get_prefix(first)
        if node.is_flow:
            position, text = first.start, text + (", " if prefix.strip() else f",\n{prefix}")
        elif prefix.strip() or self._get_prefix(node.entries[0]).strip():  # a list in a list
            position, text = first.start, f"{text}\n{' ' * len(prefix)}"
        else:
            position, text = self._find_first_line(node, index), f"{prefix}{text}\n"
        self._replacements.append((position, position, text))

    def _format_entry(self, key: str | None, value: Any, node: Node, sibling: Entry) -> str:
        wrapped = [value] if key is None else {key: value}
        if node.is_flow:
            return json.dumps(wrapped, ensure_ascii=False)[1:-1]
        margin = " " * len(self._get_prefix(sibling))
        return "\n".join(yaml_writer.dump_lines(wrapped, margin=margin)).lstrip()

    def _get_prefix(self, entry: Entry) -> str:
        return self._text[yaml_spans.find_line_start(self._text, entry.start) : entry.start]


def _match_items(old: list[Any], new: list[Any]) -> tuple[_Kept, _Added]:
    """Match items by identity, so that each comment stays with its item.

    An item without a name may also be edited into the one that takes its place.
    """
    if old == new:
        return {index: (item, item) for index, item in enumerate(old)}, []
    before, after = _identify_items(old), _identify_items(new)
    # If items have the same identifying key, or none, match them by their content.
    if len(set(before)) < len(before) or len(set(after)) < len(after):
        matcher = LineMatcher([*map(repr, old)], [*map(repr, new)])
    else:
        matcher = LineMatcher(before, after)
    kept: _Kept = {}
    added: _Added = []
    for tag, start, end, new_start, new_end in matcher.get_opcodes():
        for index, position in enumerate(range(new_start, new_end), start):
            if index < end and (tag == "equal" or _may_replace(before[index], after[position])):
                kept[index] = (old[index], new[position])
            else:
                added.append((min(index, end), None, new[position]))
    return kept, added


def _identify_items(items: list[Any]) -> list[yaml_spans.Identity]:
    (root,) = yaml_spans.parse(yaml_writer.dump(items))
    return [yaml_spans.identify(entry.node) for entry in root.entries]


def _may_replace(old: yaml_spans.Identity, new: yaml_spans.Identity) -> bool:
    return old == new or not {old[0], new[0]} & yaml_spans.NAMED
