"""Requests that the activator's real Envoy forwards by itself."""

import asyncio
import time

import aiohttp
import grpc
import pytest
from aiohttp import web

from ingressctl.dataplane.activator.in_cluster.warm import routes, xds_server
from ingressctl.extensions.serving.activator import affinity
from tests.apiserver.replica import TIMEOUT_SECONDS, eventually
from tests.envoy.activator_rig import (
    LOOPBACK,
    NAME,
    NAMESPACE,
    NO_PROBES,
    add_up_reports,
    build_network_config,
    build_private_service,
    build_revision,
    build_slice,
    crash,
    is_warm,
    name_revision,
    run_activator,
    run_command,
    run_envoy,
    run_pod,
    run_process,
    start_blocked,
)
from tests.envoy.grpc_pod import REVISION, run_grpc_pod, stream_tokens


async def test_a_warm_request_reaches_the_pod_as_the_activator_would_send_it():
    async with run_pod() as pod, run_activator(build_revision(), build_slice(pod.address)) as rig:

        async def compare(headers):
            _, first = await rig.send(headers={**name_revision(), **headers})
            await rig.warm_up(headers)
            _, warm = await rig.send(headers={**name_revision(), **headers})
            assert (is_warm(first), is_warm(warm)) == (False, True)
            for seen in (first, warm):
                del seen["headers"]["x-ingressctl-activator-request"]
            assert warm == first
            return warm["headers"]

        forged = {"K-Proxy-Request": "x", "K-Passthrough-Lb": "true"}
        deadline = {"Content-Type": "application/grpc", "Grpc-Timeout": "5S"}
        seen = await compare({"Host": "A.example.com:80", **forged, **deadline})
        assert (seen["k-original-host"], seen["k-proxy-request"]) == (
            "A.example.com:80",
            "activator",
        )

        config = build_network_config(enable_mesh_pod_addressability="true")
        await rig.put(build_private_service(1), config)
        seen = await compare({"Host": "b.example.com", "K-Original-Host": "mapped.example.com"})
        assert (seen["host"], seen["k-passthrough-lb"]) == (f"{NAME}-private.{NAMESPACE}", "true")


async def test_only_the_connection_of_a_stream_is_closed_after_its_response():
    async def respond(request):
        return web.Response(headers={"Content-Type": request.query["type"]})

    expected = {
        "text/event-stream; charset=utf-8": "close",
        "audio/wav": "close",
        "text/html": None,
    }
    async with run_pod() as pod, run_activator(build_revision(), build_slice(pod.address)) as rig:
        await rig.warm_up()
        pod.handler = respond
        for kind, connection in expected.items():
            options = {"params": {"type": kind}, "headers": name_revision()}
            async with rig.session.get(rig.url, **options) as response:
                assert response.headers.get("Connection") == connection


@pytest.mark.slow
async def test_a_warm_route_takes_nothing_that_the_activator_would_answer():
    host = {"Host": f"other.{NAMESPACE}.svc.cluster.local"}
    async with run_pod() as pod, run_activator(build_revision(), build_slice(pod.address)) as rig:
        await rig.send()
        await rig.warm_up(host)
        served = len(pod.paths)
        probe = {**name_revision(), "K-Network-Probe": "activator"}
        assert await rig.send(headers=probe) == (200, "activator")
        for kubelet in ({"K-Kubelet-Probe": "x"}, {"User-Agent": "kube-probe/1.36"}):
            assert await rig.send(headers={**name_revision(), **kubelet}) == (200, "")
        repeated = [*name_revision().items(), *name_revision("own").items()]
        cut_short = name_revision("own", f"{NAMESPACE}/{NAME}:")
        forged = {"X-Ingressctl-Activator-Request": f"{NAMESPACE}/{NAME}"}
        for headers in (repeated, cut_short, forged):
            assert (await rig.send(headers=headers))[0] == 404
        assert len(pod.paths) == served
        assert not is_warm((await rig.send(method="POST", data=bytes(300_000)))[1])

        await rig.put(build_revision("other"))
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while (await rig.send(headers={**name_revision(), **host}))[0] != 400:
                await asyncio.sleep(0.05)
        rig.api.delete("revisions", NAME)
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while (await rig.send())[0] != 404:
                await asyncio.sleep(0.05)


