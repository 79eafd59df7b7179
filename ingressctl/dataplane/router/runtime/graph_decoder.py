"""Decoding of a graph from JSON or YAML, with the file and line in error messages."""

from __future__ import annotations

import re
from typing import Any

import msgspec

_BYTE = re.compile(r" \(byte (\d+)\)$")


class GraphSyntaxError(Exception):
    """The text cannot be decoded. `remedy` suggests a fix."""

    def __init__(self, cause: str, remedy: str) -> None:
        super().__init__(cause)
        self.cause = cause
        self.remedy = remedy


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
