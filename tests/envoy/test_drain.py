"""The chart's preStop hook, run against a real gateway."""

import asyncio
import contextlib

import pytest

from ingressctl.providers.envoy.options import GatewayOptions
from ingressctl.proxy.local import envoy
from tests import tiers
from tests.chart.files import CHART
from tests.envoy.backends import Endpoints, TokenStream, serve
from tests.envoy.rig import Rig
from tests.envoy.stream_routes import HOST, INNER, through_hop
from tests.ports import allocate_port


@contextlib.asynccontextmanager
async def run_hook(rig, *, delay=0, limit=300):
    config = (CHART / "files" / "drain.yaml").read_text()
    hook = await asyncio.create_subprocess_exec(
        envoy.find_binary(),
        *("--config-yaml", config.replace("/tmp/", f"{rig.gateway.envoy.directory}/")),
        *("--disable-hot-restart", "--concurrency", "1", "--log-level", "error"),
        env={"DRAIN_DELAY_SECONDS": str(delay), "DRAIN_TIMEOUT_SECONDS": str(limit)},
    )
    try:
        async with asyncio.timeout(60):
            yield hook
    finally:
        if hook.returncode is None:
            hook.kill()
        await hook.wait()


@pytest.fixture
async def rig():
    async with Rig(options=GatewayOptions(internal_port=allocate_port())) as running:
        yield running


@pytest.fixture
async def model(rig):
    tokens = TokenStream()
    async with serve(tokens.handle) as address:
        routes = {route.owner.ref: (route,) for route in through_hop()}
        await rig.gateway.publish(rig.book.replace(routes, Endpoints(address)))
        yield tokens


async def assert_keeps_draining(rig, hook):
    """New requests succeed but lose keep-alive, and the hook does not exit."""
    while True:
        async with rig.client.get(rig.base, headers={"Host": HOST}) as response:
            assert await response.read() == b"first\nlast\n"
            if response.headers.get("Connection") == "close":
                break
        await asyncio.sleep(0.05)
    await asyncio.sleep(0.7)
    assert hook.returncode is None


@pytest.mark.parametrize("host", tiers.sample([HOST, INNER]))
async def test_the_hook_waits_for_a_token_stream(rig, model, host):
    port = rig.port if host == HOST else rig.book.options.internal_port
    stream = await rig.client.get(f"http://127.0.0.1:{port}/stream", headers={"Host": host})
    async with stream, run_hook(rig) as hook:
        await assert_keeps_draining(rig, hook)
        model.finish.set()
        assert await hook.wait() == 0
        assert await stream.read() == b"first\nlast\n"


@pytest.mark.slow
@pytest.mark.usefixtures("model")
async def test_an_idle_gateway_keeps_serving_during_the_delay(rig):
    async with run_hook(rig, delay=300) as hook:
        await assert_keeps_draining(rig, hook)


@pytest.mark.slow
@pytest.mark.usefixtures("model")
async def test_the_hook_stops_waiting_at_the_timeout(rig):
    stream = await rig.client.get(f"{rig.base}/stream", headers={"Host": HOST})
    async with stream, run_hook(rig, limit=0.5) as hook:
        assert await hook.wait() == 0
