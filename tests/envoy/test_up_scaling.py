"""`up --run` with a real Envoy and real backend processes."""

import asyncio
import contextlib
import io
import os
import shlex
import signal
import subprocess
import sys
from pathlib import Path

import aiohttp
import grpc
import pytest
import yaml

from ingressctl.core.model import Service
from ingressctl.dataplane.activator import revision
from ingressctl.dataplane.activator.server import ActivatorServer
from ingressctl.proxy.local import replica_set
from ingressctl.proxy.local.command_backends import Command, CommandBackends
from ingressctl.proxy.local.replica_set import Reporter
from ingressctl.proxy.local.up import InvalidInputError
from tests.envoy import backends
from tests.envoy.local_proxy import TIMEOUT_SECONDS, manifest, running
from tests.ports import allocate_port

HOST = "m-ns.example.com"
BACKEND = shlex.join([sys.executable, str(Path(__file__).with_name("scaled_backend.py"))])
EXAMPLES = Path(__file__).parents[2] / "examples"


def write(path, *, window="6s", port_name="http", **predictor):
    config, service, backend = yaml.safe_load_all(manifest())
    service["metadata"]["annotations"] = {"autoscaling.knative.dev/window": window}
    service["spec"]["predictor"].update({"minReplicas": 0, "maxReplicas": 1, **predictor})
    backend["spec"]["ports"][0]["name"] = port_name
    path.write_text(yaml.safe_dump_all([config, service, backend]))


class Client:
    def __init__(self, run, session, log):
        self.run, self.session, self.log = run, session, log

    @property
    def activator_port(self):
        return self.run.up.options.commands.get_address(Service("ns", "m-predictor")).port

    async def get(self, path="/", **options):
        async with self.session.get(path, **options) as response:
            body = await (response.json() if response.status == 200 else response.text())
            return response.status, body

    async def wait_for_log(self, text):
        await self.run.until(lambda: any(text in line for line in self.log))


@contextlib.asynccontextmanager
async def serving(folder, command=BACKEND, **settings):
    write(folder / "m.yaml", **settings)
    log = []
    commands = CommandBackends(
        [Command("m-predictor", "", command)], ActivatorServer(), Reporter(log.append, log.append)
    )
    async with (
        running(folder / "m.yaml", commands=commands) as run,
        aiohttp.ClientSession(
            f"http://127.0.0.1:{run.port}",
            headers={"Host": HOST},
            connector=aiohttp.TCPConnector(limit=0),
        ) as session,
    ):
        yield Client(run, session, log)


def is_running(pid):
    state = subprocess.run(["ps", "-o", "stat=", "-p", str(pid)], capture_output=True, check=False)
    return state.stdout.strip()[:1] not in (b"", b"Z")


async def wait_until_gone(*pids):
    async with asyncio.timeout(TIMEOUT_SECONDS):
        while any(map(is_running, pids)):
            await asyncio.sleep(0.2)


@pytest.mark.slow
async def test_a_command_starts_on_demand_scales_with_load_and_stops_when_idle(tmp_path):
    async with serving(tmp_path, containerConcurrency=2, maxReplicas=2) as client:
        assert not any("scaling" in line for line in client.log)
        pids = set()
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while len(pids) < 2:
                results = await asyncio.gather(*(client.get("/?sleep=0.05") for _ in range(40)))
                assert {status for status, _ in results} == {200}
                assert max(body["active"] for _, body in results) == 2
                pids |= {body["pid"] for _, body in results}
        await client.wait_for_log("from 0 to 1: a request arrived")
        await client.wait_for_log("the maximum is 2")
        await client.wait_for_log("to 0: no load for 6s")
        await wait_until_gone(*pids)
        status, body = await client.get()
        assert status == 200
    assert not is_running(body["pid"])


@pytest.mark.slow
async def test_an_affinity_key_keeps_its_replica(tmp_path):
    async with serving(tmp_path, minReplicas=2, maxReplicas=2) as client:

        async def list_pids(key):
            headers = {"X-Ingressctl-Affinity": key}
            return {(await client.get(headers=headers))[1]["pid"] for _ in range(4)}

        async with asyncio.timeout(TIMEOUT_SECONDS):
            while len(await list_pids("")) < 2:
                await asyncio.sleep(0.1)
        pids = [await list_pids(f"key-{number}") for number in range(24)]
        assert (set(map(len, pids)), len(set.union(*pids))) == ({1}, 2)


