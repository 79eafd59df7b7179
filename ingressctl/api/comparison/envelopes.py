"""Take a request's body out of the record in which another system has stored it.

KServe's logger sends each request and each response as a CloudEvent, or writes it to a bucket as
JSON or CSV with the body in Base64 (``pkg/logger`` in KServe). OpenAI's batch files have a line
for each request, with its URL.
"""

import base64
import json
from collections.abc import Mapping
from typing import Any, NamedTuple

from ingressctl.api.formats.mappings import get_text

_EVENT_PREFIX = "org.kubeflow.serving.inference."
_REQUEST_EVENT = f"{_EVENT_PREFIX}request"

CSV_HEADER = b"url,bytes,contentType,reqType,"
"""The start of the header row in the logger's CSV files."""


class Payload(NamedTuple):
    """The content of a record, which is empty for a response or a request without a body."""

    content: bytes
    component: str = ""
    url: str = ""


def is_logged(record: Any) -> bool:
    """Return whether KServe's logger wrote a record."""
    return isinstance(record, dict) and _get_type(record).startswith(_EVENT_PREFIX)


def unwrap(record: Mapping[str, Any]) -> Payload | None:
    """Return what a record holds, or None if it is itself a body. Raises ValueError."""
    if is_logged(record):
        is_request = _get_type(record) == _REQUEST_EVENT
        return Payload(_read_body(record) if is_request else b"", _get_field(record, "component"))
    if {"custom_id", "url", "body"} <= record.keys():
        return Payload(json.dumps(record["body"]).encode(), url=get_text(record, "url"))
    return None


def wrap_binary(content: bytes) -> bytes:
    """Return a logger's record, which can hold any body on one line."""
    record = {"reqType": _REQUEST_EVENT, "bytes": base64.b64encode(content).decode()}
    return json.dumps(record).encode()


def wrap_with_url(content: bytes, url: str, name: str) -> bytes:
    """Return the line of a batch file for a JSON body."""
    record = {"custom_id": name, "method": "POST", "url": url, "body": json.loads(content)}
    return json.dumps(record).encode()


def _get_field(record: Mapping[str, Any], name: str) -> str:
    """Read a field under its name or its capitalized Go name, which KServe 0.16 writes."""
    return get_text(record, name) or get_text(record, name[0].upper() + name[1:])


def _get_type(record: Mapping[str, Any]) -> str:
    return _get_field(record, "type" if "specversion" in record else "reqType")


def _read_body(record: Mapping[str, Any]) -> bytes:
    if "specversion" not in record:
        return _decode_base64(record, "bytes")
    data = record.get("data")
    if data is None:
        return _decode_base64(record, "data_base64")
    # The data is a string if the client sent its JSON with another content type, as curl does.
    return (data if isinstance(data, str) else json.dumps(data)).encode()


def _decode_base64(record: Mapping[str, Any], field: str) -> bytes:
    return base64.b64decode(_get_field(record, field), validate=True)
