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
    assert (f"Error: {reason}" in out, "!" in out, "Starting" in out) == (
        failed,
        failed,
        not failed,
    )