@pytest.mark.slow
async def test_short_requests_and_long_streams_are_reported_exactly():
    async with (
        run_pod() as pod,
        run_activator(build_revision(), build_slice(pod.address)) as rig,
        add_up_reports(rig) as totals,
    ):
        sent = await rig.warm_up()
        await totals.wait_for_requests(sent)

        before, began = totals.seconds, time.monotonic()  # all of this is between two samples
        tasks = await start_blocked(rig, pod, 10)
        await asyncio.sleep(0.2)
        pod.gate.set()
        assert all(is_warm(seen) for _, seen in await asyncio.gather(*tasks))
        longest = time.monotonic() - began
        await totals.wait_for_requests(sent + 10)
        assert 0.8 * 10 * 0.2 < totals.seconds - before < 1.2 * 10 * longest

        tasks = await start_blocked(rig, pod, 3, method="POST", data=bytes(20_000))
        await totals.wait_for_requests(sent + 13)
        assert (totals.latest.concurrency, totals.latest.active) == (3, 3)
        assert await rig.read_metric("running_requests") == 3
        assert await rig.read_metric("reserved_bytes") == 3 * (288 << 10)
        async with rig.watch_stats() as read:
            assert (await read()).stats[0].active == 3
        tasks.pop().cancel()
        pod.gate.set()
        await asyncio.gather(*tasks)
        await eventually("the revision is idle", lambda: totals.latest is None)
        for name, value in (
            ("requests_total", sent + 13),
            ("hold_seconds_count", sent + 13),
            ("warm_requests_total", 14),
            ("running_requests", 0),
            ("reserved_bytes", 0),
        ):
            assert await rig.read_metric(name) == value, name


@pytest.mark.slow
async def test_requests_that_envoy_refuses_do_not_hide_open_ones():
    async with (
        run_pod() as pod,
        run_activator(build_revision(), build_slice(pod.address)) as rig,
        add_up_reports(rig) as totals,
    ):
        await rig.warm_up({"Host": "a"})
        (task,) = await start_blocked(rig, pod, 1, headers={**name_revision(), "Host": "a"})
        named = "".join(f"{name}: {value}\r\n" for name, value in name_revision().items())
        for start, end in (
            ("GET / HTTP/1.0", ""),
            ("GET * HTTP/1.1", ""),
            ("GET /#a HTTP/1.1", ""),
            ("GET / HTTP/1.1", "Content-Length: x\r\n"),
            ("GET / HTTP/1.1", "Connection: upgrade\r\nUpgrade: other\r\n"),
            ("POST / HTTP/1.1", "Transfer-Encoding: gzip\r\n"),
            ("POST / HTTP/1.1", "Transfer-Encoding: chunked\r\n\r\nbroken"),
        ):
            reader, writer = await asyncio.open_connection(LOOPBACK, rig.port)
            writer.write(f"{start}\r\nHost: a\r\n{named}{end}\r\n".encode())
            assert b" 200 " not in await asyncio.wait_for(reader.readline(), TIMEOUT_SECONDS)
            writer.close()
        await totals.wait_for_periods(2)
        assert totals.latest.active == 1
        pod.gate.set()
        assert is_warm((await task)[1])


@pytest.mark.slow
async def test_no_request_is_lost_or_miscounted_while_pods_come_and_go(monkeypatch):
    monkeypatch.setattr(xds_server, "LINGER_SECONDS", 3)
    monkeypatch.setattr(routes, "IDLE_SECONDS", 1.5)
    async with run_activator(build_revision()) as rig, add_up_reports(rig) as totals:
        results, stop = [], asyncio.Event()

        async def send_requests():
            while not stop.is_set():
                results.append(await rig.send(method="POST", data=b"body"))
                await asyncio.sleep(0.01)

        async def wait_for_warm_request(pod):
            await eventually(
                "the pod gets a warm request",
                lambda: any(
                    status != 200 or (is_warm(seen) and seen["port"] == pod.address.port)
                    for status, seen in results[-8:]
                ),
            )

        clients = [asyncio.create_task(send_requests()) for _ in range(4)]
        for _ in range(2):
            await rig.wait_for_metric("held_requests", 4)
            async with run_pod() as first, run_pod() as second:
                for pod in (first, second):  # the second is probed during warm requests only
                    await rig.put(build_slice(pod.address, ready=False))
                    await wait_for_warm_request(pod)
                for pod in (first, second):
                    await rig.put(build_slice(pod.address, terminating=True))
                await rig.wait_for_metric("held_requests", 4)
        async with run_pod() as last:
            await rig.put(build_slice(last.address))
            await wait_for_warm_request(last)
            stop.set()
            await asyncio.gather(*clients)
            assert {status for status, _ in results} == {200}
            await totals.wait_for_requests(len(results))
            assert await rig.read_metric("requests_total") == len(results)

            await totals.wait_for_periods(5)  # the idle route and its clusters are removed
            assert not is_warm((await rig.send())[1])
            await rig.warm_up()


