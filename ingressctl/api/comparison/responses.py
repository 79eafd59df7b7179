"""Decode what a version returned: JSON, a V2 response with binary tensors, or text."""

import json
import re
import struct
from collections.abc import Iterator, Mapping
from http import HTTPStatus
from typing import Any, NamedTuple

import msgspec

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.records import Record

HEADER_LENGTH = "inference-header-content-length"
"""In V2's binary extension, the length of the JSON that precedes the tensors."""

_STRUCT_CODES = {
    "BOOL": "?",
    "UINT8": "B",
    "UINT16": "H",
    "UINT32": "I",
    "UINT64": "Q",
    "INT8": "b",
    "INT16": "h",
    "INT32": "i",
    "INT64": "q",
    "FP16": "e",
    "FP32": "f",
    "FP64": "d",
}

_EVENT_FIELD = re.compile(rb"^(data|event): ?(.*?)\r?$", re.MULTILINE)


class Response(Record):
    """The response of one version. Header names are in lower case.

    Without a response, `status` is 0 and `failure` has the reason. A response that was too large
    to read has both a status and a `failure`.
    """

    status: int
    content: bytes = b""
    seconds: float = 0
    headers: Mapping[str, str] = msgspec.field(default_factory=dict)
    failure: str = ""
    is_timeout: bool = False
    is_from_proxy: bool = False
    """Whether the sender's own proxy returned this error, because it reached no pod."""
    is_unreachable: bool = False
    """Whether nothing accepted the connection."""
    is_untrusted: bool = False
    """Whether the server's certificate failed verification."""

    @property
    def has_success_status(self) -> bool:
        """Whether the status is 2xx."""
        return HTTPStatus.OK <= self.status < HTTPStatus.MULTIPLE_CHOICES


class Decoded(NamedTuple):
    """A response's body as a value, and whether it is a prediction and not an error."""

    body: Any
    is_success: bool


def decode(response: Response) -> Decoded:
    """Decode a response. Some servers report an error with the status 200, as all streams do."""
    if response.failure:
        return Decoded(response.failure, is_success=False)
    body = _decode_content(response)
    if isinstance(body, str) and (event := _find_error_event(response.content)):
        body = event
    return Decoded(body, response.has_success_status and not _is_error(body))


def _decode_content(response: Response) -> Any:
    """Return JSON, with NaN as Python servers write it, or else the text."""
    content = response.content
    try:
        length = int(response.headers.get(HEADER_LENGTH) or len(content))
        body = json.loads(content[:length])
        if length < len(content):
            _read_binary_outputs(body, content[length:])
    except ValueError, RecursionError, LookupError, TypeError, struct.error:
        return content.decode(errors="backslashreplace")
    return body


def _read_binary_outputs(body: Any, binary: bytes) -> None:
    """Give each binary output the `data` that it would have in JSON."""
    offset = 0
    for tensor in body["outputs"]:
        if "binary_data_size" not in get_mapping(tensor, "parameters"):
            continue
        size = tensor["parameters"].pop("binary_data_size")
        if not tensor["parameters"]:
            del tensor["parameters"]
        tensor["data"] = _unpack(tensor["datatype"], binary[offset : offset + size])
        offset += size
    if offset != len(binary):
        raise ValueError("the tensors do not have the declared size")


def _unpack(datatype: str, raw: bytes) -> list[Any]:
    if datatype == "BYTES":
        return list(_unpack_strings(raw))
    if datatype == "BF16":  # the upper half of an FP32
        return [struct.unpack("<f", b"\0\0" + half)[0] for (half,) in struct.iter_unpack("2s", raw)]
    return [number for (number,) in struct.iter_unpack(f"<{_STRUCT_CODES[datatype]}", raw)]


def _unpack_strings(raw: bytes) -> Iterator[str]:
    offset = 0
    while offset < len(raw):
        (length,) = struct.unpack_from("<I", raw, offset)
        start, offset = offset + 4, offset + 4 + length
        yield raw[start:offset].decode(errors="backslashreplace")


def _find_error_event(content: bytes) -> Any:
    """Return the first error in a stream of server-sent events, or None."""
    for field in _EVENT_FIELD.finditer(content):
        name, value = field.groups()
        if name == b"event" and value == b"error":
            return {"error": "the stream has an error event"}
        if name == b"data" and b'"error"' in value:
            event = _decode_content(Response(HTTPStatus.OK, value))
            if _is_error(event):
                return event
    return None


def _is_error(body: Any) -> bool:
    return isinstance(body, dict) and bool(body.get("error") or body.get("object") == "error")
