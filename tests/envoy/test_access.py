"""API keys, JWTs and rate limits in a real Envoy."""

import asyncio
import base64
import json
import random
import ssl
import time
from datetime import UTC, datetime

import aiohttp
import pytest
import yaml
from aiohttp import web

from ingressctl.api.access import credentials
from ingressctl.api.knative import ingresses
from ingressctl.api.records import replace
from ingressctl.api.refs import Owner, Ref
from ingressctl.cli.server_flags import xds_options
from ingressctl.core.access.policy import CLIENT_HEADER
from ingressctl.core.model import (
    ACME_PATH,
    Access,
    Cors,
    External,
    HeaderMatch,
    Host,
    Jwt,
    Match,
    RateLimit,
    RewriteHost,
    SetHeaders,
    WeightedBackend,
)
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.plan.explain import authentication
from ingressctl.providers.envoy import config_dump, names
from ingressctl.providers.envoy.options import GatewayOptions
from tests import tiers
from tests.access import builders
from tests.access.builders import AUDIENCE, ISSUER, Signer
from tests.envoy import local_proxy
from tests.envoy import route_builders as build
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
from tests.envoy.rig import Rig
from tests.ports import allocate_port
from tests.tls import Authority


async def test_the_backend_gets_the_name_and_never_the_key(rig):
    await put_secrets(rig)
    grpc = build.group("grpc.org", build.rule("grpc", build.split("m", port=8033)))
    await rig.serve(protect(KEYS), protect(KEYS, grpc, name="grpc"), OPEN)
    forged = {CLIENT_HEADER: "admin"}
    assert await call(rig, ALICE | forged) == (200, "alice")
    assert await call(rig, BOB, "M.org:80") == (200, "bob")
    assert await call(rig, ALICE | BOB) == (200, "alice")
    assert await call(rig, BOB, "grpc.org") == (200, "bob")
    assert await call(rig, forged) == await call(rig, bearer("wrong")) == (401, None)
    assert await call(rig, forged, "open.org") == (200, None)
    headers = {"Host": "grpc.org", "content-type": "application/grpc"}
    async with rig.client.post(rig.base + "/a.B/C", headers=headers) as response:
        assert response.headers["grpc-status"] == "16"  # UNAUTHENTICATED


async def test_a_401_has_exactly_one_challenge(rig):
    await put_secrets(rig, jwks=Signer().jwks)
    await rig.serve(protect(KEYS), protect(TOKENS, name="jwt"))
    for host, start in (("m.org", "Bearer"), ("jwt.org", "Bearer realm=")):
        async with rig.client.get(rig.base, headers={"Host": host}) as response:
            (challenge,) = response.headers.getall("WWW-Authenticate")
            assert (response.status, challenge[: len(start)]) == (401, start)


async def test_an_open_route_cannot_be_pointed_at_another_revision(rig):
    await rig.serve(OPEN)
    sent = {"Knative-Serving-Revision": "m-00001", "Knative-Serving-Namespace": "ns"}
    _, seen = await rig.get("/", "open.org", **sent)
    assert not [name for name in seen["headers"] if name.startswith("knative")]


async def test_a_change_of_keys_replaces_only_the_route_table(rig):
    await put_secrets(rig)
    await rig.serve(OPEN)
    listener = rig.book.resources[names.LISTENER, names.PUBLIC]
    await rig.serve(protect(KEYS), OPEN)
    slow = asyncio.create_task(call(rig, BOB, path="/?seconds=0.3"))
    await call(rig, ALICE)
    changes = await put_secrets(rig, {"bob": "key-of-bob\nnew"})
    assert list(changes) == [(names.ROUTES, "public/m.org")]
    assert [await call(rig, sent) for sent in (ALICE, bearer("new"))] == [(401, None), (200, "bob")]
    assert await slow == (200, "bob")
    await put_secrets(rig, {"bob": "key-of-bob", "eve": "key-of-bob"})
    assert await call(rig, BOB) == (401, None)
    assert rig.book.resources[names.LISTENER, names.PUBLIC] == listener


@pytest.mark.parametrize(
    "algorithm", tiers.sample(["RS256", "PS256", "ES256", "EdDSA", "HS256"], 2)
)
async def test_explain_judges_tokens_like_envoy(rig, algorithm):
    signer, now = Signer(algorithm), int(time.time())
    await put_secrets(rig, jwks=signer.jwks)
    both = replace(TOKENS, api_keys="keys")
    await rig.serve(protect(TOKENS), protect(both, name="both"))
    unsigned = ".".join((builders.encode(b'{"alg":"none"}'), signer.issue().split(".")[1], ""))
    cases = [
        (signer.issue(exp=now + 600), (200, "carol")),
        (signer.issue(aud=["other", AUDIENCE], sub=None), (200, None)),
        (signer.issue(exp=now - 600), (401, None)),
        (signer.issue(nbf=now + 600), (401, None)),
        (signer.issue(iss="other"), (401, None)),
        (signer.issue(iss=None), (401, None)),
        (signer.issue(aud="other"), (403, None)),
        (Signer(algorithm).issue(), (401, None)),
        (unsigned, (401, None)),
    ]
    reads = Reader(rig.book.keyring.snapshot, Settings(), providers={})
    for host, access in (("m.org", TOKENS), ("both.org", both)):
        by_key = (200, "bob") if access.api_keys else (401, None)
        for token, expected in (*cases, ("key-of-bob", by_key)):
            assert await call(rig, bearer(token) | {CLIENT_HEADER: "admin"}, host) == expected
            headers = {"authorization": f"Bearer {token}"}
            result = authentication.authenticate(access, headers, reads, datetime.now(UTC))
            assert (result.status or 200, result.client or None) == expected
    assert await call(rig, {}, path=f"/?access_token={signer.issue()}") == (401, None)
    dump = json.dumps(list(config_dump.dump_resources(rig.book.resources)))
    assert "key-of-" not in dump
    assert '\\"kty\\"' not in dump