@pytest.mark.slow
@pytest.mark.parametrize("size", [0, 200_000])
async def test_a_warm_request_that_cannot_connect_is_held_and_counted_once(size):
    async with run_activator(build_revision()) as rig, add_up_reports(rig) as totals:
        async with run_pod() as dead:
            await rig.put(build_slice(dead.address))
            sent = await rig.warm_up()
        task = rig.start(method="POST", data=bytes(size))
        await rig.wait_for_metric("held_requests", 1)
        await totals.wait_for_requests(sent + 1)
        assert (totals.latest.active, await rig.read_metric("running_requests")) == (1, 0)
        assert await rig.read_metric("retries_total") == 2
        async with run_pod() as spare:
            await rig.put(build_slice(spare.address))
            status, seen = await task
        assert (status, seen["size"]) == (200, size)
        assert seen["headers"]["k-original-host"] == f"{LOOPBACK}:{rig.port}"
        await totals.wait_for_active(0)
        assert await rig.read_metric("requests_total") == sent + 1


@pytest.mark.slow
async def test_a_warm_request_is_never_repeated_and_has_the_revisions_timeouts():
    async with run_pod() as pod, run_activator(build_revision(), build_slice(pod.address)) as rig:
        await rig.warm_up()
        served, pod.handler = len(pod.paths), crash
        headers = {**name_revision(), "X-Envoy-Retry-On": "5xx,reset", "X-Envoy-Max-Retries": "3"}
        assert (await rig.send(method="POST", data=b"once", headers=headers))[0] == 502
        assert len(pod.paths) == served + 1

        pod.handler = pod.describe
        await rig.put(build_revision(responseStartTimeoutSeconds=2, timeoutSeconds=3))
        await rig.send(headers={**name_revision(), "Host": "later"})
        await rig.warm_up({"Host": "later"})  # so Envoy has the new timeout too
        (task,) = await start_blocked(rig, pod, 1)
        assert await task == (504, f"{REVISION}: request timeout (2s): the response did not start")
        series = f'requests_total{{namespace="{NAMESPACE}",result="timeout"'
        await rig.wait_for_metric(series, 1)

        pod.handler = stream_tokens  # its queue-proxy fails to end the response
        pod.gate.set()
        with pytest.raises(aiohttp.ClientPayloadError):
            await rig.send()
        await rig.wait_for_metric(series, 2)


@pytest.mark.slow
async def test_a_warm_grpc_stream_is_counted_until_it_ends():
    metadata = [(key.lower(), value) for key, value in name_revision().items()]
    async with (
        run_grpc_pod() as pod,
        run_activator(build_revision(protocol="h2c"), NO_PROBES, build_slice(pod)) as rig,
        grpc.aio.insecure_channel(f"{LOOPBACK}:{rig.port}") as channel,
    ):
        echo = channel.stream_stream("/test/Echo")
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while not await rig.read_metric("warm_requests_total"):
                assert [item async for item in echo(iter([b"a"]), metadata=metadata)] == [b"a"]
                await asyncio.sleep(0.1)
        call = echo(metadata=metadata, timeout=TIMEOUT_SECONDS)
        await call.write(b"first")
        assert await call.read() == b"first"
        await rig.wait_for_metric("reserved_bytes", 288 << 10)
        await call.done_writing()
        assert await call.code() is grpc.StatusCode.OK
        await rig.wait_for_metric("reserved_bytes", 0)


@pytest.mark.slow
async def test_envoy_and_the_activator_balance_alike():
    async with (
        run_pod() as one,
        run_pod() as two,
        run_pod() as three,
        run_activator(build_revision(), NO_PROBES) as rig,
    ):
        pods = one, two, three
        await rig.put(*(build_slice(pod.address) for pod in pods))
        await rig.warm_up({affinity.HEADER: "first"})
        ports = set()
        for length in range(1, 80):
            headers = {**name_revision(), affinity.HEADER: "key-9876" * 10}
            headers[affinity.HEADER] = headers[affinity.HEADER][:length]
            _, warm = await rig.send(headers=headers)
            _, large = await rig.send(headers=headers, method="POST", data=bytes(300_000))
            assert (is_warm(warm), is_warm(large), warm["port"]) == (True, False, large["port"])
            ports.add(warm["port"])
        assert len(ports) == 3

        async def spread(count, headers):
            tasks = []
            for pod in pods:
                pod.gate.clear()
            for _ in range(count):
                tasks.append(rig.start(headers={**name_revision(), **headers}))
                await eventually("it arrives", lambda: sum(p.active for p in pods) == len(tasks))
            counts = sorted(pod.active for pod in pods)
            for pod in pods:
                pod.gate.set()
            assert all(is_warm(seen) for _, seen in await asyncio.gather(*tasks))
            return counts

        assert await spread(12, {}) == [4, 4, 4]
        assert 15 <= (await spread(30, {affinity.HEADER: "hot"}))[-1] <= 17


