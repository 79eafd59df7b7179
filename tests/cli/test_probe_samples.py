"""`probe` reports every failed request, and compares the variants that answer with the routes."""

# ruff: noqa: F811 - the tests' parameters are imported fixtures

import asyncio
import random
from collections import defaultdict
from itertools import chain, count, cycle, repeat

import pytest
from aiohttp import web

from ingressctl.cluster import probing
from tests.cli.compare_servers import serve
from tests.cli.probe_commands import (  # noqa: F401
    HOST,
    HOSTS,
    IN_CLUSTER,
    PREDICTOR,
    READY,
    TAGS,
    URL,
    WEIGHTS,
    build_custom,
    build_split,
    command,
    list_flagged,
    probe,
    quick_retry,
    respond_as,
)
from tests.cli.probe_gateways import respond, route

FAST = (WEIGHTS, "--rate=1e6")
TAG_HOSTS = {f"{tag}-{PREDICTOR}": tag for tag in ("stable", "blue")}
CONTROL = "ingressctl-probe-no-such-host.example.com"
OK = respond(200, READY)


def drop(request):
    request.transport.abort()
    return web.Response()


def in_turn(*first, then):
    handlers = chain(first, repeat(then))

    def answer(request):
        return next(handlers)(request)

    return answer


def route_variants(blue_percent, header="Knative-Serving-Tag", *, names_split=True, seed=0):
    """Return a gateway that splits each host at random, and selects tags by host and `header`."""
    generators = defaultdict(lambda: random.Random(seed))

    def answer(request):
        if tag := TAG_HOSTS.get(request.host) or request.headers.get(header):
            return respond_as(tag)(request)
        is_blue = generators[request.host, request.path].random() < blue_percent / 100
        return respond_as("blue" if is_blue else "stable")(request) if names_split else OK(request)

    return route((), dict.fromkeys((*HOSTS, *TAG_HOSTS), answer))


def find_row(report, host):
    return next(item for item in report["probes"] if item["url"] == f"http://{host}")


@pytest.mark.parametrize("period", [2, 3, 4, 5])
@pytest.mark.parametrize("start", [0, 1])
async def test_periodic_resets_are_never_a_pass(probe, period, start):
    healthy, numbers = route(HOSTS), count(start)

    async def gateway(request):
        return drop(request) if next(numbers) % period == 0 else await healthy(request)

    codes, _ = await probe(gateway, *FAST)
    assert {"IC9001", "IC9014"} & set(codes)


@pytest.mark.parametrize(
    ("responses", "codes"),
    [
        ([drop], ["IC9014"]),
        ([respond(502)], ["IC9014"]),
        ([respond(404)], []),
        ([respond(503)], []),
        ([OK, respond(503)], ["IC9014"]),
        ([OK, respond(200, "{}")], ["IC9014"]),
    ],
)
async def test_a_single_failure_passes_only_if_a_new_route_explains_it(probe, responses, codes):
    ready = in_turn(*responses, then=OK)
    gateway = route(HOSTS, {HOST: lambda request: (OK if ":" in request.path else ready)(request)})
    found, report = await probe(gateway, *FAST, objects=[build_split(50)])
    row = find_row(report, HOST)
    sent = [item for item in gateway.requests if (item.host, item.path) == (HOST, row["path"])]
    assert (found, row["failures"], row["requests"]) == (codes, 1, len(sent))


async def test_the_text_shows_a_failure_at_the_inference_path(command):
    predict = in_turn(respond(503), then=respond(405))
    gateway = route(HOSTS, {HOST: lambda item: (predict if ":" in item.path else OK)(item)})
    async with serve(gateway) as address:
        done = await command("probe", "--gateway", address)
    assert "(1 of 11 failed)" in next(line for line in done.out.splitlines() if URL in line)
    assert done.out.splitlines()[-2:] == ["1 probe passed only when repeated.", "4 probes: 4 ok"]


@pytest.mark.parametrize(
    ("then", "codes"), [(OK, ["IC9003", "IC9014"]), (respond(404), ["IC9014"]), (drop, [])]
)
async def test_one_reset_does_not_show_that_a_host_is_closed(probe, then, codes):
    gateway = route(HOSTS, {IN_CLUSTER: in_turn(drop, then=then)})
    assert sorted((await probe(gateway))[0]) == codes


@pytest.mark.parametrize(("then", "codes"), [(respond(404), ["IC9014"]), (drop, [])])
async def test_a_reset_of_the_request_for_an_unknown_host(probe, then, codes):
    assert (await probe(route(HOSTS, {CONTROL: in_turn(drop, then=then)})))[0] == codes


async def test_explain_does_not_repeat_a_get(command):
    gateway = route((), {HOST: in_turn(drop, then=OK)})
    async with serve(gateway) as address:
        await command("explain", URL, "-X", "GET", "--send", "--gateway", address)
    assert len(gateway.requests) == 1


