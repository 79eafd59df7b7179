"""Warm requests under a containerConcurrency, which the activator's real Envoy counts by itself.

These pods have no queue-proxy, so a request that exceeded the limit would show in their `peak`.
"""

import asyncio
import contextlib

import grpc
import pytest

from ingressctl.dataplane.activator.in_cluster.warm import slot_loan, xds_server
from ingressctl.dataplane.activator.throttler import Throttler
from ingressctl.extensions.serving.activator import affinity
from tests.apiserver.replica import TIMEOUT_SECONDS, eventually
from tests.envoy.activator_rig import (
    LOOPBACK,
    NO_PROBES,
    add_up_reports,
    build_public_endpoints,
    build_revision,
    build_slice,
    echo_websocket,
    is_warm,
    name_revision,
    run_activator,
    run_command,
    run_pod,
    start_blocked,
)
from tests.envoy.grpc_pod import REVISION, run_grpc_pod, stream_tokens


def balance_connections(bootstrap):
    """Give consecutive connections to different workers."""
    bootstrap["static_resources"]["listeners"][0]["connection_balance_config"] = {
        "exact_balance": {}
    }


@contextlib.asynccontextmanager
async def run_warm(limit, count=1, *objects, spec=None, **options):
    """Yield an activator with two workers, and its pods, once a request was warm."""
    async with contextlib.AsyncExitStack() as stack:
        pods = [await stack.enter_async_context(run_pod()) for _ in range(count)]
        rig = await stack.enter_async_context(
            run_activator(
                *(build_revision(containerConcurrency=limit, **spec or {}), NO_PROBES, *objects),
                *(build_slice(pod.address) for pod in pods),
                envoy={"workers": 2, "edit": balance_connections},
                **options,
            )
        )
        await rig.warm_up()
        yield rig, pods


async def start_held(rig, count):
    """Start requests to /0, /1 and so on, each once the previous one waits."""
    tasks = []
    for number in range(count):
        tasks.append(rig.start(f"/{number}"))
        await rig.wait_for_metric("held_requests", number + 1)
    return tasks


async def fill(rig, pods, count):
    """Start requests one after the other, which stay open until the pods' gates open."""
    tasks = []
    for pod in pods:
        pod.gate.clear()
    for _ in range(count):
        tasks.append(rig.start())
        await eventually("it arrives", lambda: sum(pod.active for pod in pods) == len(tasks))
    return tasks


async def test_requests_wait_in_order_behind_a_warm_one_and_are_reported_once(monkeypatch):
    monkeypatch.setattr(slot_loan, "CALM_SECONDS", 0)
    async with run_warm(1) as (rig, (pod,)), add_up_reports(rig) as totals:
        await totals.wait_for_periods(2)
        reported, served = totals.requests, len(pod.paths)
        tasks = await start_blocked(rig, pod, 1) + await start_held(rig, 5)
        await totals.wait_for_requests(reported + 6)
        assert (totals.latest.active, totals.latest.concurrency) == (6, pytest.approx(6))
        assert await rig.read_metric("running_requests") == 1
        pod.gate.set()
        assert [is_warm(seen) for _, seen in await asyncio.gather(*tasks)] == [True] + [False] * 5
        assert (pod.paths[served + 1 :], pod.peak) == (["/0", "/1", "/2", "/3", "/4"], 1)
        await totals.wait_for_active(0)
        assert await rig.read_metric("requests_total") == len(pod.paths)
        assert await rig.read_metric("retries_total") == 0
        await rig.warm_up()


@pytest.mark.slow
async def test_envoy_gets_every_slot_of_every_pod_and_no_more():
    async with run_warm(3, 3) as (rig, pods), add_up_reports(rig) as totals:
        await totals.wait_for_periods(2)
        tasks = await fill(rig, pods, 9)
        held = await start_held(rig, 2)
        pods[1].gate.set()
        assert [seen["port"] for _, seen in await asyncio.gather(*held)] == [
            pods[1].address.port
        ] * 2
        for pod in pods:
            pod.gate.set()
        assert all(is_warm(seen) for _, seen in await asyncio.gather(*tasks))
        assert [pod.peak for pod in pods] == [3, 3, 3]


