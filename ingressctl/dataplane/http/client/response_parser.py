"""An HTTP/1.1 response parser with size limits and no I/O."""

from typing import Any

import httptools

from ingressctl.dataplane.http.head_cache import HeadCache, get_content_length
from ingressctl.dataplane.http.wire import HOP_BY_HOP, strip_hop_by_hop

MAX_HEAD_BYTES = 262_144
"""Size limit for the status line and headers."""


ResponseHead = tuple[int, list[tuple[bytes, bytes]]]
"""Status and headers."""


class InvalidResponseError(Exception):
    """The response is malformed, unsupported or too large."""


class ResponseParser:
    """Parses the successive responses on one connection.

    `started`, `headers_complete` and `complete` track the current response. `close_delimited` means
    that its body ends when the connection closes. `reusable` means that another request may follow.
    """

    __slots__ = (
        "_awaited",
        "_between",
        "_error",
        "_has_hop_headers",
        "_headers",
        "_heads",
        "_parser",
        "_size",
        "body",
        "close_delimited",
        "complete",
        "headers",
        "headers_complete",
        "limit",
        "reusable",
        "started",
        "status",
    )

    def __init__(self, limit: int, heads: HeadCache[ResponseHead] | None = None) -> None:
        self._heads = HeadCache[ResponseHead]() if heads is None else heads
        self._parser: Any = httptools.HttpResponseParser(self)
        self.limit = limit
        self.status = 0
        self.headers: list[tuple[bytes, bytes]] = []
        self.body: list[bytes] = []
        self._headers: list[tuple[bytes, bytes]] = []
        self._awaited = self._has_hop_headers = False
        self._between = True
        self._size = 0
        self._error: InvalidResponseError | None = None
        self.started = self.headers_complete = self.complete = self.close_delimited = False
        self.reusable = True

    def expect(self) -> None:
        """Reset the state for the response to a new request."""
        self.body = []
        self._size = 0
        self._awaited = True
        self.started = self.headers_complete = self.complete = self.close_delimited = False

    def feed(self, data: bytes) -> None:
        """Parse received bytes. Raises InvalidResponseError."""
        if self.started or not self._awaited:
            self._parse(data)
            return
        self.started = True
        cached = self._heads.find(data)
        if cached is None:
            self._parse(data)
            self._cache_head(data)
        else:
            (self.status, self.headers), body = cached
            self.body = [body]
            self.headers_complete = self.complete = True
            self._awaited = False

    def _cache_head(self, data: bytes) -> None:
        """Cache the head of a keep-alive response that arrived in a single read."""
        if self.complete and self.reusable:
            length = get_content_length(self.headers)
            if length >= 0 and self._size == length:
                self._heads.add(data, length, (self.status, self.headers))

    def _parse(self, data: bytes) -> None:
        try:
            self._parser.feed_data(data)
        except httptools.HttpParserUpgrade:
            raise InvalidResponseError("unexpected protocol upgrade") from None
        except httptools.HttpParserCallbackError:
            error, self._error = self._error, None
            if error is None:
                raise
            if not self.complete:
                raise error from None
        except httptools.HttpParserError:
            if not self.complete:
                raise InvalidResponseError("the response is not well-formed HTTP/1.1") from None
        if self.complete and not self._between:  # trailing data leaves this response valid
            self.reusable = False
        if not self.headers_complete and not self.complete:
            self._count_bytes(len(data), MAX_HEAD_BYTES, "the response headers are too large")

    def feed_eof(self) -> bool:
        """Handle the end of the connection, and return whether the response is complete."""
        if self.headers_complete and self.close_delimited:
            self.complete = True
        self.reusable = False
        return self.complete

    def close(self) -> None:
        """Break the reference cycle with the llhttp parser."""
        self._parser = None

    def _count_bytes(self, size: int, limit: int, text: str) -> None:
        self._size += size
        if self._size > limit:
            self._error = InvalidResponseError(text)
            raise self._error

    # httptools callbacks.

    def on_message_begin(self) -> None:
        """Start a response, rejecting an unsolicited one."""
        self._between = False
        if not self._awaited:
            self._error = InvalidResponseError("received an unsolicited response")
            raise self._error
        self._headers = []
        self._has_hop_headers = False

    def on_header(self, name: bytes, value: bytes) -> None:
        """Record a header. Trailers are discarded."""
        if self.headers_complete:
            return
        name = name.lower()
        if name in HOP_BY_HOP:
            self._has_hop_headers = True
        self._headers.append((name, value))
        self._count_bytes(
            len(name) + len(value), MAX_HEAD_BYTES, "the response headers are too large"
        )

    def on_headers_complete(self) -> None:
        """Record the status and headers, skipping informational responses."""
        status = self._parser.get_status_code()
        if status < 200:
            if status == 101 or status < 100:
                self._error = InvalidResponseError(f"unexpected response status {status}")
                raise self._error
            return
        if self._has_hop_headers:
            self._error = _check_transfer_encoding(self._headers)
            if self._error is not None:
                raise self._error
        self.status = status
        self.close_delimited = not (
            status in (204, 304) or any(name in _LENGTHS for name, _ in self._headers)
        )
        self.headers = strip_hop_by_hop(self._headers) if self._has_hop_headers else self._headers
        self._size = 0
        self.headers_complete = True

    def on_body(self, data: bytes) -> None:
        """Append a body chunk, enforcing the size limit."""
        self.body.append(data)
        self._count_bytes(len(data), self.limit, f"the response is larger than {self.limit} bytes")

    def on_message_complete(self) -> None:
        """Mark the response complete, unless it was informational."""
        if self.headers_complete:
            self.complete = self._between = True
            self._awaited = False
            if not self._parser.should_keep_alive():
                self.reusable = False

    def take_body(self) -> bytes:
        """Return and clear the buffered body, resetting the size count."""
        body, self.body = self.body, []
        self._size = 0
        return body[0] if len(body) == 1 else b"".join(body)


def _check_transfer_encoding(headers: list[tuple[bytes, bytes]]) -> InvalidResponseError | None:
    """Return an error for any transfer encoding other than chunked."""
    for name, value in headers:
        if name == b"transfer-encoding" and value.strip().lower() != b"chunked":
            return InvalidResponseError("the response has an unsupported transfer encoding")
    return None


_LENGTHS = frozenset((b"content-length", b"transfer-encoding"))
