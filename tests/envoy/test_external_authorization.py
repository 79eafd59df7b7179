"""What an HTTP authorization service exchanges with Envoy, and changes to its settings."""

from dataclasses import replace

from aiohttp import web

from ingressctl.cli.server_flags import xds_options
from ingressctl.core.access.policy import CLIENT_HEADER
from ingressctl.core.snapshot import Snapshot
from tests.envoy import backends
from tests.envoy.credentials import OPEN
from tests.envoy.rig import Rig


def build_options(address, **flags):
    flags |= {"gateway_authz_address": f"{address.host}:{address.port}", "gateway_authz_http": True}
    return xds_options.build_options(xds_options.XdsFlags(**flags))


async def test_the_service_gets_cookies_and_sets_the_identity():
    async def authorize(request):
        if request.cookies.get("session") != "1" and request.headers.get("x-api-key") != "1":
            return web.Response(status=403)
        headers = {"X-User": "alice", "Tenant": "a", CLIENT_HEADER: "admin", "Set-Cookie": "a=2"}
        return web.Response(text="allowed", headers=headers)

    async with backends.serve(authorize) as address:
        options = build_options(address, gateway_authz_identity_header=["Tenant", "x-groups"])
        async with Rig(options=options) as rig:
            await rig.serve(OPEN)
            forged = {"x-user": "root", "x-groups": "admins", "tenant": "b"}
            assert await rig.get("/", "open.org", **forged) == (403, {})
            assert (await rig.get("/", "open.org", **{"x-api-key": "1"}))[0] == 200
            headers = {"Host": "open.org", "Cookie": "session=1", **forged}
            async with rig.client.get(rig.base, headers=headers) as response:
                seen = (await response.json())["headers"]
                assert response.headers["Set-Cookie"] == "a=2"
            assert (seen["x-user"], seen["tenant"]) == ("alice", "a")
            assert seen.keys().isdisjoint({"x-groups", CLIENT_HEADER, "content-type"})


async def test_open_connections_follow_a_moved_or_removed_service():
    async def allow(_):
        return web.Response()

    async def deny(_):
        return web.Response(status=402)

    async def configure(options):
        await rig.gateway.publish(rig.book.configure(options, Snapshot({})))

    async with backends.serve(allow) as first, backends.serve(deny) as second:
        options = build_options(first)
        async with Rig(options=options) as rig:  # its client keeps one connection open
            await rig.serve(OPEN)
            assert (await rig.get("/", "open.org"))[0] == 200
            await configure(build_options(second))
            assert (await rig.get("/", "open.org"))[0] == 402
            await configure(replace(options, authorization=None))
            assert [(await rig.get("/", "open.org"))[0] for _ in range(10)] == [200] * 10
            assert not rig.refusals
