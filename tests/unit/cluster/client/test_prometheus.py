"""Queries and gates against a real Prometheus."""

import socket

import pytest

from ingressctl.api.formats import promql
from ingressctl.api.kserve.rollout_plans import Gate
from ingressctl.cluster.client.prometheus import PrometheusError, query
from ingressctl.plan.apply.rollout_steps import evaluate_gate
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
