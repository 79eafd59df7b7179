"""Create and change KIngresses, and measure when the gateway serves each change."""

import asyncio
import contextlib
import random
import time
from collections import Counter
from collections.abc import Awaitable, Callable, Iterator, Sequence
from dataclasses import dataclass

from benchmarks.controller import log_progress
from benchmarks.kingress import objects, traffic
from e2e.scale import cluster
from ingressctl.api.knative import ingresses
from ingressctl.api.refs import Raw, Ref
from ingressctl.cluster.client import codec
from ingressctl.cluster.client.rest import MERGE_PATCH, RestClient
from ingressctl.reconcile.resources.kinds import BY_IDENTITY

CHANGE_SECONDS = 120
FILL_SECONDS = 1800
POLL_SECONDS = 0.001
PAUSE_SECONDS = 0.2
"""Longer than istiod's debounce interval, so that every timed change meets an idle gateway."""
LOAD_CONNECTIONS = 4
LOAD_HOSTS = 20
"""Changes and requests under load go to this many hosts, so that they coincide."""


@dataclass(frozen=True, slots=True)
class LoadResult:
    """The requests sent while KIngresses changed."""

    requests: int
    failures: int


class Ingresses:
    """The KIngresses of one ingress class, and the revision that each of them routes to."""

    def __init__(self, api: RestClient, ingress_class: str) -> None:
        self._api, self._class = api, ingress_class
        self._revisions: list[int] = []
        self._random = random.Random(1)

    async def grow(self, size: int) -> None:
        """Create KIngresses until there are `size`. Their Services must exist."""
        added = range(len(self._revisions), size)
        self._revisions += [0] * len(added)
        await cluster.run_concurrently(cluster.create(self._api, self._build(n)) for n in added)

    async def delete(self) -> None:
        """Delete all KIngresses."""
        for number in range(cluster.NAMESPACES):
            path = cluster.get_list_path(BY_IDENTITY[ingresses.KIND], cluster.get_namespace(number))
            await self._api.send("DELETE", path)
        self._revisions = []

    async def wait_until_ready(self) -> None:
        """Wait until every KIngress is Ready. Raises TimeoutError."""
        await _poll(self._are_all_ready, FILL_SECONDS, 1 + len(self._revisions) / 1000)

    async def time_writes(self, count: int) -> list[float]:
        """Return the seconds of each write. With no controller running, that is the floor."""
        times = []
        for number in self._choose(count):
            await asyncio.sleep(PAUSE_SECONDS)
            began = time.perf_counter()
            await self._switch(number)
            times.append(time.perf_counter() - began)
        return times

    async def time_changes(self, port: int, count: int) -> list[float]:
        """Return the seconds from sending each write to the new revision's first response."""
        times = []
        with contextlib.closing(traffic.Client(objects.ADDRESS, port)) as client:
            for number in self._choose(count):
                await self._wait_until_served(client, number)
                await asyncio.sleep(PAUSE_SECONDS)
                began = time.perf_counter()
                await self._switch(number)
                await self._wait_until_served(client, number)
                times.append(time.perf_counter() - began)
                await self._wait_until_ready(number)
        return times

    async def change_under_load(self, port: int, count: int) -> LoadResult:
        """Replace backends `count` times while requests are sent to the changing hosts."""
        numbers = range(min(LOAD_HOSTS, len(self._revisions)))
        served: Counter[bool] = Counter()
        done = asyncio.Event()
        async with asyncio.TaskGroup() as group:
            for _ in range(LOAD_CONNECTIONS):
                group.create_task(self._send_requests(port, numbers, served, done))
            for start in range(0, count, len(numbers)):
                await self._replace_backends(port, numbers[: count - start])
            done.set()
        return LoadResult(served.total(), served[False])

    async def _replace_backends(self, port: int, numbers: Sequence[int]) -> None:
        """Wait for each change, so that none is overwritten before the gateway has applied it."""
        for number in numbers:
            await self._switch(number, keeps_idle=False)
        with contextlib.closing(traffic.Client(objects.ADDRESS, port)) as client:
            for number in numbers:
                await self._wait_until_served(client, number)

    async def _send_requests(
        self, port: int, numbers: Sequence[int], served: Counter[bool], done: asyncio.Event
    ) -> None:
        with contextlib.closing(traffic.Client(objects.ADDRESS, port)) as client:
            while not done.is_set():
                host = objects.get_host(self._random.choice(numbers))
                served[bool(await client.fetch_revision(host))] += 1
                await asyncio.sleep(POLL_SECONDS)

    def _choose(self, count: int) -> Iterator[int]:
        return (self._random.randrange(len(self._revisions)) for _ in range(count))

    def _build(self, number: int, *, keeps_idle: bool = True) -> Raw:
        idle = dict.fromkeys(objects.REVISIONS if keeps_idle else (), 0)
        return objects.build_ingress(number, self._class, idle | {self._revisions[number]: 100})

    async def _switch(self, number: int, *, keeps_idle: bool = True) -> None:
        """Move all traffic to the other revision. The idle one stays at 0% or is removed."""
        self._revisions[number] ^= 1
        patch = {"spec": self._build(number, keeps_idle=keeps_idle)["spec"]}
        await self._api.send("PATCH", _get_path(number), None, patch, MERGE_PATCH)

    async def _wait_until_served(self, client: traffic.Client, number: int) -> None:
        host, expected = objects.get_host(number), self._revisions[number]

        async def is_served() -> bool:
            return await client.fetch_revision(host) == objects.get_revision(number, expected)

        try:
            await _poll(is_served, CHANGE_SECONDS, POLL_SECONDS)
        except TimeoutError:
            status = (await self._api.get(_get_path(number))).get("status")
            raise TimeoutError(f"the change of {host} is not served; status: {status}") from None

    async def _wait_until_ready(self, number: int) -> None:
        async def is_ready() -> bool:
            return ingresses.is_ready(await self._api.get(_get_path(number)))

        await _poll(is_ready, CHANGE_SECONDS, 0.05)

    async def _are_all_ready(self) -> bool:
        path = cluster.get_list_path(BY_IDENTITY[ingresses.KIND])
        pages = self._api.list_pages(path, codec.decode_object)
        ready = sum([sum(map(ingresses.is_ready, items)) async for items, _ in pages])
        log_progress(f"{ready} of {len(self._revisions)} KIngresses are Ready")
        return ready == len(self._revisions)


def _get_path(number: int) -> str:
    ref = Ref(*ingresses.KIND, cluster.get_namespace(number), cluster.get_name(number))
    return cluster.get_object_path(ref)


async def _poll(condition: Callable[[], Awaitable[bool]], seconds: float, interval: float) -> None:
    async with asyncio.timeout(seconds):
        while not await condition():
            await asyncio.sleep(interval)
