"""Decompression, merging and rewriting of JSON bodies.

A body is only decoded when the graph inspects it. Merging and rewriting preserve the original bytes
of each value.
"""

from collections.abc import Iterable, Sequence

import msgspec
import orjson

from ingressctl.api.formats import gjson
from ingressctl.dataplane.http.interfaces import Headers
from ingressctl.dataplane.router.messages import compression
from ingressctl.dataplane.router.messages.compression import DecompressionError

MAX_DECOMPRESSED_BYTES = 16 * 1024 * 1024
"""Size limit for a body that is decompressed for inspection.

gzip can expand data a thousandfold, and decompressing and parsing block the event loop. A body of
this size takes about as long as receiving 100 MB uncompressed.
"""

_RAW = msgspec.json.Decoder(dict[str, msgspec.Raw])


def get_content_encoding(headers: Headers) -> bytes:
    """Return the lowercase Content-Encoding, or b"" if there is none."""
    for name, value in headers:
        if name == b"content-encoding":
            return value.strip().lower()
    return b""


def decompress(body: bytes, encoding: bytes, max_bytes: int = MAX_DECOMPRESSED_BYTES) -> bytes:
    """Undo the body's content encoding. Raises DecompressionError."""
    if encoding in (b"", b"identity"):
        return body
    if encoding not in compression.GZIP_ENCODINGS:
        raise DecompressionError(f"unsupported content encoding {encoding.decode('latin-1')}")
    return compression.decompress(body, max_bytes)


def build_object(members: Iterable[tuple[bytes, bytes]]) -> bytes:
    """Build a JSON object from pairs of an `encode_key` result and an encoded value."""
    parts: list[bytes] = []
    for key, value in members:
        parts += (b",", key, value)
    parts[:1] = [b"{"]
    parts.append(b"}")
    return b"".join(parts) if len(parts) > 2 else b"{}"


def encode_key(name: str) -> bytes:
    """Encode a JSON object key, including the trailing colon."""
    return orjson.dumps(name) + b":"


def to_json_value(body: bytes) -> bytes:
    """Convert a body to JSON. An empty body becomes null, and other non-JSON a string."""
    if not body or body.isspace():
        return b"null"
    if gjson.is_json(body):
        return body
    return orjson.dumps(body.decode(errors="replace"))


def map_predictions_to_instances(body: bytes) -> bytes:
    """Rename `predictions` to `instances`, replacing any existing instances.

    The body is returned unchanged unless `predictions` is a non-empty array.
    """
    try:
        fields = _RAW.decode(body)
    except msgspec.DecodeError, RecursionError:
        return body
    predictions = fields.get("predictions")
    if predictions is None or not _is_nonempty_array(bytes(predictions)):
        return body
    fields.pop("instances", None)
    renamed = (
        (_INSTANCES if name == "predictions" else encode_key(name), bytes(value))
        for name, value in fields.items()
    )
    return build_object(renamed)


_INSTANCES = encode_key("instances")


def _is_nonempty_array(raw: bytes) -> bool:
    return raw[:1] == b"[" and raw[1:].lstrip()[:1] != b"]"


def get_header(headers: Sequence[tuple[bytes, bytes]], name: bytes) -> bytes | None:
    """Return the first value of a header, or None."""
    for field in headers:
        if field[0] == name:
            return field[1]
    return None
