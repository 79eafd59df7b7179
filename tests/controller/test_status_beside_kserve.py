"""Beside KServe, the controller writes nothing but its own status annotations."""

import pytest

from ingressctl.core.settings import Settings
from tests.apiserver import builders as apiserver_builders
from tests.apiserver import fake_controllers
from tests.apiserver.replica import build_config, eventually, running_replica, wait_until_stable
from tests.controller.kserve_status import DETAILS, KSERVE_STATUS, READY, URL, deploy
from tests.unit.sources.kserve.inferencegraph import builders

pytestmark = pytest.mark.virtual_clock

EXPOSED = {"networking.kserve.io/visibility": "exposed"}


def beside():
    return build_config(settings=Settings(beside_kserve=True))


def annotations(server, kind="InferenceService"):
    return server.get(kind, "iris")["status"]["annotations"]


@pytest.mark.parametrize(
    ("obj", "workload"),
    [
        (apiserver_builders.service("iris"), "iris-predictor"),
        (builders.graph(name="iris", labels=EXPOSED), "iris"),
    ],
)
async def test_kserve_status_is_untouched(server, kubeconfig, obj, workload):
    kind = obj["kind"]
    deploy(server, obj, workload)
    server.forbidden |= {(verb, "httproutes") for verb in ("patch", "apply", "create")}
    async with fake_controllers.run(server), running_replica(kubeconfig, beside()):
        await eventually(
            "refusal", lambda: "WriteRefused" in annotations(server, kind).get(DETAILS, "")
        )
        assert URL not in annotations(server, kind)
        server.forbidden.clear()
        await eventually("ready", lambda: annotations(server, kind)[READY] == "True")
        await wait_until_stable(lambda: server.work)
    stored = server.get(kind, "iris")
    assert annotations(server, kind)[URL] == "http://iris-team-a.example.com"
    assert annotations(server, kind)["example.com/other"] == "kept"
    assert {**stored["status"], "annotations": {}} == {**KSERVE_STATUS, "annotations": {}}
    assert stored["metadata"].get("annotations") == obj["metadata"].get("annotations")


async def test_annotations_are_removed_when_running_alone(server, kubeconfig):
    deploy(server, apiserver_builders.service("iris"), "iris-predictor")
    async with fake_controllers.run(server):
        async with running_replica(kubeconfig, beside()):
            await eventually("ready", lambda: annotations(server).get(READY) == "True")
        async with running_replica(kubeconfig):
            expected = {**KSERVE_STATUS["annotations"], "ingressctl.dev/kept-templates": "{}"}
            await eventually("cleanup", lambda: annotations(server) == expected)
    assert (
        server.get("InferenceService", "iris")["status"]["url"] == "http://iris-team-a.example.com"
    )