@pytest.mark.slow
async def test_streams_occupy_a_slot_until_they_end(tmp_path):
    async with serving(tmp_path, containerConcurrency=1) as client:
        async with client.session.ws_connect("/ws") as channel:
            waiting = asyncio.create_task(client.get(data=io.BytesIO(b"x" * 5_000_000)))
            for text in "abcde":
                await asyncio.sleep(0.05)
                await channel.send_str(text)
                assert await channel.receive_str() == text
            assert not waiting.done()
        assert (await waiting)[1]["size"] == 5_000_000
        async with client.session.get("/stream") as response:
            waiting = asyncio.create_task(client.get())
            for _ in range(4):
                assert await response.content.readline() == b"token\n"
            assert not waiting.done()
        assert (await waiting)[0] == 200


async def test_grpc_streams_in_both_directions(tmp_path):
    async with serving(tmp_path, f"{BACKEND} grpc", port_name="grpc", containerConcurrency=1) as up:
        options = [("grpc.default_authority", HOST)]
        async with grpc.aio.insecure_channel(f"127.0.0.1:{up.run.port}", options) as channel:
            for _ in range(2):
                call = channel.stream_stream("/test/Echo")()
                for message in (b"one", b"two"):
                    await call.write(message)
                    assert await call.read() == message
                await call.done_writing()
                assert await call.code() is grpc.StatusCode.OK


async def test_a_client_cannot_choose_the_upstream(tmp_path):
    async with backends.serve(backends.reply("decoy")) as decoy, serving(tmp_path) as client:
        headers = {
            "x-envoy-original-dst-host": f"{decoy.host}:{decoy.port}",
            "x-ingressctl-revision": "other.ns",
        }
        for port in (client.run.port, client.activator_port):
            url = f"http://127.0.0.1:{port}/"
            async with aiohttp.request("GET", url, headers={"Host": HOST, **headers}) as response:
                assert "pid" in await response.text()


@pytest.mark.slow
async def test_a_failing_command_is_reported_and_retried(tmp_path):
    fixed = tmp_path / "fixed"
    command = f"test -e {fixed} && exec {BACKEND}; echo no such model; exit 3"
    async with serving(tmp_path, command) as client:
        cause = "the backend command exited with code 3 before it listened on $PORT"
        assert await client.get() == (503, f"m-predictor.ns: {cause}")
        assert "  no such model" in client.log
        fixed.touch()
        await client.run.status_becomes(HOST, 404)


@pytest.mark.slow
async def test_a_command_that_never_listens_fills_the_queue_and_times_out(tmp_path, monkeypatch):
    monkeypatch.setattr(replica_set, "SLOW_START_SECONDS", 0.1)
    monkeypatch.setattr(revision, "MAX_REQUESTS", 2)
    async with serving(tmp_path, "sleep 600", timeout=5) as client:
        assert sorted(await asyncio.gather(*(client.get() for _ in range(3)))) == [
            (503, "m-predictor.ns: pending request queue full (2 requests)"),
            *[(504, "m-predictor.ns: request timeout (5s): no replica became ready")] * 2,
        ]
        await client.wait_for_log("it must listen on 127.0.0.1 at the port in $PORT")


@pytest.mark.slow
async def test_changed_settings_apply_to_the_running_replica(tmp_path):
    async with serving(tmp_path, window="60s") as client:
        _, before = await client.get()
        write(tmp_path / "m.yaml", window="1s")
        await client.run.wait_for_log("rejected: m-predictor.ns: expected 6s <= 1s <= 1h0m0s")
        write(tmp_path / "m.yaml", window="60s", timeout=2)
        await client.run.wait_for_log("the files are valid again")
        assert (await client.get())[1]["pid"] == before["pid"]
        url = f"http://127.0.0.1:{client.activator_port}"
        async with aiohttp.request("GET", f"{url}/?sleep=60") as response:
            assert response.status == 504
            assert "(2s): the response did not finish" in await response.text()
        async with aiohttp.request("GET", f"{url}/stream") as response:
            with pytest.raises(aiohttp.ClientPayloadError):
                await response.read()


