"""HTTPS from Secrets, through the controller's xDS server and a real Envoy."""

import asyncio
import logging

import pytest

from ingressctl.api.records import replace
from ingressctl.core.model import Tls
from tests import tls
from tests.envoy import https_gateway, route_builders
from tests.envoy.backends import HOST, ROUTE
from tests.envoy.https_gateway import AUTHORITY, build_config, connect

DEFAULT = AUTHORITY.issue_secret("gw", "default", "example.com")
WILDCARD = AUTHORITY.issue_secret("gw", "wildcard", "*.ns.example.com", "f*o.example.com")
CONFIG = build_config("gw/default", "gw/wildcard")


def build_route(namespace, host, secret, *, covers=()):
    group = route_builders.group(host, route_builders.to("m"))
    route = route_builders.route("own", group, namespace=namespace)
    return replace(route, tls=(Tls((host, *covers), secret),))


@pytest.mark.parametrize("options", [{}, {"trusted_hops": 1, "trusted_cidrs": ("10.0.0.0/8",)}])
async def test_the_server_name_selects_the_certificate(options):
    async with https_gateway.run(CONFIG, DEFAULT, WILDCARD, **options) as gateway:
        await gateway.presents(HOST, WILDCARD)
        for name in ("example.com", "unknown.example.org", ""):
            await gateway.presents(name, DEFAULT)
        async with connect(gateway.https_port, HOST) as connection:
            assert (await connection.get(HOST))[0] == 200
            assert (await connection.get(HOST.upper()))[0] == 200
        async with connect(gateway.https_port, HOST, protocols=("h2",)) as connection:
            assert connection.protocol == "h2"


async def test_rotating_and_adding_certificates_closes_no_connection():
    async with https_gateway.run(CONFIG, DEFAULT, WILDCARD) as gateway:
        await gateway.presents(HOST, WILDCARD)
        async with connect(gateway.https_port, HOST) as connection:
            rotated = AUTHORITY.issue_secret(
                "gw", "wildcard", "*.ns.example.com", "new.example.com"
            )
            own = AUTHORITY.issue_secret("team", "own", "team.example.org")
            gateway.replica.put(rotated, own)
            gateway.replica.set_routes(build_route("team", "team.example.org", "own"))
            await gateway.presents(HOST, rotated)
            await gateway.presents("new.example.com", rotated)
            await gateway.presents("team.example.org", own)

            status, headers = await connection.get(HOST)
            assert (status, headers.get("connection")) == (200, None)
            assert await gateway.count_draining_chains() == 0


async def test_a_broken_secret_keeps_its_last_certificate_and_affects_no_other(caplog):
    other_key = AUTHORITY.issue_secret("gw", "wildcard")["data"]["tls.key"]
    mismatched = {**WILDCARD, "data": {**WILDCARD["data"], "tls.key": other_key}}
    caplog.set_level(logging.INFO)
    async with https_gateway.run(CONFIG, DEFAULT, WILDCARD) as gateway:
        await gateway.presents(HOST, WILDCARD)
        for broken in (tls.corrupt(WILDCARD, "tls.crt"), mismatched, None):
            gateway.replica.put(broken) if broken else gateway.delete(WILDCARD)
            rotated = AUTHORITY.issue_secret("gw", "default", "example.com")
            gateway.replica.put(rotated)
            await gateway.presents("example.com", rotated)
            await gateway.presents(HOST, WILDCARD)
    errors = [record.keys for record in caplog.records if record.levelname == "ERROR"]
    assert {keys["object"] for keys in errors} == {"Secret gw/wildcard"}
    expected = ("not a valid PEM", "does not match", "does not exist")
    assert all(text in keys["error"] for text, keys in zip(expected, errors, strict=True))


async def test_the_last_certificates_survive_a_restart_of_the_controller():
    own = AUTHORITY.issue_secret("team", "own", "team.example.org")
    routes = (ROUTE, build_route("team", "team.example.org", "own"))
    async with https_gateway.run(CONFIG, DEFAULT, WILDCARD, own, routes=routes) as gateway:
        await gateway.presents("team.example.org", own)
        for _ in range(2):
            rotated = AUTHORITY.issue_secret("gw", "default", "example.com")
            broken = (tls.corrupt(WILDCARD, "tls.crt"), tls.corrupt(own, "tls.key"))
            await gateway.start_replica(CONFIG, rotated, *broken, routes=routes)
            await gateway.presents("example.com", rotated)
            await gateway.wait_for_acks()
            await gateway.presents(HOST, WILDCARD)
            await gateway.presents("team.example.org", own)
            assert await gateway.count_draining_chains() == 0


async def test_a_missing_secret_delays_no_other_and_is_served_once_it_exists():
    async with https_gateway.run(CONFIG, WILDCARD) as gateway:
        async with asyncio.timeout(12):  # Envoy gives up on an unanswered SDS request after 15 s
            await gateway.presents(HOST, WILDCARD)
        await gateway.presents("example.com", None)
        gateway.replica.put(DEFAULT)
        await gateway.presents("example.com", DEFAULT)


async def test_a_namespace_cannot_replace_the_certificate_of_another_host():
    names = (HOST, "*.ns.example.com", "example.com")
    greedy = AUTHORITY.issue_secret("other", "own", "other.example.org", *names)
    async with https_gateway.run(CONFIG, DEFAULT, WILDCARD, greedy) as gateway:
        route = build_route("other", "other.example.org", "own", covers=names)
        claims = route_builders.group(names[:2], route_builders.to("m"))
        gateway.replica.set_routes(replace(route, groups=(*route.groups, claims)))
        await gateway.presents("other.example.org", greedy)
        await gateway.presents(HOST, WILDCARD)
        await gateway.presents("unrouted.ns.example.com", WILDCARD)
        await gateway.presents("example.com", DEFAULT)


async def test_https_follows_the_configuration():
    async with https_gateway.run(build_config(), DEFAULT, WILDCARD) as gateway:
        for config, secret in ((CONFIG, WILDCARD), (build_config("gw/default"), DEFAULT)):
            gateway.replica.put(config)
            await gateway.presents(HOST, secret)
        gateway.replica.put(build_config("not a name"))
        await gateway.wait_for_acks()
        await gateway.presents(HOST, DEFAULT)


async def test_a_redirected_host_is_served_over_https():
    routes = (replace(ROUTE, https_redirect=True),)
    async with https_gateway.run(CONFIG, DEFAULT, WILDCARD, routes=routes) as gateway:
        await gateway.presents(HOST, WILDCARD)
        async with connect(gateway.https_port, HOST) as connection:
            assert (await connection.get(HOST))[0] == 200
