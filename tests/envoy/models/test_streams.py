"""Slow, long and failing responses, through the gateway's hops and the activator."""

import asyncio
import contextlib
import shlex
import sys
from pathlib import Path

import aiohttp
import pytest

from ingressctl.dataplane.activator.server import ActivatorServer
from ingressctl.providers.envoy.upstream import backpressure
from ingressctl.proxy.local.command_backends import Command, CommandBackends
from ingressctl.proxy.local.replica_set import Reporter
from tests.envoy.local_proxy import TIMEOUT_SECONDS
from tests.envoy.models.host import CHAT, serve
from tests.model_manifests import domain, service

SERVER = shlex.join([sys.executable, str(Path(__file__).with_name("stream_server.py"))])

each_mode = pytest.mark.parametrize("mode", ["Standard", "Knative"])


@contextlib.asynccontextmanager
async def run_model(folder, mode, **predictor):
    member, log = service("a", "llm", mode=mode), []
    member["spec"]["predictor"] |= {"minReplicas": 1, **predictor}
    reporter = Reporter(log.append, log.append)
    commands = CommandBackends([Command("a-predictor", "", SERVER)], ActivatorServer(), reporter)
    async with serve(folder, [domain(), member], {}, commands=commands) as host:
        yield host


async def stream(host, **behavior):
    body = {"model": "llm", **behavior}
    async with host.session.post(CHAT, json=body, timeout=aiohttp.ClientTimeout()) as response:
        text = await response.text()
        assert response.status in (200, 504), text
        return response.status, text.endswith("[DONE]\n\n")


@pytest.mark.slow
@each_mode
async def test_a_timeout_limits_only_the_start_of_a_response(tmp_path, mode):
    async with run_model(tmp_path, mode, timeout=2) as host, asyncio.timeout(TIMEOUT_SECONDS):
        while await stream(host) != (200, True):  # the server may take longer to start
            pass
        results = await asyncio.gather(stream(host, pause=3.5), stream(host, start=30))
        assert results == [(200, True), (504, False)]


@pytest.mark.soak
@each_mode
async def test_slow_answers_and_long_streams_succeed_by_default(tmp_path, mode):
    async with run_model(tmp_path, mode) as host:
        results = await asyncio.gather(stream(host, start=70), stream(host, pause=310))
        assert results == [(200, True), (200, True)]


@each_mode
async def test_a_crash_closes_the_stream_and_counts_as_a_failure(tmp_path, monkeypatch, mode):
    monkeypatch.setattr(
        backpressure, "CLOSE_DELAY_SECONDS", 10 * TIMEOUT_SECONDS
    )  # no hop may wait
    async with run_model(tmp_path, mode) as host, asyncio.timeout(TIMEOUT_SECONDS):
        assert await stream(host) == (200, True)
        with pytest.raises(aiohttp.ClientPayloadError):
            await stream(host, pause=0.5, crash=True)
        abandoned = await host.session.post(CHAT, json={"model": "llm", "pause": 60})
        abandoned.close()
        while await host.get_metric("envoy_model_requests") < 3:
            await asyncio.sleep(0.05)
        backend = "a-predictor" if mode == "Standard" else "a-predictor-00001"
        for code, count in ((200, 2), (502, 1)):
            assert (
                await host.get_metric("envoy_model_requests", backend=backend, code=code) == count
            )
