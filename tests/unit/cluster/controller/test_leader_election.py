"""Leader election: takeover after a crash, release on shutdown and timely expiry."""

import asyncio
import contextlib
import time
from collections.abc import AsyncIterator
from typing import Any

import pytest
from aiohttp import web

from ingressctl.cluster.client.rest import RestClient
from ingressctl.cluster.controller.leader_election import LeaderElector, LeaseTiming
from tests.apiserver import statuses
from tests.apiserver.replica import eventually
from tests.apiserver.server import ApiServer
from tests.simulator.api import Api, Client
from tests.simulator.clock import VirtualLoop

pytestmark = pytest.mark.virtual_clock

TERMS = LeaseTiming(duration=1.0, deadline=0.5, period=0.05)


class Candidate:
    """One replica's leader election, and the callbacks that it received."""

    def __init__(self, client: RestClient, identity: str, terms: LeaseTiming = TERMS) -> None:
        self.transitions: list[bool] = []
        self.ended = asyncio.Event()
        self.election = LeaderElector(
            client,
            namespace="kserve",
            name="lock",
            identity=identity,
            on_change=self.transitions.append,
            timing=terms,
        )
        self.task = asyncio.ensure_future(self.election.run(self.ended))

    async def leads(self) -> None:
        await eventually("leading", lambda: self.election.is_leader)

    async def crash(self) -> None:
        self.task.cancel()
        with contextlib.suppress(asyncio.CancelledError):
            await self.task


@contextlib.asynccontextmanager
async def candidate(
    client: RestClient, identity: str, terms: LeaseTiming = TERMS
) -> AsyncIterator[Candidate]:
    made = Candidate(client, identity, terms)
    try:
        yield made
    finally:
        await made.crash()


def holder(server: ApiServer) -> dict[str, Any]:
    lease = server.get("Lease", "lock", "kserve")
    return lease["spec"] if lease else {}


def test_default_timing_fails_over_within_20_seconds() -> None:
    """A standby waits at most 15 seconds and one retry period. A leader has 5 seconds to stop."""
    terms = LeaseTiming()
    assert terms.duration + terms.period < 20
    assert terms.deadline < terms.duration


async def test_one_leads_and_the_other_waits(server: ApiServer, client: RestClient) -> None:
    async with candidate(client, "a") as one:
        await one.leads()
        async with candidate(client, "b") as other:
            await asyncio.sleep(TERMS.duration * 2)
            assert (one.transitions, other.transitions) == ([True], [])
            assert holder(server)["leaseTransitions"] == 1


async def test_after_a_crash_the_other_one_leads(server: ApiServer, client: RestClient) -> None:
    async with candidate(client, "a") as one, candidate(client, "b") as other:
        await eventually("somebody", lambda: one.election.is_leader or other.election.is_leader)
        leader, follower = (one, other) if one.election.is_leader else (other, one)
        await leader.crash()
        crashed = time.monotonic()
        await follower.leads()
        assert time.monotonic() - crashed > TERMS.duration - TERMS.period * 2
        assert holder(server)["leaseTransitions"] == 2


async def test_at_a_clean_end_the_other_one_leads_at_once(
    server: ApiServer, client: RestClient
) -> None:
    terms = LeaseTiming(period=0.05)
    async with candidate(client, "a", terms) as one:
        await one.leads()
        async with candidate(client, "b", terms) as other:
            one.ended.set()
            await one.task
            assert not one.election.is_leader
            assert holder(server)["holderIdentity"] in ("", "b")
            async with asyncio.timeout(terms.deadline):
                await other.leads()
    assert one.transitions == [True, False]


async def test_a_server_that_is_silent_does_not_end_the_election(
    server: ApiServer, client: RestClient
) -> None:
    """While renewals hang, the replica gives up leadership in time, and regains it later."""
    async with candidate(client, "a") as one:
        await one.leads()
        began = time.monotonic()
        server.pause()
        await eventually("reported", lambda: one.transitions == [True, False])
        assert time.monotonic() - began < TERMS.duration  # nobody else can lead yet
        server.resume()
        await eventually("reported again", lambda: one.transitions == [True, False, True])
        assert not one.task.done()


@pytest.mark.parametrize("silent_method", ["GET", "PUT"])
def test_two_silent_connections_do_not_cost_the_leadership(silent_method: str) -> None:
    silent: list[str] = []

    class SilentClient(Client):
        async def _send(self, method: str, *args: Any) -> bytes:
            if method in silent:
                silent.remove(method)
                await asyncio.Event().wait()
            return await super()._send(method, *args)

    async def lead() -> list[bool]:
        api = Api(loop)
        metadata = {"name": "lock", "namespace": "kserve"}
        api.put({"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": metadata})
        async with candidate(SilentClient(api, lambda: 0.01), "a", LeaseTiming()) as leader:
            await leader.leads()
            silent.extend([silent_method] * 2)
            await asyncio.sleep(30)
            return leader.transitions

    with contextlib.closing(VirtualLoop()) as loop, loop.replace_clocks():
        assert loop.run_until_complete(lead()) == [True]
    assert not silent


async def test_late_renewal_reports_lost_and_regained_leadership(
    server: ApiServer, client: RestClient
) -> None:
    """Writes that were refused between the two periods of leadership must be retried."""
    async with candidate(client, "a", LeaseTiming(duration=5.0, deadline=0.3, period=0.05)) as one:
        await one.leads()
        server.pause()
        await asyncio.sleep(0.45)
        server.resume()
        await eventually("reported", lambda: one.transitions == [True, False, True])


async def test_a_clean_end_is_not_held_up_by_a_slow_server(
    server: ApiServer, client: RestClient
) -> None:
    terms = LeaseTiming(duration=60.0, deadline=50.0, period=0.01)
    async with candidate(client, "a", terms) as one:
        await one.leads()
        server.pause()
        await asyncio.sleep(0.1)
        one.ended.set()
        async with asyncio.timeout(terms.deadline / 2):
            await one.task
        server.resume()


@pytest.mark.parametrize("code", [409, 429, 500])
async def test_refused_renewals_are_tried_again(
    server: ApiServer, client: RestClient, code: int
) -> None:
    def refuse(verb: str, plural: str) -> web.StreamResponse | None:
        if verb != "update" or plural != "leases":
            return None
        return web.json_response(statuses.build_status(code, "no"), status=code)

    async with candidate(client, "a") as one:
        await one.leads()
        server.faults.append(refuse)
        await eventually("lost", lambda: not one.election.is_leader)
        server.faults.clear()
        await one.leads()


async def test_lease_of_another_holder_is_not_renewed(
    server: ApiServer, client: RestClient
) -> None:
    async with candidate(client, "a") as one:
        await one.leads()
        server.patch(
            "Lease", "lock", {"spec": {"holderIdentity": "b"}}, namespace="kserve", manager="b"
        )
        await eventually("silent", lambda: not one.election.is_leader)
        assert holder(server)["holderIdentity"] == "b"
