"""A model has the keys, tokens and limits of its own service, and of no other."""

import asyncio
import json

import pytest
import yaml
from aiohttp import web

from ingressctl.core.settings import Settings
from ingressctl.providers.envoy import config_dump, names
from tests.access.builders import AUDIENCE, ISSUER, Signer, secret
from tests.envoy import backends
from tests.envoy.config_dump import read_config_dump
from tests.envoy.models.host import serve
from tests.model_manifests import HOST, config, domain, knative_service, service


def bearer(key):
    return {"Authorization": f"Bearer {key}"}


def jwt(audience=AUDIENCE, **source):
    return json.dumps({"issuer": ISSUER, "audiences": [audience], **source})


async def check_access(host, everything, usable, **headers):
    """The list and the models agree on what the caller may use."""
    assert await host.list_models(**headers) == usable
    for model in everything:
        status, reply = await host.send({"model": model}, **headers)
        assert status in ((200,) if model in usable else (401, 403)), (model, headers)
        assert status == 200 or reply["error"]["message"]
        received = host.take_received()
        assert len(received) == (model in usable)
        assert not any({"authorization", "x-api-key"} & set(item.headers) for item in received)


@pytest.mark.parametrize("has_serving", [False, True])
async def test_a_key_opens_only_the_models_whose_secret_has_it(tmp_path, has_serving):
    objects = (
        domain(),
        service("a", "one", namespace="team-a", api_keys="keys"),
        service("b", "two", namespace="team-b", mode="Knative", api_keys="keys"),
        knative_service("c", "three", namespace="team-b", api_keys="keys"),
        service("d", "broken", namespace="team-c", api_keys="keys"),
        service("e", "open"),
        secret("keys", {"alice": "secret-a", "bob": "secret-both"}, "team-a"),
        secret("keys", {"alice": "secret-b", "carol": "secret-both"}, "team-b"),
    )
    everything = ("broken", "one", "open", "three", "two")
    pods = dict.fromkeys(
        ("a-predictor", "b-predictor-00001", "c-00001", "d-predictor", "e-predictor"), 1
    )
    write = frozenset({"routes", "workloads", "serving"} if has_serving else {"routes"})
    settings = Settings(provider="envoy", assume="ready", write=write)
    async with serve(tmp_path, objects, pods, settings=settings) as host:
        for headers, usable in (
            ({}, ["open"]),
            ({**bearer("wrong"), "x-ingressctl-client": "alice"}, ["open"]),
            (bearer("secret-a"), ["one", "open"]),
            ({"x-api-key": "secret-b", **bearer("secret-a")}, ["open", "three", "two"]),
            ({**bearer("secret-both"), "Host": HOST.upper()}, ["one", "open", "three", "two"]),
        ):
            await check_access(host, everything, usable, **headers)
        assert (await host.send(path="/v1/models/one", method="GET"))[0] == 404

        for model, client in (("one", "bob"), ("two", "carol"), ("three", "alice")):
            assert (
                await host.get_metric("envoy_model_output_tokens", model=model, client=client) == 3
            )
        assert await host.get_metric("envoy_model_requests", model="open", client="") == 5
        dump = config_dump.dump_resources(host.run.up.resource_cache.resources)
        assert "secret-" not in json.dumps(list(dump))
        assert "secret-" not in await read_config_dump(host.envoy)


