"""What one reconcile beside KServe reports, and when it leaves a service alone."""

import pytest

from ingressctl.api.kserve import rollout_holds, rollouts
from ingressctl.api.kserve.inferenceservices import STOP_ANNOTATION
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.rollouts import MODELS_ANNOTATION, PLAN_ANNOTATION
from ingressctl.api.records import replace
from ingressctl.api.refs import annotations_of
from ingressctl.core.results.outcome import Outcome
from ingressctl.sources.kserve.rollouts.pinned_routes import phase
from tests.unit.sources.kserve.inferenceservice.builders import NOW
from tests.unit.sources.kserve.rollouts.knative_objects import (
    API,
    COMPARE,
    CRASHED,
    DELETED,
    KNATIVE_SERVICE,
    REJECTED,
    ROUTE,
    SETTINGS,
    Service,
)
from tests.unit.sources.kserve.rollouts.managed_objects import ManagedService


@pytest.fixture
def service():
    """A service whose new model `v2` and transformer `t2` are ready, at 0%."""
    service = Service(predictor="v1", transformer="t1")
    service.commit(predictor="v2", transformer="t2")
    service.settle()
    return service


@pytest.mark.parametrize(
    ("patch", "events"),
    [
        ({"metadata": DELETED}, []),
        ({"metadata": {"annotations": {STOP_ANNOTATION: "true"}}}, []),
        ({"spec": {"predictor": 1}}, []),
        ({"metadata": {"annotations": {PLAN_ANNOTATION: "steps: []"}}}, ["RolloutPlanIgnored"]),
        ({"status": {"deploymentMode": "Standard"}}, ["RolloutPlanIgnored"]),
    ],
)
def test_a_service_whose_plan_cannot_run_keeps_its_pins(service, patch, events):
    service.patch(**patch)
    service.reconcile()
    assert (service.state, service.outcome.patches) == (None, ())
    assert [event.reason for event in service.outcome.events] == events


def test_a_ready_canary_may_start_its_steps(service):
    state = service.state
    assert (state.may_start, state.has_started, state.wait, service.warnings) == (
        True,
        True,
        None,
        [],
    )
    assert (state.names["stable"], state.names["canary"]) == ("v1", "v2")
    assert state.progress == service.progress


@pytest.mark.parametrize(
    ("plan", "stage", "reason"),
    [(COMPARE, "Comparing", "Configuration"), (COMPARE + "skip: INC-1", "Promoting", None)],
)
def test_only_an_unaccepted_model_is_compared(service, plan, stage, reason):
    service.edit(plan)
    service.settle()
    assert (service.progress.stage, service.reason) == (stage, reason)
    assert bool(service.state.plan.compare) == (stage == "Comparing")


@pytest.mark.parametrize(
    ("crashed", "stored", "is_down"),
    [
        ("v1", {}, True),
        ("t1", {}, True),
        ("t2", {}, False),
        ("v1", REJECTED, True),
        ("v2", REJECTED, False),
        ("v1", {"next_stable": "v2"}, False),
        ("t1", {"next_stable": "v2"}, False),
    ],
)
def test_a_dead_stable_component_is_reported_until_its_fix_is_accepted(
    service, crashed, stored, is_down
):
    service.store(**stored)
    service.set_health(crashed, "True", CRASHED)
    service.reconcile()
    assert service.state.is_stable_down == is_down


def test_an_unchanged_transformer_does_not_affect_the_rollout(service):
    service.commit(transformer="t1")
    service.set_health("t1", "True", CRASHED)
    service.settle()
    assert (service.reason, service.state.is_stable_down) == (None, False)


@pytest.mark.parametrize(
    ("component", "stored", "reason"),
    [
        ("predictor", {}, "Knative"),
        ("transformer", {}, None),
        ("transformer", {"next_stable": "v2"}, "Knative"),
    ],
)
def test_only_a_promotion_waits_for_the_transformers_route(service, component, stored, reason):
    service.store(**stored)
    service.settle()
    service.put(API, "Route", f"iris-{component}", status={"conditions": []})
    service.reconcile()
    assert service.reason == reason


