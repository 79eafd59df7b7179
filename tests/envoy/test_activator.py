"""The in-cluster activator with a real Envoy."""

import asyncio

import aiohttp
import grpc
import pytest

from ingressctl.extensions.serving.activator.stats_stream import Report, Stat
from tests.apiserver.replica import TIMEOUT_SECONDS, eventually
from tests.envoy.activator_rig import (
    LOOPBACK,
    NAME,
    NAMESPACE,
    build_network_config,
    build_private_service,
    build_public_endpoints,
    build_revision,
    build_slice,
    crash,
    echo_websocket,
    name_revision,
    run_activator,
    run_command,
    run_pod,
)
from tests.envoy.grpc_pod import REVISION, run_grpc_pod, stream_tokens


async def hold(rig, count):
    """Start requests for /0, /1 and so on, each after the previous one is held."""
    tasks = []
    for number in range(count):
        tasks.append(rig.start(f"/{number}"))
        await rig.wait_for_metric("held_requests", number + 1)
    return tasks


async def test_held_requests_are_reported_and_released_in_order_once_a_pod_answers():
    async with (
        run_activator(build_revision(containerConcurrency=1)) as rig,
        rig.watch_stats() as read,
        run_pod() as pod,
    ):
        assert await read() == Report("snapshot")
        tasks = await hold(rig, 4)
        while not (report := await read()).stats:
            pass
        assert report == Report("arrival", (Stat(NAMESPACE, NAME, 1, 1, 1),))
        async with rig.watch_stats() as read_again:
            assert await read_again() == Report("snapshot", (Stat(NAMESPACE, NAME, 4, 0, 4),))

        pod.is_ready = False
        await rig.put(build_slice(pod.address, ready=False))
        await eventually("the pod is probed repeatedly", lambda: pod.probes > 2)
        assert not pod.paths
        pod.is_ready = True  # Kubernetes has not noticed yet
        assert [status for status, _ in await asyncio.gather(*tasks)] == [200] * 4
        assert (pod.paths, pod.peak) == (["/0", "/1", "/2", "/3"], 1)
        assert await rig.read_metric("hold_seconds_count") == 4
        assert await rig.read_metric("cold_start_seconds_count") == 1


async def test_the_revision_comes_from_the_headers_or_the_host():
    async with (
        run_pod() as pod,
        run_activator(build_revision(), build_revision("secret"), build_slice(pod.address)) as rig,
    ):
        assert pod.probes == 0  # an idle revision costs nothing
        _, seen = await rig.send(headers={**name_revision(), "Host": "a.example.com"})
        assert seen["headers"]["k-proxy-request"] == "activator"
        assert seen["headers"]["k-original-host"] == "a.example.com"
        assert seen["headers"]["host"] == f"{LOOPBACK}:{pod.address.port}"
        assert not any(name.startswith("knative-serving") for name in seen["headers"])

        host = {"Host": f"{REVISION}.svc.cluster.local:80"}
        _, seen = await rig.send(headers={**host, "K-Original-Host": "mapped.example.com"})
        assert seen["headers"]["k-original-host"] == "mapped.example.com"

        conflict = await rig.send(headers={**host, **name_revision("secret")})
        assert conflict == (400, "the Host and headers name different revisions")
        repeated = [*name_revision("secret").items(), *name_revision().items()]
        for headers in (repeated, name_revision("gone"), {"Host": f"{REVISION}.example.com"}):
            assert (await rig.send(headers=headers))[0] == 404


async def test_probes_are_answered_without_waking_the_revision():
    async with run_activator(build_revision()) as rig:

        def probe(value, **more):
            return {**name_revision(), "K-Network-Probe": value, **more}

        assert await rig.send(headers=probe("activator")) == (200, "activator")
        assert (await rig.send(headers=probe("queue")))[0] == 400
        assert (await rig.send(headers=probe("probe")))[0] == 400
        headers = probe("probe", **{"K-Network-Hash": "v7"})
        async with rig.session.get(rig.url, headers=headers) as response:
            assert (response.status, response.headers["K-Network-Hash"]) == (200, "v7")
        async with rig.watch_stats() as read:
            assert [(await read()).stats for _ in range(2)] == [(), ()]


