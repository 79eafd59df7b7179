"""The controller's routes, statuses and deletions on a real API server, with the chart's RBAC."""

import json
import os
import signal
import time

import pytest

from e2e import charts, controllers
from e2e.bed import bed as beds
from e2e.bed.bed import Bed
from e2e.controllers import Controller
from e2e.raw_services import FLAGS, VALUES, apply, eventually, get
from tests.apiserver.builders import config, gateway, get_condition_status, service

PARTS = (beds.CRDS, beds.CONTROLLERS)


@pytest.fixture(scope="module")
def controller(bed: Bed) -> Controller:
    charts.require_helm()
    charts.make_namespaces(bed)
    apply(bed, config(), gateway())
    return controllers.start_controller(bed, *FLAGS, values=VALUES)


def test_a_service_gets_its_workload(bed: Bed, controller: Controller) -> None:
    apply(bed, service("iris"))
    made = eventually("deployment", lambda: get(bed, "deployment", "iris-predictor"))
    assert made["metadata"]["ownerReferences"][0]["kind"] == "InferenceService"
    text = bed.kubectl(
        "get", "deployment", "iris-predictor", "-n", "team-a", "-o=json", "--show-managed-fields"
    )
    managers = {
        (entry["manager"], entry["operation"])
        for entry in json.loads(text)["metadata"]["managedFields"]
        if not entry.get("subresource")
    }
    assert ("ingressctl-inferenceservice", "Apply") in managers
    eventually("service", lambda: get(bed, "service", "iris-predictor"))
    stored = eventually("status", lambda: get(bed, "inferenceservice", "iris"))
    assert get_condition_status(stored, "Ready") != "True"


def test_a_quiet_cluster_is_not_written_to(bed: Bed, controller: Controller) -> None:
    eventually("quiet", lambda: controller.value("workqueue_depth") == 0)
    time.sleep(1)
    before = controller.value("rest_client_requests_total")
    os.kill(controller.pid, signal.SIGHUP)
    time.sleep(1)
    leases = 4  # a lease is renewed every second, by two requests
    assert controller.value("rest_client_requests_total") - before <= 2 * leases


def test_a_deleted_child_comes_back(bed: Bed, controller: Controller) -> None:
    eventually("service", lambda: get(bed, "service", "iris-predictor"))
    uid = get(bed, "service", "iris-predictor")["metadata"]["uid"]
    bed.kubectl("delete", "service", "iris-predictor", "-n", "team-a")
    again = eventually(
        "another service",
        lambda: (obj := get(bed, "service", "iris-predictor")) and obj["metadata"]["uid"] != uid,
    )
    assert again


def test_a_foreign_object_is_left_alone(bed: Bed, controller: Controller) -> None:
    foreign = {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": "taken-predictor", "namespace": "team-a", "labels": {"mine": "yes"}},
        "spec": {"ports": [{"port": 1234}], "selector": {"app": "mine"}},
    }
    apply(bed, foreign)
    apply(bed, service("taken"))
    condition = eventually(
        "condition",
        lambda: (
            (obj := get(bed, "inferenceservice", "taken"))
            and get_condition_status(obj, "IngressReady") == "False"
            and obj
        ),
    )
    texts = [item.get("message", "") for item in condition["status"]["conditions"]]
    assert any("taken-predictor" in text and "not owned" in text for text in texts)
    kept = get(bed, "service", "taken-predictor")
    assert kept["spec"]["selector"] == {"app": "mine"}
    assert "ownerReferences" not in kept["metadata"]
    eventually(
        "event",
        lambda: "ObjectNotOwned" in bed.kubectl("get", "events", "-n", "team-a"),
    )


def test_a_deleted_service_takes_its_objects_along(bed: Bed, controller: Controller) -> None:
    bed.kubectl("delete", "inferenceservice", "iris", "-n", "team-a")
    eventually("no deployment", lambda: get(bed, "deployment", "iris-predictor") is None)
    eventually("no service", lambda: get(bed, "service", "iris-predictor") is None)
