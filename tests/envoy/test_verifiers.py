"""Tokens and large sets of keys, which all hosts of a policy check at one verifier."""

import asyncio
import contextlib
import io
import json
from collections import Counter
from datetime import UTC, datetime

import pytest
from aiohttp import web

from ingressctl.api.access import credentials, settings
from ingressctl.api.records import replace
from ingressctl.core.access import policy
from ingressctl.core.model import Access, Jwt, RateLimit
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.plan.explain import authentication
from ingressctl.providers.envoy import config_dump, names, snapshot
from ingressctl.providers.envoy.access import key_servers
from ingressctl.providers.envoy.upstream.service_discovery import NullResolver
from ingressctl.proxy.xds import server
from tests.access import builders
from tests.access.builders import AUDIENCE, ISSUER, Signer
from tests.envoy import backends
from tests.envoy import route_builders as build
from tests.envoy.config_dump import read_config_dump
from tests.envoy.credentials import (
    ALICE,
    BOB,
    HOLDER,
    KEYS,
    OPEN,
    TOKENS,
    bearer,
    call,
    protect,
    put_secrets,
)

FEW = {"alice": "key-of-alice", "bob": "key-of-bob"}
MANY = FEW | {f"client-{number}": f"{number:0512}" for number in range(998)}
BOTH = replace(TOKENS, api_keys="keys")


def declare(*issuers):
    """Return the policy of an annotation with these issuers."""
    defaults = {"issuer": ISSUER, "audiences": [AUDIENCE], "jwksSecret": "jwks"}
    text = json.dumps([defaults | fields for fields in issuers])
    access = policy.read_declared(builders.service(annotations={settings.JWT: text}))
    assert not access.error
    return replace(access, holder=HOLDER)


async def check(rig, access, headers, expected, host="m.org"):
    """Envoy and `explain` agree on the status and the client."""
    assert await call(rig, headers | {policy.CLIENT_HEADER: "admin"}, host) == expected, headers
    reader = Reader(rig.book.keyring.snapshot, Settings(), providers={})
    sent = {name.lower(): value for name, value in headers.items()}
    result = authentication.authenticate(access, sent, reader, datetime.now(UTC))
    assert (result.status or 200, result.client or None) == expected, headers


def test_many_hosts_share_one_parsed_copy_of_the_keys(monkeypatch):
    parsed, parse = [], credentials.parse_api_keys
    monkeypatch.setattr(credentials, "parse_api_keys", lambda item: parsed.append(1) or parse(item))
    builder = snapshot.SnapshotBuilder(NullResolver(), 8080)
    builder.configure(builder.options, Snapshot.of([builders.secret("keys", MANY, "ns")]))
    hosts = tuple(f"tag-{number}.org" for number in range(80))
    builder.update({HOLDER: (protect(KEYS, build.group(hosts, build.to("m"))),)})
    assert sum(body.count(b"key-of-alice") for body in builder.resources.values()) == 1
    assert len(parsed) == 1
    builder.update({HOLDER: ()})
    assert not [name for _, name in builder.resources if names.VERIFIER in name]


async def test_a_large_set_of_keys_acts_like_a_small_one(rig):
    await put_secrets(rig, MANY)
    grpc = build.group("grpc.org", build.rule("grpc", build.split("m", port=8033)))
    limited = replace(KEYS, client_limit=RateLimit(1, 3600))
    await rig.serve(protect(KEYS), protect(KEYS, grpc, name="grpc"), protect(limited, name="few"))
    for headers, expected in (
        (ALICE, (200, "alice")),
        (ALICE | BOB, (200, "alice")),
        (bearer(MANY["client-7"]), (200, "client-7")),
        (bearer("wrong"), (401, None)),
        ({}, (401, None)),
    ):
        await check(rig, KEYS, headers, expected)
    assert await call(rig, BOB, "M.org:80", "/a/../../b?key=jwks") == (200, "bob")
    assert await call(rig, BOB, "grpc.org") == (200, "bob")
    assert [(await call(rig, item, "few.org"))[0] for item in (BOB, BOB, ALICE)] == [200, 429, 200]
    headers = {"Host": "grpc.org", "content-type": "application/grpc"}
    async with rig.client.post(rig.base + "/a.B/C", headers=headers) as response:
        assert response.headers["grpc-status"] == "16"
    async with rig.client.get(rig.base, headers={"Host": "m.org"}) as response:
        assert response.headers.getall("WWW-Authenticate") == ["Bearer"]
    upload = io.BytesIO(bytes(4 << 20))
    async with rig.client.post(rig.base, data=upload, headers={"Host": "m.org"} | BOB) as response:
        assert response.status == 200
    await put_secrets(rig, MANY | {"bob": "new"})
    assert [await call(rig, sent) for sent in (BOB, bearer("new"))] == [(401, None), (200, "bob")]


