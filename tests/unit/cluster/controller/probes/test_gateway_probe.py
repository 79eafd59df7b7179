"""Gateways are probed until they serve a route, and the owner is then requeued."""

import asyncio
from collections.abc import AsyncIterator

import pytest
from aiohttp import web

from ingressctl.api.refs import Ref
from ingressctl.cluster.controller.probes import gateway_probe
from ingressctl.cluster.controller.probes.gateway_probe import GatewayProber
from ingressctl.reconcile.writes.gateway_probes import GatewayProbe

OWNER = Ref("serving.kserve.io", "InferenceService", "team-a", "iris")
HOST = "iris.team-a.example.com"
TIMEOUT_SECONDS = 30
UNREACHABLE = "127.0.0.1:1"


class Gateway:
    """Responds with 404 until a test sets another response."""

    def __init__(self) -> None:
        self.hosts: list[str] = []
        self.status = 404
        self.headers: dict[str, str] = {}
        self.address = ""

    async def respond(self, request: web.BaseRequest) -> web.StreamResponse:
        self.hosts.append(request.headers["Host"])
        return web.Response(status=self.status, headers=self.headers)


@pytest.fixture
async def gateway() -> AsyncIterator[Gateway]:
    gateway = Gateway()
    runner = web.ServerRunner(web.Server(gateway.respond))
    await runner.setup()
    site = web.TCPSite(runner, "127.0.0.1", 0)
    await site.start()
    gateway.address = f"127.0.0.1:{runner.addresses[0][1]}"
    yield gateway
    await runner.cleanup()


class Owner:
    """A service whose routes are probed. It records when the prober requeues it."""

    def __init__(self) -> None:
        self.requeued = asyncio.Event()
        self.prober = GatewayProber(self._requeue)

    def _requeue(self, ref: Ref) -> None:
        assert ref == OWNER
        self.requeued.set()

    def watch(self, *addresses: str, restart: bool = False) -> None:
        probes = tuple(GatewayProbe("kserve/public", address, HOST) for address in addresses)
        self.prober.watch(OWNER, probes, restart=restart)

    async def wait_for_requeue(self) -> None:
        async with asyncio.timeout(TIMEOUT_SECONDS):
            await self.requeued.wait()

    async def wait_for_result(self) -> None:
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while self.prober.get_result(OWNER) is None:
                await asyncio.sleep(0.01)


@pytest.fixture
async def owner() -> AsyncIterator[Owner]:
    owner = Owner()
    yield owner
    await owner.prober.stop()


async def test_the_owner_is_requeued_when_the_gateway_serves_the_host(
    gateway: Gateway, owner: Owner
) -> None:
    owner.watch(gateway.address)
    await owner.wait_for_result()
    result = owner.prober.get_result(OWNER)
    assert result is not None
    assert result.follows is False
    assert not owner.requeued.is_set()
    for part in ("kserve/public", gateway.address, HOST, "404"):
        assert part in result.text
    gateway.status = 403  # a policy denies the request, so the route exists
    await owner.wait_for_requeue()
    result = owner.prober.get_result(OWNER)
    assert result is not None
    assert result.follows is True
    assert set(gateway.hosts) == {HOST}
    assert len(gateway.hosts) > gateway_probe.SUCCESS_THRESHOLD


@pytest.mark.parametrize("status", [404, 503])
async def test_error_status_from_the_model_passes_the_probe(
    gateway: Gateway, owner: Owner, status: int
) -> None:
    """A model without a handler for `/` returns 404 through a working route."""
    gateway.status, gateway.headers = status, {gateway_probe.UPSTREAM_HEADER: "3"}
    owner.watch(gateway.address)
    await owner.wait_for_requeue()


async def test_every_gateway_must_pass_the_probe(gateway: Gateway, owner: Owner) -> None:
    gateway.status = 200
    owner.watch(gateway.address, UNREACHABLE)
    await owner.wait_for_result()
    result = owner.prober.get_result(OWNER)
    assert result is not None
    assert result.follows is None, "an unreachable gateway gives no verdict"
    assert UNREACHABLE in result.text
    assert not owner.requeued.is_set()


async def test_changed_routes_reset_the_probe_result(gateway: Gateway, owner: Owner) -> None:
    gateway.status = 200
    owner.watch(gateway.address)
    await owner.wait_for_requeue()
    owner.watch(gateway.address)
    assert owner.prober.get_result(OWNER) is not None
    owner.watch(gateway.address, restart=True)
    assert owner.prober.get_result(OWNER) is None
    owner.prober.forget(OWNER)
    assert owner.prober.get_result(OWNER) is None
