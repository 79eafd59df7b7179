"""Token usage and time to first byte, in the access log and in a real Prometheus."""

import asyncio
import json
from dataclasses import replace
from pathlib import Path

import pytest
import yaml
from aiohttp import web

from ingressctl.api.formats import promql
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollout_plans import Gate
from ingressctl.cluster.rollouts import prometheus
from ingressctl.proxy.local import https
from ingressctl.rollouts.gate_checks import evaluate_gate
from tests.envoy import backends
from tests.envoy.local_proxy import TIMEOUT_SECONDS
from tests.envoy.models.host import CHAT, serve
from tests.model_manifests import service
from tests.prometheus import running_prometheus

EXAMPLE = Path(__file__).parents[3] / "examples/controller/language-models.yaml"


async def test_usage_is_logged_and_counted_for_responses_and_streams(tmp_path, monkeypatch):
    monkeypatch.setattr(https, "DEFAULTS", replace(https.DEFAULTS, access_log=True))
    objects = (service("a", "plain"), service("b", "asks", model_stream_usage="true"))
    async with serve(tmp_path, objects, {"a-predictor": 1, "b-predictor": 1}) as host:

        def read_log():
            lines = host.envoy.log.read_text().split("\n")[:-1]
            return [json.loads(line) for line in lines if line.startswith("{")]

        host.pods["a-predictor/0"].delay = 0.1
        await host.chat("plain")
        for model in ("plain", "asks"):
            async with host.session.post(CHAT, json={"model": model, "stream": True}) as response:
                assert (await response.text()).endswith("data: [DONE]\n\n")
        await host.chat("missing")
        await host.chat("plain", Host="a-ns.example.com")
        assert "x-ingressctl-backend" not in host.last_headers

        assert await host.get_metric("envoy_model_requests") == 3
        assert await host.get_metric("envoy_model_requests", model="plain", code=200) == 2
        for name, count in (("input", 11), ("output", 3), ("cached", 8)):
            for model in ("plain", "asks"):
                assert await host.get_metric(f"envoy_model_{name}_tokens", model=model) == count

        while len(read_log()) < 5:  # Envoy writes the log when its buffer is full
            await asyncio.gather(*(host.list_models() for _ in range(50)))
        fields = ("status", "model", "backend", "input_tokens", "output_tokens", "cached_tokens")
        assert [tuple(map(line.get, fields)) for line in read_log()[:5]] == [
            (200, "plain", "a-predictor", 11, 3, 8),
            (200, "plain", "a-predictor", 0, 0, 0),
            (200, "asks", "b-predictor", 11, 3, 8),
            (404, None, None, None, None, None),
            (200, None, None, None, None, None),
        ]
        assert "a-predictor" in read_log()[4]["cluster"]
        assert read_log()[0]["first_byte_ms"] >= 100
        assert "[error]" not in host.envoy.log.read_text()


async def test_a_stream_with_incomplete_options_is_counted(tmp_path):
    objects = [service("a", "llm", model_stream_usage="true")]
    async with serve(tmp_path, objects, {"a-predictor": 1}) as host:
        for options in (None, {}, {"include_usage": None}, {"other": 1}, {"include_usage": False}):
            body = {"stream_options": options, "model": "llm", "stream": True}
            async with host.session.post(CHAT, json=body) as response:
                assert ("usage" in await response.text()) == (options != {"include_usage": False})
        assert await host.get_metric("envoy_model_input_tokens") == 4 * 11


@pytest.mark.slow
async def test_the_gate_of_the_example_tells_a_slow_canary_from_the_stable_pods(tmp_path):
    example, _ = yaml.safe_load_all(EXAMPLE.read_text())
    [written] = yaml.safe_load(example["metadata"]["annotations"][rollouts.PLAN_ANNOTATION])[
        "gates"
    ]
    gate = Gate(written["name"], written["query"], max=written["max"])
    pods = {"a-predictor": 1, "a-next-predictor": 1}

    async def scrape(request):
        return web.Response(text=await host.read_stats())

    async def check(backend):
        query = promql.substitute(gate.query, {"namespace": "ns", "canary": backend})
        samples = await prometheus.query(url, query, timeout=30)
        return evaluate_gate(gate, [sample.value for sample in samples]).verdict

    async with (
        serve(tmp_path, [service("a", "llm", canary=50)], pods) as host,
        backends.serve(scrape) as metrics,
        asyncio.timeout(TIMEOUT_SECONDS),
    ):
        host.pods["a-next-predictor/0"].delay = 2.6
        with running_prometheus(tmp_path, f"{metrics.host}:{metrics.port}") as url:
            while "inconclusive" in (verdicts := [await check(backend) for backend in pods]):
                await asyncio.gather(*(host.chat("llm") for _ in range(10)))
    assert verdicts == ["passed", "failed"]
