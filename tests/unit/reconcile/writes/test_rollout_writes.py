"""The Events that report a rollout's progress."""

import pytest

from ingressctl.api.kserve import rollouts
from ingressctl.api.records import replace
from ingressctl.reconcile.writes import rollout_writes
from ingressctl.reconcile.writes.planner import WritePlan
from tests.unit.reconcile.writes.plans import OWNER, READY, obj, step

STORED = rollouts.Progress("blue", "Progressing", step=1, steps=2, weight=10)


@pytest.mark.parametrize(
    ("changes", "reasons"),
    [
        ({"message": "pausing"}, []),
        ({"failures": 1}, ["RolloutGateFailed"]),
        ({"inconclusive": 1}, ["RolloutGateInconclusive"]),
        ({"step": 2, "weight": 100}, ["RolloutStepStarted"]),
        ({"phase": "RolledBack", "weight": 0}, ["RolloutRolledBack"]),
        ({"phase": "RolledBack", "weight": 0, "served": 10}, ["RolloutRollingBack"]),
        ({"failures": 1, "crashes": 1}, ["RolloutCanaryCrashed"]),
        ({"is_stable_down": True}, ["RolloutStableDown"]),
        ({"phase": "Succeeded", "shortcut": "Unchecked"}, []),
        ({"phase": "Succeeded"}, ["RolloutSucceeded"]),
    ],
)
def test_each_change_of_progress_has_its_event(changes, reasons):
    owner = {**OWNER, "status": rollouts.with_progress({}, STORED)}
    plan = rollout_writes.add_progress(WritePlan(), owner, replace(STORED, **changes))
    assert [event.reason for event in plan.events] == reasons


@pytest.mark.parametrize(
    ("routed", "is_final", "revision", "share"),
    [
        (10, True, "", 10),
        (0, False, "", 10),
        (50, False, "", 50),
        (0, True, "", 0),
        (0, False, "b", 0),
    ],
)
def test_a_share_falls_only_once_the_gateways_have_the_route(routed, is_final, revision, share):
    rejected = replace(STORED, phase="RolledBack", weight=0, revision=revision)
    state = rollouts.RolloutState(
        None, rejected, {}, True, None, share=routed, is_share_final=is_final
    )
    assert rollout_writes.add_observations(state, rejected, STORED).share == share


def test_the_end_of_a_rollback_has_its_own_event():
    rejected = replace(STORED, phase="RolledBack", weight=0)
    owner = {**OWNER, "status": rollouts.with_progress({}, replace(rejected, served=10))}
    (event,) = rollout_writes.add_progress(WritePlan(), owner, rejected).events
    assert (event.type, event.reason) == ("Warning", "RolloutRolledBack")


@pytest.mark.parametrize(
    ("is_written", "delay", "is_final"), [(False, 0, False), (True, 5, False), (True, 0, True)]
)
def test_a_share_is_final_once_its_route_is_written_and_propagated(is_written, delay, is_final):
    routes = [obj("HTTPRoute", "iris")]
    result = step(routes=routes, changed=() if is_written else routes, status=READY)
    state = rollouts.RolloutState(None, STORED, {}, True, None, is_split_by_routes=True)
    assert rollout_writes.wait_for_routes(state, result, delay).is_share_final == is_final
