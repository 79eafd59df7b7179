"""Request limits, forwarded headers, the access log and the internal listener."""

import asyncio
import contextlib
import json

import pytest

from ingressctl.cli.server_flags import xds_options
from tests.envoy import route_builders
from tests.envoy.rig import Rig
from tests.envoy.spoofed_headers import SPOOFED
from tests.envoy.stream_routes import HOST, INNER, direct, through_hop
from tests.ports import allocate_port

FORWARDED = {"x-forwarded-proto": "https", "x-forwarded-for": "203.0.113.7"}


def configure(**flags):
    """Return a rig configured by the --gateway-* flags of `run`."""
    parsed = xds_options.XdsFlags(**{f"gateway_{name}": value for name, value in flags.items()})
    return Rig(options=xds_options.build_options(parsed))


async def read_until_closed(rig, request):
    reader, writer = await asyncio.open_connection("127.0.0.1", rig.port)
    with contextlib.closing(writer):
        writer.write(request.encode())
        return await asyncio.wait_for(reader.read(), 20)


async def test_oversized_headers_are_rejected(rig):
    await rig.serve(*through_hop())
    assert (await rig.get("/", HOST, authorization="x" * (64 << 10)))[0] == 200
    assert (await rig.get("/", HOST, authorization="x" * (129 << 10)))[0] == 431
    assert (await rig.get("/", HOST, **{f"x-{n}": "v" for n in range(1001)}))[0] == 431


@pytest.mark.slow
@pytest.mark.parametrize(
    ("flag", "sent", "status"),
    [
        ("header_timeout_seconds", "GET / HTTP/1.1\r\nHost: ", b"408"),
        ("idle_timeout_seconds", "", b""),
        (
            "stream_idle_timeout_seconds",
            f"POST / HTTP/1.1\r\nHost: {HOST}\r\nContent-Length: 9\r\n\r\n",
            b"408",
        ),
    ],
    ids=["headers", "connection", "body"],
)
async def test_stalled_clients_are_disconnected(flag, sent, status):
    async with configure(**{flag: 0.1}) as rig:
        await rig.serve(*direct())
        assert (await read_until_closed(rig, sent))[9:12] == status


@pytest.mark.slow
async def test_a_stream_outlasts_the_header_and_upstream_idle_timeouts():
    async with configure(header_timeout_seconds=0.5) as rig:
        await rig.serve(*through_hop())
        url = f"{rig.base}/events?count=1&every=1.2"
        async with rig.client.get(url, headers={"Host": HOST}) as response:
            assert await response.text() == "data: 0\n\n"


@pytest.mark.parametrize(
    ("flags", "expected"),
    [
        ({}, ("http", "127.0.0.1")),
        ({"trusted_hops": 1}, ("https", "203.0.113.7")),
        ({"trusted_cidr": ["127.0.0.1", "127.0.0.1/32"]}, ("https", "203.0.113.7")),
        ({"trusted_cidr": ["192.0.2.0/24", "fd00::/8"]}, ("http", "127.0.0.1")),
    ],
)
async def test_forwarded_headers_are_accepted_only_from_trusted_proxies(flags, expected):
    async with configure(**flags) as rig:
        await rig.serve(*through_hop())
        _, seen = await rig.get("/?seconds=0.02", HOST, **FORWARDED, **SPOOFED)
        headers = seen["headers"]
        assert (headers["x-forwarded-proto"], headers["x-envoy-external-address"]) == expected


async def test_the_access_log_is_json_without_query_strings():
    with contextlib.ExitStack() as stack:
        async with configure(access_log=True) as rig:
            log = stack.enter_context(rig.gateway.envoy.log.open())
            await rig.serve(*direct())
            await rig.get("/v1/models?token=secret", HOST)
        (entry,) = [json.loads(line) for line in log if line.startswith("{")]
    assert (entry["host"], entry["path"], entry["status"]) == (HOST, "/v1/models", 200)


async def test_cluster_local_hosts_are_served_only_on_the_internal_port():
    port, advertised = allocate_port(), "m.ns.svc.cluster.local"
    public, inner = through_hop()
    alias = route_builders.route(
        "alias",
        route_builders.group(advertised, *public.groups[0].rules, entry=route_builders.LOCAL),
    )
    hosts = (advertised, f"{advertised}:80", f"{advertised}.", advertised.upper(), INNER)
    async with configure(internal_port=port, trusted_hops=1) as rig:
        await rig.serve(public, inner, alias)
        for host in hosts:
            headers = {"x-ingressctl-entry": "local", "x-ingressctl-host": host}
            assert (await rig.get("/", host, **headers))[0] == 404
        rig.base = f"http://127.0.0.1:{port}"
        for host in hosts:
            status, seen = await rig.get("/?seconds=0.02", host, **FORWARDED, **SPOOFED)
            assert (status, seen["service"]) == (200, "m")
            assert seen["headers"]["x-forwarded-proto"] == "http"
        assert not rig.refusals
