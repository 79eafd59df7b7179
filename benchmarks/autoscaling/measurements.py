"""Measure a running autoscaler from outside: by its scrapes and its writes to Deployments."""

import asyncio
import contextlib
import json
import os
import random
import signal
import statistics
import time
from collections.abc import Iterable
from typing import Any

from prometheus_client.parser import text_string_to_metric_families

from benchmarks.autoscaling import revisions
from benchmarks.autoscaling.autoscalers import Autoscaler
from e2e.controllers import Controller
from e2e.scale import cluster, processes
from ingressctl.api.refs import Ref, ref_of
from ingressctl.cluster.cache.informers import Informer, InformerState, InformerTiming
from ingressctl.cluster.client.rest import RestClient
from ingressctl.core.kinds import Resource
from ingressctl.core.store import serialization
from ingressctl.extensions.autoscaling.decision import TICK_SECONDS
from ingressctl.extensions.serving.resources import DEPLOYMENT

Figures = dict[str, float]

STEADY_SECONDS = 15
TIMEOUT_SECONDS = 10
LATENESS = "ingressctl_autoscaler_lateness_seconds_bucket"


class Replicas:
    """An `InformerHandler` that watches the replicas of all Deployments."""

    def __init__(self, api: RestClient) -> None:
        self._informer = Informer(api, DEPLOYMENT, revisions.NAMESPACE, self, InformerTiming())
        self._waiters: dict[str, tuple[int, asyncio.Event]] = {}

    async def run(self) -> None:
        """Watch until cancelled."""
        await self._informer.run(asyncio.Event())

    def put(self, item: serialization.StoreItem, **_: Any) -> None:
        """Wake the waiter of a Deployment that has grown."""
        obj = serialization.deserialize(item)
        count, event = self._waiters.get(ref_of(obj).name, (0, asyncio.Event()))
        if obj["spec"]["replicas"] > count:
            event.set()

    def remove(self, ref: Ref, version: str) -> None:
        """Ignore deletions."""

    def known(self, resource: Resource, space: str, selector: str) -> tuple[Ref, ...]:
        """Return nothing, as no objects are cached."""
        return ()

    def state(self, informer: Informer, state: InformerState, message: str) -> None:
        """Ignore informer state changes."""

    async def time_growth(self, name: str, count: int) -> float:
        """Return the seconds until a Deployment has more than `count` replicas, or the timeout."""
        began, event = time.monotonic(), asyncio.Event()
        self._waiters[name] = count, event
        with contextlib.suppress(TimeoutError):
            await asyncio.wait_for(event.wait(), TIMEOUT_SECONDS)
        return time.monotonic() - began


class Fleet:
    """Controls the process of `benchmarks.autoscaling.pods`."""

    def __init__(self, process: asyncio.subprocess.Process) -> None:
        assert process.stdin is not None
        assert process.stdout is not None
        self._input, self._output = process.stdin, process.stdout

    def surge(self, addresses: Iterable[str]) -> None:
        """Raise the load of pods."""
        self._input.write("".join(f"{address}\n" for address in addresses).encode())

    async def take_intervals(self) -> list[float]:
        """Return the intervals between scrapes of the same pod since the previous call."""
        self._input.write(b"\n")
        intervals: list[float] = json.loads(await self._output.readline())
        return intervals


async def measure_steady_load(autoscaler: Autoscaler, fleet: Fleet, size: int) -> Figures:
    """Measure the cost of `size` revisions whose load does not change."""
    await fleet.take_intervals()
    used = processes.read_cpu_seconds(autoscaler.pid)
    await asyncio.sleep(STEADY_SECONDS)
    intervals = await fleet.take_intervals()
    figures = {
        "cores": (processes.read_cpu_seconds(autoscaler.pid) - used) / STEADY_SECONDS,
        "mib": processes.read_rss(autoscaler.pid),
    }
    if size:
        figures["scraped"] = len(intervals) / (size * revisions.PODS * (STEADY_SECONDS - 1))
        figures["scrape_late_s"] = max(intervals, default=STEADY_SECONDS) - 1
    return figures


async def time_wakeups(autoscaler: Autoscaler, replicas: Replicas, names: list[str]) -> Figures:
    """Time from an activator's report to the scaled Deployment, one revision after the other."""
    for name in names:  # Knative reacts at once only if it has decided on zero before
        await autoscaler.report(name, 0)
    await asyncio.sleep(2 * TICK_SECONDS)
    seconds = []
    for name in names:
        timing = asyncio.create_task(replicas.time_growth(name, 0))
        await autoscaler.report(name, 1)
        seconds.append(await timing)
        await asyncio.sleep(0.3)
    return {"wake_p50_ms": statistics.median(seconds) * 1000}


async def time_surges(fleet: Fleet, replicas: Replicas, numbers: Iterable[int]) -> Figures:
    """Time from a surge at a revision's pods to the scaled Deployment."""
    generator = random.Random(1)

    async def time_one(number: int) -> float:
        await asyncio.sleep(generator.uniform(0, 4))
        fleet.surge(revisions.list_addresses(number))
        return await replicas.time_growth(cluster.get_name(number), revisions.PODS)

    seconds = await asyncio.gather(*map(time_one, numbers))
    return {"surge_p50_s": statistics.median(seconds), "surge_max_s": max(seconds)}


async def measure_resync(controller: Controller) -> Figures:
    """Return the lateness while the controller reconciles every object again."""
    before = count_late_decisions(controller)
    os.kill(controller.pid, signal.SIGHUP)
    await asyncio.sleep(STEADY_SECONDS)
    return {"resync_late_s": find_worst_lateness(controller, before)}


def count_late_decisions(controller: Controller) -> dict[float, float]:
    """Return the number of decisions that were later than each bound of the histogram."""
    lines = (line for line in controller.metrics().splitlines() if line.startswith(LATENESS))
    families = text_string_to_metric_families("\n".join(lines))
    samples = (sample for family in families for sample in family.samples)
    buckets = {float(sample.labels["le"]): sample.value for sample in samples}
    return {bound: max(buckets.values()) - count for bound, count in buckets.items()}


def find_worst_lateness(controller: Controller, before: dict[float, float]) -> float:
    """Return the lowest bound that no decision since `before` has exceeded."""
    return min(
        bound for bound, late in count_late_decisions(controller).items() if late == before[bound]
    )