async def test_a_full_queue_a_deadline_and_a_deletion_are_answered_with_the_cause():
    revisions = build_revision(), build_revision("slow", timeoutSeconds=1)
    async with run_activator(*revisions, max_requests=2) as rig:
        gone, waiting = await hold(rig, 2)
        assert await rig.send() == (503, f"{REVISION}: pending request queue full (2 requests)")
        gone.cancel()
        await rig.wait_for_metric("held_requests", 1)
        rig.api.delete("revisions", NAME)
        assert await waiting == (503, f"{REVISION}: the revision was deleted")

        cause = "slow.team-a: request timeout (1s): no replica became ready"
        assert await rig.send(headers=name_revision("slow")) == (504, cause)
        async with grpc.aio.insecure_channel(f"{LOOPBACK}:{rig.port}") as channel:
            metadata = [(key.lower(), value) for key, value in name_revision("slow").items()]
            with pytest.raises(grpc.aio.AioRpcError) as error:
                await channel.unary_unary("/test/Echo")(b"", metadata=metadata)
        assert error.value.code() is grpc.StatusCode.DEADLINE_EXCEEDED
        assert error.value.details() == cause


@pytest.mark.slow
async def test_a_response_must_start_and_finish_in_time():
    strict = name_revision("strict")
    async with (
        run_pod(stream_tokens) as pod,
        run_pod(stream_tokens) as strict_pod,
        run_activator(build_revision(), build_revision("strict")) as rig,
    ):
        await rig.put(build_slice(pod.address), build_slice(strict_pod.address, "strict"))
        for headers in (name_revision(), strict):  # the pods are probed before timeouts apply
            await rig.send("/?tokens=0", headers)
        await rig.put(
            build_revision(responseStartTimeoutSeconds=5),
            build_revision("strict", timeoutSeconds=5),  # which its queue-proxy fails to enforce
        )
        late, long = rig.start("/?delay=60"), rig.start("/?tokens=55")
        with pytest.raises(aiohttp.ClientPayloadError):
            await rig.send(headers=strict)
        assert await late == (504, f"{REVISION}: request timeout (5s): the response did not start")
        assert await long == (200, "token\n" * 55)


@pytest.mark.parametrize("protocol", ["http1", "h2c"])
async def test_a_websocket_occupies_its_slot_until_it_closes(protocol):
    revision = build_revision(protocol=protocol, containerConcurrency=1)
    async with run_pod(echo_websocket) as pod, run_activator(revision) as rig:

        async def connect():
            return await rig.session.ws_connect(rig.url, headers=name_revision())

        await rig.put(build_slice(pod.address))
        first, second = await connect(), asyncio.create_task(connect())
        await rig.wait_for_metric("held_requests", 1)
        await first.send_str("hello")
        assert await first.receive_str() == "hello"
        await first.close()
        await (await second).close()


async def test_grpc_streams_in_both_directions_and_is_retried():
    """A gRPC server cannot answer probes, so the configuration makes the activator skip them."""
    config = build_network_config(mesh_compatibility_mode="disabled")
    async with (
        run_activator(build_revision(protocol="h2c"), config) as rig,
        grpc.aio.insecure_channel(f"{LOOPBACK}:{rig.port}") as channel,
        run_grpc_pod() as pod,
    ):
        async with run_grpc_pod() as dead:
            await rig.put(build_slice(dead))
        metadata = [(key.lower(), value) for key, value in name_revision().items()]
        call = channel.stream_stream("/test/Echo")(metadata=metadata, timeout=TIMEOUT_SECONDS)
        await call.write(b"first")
        await rig.wait_for_metric("retries_total", 1)
        await rig.put(build_slice(pod))
        assert await call.read() == b"first"
        await call.write(b"second")
        assert await call.read() == b"second"
        assert await rig.read_metric("running_requests") == 1
        await call.done_writing()
        assert await call.code() is grpc.StatusCode.OK
        await rig.wait_for_metric("running_requests", 0)


