"""Only labelled router ConfigMaps are watched."""

import json
from pathlib import Path

import pytest

from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import eventually, running_replica, wait_until_stable
from tests.apiserver.server import ApiServer
from tests.controller.objects import ROUTER, graph
from tests.controller.steps import GRAPH, annotate, get_failure_reasons, wait_until_ready

pytestmark = pytest.mark.virtual_clock


@pytest.fixture(autouse=True)
def mounted(server: ApiServer) -> None:
    config = builders.config()
    config["data"]["router"] = json.dumps({"image": "r:1", "graphSource": "ConfigMap", **ROUTER})
    server.put(config, graph("pipe"))


async def comes(server: ApiServer) -> None:
    await eventually("the map", lambda: server.get("ConfigMap", "pipe-graph"))
    await wait_until_ready(server, "pipe", GRAPH)


@pytest.mark.slow
async def test_configmap_is_recreated_after_deletion_stop_or_graph_recreation(
    server: ApiServer, kubeconfig: Path
) -> None:
    async with fake_controllers.run(server), running_replica(kubeconfig):
        await comes(server)
        server.delete("ConfigMap", "pipe-graph")
        await comes(server)
        annotate(server, "serving.kserve.io/stop", "true", "pipe", GRAPH)
        await eventually("stopped", lambda: not server.get("ConfigMap", "pipe-graph"))
        annotate(server, "serving.kserve.io/stop", None, "pipe", GRAPH)
        await comes(server)
        server.delete(GRAPH, "pipe")
        server.put(graph("pipe"))
        await comes(server)


async def test_a_restart_does_not_write_it_again(server: ApiServer, kubeconfig: Path) -> None:
    async with fake_controllers.run(server), running_replica(kubeconfig):
        await comes(server)
    async with running_replica(kubeconfig):
        await wait_until_stable(lambda: server.work, for_seconds=1.0)
    assert server.counts["patch", "configmaps"] == 2  # the graph's, and the guard's baseline


async def test_foreign_configmap_is_not_overwritten(server: ApiServer, kubeconfig: Path) -> None:
    meta = {"name": "pipe-graph", "namespace": "team-a"}
    server.put({"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta, "data": {"own": "x"}})
    async with fake_controllers.run(server), running_replica(kubeconfig):
        await eventually(
            "reported", lambda: "ObjectNotOwned" in get_failure_reasons(server, "pipe", GRAPH)
        )
        await wait_until_stable(lambda: len(server.written))
        assert server.counts["patch", "configmaps"] == 1  # the guard's baseline
        server.delete("ConfigMap", "pipe-graph")
        await comes(server)
