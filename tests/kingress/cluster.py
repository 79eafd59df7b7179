"""A fake API server with gateway pods that answer the probes of KIngresses."""

import contextlib
import re
from dataclasses import dataclass

import pytest_asyncio

from ingressctl.api.knative import ingresses
from ingressctl.cluster.controller.probes import pod_prober
from ingressctl.core.settings import Settings
from ingressctl.reconcile import pipeline
from tests.apiserver.replica import build_config, eventually, running_replica
from tests.apiserver.server import ApiServer
from tests.kingress import builders
from tests.kingress.builders import GATEWAY_NAMESPACE, get_ready
from tests.kingress.gateway_pod import GatewayPod, build_response

KINGRESS = "ingresses.networking.internal.knative.dev"


def configure(*classes, **settings):
    enabled = frozenset(map(ingresses.expand_class, classes))
    return build_config(
        "istio",
        "gateway_api",
        settings=Settings(ingress_classes=enabled, **settings),
        sources={ingresses.KIND: pipeline.SOURCES[ingresses.KIND]},
        knative=True,
    )


@dataclass
class Cluster:
    """An API server without KServe. Its gateway pods serve the stored VirtualServices."""

    server: ApiServer
    kubeconfig: object
    pods: list[GatewayPod]

    def respond(self, request):
        name = re.search(r"Host: (\w+)", request.decode())[1]
        route = self.server.get("VirtualService", f"{name}-ingress")
        if route is None:
            return build_response(404)
        headers = route["spec"]["http"][0]["headers"]["request"]["set"]
        return build_response(200, headers[ingresses.HASH_HEADER])

    def get(self, name="web"):
        return self.server.get(KINGRESS, name)

    def list_copies(self):
        return self.server.objects.select(("", "secrets"), GATEWAY_NAMESPACE)

    def run(self, config=None):
        return running_replica(self.kubeconfig, config or configure("istio"))

    async def wait_until_ready(self, name="web"):
        await eventually(f"{name} is Ready", lambda: ingresses.is_ready(self.get(name)))

    async def wait_for(self, text, name="web"):
        await eventually(text, lambda: text in " ".join(get_ready(self.get(name))))


@pytest_asyncio.fixture
async def cluster(tmp_path, monkeypatch):
    monkeypatch.setattr(pod_prober, "QUIET_SECONDS", 0.05)
    async with contextlib.AsyncExitStack() as stack:
        server = await stack.enter_async_context(ApiServer())
        running = Cluster(server, server.kubeconfig(tmp_path / "kubeconfig"), [])
        server.put(*builders.istio_gateways(), builders.service(), builders.service("web-2"))
        for name in ("gateway-a", "gateway-b"):
            running.pods.append(await stack.enter_async_context(GatewayPod(running.respond)))
            server.put(*builders.gateway_endpoints(name, running.pods[-1].port))
        yield running
