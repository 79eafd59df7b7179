"""A router worker process: serving, graph reloading and graceful shutdown."""

import asyncio
import contextlib
import logging
import os
import signal
import socket
from collections.abc import Callable
from pathlib import Path
from typing import Protocol

from ingressctl.api.kserve.inferencegraphs import Spec
from ingressctl.api.records import Record
from ingressctl.core.compat.differences import Compat
from ingressctl.dataplane.http.client.http_client import HttpClient
from ingressctl.dataplane.http.interfaces import (
    MetricsRegistry,
    RequestHandler,
    Upstream,
)
from ingressctl.dataplane.http.server import settings
from ingressctl.dataplane.http.server.access_log import AccessLog
from ingressctl.dataplane.http.server.http_server import HttpServer
from ingressctl.dataplane.http.server.request_queue import (
    MAX_CONCURRENCY,
    MIN_CONCURRENCY,
    RequestQueue,
)
from ingressctl.dataplane.router import graph_settings
from ingressctl.dataplane.router.runtime import graph_loader, metrics_endpoint
from ingressctl.dataplane.router.runtime.counters import (
    MetricsSnapshot,
    RouterMetrics,
    sum_snapshots,
)
from ingressctl.dataplane.router.runtime.graph_loader import GraphFile, InvalidGraphError
from ingressctl.dataplane.router.runtime.shared_memory import SharedState

LOG = logging.getLogger("ingressctl.router")

POLL_SECONDS = 1.0
"""Interval between checks of the graph file."""

PUBLISH_SECONDS = 0.5
"""Interval between writes of the metrics to shared memory."""


class EngineFactory(Protocol):
    """Builds the request handler for a graph."""

    def __call__(
        self, spec: Spec, *, upstream: Upstream, observe: MetricsRegistry
    ) -> RequestHandler:
        """Compile the spec."""
        ...


class RouterOptions(Record):
    """The router's configuration. `spec` is the initial graph and `file` is watched.

    `unknown` lists the unknown fields that were already logged, and `propagate` holds the
    PROPAGATE_HEADERS patterns.
    """

    spec: Spec
    build: EngineFactory
    compat: Compat
    unknown: tuple[str, ...] = ()
    propagate: tuple[str, ...] = ()
    file: Path | None = None
    max_request_bytes: int | None = None
    max_in_flight: int = 0
    queue: int = 4096
    drain_seconds: float = 20.0
    access_log: bool = False


class Sockets(Record):
    """The listening sockets of a worker."""

    requests: socket.socket
    metrics: socket.socket | None = None

    def close(self) -> None:
        """Close this process's copies of the sockets."""
        self.requests.close()
        if self.metrics is not None:
            self.metrics.close()


