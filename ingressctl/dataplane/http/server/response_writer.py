"""Serialization of buffered and streamed responses to a client connection."""

import asyncio

from ingressctl.dataplane.http import wire
from ingressctl.dataplane.http.interfaces import Headers, Response

HIGH_WATER = 262_144
"""Bytes buffered for a slow client before writing pauses."""


class ResponseWriter:
    """Writes responses to one client. `paused` is true while the write buffer is full."""

    __slots__ = (
        "_loop",
        "_resume",
        "_transport",
        "disconnected",
        "keep_alive",
        "paused",
        "supports_chunked",
    )

    def __init__(self, transport: asyncio.Transport, loop: asyncio.AbstractEventLoop) -> None:
        transport.set_write_buffer_limits(high=HIGH_WATER)
        self._transport = transport
        self._loop = loop
        self._resume: asyncio.Future[None] | None = None
        self.keep_alive = self.supports_chunked = True
        self.paused = self.disconnected = False

    def write_buffered(
        self, status: int, headers: Headers, body: bytes, *, date: bytes, omit_body: bool = False
    ) -> None:
        """Write a complete response. `omit_body` is for HEAD requests."""
        bodiless = status in _BODILESS
        length = b"" if bodiless else b"Content-Length: %d\r\n" % len(body)
        head = self._encode_head(status, headers, length, date)
        if bodiless or omit_body:
            self._transport.write(head)
        elif len(body) < wire.COALESCE_BYTES:
            self._transport.write(head + body)
        else:
            self._transport.writelines((head, body))

    async def write_streamed(self, response: Response, *, date: bytes) -> int:
        """Stream a response with backpressure and return the number of body bytes sent.

        An error from the stream is raised after the headers were sent, so the caller must then
        close the connection.
        """
        assert response.stream is not None
        length: int | None = getattr(response.stream, "length", None)
        chunked = length is None and self.supports_chunked
        if length is not None:
            framing = b"Content-Length: %d\r\n" % length
        elif chunked:
            framing = b"Transfer-Encoding: chunked\r\n"
        else:
            framing, self.keep_alive = b"", False
        self._write(self._encode_head(response.status, response.headers, framing, date))
        sent = 0
        async for chunk in response.stream:
            if chunk:
                sent += len(chunk)
                self._write(wire.encode_chunk(chunk) if chunked else chunk)
                await self.drain()
        if chunked:
            self._write(wire.CHUNKED_END)
        return sent

    async def drain(self) -> None:
        """Wait until the client has read enough for writing to continue."""
        if self.paused and not self.disconnected:
            self._resume = self._loop.create_future()
            await self._resume
            self._resume = None

    def resume(self) -> None:
        """Wake the writer because the buffer drained or the client disconnected."""
        self.paused = False
        if self._resume is not None and not self._resume.done():
            self._resume.set_result(None)

    def _write(self, data: bytes) -> None:
        if not self.disconnected:
            self._transport.write(data)

    def _encode_head(self, status: int, headers: Headers, framing: bytes, date: bytes) -> bytes:
        """Encode the status line and headers. `framing` is the header that delimits the body."""
        lines = wire.encode_headers(
            [field for field in headers if field[0] not in _GENERATED_HEADERS]
        )
        if self.keep_alive:
            connection = b"" if self.supports_chunked else b"Connection: keep-alive\r\n"
        else:
            connection = b"Connection: close\r\n"
        return b"%b%b%b%b%b\r\n" % (wire.get_status_line(status), date, lines, framing, connection)


_BODILESS = frozenset((204, 304))

_GENERATED_HEADERS = frozenset((b"content-length", b"date"))
"""Headers that the writer sets itself. A backend's values would duplicate them."""
