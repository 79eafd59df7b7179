"""Parse YAML the way Kubernetes tools do.

This uses PyYAML's C parser with the scalar rules of sigs.k8s.io/yaml: timestamps and ``1:30`` stay
strings, ``1e3`` is a number, and ``y`` and ``n`` are booleans. Values are built directly from the
nodes, which is about twice as fast as PyYAML's constructor and detects duplicate keys. Excessive
alias expansion and nesting are rejected.
"""

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

import yaml
from yaml.composer import Composer

from ingressctl.api.formats.mappings import format_scalar
from ingressctl.plan.manifests import yaml_size

MAX_VALUES = yaml_size.MAX_NODES
"""The maximum number of values in one document after aliases are expanded."""


class YamlError(ValueError):
    """The text is not YAML that Kubernetes would accept. `line` is 1-based."""

    def __init__(self, text: str, line: int) -> None:
        super().__init__(text)
        self.text = text
        self.line = line


class OversizedError(YamlError):
    """An object is so far beyond the size limits that it is not read. `path` is the field."""

    def __init__(self, found: yaml_size.Excess) -> None:
        super().__init__(found.problem, found.line)
        self.path = found.path


@dataclass(slots=True)
class YamlDocument:
    """A parsed document with its first line, its root node and any duplicate keys."""

    value: Any
    line: int
    node: yaml.Node
    duplicates: list[tuple[str, int]] = field(default_factory=list)


class _Loader(yaml.CSafeLoader):
    """The C parser with Kubernetes' implicit types."""


_Loader.yaml_implicit_resolvers = {}  # PyYAML's defaults parse dates, and 1:30 as 90


_BOOL = r"y|Y|yes|Yes|YES|n|N|no|No|NO|true|True|TRUE|false|False|FALSE|on|On|ON|off|Off|OFF"
_INT = r"[-+]?(?:0b[0-1_]+|0o?[0-7_]+|0x[0-9a-fA-F_]+|0|[1-9][0-9_]*)"
_FLOAT = r"[-+]?(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]+)?"

for _tag, _pattern, _first in (
    ("bool", _BOOL, "yYnNtTfFoO"),
    ("int", _INT, "-+0123456789"),
    ("float", _FLOAT, "-+.0123456789"),
    ("merge", "<<", "<"),
    ("null", "~|null|Null|NULL|", "~nN\0"),
):
    _Loader.add_implicit_resolver(
        f"tag:yaml.org,2002:{_tag}",
        re.compile(rf"^(?:{_pattern})$"),
        ["" if letter == "\0" else letter for letter in _first],
    )


class _RedefiningLoader(Composer, _Loader):
    """Lets an anchor be defined again, as YAML does. PyYAML's faster C composer does not."""

    def __init__(self, data: bytes) -> None:
        _Loader.__init__(self, data)
        Composer.__init__(self)

    def compose_node(self, parent: yaml.Node | None, index: yaml.Node | int | None) -> yaml.Node:
        event: Any = self.peek_event()
        if not isinstance(event, yaml.AliasEvent):
            self.anchors.pop(event.anchor, None)
        return super().compose_node(parent, index)


_ANCHOR = re.compile(rb"[\s\[{,]&([\w-]+)")


def load(data: bytes) -> Iterator[YamlDocument]:
    """Yield the documents of a YAML stream. Raises YamlError at the first syntax error."""
    if excess := yaml_size.find_excess(data):
        raise OversizedError(excess)
    anchors = _ANCHOR.findall(b" " + data) if b"&" in data else []
    try:
        loader = (_Loader if len(set(anchors)) == len(anchors) else _RedefiningLoader)(data)
    except yaml.YAMLError as error:
        raise _convert_error(error) from None
    try:
        while loader.check_node():
            node = loader.get_node()
            assert node is not None, "check_node returned True"
            yield _build_document(node)
    except yaml.YAMLError as error:
        raise _convert_error(error) from None
    except RecursionError:
        raise YamlError("the nesting is too deep", 1) from None
    finally:
        loader.dispose()


def _build_document(node: yaml.Node) -> YamlDocument:
    document = YamlDocument(None, node.start_mark.line + 1, node)
    document.value = _Builder(document).build(node)
    return document


def _convert_error(error: yaml.YAMLError) -> YamlError:
    mark = getattr(error, "problem_mark", None) or getattr(error, "context_mark", None)
    problem = getattr(error, "problem", None) or getattr(error, "reason", None) or str(error)
    context = getattr(error, "context", None)
    text = f"{problem} ({context})" if context else str(problem)
    return YamlError(text.replace("\n", " "), mark.line + 1 if mark else 1)


def _parse_integer(text: str) -> int | str:
    """Parse like Go's ParseInt with base 0: 0b, 0o, 0x, or a leading 0 for octal."""
    bare = text.replace("_", "").lstrip("+")
    sign, digits = ("-", bare[1:]) if bare.startswith("-") else ("", bare)
    if len(digits) > 1 and digits[0] == "0" and digits[1].isdigit():
        digits = f"0o{digits[1:]}"
    try:
        return int(sign + digits, 0)
    except ValueError:
        return text