async def test_invalid_settings_prevent_the_start(tmp_path):
    with pytest.raises(InvalidInputError, match=r"invalid value: soon: autoscaling\.knative\.dev"):
        async with serving(tmp_path, window="soon"):
            pass


@pytest.mark.slow
async def test_no_process_survives_when_up_is_killed(tmp_path):
    port, child = allocate_port(), tmp_path / "child"
    command = f"sleepy-predictor=sleep 600 & echo $! >{child}; {BACKEND}"
    up = await asyncio.create_subprocess_exec(
        *(sys.executable, "-m", "ingressctl", "up", "--port", str(port), "--run", command),
        *("-f", str(EXAMPLES / "scale-to-zero.yaml"), "--assume", "ready"),
        stderr=subprocess.PIPE,
    )
    try:
        async with asyncio.timeout(TIMEOUT_SECONDS):
            await up.stderr.readuntil(b"try: curl")
        headers = {"Host": "sleepy.demo.example.com"}
        async with aiohttp.request("GET", f"http://127.0.0.1:{port}/", headers=headers) as response:
            pid = (await response.json())["pid"]
    finally:
        up.kill()
        await up.communicate()
    await wait_until_gone(pid, int(child.read_text()))


@pytest.mark.slow
async def test_a_client_that_disconnects_leaves_the_queue(tmp_path):
    async with serving(tmp_path, "sleep 600", timeout=600) as client:
        waiting = asyncio.create_task(client.get())
        await client.wait_for_log("from 0 to 1")
        waiting.cancel()
        await client.wait_for_log("from 1 to 0")


def probed(**probes):
    return [{"name": "kserve-container", "image": "m", **probes}]


@pytest.mark.slow
@pytest.mark.parametrize("field", ["readinessProbe", "startupProbe"])
async def test_requests_wait_until_the_probe_passes(tmp_path, monkeypatch, field):
    monkeypatch.setattr(replica_set, "SLOW_START_SECONDS", 0.1)
    monkeypatch.setenv("LOADING", str(loading := tmp_path / "loading"))
    loading.touch()
    containers = probed(**{field: {"httpGet": {"path": "/", "port": 8080}}})
    async with serving(tmp_path, containers=containers) as client:
        request = asyncio.create_task(client.get())
        await client.wait_for_log("is not ready after 0.1s: GET '/' returned 503")
        assert not request.done()
        loading.unlink()
        assert (await request)[0] == 200


async def test_a_grpc_probe_delays_the_first_call(tmp_path, monkeypatch):
    monkeypatch.setattr(replica_set, "SLOW_START_SECONDS", 0.1)
    monkeypatch.setenv("LOADING", str(loading := tmp_path / "loading"))
    loading.touch()
    containers = probed(readinessProbe={"grpc": {"port": 8080, "service": "m"}})
    async with (
        serving(tmp_path, f"{BACKEND} grpc", port_name="grpc", containers=containers) as up,
        grpc.aio.insecure_channel(
            f"127.0.0.1:{up.run.port}", [("grpc.default_authority", HOST)]
        ) as channel,
    ):
        call = channel.stream_stream("/test/Echo")(iter([b"one"]))
        await up.wait_for_log("the gRPC health check did not report SERVING")
        loading.unlink()
        assert [message async for message in call] == [b"one"]


async def test_a_command_that_never_becomes_ready_fails_its_requests(tmp_path, monkeypatch):
    containers = probed(readinessProbe={"httpGet": {"path": "/missing", "port": 8080}})
    monkeypatch.setattr(replica_set, "SLOW_START_SECONDS", 0.1)
    async with serving(
        tmp_path, f"echo $$ >{tmp_path}/pid; exec {BACKEND}", containers=containers
    ) as client:
        request = asyncio.create_task(client.get())
        await client.wait_for_log("GET '/missing' returned 404")
        os.kill(int((tmp_path / "pid").read_text()), signal.SIGKILL)
        cause = "the backend command was killed by signal 9 before it was ready"
        assert await request == (503, f"m-predictor.ns: {cause}")