@pytest.mark.slow
async def test_warm_requests_stay_within_the_memory_budget():
    upload = {"method": "POST", "data": bytes(100_000)}
    async with (
        run_pod() as pod,
        run_pod() as other_pod,
        run_activator(build_revision(), build_revision("other"), memory_mib=6) as rig,
        add_up_reports(rig) as totals,
    ):
        await rig.put(build_slice(pod.address), build_slice(other_pod.address, "other"))
        await rig.warm_up()
        await totals.wait_for_periods(1)
        pod.gate.clear()
        tasks = [rig.start(**upload) for _ in range(40)]
        await eventually("all are handled", lambda: pod.active + sum(t.done() for t in tasks) == 40)
        assert 10 <= pod.active <= 24  # 3 MiB in warm requests, or in reserved ones
        await totals.wait_for_periods(2)
        status, body = await rig.send(method="POST", data=bytes(250_000))
        assert (status, "this revision may use" in body) == (503, True)
        assert (await rig.send(headers=name_revision("other"), **upload))[0] == 200
        pod.gate.set()
        refusals = [body for status, body in await asyncio.gather(*tasks) if status != 200]
        assert all(body.startswith(f"{REVISION}: too much request data") for body in refusals)
        series = f'requests_total{{namespace="{NAMESPACE}",result="unavailable"'
        await rig.wait_for_metric(series, len(refusals) + 1)
        await rig.warm_up()


@pytest.mark.slow
async def test_a_revision_waits_until_there_is_memory_for_its_route():
    async with (
        run_pod() as pod,
        run_pod() as other_pod,
        run_activator(build_revision(), build_revision("other"), memory_mib=1) as rig,
        add_up_reports(rig) as totals,
    ):
        await rig.put(build_slice(pod.address), build_slice(other_pod.address, "other"))
        await rig.warm_up()
        for _ in range(3):
            assert not is_warm((await rig.send(headers=name_revision("other")))[1])
            await totals.wait_for_periods(1)
        rig.api.delete("revisions", NAME)
        await rig.warm_up(name="other")


@pytest.mark.slow
async def test_warm_requests_outlive_the_activator_and_the_next_one_counts_them():
    async with run_pod() as pod, run_command(build_revision(), build_slice(pod.address)) as rig:
        await rig.warm_up()
        tasks = await start_blocked(rig, pod, 2)
        rig.process.kill()
        await rig.process.wait()
        tasks += await start_blocked(rig, pod, 1)
        async with run_pod() as new:
            rig.api.put(build_slice(pod.address, terminating=True), build_slice(new.address))
            async with run_process(rig), add_up_reports(rig) as totals:
                await totals.wait_for_active(3)
                async with asyncio.timeout(TIMEOUT_SECONDS):
                    await totals.wait_for_periods(1)
                    await rig.warm_up()
                assert (await rig.send())[1]["port"] == new.address.port
                pod.gate.set()
                assert [status for status, _ in await asyncio.gather(*tasks)] == [200] * 3
                await totals.wait_for_active(0)


@pytest.mark.slow
async def test_a_restarted_envoy_gets_the_routes_and_is_counted_from_zero():
    async with (
        run_pod() as pod,
        run_activator(build_revision(), build_slice(pod.address)) as rig,
        add_up_reports(rig) as totals,
    ):
        sent = await rig.warm_up()
        (lost,) = await start_blocked(rig, pod, 1)
        await totals.wait_for_requests(sent + 1)
        rig.envoy.kill()
        await rig.envoy.wait()
        with pytest.raises(aiohttp.ClientConnectionError):
            await lost
        pod.gate.set()
        async with run_envoy(rig.directory, rig.port):
            await rig.wait_until_ready()
            assert [is_warm((await rig.send())[1]) for _ in range(5)] == [True] * 5
            await totals.wait_for_requests(sent + 6)
            await totals.wait_for_active(0)


@pytest.mark.slow
async def test_a_drain_waits_for_warm_requests():
    objects, flags = (build_revision(),), ["--drain-seconds", "0.5"]
    async with (
        run_pod() as pod,
        run_command(*objects, build_slice(pod.address), flags=flags) as rig,
    ):
        await rig.warm_up()
        rig.process.terminate()
        for _ in range(25):  # short requests, which no gauge would show
            assert is_warm((await rig.send())[1])
            await asyncio.sleep(0.1)
        (task,) = await start_blocked(rig, pod, 1)
        async with add_up_reports(rig) as totals:
            await totals.wait_for_periods(2)
            assert (totals.latest.active, rig.process.returncode) == (1, None)
        pod.gate.set()
        assert (await task)[0] == 200
        assert await asyncio.wait_for(rig.process.wait(), TIMEOUT_SECONDS) == 0