async def test_no_request_fails_while_verifiers_come_and_go(rig):
    signer, seen, is_done = Signer(), Counter(), False

    async def send(headers):
        while not is_done:
            seen[await call(rig, headers)] += 1

    await put_secrets(rig, FEW, signer.jwks)
    await rig.serve(protect(KEYS))
    clients = [asyncio.create_task(send(headers)) for headers in (ALICE, ALICE, {})]
    for _ in range(5):
        for keys, access in ((MANY, KEYS), (FEW, KEYS), (FEW, BOTH), (MANY, BOTH), (FEW, KEYS)):
            await put_secrets(rig, keys, signer.jwks)
            await rig.serve(protect(access))
    is_done = True
    await asyncio.gather(*clients)
    assert set(seen) == {(200, "alice"), (401, None)}
    assert not rig.refusals


async def test_a_verifier_is_removed_only_after_a_grace_period(rig, monkeypatch):
    await put_secrets(rig, MANY)
    await rig.serve(protect(KEYS))
    (name,) = {name for _, name in rig.book.resources if name.startswith(f"{names.VERIFIER}/")}
    monkeypatch.setattr(server, "VERIFIER_GRACE_SECONDS", 3600)
    await put_secrets(rig, FEW)
    assert name in await read_config_dump(rig.gateway.envoy)

    await put_secrets(rig, MANY)
    monkeypatch.setattr(server, "VERIFIER_GRACE_SECONDS", 0)
    await put_secrets(rig, FEW)
    async with asyncio.timeout(30):
        while name in await read_config_dump(rig.gateway.envoy):
            await asyncio.sleep(0.05)
    assert await call(rig, ALICE) == (200, "alice")


@pytest.mark.parametrize("keys", [FEW, MANY])
async def test_either_a_valid_key_or_a_valid_token_is_enough(rig, keys):
    signer = Signer()
    await put_secrets(rig, keys, signer.jwks)
    await rig.serve(protect(BOTH))
    own, of_proxy = bearer(signer.issue()), bearer(Signer().issue(iss="https://proxy.example.org"))
    wrong = {"x-api-key": "wrong"}
    await check(rig, BOTH, ALICE | of_proxy, (200, "alice"))
    await check(rig, BOTH, ALICE | own, (200, "alice"))
    await check(rig, BOTH, wrong | own, (200, "carol"))
    await check(rig, BOTH, wrong | of_proxy, (401, None))


async def test_a_client_cannot_choose_the_verifier_of_its_key(rig):
    await put_secrets(rig, MANY, Signer().jwks)
    await rig.serve(protect(KEYS), protect(TOKENS, name="jwt"), OPEN)
    tables = (name for kind, name in rig.book.resources if kind == names.ROUTES)
    for name in (name for name in tables if name.startswith(names.VERIFIER)):
        headers = ALICE | bearer(Signer().issue()) | {"x-ingressctl-key-verifier": f"/{name}/check"}
        assert await call(rig, headers, "jwt.org") == (401, None)
        assert await call(rig, ALICE, names.VERIFIER, f"/{name}/check") == (404, None)


async def test_the_client_claim_may_have_dots(rig):
    signer = Signer()
    await put_secrets(rig, jwks=signer.jwks)
    url = "https://example.com/client"
    for name, claims, client in (
        (url, {url: "a"}, "a"),
        ("app.name", {"app": {"name": "b"}}, "b"),
        ("kubernetes.io.pod.name", {"kubernetes.io": {"pod": {"name": "c"}}}, "c"),
        ("id", {"id": 12345678901}, "12345678901"),
        ("id", {"id": True}, "true"),
        ("id", {"id": ["a"]}, None),
        ("id", {"id": "a\r\nx-admin: 1"}, None),
        ("id.name", {"id": "a"}, None),
    ):
        access = declare({"clientClaim": name})
        await rig.serve(protect(access))
        await check(rig, access, bearer(signer.issue(**claims)), (200, client))


