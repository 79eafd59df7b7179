"""Run the controller in a test's event loop, without fixed ports or signals."""

import asyncio
import contextlib
import time
from collections.abc import AsyncIterator, Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

from ingressctl.api.formats import selectors
from ingressctl.cluster.cache.informers import InformerTiming
from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.controller import manager
from ingressctl.cluster.controller.guard.mass_change_guard import GuardOptions
from ingressctl.cluster.controller.leader_election import LeaseTiming
from ingressctl.cluster.controller.manager_config import ManagerConfig, RouteServer
from ingressctl.cluster.controller.reconcile_loop import ControllerOptions
from ingressctl.core.settings import Settings
from ingressctl.reconcile import pipeline, registry

TIMEOUT_SECONDS = 30.0
"""Polling timeout, long enough for a heavily loaded machine."""

FAST = InformerTiming(idle_timeout=2.0, discovery_retry=0.1, first_retry=0.01, max_retry=0.2)
TERMS = LeaseTiming(duration=1.0, deadline=0.6, period=0.05)


def build_config(*providers: str, **changes: Any) -> ManagerConfig:
    """Build a controller configuration; the default is Standard mode with Gateway API."""
    names = providers or ("gateway_api",)
    defaults = ManagerConfig(
        settings=Settings(write=frozenset({"routes", "workloads"})),
        providers={name: registry.load_providers()[name] for name in names},
        sources=pipeline.SOURCES,
        options=ControllerOptions(settle=0.05, workers=8),
        knative=False,
        lease_namespace="kserve",
        identity="replica-0",
        health_port=0,
        metrics_port=0,
        timing=FAST,
        lease_timing=LeaseTiming(
            period=TERMS.period
        ),  # a short lease would keep lapsing on a busy machine
        request_seconds=5.0,
    )
    return replace(defaults, **changes)


def without_guard(config: ManagerConfig) -> ManagerConfig:
    """Return a configuration that applies a change of provider without approval."""
    return replace(config, options=replace(config.options, guard=GuardOptions(enabled=False)))


def build_selector_config(labels: str) -> ManagerConfig:
    """Build the default configuration with a --selector."""
    return build_config(settings=replace(build_config().settings, selector=selectors.parse(labels)))


@contextlib.asynccontextmanager
async def running_replica(
    kubeconfig: Path, given: ManagerConfig | None = None, carrier: RouteServer | None = None
) -> AsyncIterator[asyncio.Task[None]]:
    """Run a replica for the duration of the block. Fail if it exits early."""
    choice = KubeOptions(kubeconfig=str(kubeconfig))
    task = asyncio.ensure_future(manager.run(given or build_config(), choice, carrier))
    try:
        yield task
        if task.done() and not task.cancelled():
            task.result()
            raise AssertionError("the replica exited unexpectedly")
    finally:
        task.cancel()
        with contextlib.suppress(asyncio.CancelledError):
            await task


async def eventually(
    description: str, poll: Callable[[], Any], seconds: float = TIMEOUT_SECONDS
) -> Any:
    """Poll until the callback returns a truthy value, and return that value."""
    end = time.monotonic() + seconds
    while not (found := poll()):
        if time.monotonic() > end:
            raise AssertionError(
                f"{description}: timed out after {seconds:g} s; last result: {found!r}"
            )
        await asyncio.sleep(0.01)
    return found


async def wait_until_stable(poll: Callable[[], int], *, for_seconds: float = 0.4) -> int:
    """Wait until a counter stops changing and return its value."""
    last, since, end = poll(), time.monotonic(), time.monotonic() + TIMEOUT_SECONDS
    while time.monotonic() - since < for_seconds:
        await asyncio.sleep(0.02)
        now = poll()
        if now != last:
            last, since = now, time.monotonic()
        assert time.monotonic() < end, f"the counter keeps changing: {now}"
    return last