@pytest.mark.slow
async def test_a_token_opens_only_the_models_that_trust_its_signer_and_audience(tmp_path):
    ours, theirs = Signer(), Signer()

    async def serve_keys(request):
        return web.Response(text=theirs.jwks)

    async with backends.serve(serve_keys) as server:
        uri = f"http://{server.host}:{server.port}/keys"
        objects = (
            service("a", "one", jwt=jwt(jwksSecret="jwks")),
            service("b", "both", jwt=jwt(jwksSecret="jwks"), api_keys="keys"),
            service("c", "other-audience", jwt=jwt("other", jwksSecret="jwks")),
            service("d", "other-signer", jwt=jwt(jwksUri=uri)),
            secret("jwks", {"jwks.json": ours.jwks}, "ns"),
            secret("keys", {"alice": "key"}, "ns"),
        )
        everything = ("both", "one", "other-audience", "other-signer")
        pods = {f"{name}-predictor": 1 for name in "abcd"}
        async with serve(tmp_path, objects, pods, jwtKeyServers=[uri]) as host:
            for token, usable in (
                (ours.issue(), ["both", "one"]),
                (ours.issue(aud="other"), ["other-audience"]),
                (theirs.issue(), ["other-signer"]),
                ("key", ["both"]),
            ):
                await check_access(host, everything, usable, **bearer(token))
            for headers in ({}, bearer(ours.issue(exp=1)), bearer(Signer().issue())):
                status, reply = await host.send(path="/v1/models", method="GET", **headers)
                assert (status, reply["error"]["code"]) == (401, "invalid_api_key")
                assert host.last_headers["www-authenticate"] == "Bearer"

            for number in range(450):  # more than two workers report
                await host.chat("one", **bearer(ours.issue(sub=f"user-{number}")))
            assert await host.get_metric("envoy_model_requests", model="one", client="(other)") > 0


async def test_the_list_does_not_wait_for_another_tenants_key_server(tmp_path):
    signer = Signer()

    async def hang(request):
        await asyncio.Event().wait()

    async with backends.serve(hang) as server:
        uri = f"http://{server.host}:{server.port}/keys"
        slow = (
            service(name, name, namespace="slow", jwt=jwt(jwksUri=uri, clientClaim=name))
            for name in ("b", "c", "d")
        )
        objects = (
            service("a", "one", jwt=jwt(jwksSecret="jwks")),
            service("e", "admins", jwt=jwt(jwksSecret="jwks", requiredClaims={"group": "admins"})),
            secret("jwks", {"jwks.json": signer.jwks}, "ns"),
            *slow,
        )
        async with serve(tmp_path, objects, {"a-predictor": 1}, jwtKeyServers=[uri]) as host:
            for _ in range(5):
                assert await host.list_models(**bearer(signer.issue())) == ["one"]
            assert await host.list_models(**bearer(signer.issue(group="admins"))) == [
                "admins",
                "one",
            ]
            # Each of two workers gives up once, instead of waiting for every fetch to fail.
            timeouts = await host.get_metric(
                "envoy_cluster_upstream_rq_timeout",
                envoy_cluster_name=names.VERIFIERS.name.replace(":", "_"),
            )
            assert 1 <= timeouts <= 2


async def test_the_model_host_and_the_own_url_share_a_limit_and_follow_a_revoked_key(tmp_path):
    member = service("a", "llm", api_keys="keys", client_rate_limit="3/hour")
    objects = (member, secret("keys", {"alice": "one", "bob": "two"}, "ns"))
    async with serve(tmp_path, objects, {"a-predictor": 1}) as host:
        for name in (HOST, "a-ns.example.com", HOST):
            assert await host.chat("llm", Host=name, **bearer("one")) == "a-predictor/0"
        status, reply = await host.send({"model": "llm"}, **bearer("one"))
        assert (status, reply["error"]["type"]) == (429, "rate_limit_error")
        assert reply["error"]["message"] == "Rate limit exceeded."
        assert "retry-after" in host.last_headers
        assert await host.get_metric("envoy_model_requests", client="alice", code=429) == 1
        assert await host.list_models(**bearer("two")) == ["llm"]

        revoked = (config(), member, secret("keys", {"alice": "one"}, "ns"))
        host.run.lines.clear()
        host.run.path.write_text(yaml.safe_dump_all(revoked))
        await host.run.until(lambda: host.run.lines)
        await host.run.up._gateway.server.wait_for_acks()
        assert await host.chat("llm", **bearer("two")) == 401
        assert (await host.send(path="/v1/models", method="GET", **bearer("two")))[0] == 401
