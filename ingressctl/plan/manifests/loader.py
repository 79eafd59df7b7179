"""Parse YAML or JSON bytes into Kubernetes objects with their line numbers.

Multi-document files and `List` objects are supported. Parsing continues after an invalid document
so that one run reports every error.
"""

import re
import zlib
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any, NamedTuple

import msgspec
import orjson

from ingressctl.api import dns, limits
from ingressctl.api.formats.go import integers
from ingressctl.api.formats.mappings import format_scalar, omit_keys
from ingressctl.api.formats.messages import spelling, type_advice
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.api.schemas import shapes
from ingressctl.core.results.outcome import Origin
from ingressctl.plan.manifests import encoding, variables, yaml_parser, yaml_size
from ingressctl.reconcile.resources import kinds


class Document(Record):
    """An object and its location. `origin.line` is 0 for the items of a JSON list."""

    obj: Raw
    origin: Origin
    location: tuple[str, ...] = ()
    """Under -R, the path of the overlay or file that deploys it, which shows its environment."""
    cluster: str = ""
    """The destination of its deployer, or "" if it belongs to every cluster."""
    is_undeployed: bool = False
    """Whether the repository has deployers, and none of them reads this object."""
    undefined: tuple[tuple[str, str], ...] = ()
    """The fields with a variable for which Flux has no value, each with that variable."""
    is_in_repository: bool = False
    """Whether it was read with -R, which follows it if it is a deployer."""
    ignore_rules: tuple[Raw, ...] = ()
    """The rules by which its deployer leaves fields as they are stored."""


class Diagnostic(Record):
    """An error or notice about the input, with its location and a suggested fix."""

    text: str
    remedy: str
    origin: Origin
    path: str = ""
    detail: str = ""
    """Appended to `text`. Notices that differ only in this field are printed together."""
    is_routine: bool = False
    """Whether it only names skipped input, whose changes are reported anyway if they matter."""
    duplicate_key: str = ""
    topic: str = ""
    """Of several environments, only the first that has notices with this topic prints them."""
    has_model: bool = False
    """Whether a model was skipped there. Its location is then named, however many there are."""

    def __str__(self) -> str:
        where = f"{self.origin}: {self.path}" if self.path else str(self.origin)
        return f"{where}: {self.text}: {self.detail}" if self.detail else f"{where}: {self.text}"


class ParseResult(Record):
    """The objects, notices and errors of one file."""

    documents: tuple[Document, ...] = ()
    notices: tuple[Diagnostic, ...] = ()
    errors: tuple[Diagnostic, ...] = ()


EMPTY_FILE_MESSAGE = "contains no objects"
MAX_LIST_DEPTH = 8

FieldPath = tuple[str | int, ...]
LineFinder = Callable[[FieldPath], int]
"""Returns the line number of a field in one document."""


@dataclass(slots=True)
class _Collector:
    file: str
    prepare: Callable[[Raw], Raw] | None
    is_optional: Callable[[Any], bool] | None
    is_repeated: bool = False
    documents: list[Document] = field(default_factory=list)
    notices: list[Diagnostic] = field(default_factory=list)
    errors: list[Diagnostic] = field(default_factory=list)

    def add_error(self, text: str, remedy: str, line: int, path: str = "") -> None:
        self.errors.append(Diagnostic(text, remedy, Origin(self.file, line), path))

    def extend(self, other: _Collector) -> None:
        self.documents.extend(other.documents)
        self.notices.extend(other.notices)
        self.errors.extend(other.errors)


