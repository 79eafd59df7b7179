"""A streamed response body with backpressure."""

import asyncio
from typing import NoReturn, Protocol

from ingressctl.dataplane.http.interfaces import UpstreamError

MAX_BUFFERED_BYTES = 262_144
"""Buffer size above which the source pauses."""


class StreamSource(Protocol):
    """The connection or HTTP/2 stream that produces the chunks."""

    def pause(self) -> None:
        """Stop producing chunks."""
        ...

    def resume(self) -> None:
        """Resume producing chunks."""
        ...

    def abort(self) -> None:
        """Discard the rest of the body."""
        ...


class BodyStream:
    """An async iterator of body chunks. A consumer that stops early must call `aclose`."""

    __slots__ = ("_chunks", "_done", "_error", "_loop", "_size", "_source", "_waiter")

    def __init__(self, source: StreamSource, loop: asyncio.AbstractEventLoop) -> None:
        self._source: StreamSource | None = source
        self._loop = loop
        self._chunks: list[bytes] = []
        self._size = 0
        self._waiter: asyncio.Future[None] | None = None
        self._error: UpstreamError | None = None
        self._done = False

    # Consumer side.

    def __aiter__(self) -> BodyStream:
        return self

    async def __anext__(self) -> bytes:
        """Return all buffered data. Raises UpstreamError if the stream was interrupted."""
        while not self._chunks:
            if self._error is not None:
                self._raise()
            if self._done:
                raise StopAsyncIteration
            self._waiter = self._loop.create_future()
            await self._waiter
        chunks, self._chunks = self._chunks, []
        was_full, self._size = self.full, 0
        if was_full and self._source is not None:
            self._source.resume()
        return chunks[0] if len(chunks) == 1 else b"".join(chunks)

    def _raise(self) -> NoReturn:
        """Raise the stored error without creating a reference cycle through this frame."""
        error, self._error = self._error, None
        assert error is not None
        try:
            raise error
        finally:
            del error

    async def aclose(self) -> None:
        """Discard the rest of the body."""
        self.abort()

    def abort(self) -> None:
        """Discard the rest of the body, from synchronous code."""
        source, self._source = self._source, None
        if source is not None:
            source.abort()
        self._end()

    # Producer side.

    @property
    def full(self) -> bool:
        """Whether the source should pause."""
        return self._size > MAX_BUFFERED_BYTES

    def push(self, data: bytes) -> None:
        """Append a chunk."""
        self._chunks.append(data)
        self._size += len(data)
        self._wake()

    def finish(self) -> None:
        """Mark the body as complete."""
        self._source = None
        self._end()

    def fail(self, error: UpstreamError) -> None:
        """End the stream with an error."""
        self._source = None
        self._error = error
        self._end()

    def _end(self) -> None:
        self._done = True
        self._wake()

    def _wake(self) -> None:
        if self._waiter is not None and not self._waiter.done():
            self._waiter.set_result(None)
