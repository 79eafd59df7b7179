"""`describe` distinguishes a canary that is starting from one that has failed."""

from __future__ import annotations

import pytest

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
