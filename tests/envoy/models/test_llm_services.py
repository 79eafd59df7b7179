"""Envoy hands an LLMInferenceService's requests to KServe's Gateway, which a mock stands for."""

import aiohttp
import yaml

from ingressctl.api.model_host import INNER_HOST_SUFFIX
from ingressctl.core.settings import Settings
from tests import llm_manifests as m
from tests import model_manifests
from tests.envoy.local_proxy import running
from tests.envoy.models.host import serve

KEY = {"x-api-key": m.keys()["stringData"]["alice"]}
OBJECTS = [
    *(m.private_gateway(), m.keys()),
    m.member(adapters=["sql"], api_keys="keys"),
    m.member("code", "coder", models="open", model_rewrite="open=coder"),
]


async def test_only_dispatched_requests_reach_the_gateway(tmp_path):
    async with serve(tmp_path, OBJECTS, {"inner-istio": 1}) as host:
        assert await host.list_models(**KEY) == ["open", "sql", "tiny"]
        assert await host.chat("sql") == 401
        assert await host.chat("sql", **KEY) == "inner-istio/0"
        assert await host.chat("open", **{"x-gateway-model-name": "tiny"}) == "inner-istio/0"
        adapter, rewritten = host.take_received()
        assert adapter.path == "/lab/chat/v1/chat/completions"
        assert adapter.headers["host"] == "inner-istio.lab.svc.cluster.local"
        assert "x-api-key" not in adapter.headers
        assert rewritten.path == "/lab/code/v1/chat/completions"
        assert b'"coder"' in rewritten.body
        assert "x-gateway-model-name" not in rewritten.headers
        assert await host.get_metric("envoy_model_input_tokens", model="sql", client="alice") == 11

        url = f"http://127.0.0.1:{host.run.port}/v1/chat/completions"
        headers = {"Host": f"code.lab{INNER_HOST_SUFFIX}"}
        async with aiohttp.request("POST", url, json={"model": "open"}, headers=headers) as direct:
            assert direct.status == 404
        assert host.take_received() == []


async def test_up_hides_internal_hosts_and_logs_what_the_model_host_answered(tmp_path):
    (path := tmp_path / "all.yaml").write_text(
        yaml.safe_dump_all([model_manifests.config(), *OBJECTS])
    )
    settings, host = Settings(provider="envoy", assume="ready"), model_manifests.HOST
    async with running(path, settings=settings, logs_requests=True) as up:
        await up.wait_for_log("serving 1 host at")
        async with aiohttp.ClientSession(f"http://127.0.0.1:{up.port}") as session:
            page = await (await session.get("/", headers={"Host": "other.test"})).text()
            assert page.splitlines()[1:] == [f"  {host}"]
            await session.post("/v1/completions", json={"model": "none"}, headers={"Host": host})
            await session.get("/v1/models", headers={"Host": host})
        await up.wait_for_log(f"404 POST /v1/completions: unknown model on host {host}")
        await up.wait_for_log(f"200 GET /v1/models: rule model-list on host {host}")
