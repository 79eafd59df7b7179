"""A running Envoy accepts new listener and cluster settings without failing a request."""

import aiohttp

from ingressctl.providers.envoy.options import GatewayOptions
from tests.envoy.backends import TokenStream, serve
from tests.envoy.fleet import Replica, service, wait_until
from tests.envoy.fleet_client import Client, succeeding
from tests.envoy.stream_routes import HOST, INNER, through_hop
from tests.ports import allocate_port


async def test_a_controller_with_new_settings_takes_over_a_running_envoy(caplog):
    public, internal, *xds = (allocate_port() for _ in range(4))
    options = GatewayOptions(
        internal_port=internal,
        buffer_mib=2,
        access_log=True,
        upstream_idle_timeout_seconds=2,
        trusted_hops=1,
        trusted_cidrs=("127.0.0.0/8",),
    )
    old, new = Replica(xds[0], public), Replica(xds[1], public, options=options)
    model, routes, schemes = TokenStream(), through_hop(), []

    async def handle(request):
        schemes.append(request.headers["x-forwarded-proto"])
        return await model.handle(request)

    session = aiohttp.ClientSession(headers={"x-forwarded-proto": "https"})
    async with session, serve(handle) as address:
        for replica in (old, new):
            replica.put(*service("m", address))
            replica.set_routes(*routes)
        client = Client(public, session)
        async with succeeding(old, new, xds):
            await client.answers("m.ns")
            stream = await session.get(f"http://127.0.0.1:{public}/stream", headers={"Host": HOST})
            session.headers["Connection"] = "close"  # only new connections get the new listener
            async with stream, client.steadily("m.ns"):
                await new.serve()
                await old.end()
                await wait_until(lambda: schemes[-1] == "https")
                await Client(internal, session).answers("m.ns", 404)
                model.finish.set()
                assert await stream.read() == b"first\nlast\n"
            async with session.get(
                f"http://127.0.0.1:{internal}", headers={"Host": INNER}
            ) as reply:
                assert reply.status == 200
    # The fake model logs a reset if the load generator is stopped in the middle of a request.
    errors = [record for record in caplog.records if record.levelname == "ERROR"]
    assert not [record for record in errors if record.name != "aiohttp.server"]
