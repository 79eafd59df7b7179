"""The Kubeflow page works on a mesh with Kubeflow's gateways, login policy and deny-all policy."""

import json

import pytest

from e2e import terminal
from e2e.addons import istio_mesh, kubeflow
from e2e.bed import bed as beds
from e2e.mesh import scenarios
from e2e.mesh.scenarios import MESH_PAGE, build_model, deploy, fetch

PARTS = (beds.CONTROLLERS,)
HOST = "example.com"


@pytest.fixture(scope="module")
def shell(bed, pods):
    kubeflow.install(bed, scenarios.get_token(bed)[1])
    istio_mesh.enable_injection(bed, "team-a")
    bed.apply(terminal.read_block("Serve a model on Kubeflow", "yaml", MESH_PAGE))
    return scenarios.install(bed, MESH_PAGE, heading=scenarios.KUBEFLOW_INSTALL)


@pytest.mark.parametrize("mode", ["Knative", "Standard"])
def test_a_model_is_served_beside_the_dashboard_behind_the_login(bed, shell, mode):
    name, login = mode.lower(), {"Authorization": f"Bearer {scenarios.get_token(bed)[0]}"}
    path = f"/serving/team-a/{name}/v1/models/m:predict"
    deploy(
        bed,
        name,
        mode,
        "team-a",
        predictor={"model": build_model(name), "minReplicas": int(mode == "Standard")},
    )
    if mode == "Knative":
        scenarios.wait_for_zero_pods(bed, name, "team-a")
    status, body = fetch(HOST, path, b"{}", **login)
    assert status == 200, body
    assert json.loads(body)["path"] == "/v1/models/m:predict"
    assert fetch(HOST, path, b"{}")[0] == 403
    assert fetch(HOST, **login) == (200, "dashboard")
    found = shell.check()
    assert [finding["level"] for finding in found] == ["info"], found
    assert "require-jwt denies requests without a valid token" in found[0]["message"]


def test_check_names_the_missing_policy(bed, shell):
    deploy(bed, "standard", "Standard", "team-a", predictor={"model": build_model("standard")})
    bed.kubectl("delete", "authorizationpolicy", "models", "-n", "team-a")
    assert "IC5904" in {finding["code"] for finding in shell.check()}