_SCALARS: Mapping[str, Callable[[str], Any]] = {
    "tag:yaml.org,2002:bool": lambda text: text.lower() in ("y", "yes", "true", "on"),
    "tag:yaml.org,2002:int": _parse_integer,
    "tag:yaml.org,2002:float": float,
    "tag:yaml.org,2002:null": lambda _: None,
    "tag:yaml.org,2002:binary": str,
    "tag:yaml.org,2002:timestamp": str,
    "tag:yaml.org,2002:merge": str,
}
_STR = "tag:yaml.org,2002:str"
_MERGE = "tag:yaml.org,2002:merge"
_PLAIN = frozenset(("tag:yaml.org,2002:map", "tag:yaml.org,2002:seq"))


class _Builder:
    """Builds the value of one document. Aliased nodes are built once and shared."""

    __slots__ = ("document", "done", "in_progress", "size", "sizes")

    def __init__(self, document: YamlDocument) -> None:
        self.document = document
        self.done: dict[int, Any] = {}
        self.size = 0
        """The values so far with aliases expanded, which stops "billion laughs" documents."""
        self.sizes: dict[int, int] = {}
        self.in_progress: set[int] = set()

    def build(self, node: yaml.Node) -> Any:
        """Return the value of a node."""
        if isinstance(node, yaml.ScalarNode):
            return _build_scalar(node)
        key = id(node)
        if key in self.done:
            self.size += self.sizes[key]
            return self.done[key]
        if key in self.in_progress:
            raise YamlError("an alias contains itself", node.start_mark.line + 1)
        if node.tag not in _PLAIN:
            raise YamlError(f"unknown tag {node.tag}", node.start_mark.line + 1)
        self.in_progress.add(key)
        size_before, is_mapping = self.size, isinstance(node, yaml.MappingNode)
        value = self._build_mapping(node) if is_mapping else self._build_list(node)
        self.in_progress.discard(key)
        self.done[key] = value
        self.size += len(node.value) * (2 if is_mapping else 1)
        self.sizes[key] = self.size - size_before
        if self.sizes[key] >= MAX_VALUES:
            text = f"the document expands to more than {MAX_VALUES} values"
            raise YamlError(text, node.start_mark.line + 1)
        return value

    def _build_list(self, node: yaml.Node) -> list[Any]:
        build = self.build
        return [build(item) for item in node.value]

    def _build_mapping(self, node: yaml.Node) -> dict[str, Any]:
        build = self.build
        value: dict[str, Any] = {}
        merged: list[Mapping[str, Any]] = []
        for key_node, value_node in node.value:
            if key_node.tag == _STR:
                key = key_node.value
            elif key_node.tag == _MERGE:
                merged.extend(self._build_merge_sources(value_node))
                continue
            else:
                key = _build_key(key_node)
            if key in value:
                self.document.duplicates.append((key, key_node.start_mark.line + 1))
            value[key] = build(value_node)
        for mapping in merged:
            value = {**mapping, **value}
        return value

    def _build_merge_sources(self, node: yaml.Node) -> list[Mapping[str, Any]]:
        value = self.build(node)
        values = value if isinstance(value, list) else [value]
        if not all(isinstance(item, dict) for item in values):
            raise YamlError("<< needs a mapping", node.start_mark.line + 1)
        return values


def _build_scalar(node: yaml.ScalarNode) -> Any:
    if node.tag == _STR:
        return node.value
    convert = _SCALARS.get(node.tag)
    if convert is None:
        raise YamlError(f"unknown tag {node.tag}", node.start_mark.line + 1)
    try:
        return convert(node.value)
    except ValueError:
        text = f"{node.value!r} is not a valid {node.tag.rpartition(':')[2]}"
        raise YamlError(text, node.start_mark.line + 1) from None


def _build_key(node: yaml.Node) -> str:
    """Convert a key to a string, as JSON requires: 8080 becomes "8080"."""
    if not isinstance(node, yaml.ScalarNode):
        raise YamlError("a key must be a string", node.start_mark.line + 1)
    value = _build_scalar(node)
    return "null" if value is None else format_scalar(value)


def find_line(node: yaml.Node, path: tuple[str | int, ...]) -> int:
    """Return the line of the field at `path`, or of its nearest existing parent."""
    line = int(node.start_mark.line) + 1
    for part in path:
        found = _find_child(node, part)
        if found is None:
            return line
        line, node = found
    return line


def find_list_item(node: yaml.Node, line: int) -> yaml.Node:
    """Return the List item that starts at `line`, or else the document itself."""
    if not isinstance(node, yaml.MappingNode):
        return node
    for key, value in node.value:
        if key.value == "items" and isinstance(value, yaml.SequenceNode):
            items: list[yaml.Node] = value.value
            return next((item for item in items if item.start_mark.line + 1 == line), node)
    return node


def _find_child(node: yaml.Node, part: str | int) -> tuple[int, yaml.Node] | None:
    if isinstance(node, yaml.MappingNode):
        for key, value in reversed(node.value):
            if key.value == part:
                return int(key.start_mark.line) + 1, value
    if isinstance(node, yaml.SequenceNode) and isinstance(part, int) and part < len(node.value):
        item = node.value[part]
        return int(item.start_mark.line) + 1, item
    return None