def parse(
    data: bytes,
    file: str,
    *,
    prepare: Callable[[Raw], Raw] | None = None,
    is_optional: Callable[[Any], bool] | None = None,
    is_repeated: bool = False,
) -> ParseResult:
    """Parse the contents of a file into objects, in order.

    `prepare` transforms each object before it is validated. An invalid object that `is_optional`
    is left out with a notice. A document that `is_repeated` in other builds is parsed only once.
    """
    collector = _Collector(file, prepare, is_optional, is_repeated)
    text = encoding.to_utf8(data)
    if error := encoding.describe_error(text):
        collector.add_error(error, "provide YAML or JSON manifests in UTF-8", 0)
    elif not (_parse_json(text, collector) or _parse_json_stream(text, collector)):
        _parse_yaml(text, collector)
        _name_no_break_space(text, collector)
    if not (collector.documents or collector.errors or collector.notices):
        collector.add_error(EMPTY_FILE_MESSAGE, "add a manifest or omit the file", 0)
    lines = text.split(b"\n") if collector.errors and b"${" in text else []
    errors = tuple(_name_variable(item, lines) for item in collector.errors)
    return ParseResult(tuple(collector.documents), tuple(collector.notices), errors)


def _name_no_break_space(data: bytes, collector: _Collector) -> None:
    """Report a no-break space in place of the errors that follow from it."""
    found = encoding.find_no_break_space(data)
    if found is None:
        return
    text = f"contains a no-break space ({found[1]}), which YAML does not treat as white space"
    note = Diagnostic(text, "replace it with an ordinary space", Origin(collector.file, found[0]))
    if collector.errors or any(encoding.has_no_break_key(item.obj) for item in collector.documents):
        collector.errors[:] = [note]
    else:
        collector.notices.append(note)


def _name_variable(error: Diagnostic, lines: list[bytes]) -> Diagnostic:
    """Name an unsubstituted variable on the line of an error as its cause."""
    number = error.origin.line
    line = lines[number - 1].decode(errors="replace") if 0 < number <= len(lines) else ""
    match = variables.VARIABLE.search(line)
    if match and re.search("not (the number|the boolean|an integer|a boolean)", error.text):
        text = f"the value of {match[0]} is no string, because Flux drops the quotes: {error.text}"
        remedy = f"define the variable quote as '\"', and write ${{quote}}{match[0]}${{quote}}"
        return replace(error, text=text, remedy=remedy)
    if match:
        text = f"the variable {match[0]} is not substituted: {error.text}"
        return replace(error, text=text, remedy=variables.REMEDY)
    return error


def find_field_line(data: bytes, line: int, path: str) -> int:
    """Return the line of a field in the object at `line`, or `line` if it is unknown.

    This parses the text again, so use it only to report errors.
    """
    inside = [node for node in _load_nodes(data) if node.start_mark.line + 1 <= line]
    if not inside:
        return line
    node = yaml_parser.find_list_item(inside[-1], line)
    return yaml_parser.find_line(node, parse_path(path))


@lru_cache(maxsize=1)
def _load_nodes(data: bytes) -> list[Any]:
    """Parse a file into YAML nodes, or return [] if it is invalid.

    The result is cached, because findings are sorted by object, so those of one file mostly follow
    each other.
    """
    try:
        return [parsed.node for parsed in yaml_parser.load(encoding.to_utf8(data))]
    except yaml_parser.YamlError:
        return []


_PART = re.compile(
    r"\[(?P<mark>['\"])(?P<quoted>.*?)(?P=mark)\]|\[(?P<index>\d+)\]|(?P<name>[^.\[\]]+)"
)


def parse_path(path: str) -> FieldPath:
    """Parse ``spec.canary[0]`` into ``("spec", "canary", 0)``."""
    found: list[str | int] = []
    for match in _PART.finditer(path):
        index = match["index"]
        found.append(int(index) if index else match["quoted"] or match["name"])
    return tuple(found)


def _parse_json(data: bytes, collector: _Collector, offset: int = 0) -> bool:
    """Parse JSON that follows `offset` lines. Return False if it is to be parsed as YAML."""
    if data.lstrip()[:1] not in (b"{", b"["):
        return False
    try:
        value = orjson.loads(data)
    except orjson.JSONDecodeError:
        return False
    line = offset + 1 if isinstance(value, dict) and not _is_list(value) else 0
    _add(value, line, collector, lambda path: offset + _find_json_line(data, path))
    return True