async def test_no_key_set_makes_envoy_reject_a_route(rig):
    rng, signers = (
        random.Random(29),
        [Signer(name) for name in ("RS256", "ES256", "EdDSA", "HS256")],
    )
    values = ["", "AA", "A", "AQAB", "Aw", "AB==", "é", "P-384", "RS256", "ES512", "EdDSA", "HS512"]
    await rig.serve(protect(TOKENS))
    accepted = 0
    for _ in range(400):
        jwk = dict(rng.choice(signers).jwk)
        field = rng.choice([*jwk, "alg", "kid", "use", "x5c"])
        old = jwk.get(field, "")
        jwk[field] = rng.choice(
            [*values, None, 1, [], old[:-1], old + "A", "AAAA" + old, old + "="]
        )
        text = json.dumps({"keys": [jwk]})
        try:
            credentials.parse_jwks(builders.secret(entries={"jwks.json": text}))
        except credentials.CredentialsError:
            continue
        accepted += 1
        await put_secrets(rig, jwks=text)
        assert not rig.refusals, jwk
    assert accepted > 50
    await put_secrets(rig, jwks="{")
    assert await call(rig, bearer(signers[0].issue())) == (401, None)


async def test_remote_keys_come_only_from_a_verified_server(tmp_path):
    signer, authority, port = Signer(), Authority(), allocate_port()
    data = authority.issue_secret("ns", "tls", "localhost")["data"]
    pem = tmp_path / "server.pem"
    pem.write_bytes(base64.b64decode(data["tls.crt"]) + base64.b64decode(data["tls.key"]))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem)

    async def serve_keys(_):
        return web.Response(text=signer.jwks)

    runner = web.ServerRunner(web.Server(serve_keys), shutdown_timeout=0.1)
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", port, ssl_context=context).start()

    def fetch_from(name, host):
        jwt = Jwt(ISSUER, (AUDIENCE,), "email", jwks_uri=f"https://{host}:{port}/keys")
        return protect(Access(HOLDER, jwt=jwt), name=name)

    sent = bearer(signer.issue(email="carol@example.org"))
    try:
        for roots, status in ((authority.pem, 200), (Authority().pem, 401), (b"", 401)):
            options = GatewayOptions(load_key_server_roots=lambda roots=roots: roots)
            async with Rig(options=options) as rig:
                await rig.serve(fetch_from("m", "localhost"), fetch_from("misnamed", "127.0.0.1"))
                assert await call(rig, sent) == (
                    status,
                    "carol@example.org" if status == 200 else None,
                )
                assert await call(rig, sent, "misnamed.org") == (401, None)
                assert not rig.refusals
    finally:
        await runner.cleanup()


async def test_limits_span_the_hosts_of_a_service_and_survive_updates(rig):
    await put_secrets(rig)
    access = replace(KEYS, limit=RateLimit(5, 3600), client_limit=RateLimit(3, 3600))
    shared = build.group("all.org", build.to("m", matches=build.prefix_match("/m")))
    shared = replace(shared, hosts=(Host("all.org", origin="shared"),))
    limited = protect(access, build.group(("m.org", "tag.org"), build.to("m")), shared)
    other = protect(Access(build.owner("n").ref, limit=RateLimit(1, 3600)), name="n")
    await rig.serve(limited, other, OPEN)

    async def refuse(headers):
        async with rig.client.get(rig.base, headers={"Host": "m.org", **headers}) as response:
            return response.status, response.headers["Retry-After"]

    for host in ("m.org", "TAG.org", "all.org"):
        assert (await call(rig, {}, host, "/m"))[0] == 401
        assert (await call(rig, ALICE, host, "/m"))[0] == 200
    await put_secrets(rig, {"alice": "new", "bob": "key-of-bob"})
    assert [await refuse(bearer("new")) for _ in range(3)] == [(429, "1200")] * 3
    assert [(await call(rig, BOB))[0] for _ in range(2)] == [200, 200]
    assert await refuse(BOB) == (429, "720")
    assert [(await call(rig, {}, "n.org"))[0] for _ in range(2)] == [200, 429]
    assert (await call(rig, {}, "open.org"))[0] == 200


