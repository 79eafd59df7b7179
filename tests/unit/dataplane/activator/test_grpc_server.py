"""The activator's gRPC server, with a client that controls every HTTP/2 frame."""

import asyncio
import shutil

import pytest
from h2 import events
from h2.connection import H2Connection

from ingressctl.dataplane.activator.grpc_server import GrpcServer
from ingressctl.proxy.local.envoy import create_socket_directory
from tests.apiserver.replica import TIMEOUT_SECONDS, eventually

HEADERS = [(":method", "POST"), (":scheme", "http"), (":authority", "a"), (":path", "/test/Echo")]


def frame(message):
    return len(message).to_bytes(5) + message


class Client:
    """`calls` is the number of echo handlers that are running at the server."""

    def __init__(self):
        self.http2, self.calls = H2Connection(), 0
        self.http2.initiate_connection()
        self.reader = self.writer = None
        self.metadata = []

    async def echo(self, call):
        self.calls += 1
        self.metadata.append(call.metadata)
        try:
            while True:
                call.write(await call.read())
        finally:
            self.calls -= 1

    def flush(self):
        self.writer.write(self.http2.data_to_send())

    async def open(self, stream):
        self.http2.send_headers(stream, HEADERS)
        self.flush()
        await eventually("the handler starts", lambda: self.calls)

    async def read(self, size):
        body = b""
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while len(body) < size:
                data = await self.reader.read(1 << 16)
                assert data, "the server closed the connection"
                for event in self.http2.receive_data(data):
                    body += event.data if isinstance(event, events.DataReceived) else b""
        return body


@pytest.fixture
async def client():
    directory, result = create_socket_directory(), Client()
    server = GrpcServer(result.echo)
    await server.start(directory / "grpc.sock")
    result.reader, result.writer = await asyncio.open_unix_connection(directory / "grpc.sock")
    yield result
    result.writer.close()
    await server.stop()
    shutil.rmtree(directory)


async def test_messages_are_independent_of_data_frames(client):
    await client.open(1)
    data = frame(b"first") + frame(b"") + frame(bytes(20_000)) + frame(b"last")
    for part in (data[:3], data[3:7], data[7:10_000], data[10_000:]):
        client.http2.send_data(1, part)
        client.flush()
        await asyncio.sleep(0)
    assert await client.read(len(data)) == data


@pytest.mark.parametrize(
    "end",
    [
        lambda client: client.http2.reset_stream(1),
        lambda client: client.http2.end_stream(1),
        lambda client: client.http2.close_connection(),
        lambda client: client.writer.transport.abort(),
    ],
    ids=["reset", "end of stream", "GOAWAY", "disconnect"],
)
async def test_the_handler_is_cancelled_when_the_call_ends(client, end):
    await client.open(1)
    end(client)
    client.flush()
    await eventually("the handler is cancelled", lambda: not client.calls)


async def test_a_reset_that_arrives_with_the_headers_does_not_affect_other_calls(client):
    client.http2.send_headers(1, HEADERS)
    client.http2.send_data(1, frame(b"gone"))
    client.http2.reset_stream(1)
    await client.open(3)
    client.http2.send_data(3, frame(b"kept"))
    client.flush()
    assert (await client.read(9), client.calls) == (frame(b"kept"), 1)


async def test_the_same_header_block_means_new_metadata_after_the_table_changed(client):
    marks = ["a", "a", "a", "b", "b", "b", "a"]
    for number, mark in enumerate(marks):
        client.http2.send_headers(2 * number + 1, [*HEADERS, ("x-mark", mark)])
    client.flush()
    await eventually("the handlers start", lambda: client.calls == len(marks))
    assert client.metadata == [{"x-mark": mark} for mark in marks]


async def test_a_call_ends_when_the_client_stops_accepting_data(client):
    await client.open(1)
    for _ in range(4):  # with their prefixes, these are one byte more than the window
        client.writer.write(b"\0\x40\0\0\0\0\0\0\1" + frame(bytes(16_379)))
    await eventually("the handler is cancelled", lambda: not client.calls)