def _parse_json_stream(data: bytes, collector: _Collector) -> bool:
    """Parse consecutive JSON objects, as jq prints them. Return False for any other data."""
    chunks = _split_json(data) if data.lstrip().startswith(b"{") else []
    if len(chunks) < 2:
        return False
    position = offset = 0
    for chunk in chunks:
        start = data.index(chunk, position)
        offset += data.count(b"\n", position, start)
        if not _parse_json(chunk, collector, offset):
            _read_chunk(chunk, offset, collector)
        position, offset = start + len(chunk), offset + chunk.count(b"\n")
    return True


def _split_json(data: bytes) -> list[bytes]:
    """Split a stream. From an invalid object on, the rest is one chunk for the YAML parser."""
    decode = msgspec.json.Decoder(msgspec.Raw).decode_lines
    try:
        return [*map(bytes, decode(data))]
    except (msgspec.DecodeError, RecursionError) as error:
        byte = re.search(r"\(byte (\d+)\)", str(error))
    start = data.rfind(b"\n{", 0, int(byte[1]) if byte else None) + 1
    with suppress(msgspec.DecodeError, RecursionError):
        return [*map(bytes, decode(data[:start])), data[start:]]
    return []


def _find_json_line(data: bytes, path: FieldPath) -> int:
    """Find a JSON field's line by parsing the text again as YAML."""
    nodes = _load_nodes(data)
    return yaml_parser.find_line(nodes[0], path) if nodes else 0


def _parse_yaml(data: bytes, collector: _Collector) -> None:
    """Parse the stream. On a syntax error, parse each document to report all errors."""
    whole = replace(collector, documents=[], notices=[], errors=[])
    try:
        _read_yaml(data, 0, whole)
    except yaml_parser.YamlError:
        for chunk, line in yaml_size.split_documents(data):
            _read_chunk(chunk, line, collector)
    else:
        collector.extend(whole)


def _read_chunk(chunk: bytes, offset: int, collector: _Collector) -> None:
    try:
        _read_yaml(chunk, offset, collector)
    except yaml_parser.OversizedError as error:
        collector.add_error(error.text, limits.REMEDY, offset + error.line, error.path)
    except yaml_parser.YamlError as error:
        text = f"is not valid YAML: {error}"
        collector.add_error(text, _suggest_yaml_fix(chunk), offset + error.line)


def _suggest_yaml_fix(chunk: bytes) -> str:
    if re.search(rb"^(?:<{7}|={7}|>{7})(?:\s|$)", chunk, re.MULTILINE):
        return "resolve the merge conflict, and remove its <<<<<<<, ======= and >>>>>>> lines"
    if re.search(rb"^(?:```|~~~)", chunk, re.MULTILINE):
        return "remove the Markdown code fence, and any text outside it"
    if b"{{" in chunk:
        return "render templates first, for example with helm template"
    if b"\t" in chunk:
        return "indent with spaces; tabs are not allowed"
    return "fix the syntax at that line"


def _read_yaml(data: bytes, offset: int, collector: _Collector) -> None:
    for parsed in _load_once(data) if collector.is_repeated else yaml_parser.load(data):
        for key, line in parsed.duplicates:
            text = f"duplicate key {key!r}; the last value is used"
            origin = Origin(collector.file, line + offset)
            notice = Diagnostic(text, "remove one of them", origin, duplicate_key=key)
            collector.notices.append(notice)
        if parsed.value is not None:
            node, line = parsed.node, parsed.line + offset
            _add(parsed.value, line, collector, _build_line_finder(node, offset))


@lru_cache(maxsize=4096)
def _load_once(data: bytes) -> tuple[yaml_parser.YamlDocument, ...]:
    return tuple(yaml_parser.load(data))


def _build_line_finder(node: Any, offset: int) -> LineFinder:
    return lambda path: yaml_parser.find_line(node, path) + offset


def _is_list(value: Mapping[str, Any]) -> bool:
    kind = value.get("kind")
    return isinstance(kind, str) and kind.endswith("List") and isinstance(value.get("items"), list)


