"""What a rollout reads from the Knative Service that ingressctl writes."""

import pytest

from ingressctl.api.kserve.pins.route_pins import build_targets
from ingressctl.api.refs import ref_of
from ingressctl.sources.kserve.rollouts.own_revisions import observation
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.rollouts.knative_objects import (
    API,
    KNATIVE_SERVICE,
)
from tests.unit.sources.kserve.rollouts.managed_objects import ManagedService
from tests.unit.sources.kserve.rollouts.standard_objects import (
    STABLE,
    build_scope,
    build_service,
)


def build_conditions(ready="True", configured="True", reason=""):
    return {
        "conditions": [
            {"type": "Ready", "status": ready},
            {"type": "ConfigurationsReady", "status": configured, "reason": reason},
        ]
    }


@pytest.mark.parametrize(
    ("status", "started", "reason"),
    [
        ({"latestReadyRevisionName": "v1"}, "", "Starting"),
        (build_conditions(configured="Unknown"), "", "Starting"),
        (build_conditions(configured="Unknown"), "v2", None),
        (build_conditions(configured="Unknown", reason="OutOfDate"), "", "Knative"),
        (build_conditions(ready="Unknown"), "", "Knative"),
        ({"traffic": build_targets("v1", 100)}, "", "Knative"),
    ],
)
def test_a_step_waits_until_knative_reports_its_revision_and_weight(status, started, reason):
    service = ManagedService("Knative", predictor="v1")
    service.commit(predictor="v2")
    service.store(started=started)
    service.put(API, *KNATIVE_SERVICE, status=status)
    service.reconcile()
    assert service.reason == reason


@pytest.mark.parametrize(
    ("is_file", "status", "name"),
    [
        (True, {}, "iris-predictor-00001"),
        (False, {}, ""),
        (True, {"latestCreatedRevisionName": "v2"}, "v2"),
    ],
)
def test_a_baseline_of_files_is_at_its_first_revision(is_file, status, name):
    obj = build_service()
    scope = build_scope(
        obj,
        builders.owned("KService", STABLE, status),
        write=frozenset({"routes"}),
        fresh=frozenset([ref_of(obj)] * is_file),
    )
    assert observation.find_revision(scope, "predictor", ()).name == name


@pytest.mark.parametrize(
    ("latest", "configured", "is_rolled_out"),
    [("v1", "True", True), ("v1", "Unknown", False), ("v2", "True", False)],
)
def test_a_template_is_rolled_out_once_knative_confirms_its_revision(
    latest, configured, is_rolled_out
):
    service = ManagedService("Knative", predictor="v1")
    service.reconcile()
    service.put(
        API,
        *KNATIVE_SERVICE,
        status={**build_conditions(configured=configured), "latestCreatedRevisionName": latest},
    )
    assert (
        observation.is_rolled_out(service.build_scope(), "predictor", service.outcome.children)
        == is_rolled_out
    )
