"""A strict HTTP/1.1 request parser with size limits and no I/O.

llhttp rejects duplicate lengths, folded lines, bare line feeds, control characters and bad chunks.
This module rejects the remaining ambiguities that allow request smuggling: transfer encodings other
than chunked, chunking in HTTP/1.0, and a missing or duplicate Host.
"""

from collections import deque
from typing import Any, Literal, NamedTuple

import httptools

from ingressctl.api.records import Record
from ingressctl.dataplane.http.head_cache import HeadCache, get_content_length
from ingressctl.dataplane.http.interfaces import Headers, Request
from ingressctl.dataplane.http.wire import HOP_BY_HOP, encode_headers, strip_hop_by_hop

MAX_LENGTH_DIGITS = 20
"""Digits in a 64-bit Content-Length. llhttp itself allows unlimited leading zeros."""

FIELD_OVERHEAD_BYTES = 32
"""Added to the size of each header, as in HTTP/2, to account for many small ones."""

Phase = Literal["between", "head", "body"]


class RequestLimits(Record):
    """Request size limits. The head limit matches Go's; None means an unlimited body."""

    head_bytes: int = 1024 * 1024
    body_bytes: int | None = 100 * 1024 * 1024


class RejectedRequest(NamedTuple):
    """An invalid request and the error to send before closing the connection.

    `request` holds whatever could be parsed, without the body.
    """

    status: int
    cause: str
    request: Request | None = None


class ParsedRequest(NamedTuple):
    """A completely received request."""

    request: Request
    keep_alive: bool
    chunks: bool
    """Whether the client supports chunked responses, which HTTP/1.0 does not."""


RequestHead = tuple[bytes, bytes, Headers, bool]
"""Method, target, headers, and whether the client supports chunked responses."""


class _StopParsingError(Exception):
    """Raised from a callback to stop the parser after a rejection."""