async def test_each_issuer_has_its_own_keys_audiences_and_claims(rig):
    staff, robots = Signer(), Signer("HS256")
    secrets = [
        builders.secret(name, {"jwks.json": signer.jwks}, "ns")
        for name, signer in (("jwks", staff), ("robots", robots))
    ]
    await rig.gateway.publish(rig.book.configure(rig.book.options, Snapshot.of(secrets)))
    required = {"groups": ["ml", "admins"], "scope": "predict", "account.verified": "true"}
    access = declare(
        {"requiredClaims": required},
        {"issuer": "ci", "audiences": ["jobs"], "jwksSecret": "robots", "clientPrefix": "ci:"},
        {"issuer": "broken", "jwksSecret": "missing"},
    )
    await rig.serve(protect(access))
    member = {"groups": ["other", "ml"], "scope": "openid predict", "account": {"verified": True}}
    for token, expected in (
        (staff.issue(**member), (200, "carol")),
        (staff.issue(**member | {"groups": "admins", "scope": ["predict"]}), (200, "carol")),
        (staff.issue(**member | {"groups": "not ml"}), (403, None)),
        (staff.issue(**member | {"groups": {"ml": "ml"}}), (403, None)),
        (staff.issue(**member | {"groups": None}), (403, None)),
        (staff.issue(**member | {"scope": "predictor"}), (403, None)),
        (staff.issue(**member | {"account": {"verified": False}}), (403, None)),
        (staff.issue(**member, aud="jobs"), (403, None)),
        (robots.issue(**member), (401, None)),
        (robots.issue(iss="ci", aud="jobs"), (200, "ci:carol")),
        (robots.issue(iss="ci"), (403, None)),
        (staff.issue(iss="ci", aud="jobs"), (401, None)),
        (staff.issue(iss="other", **member), (401, None)),
    ):
        await check(rig, access, bearer(token), expected)
    assert await call(rig, bearer(staff.issue(iss="broken"))) == (401, None)
    headers = {"Host": "m.org"} | bearer(staff.issue(**member | {"scope": None}))
    async with rig.client.get(rig.base, headers=headers) as response:
        assert await response.text() == "Jwt claim scope has none of the required values"
    async with rig.client.get(rig.base + "/a", headers={"Host": "m.org"}) as response:
        assert response.headers["WWW-Authenticate"] == 'Bearer realm="http://m.org/a"'


async def test_no_config_dump_shows_a_key(rig):
    signer = Signer("HS256")
    others = [Signer("HS256").jwk | {"kid": "k" * 256} for _ in range(31)]
    await put_secrets(rig, MANY, json.dumps({"keys": [*others, signer.jwk]}))
    await rig.serve(protect(BOTH))
    assert await call(rig, bearer(signer.issue())) == (200, "carol")
    rendered = json.dumps(list(config_dump.dump_resources(rig.book.resources)))
    for dump in (await read_config_dump(rig.gateway.envoy), rendered):
        assert "[redacted]" in dump
        assert "key-of-" not in dump
        assert signer.jwk["k"] not in dump
    await put_secrets(rig, MANY, Signer("HS256").jwks)
    assert await call(rig, bearer(signer.issue())) == (401, None)


@pytest.mark.slow
async def test_signing_keys_outlive_their_server_and_changes_to_the_routes(rig, monkeypatch):
    monkeypatch.setattr(key_servers, "CACHE_SECONDS", 1)
    monkeypatch.setattr(key_servers, "RETRY_SECONDS", 1)
    signer, is_up, statuses = Signer(), True, asyncio.Queue()

    async def serve_keys(_):
        statuses.put_nowait(status := 200 if is_up else 503)
        return web.Response(text=signer.jwks, status=status)

    async def wait_for_fetch(status):
        async with asyncio.timeout(30):
            while await statuses.get() != status:
                pass

    async with contextlib.AsyncExitStack() as stack:
        address = await stack.enter_async_context(backends.serve(serve_keys))
        uri = f"http://{address.host}:{address.port}/keys"
        access = Access(HOLDER, "keys", Jwt(ISSUER, (AUDIENCE,), jwks_uri=uri))
        await rig.serve(protect(access))
        await wait_for_fetch(200)
        is_up = False
        await wait_for_fetch(503)
    await put_secrets(rig)
    await rig.serve(protect(access, build.group(("m.org", "new.org"), build.to("other"))), OPEN)
    for host in ("m.org", "new.org"):
        assert await call(rig, bearer(signer.issue()), host) == (200, "carol")