async def test_preflights_probes_and_challenges_do_not_reach_the_model(rig):
    await put_secrets(rig)
    is_probe = (Match(headers=(HeaderMatch(ingresses.HASH_HEADER, "exact", "override"),)),)
    version = (SetHeaders(((ingresses.HASH_HEADER, "v1"),)),)
    rules = (
        build.to("solver", matches=build.prefix_match(f"{ACME_PATH}/token")),
        build.rule("probe", build.split("m"), matches=is_probe, filters=version),
        build.to("m"),
    )
    owner = Owner(Ref(*ingresses.KIND, "ns", "m"), "", "v1alpha1")
    cors = Cors(("https://app.org",), ("POST",))
    await rig.serve(protect(replace(KEYS, cors=cors), build.group("m.org", *rules), owner=owner))
    preflight = {"origin": "https://app.org", "access-control-request-method": "POST"}
    probe = {ingresses.HASH_HEADER: "override", "K-Network-Probe": "probe"}
    assert await rig.ask("OPTIONS", "/", "m.org", preflight) == (200, {})
    assert await rig.ask("POST", "/", "m.org", probe) == (200, {})
    assert (await rig.get(f"{ACME_PATH}/token", "m.org"))[1]["service"] == "solver"
    for method, path, headers in (
        ("OPTIONS", "/", preflight | {"origin": "https://other.org"}),
        ("POST", "/", preflight),
        ("GET", "/", {ingresses.HASH_HEADER: "override"}),
        ("GET", "/", {"K-Network-Probe": "probe"}),
        ("GET", "/", {"Connection": "Upgrade", "Upgrade": "websocket"}),
        ("GET", f"{ACME_PATH}/other", {}),
        ("GET", f"{ACME_PATH}/token/..%2F..", {}),
    ):
        assert await rig.ask(method, path, "m.org", headers) == (401, {})


@pytest.mark.parametrize("in_cluster", [False, True])
async def test_in_cluster_calls_need_keys_only_on_request(in_cluster):
    hop = WeightedBackend(External("gateway.ns", build.LOCAL.name), 80)
    groups = (
        build.group("m.org", build.rule("hop", hop, filters=(RewriteHost("m.ns"),))),
        build.group("m.ns", build.to("m"), entry=build.LOCAL),
    )
    async with Rig(options=GatewayOptions(internal_port=allocate_port())) as rig:
        await put_secrets(rig)
        await rig.serve(protect(replace(KEYS, in_cluster=in_cluster), *groups))
        assert await call(rig, ALICE) == (200, "alice")
        rig.base = f"http://127.0.0.1:{rig.book.options.internal_port}"
        forged = await call(rig, {CLIENT_HEADER: "admin"}, "m.ns")
        assert forged == (401 if in_cluster else 200, None)
        assert not in_cluster or await call(rig, BOB, "m.ns") == (200, "bob")


async def test_up_follows_the_secret_in_its_files(tmp_path):
    path, host = tmp_path / "input.yaml", "iris-team-a.example.com"

    def write(**entries):
        manifests = (*builders.configure(), builders.service(), builders.secret(entries=entries))
        path.write_text(yaml.safe_dump_all(manifests))

    async def wait_for_status(run, key, status):
        url, headers = f"http://127.0.0.1:{run.port}/", {"Host": host, "x-api-key": key}
        async with asyncio.timeout(local_proxy.TIMEOUT_SECONDS):
            while True:
                async with aiohttp.request("GET", url, headers=headers) as response:
                    if response.status == status:
                        return
                await asyncio.sleep(0.05)

    write(alice="old")
    async with local_proxy.running(path, settings=builders.EVERYTHING) as run:
        assert (await run.get(host))[0] == 401
        await wait_for_status(run, "old", 200)
        write(alice="renewed")
        await wait_for_status(run, "renewed", 200)
        await wait_for_status(run, "old", 401)


async def test_external_authorization_can_cover_only_the_public_listener():
    async def decide(request):
        return web.Response(status=200 if request.path == "/check/allowed" else 403)

    runner, port = web.ServerRunner(web.Server(decide), shutdown_timeout=0.1), allocate_port()
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", port).start()
    flags = xds_options.XdsFlags(
        gateway_internal_port=allocate_port(),
        gateway_authz_address=f"127.0.0.1:{port}",
        gateway_authz_http=True,
        gateway_authz_path_prefix="/check",
    )
    local = build.route("local", build.group("m.ns", build.to("m"), entry=build.LOCAL))
    try:
        async with Rig(options=xds_options.build_options(flags)) as rig:
            await put_secrets(rig)
            await rig.serve(protect(KEYS), local)
            assert await call(rig, ALICE, path="/allowed") == (200, "alice")
            assert await call(rig, {}, path="/allowed") == (401, None)
            assert await call(rig, ALICE) == (403, None)
            rig.base = f"http://127.0.0.1:{rig.book.options.internal_port}"
            assert await call(rig, {}, "m.ns") == (200, None)
    finally:
        await runner.cleanup()
