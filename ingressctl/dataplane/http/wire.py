"""HTTP/1.1 wire format helpers shared by the server and the client."""

import http
from collections.abc import AsyncIterator, Iterable

import orjson

HOP_BY_HOP = frozenset(
    b"connection keep-alive proxy-authenticate proxy-authorization proxy-connection te trailer "
    b"transfer-encoding upgrade".split()
)
"""Headers that apply to a single connection and must not be forwarded."""

CHUNKED_END = b"0\r\n\r\n"
COALESCE_BYTES = 65_536
"""Smaller bodies are joined to the head for one write. Larger ones cost too much to copy."""


def get_status_line(status: int) -> bytes:
    """Return a status line such as ``HTTP/1.1 200 OK``, including the CRLF."""
    return _LINES.get(status) or b"HTTP/1.1 %d \r\n" % status


def _encode_status_line(status: http.HTTPStatus) -> bytes:
    return b"HTTP/1.1 %d %b\r\n" % (status, status.phrase.encode())


_LINES = {int(status): _encode_status_line(status) for status in http.HTTPStatus}


def encode_headers(headers: Iterable[tuple[bytes, bytes]]) -> bytes:
    """Encode headers as CRLF-terminated lines."""
    return b"".join([b"%b: %b\r\n" % field for field in headers])


def encode_chunk(data: bytes) -> bytes:
    """Encode one chunk of a chunked body."""
    return b"%x\r\n%b\r\n" % (len(data), data)


def parse_connection_tokens(connection: Iterable[bytes]) -> frozenset[bytes]:
    """Return the header names that Connection values declare to be hop-by-hop."""
    names = b",".join(connection).lower().split(b",")
    return frozenset(name.strip() for name in names)


def strip_hop_by_hop(headers: list[tuple[bytes, bytes]]) -> list[tuple[bytes, bytes]]:
    """Remove hop-by-hop headers. Names must be lowercase."""
    named = parse_connection_tokens(value for name, value in headers if name == b"connection")
    return [field for field in headers if field[0] not in HOP_BY_HOP and field[0] not in named]


def encode_error_body(cause: str) -> bytes:
    """Encode an error response body in KServe's format."""
    return orjson.dumps({"error": "Failed to process request", "cause": cause})


JSON = (b"content-type", b"application/json")


async def close_stream(stream: AsyncIterator[bytes]) -> None:
    """Close a stream if it supports `aclose`."""
    close = getattr(stream, "aclose", None)
    if close is not None:
        await close()