def _add(
    value: Any, line: int, collector: _Collector, lines: LineFinder, prefix: FieldPath = ()
) -> None:
    """Add an object, or recursively add the items of a List."""
    if not (isinstance(value, dict) and _is_list(value)):
        _add_object(value, line, collector, lines, prefix)
        return
    if len(prefix) > 2 * MAX_LIST_DEPTH:
        text = f"Lists are nested more than {MAX_LIST_DEPTH} levels deep"
        collector.add_error(text, "put the objects in a single List", line)
        return
    for index, item in enumerate(value["items"]):
        inside = (*prefix, "items", index)
        _add(_with_kind(item, value), lines(inside) if line else 0, collector, lines, inside)


def _with_kind(item: Any, parent: Mapping[str, Any]) -> Any:
    """Fill in the kind that items of a typed list, such as a ServiceList, omit."""
    kind = str(parent["kind"]).removesuffix("List")
    if not kind or not isinstance(item, dict) or item.get("kind") or item.get("apiVersion"):
        return item
    return {"apiVersion": parent.get("apiVersion"), "kind": kind, **item}


def _add_object(
    value: Any, line: int, collector: _Collector, lines: LineFinder, prefix: FieldPath
) -> None:
    origin = Origin(collector.file, line)
    if isinstance(value, dict) and isinstance(value.get("sops"), dict):
        text, is_model = (
            "skipped an object encrypted with SOPS",
            str(value.get("apiVersion")).startswith("serving."),
        )
        collector.notices.append(Diagnostic(text, "", origin, has_model=is_model))
        return
    if collector.prepare and isinstance(value, dict):
        value = collector.prepare(value)
    value = _generate_name(value)
    errors = tuple(_validate_common_fields(value)) or tuple(_validate_kind_fields(value))
    if errors and collector.is_optional and collector.is_optional(value):
        cause = ": ".join(filter(None, (format_path(errors[0].path), errors[0].text)))
        if unsubstituted := next(variables.iter_unsubstituted(value), None):
            cause += f"; the variable {unsubstituted[1]} is not substituted"
        kind = spelling.add_article(str(value["kind"]))
        collector.notices.append(Diagnostic(f"skipped {kind}: {cause}", "", origin))
        return
    for error in errors:
        error_line = lines((*prefix, *error.path))
        collector.add_error(error.text, error.remedy, error_line, format_path(error.path))
    if not errors:
        is_oversized = limits.applies_to(value["apiVersion"]) and limits.find_violation(value)
        stored = value if is_oversized else integers.normalize_document(value)
        collector.documents.append(Document(_drop_ignored_namespace(stored), origin))


def _drop_ignored_namespace(obj: Raw) -> Raw:
    """Remove the namespace of a cluster-scoped object, as the API server does.

    Kustomize sets one on custom resources of any scope.
    """
    ref = ref_of(obj)
    is_cluster_scoped = kinds.is_known(ref.group_kind) and not kinds.is_namespaced(ref.group_kind)
    if not (ref.namespace and is_cluster_scoped):
        return obj
    return {**obj, "metadata": omit_keys(obj["metadata"], "namespace")}


def _generate_name(value: Any) -> Any:
    """Expand generateName as the API server does, but with a reproducible suffix."""
    metadata = value.get("metadata") if isinstance(value, dict) else None
    if not isinstance(metadata, dict) or metadata.get("name"):
        return value
    prefix = metadata.get("generateName")
    if not (prefix and isinstance(prefix, str)):
        return value
    suffix = f"{zlib.crc32(repr(value).encode()):08x}"[:5]
    name = prefix[: dns.LABEL_LIMIT - len(suffix)] + suffix
    return {**value, "metadata": {**metadata, "name": name}}


def format_path(path: FieldPath) -> str:
    """Format ``("spec", "canary", 0)`` as ``spec.canary[0]``."""
    text = ""
    for part in path:
        if isinstance(part, int):
            text += f"[{part}]"
        elif "." in part or "/" in part:
            text += f"[{part!r}]"
        else:
            text += f".{part}" if text else part
    return text


class _Violation(NamedTuple):
    path: FieldPath
    text: str
    remedy: str