@pytest.mark.parametrize(("stored", "reason"), [({}, "KServe"), (REJECTED, None)])
def test_only_a_running_rollout_waits_for_the_transformers_revision(service, stored, reason):
    service.store(**stored)
    service.edit(transformer="t3")
    service.settle()
    assert service.reason == reason


def test_a_lost_pin_is_reported_and_restored(service):
    service.put(API, *ROUTE, spec={"traffic": [{"latestRevision": True, "percent": 100}]})
    assert (service.reconcile()["v1"], service.warnings) == (100, ["RolloutPinLost"])


def test_a_model_that_serves_without_a_pin_is_a_bypass(service):
    for key in (ROUTE, KNATIVE_SERVICE):
        service.put(API, *key, meta={"annotations": None})
    service.reconcile()
    assert (service.progress.stage, service.warnings) == ("Bypassed", ["IC7210", "RolloutBypassed"])
    assert service.reason is None


def test_a_removed_transformer_is_unpinned(service):
    service.patch(spec={"transformer": None})
    service.settle()
    assert {key for key, obj in service.objects.items() if route_pins.get_stable(obj)} == {
        ROUTE,
        KNATIVE_SERVICE,
    }


@pytest.mark.parametrize(
    ("stored", "is_skipping", "ready", "requested", "pin"),
    [
        ({}, False, "v2", None, "v1"),
        ({}, True, "v2", None, ""),
        ({"shortcut": "Accepted"}, False, "v2", None, ""),
        ({"shortcut": "Accepted"}, False, "v1", "v1", ""),
        ({"shortcut": "Accepted"}, False, "retired", None, "v1"),
        ({"shortcut": "Accepted"}, False, "v2", "retired", "v1"),
        ({"phase": "Succeeded", "weight": 100}, False, "other", None, ""),
    ],
)
def test_a_pin_ends_only_if_knative_would_serve_an_accepted_model(
    service, stored, is_skipping, ready, requested, pin
):
    service.store(**stored, kserve=replace(service.progress.kserve, is_skipping=is_skipping))
    service.put(
        API,
        *KNATIVE_SERVICE,
        spec={"traffic": [{"revisionName": requested}]},
        status={"latestReadyRevisionName": ready},
    )
    service.annotate({PLAN_ANNOTATION: None})
    service.settle()
    assert route_pins.get_stable(service.objects[ROUTE]) == pin
    assert (MODELS_ANNOTATION in annotations_of(service.objects[KNATIVE_SERVICE])) == bool(pin)


@pytest.mark.parametrize(
    ("stored", "has_hold", "percent"),
    [
        (REJECTED, True, None),
        (REJECTED, False, 0),
        ({}, True, 0),
        ({**REJECTED, "served": 50}, True, 0),
    ],
)
def test_the_field_of_0_8_0_is_removed_once_no_rollout_runs(service, stored, has_hold, percent):
    service.patch(spec={"predictor": {"canaryTrafficPercent": 0}})
    service.store(**stored, kserve=replace(service.progress.kserve, has_hold=has_hold))
    service.report_pin()
    service.edit()
    service.reconcile()
    assert rollout_holds.get_percent(service.obj, "predictor") == 0  # the progress is stored first
    service.reconcile()
    assert rollout_holds.get_percent(service.obj, "predictor") == percent


@pytest.mark.parametrize(
    ("has_stable", "shares"), [(True, {"t1": 80, "t2": 20}), (False, {"t2": 100})]
)
def test_a_released_transformer_has_its_own_percentage(service, has_stable, shares):
    service.patch(spec={"transformer": {"canaryTrafficPercent": 20}})
    service.edit("skip: INC-1")
    if not has_stable:
        del service.objects["Revision", "t1"]
    assert service.settle() == {"v2": 100, **shares}


def test_two_followers_are_released_together():
    service = Service(predictor="v1", transformer="t1", explainer="e1")
    service.commit(transformer="t2", explainer="e2")
    service.set_health("e2", "Unknown", {})
    assert service.settle() == {"v1": 100, "t1": 100, "t2": 0, "e1": 100, "e2": 0}


