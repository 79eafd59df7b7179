"""An HTTP/1.1 client connection with buffered or streamed responses."""

import asyncio
import socket
import struct
from math import inf
from typing import Protocol, cast

from ingressctl.dataplane.http import wire
from ingressctl.dataplane.http.client.body_stream import BodyStream
from ingressctl.dataplane.http.client.response_parser import (
    InvalidResponseError,
    ResponseHead,
    ResponseParser,
)
from ingressctl.dataplane.http.deadlines import DeadlineTracker
from ingressctl.dataplane.http.head_cache import HeadCache
from ingressctl.dataplane.http.interfaces import Response, UpstreamError

STREAM_IDLE_SECONDS = 300.0
"""Maximum time between two chunks of a streamed response."""

MAX_AGE_SECONDS = 20.0
"""A busy connection is replaced after this time, so that it follows its host's DNS name.

After a change of ingress class, the old gateway serves for 60 s, of which DNS caches may take 35.
"""


class _Pool(Protocol):
    """The pool that owns a connection."""

    loop: asyncio.AbstractEventLoop
    deadlines: DeadlineTracker
    limit: int
    heads: HeadCache[ResponseHead]

    def release(self, connection: Http1Connection) -> None:
        """Take back an idle connection."""
        ...

    def forget(self, connection: Http1Connection) -> None:
        """Remove a connection that can no longer be used."""
        ...


