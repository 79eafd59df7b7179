"""Run the controller inside the test process and wait for it to become idle.

Each case has its own settings, and starting an interpreter for each would dominate the run time.
This still runs all of `manager.run`, but cancels it instead of sending a signal.
"""

import asyncio
import contextlib
import gc
import logging
import time
from collections.abc import AsyncIterator, Iterator, Mapping
from datetime import datetime
from pathlib import Path
from typing import Any
from unittest import mock

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.controller import manager
from ingressctl.cluster.controller.manager_config import ManagerConfig
from ingressctl.cluster.controller.reconcile_loop import Controller, ControllerOptions
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Kind, Reader
from ingressctl.core.source.interface import Reconcile
from ingressctl.reconcile import registry

PROVIDERS = ("gateway_api", "ingress", "istio")
SECONDS = 30.0
PAUSE = 0.01


class NotIdleError(AssertionError):
    """The controller did not become idle."""


class InProcessReplica:
    """A running controller. `errors` holds those of each object's latest reconcile."""

    def __init__(self, errors: Mapping[Ref, tuple[str, ...]], lines: list[str]) -> None:
        self.errors = errors
        self.lines = lines
        self.controller: Controller | None = None
        self.task: asyncio.Task[None]

    async def wait_until_idle(self) -> None:
        """Wait until the queue is empty. Raises NotIdleError or the controller's own error."""
        deadline = time.monotonic() + SECONDS
        while not self._is_idle():
            if self.task.done():
                self.task.result()
                raise NotIdleError("the controller exited")
            if time.monotonic() > deadline:
                raise NotIdleError("\n".join((f"not idle after {SECONDS:g} s:", *self.lines[-20:])))
            await asyncio.sleep(PAUSE)

    async def resync(self) -> None:
        """Reconcile every object again, as SIGHUP does, and wait until idle."""
        assert self.controller is not None
        self.controller.resync()
        await self.wait_until_idle()

    def _is_idle(self) -> bool:
        controller = self.controller
        return (
            controller is not None
            and controller.cache.running
            and controller.queue.idle
            and not controller.queue.timers
        )


@contextlib.asynccontextmanager
async def run_replica(
    kubeconfig: Path, settings: Settings, sources: Mapping[Kind, Reconcile]
) -> AsyncIterator[InProcessReplica]:
    """Run a controller for the duration of the block."""
    errors: dict[Ref, tuple[str, ...]] = {}
    with _capture_logs() as lines:
        instance = InProcessReplica(errors, lines)

        def build(*args: Any, **kwargs: Any) -> Controller:
            instance.controller = Controller(*args, **kwargs)
            return instance.controller

        config = ManagerConfig(
            settings=settings,
            providers={name: registry.load_providers()[name] for name in PROVIDERS},
            sources={kind: _record_errors(source, errors) for kind, source in sources.items()},
            options=ControllerOptions(settle=0.0),
            elect=False,
            health_port=0,
            metrics_port=0,
        )
        with mock.patch.object(manager, "Controller", build), _restore_gc():
            run = manager.run(config, KubeOptions(kubeconfig=str(kubeconfig)))
            instance.task = asyncio.create_task(run)
            try:
                yield instance
            finally:
                instance.task.cancel()
                with contextlib.suppress(asyncio.CancelledError):
                    await instance.task


def _record_errors(source: Reconcile, errors: dict[Ref, tuple[str, ...]]) -> Reconcile:
    """Wrap a reconciler to record the errors of each object's latest outcome."""

    def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
        outcome = source(obj, reader=reader, now=now)
        errors[ref_of(obj)] = tuple(str(error.message) for error in outcome.errors)
        return outcome

    return reconcile


@contextlib.contextmanager
def _restore_gc() -> Iterator[None]:
    """Restore the garbage collector settings that the controller changes."""
    before = gc.get_threshold()
    try:
        yield
    finally:
        gc.set_threshold(*before)
        gc.unfreeze()


@contextlib.contextmanager
def _capture_logs() -> Iterator[list[str]]:
    """Collect the controller's log lines, including their fields."""
    lines: list[str] = []

    class Listener(logging.Handler):
        def emit(self, record: logging.LogRecord) -> None:
            lines.append(f"{record.levelname} {record.getMessage()} {vars(record).get('keys')}")

    logger, listener = logging.getLogger("ingressctl"), Listener()
    before = logger.level
    logger.addHandler(listener)
    logger.setLevel(logging.INFO)
    try:
        yield lines
    finally:
        logger.removeHandler(listener)
        logger.setLevel(before)
