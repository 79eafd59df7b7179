"""Model servers with various failure modes, for soak tests of the router."""

import asyncio
import contextlib
import random
from collections.abc import AsyncIterator, Awaitable, Callable

from tests.unit.dataplane.http.sockets import encode_response, read_request

Reader, Writer = asyncio.StreamReader, asyncio.StreamWriter
Handler = Callable[[Reader, Writer], Awaitable[bool]]
"""Handles one request and returns whether to keep the connection open."""

JSON = b"Content-Type: application/json"


async def respond_ok(reader: Reader, writer: Writer) -> bool:
    writer.write(encode_response(b'{"predictions":[1,2,3]}', JSON))
    return True


async def respond_slowly(reader: Reader, writer: Writer) -> bool:
    await asyncio.sleep(0.02)
    return await respond_ok(reader, writer)


async def respond_unavailable(reader: Reader, writer: Writer) -> bool:
    writer.write(
        encode_response(b'{"error":"overloaded"}', JSON, status=b"503 Service Unavailable")
    )
    return True


async def hang(reader: Reader, writer: Writer) -> bool:
    await reader.read(1)  # until the router disconnects
    return False


async def respond_malformed(reader: Reader, writer: Writer) -> bool:
    """Send a truncated or malformed response."""
    writer.write(random.choice(BROKEN))
    with contextlib.suppress(ConnectionError):
        await writer.drain()
    return False


BROKEN = (
    b"",
    b"HTTP/1.1 200 OK\r\n",
    b"HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nshort",
    b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhel",
    b"HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nab",
    b"not HTTP at all\r\n\r\n",
)


async def respond_and_close(reader: Reader, writer: Writer) -> bool:
    """Respond, then close the connection in a race with the next request."""
    await respond_ok(reader, writer)
    writer.transport.pause_reading()  # type: ignore[attr-defined]
    await asyncio.sleep(random.random() * 0.01)
    return False


class Steps:
    """One server per failure mode. `comes_and_goes` listens intermittently."""

    WAYS: dict[str, Handler] = {  # noqa: RUF012 - it is a table
        "well": respond_ok,
        "slow": respond_slowly,
        "sick": respond_unavailable,
        "hangs": hang,
        "broken": respond_malformed,
        "leaves": respond_and_close,
    }

    def __init__(self) -> None:
        self.ports: dict[str, int] = {}
        self._servers: list[asyncio.Server] = []
        self._tasks: set[asyncio.Task[None]] = set()

    async def start(self) -> None:
        for name, handler in self.WAYS.items():
            self.ports[name] = await self._listen(handler, 0)
        self.ports["comes_and_goes"] = await self._listen(respond_ok, 0)
        self._tasks.add(asyncio.create_task(self._flap(self._servers.pop())))

    async def _listen(self, handler: Handler, port: int) -> int:
        async def serve(reader: Reader, writer: Writer) -> None:
            task = asyncio.current_task()
            assert task is not None
            self._tasks.add(task)
            try:
                await read_request(reader)
                while await handler(reader, writer):
                    await read_request(reader)
            except ConnectionError, asyncio.IncompleteReadError, asyncio.CancelledError:
                pass
            finally:
                self._tasks.discard(task)
                writer.close()

        server = await asyncio.start_server(serve, "127.0.0.1", port, backlog=1024)
        self._servers.append(server)
        found: int = server.sockets[0].getsockname()[1]
        return found

    async def _flap(self, server: asyncio.Server) -> None:
        try:
            while True:
                await asyncio.sleep(0.3)
                server.close()
                await asyncio.sleep(0.2)
                await self._listen(respond_ok, self.ports["comes_and_goes"])
                server = self._servers.pop()
        finally:
            server.close()

    @property
    def open(self) -> int:
        """The number of open connections from the router."""
        return len(self._tasks) - 1

    async def stop(self) -> None:
        for server in self._servers:
            server.close()
        tasks = tuple(self._tasks)
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)


@contextlib.asynccontextmanager
async def running() -> AsyncIterator[Steps]:
    steps = Steps()
    await steps.start()
    try:
        yield steps
    finally:
        await steps.stop()
