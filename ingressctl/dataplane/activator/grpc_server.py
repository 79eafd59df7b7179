"""A minimal server for one bidirectional gRPC method, on a Unix socket that only Envoy uses.

Every held request is an open `ext_proc` call, and grpcio needs about 20 KB more for each than a
plain asyncio task: 100 MB at 5,000 requests. So this module serves that one method itself. It also
parses the HTTP/2 frames, because `h2` took almost half of the process's CPU time per request, and
leaves only header compression to `hpack`. It supports neither TLS nor message compression.
"""

import asyncio
import logging
import struct
from collections.abc import Callable, Coroutine, Mapping
from pathlib import Path
from typing import Any, cast

import hpack

_PREFIX_BYTES = 5
"""A message starts with a compression flag and a 32-bit length."""

_PREFACE_BYTES = 24
_FRAME_HEADER = struct.Struct(">IBI")
"""The payload's length with the type in the lowest byte, the flags, and the stream."""

_SETTING = struct.Struct(">HI")
_DATA, _HEADERS, _RST_STREAM, _SETTINGS, _PING, _GOAWAY = 0, 1, 3, 4, 6, 7
_WINDOW_UPDATE, _CONTINUATION = 8, 9
_END_STREAM, _ACK, _END_HEADERS, _PADDED, _PRIORITY = 1, 1, 4, 8, 32
_INITIAL_WINDOW_SIZE = 4
_MAX_FRAME_BYTES = 16_384
_DEFAULT_WINDOW = 65_535
_WINDOW = 1 << 30
_BACKLOG = 4096
_MAX_CACHED_BLOCKS = 64


def _encode_headers(headers: Mapping[str, str]) -> bytes:
    """Return a header block that does not depend on the connection's compression table."""
    return hpack.Encoder().encode([(name, value, True) for name, value in headers.items()], False)


_RESPONSE_HEADERS = _encode_headers({":status": "200", "content-type": "application/grpc"})
_OK, _INTERNAL = (_encode_headers({"grpc-status": code}) for code in ("0", "13"))

_log = logging.getLogger(__name__)


class Call:
    """One call. Its handler is cancelled when the client closes or resets it."""

    __slots__ = (
        "_connection",
        "_received",
        "_waiter",
        "has_responded",
        "id",
        "metadata",
        "task",
        "unacked",
        "window",
    )

    task: asyncio.Task[None]

    def __init__(self, connection: _Connection, stream: int, metadata: Mapping[str, str]) -> None:
        self._connection, self.id, self.metadata = connection, stream, metadata
        self._received = bytearray()
        self._waiter: asyncio.Future[None] | None = None
        self.window = connection.initial_window
        self.unacked = 0
        self.has_responded = False

    async def read(self) -> bytes:
        """Wait for the next message."""
        while len(self._received) < (end := _PREFIX_BYTES + int.from_bytes(self._received[1:5])):
            self._waiter = asyncio.get_running_loop().create_future()
            await self._waiter
        message, self._received = self._received[_PREFIX_BYTES:end], self._received[end:]
        return bytes(message)

    def write(self, message: bytes) -> None:
        """Send a message."""
        self._connection.send(self, len(message).to_bytes(_PREFIX_BYTES) + message)

    def feed(self, data: bytes) -> None:
        """Add bytes that arrived."""
        self._received += data
        waiter, self._waiter = self._waiter, None
        if waiter is not None and not waiter.done():
            waiter.set_result(None)


Handler = Callable[[Call], Coroutine[Any, Any, None]]


class _MetadataDecoder:
    """Decodes header blocks. Envoy repeats the same few, so their results are cached."""

    def __init__(self) -> None:
        self._decoder = hpack.Decoder()
        self._cache: dict[bytes, dict[str, str]] = {}

    def decode(self, block: bytes) -> Mapping[str, str]:
        """Return the ``x-`` headers. Raises HPACKError."""
        if (metadata := self._cache.get(block)) is None:
            table = self._decoder.header_table.dynamic_entries
            before = table.copy()
            headers = cast("list[tuple[str, str]]", self._decoder.decode(block))
            metadata = {name: value for name, value in headers if name.startswith("x-")}
            if table == before and len(self._cache) < _MAX_CACHED_BLOCKS:
                self._cache[block] = metadata
            else:  # a new entry in the table changes the meaning of every block
                self._cache.clear()
        return metadata


