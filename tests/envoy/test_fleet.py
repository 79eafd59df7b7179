"""In-cluster Envoys: mutual TLS, complete snapshots and lossless replica changes."""

import asyncio
import contextlib
import ssl
from collections.abc import AsyncIterator
from datetime import UTC, datetime, timedelta

import aiohttp
import grpc
import pytest
from envoy.service.discovery.v3 import discovery_pb2

from ingressctl.core.results.outcome import PrunePolicy
from ingressctl.proxy.local.echo_servers import EchoIdentity, EchoServers
from ingressctl.proxy.xds.server import METHOD, SERVICE
from tests.envoy import route_builders
from tests.envoy.fleet import HOST, Replica, issue_certificates, run_envoy, service, wait_until
from tests.envoy.fleet_client import Client, succeeding
from tests.ports import allocate_port

ONE, OTHER = (EchoIdentity(name, "ns", 80, h2=False) for name in ("one", "other"))


@pytest.fixture
async def stubs() -> AsyncIterator[EchoServers]:
    made = EchoServers()
    await made.serve([ONE, OTHER])
    yield made
    await made.stop()


def placed(replica: Replica, stubs: EchoServers) -> Replica:
    """Two services without routes, before the initial sync is complete."""
    for identity in (ONE, OTHER):
        address = stubs.get_address(identity)
        assert address is not None
        replica.put(*service(identity.service, address))
    return replica


def filled(replica: Replica, stubs: EchoServers) -> Replica:
    placed(replica, stubs).set_routes(route("one"), route("other"))
    return replica


def route(name: str, target: str = "") -> route_builders.Route:
    return route_builders.route(
        name, route_builders.group(f"{name}.example.com", route_builders.to(target or name))
    )


@pytest.fixture
def gateway_port() -> int:
    return allocate_port()


@pytest.fixture
async def client(gateway_port: int) -> AsyncIterator[Client]:
    async with aiohttp.ClientSession() as session:
        yield Client(gateway_port, session)


@pytest.fixture
def ports() -> list[int]:
    return [allocate_port(), allocate_port()]


async def test_routes_are_unacked_before_xds_starts(
    stubs: EchoServers, gateway_port: int, ports: list[int]
) -> None:
    """Envoys of the previous process may be running without these routes."""
    replica = filled(Replica(ports[0], gateway_port, reconnect_grace=15.0), stubs)
    owner = route_builders.owner("one").ref
    replica.proxies.complete()
    assert replica.proxies.has_unacked_routes(owner)
    await asyncio.sleep(0)
    assert replica.proxies.has_unacked_routes(owner)


async def test_nothing_is_served_before_the_initial_sync(
    stubs: EchoServers, client: Client, gateway_port: int, ports: list[int]
) -> None:
    data = issue_certificates()
    replica = filled(Replica(ports[0], gateway_port), stubs)
    replica.set_certificates(data)
    replica.begin()
    async with run_envoy(ports[:1], data):
        await asyncio.sleep(1)
        assert replica.proxies.unready
        assert await client.get("one") == 0
        replica.proxies.complete()
        await client.answers("one")
        await client.answers("other")
    await replica.end()


async def test_xds_rejects_clients_without_a_trusted_certificate(
    stubs: EchoServers, gateway_port: int, ports: list[int]
) -> None:
    data, stranger = issue_certificates(), issue_certificates()
    replica = filled(Replica(ports[0], gateway_port), stubs)
    replica.set_certificates(data)
    replica.proxies.complete()
    await replica.serve()
    target = f"localhost:{ports[0]}"
    options = [("grpc.ssl_target_name_override", HOST)]
    for credentials, admitted in (
        (grpc.ssl_channel_credentials(data["ca.crt"]), False),
        (_credentials(data["ca.crt"], stranger), False),
        (_credentials(data["ca.crt"], data), True),
    ):
        async with grpc.aio.secure_channel(target, credentials, options) as channel:
            assert await _is_answered(channel) == admitted
    async with grpc.aio.insecure_channel(target) as channel:
        assert not await _is_answered(channel)
    await replica.end()


async def _is_answered(channel: grpc.aio.Channel) -> bool:
    call = channel.stream_stream(f"/{SERVICE}/{METHOD}")()
    try:
        await call.write(_asking())
        return bool(await call.read())
    except grpc.RpcError:
        return False


def _credentials(authority: bytes, data: dict[str, bytes]) -> grpc.ChannelCredentials:
    return grpc.ssl_channel_credentials(authority, data["client.key"], data["client.crt"])


def _asking() -> bytes:
    kind = "type.googleapis.com/envoy.config.cluster.v3.Cluster"
    made: bytes = discovery_pb2.DeltaDiscoveryRequest(type_url=kind).SerializeToString()
    return made


