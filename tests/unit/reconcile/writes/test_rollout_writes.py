"""The Events that report a rollout's progress."""

import pytest

from ingressctl.api.kserve import rollouts
from ingressctl.api.records import replace
from ingressctl.reconcile.writes import rollout_writes
from ingressctl.reconcile.writes.planner import WritePlan
from tests.unit.reconcile.writes.plans import OWNER

STORED = rollouts.Progress("blue", "Progressing", step=1, steps=2, weight=10)


@pytest.mark.parametrize(
    ("changes", "reasons"),
    [
        ({"message": "pausing"}, []),
        ({"failures": 1}, ["RolloutGateFailed"]),
        ({"inconclusive": 1}, ["RolloutGateInconclusive"]),
        ({"step": 2, "weight": 100}, ["RolloutStepStarted"]),
        ({"phase": "RolledBack", "weight": 0}, ["RolloutRolledBack"]),
        ({"phase": "Succeeded"}, ["RolloutSucceeded"]),
    ],
)
def test_each_change_of_progress_has_its_event(changes, reasons):
    owner = {**OWNER, "status": rollouts.with_progress({}, STORED)}
    plan = rollout_writes.add_progress(WritePlan(), owner, replace(STORED, **changes))
    assert [event.reason for event in plan.events] == reasons