async def test_a_request_that_cannot_connect_moves_to_another_pod_with_its_body():
    async with run_activator(build_revision(containerConcurrency=1)) as rig, run_pod() as spare:
        async with run_pod() as first, run_pod() as second:
            await rig.put(build_slice(first.address), build_slice(second.address))
            await rig.send_until_probed(2)
        task = rig.start(method="POST", data=b"x" * 500_000, headers=name_revision())
        await rig.wait_for_metric("retries_total", 2)
        await rig.wait_for_metric("held_requests", 1)
        async with rig.watch_stats() as read:
            assert (await read()).stats[0].active == 1
        await rig.put(build_slice(spare.address))
        status, seen = await task
        assert (status, seen["port"], seen["size"]) == (200, spare.address.port, 500_000)
        assert seen["headers"]["k-original-host"] == f"{LOOPBACK}:{rig.port}"
        await rig.wait_for_metric("running_requests", 0)


async def test_a_request_that_reached_a_pod_is_never_repeated():
    async with run_pod(crash) as pod, run_activator(build_revision()) as rig:
        await rig.put(build_slice(pod.address))
        headers = {**name_revision(), "X-Envoy-Retry-On": "5xx,reset", "X-Envoy-Max-Retries": "3"}
        assert (await rig.send(method="POST", data=b"once", headers=headers))[0] == 502
        assert len(pod.paths) == 1


async def test_a_large_upload_is_held_and_delivered():
    async with run_pod() as pod, run_activator(build_revision()) as rig:

        async def generate():
            for _ in range(20):
                yield bytes(1 << 20)

        task = rig.start(method="POST", data=generate())
        await rig.wait_for_metric("held_requests", 1)
        await rig.put(build_slice(pod.address))
        assert (await task)[1]["size"] == 20 << 20


async def test_activators_divide_the_pods_and_skip_terminating_ones():
    revision = build_revision(containerConcurrency=1)
    async with run_pod() as one, run_pod() as two, run_activator(revision) as rig:
        other, mine = sorted((one, two), key=lambda pod: str(pod.address.port))
        endpoints = build_public_endpoints("10.0.0.1", "10.0.0.2")
        await rig.put(endpoints, build_slice(one.address), build_slice(two.address))
        async with asyncio.timeout(TIMEOUT_SECONDS):  # pods are probed only during requests
            while (await rig.send())[1]["port"] != mine.address.port or not other.probes:
                pass

        mine.gate.clear()
        running, moved = rig.start("/running"), rig.start("/moved")
        await rig.wait_for_metric("held_requests", 1)
        await rig.put(build_slice(mine.address, ready=False, terminating=True))
        (done,), (blocked,) = await asyncio.wait((running, moved), return_when="FIRST_COMPLETED")
        assert done.result()[1]["port"] == other.address.port
        mine.gate.set()
        assert (await blocked)[1]["port"] == mine.address.port


async def test_a_mesh_that_blocks_pod_addresses_is_reached_through_the_cluster_ip():
    async with run_pod() as blocked, run_pod() as through, run_activator(build_revision()) as rig:
        blocked.is_ready = False
        service = build_private_service(through.address.port)
        await rig.put(service, build_slice(blocked.address))
        assert (await rig.send())[1]["port"] == through.address.port

        blocked.is_ready = True
        await rig.put(build_network_config(enable_mesh_pod_addressability="true"))
        _, seen = await rig.send()
        assert seen["port"] == blocked.address.port
        assert seen["headers"]["host"] == f"{NAME}-private.{NAMESPACE}"
        assert seen["headers"]["k-passthrough-lb"] == "true"


@pytest.mark.slow
async def test_sigterm_drains_held_requests_and_keeps_reporting_them():
    async with (
        run_command(build_revision(), flags=["--drain-seconds", "0.2"]) as rig,
        run_pod() as pod,
    ):

        async def run_prestop_hook():
            async with rig.get("health", "/wait-for-drain") as response:
                return response.status

        hook, (held,) = asyncio.create_task(run_prestop_hook()), await hold(rig, 1)
        rig.process.terminate()
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while (await rig.send(headers={"User-Agent": "kube-probe/1.36"}))[0] != 500:
                await asyncio.sleep(0.05)
        late = asyncio.create_task(rig.session.get(rig.url, headers=name_revision()))
        async with rig.watch_stats() as read:
            while (report := await read()).kind != "period" or report.stats[0].active < 2:
                pass
        assert not hook.done()
        rig.api.put(build_slice(pod.address))
        assert (await held)[0] == 200
        async with await late as response:
            assert (response.status, response.headers["Connection"]) == (200, "close")
        assert await hook == 200
        assert await asyncio.wait_for(rig.process.wait(), TIMEOUT_SECONDS) == 0