async def test_certificates_are_renewed_without_a_restart(
    stubs: EchoServers, client: Client, gateway_port: int, ports: list[int]
) -> None:
    """Open streams and requests continue, and new connections need the new certificate."""
    now = datetime.now(UTC)
    data = issue_certificates(now - timedelta(days=6, hours=12))
    replica = filled(Replica(ports[0], gateway_port), stubs)
    replica.set_certificates(data)
    replica.proxies.complete()
    await replica.serve()
    fresh = issue_certificates(now, old=data)
    assert fresh["server.crt"] != data["server.crt"]
    assert fresh["ca.crt"] == data["ca.crt"]
    async with run_envoy(ports[:1], data):
        await client.answers("other")
        async with client.steadily("other"):
            replica.set_certificates(fresh)
            replica.set_routes(route("one", "other"))
            await wait_until(
                lambda: not replica.proxies.has_unacked_routes(route_builders.owner("one").ref)
            )
            assert await _shown(ports[0], fresh) == fresh["server.crt"]
    await replica.end()


async def _shown(port: int, data: dict[str, bytes]) -> bytes:
    """The certificate that the server shows to a new connection."""
    context = ssl.create_default_context(cadata=data["ca.crt"].decode())
    context.check_hostname = False
    _, writer = await asyncio.open_connection("127.0.0.1", port, ssl=context)
    shown = writer.get_extra_info("ssl_object").getpeercert(binary_form=True)
    writer.close()
    return ssl.DER_cert_to_PEM_cert(shown).encode()


async def test_another_replica_takes_over_without_a_dropped_request(
    stubs: EchoServers, client: Client, gateway_port: int, ports: list[int]
) -> None:
    """Changes and deletions made while Envoy was disconnected are applied too."""
    first = filled(Replica(ports[0], gateway_port), stubs)
    first.set_routes(route("gone", "one"))
    second = filled(Replica(ports[1], gateway_port), stubs)
    second.set_routes(route("new", "one"))
    async with succeeding(first, second, ports):
        await client.answers("gone")
        async with client.steadily("one"):
            await first.end()
            await second.serve()
            await client.answers("new")
            await client.answers("gone", 404)


UNKNOWN = PrunePolicy(everything=True)
ONE_HOST = ("one.example.com",)


@contextlib.asynccontextmanager
async def inherited(
    stubs: EchoServers,
    client: Client,
    gateway_port: int,
    ports: list[int],
    *,
    also: route_builders.Route | None = None,
) -> AsyncIterator[Replica]:
    """Yield a new replica that has only the route of `other`, while Envoy still has both routes."""
    first = filled(Replica(ports[0], gateway_port), stubs)
    second = placed(Replica(ports[1], gateway_port), stubs)
    second.set_routes(route("other"), *([also] if also else []))
    second.proxies.set_routes(route_builders.owner("one").ref, (), UNKNOWN, hosts=ONE_HOST)
    async with succeeding(first, second, ports):
        await client.answers("one")
        async with client.steadily("one"):
            await first.end()
            await second.serve()
            second.set_routes(route("there", "other"))
            await client.answers("there")
        yield second


async def test_inherited_routes_are_served_until_their_owner_is_reconciled(
    stubs: EchoServers, client: Client, gateway_port: int, ports: list[int]
) -> None:
    """Inherited routes use the current pods, and their Service must not be deleted meanwhile."""
    one, target = route_builders.owner("one").ref, ("ns", "one")
    async with inherited(stubs, client, gateway_port, ports) as replica:
        assert replica.proxies.is_draining(one, target)
        elsewhere = stubs.get_address(OTHER)
        assert elsewhere is not None
        replica.put(*service("one", elsewhere))
        replica.set_routes(route("later", "one"))
        await client.answers("later")
        assert await client.service("one") == await client.service("other")
        async with client.steadily("one"):
            replica.proxies.set_routes(one, (route("one", "other"),), PrunePolicy(), hosts=())
            replica.proxies.set_routes(
                route_builders.owner("later").ref, (), PrunePolicy(), hosts=()
            )
            await client.answers("later", 404)
            await wait_until(lambda: not replica.proxies.is_draining(one, target))
        assert await client.get("one") == 200


async def test_backend_shared_with_inherited_routes_outlives_other_owners(
    stubs: EchoServers, client: Client, gateway_port: int, ports: list[int]
) -> None:
    """An inherited route may lead to the same backend."""
    async with inherited(stubs, client, gateway_port, ports, also=route("more", "one")) as replica:
        one, more = route_builders.owner("one").ref, route_builders.owner("more").ref
        await client.answers("more")
        async with client.steadily("one"):
            replica.proxies.forget(more)
            await client.answers("more", 404)
            await wait_until(lambda: not replica.proxies.is_draining(more, ("ns", "one")))
        assert replica.proxies.is_draining(one, ("ns", "one"))