@pytest.mark.slow
async def test_a_burst_is_spread_while_its_requests_are_still_connecting():
    revision = build_revision(containerConcurrency=1)
    async with contextlib.AsyncExitStack() as stack:
        pods = [await stack.enter_async_context(run_pod()) for _ in range(8)]
        slices = (build_slice(pod.address) for pod in pods)
        rig = await stack.enter_async_context(run_activator(revision, NO_PROBES, *slices))
        await rig.send()
        async with add_up_reports(rig) as totals:
            await totals.wait_for_periods(2)
        for pod in pods:
            pod.gate.clear()
        tasks = [rig.start() for _ in range(20)]
        await rig.wait_for_metric("held_requests", 12)
        for pod in pods:
            pod.gate.set()
        assert sum(is_warm(seen) for _, seen in await asyncio.gather(*tasks)) == 8
        assert {pod.peak for pod in pods} == {1}


@pytest.mark.slow
async def test_a_slot_that_the_activator_uses_is_not_lent():
    async with (
        run_pod() as pod,
        run_activator(build_revision(containerConcurrency=3), NO_PROBES) as rig,
        add_up_reports(rig) as totals,
    ):
        await rig.put(build_slice(pod.address))
        tasks = await start_blocked(rig, pod, 1)
        await totals.wait_for_periods(4)
        tasks += await start_blocked(rig, pod, 2) + await start_held(rig, 1)
        pod.gate.set()
        results = await asyncio.gather(*tasks)
        assert ([is_warm(seen) for _, seen in results], pod.peak) == ([False, True, True, False], 3)


@pytest.mark.slow
async def test_a_pod_that_joins_takes_the_waiting_requests_in_order():
    async with run_warm(1) as (rig, (pod,)), run_pod() as new:
        (warm,) = await start_blocked(rig, pod, 1)
        held = await start_held(rig, 3)
        await rig.put(build_slice(new.address))
        await asyncio.gather(*held)
        assert (new.paths, new.peak, pod.active) == (["/0", "/1", "/2"], 1, 1)
        pod.gate.set()
        assert is_warm((await warm)[1])


@pytest.mark.slow
async def test_a_terminating_pod_finishes_its_warm_request_and_gets_no_other():
    async with run_warm(1) as (rig, (old,)), run_pod() as new, add_up_reports(rig) as totals:
        (warm,) = await start_blocked(rig, old, 1)
        await rig.put(build_slice(new.address), build_slice(old.address, terminating=True))
        await totals.wait_for_periods(1)
        assert (await rig.send())[1]["port"] == new.address.port
        old.gate.set()
        assert (await warm)[0] == 200
        await rig.warm_up()
        assert (await rig.send())[1]["port"] == new.address.port


@pytest.mark.slow
async def test_a_long_request_keeps_its_slot_until_its_client_leaves(monkeypatch):
    monkeypatch.setattr(xds_server, "LINGER_SECONDS", 0)
    async with run_warm(1) as (rig, (pod,)), add_up_reports(rig) as totals:
        (warm,) = await start_blocked(rig, pod, 1)
        (held,) = await start_held(rig, 1)
        await totals.wait_for_periods(2)
        assert await rig.read_metric("held_requests") == 1
        warm.cancel()
        await eventually("the next request arrives", lambda: pod.paths[-1] == "/0")
        pod.gate.set()
        assert (await held)[0] == 200


@pytest.mark.slow
async def test_a_request_that_found_no_slot_times_out_with_the_cause():
    async with run_warm(1, spec={"responseStartTimeoutSeconds": 2}) as (rig, (pod,)):
        pod.handler = stream_tokens
        async with rig.session.get(rig.url, headers=name_revision()):
            cause = "every replica was at its containerConcurrency of 1"
            assert await rig.send() == (504, f"{REVISION}: request timeout (2s): {cause}")


@pytest.mark.slow
async def test_websockets_and_large_bodies_share_the_limit_with_warm_requests():
    async with run_warm(1) as (rig, (pod,)):
        (warm,) = await start_blocked(rig, pod, 1)
        upload = rig.start(method="POST", data=bytes(300_000))
        await rig.wait_for_metric("held_requests", 1)
        pod.gate.set()
        assert (is_warm((await warm)[1]), (await upload)[1]["size"]) == (True, 300_000)

        await rig.warm_up()
        pod.handler = echo_websocket
        async with rig.session.ws_connect(rig.url, headers=name_revision()):
            pod.handler = pod.describe
            (held,) = await start_held(rig, 1)
        assert (await held)[0] == 200


