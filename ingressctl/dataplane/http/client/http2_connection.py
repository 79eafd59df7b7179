"""A cleartext HTTP/2 client connection that multiplexes concurrent calls."""

import asyncio
import contextlib
import errno
from math import inf
from typing import Any, Protocol, cast

from h2.config import H2Configuration
from h2.connection import ConnectionInputs, H2Connection, H2ConnectionStateMachine
from h2.errors import ErrorCodes
from h2.events import (
    ConnectionTerminated,
    DataReceived,
    Event,
    RemoteSettingsChanged,
    ResponseReceived,
    StreamEnded,
    StreamReset,
    WindowUpdated,
)
from h2.exceptions import ProtocolError
from h2.settings import SettingCodes

from ingressctl.dataplane.http.client.http2_stream import Http2Stream
from ingressctl.dataplane.http.deadlines import DeadlineTracker
from ingressctl.dataplane.http.interfaces import Headers, Target, UpstreamError
from ingressctl.dataplane.http.wire import HOP_BY_HOP

WINDOW_BYTES = 1 << 24
"""The connection's flow-control window. Each stream gets a quarter of it."""

IDLE_SECONDS = 60.0
"""Idle timeout. It can be long because HTTP/2 servers announce a close with GOAWAY."""

_CONFIGURATION = H2Configuration(client_side=True, header_encoding=None)


class _GracefulGoawayStateMachine(H2ConnectionStateMachine):
    """Keeps h2 from closing on GOAWAY, so that in-flight responses can still arrive."""

    def process_input(self, input_: ConnectionInputs) -> list[Event]:
        if input_ is ConnectionInputs.RECV_GOAWAY:
            return []
        return super().process_input(input_)


class _Pool(Protocol):
    """The pool that owns a connection."""

    loop: asyncio.AbstractEventLoop
    deadlines: DeadlineTracker
    limit: int

    def remove(self, connection: Http2Connection) -> None:
        """Remove a closed connection."""
        ...

    def notify(self, failure: UpstreamError | None) -> None:
        """Wake the calls that are waiting for capacity."""
        ...


