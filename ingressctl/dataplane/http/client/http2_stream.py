"""A single request and response on an HTTP/2 connection."""

import asyncio
from math import inf
from typing import Protocol

from ingressctl.dataplane.http.client.body_stream import BodyStream
from ingressctl.dataplane.http.client.http1_connection import STREAM_IDLE_SECONDS
from ingressctl.dataplane.http.interfaces import Response, UpstreamError
from ingressctl.dataplane.http.wire import HOP_BY_HOP


class _Connection(Protocol):
    """The connection that carries a stream. `limit` is the maximum buffered response size."""

    loop: asyncio.AbstractEventLoop
    limit: int

    def reset(self, exchange: Http2Stream) -> None:
        """Cancel the stream."""
        ...

    def acknowledge(self, exchange: Http2Stream, size: int) -> None:
        """Return consumed bytes to the flow-control window."""
        ...


class Http2Stream:
    """One HTTP/2 call with its flow-control state. Implements StreamSource."""

    __slots__ = (
        "_body",
        "_connection",
        "_may_stream",
        "_size",
        "_status",
        "_stream",
        "_unacknowledged",
        "deadline",
        "future",
        "headers",
        "stream_id",
        "unsent",
    )

    def __init__(
        self, connection: _Connection, stream_id: int, body: bytes, *, stream: bool
    ) -> None:
        self._connection = connection
        self.stream_id = stream_id
        self.unsent = memoryview(body)
        self.future: asyncio.Future[Response] = connection.loop.create_future()
        self.headers: list[tuple[bytes, bytes]] = []
        self.deadline = inf
        self._status = 0
        self._body: list[bytes] = []
        self._size = self._unacknowledged = 0
        self._may_stream = stream
        self._stream: BodyStream | None = None

    def on_headers(self, fields: list[tuple[bytes, bytes]]) -> None:
        """Record the response status and headers."""
        self._status = int(dict(fields)[b":status"])
        self.headers = [
            (name.lower(), value)
            for name, value in fields
            if not name.startswith(b":") and name not in HOP_BY_HOP
        ]

    def on_data(self, data: bytes, window_bytes: int) -> None:
        """Handle a body chunk that uses `window_bytes` of the flow-control window."""
        self._unacknowledged += window_bytes
        if self._may_stream and self._stream is None:
            self._begin_streaming()
        if self._stream is None:
            self._size += len(data)
            self._body.append(data)
            self.resume()
            if self._size > self._connection.limit:
                limit = self._connection.limit
                self.fail(
                    UpstreamError(
                        "unusable", f"the response is larger than {limit} bytes", sent=True
                    )
                )
                self._connection.reset(self)
            return
        self._stream.push(data)
        if self._stream.full:
            self.deadline = inf
        else:
            self.resume()

    def on_end(self) -> None:
        """Complete the response."""
        if self._stream is not None:
            self._stream.finish()
        elif not self.future.done():
            self.future.set_result(Response(self._status, self.headers, b"".join(self._body)))

    def fail(self, error: UpstreamError) -> None:
        """Fail the call, or its body stream if streaming has begun."""
        if self._stream is not None:
            self._stream.fail(error)
        elif not self.future.done():
            self.future.set_exception(error)

    def _begin_streaming(self) -> None:
        self._stream = BodyStream(self, self._connection.loop)
        if not self.future.done():
            self.future.set_result(Response(self._status, self.headers, b"", self._stream))

    # Body stream and deadline callbacks.

    def pause(self) -> None:
        """Do nothing: withholding window updates already pauses the sender."""

    def resume(self) -> None:
        """Reopen the flow-control window for the data consumed so far."""
        if self._stream is not None:
            self.deadline = self._connection.loop.time() + STREAM_IDLE_SECONDS
        self._connection.acknowledge(self, self.release())

    def release(self) -> int:
        """Return and reset the number of unacknowledged bytes."""
        unacknowledged, self._unacknowledged = self._unacknowledged, 0
        return unacknowledged

    def abort(self) -> None:
        """Reset the stream."""
        self._connection.reset(self)

    def expire(self, now: float) -> None:
        """Fail the call with a timeout and reset the stream."""
        self.deadline = inf
        self.fail(UpstreamError("late", "the step timed out", sent=True))
        self._connection.reset(self)