class WorkerProcess:
    """Serves requests until it is signalled. `number` is its slot in shared memory."""

    def __init__(
        self,
        config: RouterOptions,
        sockets: Sockets,
        *,
        shared: SharedState | None = None,
        number: int = 0,
    ) -> None:
        self._config = config
        self._sockets = sockets
        self._shared = shared
        self._number = number
        self._spec, self._unknown = config.spec, config.unknown
        self._metrics = RouterMetrics()
        self._file = GraphFile(config.file) if config.file else None
        self._file_missing = False
        self._signals: asyncio.Queue[int] = asyncio.Queue()

    async def run(self) -> None:
        """Serve until SIGTERM or SIGINT, then finish the running requests."""
        if self._shared is not None:
            self._metrics.resume(self._shared.read(self._number))
        self._install_signal_handlers()
        self._client = HttpClient()
        self._server = server = self._make_server()
        metrics = HttpServer(
            metrics_endpoint.MetricsHandler(self._collect_metrics), metrics_endpoint.SETTINGS
        )
        if self._file is not None:
            await self._reload(self._file)  # it may have changed since the start
        tasks = [
            asyncio.create_task(task) for task in (self._watch_file(), self._publish_metrics())
        ]
        await server.listen(self._sockets.requests)
        if self._sockets.metrics is not None:
            await metrics.listen(self._sockets.metrics)
        LOG.info("router started", extra={"keys": {"nodes": len(self._spec.nodes)}})
        await self._wait_and_shut_down(server)
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
        metrics.close()
        self._client.close()
        if isinstance(server.observer, AccessLog):
            server.observer.flush()
        LOG.info("router stopped")

    # Graph loading.

    def _make_server(self) -> HttpServer:
        config = self._config
        engine = config.build(config.spec, upstream=self._client, observe=self._metrics)
        return HttpServer(
            engine,
            self._build_settings(config.spec),
            admission=_build_request_queue(config),
            observer=AccessLog(self._metrics) if config.access_log else self._metrics,
        )

    def _build_settings(self, spec: Spec) -> settings.ServerSettings:
        config = self._config
        return graph_settings.from_graph(
            spec, config.compat, max_request_bytes=config.max_request_bytes
        )

    async def _watch_file(self) -> None:
        """Reload the graph whenever its file changes."""
        while self._file is not None:
            await asyncio.sleep(POLL_SECONDS)
            if self._has_changed(self._file):
                await self._reload(self._file)

    def _has_changed(self, file: GraphFile) -> bool:
        """Check the file. If it is missing, log that once and keep serving the last graph."""
        try:
            changed = file.has_changed()
        except OSError as error:
            if not self._file_missing and self._number == 0:
                keys = {"file": file.name, "error": error.strerror}
                LOG.warning(
                    "graph file is missing; keeping the current graph", extra={"keys": keys}
                )
            self._file_missing = True
            return False
        if self._file_missing and self._number == 0:
            LOG.info("graph file is available again", extra={"keys": {"file": file.name}})
        self._file_missing = False
        return changed

    async def _reload(self, file: GraphFile) -> None:
        """Reload the graph, parsing in a thread because a large file can take seconds.

        Every error is caught, so that the watch continues and picks up a corrected file.
        """
        try:
            text, graph = await asyncio.to_thread(self._read, file)
            spec = graph.spec
            self._warn_unknown_fields(graph.unknown)
            if spec == self._spec:
                return
            engine = self._config.build(spec, upstream=self._client, observe=self._metrics)
            new_settings = self._build_settings(spec)
        except Exception as error:
            self._metrics.reloads["refused"] += 1
            LOG.error(  # noqa: TRY400 - invalid input needs no traceback
                "new graph is invalid; keeping the current graph",
                extra={"keys": _describe_error(error)},
            )
            return
        self._spec = spec
        self._server.replace(engine, new_settings)
        if self._shared is not None:
            self._shared.save_graph(self._number, text)
        self._metrics.reloads["taken"] += 1
        LOG.info("graph reloaded", extra={"keys": {"nodes": len(spec.nodes)}})

    def _read(self, file: GraphFile) -> tuple[bytes, graph_loader.LoadedGraph]:
        text = file.read()
        return text, graph_loader.parse(text, self._config.compat, name=file.name)

    def _warn_unknown_fields(self, unknown: tuple[str, ...]) -> None:
        """Log unknown fields when they change, from the first worker only."""
        if unknown != self._unknown and self._number == 0:
            graph_loader.warn_unknown_fields(unknown)
        self._unknown = unknown

    # Metrics.

    def _collect_metrics(self) -> MetricsSnapshot:
        """Return the sum over all workers, using this worker's live values."""
        self._metrics.waiting = self._server.admission.waiting
        if self._shared is None:
            return self._metrics.snapshot()
        self._shared.write(self._number, self._metrics.snapshot())
        return sum_snapshots(self._shared.read_all())

    async def _publish_metrics(self) -> None:
        """Write metrics to shared memory periodically, so that any worker can serve them."""
        parent_pid = os.getppid()
        while self._shared is not None:
            await asyncio.sleep(PUBLISH_SECONDS)
            if os.getppid() != parent_pid:  # the supervisor died and cannot forward signals
                self._signals.put_nowait(signal.SIGTERM)
                parent_pid = os.getppid()
            self._metrics.waiting = self._server.admission.waiting
            self._shared.write(self._number, self._metrics.snapshot())

    # Shutdown.

    def _install_signal_handlers(self) -> None:
        loop = asyncio.get_running_loop()
        for number in _SIGNALS:
            loop.add_signal_handler(number, self._signals.put_nowait, number)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, _SIGNALS)

    async def _wait_and_shut_down(self, server: HttpServer) -> None:
        """Wait for a signal, keep serving while unready, then finish the running requests.

        SIGINT comes from a terminal and skips the unready period. A second signal ends that period
        early, and a third aborts the running requests.
        """
        number = await self._signals.get()
        server.begin_shutdown()
        seconds = self._config.drain_seconds if number == signal.SIGTERM else 0.0
        next_signal_effect = "ends the drain at once" if seconds else "aborts running requests"
        keys = {"drain_seconds": seconds, "another_signal": next_signal_effect}
        LOG.info("router is shutting down", extra={"keys": keys})
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await self._signals.get()
        draining = asyncio.create_task(server.drain())
        next_signal = asyncio.create_task(self._signals.get())
        await asyncio.wait((draining, next_signal), return_when=asyncio.FIRST_COMPLETED)
        next_signal.cancel()
        if not draining.done():
            server.close()
            await draining


_SIGNALS = (signal.SIGTERM, signal.SIGINT)


def _build_request_queue(config: RouterOptions) -> RequestQueue:
    if config.max_in_flight:
        return RequestQueue(limit=config.max_in_flight, queue=config.queue)
    return RequestQueue(limit=MIN_CONCURRENCY, max_limit=MAX_CONCURRENCY, queue=config.queue)


def _describe_error(error: Exception) -> dict[str, object]:
    if isinstance(error, InvalidGraphError):
        return {"faults": [text for text, _ in error.problems]}
    return {"faults": [f"{type(error).__name__}: {error}"]}


def run(process: Callable[[], WorkerProcess]) -> None:
    """Run a worker on uvloop if it is available, and otherwise on asyncio's event loop."""

    async def main() -> None:
        await process().run()

    try:
        import uvloop  # noqa: PLC0415 - not on every system
    except ImportError:
        asyncio.run(main())
    else:
        uvloop.run(main())
