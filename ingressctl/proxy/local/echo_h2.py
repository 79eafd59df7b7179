"""A cleartext HTTP/2 echo server for plain requests and any gRPC method.

A gRPC stream gets each message back as it arrives, which exercises both directions, and its headers
identify the server. Other requests get the same JSON as over HTTP/1.1.
"""

import asyncio
import json
import socket
from collections.abc import Mapping
from typing import Any

from h2 import config, connection, events, exceptions, settings

HEADER_BYTES = 16 * 1024 * 1024


async def serve(identity: Mapping[str, Any], sock: socket.socket) -> asyncio.Server:
    """Start serving on a listening socket."""
    loop = asyncio.get_running_loop()
    return await loop.create_server(lambda: create_protocol(identity), sock=sock)


def create_protocol(identity: Mapping[str, Any]) -> asyncio.Protocol:
    """Return a handler for one connection, for servers that also speak other protocols."""
    return _EchoProtocol(identity)


class _EchoProtocol(asyncio.Protocol):
    """One connection. Data that exceeds a stream's flow-control window waits in `_unsent`."""

    def __init__(self, identity: Mapping[str, Any]) -> None:
        self._identity = identity
        self._requests: dict[int, dict[str, str]] = {}
        self._unsent: dict[int, bytearray] = {}
        self._ending: set[int] = set()
        self._h2 = connection.H2Connection(
            config.H2Configuration(client_side=False, header_encoding="utf-8")
        )
        self._transport: asyncio.Transport | None = None

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        assert isinstance(transport, asyncio.Transport)
        self._transport = transport
        self._h2.initiate_connection()
        self._h2.update_settings({settings.SettingCodes.MAX_HEADER_LIST_SIZE: HEADER_BYTES})
        # The first headers may come before the settings are acknowledged.
        self._h2.decoder.max_header_list_size = HEADER_BYTES
        self._flush()

    def data_received(self, data: bytes) -> None:
        try:
            for event in self._h2.receive_data(data):
                self._handle(event)
        except exceptions.ProtocolError:
            self._flush()
            assert self._transport is not None
            self._transport.close()
            return
        self._flush()

    def _flush(self) -> None:
        assert self._transport is not None
        if not self._transport.is_closing():
            self._transport.write(self._h2.data_to_send())

    def _handle(self, event: events.Event) -> None:
        if isinstance(event, events.RequestReceived):
            self._handle_request(event)
        elif isinstance(event, events.DataReceived):
            self._h2.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
            if self._is_grpc(event.stream_id) and event.data:
                self._send(event.stream_id, event.data)
        elif isinstance(event, events.StreamEnded):
            self._handle_request_end(event.stream_id)
        elif isinstance(event, events.WindowUpdated):
            for stream in [event.stream_id] if event.stream_id else list(self._unsent):
                self._send(stream)
        elif isinstance(event, events.StreamReset):
            self._forget(event.stream_id)

    def _handle_request(self, event: events.RequestReceived) -> None:
        request_headers = {str(name): str(value) for name, value in event.headers}
        self._requests[event.stream_id] = request_headers
        if self._is_grpc(event.stream_id):
            headers = [
                (":status", "200"),
                ("content-type", "application/grpc"),
                ("x-stub", json.dumps(self._describe_request(request_headers))),
            ]
            self._h2.send_headers(event.stream_id, headers)

    def _is_grpc(self, stream: int) -> bool:
        kind = self._requests.get(stream, {}).get("content-type", "")
        return kind.startswith("application/grpc")

    def _handle_request_end(self, stream: int) -> None:
        self._ending.add(stream)
        if self._is_grpc(stream):
            self._send(stream)
            return
        headers = [(":status", "200"), ("content-type", "application/json")]
        self._h2.send_headers(stream, headers)
        self._send(stream, json.dumps(self._describe_request(self._requests[stream])).encode())

    def _send(self, stream: int, data: bytes = b"") -> None:
        """Send as much as the window allows, and end the stream once all is sent."""
        if stream not in self._requests:
            return
        waiting = self._unsent.setdefault(stream, bytearray())
        waiting += data
        while waiting:
            window = self._h2.local_flow_control_window(stream)
            size = min(window, self._h2.max_outbound_frame_size, len(waiting))
            if size <= 0:
                return
            self._h2.send_data(stream, bytes(waiting[:size]))
            del waiting[:size]
        if stream in self._ending:
            self._end_stream(stream)

    def _end_stream(self, stream: int) -> None:
        if self._is_grpc(stream):
            self._h2.send_headers(stream, [("grpc-status", "0")], end_stream=True)
        else:
            self._h2.end_stream(stream)
        self._forget(stream)

    def _forget(self, stream: int) -> None:
        self._requests.pop(stream, None)
        self._unsent.pop(stream, None)
        self._ending.discard(stream)

    def _describe_request(self, headers: Mapping[str, str]) -> dict[str, Any]:
        return {
            **self._identity,
            "host": headers.get(":authority", ""),
            "method": headers.get(":method", ""),
            "path": headers.get(":path", ""),
            "headers": {k: v for k, v in headers.items() if not k.startswith(":")},
        }
