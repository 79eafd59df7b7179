"""The pooled HTTP client.

This is the router's hot path. A call on an idle connection costs one write, one future and one
parse.
"""

import asyncio
import ssl
from typing import TYPE_CHECKING

from ingressctl.dataplane.http import wire
from ingressctl.dataplane.http.client import sidecar
from ingressctl.dataplane.http.client.dns_cache import Resolver
from ingressctl.dataplane.http.client.pool import ConnectionPool, Origin
from ingressctl.dataplane.http.client.response_parser import ResponseHead
from ingressctl.dataplane.http.deadlines import DeadlineTracker
from ingressctl.dataplane.http.head_cache import HeadCache
from ingressctl.dataplane.http.interfaces import Headers, Response, Target, UpstreamError

if TYPE_CHECKING:
    from ingressctl.dataplane.http.client.http2_pool import Http2Pool

MAX_RESPONSE_BYTES = 256 * 1024 * 1024
"""Size limit for a buffered response."""

MIN_POOLS = 1024
"""The number of origins above which unused pools are dropped, because pod addresses change."""


class HttpClient:
    """The Upstream implementation. It must be created on the running event loop."""

    def __init__(
        self,
        *,
        answer_bytes: int = MAX_RESPONSE_BYTES,
        mesh_port: int = sidecar.ADMIN_PORT,
        idle_seconds: float | None = None,
    ) -> None:
        self._loop = asyncio.get_running_loop()
        self._deadlines = DeadlineTracker(self._loop)
        self._resolver = Resolver()
        self._mesh = sidecar.SidecarDetector(mesh_port)
        self._limit, self._idle_seconds = answer_bytes, idle_seconds
        self._heads = HeadCache[ResponseHead]()
        self._max_pools = MIN_POOLS
        self._pools: dict[tuple[str, int, bool], ConnectionPool] = {}
        self._http2_pools: dict[tuple[str, int], Http2Pool] = {}
        self._context: ssl.SSLContext | None = None

    async def call(
        self,
        target: Target,
        headers: Headers,
        body: bytes,
        *,
        deadline: float | None,
        stream: bool,
        method: bytes = b"POST",
    ) -> Response:
        """Send a request. See `Upstream.call`."""
        if target.tls and await self._mesh.is_present():
            target = sidecar.to_plaintext(target)
        pool = self._pools.get((target.host, target.port, target.tls)) or self._create_pool(target)
        if target.h2c:
            return await self._get_http2_pool(pool, target).call(
                target, headers, body, deadline=deadline, stream=stream, method=method
            )
        fields = wire.encode_headers(headers)
        if fields.count(b"\n") != len(headers):
            raise UpstreamError("unusable", "a header contains a line break", sent=False)
        head = b"%b %b HTTP/1.1\r\nHost: %b\r\n%bContent-Length: %d\r\n\r\n" % (
            method,
            target.path,
            target.authority,
            fields,
            len(body),
        )
        connection = pool.idle.pop() if pool.idle else await pool.connect(deadline)
        while True:
            response = connection.send(head, body, deadline=deadline, stream=stream)
            try:
                return await response
            except asyncio.CancelledError:
                connection.cancel(response)
                raise
            except UpstreamError:
                # A new connection is never safe to retry, so there is one retry at most.
                if not connection.safe_to_retry:
                    raise
            finally:
                del response  # avoid a reference cycle between the exception and this frame
            connection = await pool.connect(deadline)

    def close(self) -> None:
        """Close the pools and cancel background tasks."""
        self._mesh.close()
        self._resolver.close()
        for pool in self._pools.values():
            pool.close()
        for http2_pool in self._http2_pools.values():
            http2_pool.close()
        self._deadlines.close()

    def _get_http2_pool(self, pool: ConnectionPool, target: Target) -> Http2Pool:
        key = (target.host, target.port)
        http2_pool = self._http2_pools.get(key)
        if http2_pool is None:
            from ingressctl.dataplane.http.client.http2_pool import Http2Pool  # noqa: PLC0415

            http2_pool = self._http2_pools[key] = Http2Pool(pool)
        return http2_pool

    @property
    def open(self) -> int:
        """The number of open connections."""
        return len(self._deadlines)

    def _create_pool(self, target: Target) -> ConnectionPool:
        if target.tls and self._context is None:
            self._context = ssl.create_default_context()
        origin = Origin(target.host, target.port, self._context if target.tls else None)
        if len(self._pools) >= self._max_pools:
            self._pools = {key: pool for key, pool in self._pools.items() if pool.idle}
            self._max_pools = max(MIN_POOLS, 2 * len(self._pools))
        pool = ConnectionPool(
            origin,
            self._resolver,
            self._deadlines,
            self._limit,
            heads=self._heads,
            idle_seconds=self._idle_seconds,
        )
        self._pools[target.host, target.port, target.tls] = pool
        return pool
