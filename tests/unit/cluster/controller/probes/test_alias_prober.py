"""How an alias's probe is sent and judged."""

import grpc
import pytest
from aiohttp import web
from aiohttp.test_utils import RawTestServer

from ingressctl.api.comparison.responses import Response
from ingressctl.api.records import replace
from ingressctl.cluster.client.kubeconfig import loader
from ingressctl.cluster.controller.probes import alias_client, alias_prober
from ingressctl.core.results.alias_probes import PROBE_HEADER, REDIRECT_HOST, AliasProbe

PROBE = AliasProbe("gateway", "m-incluster.ml", "/v1/models/m", ("m-predictor.ml:80",))
OK, REDIRECT = Response(200, b"{}"), Response(302, headers={"location": f"http://{REDIRECT_HOST}/"})
REFUSED = Response(0, failure="connection refused", is_unreachable=True)
DROPPED = Response(0, failure="connection timed out", is_unreachable=True)
SLOW = Response(0, failure="no response", is_timeout=True)


async def find_verdict(monkeypatch, probe, own, *others, had_access=True):
    async def send(sent):
        return list(others) if sent.backends else [own]

    monkeypatch.setattr(alias_client, "send", send)
    result = await alias_prober.send(probe, had_access=had_access)
    return result and result.verdict


@pytest.mark.parametrize(
    ("response", "had_access", "verdict"),
    [
        (REDIRECT, False, "Passed"),
        (Response(400), False, "Passed"),
        (Response(302, headers={"location": "https://login.example.com/"}), True, "Failed"),
        (Response(401), True, "Failed"),
        (Response(404), True, "Failed"),
        (Response(503), True, "Failed"),
        (REFUSED, False, "Unreachable"),
        (Response(403), False, "Denied"),
        (DROPPED, True, "Denied"),
        (DROPPED, False, "NotSent"),
        (Response(404, b"{}"), True, None),
        (Response(429), True, None),
    ],
)
async def test_the_gateway_must_answer_by_itself(monkeypatch, response, had_access, verdict):
    probe = AliasProbe(PROBE.gateway, PROBE.host)
    assert await find_verdict(monkeypatch, probe, response, had_access=had_access) == verdict


@pytest.mark.parametrize(
    ("routed", "direct", "is_restricted", "verdict"),
    [
        (OK, OK, True, "Passed"),
        (Response(404), SLOW, True, "Passed"),
        (OK, DROPPED, False, "Passed"),
        (OK, DROPPED, True, "NotSent"),
        (Response(503), OK, False, "Failed"),
        (Response(403), OK, False, "Denied"),
        (Response(503), REFUSED, True, None),
        (SLOW, SLOW, True, None),
    ],
)
async def test_a_new_alias_must_reach_its_model(
    monkeypatch, routed, direct, is_restricted, verdict
):
    probe = replace(PROBE, is_restricted=is_restricted)
    assert await find_verdict(monkeypatch, probe, REDIRECT, routed, direct) == verdict


async def test_nothing_is_sent_from_outside_a_pod(monkeypatch):
    monkeypatch.setattr(loader, "is_in_cluster", lambda: False)
    monkeypatch.setattr(alias_client, "_get", None)
    result = await alias_prober.send(PROBE, had_access=False)
    assert result.verdict == "NotSent"
    assert "does not run in a pod" in result.text


async def test_the_request_is_a_get_for_the_aliass_host():
    async def echo(request):
        words = (request.method, request.host, request.path, request.headers[PROBE_HEADER])
        return web.Response(text=" ".join(words))

    async with RawTestServer(echo) as server:
        response = await alias_client._get(f"127.0.0.1:{server.port}", PROBE.host, PROBE.path)
    assert response.content == b"GET m-incluster.ml /v1/models/m true"


async def test_a_grpc_status_counts_as_the_http_status_that_a_proxy_would_send():
    async def allow(*_):
        return b""

    async def deny(_, context):
        await context.abort(grpc.StatusCode.PERMISSION_DENIED)

    server, wrap = grpc.aio.server(), grpc.unary_unary_rpc_method_handler
    methods = {"Allow": wrap(allow), "Deny": wrap(deny)}
    server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("S", methods)])
    address = f"127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}"
    await server.start()
    try:
        calls = (
            alias_client._call_grpc(address, PROBE.host, f"/S/{name}") for name in (*methods, "X")
        )
        assert [(await call).status for call in calls] == [200, 403, 500]
    finally:
        await server.stop(None)
