"""Run the in-cluster activator: its servers for Envoy, its HTTP endpoints and its drain."""

import asyncio
import contextlib
import logging
from collections.abc import AsyncIterator, Awaitable, Callable
from pathlib import Path

from aiohttp import web

from ingressctl.api.records import Record
from ingressctl.dataplane.activator.grpc_server import GrpcServer, Handler
from ingressctl.dataplane.activator.in_cluster import drain, probe_client
from ingressctl.dataplane.activator.in_cluster.envoy_admin import EnvoyAdmin
from ingressctl.dataplane.activator.in_cluster.request_handler import RequestHandler
from ingressctl.dataplane.activator.in_cluster.revision_table import QueueSettings, RevisionTable
from ingressctl.dataplane.activator.in_cluster.warm.path import WarmPath
from ingressctl.extensions.serving.activator import header_protocol, sidecar, stats_stream
from ingressctl.extensions.serving.activator.state import RevisionSource

Listen = Callable[[web.AppRunner, int], Awaitable[None]]

_SHUTDOWN_SECONDS = 0.2

_log = logging.getLogger(__name__)


class SocketError(Exception):
    """The socket for Envoy cannot be created. The message is user-facing."""


class ServiceSettings(Record):
    """The settings of an activator. A port of 0 is not opened."""

    directory: Path
    queue: QueueSettings
    drain_seconds: float
    health_port: int
    metrics_port: int
    stats_port: int


class ActivatorService:
    """Serves the revisions of a source."""

    def __init__(self, source: RevisionSource, settings: ServiceSettings) -> None:
        self._settings = settings
        self._admin = EnvoyAdmin(settings.directory / sidecar.ADMIN_SOCKET)
        self._table = RevisionTable(source, probe_client.probe, settings.queue)
        self._warm = WarmPath(self._table, self._admin)
        self._handler = RequestHandler(self._table, self._warm.routes.record_request)
        self._drained = asyncio.Event()

    @contextlib.asynccontextmanager
    async def serve(self, listen: Listen) -> AsyncIterator[None]:
        """Serve while the block runs. `listen` binds an application to a port."""
        async with contextlib.AsyncExitStack() as stack:
            stack.push_async_callback(self._admin.close)
            for port, routes in self._list_routes():
                if port:
                    runner = _create_runner(routes)
                    stack.push_async_callback(runner.cleanup)
                    await listen(runner, port)
            stack.callback(self._warm.stop)
            reports = asyncio.create_task(self._table.reporter.run(self._warm.end_period))
            stack.callback(reports.cancel)
            await drain.undo(self._admin)
            for name, handle in (
                (sidecar.PROCESSOR_SOCKET, self._handler.handle),
                (sidecar.XDS_SOCKET, self._warm.xds.handle),
            ):
                server = await _start_server(self._settings.directory / name, handle)
                stack.push_async_callback(server.stop)
            yield

    async def drain(self) -> None:
        """Fail the readiness probe, and serve until gateways have stopped sending requests."""
        _log.info("draining")
        self._handler.is_draining = True
        await drain.drain(self._admin, self._is_idle_for, self._settings.drain_seconds)
        self._drained.set()
        _log.info("drained")

    async def _is_idle_for(self, seconds: float) -> bool:
        return await self._warm.is_idle_for(seconds) and self._handler.is_idle_for(seconds)

    def _list_routes(self) -> list[tuple[int, list[web.RouteDef]]]:
        settings, stats = self._settings, self._table.reporter.handle_stats
        health = [web.get("/healthz", _report_alive), web.get("/wait-for-drain", self._wait)]
        plain = [
            web.get(stats_stream.PATH, stats, allow_head=False),
            web.get("/healthz", _identify),
        ]
        return [
            (settings.health_port, health),
            (settings.metrics_port, [web.get("/metrics", self._render_metrics)]),
            (settings.stats_port, plain),
        ]

    async def _wait(self, request: web.Request) -> web.Response:
        """Serve Envoy's preStop hook. It cannot start a drain, so anyone may call it."""
        await self._drained.wait()
        return web.Response(text="drained\n")

    async def _render_metrics(self, request: web.Request) -> web.Response:
        body = self._table.metrics.render()
        return web.Response(body=body, headers={"Content-Type": "text/plain; version=0.0.4"})


async def _start_server(path: Path, handle: Handler) -> GrpcServer:
    server = GrpcServer(handle)
    try:
        await server.start(path)
    except OSError as error:
        raise SocketError(f"cannot listen on {path}: {error.strerror or error}") from None
    return server


def _create_runner(routes: list[web.RouteDef]) -> web.AppRunner:
    app = web.Application()
    app.add_routes(routes)
    return web.AppRunner(
        app, access_log=None, handler_cancellation=True, shutdown_timeout=_SHUTDOWN_SECONDS
    )


async def _identify(request: web.Request) -> web.Response:
    """Answer the autoscaler's probe, which a sidecar may refuse at the serving ports."""
    return web.Response(text=header_protocol.NAME)


async def _report_alive(request: web.Request) -> web.Response:
    return web.Response(text="ok\n")
