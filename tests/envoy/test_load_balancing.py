"""Requests avoid failing and busy endpoints, and are never delivered twice."""

import asyncio
import contextlib

import pytest
from aiohttp import web

from ingressctl.providers.envoy.options import GatewayOptions
from tests.envoy.backends import infer, refuse_connections, reply, route_to, send_load, serve
from tests.envoy.fleet import wait_until
from tests.envoy.rig import Rig


@pytest.mark.slow
@pytest.mark.parametrize("refusing", [1, 2])
async def test_refused_connections_fail_no_request(rig, refusing):
    with contextlib.ExitStack() as stack:
        dead = [stack.enter_context(refuse_connections()) for _ in range(refusing)]
        async with serve(reply("ok", delay=0.002)) as alive:
            await route_to(rig, alive, *dead)
            assert await send_load(rig) == {"ok": 1000}


async def test_large_bodies_are_retried_if_they_fit_the_buffer():
    async with Rig(options=GatewayOptions(buffer_mib=4)) as rig, serve(reply("ok")) as alive:
        with refuse_connections() as dead:
            await route_to(rig, alive, dead)
            assert await send_load(rig, 20, body=b"x" * (3 << 20)) == {"ok": 20}


async def test_an_endpoint_with_unfinished_requests_is_avoided(rig):
    arrivals, release = asyncio.Queue(), asyncio.Event()

    async def stall(request):
        arrivals.put_nowait("busy")
        await release.wait()
        return web.Response(text="busy")

    async with serve(stall) as busy, serve(reply("free")) as free:
        await route_to(rig, busy, free)
        requests = []
        for _ in range(200):
            requests.append(asyncio.create_task(infer(rig)))
            requests[-1].add_done_callback(arrivals.put_nowait)
            await asyncio.wait_for(arrivals.get(), 20)
        release.set()
        assert (await asyncio.gather(*requests)).count("free") >= 140


async def test_an_endpoint_that_returns_503_does_not_attract_traffic(rig):
    async with serve(reply("", status=503)) as failing, serve(reply("ok", delay=0.002)) as alive:
        await route_to(rig, failing, alive)
        assert (await send_load(rig, 400, clients=4))["ok"] >= 300


@pytest.mark.parametrize("failure", ["close", 500, 503])
async def test_a_request_that_reached_a_model_is_not_retried(rig, failure):
    received = []

    async def fail(request):
        received.append(await request.read())
        if failure == "close":
            request.transport.abort()
            return web.Response()
        return web.Response(status=failure)

    async with serve(fail) as first, serve(fail) as second:
        await route_to(rig, first, second)
        sent = [b"%d" % number for number in range(20)]
        for body in sent:
            assert await infer(rig, body) in (500, 503)
    assert received == sent


async def test_envoy_closes_idle_connections_before_the_model_server(rig):
    transports = []

    async def record(request):
        transports.append(request.transport)
        return web.Response(text="ok")

    async with serve(record) as address:
        await route_to(rig, address)
        assert await infer(rig) == "ok"
        await wait_until(transports[0].is_closing)
        assert await infer(rig) == "ok"
