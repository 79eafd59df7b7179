"""The activator's probes, against servers on the loopback interface."""

import asyncio
import contextlib
import socket

import pytest

from ingressctl.dataplane.activator.in_cluster import probe_client
from ingressctl.extensions.serving.activator.backends import ProbeOutcome
from ingressctl.extensions.serving.activator.state import (
    MeshConfig,
    PrivateService,
    RevisionSpec,
    RevisionState,
    Timeouts,
)

SPEC = RevisionSpec(Timeouts(300))
STATE = RevisionState(SPEC)
HEALTHY = b"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nqueue"


async def probe(response, state=STATE, *, keeps_open=False):
    """Return the outcome and the request. If it `keeps_open`, wait until the client disconnects."""
    served = asyncio.get_running_loop().create_future()

    async def serve(reader, writer):
        request = await reader.readuntil(b"\r\n\r\n")
        writer.write(response)
        if keeps_open:
            await reader.read()
        writer.close()
        with contextlib.suppress(OSError):
            await writer.wait_closed()
        served.set_result(request)

    async with (
        await asyncio.start_server(serve, "127.0.0.1") as server,
        asyncio.timeout(30),
    ):
        outcome = await probe_client.probe(f"127.0.0.1:{server.sockets[0].getsockname()[1]}", state)
        return outcome, await served


@pytest.mark.parametrize(
    ("response", "expected"),
    [
        (HEALTHY, "HEALTHY"),
        (
            b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nqueue\r\n0\r\n\r\n",
            "HEALTHY",
        ),
        (b"HTTP/1.0 200 OK\r\n\r\nqueue", "HEALTHY"),
        (b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nactivator", "UNHEALTHY"),
        (b"HTTP/1.1 401 Unauthorized\r\nContent-Length: 5\r\n\r\nqueue", "UNHEALTHY"),
        (b"HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n", "UNREACHABLE"),
        (b"SSH-2.0\r\n", "UNREACHABLE"),
        (b"", "UNREACHABLE"),
        (b"HTTP/1.1 101 Switching\r\nConnection: upgrade\r\nUpgrade: a\r\n\r\n", "UNREACHABLE"),
        pytest.param(b"HTTP/1.0 200 OK\r\n\r\n" + b"x" * 100_000, "UNHEALTHY", id="oversized"),
    ],
)
async def test_only_a_queue_proxy_is_healthy(response, expected):
    outcome, _ = await probe(response)
    assert outcome is ProbeOutcome[expected]


async def test_the_client_closes_a_connection_that_the_pod_keeps_open():
    outcome, request = await probe(HEALTHY, keeps_open=True)
    assert outcome is ProbeOutcome.HEALTHY
    assert b"\r\nk-network-probe: queue\r\n" in request.lower()


async def test_a_passthrough_probe_names_the_private_service():
    service, mesh = PrivateService("iris-private.team"), MeshConfig(is_passthrough=True)
    _, request = await probe(HEALTHY, RevisionState(SPEC, service=service, mesh=mesh))
    assert b"\r\nhost: iris-private.team\r\n" in request.lower()
    assert b"\r\nk-passthrough-lb: true\r\n" in request.lower()


async def test_a_refused_connection_is_unreachable():
    with socket.socket() as unlistened:
        unlistened.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{unlistened.getsockname()[1]}"
        outcome = await probe_client.probe(address, STATE)
    assert outcome is ProbeOutcome.UNREACHABLE
