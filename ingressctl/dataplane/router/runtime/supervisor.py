"""A supervisor for worker processes that share a port through SO_REUSEPORT.

Each worker's socket is created before forking, so a restarted worker inherits the pending
connections. The supervisor has no event loop: it only forwards signals and restarts workers.
"""

import contextlib
import logging
import os
import signal
import socket
import sys
import time
from dataclasses import dataclass

from ingressctl.api.records import replace
from ingressctl.dataplane.router.runtime import graph_loader
from ingressctl.dataplane.router.runtime.shared_memory import SharedState
from ingressctl.dataplane.router.runtime.worker_process import (
    RouterOptions,
    Sockets,
    WorkerProcess,
    run,
)

LOG = logging.getLogger("ingressctl.router")

MIN_BACKOFF_SECONDS, MAX_BACKOFF_SECONDS = 0.1, 10.0
"""Bounds of the restart delay, which doubles after each crash."""

BACKOFF_RESET_SECONDS = 30.0
"""Uptime after which a worker's restart delay is reset."""


class ListenError(Exception):
    """The router cannot listen on a port."""


def serve(
    config: RouterOptions, *, address: str, port: int, metrics_port: int, workers: int
) -> int:
    """Serve until signalled and return the exit code. Raises ListenError."""
    sockets = [_open_sockets(address, port, metrics_port, shared=workers > 1)]
    port = sockets[0].requests.getsockname()[1]  # with port 0, all workers use the assigned port
    sockets += [_open_sockets(address, port, metrics_port, shared=True) for _ in range(workers - 1)]
    if workers == 1:
        run(lambda: WorkerProcess(config, sockets[0]))
        return 0
    return _Supervisor(config, sockets).run()


def _open_sockets(address: str, port: int, metrics_port: int, *, shared: bool) -> Sockets:
    metrics = _listen(address, metrics_port, shared=shared) if metrics_port else None
    return Sockets(_listen(address, port, shared=shared), metrics)


def _listen(address: str, port: int, *, shared: bool) -> socket.socket:
    """Listen on an IP address, or on all of them if it is empty. Raises ListenError."""
    if not address and socket.has_dualstack_ipv6():
        with contextlib.suppress(OSError):  # IPv6 may be supported but disabled
            return _create_socket("", port, socket.AF_INET6, shared=shared)
    try:
        return _create_socket(
            address, port, socket.AF_INET6 if ":" in address else socket.AF_INET, shared=shared
        )
    except OSError as error:
        raise ListenError(f"cannot listen on port {port}: {error.strerror}") from None


def _create_socket(
    address: str, port: int, family: socket.AddressFamily, *, shared: bool
) -> socket.socket:
    return socket.create_server(
        (address, port),
        family=family,
        backlog=4096,
        reuse_port=shared,
        dualstack_ipv6=family == socket.AF_INET6,
    )


@dataclass(slots=True)
class _Worker:
    """The state of one worker slot. `pid` is 0 while no process is running."""

    pid: int = 0
    started_at: float = 0.0
    backoff: float = MIN_BACKOFF_SECONDS
    restart_at: float = 0.0


class _Supervisor:
    """Starts the workers, restarts those that exit, and forwards signals."""

    def __init__(self, config: RouterOptions, sockets: list[Sockets]) -> None:
        self._config = config
        self._sockets = sockets
        self._shared = SharedState(len(sockets))
        self._workers = [_Worker() for _ in sockets]
        self._stopping = False
        self._code = 0

    def run(self) -> int:
        """Supervise until all workers have exited after a signal, and return the exit code."""
        signal.pthread_sigmask(signal.SIG_BLOCK, _SIGNALS)
        for number in range(len(self._workers)):
            self._fork(number)
        while any(worker.pid for worker in self._workers) or not self._stopping:
            received = signal.sigtimedwait(_SIGNALS, self._compute_wait_timeout())
            if received is not None and received.si_signo != signal.SIGCHLD:
                self._forward_signal(received.si_signo)
            self._reap_workers()
            self._restart_workers()
        return self._code

    def _compute_wait_timeout(self) -> float:
        """Return the seconds until the next restart is due."""
        restart_times = [worker.restart_at for worker in self._workers if not worker.pid]
        if self._stopping or not restart_times:
            return 5.0
        return max(0.0, min(restart_times) - time.monotonic())

    def _forward_signal(self, number: int) -> None:
        """Signal the workers and close the parent's sockets, so the port closes with theirs."""
        if not self._stopping:
            self._stopping = True
            for sockets in self._sockets:
                sockets.close()
        for worker in self._workers:
            if worker.pid:
                os.kill(worker.pid, number)

    def _reap_workers(self) -> None:
        for number, worker in enumerate(self._workers):
            if not worker.pid:
                continue
            pid, status = os.waitpid(worker.pid, os.WNOHANG)
            if pid:
                self._handle_exit(number, worker, os.waitstatus_to_exitcode(status))

    def _handle_exit(self, number: int, worker: _Worker, code: int) -> None:
        worker.pid = 0
        if self._stopping:
            self._code = self._code or (2 if code else 0)
            return
        now = time.monotonic()
        if now - worker.started_at > BACKOFF_RESET_SECONDS:
            worker.backoff = MIN_BACKOFF_SECONDS
        worker.restart_at = now + worker.backoff
        LOG.error(
            "worker process exited; restarting it",
            extra={"keys": {"process": number, "code": code, "in_seconds": worker.backoff}},
        )
        worker.backoff = min(MAX_BACKOFF_SECONDS, worker.backoff * 2)

    def _restart_workers(self) -> None:
        now = time.monotonic()
        for number, worker in enumerate(self._workers):
            if not self._stopping and not worker.pid and worker.restart_at <= now:
                self._fork(number)

    def _fork(self, number: int) -> None:
        pid = os.fork()
        if pid:
            worker = self._workers[number]
            worker.pid, worker.started_at = pid, time.monotonic()
            return
        code = 2
        try:
            self._run_worker(number)
            code = 0
        except Exception as error:
            LOG.exception("worker process failed", extra={"keys": {"error": f"{error!r}"}})
        finally:
            sys.stdout.flush()
            os._exit(code)

    def _run_worker(self, number: int) -> None:
        """Run a worker in its own process group, so only the parent gets terminal signals."""
        os.setpgrp()
        for other, sockets in enumerate(self._sockets):
            if other != number:
                sockets.close()
        config = _apply_latest_graph(self._config, self._shared.load_latest_graph())
        run(
            lambda: WorkerProcess(config, self._sockets[number], shared=self._shared, number=number)
        )


def _apply_latest_graph(config: RouterOptions, text: bytes) -> RouterOptions:
    """Return the options with the most recently reloaded graph, if there is one.

    The file may now be invalid or missing, and a restarted worker must not revert to the graph from
    startup.
    """
    if not text:
        return config
    graph = graph_loader.parse(text, config.compat, name=str(config.file))
    return replace(config, spec=graph.spec, unknown=graph.unknown)


_SIGNALS = frozenset((signal.SIGTERM, signal.SIGINT, signal.SIGCHLD))
