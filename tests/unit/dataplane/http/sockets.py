"""Raw clients and scripted servers for testing the router's HTTP layer."""

import asyncio
import contextlib
import socket
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from typing import Self

from ingressctl.dataplane.http.interfaces import Request, Response, Target
from ingressctl.dataplane.http.server.http_server import HttpServer
from ingressctl.dataplane.http.server.request_queue import RequestQueue
from ingressctl.dataplane.http.server.settings import ServerSettings

Run = Callable[[Request], Awaitable[Response]]
Script = Callable[[asyncio.StreamReader, asyncio.StreamWriter], Awaitable[None]]


class EchoEngine:
    """An engine that echoes the body and records the requests."""

    def __init__(self) -> None:
        self.seen: list[Request] = []

    async def run(self, request: Request) -> Response:
        self.seen.append(request)
        return Response(200, ((b"content-type", b"text/plain"),), request.body)


class FunctionEngine:
    """An engine that delegates to a function."""

    def __init__(self, run: Run) -> None:
        self.run = run


@asynccontextmanager
async def run_server(
    engine: EchoEngine | FunctionEngine, settings: ServerSettings | None = None, **more: object
) -> AsyncIterator[tuple[HttpServer, int]]:
    """Run a server on a free port and yield both."""
    server = HttpServer(engine, settings or ServerSettings(), **more)  # type: ignore[arg-type]
    sock = socket.create_server(("127.0.0.1", 0))
    await server.listen(sock)
    try:
        yield server, sock.getsockname()[1]
    finally:
        server.close()
        await asyncio.sleep(0)


class RawClient:
    """A TCP client that sends bytes verbatim."""

    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.reader, self.writer = reader, writer

    @classmethod
    async def to(cls, port: int) -> Self:
        return cls(*await asyncio.open_connection("127.0.0.1", port))

    def send(self, data: bytes) -> None:
        self.writer.write(data)

    async def head(self) -> tuple[int, dict[bytes, bytes]]:
        """Read the status and headers of the next response."""
        head = await self.reader.readuntil(b"\r\n\r\n")
        first, *lines = head[:-4].split(b"\r\n")
        pairs = (line.split(b": ", 1) for line in lines)
        return int(first.split()[1]), {name.lower(): value for name, value in pairs}

    async def answer(self) -> tuple[int, bytes]:
        """Read the next response, which must have a Content-Length."""
        status, headers = await self.head()
        return status, await self.reader.readexactly(int(headers[b"content-length"]))

    async def rest(self) -> bytes:
        """Read until the server closes the connection."""
        return await self.reader.read()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        self.writer.close()
        with contextlib.suppress(ConnectionError):
            await self.writer.wait_closed()


@asynccontextmanager
async def connect_clients(port: int, number: int) -> AsyncIterator[list[RawClient]]:
    """Yield `number` connected clients."""
    clients = [await RawClient.to(port) for _ in range(number)]
    try:
        yield clients
    finally:
        for client in clients:
            await client.close()


async def send_and_read(port: int, data: bytes) -> bytes:
    """Send bytes and read until the server closes the connection."""
    async with await RawClient.to(port) as client:
        client.send(data)
        return await client.rest()


def post(body: bytes = b"", *lines: bytes, target: bytes = b"/") -> bytes:
    """Encode a well-formed POST request."""
    fields = b"".join(line + b"\r\n" for line in (b"Host: graph", *lines))
    return b"POST %b HTTP/1.1\r\n%bContent-Length: %d\r\n\r\n%b" % (target, fields, len(body), body)


@asynccontextmanager
async def serve_script(script: Script) -> AsyncIterator[Target]:
    """Run a server that handles each connection with `script`."""
    tasks: set[asyncio.Task[None]] = set()

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        task = asyncio.current_task()
        assert task is not None
        tasks.add(task)
        try:
            await script(reader, writer)
        except ConnectionError, asyncio.IncompleteReadError, asyncio.CancelledError:
            pass
        finally:
            writer.close()

    server = await asyncio.start_server(serve, "127.0.0.1", 0)
    port = server.sockets[0].getsockname()[1]
    try:
        yield target(port)
    finally:
        server.close()
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)


def target(port: int, **more: bool) -> Target:
    return Target(
        host="127.0.0.1",
        port=port,
        path=b"/v1/models/m:predict",
        authority=b"127.0.0.1:%d" % port,
        **{"tls": False, **more},
    )


async def read_request(reader: asyncio.StreamReader) -> tuple[bytes, bytes]:
    """Read the next request and return its header block and body."""
    head = await reader.readuntil(b"\r\n\r\n")
    length = int(head.lower().partition(b"content-length: ")[2].split(b"\r\n")[0])
    return head, await reader.readexactly(length)


def encode_response(body: bytes, *lines: bytes, status: bytes = b"200 OK") -> bytes:
    """Encode a response with a Content-Length."""
    fields = b"".join(line + b"\r\n" for line in lines)
    return b"HTTP/1.1 %b\r\n%bContent-Length: %d\r\n\r\n%b" % (status, fields, len(body), body)


def limit_concurrency(limit: int, queue: int = 1024) -> RequestQueue:
    return RequestQueue(limit=limit, queue=queue)
