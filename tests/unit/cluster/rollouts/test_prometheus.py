"""Queries and gates against a real Prometheus."""

import functools
import socket
import ssl

import pytest
from aiohttp import test_utils, web

from ingressctl.api.formats import promql
from ingressctl.api.kserve.rollout_plans import Gate
from ingressctl.cluster.rollouts.prometheus import Credentials, PrometheusError, query
from ingressctl.rollouts.gate_checks import evaluate_gate
from tests import tls
from tests.prometheus import running_prometheus


@pytest.fixture(scope="module")
def url(tmp_path_factory):
    with running_prometheus(tmp_path_factory.mktemp("prometheus")) as address:
        yield address


@pytest.mark.parametrize(
    ("expression", "verdict"),
    [
        ("vector(0.5)", "passed"),
        ("1", "passed"),
        ("vector(0.4)", "failed"),
        ('vector(1) or label_replace(vector(0), "a", "b", "", "")', "failed"),
        ('vector(1) or label_replace(vector(NaN), "a", "b", "", "")', "inconclusive"),
        ("missing_metric", "inconclusive"),
        ("vector(0) / 0", "inconclusive"),
        ("vector(1) / 0", "inconclusive"),
    ],
)
async def test_gate_verdict(url, expression, verdict):
    values = [sample.value for sample in await query(url + "/", expression, timeout=30)]
    assert evaluate_gate(Gate("gate", expression, min=0.5), values).verdict == verdict


@pytest.mark.parametrize(
    ("path", "expression", "message"),
    [("", "sum(", "parse error"), ("", "up[1m]", "matrix"), ("/wrong", "1", "HTTP 404")],
)
async def test_failed_query(url, path, expression, message):
    with pytest.raises(PrometheusError, match=message):
        await query(url + path, expression, timeout=30)


async def test_unreachable_server_hides_the_password():
    with socket.socket() as server:
        server.bind(("127.0.0.1", 0))
        url = f"http://user:hunter2@127.0.0.1:{server.getsockname()[1]}"
        with pytest.raises(PrometheusError, match="cannot query") as refused:
            await query(url, "1", timeout=30)
        assert "hunter2" not in str(refused.value)
        server.listen()
        with pytest.raises(PrometheusError, match="did not respond"):
            await query(url, "1", timeout=0.05)


@pytest.mark.parametrize("name", ['a"} or vector(1) #', "a'b\\\n", "${name}", "é.*"])
@pytest.mark.parametrize("literal", ['"${name}"', "'${name}'"])
async def test_names_stay_text(url, name, literal):
    expression = promql.substitute(f"absent(up{{job={literal}}}) # it's absent", {"name": name})
    (sample,) = await query(url, expression, timeout=30)
    assert sample.labels == {"job": name}


def test_names_are_literal_in_regular_expressions():
    expression = promql.substitute('up{job =~ "${name}-.*"}', {"name": "a.b"})
    assert expression == r'up{job =~ "a\U0000005c.b-.*"}'


async def test_the_token_and_the_ca_are_read_for_each_query(tmp_path):
    async def respond(request):
        if request.headers.get("Authorization") != "Bearer second":
            raise web.HTTPForbidden
        data = {"resultType": "scalar", "result": [0, "1"]}
        return web.json_response({"status": "success", "data": data})

    authority, token, ca = tls.Authority(), tmp_path / "token", tmp_path / "ca.crt"
    (tmp_path / "server.pem").write_bytes(b"".join(authority.issue("localhost")))
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    context.load_cert_chain(tmp_path / "server.pem")
    app = web.Application()
    app.router.add_post("/api/v1/query", respond)
    server = test_utils.TestServer(app)
    await server.start_server(ssl=context)
    credentials = Credentials(str(token), str(ca))
    send = functools.partial(
        query, f"https://localhost:{server.port}", "1", timeout=30, credentials=credentials
    )
    try:
        with pytest.raises(PrometheusError, match=r"cannot read .*token"):
            await send()
        token.write_text("first\n")
        ca.write_bytes(authority.pem)
        with pytest.raises(PrometheusError, match=r"refused the credentials \(HTTP 403\)"):
            await send()
        token.write_text("second\n")
        assert [sample.value for sample in await send()] == [1]
    finally:
        await server.close()
