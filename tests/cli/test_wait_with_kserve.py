"""`wait` and `describe` on the states that KServe leaves, alone and with ingressctl beside it."""

import copy
import json
from datetime import UTC, datetime

import pytest

from ingressctl.api.records import replace
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from tests import builders
from tests.builders import inference_service
from tests.cli.cli_runner import run

STANDARD = {"serving.kserve.io/deploymentMode": "Standard"}
MODEL = {"modelFormat": {"name": "sklearn"}, "storageUri": "s3://m/1"}
SERVICE = inference_service(
    {
        "predictor": {"model": MODEL},
        "canary": [{"trafficPercent": 0, "predictor": {"name": "blue", "model": MODEL}}],
    },
    name="m",
    namespace="a",
    uid="m",
    annotations={**STANDARD, "serving.kserve.io/enable-tag-routing": "true"},
)
GRAPH = {
    "apiVersion": "serving.kserve.io/v1alpha1",
    "kind": "InferenceGraph",
    "metadata": {
        "name": "g",
        "namespace": "a",
        "uid": "g",
        "generation": 1,
        "annotations": STANDARD,
    },
    "spec": {"nodes": {"root": {"routerType": "Sequence", "steps": [{"serviceName": "m"}]}}},
}
AVAILABLE = {
    "replicas": 1,
    "updatedReplicas": 1,
    "availableReplicas": 1,
    "readyReplicas": 1,
    "conditions": [{"type": "Available", "status": "True"}],
}
STARTING = {
    "conditions": [{"type": "Available", "status": "False", "reason": "MinimumReplicasUnavailable"}]
}
FAILED = {
    "conditions": [{"type": "Progressing", "status": "False", "reason": "ProgressDeadlineExceeded"}]
}


def deploy(setup):
    """Return the settled objects by kind and name."""
    settings = Settings(assume="ready", provider="istio").with_setup(setup)
    settings = replace(settings, write=settings.write | {"workloads"})
    written = Snapshot.of([builders.runtime(), SERVICE, GRAPH])
    snapshot = engine.run(written, settings, now=datetime.now(UTC)).snapshot
    objects = {(obj["kind"], obj["metadata"]["name"]): copy.deepcopy(obj) for obj in snapshot}
    for (kind, _), obj in objects.items():
        if kind == "Deployment":
            obj["status"] = AVAILABLE
    return objects


@pytest.fixture
def ask(tmp_path):
    def ask(objects, command):
        dump = {"apiVersion": "v1", "kind": "List", "items": list(objects.values())}
        (tmp_path / "dump.json").write_text(json.dumps(dump))
        return run(*command.split(), "--against", tmp_path / "dump.json")

    return ask


ROLLOUT = "wait m --for rollout --provider istio"
CANARY = ("Deployment", "m-blue-predictor")


@pytest.mark.parametrize(
    ("status", "reason"),
    [
        (AVAILABLE, ""),
        (FAILED, ""),
        (STARTING, "blue has no ready pod yet"),
        ({**AVAILABLE, "replicas": 2, "updatedReplicas": 1}, "is still replacing its pods"),
    ],
)
def test_a_rollout_includes_a_tagged_canary_at_zero_unless_it_failed(ask, status, reason):
    objects = deploy("ingressctl")
    objects[CANARY]["status"] = status
    result = ask(objects, ROLLOUT)
    assert (result.code, reason in result.err) == (3 if reason else 0, True), result.err


def test_a_rollout_waits_for_the_canarys_deployment_and_tag_route(ask):
    objects = deploy("ingressctl")
    unrouted = {
        key: obj for key, obj in objects.items() if "blue-m-predictor" not in str(obj.get("spec"))
    }
    assert "no accepted route has the tag blue" in ask(unrouted, ROLLOUT).err
    del objects[CANARY]
    assert "m-blue-predictor does not exist yet" in ask(objects, ROLLOUT).err


@pytest.mark.parametrize(
    ("observed", "manager", "code"),
    [(3, "", 0), (1, "manager", 0), (1, "ingressctl-inferencegraph", 3)],
)
def test_kserve_copies_a_graphs_generation_from_its_router(ask, observed, manager, code):
    objects = deploy("kserve")
    graph = objects["InferenceGraph", "g"]
    graph["status"]["observedGeneration"] = observed
    graph["metadata"] |= {
        "generation": 2,
        "managedFields": [{"manager": manager, "subresource": "status"}],
    }
    assert ask(objects, "wait ig/g").code == code


def test_kserves_graph_is_not_ready_before_its_router(ask):
    objects = deploy("kserve")
    objects["Deployment", "g"]["status"] = STARTING
    result = ask(objects, "wait ig/g --setup kserve")
    assert (result.code, "Deployment a/g" in result.err) == (3, True), result.err


def test_kserve_alone_has_no_graph_route(ask):
    assert (
        "example.com (no route serves it)"
        in ask(deploy("kserve"), "describe ig/g --setup kserve").out
    )


@pytest.mark.parametrize("command", ["get routes", "describe m", "canary m", "canary m tags"])
def test_kserve_alone_has_no_tags_in_standard_mode(ask, command):
    result = ask(deploy("kserve"), f"{command} --setup kserve")
    assert result.code == 0
    assert "curl" not in result.out + result.err
    assert "they need the annotation" not in result.err


def test_kserve_alone_is_advised_to_split_with_its_own_setting(ask):
    result = ask(deploy("kserve"), "canary m --setup kserve --kserve-release master")
    assert "set enableGatewayApi" in " ".join(result.out.split())
    assert "--provider" not in result.out + result.err


def test_describe_reports_a_private_service_that_kserve_leaves_public(ask):
    objects = deploy("kserve")
    labels = {"networking.kserve.io/visibility": "cluster-local"}
    objects["InferenceService", "m"]["metadata"]["labels"] = labels
    result = ask(objects, "describe m --setup kserve")
    assert (result.code, "error [IC7409]" in result.out) == (1, True), result.out
