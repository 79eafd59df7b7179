"""A starting pod is used once its model listens, while the queue-proxy still holds the probe."""

import asyncio
import contextlib
import socket

import pytest

from ingressctl.dataplane.activator.in_cluster import probe_client
from ingressctl.dataplane.activator.in_cluster.port_watcher import PortWatcher
from ingressctl.extensions.serving.activator import parsing
from ingressctl.extensions.serving.activator.backends import ProbeOutcome
from ingressctl.extensions.serving.activator.state import Pods, RevisionState
from tests.apiserver.replica import TIMEOUT_SECONDS, eventually

LOOPBACK = "127.0.0.1"
DEFAULT_PROBE = {"tcpSocket": {"port": 0}, "successThreshold": 1}
NOT_READY = b"HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n"
HEALTHY = b"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nqueue"


def build_container(port=None, **probe):
    ports = {"ports": [{"containerPort": port}]} if port else {}
    return {"readinessProbe": DEFAULT_PROBE | probe, **ports}


def parse(*containers):
    return parsing.parse_revision({"spec": {"containers": containers}})


class StartingPod:
    """The queue-proxy holds a probe until `response` is set, and `model` does not listen yet.

    `attempts` are the finished connection attempts to the model.
    """

    def __init__(self, model, attempts):
        self.model, self.attempts = model, attempts
        self.response = asyncio.get_running_loop().create_future()
        self.address = ""

    async def serve(self, reader, writer):
        with contextlib.closing(writer):
            await reader.readuntil(b"\r\n\r\n")
            writer.write(await self.response)

    def start_probe(self, *, is_pod=True):
        spec = parse(build_container(self.model.getsockname()[1]))
        pods = Pods(not_ready=frozenset({self.address} if is_pod else ()))
        probe = probe_client.probe(PortWatcher(), self.address, RevisionState(spec, pods))
        return asyncio.create_task(asyncio.wait_for(probe, TIMEOUT_SECONDS))


@pytest.fixture
async def pod(monkeypatch):
    loop, attempts = asyncio.get_running_loop(), []
    connect = loop.create_connection

    async def record_attempt(protocol, host, port):
        try:
            return await connect(protocol, host, port)
        finally:
            if port == model_port:
                attempts.append(port)

    monkeypatch.setattr(loop, "create_connection", record_attempt)
    with socket.socket() as model:
        model.bind((LOOPBACK, 0))
        model_port, result = model.getsockname()[1], StartingPod(model, attempts)
        async with await asyncio.start_server(result.serve, LOOPBACK) as server:
            result.address = f"{LOOPBACK}:{server.sockets[0].getsockname()[1]}"
            yield result
            result.response.cancel()


async def test_a_port_that_opens_makes_the_pod_healthy(pod):
    probe = pod.start_probe()
    await eventually("the model refuses twice", lambda: len(pod.attempts) > 1)
    assert not probe.done()
    pod.model.listen()
    assert await probe is ProbeOutcome.HEALTHY


async def test_a_port_that_never_refused_may_be_a_sidecar_and_proves_nothing(pod):
    pod.model.listen()
    probe = pod.start_probe()
    await eventually("the port accepts", lambda: pod.attempts)
    pod.response.set_result(NOT_READY)
    assert (await probe, len(pod.attempts)) == (ProbeOutcome.UNREACHABLE, 1)


async def test_the_queue_proxy_decides_for_a_model_that_listens_only_on_loopback(pod):
    probe = pod.start_probe()
    await eventually("the model refuses", lambda: pod.attempts)
    pod.response.set_result(HEALTHY)
    assert await probe is ProbeOutcome.HEALTHY


async def test_only_a_starting_pod_is_watched(pod):
    probe = pod.start_probe(is_pod=False)
    await asyncio.sleep(0.05)
    pod.response.set_result(NOT_READY)
    assert (await probe, pod.attempts) == (ProbeOutcome.UNREACHABLE, [])


@pytest.mark.parametrize(
    ("containers", "port"),
    [
        ([build_container()], 8080),
        ([{}, build_container(9000)], 9000),
        ([build_container(9000), build_container()], 0),
        ([build_container(successThreshold=2)], 0),
        ([build_container(periodSeconds=10)], 0),
        ([build_container(tcpSocket={"port": 9000})], 0),
        ([{"readinessProbe": {"httpGet": {"port": 0}, "successThreshold": 1}}], 0),
        ([{}], 0),
    ],
)
def test_only_the_default_probe_is_replaced(containers, port):
    assert parse(*containers).ready_port == port
