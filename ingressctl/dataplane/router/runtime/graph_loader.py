"""Loading and validation of the router's graph, and change detection for its file."""

import logging
import os
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import msgspec

from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.kserve.inferencegraphs import Spec
from ingressctl.api.records import Record
from ingressctl.api.switches import Switch
from ingressctl.core.compat.differences import Compat

MAX_GRAPH_BYTES = 4 * 1024 * 1024
"""Size limit for a graph file: four times the limit of a ConfigMap."""

LOG = logging.getLogger("ingressctl.router")

_BYTE = re.compile(r" \(byte (\d+)\)$")


class GraphSyntaxError(Exception):
    """The text cannot be decoded. `remedy` suggests a fix."""

    def __init__(self, cause: str, remedy: str) -> None:
        super().__init__(cause)
        self.cause = cause
        self.remedy = remedy


@dataclass(frozen=True, slots=True)
class InvalidGraphError(Exception):
    """The graph cannot be served. `problems` holds (message, suggested fix) pairs."""

    problems: tuple[tuple[str, str], ...]


class LoadedGraph(Record):
    """A valid graph, with a message for each unknown field."""

    spec: Spec
    unknown: tuple[str, ...] = ()


def parse(text: bytes, compat: Compat, *, name: str) -> LoadedGraph:
    """Parse a spec or a full InferenceGraph from JSON or YAML. Raises InvalidGraphError.

    `name` is the file or flag to mention in error messages.
    """
    try:
        return _parse_and_validate(text, compat, name)
    except (RecursionError, ValueError) as error:  # such as a number of thousands of digits
        raise _refuse(f"{name}: the graph cannot be read: {error}", "correct the graph") from None


def _refuse(message: str, remedy: str) -> InvalidGraphError:
    return InvalidGraphError(((message, remedy),))


def _parse_and_validate(text: bytes, compat: Compat, name: str) -> LoadedGraph:
    obj = _decode_object(text, name)
    spec = _parse_spec(obj.get("spec"), compat)
    from ingressctl.api.admission import graphs  # noqa: PLC0415
    from ingressctl.api.schemas import kserve_fields  # noqa: PLC0415 - slow to import

    refusals = graphs.validate_for_router(spec, differs=compat.is_enabled)
    if refusals:
        problems = (
            (_prefix_path(refusal.path, refusal.message), refusal.remedy) for refusal in refusals
        )
        raise InvalidGraphError(tuple(problems))
    unknown = (
        _describe_unknown_field(path, name, known)
        for path, name, known in kserve_fields.find_unknown(obj)
        if path != f"spec.{inferencegraphs.TAG_FILTERS}"
    )
    return LoadedGraph(spec, tuple(unknown))


def warn_unknown_fields(unknown: Iterable[str]) -> None:
    """Log unknown fields. They are not errors, because a newer version may define them."""
    for text in unknown:
        LOG.warning("the graph has an unknown field", extra={"keys": {"field": text}})


def _describe_unknown_field(path: str, name: str, known: str) -> str:
    return f"{path}: did you mean {known}?" if known else path


def _prefix_path(path: str, message: str) -> str:
    return f"{path}: {message}" if path and path not in message else message


def _decode_object(text: bytes, name: str) -> Mapping[str, Any]:
    """Decode the text, wrapping a bare spec in an object. Raises InvalidGraphError."""
    try:
        raw = decode(text, name)
    except GraphSyntaxError as error:
        raise _refuse(error.cause, error.remedy) from None
    if isinstance(raw, Mapping) and raw.get("kind") == "InferenceGraph":
        return raw
    return {"kind": "InferenceGraph", "spec": raw}


def decode(text: bytes, name: str) -> Any:
    """Decode the text. `name` identifies it in error messages. Raises GraphSyntaxError."""
    try:
        return msgspec.json.decode(text)
    except RecursionError:
        raise GraphSyntaxError(f"{name}: the nesting is too deep", "correct the file") from None
    except msgspec.DecodeError as error:
        if _is_intended_as_json(text, name):
            raise _make_json_error(text, name, str(error)) from None
    return _decode_yaml(text, name)


def _is_intended_as_json(text: bytes, name: str) -> bool:
    """Return whether to report a JSON error instead of retrying the text as YAML."""
    return text.lstrip()[:1] in (b"{", b"[") and not name.endswith((".yaml", ".yml"))


