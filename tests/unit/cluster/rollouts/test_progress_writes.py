"""How a rollout waits for its routes, and stores and reports its progress."""

import pytest

from ingressctl.api.formats.request_metrics import Series
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.rollout_waits import Reason, Wait
from ingressctl.api.records import replace
from ingressctl.cluster.rollouts import progress_writes
from ingressctl.core.results.outcome import PrunePolicy, ReconcileFailure
from ingressctl.reconcile.writes.planner import WritePlan
from tests.unit.reconcile.writes.plans import NOW, OWNER, READY, obj, step

NAMES = {"namespace": "team-a", "name": "iris"}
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
    plan = progress_writes.add_progress(WritePlan(), owner, replace(STORED, **changes))
    assert [event.reason for event in plan.events] == reasons


@pytest.mark.parametrize(
    ("routed", "is_final", "revision", "share"),
    [
        (10, True, "", 10),
        (0, False, "", 10),
        (None, False, "", 10),
        (50, False, "", 50),
        (0, True, "", 0),
        (0, False, "b", 0),
    ],
)
def test_a_share_falls_only_once_the_gateways_have_the_route(routed, is_final, revision, share):
    rejected = replace(STORED, phase="RolledBack", weight=0, revision=revision)
    state = rollouts.RolloutState(
        None, rejected, NAMES, True, None, share=routed, is_share_final=is_final
    )
    assert progress_writes.add_observations(state, rejected, STORED).share == share


def test_the_end_of_a_rollback_has_its_own_event():
    rejected = replace(STORED, phase="RolledBack", weight=0)
    owner = {**OWNER, "status": rollouts.with_progress({}, replace(rejected, served=10))}
    (event,) = progress_writes.add_progress(WritePlan(), owner, rejected).events
    assert (event.type, event.reason) == ("Warning", "RolloutRolledBack")


@pytest.mark.parametrize(
    ("is_written", "delay", "is_final"), [(False, 0, False), (True, 5, False), (True, 0, True)]
)
def test_a_share_is_final_once_its_route_is_written_and_propagated(is_written, delay, is_final):
    routes = [obj("HTTPRoute", "iris")]
    result = step(routes=routes, changed=() if is_written else routes, status=READY)
    state = rollouts.RolloutState(None, STORED, NAMES, True, None, is_split_by_routes=True)
    assert progress_writes.wait_for_routes(state, result, delay).is_share_final == is_final


@pytest.mark.parametrize(
    ("status", "is_created", "delay", "changes", "waits"),
    [
        (READY, False, 0, {}, False),
        (None, False, 0, {}, True),
        (READY, True, 0, {}, True),
        (READY, False, 5, {}, True),
        (READY, False, 5, {"serving_since": NOW}, False),
        (READY, False, 5, {"serving_since": NOW, "suspended_since": NOW}, True),
        (None, True, 5, {"kserve": rollouts.Observed()}, False),
    ],
)
def test_a_pause_starts_once_the_weight_has_reached_the_gateway(
    status, is_created, delay, changes, waits
):
    routes = [obj("HTTPRoute", "iris")]
    result = step(routes=routes, created=routes * is_created, status=status)
    state = rollouts.RolloutState(None, replace(STORED, **changes), {}, True, None)
    state = progress_writes.wait_for_routes(state, result, delay)
    assert (state.wait and state.wait.reason) == ("Gateway" if waits else None)
    assert state.is_share_final  # these routes do not have the split


BY_POSITION = Series("requests", "errors", "durations")
BY_BACKEND = Series("requests", "errors", "durations", backend="team-a/iris-blue-predictor")


@pytest.mark.parametrize(
    ("series", "write", "restarts"),
    [
        ((), "changed", False),
        ((BY_BACKEND,), "changed", False),
        ((BY_POSITION,), "created", False),
        ((BY_BACKEND, BY_POSITION), "changed", True),
    ],
)
def test_a_write_restarts_a_pause_only_if_a_series_may_move(series, write, restarts):
    routes = [obj("HTTPRoute", "iris")]
    result = step(routes=routes, status=READY, **{write: routes})
    pausing = replace(STORED, serving_since=NOW)
    state = rollouts.RolloutState(None, pausing, NAMES, True, None, series=series)
    assert progress_writes.wait_for_routes(state, result, 0).wait.restarts_pause == restarts


