"""The fields of a component's Deployment outside its pod template."""

import json
from typing import Any

import pytest

from ingressctl.api.refs import Raw
from ingressctl.core.results.outcome import Outcome
from tests.unit.sources.kserve.inferenceservice import builders

CUSTOM = {"containers": [{"name": "kserve-container", "image": "example/server:1"}]}
STANDARD = {"serving.kserve.io/deploymentMode": "Standard"}


def rolled(compat: str = "better", *, mode: str = "Standard", **rollout: str) -> Outcome:
    """A service under a configuration with a rollout strategy."""
    deploy = {
        "defaultDeploymentMode": mode,
        "deploymentRolloutStrategy": {"defaultRollout": rollout},
    }
    config = builders.config(mode)
    data = {**config["data"], "deploy": json.dumps(deploy)}
    obj = builders.service({"predictor": CUSTOM}, annotations=STANDARD)
    return builders.reconcile(obj, {**config, "data": data}, chosen=builders.settings(compat))


def rolling_update(outcome: Outcome) -> dict[str, Any]:
    deployment: Raw = builders.child(outcome, "apps/Deployment", "iris-predictor")
    found: dict[str, Any] = deployment["spec"]["strategy"]["rollingUpdate"]
    return found


def test_rollout_strategy_comes_from_the_configuration() -> None:
    """It applies only if Standard is the default mode. Omitted fields keep their defaults."""
    assert rolling_update(rolled(maxSurge="100%")) == {"maxSurge": "100%", "maxUnavailable": "25%"}
    other = rolled(mode="Knative", maxSurge="100%")
    assert rolling_update(other) == {"maxSurge": "25%", "maxUnavailable": "25%"}


def test_counts_of_the_configuration_are_numbers() -> None:
    """The API server rejects these counts as strings."""
    counts = {"maxSurge": "1", "maxUnavailable": "0"}
    assert rolling_update(rolled(**counts)) == {"maxSurge": 1, "maxUnavailable": 0}
    refused = rolled("kserve", **counts)
    assert 'maxUnavailable: Invalid value: "0"' in refused.errors[0].message
    assert refused.routes == ()


HTTP = {"httpGet": {"path": "/ready", "port": 8080}}
TCP = {"tcpSocket": {"port": 8080}}


def test_service_probe_replaces_the_handler_of_the_runtime_probe() -> None:
    """KServe sets both handlers, which the API server rejects."""
    server = {"name": "kserve-container", "image": "example/server:1", "readinessProbe": HTTP}
    runtime = builders.runtime("rt", builders.SKLEARN, containers=[server])
    canary = {"name": "b", "model": builders.model(readinessProbe=HTTP)}
    spec = {
        "predictor": {"model": builders.model(readinessProbe=TCP)},
        "canary": [{"trafficPercent": 10, "predictor": canary}],
    }
    outcome = builders.reconcile(builders.service(spec), runtime)
    for name, probe in (("iris-predictor", TCP), ("iris-b-predictor", HTTP)):
        pod = builders.child(outcome, "apps/Deployment", name)["spec"]["template"]["spec"]
        assert pod["containers"][0]["readinessProbe"] == probe
    alone = builders.service({"predictor": spec["predictor"]})
    refused = builders.reconcile(alone, runtime, chosen=builders.settings("kserve"))
    assert refused.errors[0].message.endswith(
        "spec.template.spec.containers[0].readinessProbe.tcpSocket: "
        "Forbidden: may not specify more than 1 handler type"
    )


KEDA = {"serving.kserve.io/autoscalerClass": "keda"}
REQUIRED = "is invalid: spec.triggers: Required value"


def replicas(outcome: Outcome, name: str) -> int | None:
    found: int | None = builders.child(outcome, "apps/Deployment", name)["spec"].get("replicas")
    return found


def test_keda_without_metrics_uses_min_replicas() -> None:
    """KServe 0.20 fails here, after creating the Service and Deployment but no route."""
    obj = builders.service({"predictor": {**CUSTOM, "minReplicas": 3}}, annotations=KEDA)
    assert replicas(builders.reconcile(obj), "iris-predictor") == 3
    failed = builders.reconcile(obj, chosen=builders.settings("kserve", kserve_release="0.20"))
    assert failed.errors[0].message.endswith(f'"iris-predictor" {REQUIRED}')
    assert replicas(failed, "iris-predictor") is None
    assert failed.routes == ()


def test_a_canary_beside_keda_inherits_the_metrics() -> None:
    """A canary has no metrics of its own, which makes KServe 0.20 fail."""
    metrics = {"metrics": [{"type": "Resource", "resource": {"name": "cpu"}}]}
    predictor = {"model": builders.model(), "minReplicas": 4, "autoScaling": metrics}
    canary = {"trafficPercent": 50, "predictor": {"name": "b", "model": builders.model()}}
    obj = builders.service({"predictor": predictor, "canary": [canary]}, annotations=KEDA)
    runtime = builders.runtime("rt", builders.SKLEARN)
    outcome = builders.reconcile(obj, runtime)
    scalers = [child.body["spec"] for child in outcome.children if child.ref.kind == "ScaledObject"]
    assert [(item["minReplicaCount"], item["maxReplicaCount"]) for item in scalers] == [
        (2, 4),
        (4, 4),
    ]
    assert scalers[0]["triggers"] == scalers[1]["triggers"]
    chosen = builders.settings("kserve", kserve_release="0.20")
    failed = builders.reconcile(obj, runtime, chosen=chosen)
    assert "fails to reconcile canary b: ScaledObject.keda.sh" in failed.errors[0].message


@pytest.mark.parametrize("strategy", [{"type": "Recreate"}, {"rollingUpdate": {"maxSurge": 1}}])
def test_component_strategy_overrides_the_configuration(strategy: dict[str, Any]) -> None:
    obj = builders.service({"predictor": {**CUSTOM, "deploymentStrategy": strategy}})
    deployment = builders.child(builders.reconcile(obj), "apps/Deployment", "iris-predictor")
    assert deployment["spec"]["strategy"] == strategy
