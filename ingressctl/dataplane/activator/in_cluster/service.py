"""Run the in-cluster activator: its ext_proc server, its HTTP endpoints and its drain."""

from __future__ import annotations

import asyncio
import contextlib
import logging
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import dataclass
from pathlib import Path

from aiohttp import web

from ingressctl.core.serving.activator import sidecar, stats_stream
from ingressctl.core.serving.activator.state import RevisionSource
from ingressctl.dataplane.activator.grpc_server import GrpcServer
from ingressctl.dataplane.activator.in_cluster import drain
from ingressctl.dataplane.activator.in_cluster.probe_client import ProbeClient
from ingressctl.dataplane.activator.in_cluster.request_handler import QueueSettings, RequestHandler

Listen = Callable[[web.AppRunner, int], Awaitable[None]]

_SHUTDOWN_SECONDS = 0.2

_log = logging.getLogger(__name__)


class SocketError(Exception):
    """The socket for Envoy cannot be created. The message is user-facing."""


@dataclass(frozen=True, slots=True)
class ServiceSettings:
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
        self._admin = settings.directory / sidecar.ADMIN_SOCKET
        self._probes = ProbeClient()
        self._handler = RequestHandler(source, self._probes.probe, settings.queue)
        self._drained = asyncio.Event()

    @contextlib.asynccontextmanager
    async def serve(self, listen: Listen) -> AsyncIterator[None]:
        """Serve while the block runs. `listen` binds an application to a port."""
        async with contextlib.AsyncExitStack() as stack:
            stack.push_async_callback(self._probes.close)
            for port, routes in self._list_routes():
                if port:
                    runner = _create_runner(routes)
                    stack.push_async_callback(runner.cleanup)
                    await listen(runner, port)
            stack.callback(asyncio.create_task(self._handler.reporter.run()).cancel)
            await drain.undo(self._admin)
            processor = await self._start_processor()
            stack.push_async_callback(processor.stop)
            yield

    async def drain(self) -> None:
        """Fail the readiness probe, and serve until gateways have stopped sending requests."""
        _log.info("draining")
        self._handler.is_draining = True
        await drain.drain(self._admin, self._handler.is_idle_for, self._settings.drain_seconds)
        self._drained.set()
        _log.info("drained")

    async def _start_processor(self) -> GrpcServer:
        path = self._settings.directory / sidecar.PROCESSOR_SOCKET
        processor = GrpcServer(self._handler.handle)
        try:
            await processor.start(path)
        except OSError as error:
            raise SocketError(f"cannot listen on {path}: {error.strerror or error}") from None
        return processor

    def _list_routes(self) -> list[tuple[int, list[web.RouteDef]]]:
        settings, stats = self._settings, self._handler.reporter.handle_stats
        health = [web.get("/healthz", _report_alive), web.get("/wait-for-drain", self._wait)]
        return [
            (settings.health_port, health),
            (settings.metrics_port, [web.get("/metrics", self._render_metrics)]),
            (settings.stats_port, [web.get(stats_stream.PATH, stats, allow_head=False)]),
        ]

    async def _wait(self, request: web.Request) -> web.Response:
        """Serve Envoy's preStop hook. It cannot start a drain, so anyone may call it."""
        await self._drained.wait()
        return web.Response(text="drained\n")

    async def _render_metrics(self, request: web.Request) -> web.Response:
        body = self._handler.metrics.render()
        return web.Response(body=body, headers={"Content-Type": "text/plain; version=0.0.4"})


def _create_runner(routes: list[web.RouteDef]) -> web.AppRunner:
    app = web.Application()
    app.add_routes(routes)
    return web.AppRunner(
        app, access_log=None, handler_cancellation=True, shutdown_timeout=_SHUTDOWN_SECONDS
    )


async def _report_alive(request: web.Request) -> web.Response:
    return web.Response(text="ok\n")