class RequestParser:
    """Parses one connection's requests and appends them to `arrived` in order.

    Input is ignored after a rejected request or one that closes the connection.
    """

    __slots__ = (
        "_body",
        "_expects_continue",
        "_fresh",
        "_has_hop_headers",
        "_head_bytes",
        "_headers",
        "_heads",
        "_host_count",
        "_keep_hops",
        "_limits",
        "_parser",
        "_size",
        "_upgrading",
        "_url",
        "arrived",
        "phase",
        "stopped",
    )

    def __init__(
        self,
        limits: RequestLimits,
        *,
        keep_hops: bool = False,
        heads: HeadCache[RequestHead] | None = None,
    ) -> None:
        self._limits = limits
        self._heads = HeadCache[RequestHead]() if heads is None else heads
        self._keep_hops = keep_hops
        self._parser: Any = httptools.HttpRequestParser(self)
        self.arrived: deque[ParsedRequest | RejectedRequest] = deque()
        self.phase: Phase = "between"
        self.stopped = False
        self._expects_continue = self._fresh = False
        self._reset()

    def set_limits(self, limits: RequestLimits, heads: HeadCache[RequestHead]) -> None:
        """Switch to new limits and a head cache that is valid for them."""
        self._limits, self._heads = limits, heads

    def feed(self, data: bytes) -> None:
        """Parse received bytes."""
        if self.stopped:
            return
        if self.phase != "between":
            self._parse(data)
            return
        cached = self._heads.find(data)
        if cached is None:
            was_empty = not self.arrived
            self._parse(data)
            if was_empty:
                self._cache_head(data)
        else:
            (method, target, headers, chunks), body = cached
            request = Request(method, target, headers, body)
            self.arrived.append(ParsedRequest(request, keep_alive=True, chunks=chunks))

    def _cache_head(self, data: bytes) -> None:
        """Cache the head of a keep-alive request that arrived in a single read."""
        if self.phase == "between" and not self.stopped and len(self.arrived) == 1:
            (parsed,) = self.arrived
            if isinstance(parsed, ParsedRequest):
                request = parsed.request
                cached = (request.method, request.target, request.headers, parsed.chunks)
                length = get_content_length(request.headers)
                if length == len(request.body):
                    self._heads.add(data, length, cached)

    def _parse(self, data: bytes) -> None:
        """Parse all the data, continuing with a new parser after an Upgrade request."""
        pending: list[bytes | memoryview] = [data]
        while pending and not self.stopped:
            chunk = pending.pop()
            offset = self._feed_parser(chunk)
            if offset is not None and not self.stopped:
                if offset < len(chunk):
                    pending.append(memoryview(chunk)[offset:])  # copying would take quadratic time
                pending.append(self._restart_without_upgrade())

    def _feed_parser(self, data: bytes | memoryview) -> int | None:
        """Feed llhttp, and return the offset at which an Upgrade stopped it, if any."""
        self._fresh = False
        try:
            self._parser.feed_data(data)
        except httptools.HttpParserUpgrade as upgrade:
            return int(upgrade.args[0])
        except httptools.HttpParserCallbackError:
            if not self.stopped:
                raise
            return None
        except httptools.HttpParserInvalidMethodError:
            self._reject(400, "the method is unknown")
        except httptools.HttpParserError:
            self._reject(400, "the request is not well-formed HTTP/1.1")
        if self.phase == "head" and not self._fresh:
            self._head_bytes += len(data)
            if self._head_bytes > self._limits.head_bytes:
                self._reject(431, "the header fields are too large")
        return None

    def get_truncated_request(self) -> Request | None:
        """Return the current request with the body received so far, or None."""
        if self.phase != "body":
            return None
        return Request(self._parser.get_method(), self._url, self._headers, b"".join(self._body))

    def get_partial_request(self) -> Request | None:
        """Return the current request without its body, or None if its target is unknown."""
        if self.phase == "between" or not self._url or self._parser is None:
            return None
        return Request(self._parser.get_method(), self._url, self._headers, b"")

    def close(self) -> None:
        """Stop parsing and break the reference cycle with the llhttp parser."""
        self.stopped = True
        self._parser = None

    @property
    def wants_continue(self) -> bool:
        """Whether the client is waiting for 100 Continue. Reading this clears the flag."""
        wants = self._expects_continue and self.phase == "body" and not self._body
        self._expects_continue = False
        return wants

    def _reset(self) -> None:
        self._url = b""
        self._headers: list[tuple[bytes, bytes]] = []
        self._body: list[bytes] = []
        self._head_bytes = self._size = self._host_count = 0
        self._expects_continue = self._upgrading = self._has_hop_headers = False

    def _reject(self, status: int, cause: str) -> None:
        if not self.stopped:
            self.stopped = True
            self.arrived.append(RejectedRequest(status, cause, self.get_partial_request()))

    def _stop(self, status: int, cause: str) -> _StopParsingError:
        self._reject(status, cause)
        return _StopParsingError()

    def _restart_without_upgrade(self) -> bytes:
        """Create a new parser and return the head without Upgrade, to be parsed again.

        A server may ignore Upgrade, but llhttp treats the following bytes as another protocol.
        Connection is kept because it lists hop-by-hop headers and may request a close.
        """
        parser = self._parser
        version = parser.get_http_version().encode()
        line = b"%b %b HTTP/%b\r\n" % (parser.get_method(), self._url, version)
        kept = encode_headers(field for field in self._headers if field[0] != b"upgrade")
        self._parser = httptools.HttpRequestParser(self)
        return b"%b%b\r\n" % (line, kept)

    # httptools callbacks.

    def on_message_begin(self) -> None:
        """Reset the state for a new request."""
        self.phase = "head"
        self._fresh = True
        self._reset()

    def on_url(self, url: bytes) -> None:
        """Append a fragment of the request target."""
        self._url += url
        if len(self._url) > self._limits.head_bytes:
            raise self._stop(414, "the request URI is too long")

    def on_header(self, name: bytes, value: bytes) -> None:
        """Record a header. Trailers count toward the size limit but are discarded."""
        if self.phase == "body":
            self._head_bytes += len(name) + len(value)
            if self._head_bytes > self._limits.head_bytes:
                raise self._stop(431, "the trailer fields are too large")
            return
        name = name.lower()
        self._headers.append((name, value))
        self._size += len(name) + len(value) + FIELD_OVERHEAD_BYTES
        if self._size > self._limits.head_bytes:
            raise self._stop(431, "the header fields are too large")
        if name in _CHECKED_HEADERS:
            self._check_header(name, value)

    def _check_header(self, name: bytes, value: bytes) -> None:
        """Handle Host, Expect, framing and hop-by-hop headers."""
        if name in HOP_BY_HOP:
            self._has_hop_headers = True
        if name == b"host":
            self._host_count += 1
        elif name == b"expect":
            self._expects_continue = value.lower() == b"100-continue"
        elif name == b"transfer-encoding":
            if value.strip().lower() != b"chunked":
                raise self._stop(400, "only the chunked transfer encoding is supported")
        elif name == b"content-length":
            if len(value) > MAX_LENGTH_DIGITS:
                raise self._stop(400, "the Content-Length has too many digits")
            limit = self._limits.body_bytes
            if limit is not None and int(value) > limit:
                raise self._stop(413, f"the body is larger than {limit} bytes")

    def on_headers_complete(self) -> None:
        """Validate the HTTP version, Host header and method."""
        parser = self._parser
        version = parser.get_http_version()
        if version == "1.1":
            if self._host_count != 1:
                raise self._stop(400, "exactly one Host header is required")
        elif version != "1.0":
            raise self._stop(505, "only HTTP/1.1 and HTTP/1.0 are supported")
        elif self._host_count > 1 or any(name == b"transfer-encoding" for name, _ in self._headers):
            raise self._stop(400, "HTTP/1.0 allows at most one Host header and no chunked body")
        if parser.should_upgrade():
            if parser.get_method() == b"CONNECT":
                raise self._stop(405, "only POST is allowed")
            self._upgrading = True
        self._expects_continue = self._expects_continue and version == "1.1"
        self.phase = "body"
        self._size = self._head_bytes = 0

    def on_body(self, data: bytes) -> None:
        """Append a body chunk, enforcing the size limit."""
        self._body.append(data)
        self._size += len(data)
        limit = self._limits.body_bytes
        if limit is not None and self._size > limit:
            raise self._stop(413, f"the body is larger than {limit} bytes")

    def on_message_complete(self) -> None:
        """Queue the completed request."""
        if self._upgrading:
            return
        parser, body, headers = self._parser, self._body, self._headers
        if self._has_hop_headers and not self._keep_hops:
            headers = strip_hop_by_hop(headers)
        content = body[0] if len(body) == 1 else b"".join(body)
        request = Request(parser.get_method(), self._url, headers, content)
        keep = parser.should_keep_alive()
        self.arrived.append(ParsedRequest(request, keep, parser.get_http_version() == "1.1"))
        self.phase = "between"
        self._headers, self._body = [], []
        if not keep:
            self.stopped = True


_CHECKED_HEADERS = HOP_BY_HOP | {b"host", b"expect", b"content-length"}
