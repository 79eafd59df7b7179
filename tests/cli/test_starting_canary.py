"""`describe` distinguishes a canary that is starting from one that has failed."""

import json

import pytest

from ingressctl.api.formats import compression
from ingressctl.api.knative.revision_overrides import CLASS, PARKED
from ingressctl.sources.kserve.inferenceservice.status import saved_revisions
from tests.cli.cli_runner import run
from tests.unit.plan.describe import owner_chains
from tests.unit.plan.describe.owner_chains import build_object, ready


@pytest.mark.parametrize(("reason", "failed"), [("PodInitializing", False), ("ErrImagePull", True)])
def test_only_a_failed_canary_is_shown_as_an_error(api, tmp_path, reason, failed):
    service = owner_chains.service(**ready("True"))
    status = ready("False", "MinimumReplicasUnavailable", kind="Available")
    canary = build_object("apps/v1", "Deployment", "m-two-predictor", owner=service, status=status)
    api.manifests += [
        service,
        canary,
        owner_chains.waiting_pod(canary, reason),
        owner_chains.RUNTIME,
    ]
    config = api.kubeconfig(tmp_path / "config", namespace="a")
    out = run("describe", "isvc/m", "--kubeconfig", config).out
    assert (f"two: {reason}" in out, "!" in out, "Starting" in out) == (
        failed,
        failed,
        not failed,
    )


@pytest.mark.parametrize(
    ("reason", "state"),
    [("PodInitializing", "Starting"), ("ErrImagePull", "Failed (ErrImagePull)")],
)
def test_a_new_revision_shows_the_failure_of_its_pod(api, tmp_path, reason, state):
    knative = "serving.knative.dev/v1"
    service = owner_chains.service(**ready("Unknown"))
    service["metadata"]["annotations"] = {"serving.kserve.io/deploymentMode": "Knative"}
    del service["spec"]["canary"]
    traffic = [{"latestRevision": True, "revisionName": "old", "percent": 100}]
    status = {"latestCreatedRevisionName": "new", "traffic": traffic}
    ksvc = build_object(knative, "Service", "m-predictor", owner=service, spec={}, status=status)
    revision = build_object(knative, "Revision", "new", status=ready("Unknown", "Deploying"))
    status = ready("False", "MinimumReplicasUnavailable", kind="Available")
    deployment = build_object("apps/v1", "Deployment", "new", owner=revision, status=status)
    pod = owner_chains.waiting_pod(deployment, reason)
    api.groups += ("serving.knative.dev",)
    api.manifests += [service, ksvc, revision, deployment, pod, owner_chains.RUNTIME]
    config = api.kubeconfig(tmp_path / "config", namespace="a")
    result = run("canary", "m", "status", "--kubeconfig", config)
    (row,) = (line for line in result.out.splitlines() if line.startswith("new "))
    assert row.endswith(state)


def read_rows(api, tmp_path):
    config = api.kubeconfig(tmp_path / "config", namespace="a")
    lines = run("canary", "m", "--kubeconfig", config).out.splitlines()
    return {words[0]: words[1:] for words in map(str.split, lines) if words}


@pytest.mark.parametrize("reason", ["", "ReadinessGatesNotReady"])
def test_a_loading_canary_is_starting(api, tmp_path, reason):
    *owners, pod, runtime = owner_chains.build_stuck_canary()
    api.manifests += [*owners, pod | {"status": ready("False", reason)}, runtime]
    assert "Starting" in read_rows(api, tmp_path)["two"]


@pytest.mark.parametrize(
    ("annotations", "status", "state"),
    [
        ({}, ready("False", kind="Available"), "Starting"),
        ({}, ready("False", kind="Available") | {"readyReplicas": 1}, "Ready"),
        ({}, ready("True", kind="Available"), "Ready"),
        ({CLASS: PARKED}, ready("True", kind="Available"), "Stopped"),
    ],
    ids=["restarting", "growing", "scaled-to-zero", "parked"],
)
def test_a_ready_revision_shows_why_it_has_no_pod(api, tmp_path, annotations, status, state):
    knative = "serving.knative.dev/v1"
    service = owner_chains.service(**ready("True"))
    service["metadata"]["annotations"] = {"serving.kserve.io/deploymentMode": "Knative"}
    del service["spec"]["canary"]
    served = {"traffic": [{"latestRevision": True, "revisionName": "m-1", "percent": 100}]}
    ksvc = build_object(knative, "Service", "m-predictor", owner=service, spec={}, status=served)
    revision = build_object(knative, "Revision", "m-1", status=ready("True"))
    revision["metadata"]["annotations"] = annotations
    pods = build_object("apps/v1", "Deployment", "m-1-deployment", owner=revision, status=status)
    api.groups += ("serving.knative.dev",)
    api.manifests += [service, ksvc, revision, pods, owner_chains.RUNTIME]
    assert read_rows(api, tmp_path)["latest"][-1] == state


def test_a_loading_stable_predictor_is_starting(api, tmp_path):
    service = owner_chains.service()
    status = ready("False", "MinimumReplicasUnavailable", kind="Available")
    stable = build_object("apps/v1", "Deployment", "m-predictor", owner=service, status=status)
    pod = owner_chains.waiting_pod(stable, "PodInitializing")
    api.manifests += [service, stable, pod, owner_chains.RUNTIME]
    assert "Starting" in read_rows(api, tmp_path)["stable"]


def build_knative_service(**status):
    service = owner_chains.service(deploymentMode="Knative", **status)
    service["metadata"]["annotations"] = {"serving.kserve.io/deploymentMode": "Knative"}
    del service["spec"]["canary"]
    service["spec"]["predictor"]["canaryTrafficPercent"] = 0
    return service


def test_a_stopped_canary_is_not_shown_as_the_stable_model(api, tmp_path):
    annotations = {"internal.serving.kserve.io/storage-initializer-sourceuri": "s3://old"}
    template = {"metadata": {"labels": {}, "annotations": annotations}, "spec": {}}
    saved = compression.compress(json.dumps({"predictor": template}).encode())
    service = build_knative_service(
        annotations={saved_revisions.ANNOTATION: saved}, **ready("True", kind="Stopped")
    )
    service["metadata"]["annotations"]["serving.kserve.io/stop"] = "true"
    api.groups += ("serving.knative.dev",)
    api.manifests += [service, owner_chains.RUNTIME]
    rows = read_rows(api, tmp_path)
    assert {"0%", "s3://m"} <= set(rows["latest"])
    assert {"100%", "s3://old"} <= set(rows["prev"])


def test_compare_names_the_revision_that_is_not_ready(api, tmp_path):
    knative = "serving.knative.dev/v1"
    latest = {"latestRevision": True, "tag": "latest", "percent": 30}
    previous = {"revisionName": "old", "tag": "prev", "percent": 70}
    spec = {"template": {"spec": {"containers": [{"image": "m"}]}}, "traffic": [latest, previous]}
    traffic = [latest | {"revisionName": "old"}, previous]
    status = {"latestCreatedRevisionName": "new", "traffic": traffic, **ready("Unknown")}
    api.groups += ("serving.knative.dev",)
    api.manifests += [
        build_object(knative, "Service", "m", spec=spec, status=status),
        build_object(knative, "Revision", "old", status=ready("True")),
        build_object(knative, "Revision", "new", status=ready("Unknown", "Deploying")),
    ]
    config = api.kubeconfig(tmp_path / "config", namespace="a")
    result = run("canary", "ksvc/m", "compare", "-d", "{}", "--kubeconfig", config)
    assert "latest still leads to old, not to new, which is not ready" in result.err