def test_a_removed_plan_keeps_its_pin_until_the_next_model_has_a_revision(service):
    service.edit(predictor="v3")
    service.annotate({PLAN_ANNOTATION: None})
    service.put(API, *KNATIVE_SERVICE, status={"latestReadyRevisionName": "v1"})
    service.settle()
    assert route_pins.is_pinned(service.objects[ROUTE])


def test_an_installation_with_routes_runs_each_mode_once(service):
    standard = ManagedService("Standard", predictor="v1")
    standard.commit(canary="v2")
    for planned in (service, standard):
        before = planned.progress
        planned.settings = replace(SETTINGS, write=frozenset({"routes", "rollouts"}))
        planned.reconcile()
        assert (planned.state.progress, planned.warnings) == (before, [])
        assert bool(planned.outcome.patches) == (planned.mode == "Knative")


def test_one_dead_follower_is_enough_to_report_the_stable_version_as_down():
    service = Service(predictor="v1", transformer="t1", explainer="e1")
    service.commit(predictor="v2", transformer="t2")
    service.set_health("t1", "True", CRASHED)
    service.reconcile()
    assert service.state.is_stable_down
    assert service.state.progress == service.progress


def test_a_promotion_keeps_its_step_while_it_is_routed():
    service = Service(predictor="v1")
    service.commit(predictor="v2")
    service.reconcile()
    service.store(held=False, step=2, weight=100, next_stable="v2", message="promoting")
    before = service.progress
    assert (service.reconcile(), service.progress) == ({"v2": 100}, before)


def test_a_service_at_rest_waits_for_nothing():
    service = Service(predictor="v1")
    service.store(shortcut="Accepted")
    service.set_health("v1", "True", CRASHED)
    service.reconcile()
    assert (service.reason, service.progress.next_stable) == (None, "")


@pytest.mark.parametrize(("plan", "image"), [("", "v3"), ("skip: INC-1", "v2")])
def test_a_skip_is_lost_only_if_its_model_is_replaced(plan, image):
    service = Service(predictor="v1")
    service.edit(plan, predictor="v2")
    service.reconcile()
    service.edit(predictor=image)
    service.reconcile()
    assert service.warnings == []


def test_an_edit_that_only_removes_a_field_waits_for_kserve():
    service = Service(predictor="v1")
    service.patch(spec={"predictor": {"serviceAccountName": "reader"}})
    template = {"spec": {"serviceAccountName": "reader"}}
    service.put(API, *KNATIVE_SERVICE, meta={"generation": 2}, spec={"template": template})
    service.reconcile()
    assert service.reason == "Knative"
    service.patch(spec={"predictor": {"serviceAccountName": None}})
    service.reconcile()
    assert service.reason == "KServe"


def test_a_transformer_that_cannot_serve_leaves_its_route_before_it_stands_by(service):
    service.commit(transformer="t3")
    service.set_health("t3", "False", CRASHED)
    assert "t3" not in service.reconcile()
    assert service.settle()["t3"] == 0


def test_removing_the_plan_with_its_component_ends_the_pin():
    service = Service(predictor="v1", transformer="t1")
    service.commit("canary: transformer", transformer="t2")
    service.settle()
    service.patch(metadata={"annotations": None}, spec={"transformer": None})
    service.settle()
    assert not any(map(route_pins.get_stable, service.objects.values()))
    assert "transformer" not in service.obj["status"].get("components", {})


def test_the_progress_is_added_to_the_status_of_the_routes(service):
    outcome = phase.reconcile(
        service.obj, Outcome(status={"url": "new"}), service.build_reader(), NOW
    )
    assert outcome.status["url"] == "new"
    assert rollouts.read_progress({"status": outcome.status}) == service.progress


def test_a_rollout_that_ingressctl_ran_alone_starts_over(service):
    service.store(kserve=None, held=False, weight=50)
    assert service.reconcile()["v2"] == 0
