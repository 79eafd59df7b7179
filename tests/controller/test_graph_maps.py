"""The ConfigMap that a router reads its graph from: followed by its label, and no other one."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from tests.apiserver import made, robots
from tests.apiserver.replica import eventually, quiet, running_replica
from tests.apiserver.server import ApiServer
from tests.controller.steps import GRAPH, annotate, ready, reasons
from tests.controller.test_foreign import ROUTER, graph


@pytest.fixture(autouse=True)
def mounted(server: ApiServer) -> None:
    config = made.config()
    config["data"]["router"] = json.dumps({"image": "r:1", "graphSource": "ConfigMap", **ROUTER})
    server.put(config, graph("pipe"))


async def comes(server: ApiServer) -> None:
    await eventually("the map", lambda: server.get("ConfigMap", "pipe-graph"))
    await ready(server, "pipe", GRAPH)


async def test_it_comes_back_however_it_went(server: ApiServer, kubeconfig: Path) -> None:
    async with robots.at_work(server), running_replica(kubeconfig):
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
    async with robots.at_work(server), running_replica(kubeconfig):
        await comes(server)
    async with running_replica(kubeconfig):
        await quiet(lambda: server.work, for_seconds=1.0)
    assert server.counts["patch", "configmaps"] == 1


async def test_somebody_elses_of_that_name_is_left_alone(
    server: ApiServer, kubeconfig: Path
) -> None:
    meta = {"name": "pipe-graph", "namespace": "team-a"}
    server.put({"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta, "data": {"own": "x"}})
    async with robots.at_work(server), running_replica(kubeconfig):
        await eventually("told", lambda: "ObjectNotOwned" in reasons(server, "pipe", GRAPH))
        await quiet(lambda: len(server.written))
        assert server.counts["patch", "configmaps"] == 0
        server.delete("ConfigMap", "pipe-graph")
        await comes(server)
