"""`preview` and `describe` say that a canary without a ready pod gets no traffic."""

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.cli.traffic_reports import preview, service

REASON = "Canary blue of InferenceService ns/iris gets no traffic because it has no ready pod."


def deployment(replicas):
    condition = {"type": "Available", "status": "True"}
    if not replicas:
        condition |= {"status": "False", "reason": "MinimumReplicasUnavailable"}
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": "iris-blue-predictor", "namespace": "ns"},
        "status": {"availableReplicas": replicas, "conditions": [condition]},
    }


@pytest.mark.parametrize("output", ["human", "traffic", "github", "html"])
def test_a_preview_names_the_unready_canary(tmp_path, output):
    after = [service(canary=20), deployment(0)]
    out = preview(tmp_path, [service()], after, "--provider", "istio", "-o", output).out
    assert REASON in out


@pytest.mark.parametrize("workloads", [[], [deployment(1)]])
def test_a_canary_that_is_or_will_be_ready_is_not_named(tmp_path, workloads):
    after = [service(canary=20), *workloads]
    out = preview(tmp_path, [service()], after, "--provider", "istio", "-o", "human").out
    assert "0% -> 20%" in out
    assert "no ready pod" not in out


def test_describe_marks_an_unavailable_canary(tmp_path):
    model = service(canary=20)
    model["metadata"]["annotations"] = {"serving.kserve.io/deploymentMode": "Standard"}
    path = tmp_path / "model.yaml"
    path.write_text(yaml.safe_dump_all([model, deployment(0)]))
    out = run("describe", "isvc/iris", "-f", path, "--against", "none", "--provider", "istio").out
    assert " 0% Starting " in " ".join(out.split())
    assert "blue has no ready pod." in out
