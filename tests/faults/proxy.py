"""A reverse proxy that injects faults into API requests."""

import asyncio
import contextlib
import ssl
from types import TracebackType

import aiohttp
from aiohttp import web

from tests.apiserver.statuses import build_status
from tests.faults.fault_schedule import Fault, FaultSchedule

_CODES: dict[Fault, tuple[int, str]] = {
    "conflict": (409, "the object has been modified; please apply your changes to it"),
    "expired": (410, "too old resource version"),
    "busy": (429, "too many requests, please try again later"),
    "broken": (500, "etcdserver: leader changed"),
}
_HOP = frozenset({"connection", "transfer-encoding", "content-length", "host", "content-encoding"})


class DisconnectError(Exception):
    """Aborts the client connection immediately."""


class FaultProxy:
    """An async context manager that proxies `upstream`. `trust` verifies its TLS."""

    def __init__(
        self, upstream: str, faults: FaultSchedule, *, trust: ssl.SSLContext | None = None
    ):
        self._upstream = upstream.rstrip("/")
        self._trust = trust
        self.faults = faults
        self.requests = 0
        self.url = ""

    async def __aenter__(self) -> FaultProxy:
        connector = aiohttp.TCPConnector(limit=0, ssl=self._trust or True)
        self._session = aiohttp.ClientSession(
            connector=connector, timeout=aiohttp.ClientTimeout(total=None), auto_decompress=False
        )
        app = web.Application(client_max_size=1 << 26)
        app.router.add_route("*", "/{path:.*}", self._handle)
        self._runner = web.AppRunner(
            app, access_log=None, shutdown_timeout=0.1, handler_cancellation=True
        )
        await self._runner.setup()
        await web.TCPSite(self._runner, "127.0.0.1", 0).start()
        self.url = f"http://127.0.0.1:{self._runner.addresses[0][1]}"
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        fault: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        for connection in self._runner.server.connections if self._runner.server else ():
            if connection.transport is not None:
                connection.transport.abort()  # a stalled client would keep it open
        await self._runner.cleanup()
        await self._session.close()
        await asyncio.sleep(0.25)  # transports close their sockets in later loop iterations

    async def _handle(self, request: web.Request) -> web.StreamResponse:
        self.requests += 1
        is_watch = request.query.get("watch") == "true"
        is_list = "limit" in request.query
        fault = self.faults.choose(request.method, is_watch=is_watch, is_list=is_list)
        try:
            return await self._forward(request, fault, is_watch=is_watch)
        except DisconnectError, aiohttp.ClientError, ConnectionError:
            if request.transport is not None:
                request.transport.abort()
            return web.Response(status=502)

    async def _forward(
        self, request: web.Request, fault: Fault | None, *, is_watch: bool
    ) -> web.StreamResponse:
        if fault in _CODES:
            return self._build_error_response(fault)
        if fault == "refused":
            raise DisconnectError
        if fault == "slow":
            await self._pause()
        body = await request.read()
        headers = {key: value for key, value in request.headers.items() if key.lower() not in _HOP}
        async with self._session.request(
            request.method, f"{self._upstream}{request.raw_path}", headers=headers, data=body
        ) as upstream_response:
            if is_watch and upstream_response.status == 200:
                return await self._relay_watch(request, upstream_response, fault)
            return await self._relay_response(request, upstream_response, fault)

    def _build_error_response(self, fault: Fault) -> web.Response:
        code, text = _CODES[fault]
        headers = {"Retry-After": str(self.faults.timing.retry_after)} if code == 429 else None
        return web.json_response(build_status(code, text), status=code, headers=headers)

    async def _relay_response(
        self, request: web.Request, upstream_response: aiohttp.ClientResponse, fault: Fault | None
    ) -> web.StreamResponse:
        data = await upstream_response.read()
        if fault == "lost":
            raise DisconnectError
        if fault == "late":
            await self._pause()
        response = web.StreamResponse(
            status=upstream_response.status, headers=_filter_headers(upstream_response)
        )
        response.content_length = len(data)
        await response.prepare(request)
        if fault == "half":
            await response.write(data[: len(data) // 2])
            raise DisconnectError
        await response.write(data)
        await response.write_eof()
        return response

    async def _relay_watch(
        self, request: web.Request, upstream_response: aiohttp.ClientResponse, fault: Fault | None
    ) -> web.StreamResponse:
        response = web.StreamResponse(
            status=upstream_response.status, headers=_filter_headers(upstream_response)
        )
        response.enable_chunked_encoding()
        await response.prepare(request)
        lifetime = (
            self.faults.seconds(self.faults.timing.life) if fault in ("cut", "stall") else None
        )
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(lifetime):
                async for chunk in upstream_response.content.iter_any():
                    await response.write(chunk)
        if fault == "cut":
            await response.write(b'{"type":"MODIFIED","object":{"kind":')
            raise DisconnectError
        if fault == "stall":
            await asyncio.sleep(3600)  # until the client disconnects
        await response.write_eof()
        return response

    async def _pause(self) -> None:
        await asyncio.sleep(self.faults.seconds(self.faults.timing.delay))


def _filter_headers(upstream_response: aiohttp.ClientResponse) -> dict[str, str]:
    return {
        key: value for key, value in upstream_response.headers.items() if key.lower() not in _HOP
    }
