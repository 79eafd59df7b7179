"""A real controller on the fake API server, in each deployment mode and with several providers."""

import asyncio
import contextlib
import json
from dataclasses import replace

from ingressctl.core.settings import Settings
from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import build_config, running_replica, wait_until_stable
from tests.apiserver.server import ApiServer
from tests.cli.cli_runner import run
from tests.controller import xds_cluster
from tests.kingress.builders import istio_gateways
from tests.serving import cluster as serving

WRITE = frozenset({"routes", "workloads"})
RUNTIME = {
    "apiVersion": "serving.kserve.io/v1alpha1",
    "kind": "ClusterServingRuntime",
    "metadata": {"name": "sklearn"},
    "spec": {
        "supportedModelFormats": [{"name": "sklearn", "autoSelect": True}],
        "containers": [{"name": "kserve-container", "image": "sklearn"}],
    },
}


class LiveCluster:
    """Pods become ready at once. In Knative mode, the controller also runs Knative Serving."""

    def __init__(self, server, kubeconfig, provider, mode):
        self.server, self.kubeconfig, self.provider, self.mode = server, kubeconfig, provider, mode

    def build_config(self, **ingress):
        providers = {"Standard": self.provider, "Knative": self.provider}
        obj = xds_cluster.config(**{"provider": providers, **ingress})
        obj["data"]["deploy"] = json.dumps({"defaultDeploymentMode": self.mode})
        return obj

    async def settle(self):
        await wait_until_stable(lambda: len(self.server.written), for_seconds=0.25)

    async def ask(self, *words):
        return await asyncio.to_thread(run, *words, "--kubeconfig", self.kubeconfig)


@contextlib.asynccontextmanager
async def start(provider, mode, folder):
    async with ApiServer() as server, contextlib.AsyncExitStack() as stack:
        builders.seed_cluster(server)
        server.put(RUNTIME)
        cluster = LiveCluster(server, server.kubeconfig(folder / "kubeconfig"), provider, mode)
        if provider == "envoy":
            xds = await stack.enter_async_context(
                xds_cluster.XdsCluster(server, cluster.kubeconfig)
            )
            server.put(cluster.build_config())
            await xds.start()
        elif mode == "Knative":
            server.put(
                builders.namespace(serving.KNATIVE),
                cluster.build_config(),
                serving.config_map("config-deployment", serving.DEPLOYMENT_CONFIG),
                serving.config_map("config-domain", {"example.com": ""}),
                serving.endpoints("activator-service", serving.KNATIVE, serving.ACTIVATOR_IP),
                *istio_gateways(),
            )
            await stack.enter_async_context(serving.Cluster(server, cluster.kubeconfig).run())
        else:
            server.put(cluster.build_config(), *istio_gateways())
            config = replace(build_config(provider), settings=Settings(write=WRITE))
            await stack.enter_async_context(fake_controllers.run(server))
            await stack.enter_async_context(running_replica(cluster.kubeconfig, config))
        yield cluster