class Http1Connection(asyncio.Protocol):
    """A client connection that returns to its pool when idle.

    After a failed call, `safe_to_retry` is true if the server closed the idle connection before it
    could have read the request.
    """

    __slots__ = (
        "_future",
        "_may_stream",
        "_parser",
        "_pool",
        "_reusable_until",
        "_stream",
        "_transport",
        "_used",
        "deadline",
        "safe_to_retry",
    )

    def __init__(self, pool: _Pool) -> None:
        self._pool = pool
        self._reusable_until = pool.loop.time() + MAX_AGE_SECONDS
        self._parser = ResponseParser(pool.limit, pool.heads)
        self._future: asyncio.Future[Response] | None = None
        self._stream: BodyStream | None = None
        self._may_stream = self._used = self.safe_to_retry = False
        self.deadline = inf

    def send(
        self, head: bytes, body: bytes, *, deadline: float | None, stream: bool
    ) -> asyncio.Future[Response]:
        """Send a request. The future resolves to the response or raises UpstreamError."""
        self._parser.expect()
        self._may_stream = stream
        self.deadline = inf if deadline is None else deadline
        future = self._future = self._pool.loop.create_future()
        if len(body) < wire.COALESCE_BYTES:
            self._transport.write(head + body)
        else:
            self._transport.writelines((head, body))
        return future

    def cancel(self, future: asyncio.Future[Response]) -> None:
        """Cancel a call without disturbing a later call that already reuses the connection."""
        if self._future is future:
            self.abort()
        elif not future.cancelled() and future.exception() is None:
            stream = future.result().stream
            if isinstance(stream, BodyStream):
                stream.abort()

    def abort(self) -> None:
        """Close immediately without notifying the caller."""
        self._future = self._stream = None
        self._pool.forget(self)
        self._transport.abort()

    def abandon(self) -> None:
        """Expire a cancelled connection attempt, which uvloop may still complete."""
        self.deadline = 0.0

    def pause(self) -> None:
        """Stop reading until the stream's consumer catches up."""
        self.deadline = inf
        self._transport.pause_reading()

    def resume(self) -> None:
        """Resume reading and restart the idle timeout."""
        self.deadline = self._pool.loop.time() + STREAM_IDLE_SECONDS
        self._transport.resume_reading()

    # Event loop and deadline callbacks.

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Start tracking the connection's deadline."""
        self._transport = cast(asyncio.Transport, transport)
        self._pool.deadlines.add(self)

    def data_received(self, data: bytes) -> None:
        """Parse response bytes and deliver whatever is ready."""
        if self._future is None and self._stream is None:  # unsolicited data
            self.abort()
            return
        parser = self._parser
        try:
            parser.feed(data)
        except InvalidResponseError as error:
            self._fail(UpstreamError("unusable", str(error), sent=True))
            return
        if self._stream is not None:
            self._forward_chunks(self._stream)
        elif parser.complete:
            self._deliver(Response(parser.status, parser.headers, parser.take_body()))
            self._finish()
        elif self._may_stream and parser.headers_complete:
            self._begin_stream()

    def eof_received(self) -> None:
        """Check whether the server saw the request, while the socket can still be queried."""
        self._pool.forget(self)
        self.safe_to_retry = (
            self._used and not self._parser.started and _has_unacknowledged_data(self._transport)
        )

    def connection_lost(self, exc: Exception | None) -> None:
        """Complete a close-delimited response, or fail the pending call."""
        self._pool.forget(self)
        self._pool.deadlines.discard(self)
        parser = self._parser
        if isinstance(exc, ConnectionResetError | BrokenPipeError):
            # A reset means that the server discarded at least part of the request unread.
            self.safe_to_retry = self._used and not parser.started
        if parser.feed_eof() and self._stream is not None:
            self._forward_chunks(self._stream)
        elif parser.complete:
            self._deliver(Response(parser.status, parser.headers, parser.take_body()))
        else:
            self._fail(UpstreamError("lost", "the step closed the connection early", sent=True))
        parser.close()

    def expire(self, now: float) -> None:
        """Close an idle connection, or time out the pending call."""
        if not self.deadline:  # abandoned, so uvloop may never report the loss
            self._pool.deadlines.discard(self)
        self.deadline = inf
        if self._future is None and self._stream is None:
            self._pool.forget(self)
            self._transport.close()
        else:
            self._fail(UpstreamError("late", "the step timed out", sent=True))

    # Response delivery.

    def _deliver(self, response: Response) -> None:
        future, self._future = self._future, None
        if future is not None and not future.done():
            future.set_result(response)

    def _begin_stream(self) -> None:
        parser = self._parser
        stream = self._stream = BodyStream(self, self._pool.loop)
        self.deadline = self._pool.loop.time() + STREAM_IDLE_SECONDS
        self._deliver(Response(parser.status, parser.headers, b"", stream))
        self._forward_chunks(stream)

    def _forward_chunks(self, stream: BodyStream) -> None:
        """Push newly received body data to the stream."""
        parser = self._parser
        if parser.body:
            stream.push(parser.take_body())
            self.deadline = self._pool.loop.time() + STREAM_IDLE_SECONDS
        if parser.complete:
            self._stream = None
            stream.finish()
            self._finish()
        elif stream.full:
            self.pause()

    def _finish(self) -> None:
        """Return the connection to the pool, or close it if it cannot be reused."""
        self._used = True
        if self._parser.reusable and self._pool.loop.time() < self._reusable_until:
            self._pool.release(self)
        else:
            self._pool.forget(self)
            self._transport.close()

    def _fail(self, error: UpstreamError) -> None:
        future, stream = self._future, self._stream
        self.abort()
        if future is not None and not future.done():
            future.set_exception(error)
        if stream is not None:
            stream.fail(error)


def _has_unacknowledged_data(transport: asyncio.BaseTransport) -> bool:
    """Return whether the peer closed before receiving everything that was sent.

    The kernel acknowledges data before the application can read it, so unacknowledged data was
    never read. Without TCP_INFO, assume it was read rather than risk a duplicate request.
    """
    sock = transport.get_extra_info("socket")
    try:
        info = sock.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 28)
    except AttributeError, OSError:
        return False
    state, (unacknowledged,) = info[0], struct.unpack_from("=I", info, 24)
    return bool(unacknowledged) or state == _TCP_CLOSE


_TCP_CLOSE = 7
"""The TCP state of a connection that was reset."""