def _validate_common_fields(value: Any) -> Iterator[_Violation]:
    """Validate the fields that every Kubernetes object has."""
    if not isinstance(value, dict):
        yield _Violation(
            (), f"is {_describe_type(value)}, not an object", "write a Kubernetes manifest"
        )
        return
    missing = [key for key in ("apiVersion", "kind") if not value.get(key)]
    if missing:
        text = f"has no {' and no '.join(missing)}"
        yield _Violation((), text, "set apiVersion and kind on every object")
    for key in ("apiVersion", "kind"):
        if value.get(key) and not isinstance(value[key], str):
            yield _build_type_violation((key,), value[key], "a string")
    if missing:
        return
    for key in ("apiVersion", "kind"):
        yield from _validate_printable((key,), value[key])
    if value["kind"] == "List":
        yield _Violation(("items",), "a List needs items, a list of objects", "write a list")
        return
    yield from _validate_metadata(value.get("metadata"))
    for key in ("spec", "status", "data"):
        if value.get(key) is not None and not isinstance(value[key], dict):
            yield _build_type_violation((key,), value[key], "a mapping")


def _validate_metadata(metadata: Any) -> Iterator[_Violation]:
    if metadata is None:
        yield _Violation((), "has no metadata.name", "give the object a name")
    elif not isinstance(metadata, dict):
        yield _build_type_violation(("metadata",), metadata, "a mapping")
    else:
        yield from _validate_metadata_fields(metadata)


def _validate_metadata_fields(metadata: Mapping[str, Any]) -> Iterator[_Violation]:
    if metadata.get("name") in (None, ""):
        yield _Violation(("metadata",), "has no metadata.name", "give the object a name")
    for key in ("name", "namespace", "uid"):
        if metadata.get(key) is not None and not isinstance(metadata[key], str):
            yield _build_type_violation(("metadata", key), metadata[key], "a string")
    yield from _validate_names(metadata)
    for key in ("labels", "annotations"):
        values = metadata.get(key)
        if values is None:
            continue
        if not isinstance(values, dict):
            yield _build_type_violation(("metadata", key), values, "a mapping")
            continue
        for name, text in values.items():
            if not isinstance(text, str):
                yield _build_type_violation(("metadata", key, name), text, "a string")
    owners = metadata.get("ownerReferences")
    if owners is not None and not (
        isinstance(owners, list) and all(isinstance(owner, dict) for owner in owners)
    ):
        yield _build_type_violation(("metadata", "ownerReferences"), owners, "a list of mappings")


def _validate_names(metadata: Mapping[str, Any]) -> Iterator[_Violation]:
    """Reject names and namespaces that are invalid for every kind."""
    name, namespace = metadata.get("name"), metadata.get("namespace")
    yield from _validate_printable(("metadata", "name"), name)
    yield from _validate_printable(("metadata", "namespace"), namespace)
    if isinstance(name, str) and len(name) > dns.SUBDOMAIN_LIMIT:
        text = f"has {len(name)} characters; the limit is {dns.SUBDOMAIN_LIMIT}"
        yield _Violation(("metadata", "name"), text, "shorten the name")
    if (
        isinstance(name, str)
        and name.isprintable()
        and (name in (".", "..") or set(name) & {"/", "%"})
    ):
        text = f"{name!r} is not a valid name: it must be usable as a URL path segment"
        yield _Violation(("metadata", "name"), text, "use letters, digits, hyphens and dots")
    error = dns.label_fault(namespace) if isinstance(namespace, str) and namespace else ""
    if error and str(namespace).isprintable():
        yield _Violation(("metadata", "namespace"), error, "use a valid namespace name")


def _validate_printable(path: FieldPath, text: Any) -> Iterator[_Violation]:
    """Reject non-printable characters, which could inject terminal escape sequences."""
    if isinstance(text, str) and not text.isprintable():
        message = f"contains a non-printable character: {text!r}"
        yield _Violation(path, message, "use letters, digits, hyphens and dots")


