"""The webhook judges a share by the same local Gateway as the controller."""

import copy

import pytest

from tests.apiserver import builders, fake_controllers, replica
from tests.webhook.harness import running_webhooks

LABELS = {"gateway.networking.k8s.io/gateway-name": "local"}


def build_gateway_service(service_type):
    metadata = {"name": "local-istio", "namespace": "kserve", "labels": LABELS}
    spec = {"type": service_type, "ports": [{"port": 80}], "selector": LABELS}
    return {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec}


def build_service():
    service = builders.service("m")
    pod = service["spec"]["predictor"]
    canary = {**builders.service("m", image="v2")["spec"]["predictor"], "name": "next"}
    service["spec"] |= {"transformer": pod, "canary": [{"trafficPercent": 0, "predictor": canary}]}
    return service


@pytest.mark.asyncio
@pytest.mark.parametrize("is_marked", [False, True], ids=["configured", "marked"])
@pytest.mark.parametrize(("service_type", "expected"), [("ClusterIP", True), ("NodePort", False)])
async def test_a_higher_share_is_admitted_if_the_gateway_is_private(
    server, kubeconfig, service_type, expected, is_marked
):
    gateway, host = builders.gateway(), "local-istio.kserve.svc.cluster.local"
    gateway["metadata"]["name"] = "local"
    config = builders.config(localGateway="kserve/local", localGatewayService=host)
    if is_marked:  # as by the chart, beside KServe's default settings
        config = builders.config()
        gateway["metadata"]["labels"] = {"ingressctl.dev/local-gateway": "true"}
        gateway["metadata"]["annotations"] = {"ingressctl.dev/local-gateway-service": host}
    server.put(config, gateway, build_gateway_service(service_type), build_service())

    def is_ready():
        status = server.get("InferenceService", "m").get("status") or {}
        return "url" in status and bool(server.get("Service", "m-incluster")) == expected

    async with fake_controllers.run(server), running_webhooks(kubeconfig) as webhooks:
        await replica.eventually("a URL", is_ready)
        await replica.wait_until_stable(lambda: len(server.written))
        stored = server.get("InferenceService", "m")
        edited = copy.deepcopy(stored)
        edited["spec"]["canary"][0]["trafficPercent"] = 30
        response = await webhooks.review("/validate", edited, stored)
    assert response["allowed"] == expected, response