class Http2Connection(asyncio.Protocol):
    """An HTTP/2 connection. New calls may start only while `usable` is true."""

    def __init__(self, pool: _Pool) -> None:
        self.pool = pool
        self.loop = pool.loop
        self.limit = pool.limit
        self.usable = True
        self.deadline = inf
        self.ready: asyncio.Future[None] = pool.loop.create_future()
        self._h2 = H2Connection(_CONFIGURATION)
        self._h2.state_machine = _GracefulGoawayStateMachine()
        self._exchanges: dict[int, Http2Stream] = {}

    @property
    def has_capacity(self) -> bool:
        """Whether the server accepts another stream."""
        max_streams = self._h2.remote_settings.max_concurrent_streams
        return self.usable and len(self._exchanges) < max_streams

    def send(
        self,
        target: Target,
        headers: Headers,
        body: bytes,
        *,
        deadline: float | None,
        stream: bool,
        method: bytes,
    ) -> Http2Stream:
        """Send a request on a new stream. Raises UpstreamError."""
        fields = [
            (b":method", method),
            (b":scheme", b"http"),
            (b":authority", target.authority),
            (b":path", target.path),
            *(field for field in headers if field[0] not in HOP_BY_HOP),
            (b"content-length", b"%d" % len(body)),
        ]
        stream_id = self._h2.get_next_available_stream_id()
        try:
            self._h2.send_headers(stream_id, fields, end_stream=not body)
        except ProtocolError, ValueError:
            text = "the request cannot be encoded as HTTP/2"
            raise UpstreamError("unusable", text, sent=False) from None
        exchange = self._exchanges[stream_id] = Http2Stream(self, stream_id, body, stream=stream)
        exchange.deadline = inf if deadline is None else deadline
        self.deadline = inf
        self.pool.deadlines.add(exchange)
        self._send_body(exchange)
        return exchange

    def reset(self, exchange: Http2Stream) -> None:
        """Cancel a call with RST_STREAM."""
        if exchange.stream_id in self._exchanges:
            self._send_reset(exchange)
            self._flush()
            self._forget(exchange)

    def acknowledge(self, exchange: Http2Stream, size: int) -> None:
        """Return `size` consumed bytes to the flow-control window."""
        if size and not self._transport.is_closing():
            with contextlib.suppress(ProtocolError):
                self._h2.acknowledge_received_data(size, exchange.stream_id)
            self._flush()

    def close(self) -> None:
        """Close the connection immediately."""
        self.usable = False
        self._transport.abort()

    def abandon(self) -> None:
        """Expire a cancelled connection attempt, which uvloop may still complete."""
        self.usable = False
        self.ready.cancel()
        self.deadline = 0.0

    def mark_idle(self) -> None:
        """Start the idle timeout, or close the connection if it is no longer usable."""
        self.deadline = self.pool.loop.time() + IDLE_SECONDS
        if not self.usable:
            self._transport.close()

    def _send_reset(self, exchange: Http2Stream) -> None:
        with contextlib.suppress(ProtocolError):
            self._h2.reset_stream(exchange.stream_id, ErrorCodes.CANCEL)

    def _forget(self, exchange: Http2Stream) -> None:
        self.pool.deadlines.discard(exchange)
        del self._exchanges[exchange.stream_id]
        self.acknowledge(exchange, exchange.release())
        if not self._exchanges:
            self.mark_idle()
        self.pool.notify(None)

    def _send_body(self, exchange: Http2Stream) -> None:
        """Send as much of the request body as flow control allows."""
        while exchange.unsent and self._is_open(exchange):
            available = min(
                self._h2.local_flow_control_window(exchange.stream_id),
                self._h2.max_outbound_frame_size,
            )
            if available <= 0:
                break
            chunk, exchange.unsent = exchange.unsent[:available], exchange.unsent[available:]
            self._h2.send_data(exchange.stream_id, chunk, end_stream=not exchange.unsent)
        self._flush()

    def _is_open(self, exchange: Http2Stream) -> bool:
        """Return whether h2 considers the stream open.

        h2 processes a whole read before returning events, so the stream may have been closed by an
        event that has not been handled yet.
        """
        stream = self._h2.streams.get(exchange.stream_id)
        return stream is not None and stream.open

    def _flush(self) -> None:
        data = self._h2.data_to_send()
        if data and not self._transport.is_closing():
            self._transport.write(data)

    # Event loop and deadline callbacks.

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Send the preface and enlarge the default flow-control windows."""
        self._transport = cast(asyncio.Transport, transport)
        self._h2.initiate_connection()
        self._h2.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: WINDOW_BYTES // 4})
        self._h2.increment_flow_control_window(WINDOW_BYTES)
        self._flush()
        self.pool.deadlines.add(self)

    def data_received(self, data: bytes) -> None:
        """Process incoming frames."""
        try:
            for event in self._h2.receive_data(data):
                self._handle_event(event)
        except ProtocolError:
            text = "the response is not well-formed HTTP/2"
            self._fail_all(UpstreamError("unusable", text, sent=True))
            self._transport.abort()
            return
        self._flush()

    def connection_lost(self, exc: Exception | None) -> None:
        """Leave the pool and fail all in-flight calls."""
        self.pool.remove(self)
        self.pool.deadlines.discard(self)
        self._fail_all(UpstreamError("lost", "the step closed the connection early", sent=True))

    def expire(self, now: float) -> None:
        """Close the idle connection."""
        self.usable = False
        if not self.deadline:  # abandoned, so uvloop may never report the loss
            self.pool.deadlines.discard(self)
        self.deadline = inf
        self._transport.close()

    def _fail_all(self, error: UpstreamError) -> None:
        self.usable = False
        if not self.ready.done():
            self.ready.set_exception(ConnectionAbortedError(errno.ECONNABORTED, error.text))
        for exchange in tuple(self._exchanges.values()):
            self._forget(exchange)
            exchange.fail(error)

    def _handle_event(self, event: Any) -> None:
        if isinstance(event, RemoteSettingsChanged) and self.has_capacity:
            if not self.ready.done():  # the server allows at least one stream
                self.ready.set_result(None)
            else:
                self.pool.notify(None)
        if isinstance(event, WindowUpdated | RemoteSettingsChanged):
            for waiting in tuple(self._exchanges.values()):
                if waiting.unsent:
                    self._send_body(waiting)
        elif isinstance(event, ConnectionTerminated):
            self._handle_goaway(event.last_stream_id or 0)
        elif (exchange := self._exchanges.get(getattr(event, "stream_id", 0) or 0)) is not None:
            self._handle_stream_event(exchange, event)
        elif isinstance(event, DataReceived):  # data for a cancelled call
            self._h2.acknowledge_received_data(event.flow_controlled_length, event.stream_id)

    def _handle_stream_event(self, exchange: Http2Stream, event: Any) -> None:
        if isinstance(event, ResponseReceived):
            exchange.on_headers(event.headers)
        elif isinstance(event, DataReceived):
            exchange.on_data(event.data, event.flow_controlled_length)
        elif isinstance(event, StreamEnded):
            if exchange.unsent:  # after an early response, the request side is still open
                self._send_reset(exchange)
            self._forget(exchange)
            exchange.on_end()
        elif isinstance(event, StreamReset):
            self._forget(exchange)
            seen = event.error_code != ErrorCodes.REFUSED_STREAM
            exchange.fail(UpstreamError("lost", "the step reset the stream", sent=seen))

    def _handle_goaway(self, last_stream_id: int) -> None:
        """Stop new calls, and fail the streams that the server did not process."""
        self.usable = False
        for exchange in tuple(self._exchanges.values()):
            if exchange.stream_id > last_stream_id:
                self._forget(exchange)
                exchange.fail(
                    UpstreamError("lost", "the step is closing the connection", sent=False)
                )
        if not self._exchanges:
            self._transport.close()
