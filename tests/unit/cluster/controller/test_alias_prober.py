"""How an alias's probe is sent and judged."""

import grpc
import pytest
from aiohttp import web
from aiohttp.test_utils import RawTestServer

from ingressctl.api.comparison.responses import Response
from ingressctl.cluster.client.kubeconfig import loader
from ingressctl.cluster.controller import alias_client, alias_prober
from ingressctl.core.results.alias_probes import PROBE_HEADER, AliasProbe

PROBE = AliasProbe("gateway", "m-incluster.ml", "/v1/models/m", ("m-predictor.ml:80",))
JSON, TEXT = {"content-type": "application/json"}, {"content-type": "text/plain"}
OK = Response(200, b"{}", headers=JSON)
REFUSED = Response(0, failure="connection refused", is_unreachable=True)
TIMEOUT = Response(0, failure="no response", is_timeout=True)


def respond(status, headers=JSON):
    return Response(status, b"error", headers=headers)


@pytest.mark.parametrize(
    ("through_gateway", "direct", "verdict"),
    [
        (OK, [OK], "Passed"),
        (respond(404), [OK, respond(404)], "Passed"),
        (respond(401), [respond(401)], "Passed"),
        (respond(401, TEXT), [respond(401)], "Failed"),
        (Response(404), [respond(404)], "Failed"),
        (respond(503), [OK], "Failed"),
        (REFUSED, [OK], "Failed"),
        (respond(403), [OK], "Denied"),
        (TIMEOUT, [OK], "Denied"),
        (OK, [TIMEOUT], "NotSent"),
        (respond(403), [respond(403)], "NotSent"),
        (respond(503), [REFUSED], None),
        (respond(503), [OK, REFUSED], None),
        (TIMEOUT, [OK, TIMEOUT], None),
        (TIMEOUT, [TIMEOUT], "NotSent"),
        (respond(429), [OK], None),
    ],
)
def test_the_gateway_must_answer_as_a_backend_does(through_gateway, direct, verdict):
    result = alias_prober.judge(PROBE, through_gateway, direct)
    assert (result and result.verdict) == verdict


async def test_nothing_is_sent_from_outside_a_pod(monkeypatch):
    monkeypatch.setattr(loader, "is_in_cluster", lambda: False)
    monkeypatch.setattr(alias_client, "_get", None)
    through_gateway, *direct = await alias_client.send(PROBE)
    assert "does not run in a pod" in alias_prober.judge(PROBE, through_gateway, direct).text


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
        assert [(await call).status for call in calls] == [200, 403, 404]
    finally:
        await server.stop(None)
