"""Scraping queue-proxies."""

import asyncio
import contextlib
import errno
import math
import random
import time
from functools import partial

import pytest
from aiohttp import web

from ingressctl.cluster.autoscaler import pod_stats, scraper
from ingressctl.cluster.autoscaler.pod_stats import PodStat
from ingressctl.cluster.autoscaler.scraper import FetchFailure, Scraper
from ingressctl.core.results.scaling import Pod, ScrapeTarget
from tests.unit.cluster.autoscaler.conftest import encode_stat

PODS = (Pod("127.0.0.1"),)
WINDOW = 60


@pytest.fixture
async def scrape():
    with contextlib.closing(scraper.create_client()) as client:
        instance = Scraper(partial(scraper.fetch, client))
        yield lambda mode="auto": instance.scrape(
            ScrapeTarget("model-private.team", "127.0.0.1", mode), PODS, WINDOW
        )


async def test_load_that_an_activator_counts_is_left_out(peers, scrape):
    peers.set_stat(encode_stat(concurrency=5, proxied=2))
    result = await scrape()
    assert (result.total.direct.concurrency, result.failure) == (3, None)


@pytest.mark.parametrize(
    "response",
    [
        (encode_stat(), "text/plain"),
        (encode_stat()[:9],),
        (encode_stat(concurrency=math.nan),),
        (encode_stat(concurrency=-1),),
        (encode_stat() * 1000,),
        (b"", pod_stats.CONTENT_TYPE, 500),
    ],
    ids=["type", "truncated", "nan", "negative", "large", "status"],
)
async def test_a_bad_response_is_a_failure_and_not_zero_load(peers, scrape, response):
    peers.set_stat(*response)
    assert (await scrape()).failure.reason == "CollectionFailed"
    assert len(peers.scrapes) == 1


def test_arbitrary_bytes_decode_or_raise_value_error():
    chance, decoded = random.Random(1), 0
    for _ in range(2000):
        data = bytearray(encode_stat(concurrency=3))
        data[chance.randrange(len(data))] = chance.randrange(256)
        with contextlib.suppress(ValueError):
            assert all(map(math.isfinite, pod_stats.decode(bytes(data))[1:]))
            decoded += 1
    assert 0 < decoded < 2000


async def test_a_mesh_that_blocks_pods_switches_scraping_to_the_service(peers, scrape):
    allow = peers.respond
    peers.respond = lambda request: (
        allow(request) if request.host.startswith("model-private") else web.Response(status=503)
    )
    assert (await scrape("pods")).failure is not None
    assert (await scrape()).failure is None
    peers.scrapes.clear()
    assert (await scrape()).failure is None
    assert all(headers["Host"].startswith("model-private") for headers in peers.scrapes)


@pytest.mark.parametrize(
    ("code", "expected"),
    [
        (errno.ECONNRESET, ("could not be reached (connection reset by peer)", True)),
        (errno.ECONNREFUSED, ("could not be reached (connection refused)", False)),
    ],
)
async def test_only_a_reset_while_connecting_suggests_a_mesh(monkeypatch, code, expected):
    async def fail(*_, **__):
        raise OSError(code, "Connect call failed ('127.0.0.1', 9090)")

    monkeypatch.setattr(asyncio.get_running_loop(), "create_connection", fail)
    with contextlib.closing(scraper.create_client()) as client:
        assert await scraper.fetch(client, "127.0.0.1", {}) == expected


async def test_pod_addressability_asks_the_mesh_for_the_pod(peers, scrape):
    await scrape("passthrough")
    (headers,) = peers.scrapes
    assert (headers["Host"], headers["K-Passthrough-Lb"]) == ("model-private.team", "true")


async def scrape_fakes(pods, failing=()):
    asked = []

    async def fetch(address, headers):
        asked.append(address)
        return FetchFailure("refused") if address in failing else PodStat(address, concurrency=2)

    return await Scraper(fetch).scrape(ScrapeTarget("", ""), pods, WINDOW), asked


async def test_a_large_revision_is_estimated_from_a_sample_of_old_pods():
    old = [Pod(f"old-{index}") for index in range(20)]
    young = [Pod(f"young-{index}", time.time()) for index in range(80)]

    result, asked = await scrape_fakes(young + old, failing={"old-1", "old-2"})

    assert (result.total.concurrency, result.failure) == (200, None)
    assert all(address.startswith("old") for address in asked)


async def test_too_few_answers_give_an_estimate_and_a_failure():
    result, _ = await scrape_fakes([Pod("a"), Pod("b")], failing={"b"})
    assert (result.total.concurrency, result.failure.reason) == (4, "CollectionFailed")
