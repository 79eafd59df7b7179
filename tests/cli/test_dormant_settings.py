"""Before an upgrade, `check` names the settings that only this release applies."""

import json

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from tests.cli.cli_runner import run
from tests.cli.objects import GRAPH, POD, build
from tests.controller.objects import ROUTER as RESOURCES
from tests.predictions.releases import write
from tests.unit.plan.checks import objects
from tests.unit.plan.checks.findings import NOW

MODE = "serving.kserve.io/deploymentMode"
KEY = "networking.knative.dev/http-protocol"
QUERY = {"backend": "prometheus", "serverAddress": "http://prometheus", "query": "up"}
METRIC = {
    "type": "External",
    "external": {"metric": QUERY, "target": {"type": "Value", "value": 1}},
}
SERVICE = build(
    *("serving.kserve.io/v1beta1", "InferenceService", "oak"),
    {"predictor": {**POD, "autoScaling": {"metrics": [METRIC]}}},
    annotations={MODE: "Standard", "serving.kserve.io/autoscalerClass": "keda"},
)
ROUTER = build(
    *("serving.kserve.io/v1alpha1", "InferenceGraph", "g", GRAPH),
    annotations={MODE: "Knative", KEY: "redirected"},
)
SUSPENDED = {"spec": {"suspend": True}}


@pytest.fixture
def stored():
    """Provide the objects of a cluster that runs this release, by kind and name."""
    config = objects.config()
    config["data"]["router"] = json.dumps({"image": "router", **RESOURCES})
    world = Snapshot.of([config, SERVICE, ROUTER])
    settings = Settings(write=frozenset({"routes", "workloads"}), assume="ready")
    found = json.loads(json.dumps(list(engine.run(world, settings, now=NOW).snapshot)))
    for number, obj in enumerate(found):
        obj["metadata"] |= {"uid": obj["metadata"].get("uid") or str(number), "generation": 1}
        if obj["kind"].startswith("Inference"):
            ready = [{"type": "Ready", "status": "True"}]
            obj["status"] |= {"observedGeneration": 1, "conditions": ready}
    return {(obj["kind"], obj["metadata"]["name"]): obj for obj in found}


def list_dormant(folder, stored, *edits):
    flags = ["--against", write(folder / "dump.json", list(stored.values())), "--setup=ingressctl"]
    flags += ["-f", write(folder / "edit.json", list(edits))] if edits else []
    report = json.loads(run("check", *flags, "-o", "json").out)
    found = report.get("introduced", report.get("findings"))
    return [(item["code"], item["message"]) for item in found if "this release" in item["message"]]


def test_the_settings_that_the_stored_objects_lack_are_reported(tmp_path, stored):
    assert list_dormant(tmp_path, stored) == []
    stored["InferenceService", "oak"]["spec"]["suspend"] = True
    ((code, message),) = list_dormant(tmp_path, stored)
    assert (code, "ignores spec.suspend" in message) == ("IC1402", True)

    del stored["InferenceService", "oak"]["spec"]["suspend"]
    del stored["ScaledObject", "oak-predictor"]["spec"]["triggers"][0]["metricType"]
    del stored["Service", "g"]["metadata"]["annotations"][KEY]
    (metric_code, metric), (graph_code, annotation) = list_dormant(tmp_path, stored)
    assert (metric_code, "target.type: Value" in metric) == ("IC1402", True)
    assert (graph_code, KEY in annotation) == ("IC6001", True)


def test_an_edit_is_not_dormant(tmp_path, stored):
    assert list_dormant(tmp_path, stored, apply_merge_patch(SERVICE, SUSPENDED)) == []
    applied = apply_merge_patch(stored["InferenceService", "oak"], SUSPENDED)
    stored["InferenceService", "oak"] = apply_merge_patch(applied, {"metadata": {"generation": 2}})
    assert list_dormant(tmp_path, stored) == []