@pytest.mark.slow
async def test_grpc_streams_on_one_connection_each_take_a_slot():
    metadata = [(key.lower(), value) for key, value in name_revision().items()]
    revision = build_revision(protocol="h2c", containerConcurrency=1)
    async with (
        run_grpc_pod() as pod,
        run_activator(revision, NO_PROBES, build_slice(pod)) as rig,
        grpc.aio.insecure_channel(f"{LOOPBACK}:{rig.port}") as channel,
    ):
        echo = channel.stream_stream("/test/Echo")
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while not await rig.read_metric("warm_requests_total"):
                assert [item async for item in echo(iter([b"a"]), metadata=metadata)] == [b"a"]
                await asyncio.sleep(0.1)
        first = echo(metadata=metadata, timeout=TIMEOUT_SECONDS)
        await first.write(b"first")
        assert await first.read() == b"first"
        second = echo(iter([b"second"]), metadata=metadata, timeout=TIMEOUT_SECONDS)
        await rig.wait_for_metric("held_requests", 1)
        await first.done_writing()
        assert [item async for item in second] == [b"second"]
        assert (await first.code(), await second.code()) == (grpc.StatusCode.OK,) * 2


@pytest.mark.slow
async def test_envoy_uses_only_the_pods_of_its_own_activator():
    async with run_warm(1, 2) as (rig, pods), add_up_reports(rig) as totals:
        other, mine = sorted(pods, key=lambda pod: str(pod.address.port))
        await rig.put(build_public_endpoints("10.0.0.1", "10.0.0.2"))
        await totals.wait_for_periods(1)
        served = len(other.paths)
        await rig.warm_up()
        tasks = await start_blocked(rig, mine, 1) + await start_held(rig, 1)
        mine.gate.set()
        assert [is_warm(seen) for _, seen in await asyncio.gather(*tasks)] == [True, False]
        assert (len(other.paths), mine.peak) == (served, 1)


@pytest.mark.slow
async def test_a_warm_request_that_cannot_connect_gets_a_slot_at_the_next_pod():
    async with run_activator(build_revision(containerConcurrency=1)) as rig:
        async with run_pod() as dead:
            await rig.put(build_slice(dead.address))
            await rig.warm_up()
        task = rig.start(method="POST", data=b"body")
        await rig.wait_for_metric("pods", 0)
        async with run_pod() as spare:
            await rig.put(build_slice(spare.address))
            assert (await task)[1]["size"] == 4


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "headers"),
    [({"prefers_least_busy": False}, {}), ({}, {affinity.HEADER: "key"})],
    ids=["Knative's policy", "affinity"],
)
async def test_no_slot_is_lent_unless_the_least_busy_pod_is_wanted(options, headers):
    async with (
        run_pod() as one,
        run_pod() as two,
        run_activator(build_revision(containerConcurrency=2), NO_PROBES, **options) as rig,
        add_up_reports(rig) as totals,
    ):
        await rig.put(build_slice(one.address), build_slice(two.address))
        for _ in range(3):
            assert not is_warm((await rig.send(headers=name_revision() | headers))[1])
            await totals.wait_for_periods(1)
        assert not is_warm((await rig.send())[1])


@pytest.mark.slow
async def test_a_drain_serves_the_requests_that_wait_behind_a_warm_one():
    revision, flags = build_revision(containerConcurrency=1), ["--drain-seconds", "0.5"]
    async with (
        run_pod() as pod,
        run_command(revision, build_slice(pod.address), flags=flags) as rig,
        add_up_reports(rig) as totals,
    ):
        await rig.warm_up()
        tasks = await start_blocked(rig, pod, 1)
        rig.process.terminate()
        tasks += await start_held(rig, 2)
        await totals.wait_for_periods(2)
        pod.gate.set()
        assert ([status for status, _ in await asyncio.gather(*tasks)], pod.peak) == ([200] * 3, 1)
        assert await asyncio.wait_for(rig.process.wait(), TIMEOUT_SECONDS) == 0


async def test_a_recall_asks_envoy_again_only_for_a_waiting_request_or_an_ended_one():
    throttler, open_requests, calls = Throttler(10), {"pod": 1}, []

    async def count_open():
        calls.append(throttler.waiting)
        return open_requests

    throttler.configure(["pod"], 1)
    loan = slot_loan.SlotLoan(throttler, count_open)
    throttler.on_wait = loan.recall
    loan.extend()
    loan.recall()
    await eventually("the first count", lambda: calls)
    await asyncio.sleep(0.05)
    assert calls == [0]

    waiting = asyncio.create_task(throttler.acquire())
    await eventually("further counts", lambda: calls.count(1) > 2)
    waiting.cancel()
    await eventually("the last count", lambda: calls[-1] == 0)
    open_requests["pod"] = 0
    loan.recount()
    await eventually("the slot returns", lambda: throttler.has_free_slot)