def _make_json_error(text: bytes, name: str, error: str) -> GraphSyntaxError:
    found = _BYTE.search(error)
    location = name
    if found:
        line = text.count(b"\n", 0, int(found[1])) + 1
        location = f"{name}, line {line}"
    return GraphSyntaxError(
        f"{location}: the graph is not JSON: {_BYTE.sub('', error)}",
        "correct the JSON, or use YAML",
    )


def _decode_yaml(text: bytes, name: str) -> Any:
    """Decode a file with exactly one YAML document. Raises GraphSyntaxError."""
    from ingressctl.plan.manifests import yaml_parser  # noqa: PLC0415 - rarely needed

    try:
        documents = [document for document in yaml_parser.load(text) if document.value is not None]
    except yaml_parser.YamlError as error:
        cause = f"{name}, line {error.line}: the graph is not YAML: {error.text}"
        raise GraphSyntaxError(cause, "correct the line, or the indentation before it") from None
    if not documents:
        raise GraphSyntaxError(f"{name}: the graph is empty", "add the spec of an InferenceGraph")
    if len(documents) > 1:
        cause = f"{name}, line {documents[1].line}: unexpected second YAML document"
        raise GraphSyntaxError(cause, "keep only one InferenceGraph in the file")
    (document,) = documents
    if not isinstance(document.value, dict):
        cause = f"{name}, line {document.line}: the graph must be a mapping"
        raise GraphSyntaxError(cause, "provide an InferenceGraph spec, starting with nodes:")
    return document.value


def _parse_spec(raw: Any, compat: Compat) -> Spec:
    try:
        return inferencegraphs.parse_spec(raw if raw is not None else {})
    except RecursionError:
        raise _refuse("the graph is nested too deeply", "correct the graph") from None
    except msgspec.ValidationError as error:
        if not compat.is_enabled(Switch.GRAPH_VALIDATE_ENUMS):
            lenient = inferencegraphs.parse_lenient({"spec": raw})
            if lenient is not None:
                return lenient
        problems = _describe_schema_errors(raw) or ((str(error), "correct the field"),)
        raise InvalidGraphError(
            tuple((f"the graph cannot be read: {text}", remedy) for text, remedy in problems)
        ) from None


def _describe_schema_errors(raw: Any) -> tuple[tuple[str, str], ...]:
    """Return admission's message and suggested fix for each schema error."""
    from ingressctl.api.admission import schema  # noqa: PLC0415 - slow to import
    from ingressctl.api.kserve.models.inferencegraphs import InferenceGraph  # noqa: PLC0415

    _, refusals = schema.parse(InferenceGraph, {"metadata": {}, "spec": raw})
    return tuple(
        (refusal.message.partition(" is invalid: ")[2], refusal.remedy) for refusal in refusals
    )


class GraphFile:
    """A graph file that may be replaced by a symlink swap, as in a ConfigMap volume."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self.name = str(path)
        self._seen: tuple[int, ...] = ()

    def read(self) -> bytes:
        """Return the content. Raises OSError, or InvalidGraphError for an unsuitable file."""
        self._seen = _build_fingerprint(os.stat(self._path))
        if not self._path.is_file():  # opening a pipe or device could block forever
            raise _refuse(f"{self.name} is not a regular file", "pass a JSON or YAML file")
        with open(self._path, "rb", opener=_open_nonblocking) as file:
            self._seen = _build_fingerprint(os.fstat(file.fileno()))  # it may be a newer one
            text = file.read(MAX_GRAPH_BYTES + 1)
        if len(text) > MAX_GRAPH_BYTES:
            raise _refuse(
                f"{self.name} is larger than {MAX_GRAPH_BYTES >> 20} MiB",
                "pass a file with a single graph; a ConfigMap holds at most 1 MiB",
            )
        return text

    def has_changed(self) -> bool:
        """Return whether the file changed since the last read. Raises OSError if missing."""
        return _build_fingerprint(os.stat(self._path)) != self._seen


def _build_fingerprint(stat: os.stat_result) -> tuple[int, ...]:
    return (stat.st_dev, stat.st_ino, stat.st_mtime_ns, stat.st_size)


def _open_nonblocking(path: str, flags: int) -> int:
    """Open without blocking, in case the file has just been replaced by a pipe."""
    return os.open(path, flags | os.O_NONBLOCK)
