"""Uploads to a cold or stalled model are bounded, and do not affect other services."""

import asyncio
import io

import grpc
import pytest

from ingressctl.providers.envoy.options import GatewayOptions
from tests import tiers
from tests.apiserver.replica import TIMEOUT_SECONDS, eventually
from tests.envoy import backends, uploads
from tests.envoy.activator_rig import (
    LOOPBACK,
    NAME,
    build_revision,
    build_slice,
    name_revision,
    run_activator,
    run_pod,
)
from tests.envoy.rig import Rig
from tests.envoy.uploads import Upload

SIZE = 2_000_000
OTHER = "other-00001"


def list_finished(started):
    return [item.response.result() for item in started if item.response.done()]


async def wait_until_stalled(started):
    """Return the most that the gateway has read of one upload, once none makes progress.

    Linux grows the receive queue of the gateway's socket by how fast the first bytes were read, so
    the queue is not counted.
    """
    before = None
    while before != (before := [item.sent for item in started]):
        await asyncio.sleep(0.5)
    return max(item.sent - item.count_unread() for item in started)


async def test_the_gateway_limits_each_backend_and_says_why():
    options = GatewayOptions(max_backend_uploads=4, max_backend_requests=6)
    async with (
        Rig(options=options) as rig,
        uploads.serve_without_reading() as stalled,
        backends.serve(backends.reply("ok")) as healthy,
    ):
        await uploads.route_to(rig, {"stalled": stalled, "healthy": healthy})
        large = [Upload(rig.port, "stalled", 10 * SIZE) for _ in range(10)]
        await eventually("six uploads are refused", lambda: len(list_finished(large)) == 6)
        small = [Upload(rig.port, "stalled", 100) for _ in range(8)]
        await eventually("two requests are refused", lambda: len(list_finished(small)) == 2)
        cause = (
            "too many concurrent requests for this service: the gateway allows 4 uploads "
            "(over 16 KiB or streamed) and 6 requests with a small body or none"
        )
        assert set(list_finished(large + small)) == {(503, cause)}
        assert await Upload(rig.port, "healthy", SIZE).response == (200, "ok")
        # This includes the socket buffers of the client and the server.
        assert await wait_until_stalled([item for item in large if not item.response.done()]) < SIZE
        assert len(list_finished(large + small)) == 8
        for element in large + small:
            element.response.cancel()


async def test_a_body_of_unknown_size_counts_as_an_upload():
    async def generate():
        yield b"{}"

    async with Rig(options=GatewayOptions(max_backend_uploads=1)) as rig, run_pod() as pod:
        await uploads.route_to(rig, {"model": pod.address})
        pod.gate.clear()
        first = Upload(rig.port, "model", SIZE)
        await eventually("the first upload arrives", lambda: pod.active)
        async with rig.client.post(rig.base, data=generate(), headers={"Host": "model"}) as refused:
            assert (refused.status, refused.headers["Retry-After"]) == (503, "1")
        pod.gate.set()
        assert (await first.response)[0] == 200


@pytest.mark.slow
async def test_stalled_grpc_calls_do_not_block_others_on_their_connection(rig):
    """All share the hop's connection, and fill more than Envoy's default window of 24 MiB."""

    def connect(host):
        options = [("grpc.default_authority", host)]
        return grpc.aio.insecure_channel(f"{LOOPBACK}:{rig.port}", options)

    async with run_pod() as slow, run_pod() as fast, connect("slow") as one, connect("fast") as two:
        await uploads.route_to(rig, {"slow": slow.address, "fast": fast.address})
        slow.gate.clear()
        calls = [one.unary_unary("/test/Infer")(bytes(SIZE)) for _ in range(150)]
        await eventually("the slow server has all calls", lambda: slow.active == len(calls))
        await asyncio.sleep(1)  # for the buffers to fill
        call = two.unary_unary("/test/Infer")(bytes(SIZE), timeout=TIMEOUT_SECONDS)
        assert await call.code() is not grpc.StatusCode.DEADLINE_EXCEEDED  # the answer is not gRPC
        assert fast.paths == ["/test/Infer"]


@pytest.mark.slow
async def test_the_activator_leaves_memory_for_other_revisions(rig):
    revisions = build_revision(), build_revision(OTHER)
    async with run_activator(*revisions, memory_mib=20) as activator, run_pod() as pod:
        await uploads.route_to_activator(rig, activator, NAME, OTHER)
        flood = [Upload(rig.port, NAME, SIZE) for _ in range(20)]
        await eventually("15 uploads are refused", lambda: len(list_finished(flood)) == 15)
        cause = "too much request data is pending: this revision may use 10 MiB"
        assert set(list_finished(flood)) == {
            (503, f"{NAME}.team-a: {cause} of the activator's memory")
        }
        other = Upload(rig.port, OTHER, SIZE)
        await activator.wait_for_metric("held_requests", 6)
        await activator.put(build_slice(pod.address, OTHER))
        assert (await other.response)[0] == 200

        async with run_pod() as own:
            await activator.put(build_slice(own.address))
            responses = await asyncio.gather(*(item.response for item in flood))
        assert sum(f'"size": {SIZE}' in body for _, body in responses) == 5
        await activator.wait_for_metric("reserved_bytes", 0)


@pytest.mark.slow
async def test_a_held_upload_whose_client_left_never_reaches_the_model(rig):
    """The client's FIN is queued behind its body, so only reading the body reveals it."""
    async with run_activator(build_revision()) as activator, run_pod() as pod:
        await uploads.route_to_activator(rig, activator, NAME)
        cases = [(size, False) for size in (100, 20_000, 300_000, SIZE, 16 << 20)]
        for port in (rig.port, activator.port):
            for size, is_chunked in (*cases, (300_000, True), (SIZE, True)):
                _, writer = await asyncio.open_connection(LOOPBACK, port)
                body = b"%x\r\n%b\r\n0\r\n\r\n" % (size, bytes(size)) if is_chunked else bytes(size)
                writer.write(uploads.format_headers(NAME, size, is_chunked=is_chunked) + body)
                await activator.wait_for_metric("held_requests", 1)
                writer.close()
                await activator.wait_for_metric("held_requests", 0)
        await activator.put(build_slice(pod.address))
        assert (await activator.send("/last"))[0] == 200
        assert pod.paths == ["/last"]


@pytest.mark.parametrize("size", tiers.sample([300_000, 20_000_000]))
async def test_a_held_upload_is_answered_with_the_cause(size):
    async with run_activator(build_revision(timeoutSeconds=1)) as activator:
        status, body = await Upload(activator.port, NAME, size).response
        assert (status, body.rpartition(": ")[2]) == (504, "no replica became ready")


async def test_a_held_upload_occupies_its_slot_until_the_response_ends():
    stream = backends.TokenStream()
    async with (
        run_activator(build_revision(containerConcurrency=1)) as activator,
        run_pod(stream.handle) as pod,
    ):
        url, body = f"{activator.url}/stream", io.BytesIO(bytes(100_000))
        task = asyncio.ensure_future(
            activator.session.post(url, data=body, headers=name_revision())
        )
        await activator.wait_for_metric("held_requests", 1)
        await activator.put(build_slice(pod.address))
        async with await task as response:
            assert await response.content.readline() == b"first\n"
            assert await activator.read_metric("running_requests") == 1
            stream.finish.set()
            assert await response.read() == b"last\n"
        await activator.wait_for_metric("running_requests", 0)