@pytest.mark.parametrize(
    "fields",
    [
        {"errors": (ReconcileFailure("invalid", "routes"),)},
        {"keep": PrunePolicy(names=frozenset({"iris"}))},
    ],
)
@pytest.mark.parametrize(
    ("wait", "reason"), [(None, "Gateway"), (Wait(Reason.CRASHED, "it"), "Crashed")]
)
def test_retained_routes_cause_a_wait_unless_there_is_one(fields, wait, reason):
    result = step(status=READY)
    result = replace(result, outcome=replace(result.outcome, **fields))
    state = rollouts.RolloutState(None, STORED, NAMES, True, wait)
    assert progress_writes.wait_for_routes(state, result, 0).wait.reason == reason


@pytest.mark.parametrize(
    ("changes", "share", "expected"),
    [
        ({}, None, (None, "Knative", True)),
        ({}, 0, (0, "Knative", True)),
        ({"phase": "RolledBack", "weight": 0}, 10, (10, "Knative", True)),
        ({"phase": "RolledBack", "weight": 0}, 0, (None, "", True)),
        ({"phase": "Succeeded", "weight": 100}, 100, (None, "", False)),
    ],
)
def test_observations_are_stored_while_they_matter(changes, share, expected):
    state = rollouts.RolloutState(
        None,
        STORED,
        NAMES,
        True,
        Wait(Reason.KNATIVE, "it"),
        share=share,
        is_share_final=False,
        is_stable_down=True,
    )
    progress = progress_writes.add_observations(state, replace(STORED, **changes), None)
    assert (progress.served, progress.wait, progress.is_stable_down) == expected


PENDING, PASSED = ({"comparison": rollouts.Comparison(result)} for result in ("Pending", "Passed"))


@pytest.mark.parametrize(
    ("old", "new", "events"),
    [
        (None, {}, ["Normal RolloutStepStarted"]),
        (None, {"held": True}, []),
        (None, {"held": True, "is_stable_down": True}, ["Warning RolloutStableDown"]),
        ({"is_stable_down": True}, {"is_stable_down": True}, []),
        ({"held": True}, {}, ["Normal RolloutStepStarted"]),
        ({}, {"revision": "other"}, ["Normal RolloutStepStarted"]),
        ({}, {"step": 2}, ["Normal RolloutStepStarted"]),
        ({}, {"weight": 20}, ["Normal RolloutStepStarted"]),
        ({"wait": "Crashed", "served": 0}, {}, []),
        (PENDING, PASSED, ["Normal RolloutComparisonPassed"]),
        (PENDING, PENDING, []),
        (PENDING, {}, []),
        (PASSED, PASSED, []),
    ],
)
def test_an_event_reports_a_transition_once(old, new, events):
    stored = None if old is None else replace(STORED, **old)
    owner = {**OWNER, "status": rollouts.with_progress({}, stored)}
    plan = progress_writes.add_progress(WritePlan(status=READY), owner, replace(STORED, **new))
    assert [f"{event.type} {event.reason}" for event in plan.events] == events


@pytest.mark.parametrize(
    ("status", "weight", "written"),
    [(None, 10, None), (None, 20, {"url": "stored"}), (READY, 10, READY), (READY, 20, READY)],
)
@pytest.mark.parametrize("is_transient", [True, False])
def test_a_changed_progress_is_written_at_once(status, weight, written, is_transient):
    owner = {**OWNER, "status": rollouts.with_progress({"url": "stored"}, STORED)}
    progress = replace(STORED, weight=weight)
    plan = progress_writes.add_progress(
        WritePlan(status=status, is_transient=is_transient), owner, progress
    )
    assert plan.status == (written and rollouts.with_progress(written, progress))
    assert plan.is_transient == (is_transient and progress == STORED)


@pytest.mark.parametrize(
    ("phase", "weight", "text"), [("Progressing", 10, "weight 10%"), ("Succeeded", 100, "done")]
)
def test_an_event_names_the_canary_and_its_step(phase, weight, text):
    (event,) = progress_writes.add_progress(
        WritePlan(), OWNER, replace(STORED, phase=phase, weight=weight, message="done")
    ).events
    assert event.message == f"Canary blue, step 1 of 2: {text}"


def test_a_recovery_clears_the_stored_observations():
    stored = replace(STORED, is_stable_down=True, wait="Stable", served=0)
    state = rollouts.RolloutState(None, stored, NAMES, True, None)
    assert progress_writes.add_observations(state, stored, stored) == STORED
