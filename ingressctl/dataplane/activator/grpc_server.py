"""A minimal server for one bidirectional gRPC method, on a Unix socket that only Envoy uses.

See "Dependencies" in docs/development/architecture.md for why this is not grpcio.
"""

from __future__ import annotations

import asyncio
import contextlib
import logging
from collections.abc import Callable, Coroutine
from pathlib import Path
from typing import Any, cast

from h2 import events
from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.exceptions import FlowControlError, ProtocolError
from h2.settings import SettingCodes, Settings

_PREFIX_BYTES = 5
"""A message starts with a compression flag and a 32-bit length."""

_RESPONSE_HEADERS = ((":status", "200"), ("content-type", "application/grpc"))
_OK, _INTERNAL = "0", "13"
_BACKLOG = 4096
_MAX_STREAMS = 1 << 20
_CONFIG = H2Configuration(
    client_side=False,
    header_encoding="latin-1",
    validate_inbound_headers=False,
    normalize_inbound_headers=False,
    validate_outbound_headers=False,
    normalize_outbound_headers=False,
)

_log = logging.getLogger(__name__)


class Call:
    """One call. Its handler is cancelled when the client closes or resets it."""

    __slots__ = ("_connection", "_received", "_stream_id", "_waiter", "metadata")

    def __init__(self, connection: _Connection, stream_id: int, metadata: dict[str, str]) -> None:
        self._connection, self._stream_id = connection, stream_id
        self._received = bytearray()
        self._waiter: asyncio.Future[None] | None = None
        self.metadata = metadata

    async def read(self) -> bytes:
        """Wait for the next message."""
        while len(self._received) < (end := _PREFIX_BYTES + int.from_bytes(self._received[1:5])):
            self._waiter = asyncio.get_running_loop().create_future()
            await self._waiter
        message, self._received = self._received[_PREFIX_BYTES:end], self._received[end:]
        return bytes(message)

    def write(self, message: bytes) -> None:
        """Send a message."""
        self._connection.send(self._stream_id, len(message).to_bytes(_PREFIX_BYTES) + message)

    def feed(self, data: bytes) -> None:
        """Add bytes that arrived."""
        self._received += data
        waiter, self._waiter = self._waiter, None
        if waiter is not None and not waiter.done():
            waiter.set_result(None)


Handler = Callable[[Call], Coroutine[Any, Any, None]]


class _Http2(H2Connection):
    MAX_CLOSED_STREAMS = 1000  # the default costs megabytes per connection


class _Connection(asyncio.Protocol):
    """Runs a handler for each stream of one HTTP/2 connection."""

    def __init__(self, handle: Handler, connections: set[_Connection]) -> None:
        self._handle, self._connections = handle, connections
        self._http2 = _Http2(_CONFIG)
        limits = {SettingCodes.MAX_CONCURRENT_STREAMS: _MAX_STREAMS}
        self._http2.local_settings = Settings(client=False, initial_values=limits)
        self._calls: dict[int, tuple[Call, asyncio.Task[None]]] = {}

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast("asyncio.Transport", transport)
        self._connections.add(self)
        self._http2.initiate_connection()
        self._flush()

    def connection_lost(self, exc: Exception | None) -> None:
        self.close()

    def data_received(self, data: bytes) -> None:
        try:
            received = self._http2.receive_data(data)
        except ProtocolError:
            _log.exception("closing a connection from Envoy")
            self.close()
            return
        for event in received:
            self._handle_event(event)
        self._flush()

    def send(self, stream_id: int, data: bytes) -> None:
        """Send data without waiting. Envoy's flow control windows hold thousands of messages."""
        size = self._http2.max_outbound_frame_size
        try:
            for start in range(0, len(data), size):
                self._http2.send_data(stream_id, data[start : start + size])
        except FlowControlError:
            self._http2.reset_stream(stream_id)
            self._cancel(stream_id)
        self._flush()

    def close(self) -> list[asyncio.Task[None]]:
        """Close the connection, and return the handlers that were cancelled."""
        tasks = [task for _, task in self._calls.values()]
        for task in tasks:
            task.cancel()
        self._connections.discard(self)
        self._transport.close()
        return tasks

    def _handle_event(self, event: events.Event) -> None:
        if isinstance(event, events.RequestReceived):
            self._start(event.stream_id, cast("list[tuple[str, str]]", event.headers))
        elif isinstance(event, events.DataReceived):
            self._http2.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
            if event.stream_id in self._calls:
                self._calls[event.stream_id][0].feed(event.data)
        elif isinstance(event, events.StreamEnded | events.StreamReset):
            self._cancel(event.stream_id)
        elif isinstance(event, events.ConnectionTerminated):  # h2 sends nothing after a GOAWAY
            self.close()

    def _start(self, stream_id: int, headers: list[tuple[str, str]]) -> None:
        try:
            self._http2.send_headers(stream_id, _RESPONSE_HEADERS)
        except ProtocolError:  # the stream's reset arrived together with its headers
            return
        call = Call(self, stream_id, {key: text for key, text in headers if key.startswith("x-")})
        task = asyncio.create_task(self._handle(call))
        task.add_done_callback(lambda _: self._finish(stream_id))
        self._calls[stream_id] = call, task

    def _cancel(self, stream_id: int) -> None:
        if stream_id in self._calls:
            self._calls[stream_id][1].cancel()

    def _finish(self, stream_id: int) -> None:
        _, task = self._calls.pop(stream_id)
        error = None if task.cancelled() else task.exception()
        if error is not None:
            _log.error("a request failed in the activator", exc_info=error)
        with contextlib.suppress(ProtocolError):  # Envoy usually resets the stream first
            trailers = [("grpc-status", _INTERNAL if error else _OK)]
            self._http2.send_headers(stream_id, trailers, end_stream=True)
            self._flush()

    def _flush(self) -> None:
        if (data := self._http2.data_to_send()) and not self._transport.is_closing():
            self._transport.write(data)


class GrpcServer:
    """Calls `handle` for each call, whatever its method. Only ``x-`` metadata is kept."""

    def __init__(self, handle: Handler) -> None:
        self._handle = handle
        self._connections: set[_Connection] = set()
        self._server: asyncio.Server | None = None

    async def start(self, path: Path) -> None:
        """Listen on the socket, replacing one that a previous process left behind."""
        self._server = await asyncio.get_running_loop().create_unix_server(
            lambda: _Connection(self._handle, self._connections), str(path), backlog=_BACKLOG
        )

    async def stop(self) -> None:
        """Stop listening and end all calls."""
        if self._server is not None:
            self._server.close()
        tasks = [task for connection in list(self._connections) for task in connection.close()]
        await asyncio.gather(*tasks, return_exceptions=True)
