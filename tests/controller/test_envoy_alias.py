"""With the envoy provider, the advertised cluster-local address resolves to the gateway."""

import pytest

from ingressctl.core.settings import Settings
from ingressctl.providers.envoy import provider
from tests.apiserver import builders
from tests.apiserver.replica import build_config, eventually, running_replica
from tests.controller.xds_listener import Listener

pytestmark = pytest.mark.virtual_clock

GATEWAY = "ingressctl-gateway-internal.ingressctl.svc.cluster.local"
KNATIVE_MODE = {"serving.kserve.io/deploymentMode": "Knative"}


async def test_the_alias_service_is_created_and_pruned(server, kubeconfig):
    settings = Settings(write=frozenset({"routes", "workloads"}), provider="envoy")
    server.put(builders.config(localGatewayService=GATEWAY))
    server.put(builders.service("iris", annotations=KNATIVE_MODE))
    envoy = build_config("envoy", settings=settings, knative=True)
    async with running_replica(kubeconfig, envoy, Listener()):
        alias = await eventually("created", lambda: server.get("Service", "iris"))
        assert (alias["spec"]["type"], alias["spec"]["externalName"]) == ("ExternalName", GATEWAY)
        stopped = {**KNATIVE_MODE, "serving.kserve.io/stop": "true"}
        server.put(builders.service("iris", annotations=stopped))
        await eventually("pruned", lambda: not server.get("Service", "iris"))


def test_the_provider_does_not_claim_mesh_support():
    assert provider.capabilities & {"mesh", "local-entry"} == {"local-entry"}
