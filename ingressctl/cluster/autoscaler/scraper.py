"""Scrape a sample of a revision's queue-proxies, directly or through its private Service."""

import asyncio
import errno
import os
import random
import time
from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence
from http import HTTPStatus
from typing import NamedTuple

from ingressctl.api.formats.network import urls
from ingressctl.cluster.autoscaler import pod_stats
from ingressctl.cluster.autoscaler.pod_stats import PodStat
from ingressctl.core.results.scaling import (
    COLLECTION_FAILED,
    NO_ENDPOINTS,
    NO_STAT,
    Pod,
    ScrapeFailure,
    ScrapeTarget,
)
from ingressctl.dataplane.http.client.http_client import HttpClient
from ingressctl.dataplane.http.interfaces import Target, UpstreamError

TIMEOUT_SECONDS = 3
IDLE_SECONDS = 15
MAX_RESPONSE_BYTES = 4096
SERVICE_ROUNDS = 10
"""A Service picks the pod, so it can take several attempts to reach enough different ones."""

NO_ADDRESS = ScrapeFailure(NO_ENDPOINTS, "failed to get endpoints")
TOO_FEW_PODS = ScrapeFailure(NO_STAT, "did not receive stat from an unscraped pod")

_PATH = pod_stats.PATH.encode()
_PROTOBUF = (b"content-type", pod_stats.CONTENT_TYPE.encode())
_MESH_STATUSES = (HTTPStatus.BAD_GATEWAY, HTTPStatus.SERVICE_UNAVAILABLE)


class FetchFailure(NamedTuple):
    """Why a request failed, and whether a mesh that blocks pod addresses would explain it."""

    cause: str
    suggests_mesh: bool = False


_INVALID = FetchFailure("sent no valid stats")

Fetch = Callable[[str, Mapping[str, str]], Awaitable[PodStat | FetchFailure]]
"""Scrape an address with the given headers."""


class Scrape(NamedTuple):
    """The estimated load of all pods. After a `failure` it rests on too few pods, or on none."""

    total: PodStat = PodStat()
    failure: ScrapeFailure | None = None


class Scraper:
    """Scrapes one revision, and remembers whether that takes the Service."""

    def __init__(self, fetch: Fetch) -> None:
        self._fetch = fetch
        self._has_mesh = False

    async def scrape(self, target: ScrapeTarget, pods: Sequence[Pod], window: float) -> Scrape:
        """Scrape a sample of the revision's pods.

        Those older than the stable `window` are preferred, because new ones get less traffic.
        """
        if not any(pod.address for pod in pods):
            return Scrape(failure=NO_ADDRESS)
        size = pod_stats.compute_sample_size(len(pods))
        if target.mode == "service" or (target.mode == "auto" and self._has_mesh):
            sample, errors = await self._sample_service(target, size, len(pods), window)
        else:
            sample, errors = await self._sample_pods(target, size, _order_by_age(pods, window))
            suggests_mesh = not sample and all(error.suggests_mesh for error in errors)
            if target.mode == "auto" and suggests_mesh:
                sample, errors = await self._sample_service(target, size, len(pods), window)
                self._has_mesh = bool(sample)
        failure = None if len(sample) == size else _describe_failure(errors)
        return Scrape(pod_stats.extrapolate(sample, len(pods)), failure)

    async def _sample_pods(
        self, target: ScrapeTarget, size: int, addresses: Iterator[str]
    ) -> tuple[list[PodStat], list[FetchFailure]]:
        is_passthrough = target.mode == "passthrough"
        headers = {"Host": target.host, "K-Passthrough-Lb": "true"} if is_passthrough else {}
        sample: list[PodStat] = []
        errors: list[FetchFailure] = []

        async def scrape_one() -> None:
            for address in addresses:
                if isinstance(result := await self._fetch(address, headers), PodStat):
                    sample.append(result)
                    return
                errors.append(result)

        await asyncio.gather(*(scrape_one() for _ in range(size)))
        return sample, errors

    async def _sample_service(
        self, target: ScrapeTarget, size: int, pods: int, window: float
    ) -> tuple[list[PodStat], list[FetchFailure]]:
        headers = {"Host": f"{target.host}:{pod_stats.PORT}", "Connection": "close"}
        seen: dict[str, PodStat] = {}
        errors: list[FetchFailure] = []
        for _ in range(SERVICE_ROUNDS):
            old = sum(stat.uptime >= window for stat in seen.values())
            attempts = range(min(size - old, pods - len(seen)))
            results = await asyncio.gather(
                *(self._fetch(target.address, headers) for _ in attempts)
            )
            seen |= {stat.pod: stat for stat in results if isinstance(stat, PodStat)}
            errors = [error for error in results if isinstance(error, FetchFailure)]
            if len(errors) == len(results):
                break
        return sorted(seen.values(), key=lambda stat: stat.uptime < window)[:size], errors


def create_client() -> HttpClient:
    """Return the client for `fetch`. It takes a fraction of aiohttp's CPU time per request."""
    return HttpClient(answer_bytes=MAX_RESPONSE_BYTES, idle_seconds=IDLE_SECONDS)


async def fetch(
    client: HttpClient, address: str, headers: Mapping[str, str]
) -> PodStat | FetchFailure:
    """Scrape one address. Failures are results, never exceptions."""
    host = headers.get("Host") or urls.join_host_port(address, pod_stats.PORT)
    target = Target(
        host=address, port=pod_stats.PORT, path=_PATH, authority=host.encode(), tls=False
    )
    fields = [(name.encode(), value.encode()) for name, value in headers.items() if name != "Host"]
    deadline = asyncio.get_running_loop().time() + TIMEOUT_SECONDS
    try:
        response = await client.call(
            target, fields, b"", deadline=deadline, stream=False, method=b"GET"
        )
    except UpstreamError as error:
        return _describe_error(error)
    if response.status != HTTPStatus.OK:
        return FetchFailure(f"answered {response.status}", response.status in _MESH_STATUSES)
    try:
        return pod_stats.decode(response.body) if _PROTOBUF in response.headers else _INVALID
    except ValueError:
        return _INVALID


def _describe_error(error: UpstreamError) -> FetchFailure:
    match error.failure:
        case "late":
            return FetchFailure(f"did not answer within {TIMEOUT_SECONDS} s")
        case "lost":
            return FetchFailure("closed the connection", suggests_mesh=True)
        case "unreachable":
            cause = os.strerror(error.errno).lower() if error.errno else error.text
            is_reset = error.errno == errno.ECONNRESET
            return FetchFailure(f"could not be reached ({cause})", suggests_mesh=is_reset)
        case _:
            return _INVALID


def describe_collection_failure(cause: str) -> ScrapeFailure:
    """Return a failure with Knative's reason and message."""
    return ScrapeFailure(COLLECTION_FAILED, f"Failed to reconcile metric collection: {cause}")


def _order_by_age(pods: Sequence[Pod], window: float) -> Iterator[str]:
    """Return the addresses of the old pods and then the young ones, each in random order."""
    if pod_stats.compute_sample_size(len(pods)) == len(pods):
        return (pod.address for pod in pods)
    cutoff = time.time() - window
    shuffled = random.sample(pods, len(pods))
    return (pod.address for pod in sorted(shuffled, key=lambda pod: pod.started > cutoff))


def _describe_failure(errors: Sequence[FetchFailure]) -> ScrapeFailure:
    """Summarize the errors of a scrape.

    The message names no pod, so that it does not change with every sample.
    """
    if not errors:
        return TOO_FEW_PODS
    return describe_collection_failure(f"port {pod_stats.PORT} {min(errors).cause}")
