"""The HTTP/1.1 connection pool, and connection setup with address failover."""

import asyncio
import contextlib
import os
import socket
import ssl
from collections.abc import Awaitable, Callable

from ingressctl.api.records import Record
from ingressctl.dataplane.http.client.dns_cache import Resolver
from ingressctl.dataplane.http.client.http1_connection import Http1Connection
from ingressctl.dataplane.http.client.response_parser import ResponseHead
from ingressctl.dataplane.http.deadlines import DeadlineTracker
from ingressctl.dataplane.http.head_cache import HeadCache
from ingressctl.dataplane.http.interfaces import UpstreamError

IDLE_SECONDS = 4.0
"""Idle timeout, set below the 5 s keep-alive timeout of many model servers."""

CONNECT_TIMEOUT_SECONDS = 10.0
"""Total time allowed for connecting, across all addresses."""

ATTEMPT_TIMEOUT_SECONDS = 2.0
"""Time allowed for one address when there are more to try."""


class Origin(Record):
    """The host, port and TLS context of a backend. `tls` is None for plain text."""

    host: str
    port: int
    tls: ssl.SSLContext | None


class ConnectionPool:
    """The idle connections to one origin. The most recently used one is reused first."""

    def __init__(
        self,
        origin: Origin,
        resolver: Resolver,
        deadlines: DeadlineTracker,
        limit: int,
        *,
        heads: HeadCache[ResponseHead] | None = None,
        idle_seconds: float | None = None,
    ) -> None:
        self.loop = asyncio.get_running_loop()
        self.deadlines = deadlines
        self.limit = limit
        self.idle: list[Http1Connection] = []
        self.heads = heads or HeadCache[ResponseHead]()
        self._idle_seconds = idle_seconds or IDLE_SECONDS
        self._origin = origin
        self._resolver = resolver
        self._rotation = 0

    async def connect(self, deadline: float | None) -> Http1Connection:
        """Open a new connection. Raises UpstreamError."""
        origin = self._origin

        async def attempt(address: str, port: int) -> Http1Connection:
            connection = Http1Connection(self)
            try:
                await self.loop.create_connection(
                    lambda: connection,
                    address,
                    port,
                    ssl=origin.tls,
                    server_hostname=origin.host if origin.tls else None,
                )
            except asyncio.CancelledError:
                connection.abandon()
                raise
            return connection

        return await self.dial(attempt, deadline)

    async def dial[T](
        self, attempt: Callable[[str, int], Awaitable[T]], deadline: float | None
    ) -> T:
        """Run `attempt` on each address until one succeeds. Raises UpstreamError."""
        now = self.loop.time()
        connect_deadline = now + CONNECT_TIMEOUT_SECONDS
        if deadline is not None and deadline <= now:
            raise UpstreamError("late", "timed out before the step was called", sent=False)
        try:
            async with asyncio.timeout_at(
                connect_deadline if deadline is None else min(connect_deadline, deadline)
            ) as limit:
                return await self._try_addresses(attempt)
        except TimeoutError:
            if deadline is not None and deadline <= connect_deadline and limit.expired():
                raise UpstreamError("late", "the step timed out", sent=False) from None
            raise UpstreamError("unreachable", "connection timed out", sent=False) from None
        except ssl.SSLError as error:
            text = f"TLS handshake with the step failed: {_describe_tls_error(error)}"
            raise UpstreamError("unreachable", text, sent=False) from None
        except socket.gaierror:
            # the host from the graph spec
            text = f"the name {self._origin.host} does not resolve"
            raise UpstreamError("unreachable", text, sent=False) from None
        except OSError as error:
            text = f"the step cannot be reached: {_describe_os_error(error)}"
            raise UpstreamError("unreachable", text, sent=False, errno=error.errno) from None

    async def _try_addresses[T](self, attempt: Callable[[str, int], Awaitable[T]]) -> T:
        addresses = await self._resolver.resolve(self._origin.host)
        self._rotation += 1
        start = self._rotation % len(addresses)
        *others, last = addresses[start:] + addresses[:start]
        for address in others:
            with contextlib.suppress(OSError):  # includes TimeoutError
                async with asyncio.timeout(ATTEMPT_TIMEOUT_SECONDS):
                    return await attempt(address, self._origin.port)
        return await attempt(last, self._origin.port)

    def release(self, connection: Http1Connection) -> None:
        """Return a connection to the pool."""
        connection.deadline = self.loop.time() + self._idle_seconds
        self.idle.append(connection)

    def forget(self, connection: Http1Connection) -> None:
        """Remove a connection that can no longer be used."""
        if connection in self.idle:
            self.idle.remove(connection)

    def close(self) -> None:
        """Close all idle connections."""
        for connection in tuple(self.idle):
            connection.abort()


def _describe_tls_error(error: ssl.SSLError) -> str:
    verify = getattr(error, "verify_message", "")
    return str(verify or error.reason or "unknown error").replace("_", " ").lower()


def _describe_os_error(error: OSError) -> str:
    """Return the system's error message without the address that Python adds."""
    return os.strerror(error.errno).lower() if error.errno else "unknown error"