async def test_deleted_owner_loses_its_inherited_routes(
    stubs: EchoServers, client: Client, gateway_port: int, ports: list[int]
) -> None:
    async with inherited(stubs, client, gateway_port, ports) as replica:
        replica.proxies.forget(route_builders.owner("one").ref)
        await client.answers("one", 404)
        await wait_until(
            lambda: not replica.proxies.is_draining(route_builders.owner("one").ref, ("ns", "one"))
        )
        assert await client.get("other") == 200


async def test_cluster_local_owner_loses_its_inherited_public_routes(
    stubs: EchoServers, client: Client, gateway_port: int, ports: list[int]
) -> None:
    hidden = PrunePolicy(everything=True, remove_public=True)
    async with inherited(stubs, client, gateway_port, ports) as replica:
        replica.proxies.set_routes(route_builders.owner("one").ref, (), hidden, hosts=ONE_HOST)
        await client.answers("one", 404)


async def test_reconciled_owner_never_inherits_routes_again(
    stubs: EchoServers, client: Client, gateway_port: int, ports: list[int]
) -> None:
    async with inherited(stubs, client, gateway_port, ports) as replica:
        one = route_builders.owner("one").ref
        replica.proxies.set_routes(one, (), PrunePolicy(), hosts=())
        replica.proxies.set_routes(one, (), UNKNOWN, hosts=ONE_HOST)
        await client.answers("one", 404)


@pytest.mark.slow
async def test_a_target_is_held_until_its_requests_have_ended(
    stubs: EchoServers, client: Client, gateway_port: int, ports: list[int]
) -> None:
    """Envoy reports when the requests have ended, and the owner is then requeued."""
    data = issue_certificates()
    replica = filled(Replica(ports[0], gateway_port, settle=600.0), stubs)
    replica.set_certificates(data)
    replica.proxies.complete()
    await replica.serve()
    owner = route_builders.owner("one").ref
    async with run_envoy(ports[:1], data):
        await client.answers("one")
        assert replica.proxies.is_draining(owner, ("ns", "one"))
        slow = asyncio.create_task(client.get("one", "/slow?seconds=4"))
        await asyncio.sleep(0.3)
        replica.proxies.set_routes(owner, (route("one", "other"),), PrunePolicy(), hosts=())
        assert replica.proxies.has_unacked_routes(owner)
        await wait_until(
            lambda: owner in replica.woken or not replica.proxies.has_unacked_routes(owner)
        )
        replica.woken.clear()
        assert replica.proxies.is_draining(owner, ("ns", "one"))
        await asyncio.sleep(2.5)
        assert not slow.done()
        assert replica.proxies.is_draining(owner, ("ns", "one"))
        assert not replica.woken
        assert await slow == 200
        await wait_until(lambda: owner in replica.woken)
        assert not replica.proxies.is_draining(owner, ("ns", "one"))
    await replica.end()


@contextlib.asynccontextmanager
async def beside(
    stubs: EchoServers,
    client: Client,
    gateway_port: int,
    ports: list[int],
    *,
    peer_delay: float = 600.0,
) -> AsyncIterator[tuple[Replica, Replica]]:
    """Two replicas with the same routes, and an Envoy that is connected to the second."""
    data = issue_certificates()
    places = tuple(("127.0.0.1", port) for port in ports)
    both = [
        filled(
            Replica(port, gateway_port, settle=600.0, peer_delay=peer_delay, replicas=places), stubs
        )
        for port in ports
    ]
    for replica in both:
        replica.set_certificates(data)
        replica.proxies.complete()
        await replica.serve()
    async with run_envoy(ports[1:], data):
        await client.answers("one")
        yield both[0], both[1]
    for replica in both:
        await replica.end()


@pytest.mark.slow
async def test_routes_are_taken_when_envoys_of_other_replicas_have_them(
    stubs: EchoServers, client: Client, gateway_port: int, ports: list[int]
) -> None:
    owner = route_builders.owner("new").ref
    async with beside(stubs, client, gateway_port, ports) as (leader, other):
        leader.set_routes(route("new", "one"))
        assert leader.proxies.has_unacked_routes(owner)
        await asyncio.sleep(1)
        assert leader.proxies.has_unacked_routes(owner)
        assert not leader.woken
        other.set_routes(route("new", "one"))
        await wait_until(lambda: owner in leader.woken)
        assert not leader.proxies.has_unacked_routes(owner)
        assert await client.get("new") == 200