def _validate_kind_fields(value: Raw) -> Iterator[_Violation]:
    """Validate the field types that reconcilers rely on for this kind.

    An InferenceService's spec is left to admission, which reports all of its errors.
    """
    if value["kind"] == "ConfigMap" and value.get("data"):
        values = {key: text for key, text in value["data"].items() if not isinstance(text, str)}
        for key, text in values.items():
            yield _build_type_violation(("data", key), text, "a string")
        if values:
            return
    checked = {**value, "spec": None} if value["kind"] == "InferenceService" else value
    error = shapes.find_type_error(checked)
    if error is None:
        return
    path = parse_path(error.path.removesuffix(_ANY_KEY))
    unquoted = list(_find_unquoted(value, error.path)) if _EXPECTED_TEXT.match(error.text) else []
    remedy = _suggest_type_fix(error.text, _find_value(value, path))
    yield from unquoted or (_Violation(path, _reword_type_error(error.text), remedy),)


def _find_value(obj: Any, path: FieldPath) -> Any:
    """Return the value at a path, or None if the path leads through a map with unknown keys."""
    try:
        for step in path:
            obj = obj[step]
    except LookupError, TypeError:
        return None
    return obj


def _find_unquoted(obj: Raw, error_path: str) -> Iterator[_Violation]:
    """Yield the numbers and Booleans at the path of a string, or of a map of strings."""
    path = parse_path(error_path.removesuffix(_ANY_KEY))
    found = _find_value(obj, path)
    is_map = error_path.endswith(_ANY_KEY) and isinstance(found, dict)
    values = {(*path, key): item for key, item in found.items()} if is_map else {path: found}
    for field_path, item in values.items():
        if isinstance(item, int | float):
            yield _build_type_violation(field_path, item, "a string")


_ANY_KEY = "[...]"
"""The placeholder for a map key in msgspec's error paths."""
_EXPECTED_TEXT = re.compile(r"Expected `str( \| null)?`")
_EXPECTED = re.compile(r"Expected `([^`]+)`, got `([^`]+)`")
_TYPE_ADVICE = {"bool": type_advice.suggest_boolean, "int": type_advice.suggest_integer}
_TYPES: Mapping[str, str] = {
    "array": "a list",
    "bool": "a boolean",
    "float": "a number",
    "int": "an integer",
    "null": "null",
    "object": "a mapping",
    "str": "a string",
}


def _reword_type_error(text: str) -> str:
    """Rewrite a msgspec type error in YAML terms."""
    match = _EXPECTED.fullmatch(text)
    if match is None:
        return text
    expected = [_TYPES.get(name, name) for name in match[1].split(" | ") if name != "null"]
    return f"must be {' or '.join(expected)}, not {_TYPES.get(match[2], match[2])}"


def _suggest_type_fix(text: str, value: object) -> str:
    match = _EXPECTED.fullmatch(text)
    expected = match[1].removesuffix(" | null") if match else ""
    advise = _TYPE_ADVICE.get(expected)
    return advise(value) if advise else "correct the field's type"


def _build_type_violation(path: FieldPath, value: Any, expected: str) -> _Violation:
    is_collection = isinstance(value, dict | list)
    if expected == "a string" and value is None:
        remedy = 'write "" for an empty string, or remove the key'
    elif expected == "a string" and isinstance(value, bool):
        words = "true, y, yes or on" if value else "false, n, no or off"
        remedy = f"write the value in quotes, because YAML reads {words} as a boolean"
    elif expected == "a string" and not is_collection:
        remedy = f'write "{format_scalar(value)}" in quotes'
    elif path[:-1] in (("metadata", "annotations"), ("data",)):
        remedy = f'add | after "{path[-1]}:" to make the indented lines below it a string'
    else:
        remedy = f"write {expected}"
    return _Violation(path, f"must be {expected}, not {_describe_type(value)}", remedy)


def _describe_type(value: Any) -> str:
    """Describe a value's type in YAML terms."""
    if value is None:
        return "null"
    if isinstance(value, bool):
        return f"the boolean {format_scalar(value)}"
    if isinstance(value, int | float):
        return f"the number {value}"
    if isinstance(value, str):
        return "a string"
    return "a list" if isinstance(value, list) else "a mapping"
