"""Either visibility label makes a component's Knative Service private."""

from __future__ import annotations

from typing import Any

import pytest

from ingressctl.api.kserve.inferenceservices import (
    CLUSTER_LOCAL,
    KNATIVE_VISIBILITY,
    KSERVE_VISIBILITY,
)
from ingressctl.core.results.outcome import PrunePolicy
from ingressctl.core.source import cluster_local
from tests.unit.sources.kserve.inferenceservice import builders


@pytest.mark.parametrize(
    ("label", "compat", "private"),
    [
        (KNATIVE_VISIBILITY, "better", True),
        (KSERVE_VISIBILITY, "better", True),
        (KNATIVE_VISIBILITY, "kserve", True),
        (KSERVE_VISIBILITY, "kserve", False),
        ("stage", "better", False),
    ],
)
def test_knative_service_gets_the_knative_visibility_label(
    label: str, compat: str, private: bool
) -> None:
    """Without that label, Knative gives each of its Services a public host."""
    service = builders.service(
        {"predictor": {"model": builders.model()}}, labels={label: CLUSTER_LOCAL}
    )
    runtime = builders.runtime("rt", builders.SKLEARN)
    chosen = builders.settings(compat)
    scaling = builders.configmap("config-autoscaler", "knative-serving", {})
    outcome = builders.reconcile(service, runtime, scaling, mode="Knative", chosen=chosen)
    made = builders.child(outcome, "serving.knative.dev/Service", "iris-predictor")
    assert (made["metadata"]["labels"].get(KNATIVE_VISIBILITY) == CLUSTER_LOCAL) is private


@pytest.mark.parametrize("label", [KNATIVE_VISIBILITY, KSERVE_VISIBILITY])
@pytest.mark.parametrize(("compat", "hidden"), [("better", True), ("kserve", False)])
@pytest.mark.parametrize("broken", [{"predictor": 7}, {"predictor": {"minReplicas": 2**31}}])
def test_invalid_private_service_loses_its_public_routes(
    label: str, compat: str, hidden: bool, broken: dict[str, Any]
) -> None:
    service = builders.service(broken, labels={label: CLUSTER_LOCAL})
    outcome = builders.step(service, chosen=builders.settings(compat)).outcome
    assert outcome.keep == PrunePolicy(everything=True, remove_public=hidden)


@pytest.mark.parametrize("metadata", [None, {"labels": ["x"]}, {"labels": {}}])
def test_malformed_labels_do_not_mark_an_object_private(metadata: object) -> None:
    assert not cluster_local.is_marked_private({"metadata": metadata})
