"""The controller publishes LLMInferenceServices without writing to them or their children."""

from dataclasses import replace

import pytest

from ingressctl.cli.server_flags import controller_selection
from ingressctl.cluster.controller import manager_config
from ingressctl.core.kinds import LLM_INFERENCE_SERVICE
from ingressctl.providers.envoy import names
from ingressctl.sources.kserve.llm_service import model_host
from tests import llm_manifests as m
from tests.apiserver.replica import build_config, eventually
from tests.cli.objects import edit
from tests.controller.xds_cluster import SETTINGS, XdsCluster, config

HOST = "models.example.com"
ENABLED = replace(SETTINGS, has_llm_services=True)
INNER = edit(
    m.service("inner-istio", 80),
    {("metadata", "labels"): {"gateway.networking.k8s.io/gateway-name": "inner"}},
)


@pytest.mark.parametrize("settings", [SETTINGS, ENABLED])
def test_the_kind_is_watched_only_on_request(settings):
    watches = manager_config.list_watches(build_config("envoy", settings=settings))
    is_watched = LLM_INFERENCE_SERVICE in [resource.identity for resource, _, _ in watches]
    sources = controller_selection.select_sources("", settings, knative=True)
    assert is_watched == (LLM_INFERENCE_SERVICE in sources) == settings.has_llm_services


async def test_the_models_follow_kserves_route_and_its_gateway(server, kubeconfig, monkeypatch):
    def list_models():
        bindings = cluster.replica.fleet._resources.bindings.get((names.PUBLIC, HOST), ())
        return sorted(name for binding in bindings for name in binding.group.dispatch.names)

    def set_type(name):
        server.patch("Service", "inner-istio", {"spec": {"type": name}}, namespace="lab")

    async with XdsCluster(server, kubeconfig, ENABLED) as cluster:
        server.put(config(modelHost=HOST), m.private_gateway(), INNER, m.keys())
        server.put(m.member(adapters=["sql"], api_keys="keys"))
        await cluster.start()
        assert list_models() == []
        stored = server.get("LLMInferenceService", "chat", "lab")
        server.put(*m.predict_children(stored, m.private_gateway()))
        await eventually("the models", lambda: list_models() == ["sql", "tiny"])
        await cluster.replace_controller()

        set_type("LoadBalancer")
        await eventually("no model", lambda: not list_models())
        await eventually("an Event", lambda: "inner is public" in str(server.list_events("lab")))
        set_type("ClusterIP")
        await eventually("the models again", list_models)

        crashes = []
        monkeypatch.setattr(model_host, "publish", lambda *_: crashes.append(1) or 1 / 0)
        set_type("NodePort")
        await eventually("a second crash", lambda: crashes[1:])
    assert [item for item in server.written if item.namespace == "lab"] == []
