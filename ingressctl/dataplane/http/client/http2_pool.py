"""A connection pool for cleartext HTTP/2 with prior knowledge (h2c)."""

import asyncio
from typing import TYPE_CHECKING

from ingressctl.dataplane.http.client.http2_connection import Http2Connection
from ingressctl.dataplane.http.interfaces import Headers, Response, Target, UpstreamError

if TYPE_CHECKING:
    from ingressctl.dataplane.http.client.pool import ConnectionPool

ACQUIRE_TIMEOUT_SECONDS = 10.0
"""Maximum wait for a connection that can accept another stream."""


class Http2Pool:
    """The HTTP/2 connections to one origin. A new one is opened when all are full."""

    def __init__(self, pool: ConnectionPool) -> None:
        self.loop = pool.loop
        self.deadlines = pool.deadlines
        self.limit = pool.limit
        self._pool = pool
        self._connections: list[Http2Connection] = []
        self._connecting: asyncio.Task[None] | None = None
        self._waiter: asyncio.Future[UpstreamError | None] | None = None

    async def call(
        self,
        target: Target,
        headers: Headers,
        body: bytes,
        *,
        deadline: float | None,
        stream: bool,
        method: bytes,
    ) -> Response:
        """Send a request, retrying once if the server is known not to have processed it."""
        for last in (False, True):
            connection = await self._acquire(deadline)
            exchange = connection.send(
                target, headers, body, deadline=deadline, stream=stream, method=method
            )
            try:
                return await exchange.future
            except asyncio.CancelledError:
                exchange.abort()
                raise
            except UpstreamError as failure:
                if failure.sent or last:
                    raise
        raise AssertionError

    def remove(self, connection: Http2Connection) -> None:
        """Remove a closed connection from the pool."""
        if connection in self._connections:
            self._connections.remove(connection)

    def close(self) -> None:
        """Close all connections and fail the waiting calls."""
        if self._connecting is not None:
            self._connecting.cancel()
        self.notify(UpstreamError("unreachable", "the router is shutting down", sent=False))
        for connection in tuple(self._connections):
            connection.close()

    def notify(self, failure: UpstreamError | None) -> None:
        """Wake the waiting calls, with a failure if the connection attempt failed."""
        waiter, self._waiter = self._waiter, None
        if waiter is not None:
            waiter.set_result(failure)

    async def _acquire(self, deadline: float | None) -> Http2Connection:
        """Wait for a connection with spare capacity. Raises UpstreamError."""
        connect_deadline = self.loop.time() + ACQUIRE_TIMEOUT_SECONDS
        try:
            async with asyncio.timeout_at(
                connect_deadline if deadline is None else min(connect_deadline, deadline)
            ):
                while True:
                    for connection in self._connections:
                        if connection.has_capacity:
                            return connection
                    await self._wait_for_capacity()
        except TimeoutError:
            # Timers can fire early, so compare the deadlines and not the clock.
            if deadline is not None and deadline <= connect_deadline:
                raise UpstreamError("late", "the step timed out", sent=False) from None
            raise UpstreamError("unreachable", "the step has no free streams", sent=False) from None

    async def _wait_for_capacity(self) -> None:
        """Wait for a new connection or a freed stream. Raises UpstreamError."""
        if self._connecting is None:
            self._connecting = self.loop.create_task(self._connect())
        if self._waiter is None:
            self._waiter = self.loop.create_future()
        failure = await asyncio.shield(self._waiter)
        if failure is not None:
            raise UpstreamError(failure.failure, failure.text, sent=False)

    async def _connect(self) -> None:
        failure: UpstreamError | None = None
        try:
            connection = await self._pool.dial(self._open_connection, None)
            if connection.has_capacity:
                self._connections.append(connection)
                connection.mark_idle()
            else:  # the server withdrew its capacity; reconnecting would loop forever
                connection.close()
                failure = UpstreamError("unreachable", "the step accepts no streams", sent=False)
        except UpstreamError as error:
            failure = error
        finally:
            self._connecting = None
        self.notify(failure)

    async def _open_connection(self, address: str, port: int) -> Http2Connection:
        """Connect and wait until the server's settings allow a stream."""
        connection = Http2Connection(self)
        try:
            await self.loop.create_connection(lambda: connection, address, port)
        except BaseException:
            connection.abandon()
            raise
        try:
            await connection.ready
        except BaseException:
            connection.close()
            raise
        return connection
