"""Admission of names, replica bounds and deployment modes."""

import pytest

from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION
from ingressctl.core.compat.differences import KSERVE
from tests.unit.api.admission.builders import (
    canary,
    canary_service,
    collect_errors,
    default,
    service,
)
from tests.unit.sources.kserve.inferencegraph.builders import graph

CUSTOM = {"containers": [{"name": "kserve-container", "image": "example/ranker:4"}]}


@pytest.mark.parametrize("component", ["predictor", "transformer", "explainer"])
@pytest.mark.parametrize(
    ("bounds", "field", "message"),
    [
        ({"minReplicas": -3}, "minReplicas", "less than 0"),
        ({"maxReplicas": -7}, "maxReplicas", "less than 0"),
        ({"minReplicas": 6, "maxReplicas": 5}, "maxReplicas", "greater than MaxReplicas"),
    ],
)
def test_invalid_replica_bounds_are_rejected(component, bounds, field, message):
    errors = collect_errors(service({"predictor": CUSTOM, component: CUSTOM | bounds}))
    assert message in errors[f"spec.{component}.{field}"]


def test_canary_cannot_reuse_the_stable_name():
    (message,) = collect_errors(canary_service(canary(15, "blue"), name="blue")).values()
    assert '"blue" conflicts with stable' in message


@pytest.mark.parametrize("build", [service, graph])
@pytest.mark.parametrize("name", ["3d-ranker", "-ranker", "Ranker", "ranker.eu"])
def test_name_must_be_a_dns_label(build, name):
    assert list(collect_errors(build(name=name), compat=KSERVE)) == ["metadata.name"]


@pytest.mark.parametrize(
    ("legacy", "mode"), [("RawDeployment", "Standard"), ("Serverless", "Knative")]
)
def test_legacy_mode_name_equals_the_current_one(legacy, mode):
    new = default(service(annotations={MODE_ANNOTATION: legacy}), compat=KSERVE)
    assert new["metadata"]["annotations"][MODE_ANNOTATION] == mode
    for status in ({}, {"deploymentMode": legacy}):
        assert collect_errors(new, old=service(status=status), compat=KSERVE) == {}