@pytest.mark.slow
async def test_a_target_is_held_for_requests_at_envoys_of_other_replicas(
    stubs: EchoServers, client: Client, gateway_port: int, ports: list[int]
) -> None:
    owner, target = route_builders.owner("one").ref, ("ns", "one")
    async with beside(stubs, client, gateway_port, ports) as (leader, other):
        slow = asyncio.create_task(client.get("one", "/slow?seconds=4"))
        await asyncio.sleep(0.3)
        for replica in (leader, other):
            replica.proxies.set_routes(owner, (route("one", "other"),), PrunePolicy(), hosts=())
        await wait_until(lambda: not leader.proxies.has_unacked_routes(owner))
        leader.woken.clear()
        assert leader.proxies.is_draining(owner, target)
        await asyncio.sleep(2.5)
        assert not slow.done()
        assert leader.proxies.is_draining(owner, target)
        assert not leader.woken
        assert await slow == 200
        await wait_until(lambda: owner in leader.woken)
        assert not leader.proxies.is_draining(owner, target)


@pytest.mark.slow
async def test_a_replica_that_is_gone_is_waited_for_no_longer_than_its_envoys_need(
    stubs: EchoServers, client: Client, gateway_port: int, ports: list[int]
) -> None:
    owner = route_builders.owner("new").ref
    async with beside(stubs, client, gateway_port, ports, peer_delay=1.0) as (leader, other):
        await other.end()
        leader.set_routes(route("new", "one"))
        assert leader.proxies.has_unacked_routes(owner)
        await wait_until(lambda: owner in leader.woken)


@pytest.mark.slow
async def test_after_a_restart_a_target_is_held_for_requests_from_before(
    stubs: EchoServers, client: Client, gateway_port: int, ports: list[int]
) -> None:
    """The previous process removed the route, so the new one learns of the target from Envoy."""
    owner, target = route_builders.owner("one").ref, ("ns", "one")
    moved = (route("one", "other"), route("other"))
    first = filled(Replica(ports[0], gateway_port, settle=600.0), stubs)
    second = placed(Replica(ports[1], gateway_port, settle=600.0, reconnect_grace=1.0), stubs)
    second.set_routes(*moved)
    async with succeeding(first, second, ports):
        await client.answers("one")
        slow = asyncio.create_task(client.get("one", "/slow?seconds=6"))
        await asyncio.sleep(0.3)
        first.set_routes(*moved)
        await wait_until(lambda: not first.proxies.has_unacked_routes(owner))
        await first.end()
        await second.serve()
        await asyncio.sleep(2.5)
        assert not slow.done()
        assert second.proxies.is_draining(owner, target)
        assert await slow == 200
        await wait_until(lambda: not second.proxies.is_draining(owner, target))


@pytest.mark.slow
async def test_a_new_leader_holds_a_target_for_requests_at_others(
    stubs: EchoServers, client: Client, gateway_port: int, ports: list[int]
) -> None:
    owner, target = route_builders.owner("one").ref, ("ns", "one")
    async with beside(stubs, client, gateway_port, ports) as (_, other):
        slow = asyncio.create_task(client.get("one", "/slow?seconds=5"))
        await asyncio.sleep(0.3)
        other.set_routes(route("one", "other"))
        await wait_until(lambda: not other.proxies.has_unacked_routes(owner))
        port = allocate_port()
        places = tuple(("127.0.0.1", item) for item in (port, ports[1]))
        leader = placed(Replica(port, gateway_port, peer_delay=600.0, replicas=places), stubs)
        leader.set_routes(route("one", "other"), route("other"))
        leader.set_certificates(other.data)
        leader.proxies.complete()
        await leader.serve()
        await wait_until(lambda: not leader.proxies.has_unacked_routes(owner))
        assert not slow.done()
        assert leader.proxies.is_draining(owner, target)
        assert await slow == 200
        await wait_until(lambda: not leader.proxies.is_draining(owner, target))
        await leader.end()


async def test_endpoints_follow(
    stubs: EchoServers, client: Client, gateway_port: int, ports: list[int]
) -> None:
    """A changed EndpointSlice causes one xDS update and no reconcile."""
    data = issue_certificates()
    replica = filled(Replica(ports[0], gateway_port), stubs)
    replica.set_certificates(data)
    replica.proxies.complete()
    await replica.serve()
    async with run_envoy(ports[:1], data):
        await client.answers("one")
        address = stubs.get_address(OTHER)
        assert address is not None
        _, moved = service("one", address)
        replica.put({**moved, "endpoints": []})
        await client.answers("one", 503)
        replica.put(moved)
        await client.answers("one")
    await replica.end()
