"""The measurements of one implementation, on a cluster of its own."""

import asyncio
import random
import statistics
import time
from collections.abc import Iterable
from typing import Any, NamedTuple

import aiohttp

from benchmarks.serving import services, stacks
from benchmarks.serving.stacks import Stack
from e2e.bed.bed import Bed
from e2e.knative import client
from e2e.scale import cluster, processes
from ingressctl.cluster.client.rest import RestClient

Figures = dict[str, float]

LOAD_SECONDS = (1.0, 2.0)
"""The range of a model's load time, which varies so that no polling interval is favored."""
WARM_REQUESTS = 500
SETTLE_SECONDS = 5
IDLE_SECONDS = 30


class _Start(NamedTuple):
    """The seconds until the first response."""

    after_probe: float
    after_listening: float


class Measurements:
    """Measures an installed stack. `gateway` is a session whose base URL is the public gateway."""

    def __init__(
        self, bed: Bed, stack: Stack, api: RestClient, gateway: aiohttp.ClientSession
    ) -> None:
        self._bed, self._stack, self._api, self._gateway = bed, stack, api, gateway

    async def time_cold_starts(self, count: int) -> Figures:
        """Time starts from zero with the default readiness probe, and with a periodic one.

        A pod is ready when its probe first passes. Both activators probe pods themselves, so a
        response often arrives before the pod's Ready condition. A periodic probe runs only when
        an activator or the kubelet asks, so that time counts from when it would first pass.
        """
        default = await self._start_from_zero("cold", count)
        probe = {"tcpSocket": {}, "periodSeconds": 1}
        periodic = await self._start_from_zero("periodic", count // 2 + 1, readinessProbe=probe)
        return {
            "ready_p50_ms": _median_ms(start.after_probe for start in default),
            "listening_p50_ms": _median_ms(start.after_listening for start in default),
            "periodic_p50_ms": _median_ms(start.after_listening for start in periodic),
        }

    async def count_hops(self) -> Figures:
        """Count the requests that reach the pod from anywhere but the gateway, in both modes."""
        modes = {"serve": "0", "proxy": "-1"}
        await services.deploy(
            self._api,
            (
                services.build(mode, {"min-scale": "1", "target-burst-capacity": capacity})
                for mode, capacity in modes.items()
            ),
        )
        await asyncio.sleep(SETTLE_SECONDS)
        _, gateway = stacks.find_pod(self._bed, *stacks.GATEWAY)
        figures: Figures = {}
        for mode in modes:
            seconds, indirect = [], 0
            for _ in range(WARM_REQUESTS):
                began = time.monotonic()
                indirect += (await self._fetch(mode))["caller"] != gateway
                seconds.append(time.monotonic() - began)
            figures[f"{mode}_extra_hops"] = indirect / WARM_REQUESTS
            figures[f"{mode}_p50_ms"] = _median_ms(seconds)
        return figures

    async def fill(self, size: int) -> Figures:
        """Create `size` Services at zero, then measure the resting control plane."""
        began = time.monotonic()
        names = map(cluster.get_name, range(size))
        await services.deploy(self._api, (services.build(name, services.IDLE) for name in names))
        figures = {"fill_seconds": time.monotonic() - began}
        await asyncio.sleep(IDLE_SECONDS)
        pids = {
            name: await asyncio.to_thread(stacks.list_processes, self._bed, *deployment)
            for name, deployment in self._stack.components.items()
        }
        every_pid = [pid for group in pids.values() for pid in group]
        used = sum(map(processes.read_cpu_seconds, every_pid))
        await asyncio.sleep(IDLE_SECONDS)
        return figures | {
            **{f"{name}_mib": sum(map(processes.read_rss, group)) for name, group in pids.items()},
            "memory_mib": sum(map(processes.read_rss, every_pid)),
            "peak_mib": sum(map(processes.read_peak_rss, every_pid)),
            "idle_cores": (sum(map(processes.read_cpu_seconds, every_pid)) - used) / IDLE_SECONDS,
        }

    async def _start_from_zero(self, prefix: str, count: int, **container: Any) -> list[_Start]:
        """Send one request to each of `count` new Services, one after the other."""
        generator = random.Random(1)
        loads = {f"{prefix}-{number}": generator.uniform(*LOAD_SECONDS) for number in range(count)}
        await services.deploy(
            self._api,
            (
                services.build(name, services.IDLE, seconds, **container)
                for name, seconds in loads.items()
            ),
        )
        await asyncio.sleep(SETTLE_SECONDS)
        starts = []
        for name in loads:
            times, now = await self._fetch(name), time.monotonic()
            starts.append(_Start(now - times["ready_at"], now - times["listening_at"]))
            await asyncio.sleep(0.5)
        return starts

    async def _fetch(self, name: str) -> Any:
        headers = {"Host": client.get_public_host(name)}
        async with self._gateway.get("/", headers=headers, raise_for_status=True) as response:
            return await response.json(content_type=None)


def _median_ms(seconds: Iterable[float]) -> float:
    return statistics.median(seconds) * 1000