class _Connection(asyncio.Protocol):
    """Runs a handler for each stream of one HTTP/2 connection. Output is written in batches."""

    def __init__(self, handle: Handler, connections: set[_Connection]) -> None:
        self._handle, self._connections = handle, connections
        self._loop = asyncio.get_running_loop()
        self._decoder = _MetadataDecoder()
        self._calls: dict[int, Call] = {}
        self._input = self._block = b""
        self._output: list[bytes] = []
        self._skipped, self._unacked, self._last_stream = _PREFACE_BYTES, 0, 0
        self._window = self.initial_window = _DEFAULT_WINDOW

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast("asyncio.Transport", transport)
        self._connections.add(self)
        self._write(_SETTINGS, 0, 0, _SETTING.pack(_INITIAL_WINDOW_SIZE, _WINDOW))
        self._write(_WINDOW_UPDATE, 0, 0, _WINDOW.to_bytes(4))

    def connection_lost(self, exc: Exception | None) -> None:
        self.close()

    def data_received(self, data: bytes) -> None:
        data, start = self._input + data, self._skipped
        while (payload_start := start + _FRAME_HEADER.size) <= len(data):
            length_and_type, flags, stream = _FRAME_HEADER.unpack_from(data, start)
            end = payload_start + (length_and_type >> 8)
            if end > len(data):
                break
            self._handle_frame(length_and_type & 0xFF, flags, stream, data[payload_start:end])
            start = end
        self._input, self._skipped = data[start:], max(0, start - len(data))

    def send(self, call: Call, data: bytes) -> None:
        """Send data without waiting. Envoy's flow control windows hold thousands of messages."""
        if call.id not in self._calls:
            return
        if len(data) > min(call.window, self._window):
            _log.error("Envoy does not read the activator's responses")
            self._finish(call, _INTERNAL)
            call.task.cancel()
            return
        call.window -= len(data)
        self._window -= len(data)
        self._start_response(call)
        for start in range(0, len(data), _MAX_FRAME_BYTES):
            self._write(_DATA, 0, call.id, data[start : start + _MAX_FRAME_BYTES])

    def close(self) -> list[asyncio.Task[None]]:
        """Close the connection, and return the handlers that were cancelled."""
        tasks = [call.task for call in self._calls.values()]
        for task in tasks:
            task.cancel()
        self._calls.clear()
        self._connections.discard(self)
        self._flush()
        self._transport.close()
        return tasks

    def _handle_frame(self, kind: int, flags: int, stream: int, payload: bytes) -> None:
        call = self._calls.get(stream)
        if kind == _DATA:
            self._acknowledge(call, len(payload))
            if call and payload:
                call.feed(_remove_padding(payload, flags))
        elif kind in (_HEADERS, _CONTINUATION):
            self._block += _remove_padding(payload, flags)[5 if flags & _PRIORITY else 0 :]
            if flags & _END_HEADERS:
                self._start(stream)
        elif kind != _RST_STREAM:
            self._handle_control_frame(kind, flags, stream, payload)
            return
        elif call:
            del self._calls[stream]
            call.task.cancel()
        if flags & _END_STREAM and (call := self._calls.get(stream)):
            # After the handler's first step, so that it still ends the call.
            self._loop.call_soon(call.task.cancel)

    def _handle_control_frame(self, kind: int, flags: int, stream: int, payload: bytes) -> None:
        if kind == _WINDOW_UPDATE and not stream:
            self._window += int.from_bytes(payload)
        elif kind == _WINDOW_UPDATE and stream in self._calls:
            self._calls[stream].window += int.from_bytes(payload)
        elif kind == _SETTINGS and not flags & _ACK:
            size = dict(_SETTING.iter_unpack(payload)).get(
                _INITIAL_WINDOW_SIZE, self.initial_window
            )
            for call in self._calls.values():
                call.window += size - self.initial_window
            self.initial_window = size
            self._write(_SETTINGS, _ACK, 0, b"")
        elif kind == _PING and not flags & _ACK:
            self._write(_PING, _ACK, 0, payload)
        elif kind == _GOAWAY:
            self.close()

    def _acknowledge(self, call: Call | None, size: int) -> None:
        """Reopen the windows before they run out. Handlers read at once, so nothing piles up."""
        self._unacked += size
        if self._unacked > _WINDOW // 2:
            self._write(_WINDOW_UPDATE, 0, 0, self._unacked.to_bytes(4))
            self._unacked = 0
        if call:
            call.unacked += size
            if call.unacked > _WINDOW // 2:
                self._write(_WINDOW_UPDATE, 0, call.id, call.unacked.to_bytes(4))
                call.unacked = 0

    def _start(self, stream: int) -> None:
        metadata, self._block = self._decoder.decode(self._block), b""
        if stream <= self._last_stream or self._transport.is_closing():
            return
        self._last_stream = stream
        call = self._calls[stream] = Call(self, stream, metadata)
        call.task = self._loop.create_task(self._run(call))

    async def _run(self, call: Call) -> None:
        trailers = _OK
        try:
            await self._handle(call)
        except asyncio.CancelledError:
            pass  # stored in the task, it would form a reference cycle for every request
        except Exception:
            _log.exception("a request failed in the activator")
            trailers = _INTERNAL
        if call.id in self._calls:  # Envoy usually resets the stream first
            self._finish(call, trailers)

    def _start_response(self, call: Call) -> None:
        """Send the headers with the first message, so that they alone do not wake Envoy."""
        if not call.has_responded:
            call.has_responded = True
            self._write(_HEADERS, _END_HEADERS, call.id, _RESPONSE_HEADERS)

    def _finish(self, call: Call, trailers: bytes) -> None:
        del self._calls[call.id]
        self._start_response(call)
        self._write(_HEADERS, _END_HEADERS | _END_STREAM, call.id, trailers)

    def _write(self, kind: int, flags: int, stream: int, payload: bytes) -> None:
        if not self._output:
            self._loop.call_soon(self._flush)
        self._output += _FRAME_HEADER.pack(len(payload) << 8 | kind, flags, stream), payload

    def _flush(self) -> None:
        output, self._output = self._output, []
        if output and not self._transport.is_closing():
            self._transport.write(b"".join(output))


def _remove_padding(payload: bytes, flags: int) -> bytes:
    return payload[1 : len(payload) - payload[0]] if flags & _PADDED else payload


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