async def test_a_sample_fills_the_bound_and_never_exceeds_it(probe):
    """After the first request of each URL, responses wait until the bound is reached."""
    healthy, is_full, seen, active, peak = route(HOSTS), asyncio.Event(), set(), 0, 0

    async def gateway(request):
        nonlocal active, peak
        if (request.host, request.path) in seen:
            active += 1
            peak = max(peak, active)
            if active == probing.CONCURRENCY:
                is_full.set()
            await is_full.wait()
            await asyncio.sleep(0.01)
            active -= 1
        seen.add((request.host, request.path))
        return await healthy(request)

    codes, _ = await probe(gateway, *FAST, objects=[build_split(10)])
    assert (codes, peak) == ([], probing.CONCURRENCY)


@pytest.mark.parametrize(
    ("percent", "served"), [(10, 90), (10, 0), (10, 40), (50, 100), (50, 85), (0, 20), (100, 80)]
)
async def test_a_split_that_is_clearly_wrong(probe, percent, served):
    objects = [build_split(percent, annotations=TAGS)]
    codes, report = await probe(route_variants(served), *FAST, objects=objects)
    assert (codes, list_flagged(report)) == (["IC9015"], {f"http://{host}" for host in HOSTS})
    assert f"{percent}% blue, {100 - percent}% stable" in report["findings"][0]["message"]


@pytest.mark.parametrize(("seed", "percent"), list(enumerate([0, 1, 10, 50, 90, 100])))
async def test_a_right_split_passes(probe, seed, percent):
    objects = [build_split(percent, annotations=TAGS)]
    codes, report = await probe(route_variants(percent, seed=seed), *FAST, objects=objects)
    row = find_row(report, HOST)
    assert (codes, sum(row["variants"].values())) == ([], row["requests"])


async def test_files_do_not_show_the_weights_of_a_rollout_plan(probe):
    plan = {"ingressctl.dev/rollout": "steps: [{weight: 10, pause: 1m}, {weight: 50, pause: 1m}]"}
    objects = [build_split(10, annotations=TAGS | plan)]
    assert (await probe(route_variants(50), *FAST, objects=objects))[0] == []


@pytest.mark.parametrize("names_split", [True, False])
@pytest.mark.parametrize("percent", [0, 10, 50])
async def test_a_proxy_that_removes_the_tag_header(probe, percent, names_split):
    gateway = route_variants(percent, "Other", names_split=names_split)
    codes, report = await probe(gateway, *FAST, objects=[build_split(percent, annotations=TAGS)])
    (finding,) = report["findings"]
    assert (codes, list_flagged(report)) == (["IC9012"], {f"http://{host}" for host in HOSTS})
    assert "(Knative-Serving-Tag: " in finding["message"]
    assert finding["help"].endswith("removes the header Knative-Serving-Tag")


async def test_a_tag_header_has_a_row_but_is_no_further_url(command):
    objects = [build_split(0, annotations=TAGS)]
    async with serve(route_variants(0, "Other")) as address:
        done = await command("probe", *FAST, "--gateway", address, objects=objects)
    assert f"http://{HOST}/v1/models/iris (Knative-Serving-Tag: blue)" in done.out
    assert "reached no model" not in done.out


async def test_the_services_own_tag_header_is_sent(probe):
    objects = [build_split(10, annotations=TAGS | {"ingressctl.dev/tag-header": "X-Version"})]
    codes, report = await probe(route_variants(10, "X-Version"), *FAST, objects=objects)
    sent = [item["headers"] for item in report["probes"] if item["url"] == f"http://{HOST}"]
    assert (codes, sent[-2:]) == ([], [{"x-version": "blue"}, {"x-version": "stable"}])


@pytest.mark.parametrize(
    ("gateway", "annotations"), [(route({*HOSTS, *TAG_HOSTS}), TAGS), (route_variants(10), {})]
)
async def test_no_tag_header_is_sent_if_it_could_show_nothing(probe, gateway, annotations):
    codes, report = await probe(gateway, *FAST, objects=[build_split(10, annotations=annotations)])
    assert (codes, any(item["headers"] for item in report["probes"])) == ([], False)


async def test_a_tags_host_that_is_split_does_not_pass_by_chance(probe):
    healthy, variants = route_variants(10), cycle(["stable"] * 4 + ["blue"])

    async def gateway(request):
        is_split = TAG_HOSTS.get(request.host) == "stable"
        return respond_as(next(variants))(request) if is_split else await healthy(request)

    _, report = await probe(gateway, *FAST, objects=[build_split(10, annotations=TAGS)])
    assert list_flagged(report) == {f"http://stable-{PREDICTOR}"}
