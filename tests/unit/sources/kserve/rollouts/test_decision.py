"""The state in which a rollout begins or continues, for each row of the module's table."""

import pytest

from ingressctl.api.kserve import rollout_plans, rollouts
from ingressctl.api.kserve.model_records import ModelRecord, Rejection
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION, Comparison, Progress
from ingressctl.api.records import replace
from ingressctl.rollouts import verdicts
from ingressctl.rollouts.verdicts import History
from ingressctl.sources.kserve.rollouts import comparison, decision, model_identity, scopes, target
from ingressctl.sources.kserve.rollouts.own_revisions import adapter
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.rollouts.knative_objects import (
    API,
    COMPARE,
    GATE,
    KNATIVE_SERVICE,
)
from tests.unit.sources.kserve.rollouts.managed_objects import ManagedService

STEPS = "steps: [{weight: 10}, {weight: 50}, {weight: 100}]\n"
PLAN = rollout_plans.parse(STEPS)
HELD, FIRST, HALF = ("Progressing", 0, True), ("Progressing", 10, False), ("Progressing", 50, False)
ACCEPTED, COMPLETE = ("Progressing", 100, False), ("Succeeded", 100, False)
REJECTED = ("RolledBack", 0, False)


def build_scope(mode, stable="iris-predictor-00001"):
    spec = {"predictor": {"containers": [{"image": "v1"}]}}
    if mode == "Standard":
        canary = {"name": "next", "containers": [{"image": "v2"}]}
        spec["canary"] = [{"trafficPercent": 0, "predictor": canary}]
    status = {"components": {"predictor": {"latestRolledoutRevision": stable}}}
    reader = builders.reads([builders.config(mode)])
    reader.snapshot.is_live = True
    return scopes.build({**builders.service(spec), "status": status}, reader)


def build_progress(canary, state, model, **fields):
    phase, weight, held = state
    step = {50: 2, 100: 3}.get(weight, 1)
    return Progress(canary, phase, step, 3, weight, held=held, model=model, **fields)


def build_record(verdict, model):
    accepted = ("stable", model) if verdict == "accepted" else ("stable",)
    return ModelRecord(accepted, (Rejection(model, 1, "wrong"),) * (verdict == "rejected"))


def get_state(progress):
    return progress.phase, progress.weight, progress.held


@pytest.mark.parametrize(
    ("stored", "is_same_model", "verdict", "attempt", "standard", "beside_kserve"),
    [
        (None, False, "", 1, FIRST, HELD),
        (COMPLETE, False, "", 1, FIRST, HELD),
        (HALF, False, "", 1, FIRST, HELD),
        (HELD, False, "", 1, HELD, HELD),
        (REJECTED, False, "", 1, HELD, HELD),
        (HELD, True, "", 1, HELD, HELD),
        (HALF, True, "", 1, HALF, HALF),
        (HALF, True, "", 2, FIRST, HELD),
        (REJECTED, True, "rejected", 1, REJECTED, REJECTED),
        (REJECTED, True, "rejected", 2, HELD, HELD),
        (COMPLETE, False, "rejected", 1, REJECTED, REJECTED),
        (COMPLETE, False, "rejected", 2, FIRST, HELD),
        (COMPLETE, False, "accepted", 1, ACCEPTED, ACCEPTED),
        (REJECTED, False, "accepted", 1, HELD, ACCEPTED),
        (HALF, False, "accepted", 1, HELD, ACCEPTED),
    ],
)
def test_the_history_selects_the_state(
    stored, is_same_model, verdict, attempt, standard, beside_kserve
):
    plan, scope = replace(PLAN, attempt=attempt), build_scope("Standard")
    model = model_identity.identify_canary(scope, "next")

    def build_history(canary):
        progress = stored and build_progress(canary, stored, model if is_same_model else "other")
        return History(progress, build_record(verdict, model), "stable")

    assert get_state(decision.decide_canary(scope, plan, "next", build_history("next"))) == standard
    scope, history = build_scope("Knative"), build_history("predictor")
    decided = decision.decide_observed(scope, plan, "predictor", history, model, is_stable=False)
    assert (get_state(decided), decided.model, decided.attempt) == (beside_kserve, model, attempt)


@pytest.mark.parametrize(
    ("verdict", "shortcut"), [("accepted", ""), ("", "Unchecked"), ("rejected", "Unchecked")]
)
def test_a_stable_revision_that_was_never_accepted_is_a_bypass(verdict, shortcut):
    history, scope = History(None, build_record(verdict, "m")), build_scope("Knative")
    decided = decision.decide_observed(scope, PLAN, "predictor", history, "m", is_stable=True)
    assert (get_state(decided), decided.shortcut) == (COMPLETE, shortcut)
    assert ("m" in history.record.add_result(decided).accepted) == (verdict == "accepted")


@pytest.mark.parametrize(
    ("stable", "stored", "model", "verdict", "state", "shortcut"),
    [
        ("v1", COMPLETE, "other", "", FIRST, ""),
        ("v1", REJECTED, "other", "", HELD, ""),
        ("v1", HALF, "m", "", HALF, ""),
        ("v1", COMPLETE, "other", "rejected", REJECTED, ""),
        ("v1", COMPLETE, "other", "accepted", ACCEPTED, "Accepted"),
        ("v1", HALF, "other", "accepted", HELD, "Accepted"),
        ("v1", REJECTED, "m", "accepted", ACCEPTED, "Accepted"),
        ("v1", None, "", "accepted", ACCEPTED, "Accepted"),
        ("", None, "", "", COMPLETE, ""),
        ("", REJECTED, "other", "accepted", COMPLETE, ""),
        ("", REJECTED, "m", "rejected", COMPLETE, "Unchecked"),
        ("", HALF, "m", "", COMPLETE, "Unchecked"),
    ],
)
def test_the_history_selects_the_state_of_a_revision_without_kserve(
    stable, stored, model, verdict, state, shortcut
):
    progress = stored and build_progress("predictor", stored, model)
    history, scope = History(progress, build_record(verdict, "m")), build_scope("Knative", stable)
    decided = adapter.decide_revision(scope, PLAN, "predictor", history, "m", ())
    assert (get_state(decided), decided.shortcut) == (state, shortcut)


@pytest.mark.parametrize(
    ("phase", "weights", "expected"),
    [
        ("Progressing", (10, 50, 100), ("Progressing", 2, 50)),
        ("Progressing", (50, 100), ("Progressing", 1, 50)),
        ("Progressing", (10, 20, 100), ("Progressing", 2, 20)),
        ("Progressing", (10, 20, 50, 100), ("Progressing", 3, 50)),
        ("Progressing", (60, 100), ("Progressing", 1, 60)),
        ("Succeeded", (10, 50), ("Succeeded", 2, 50)),
        ("Succeeded", (10, 50, 100), ("Progressing", 3, 100)),
        ("Succeeded", (10, 50, 80, 100), ("Progressing", 3, 80)),
    ],
)
def test_an_edited_plan_continues_at_the_weight_that_was_reached(phase, weights, expected):
    plan, scope = (
        rollout_plans.Plan(tuple(map(rollout_plans.Step, weights))),
        build_scope("Standard"),
    )
    model = model_identity.identify_canary(scope, "next")
    history = History(build_progress("next", (phase, 50, False), model), build_record("", model))
    decided = decision.decide_canary(scope, plan, "next", history)
    assert (decided.phase, decided.step, decided.weight) == expected


@pytest.mark.parametrize(
    ("is_planned", "stored", "state", "result"),
    [
        (True, None, HELD, "Pending"),
        (True, "Passed", HALF, "Passed"),
        (False, None, HALF, None),
        (False, "Passed", HALF, "Passed"),
        (False, "Inconclusive", HALF, None),
    ],
)
def test_a_comparison_holds_a_model_until_it_has_passed(is_planned, stored, state, result):
    plan = rollout_plans.parse(STEPS + "compare: {configMap: requests}" * is_planned)
    progress = build_progress("next", HALF, "m", comparison=stored and Comparison(stored))
    held = comparison.hold(plan, progress)
    assert (get_state(held), held.comparison and held.comparison.result) == (state, result)


def test_a_step_keeps_what_belongs_to_the_rollout_and_resets_its_own_counts():
    kept = {"attempt": 3, "comparison": Comparison("Passed"), "next_stable": "a", "revision": "r"}
    first = build_progress("next", FIRST, "m", failures=2, inconclusive=1, **kept)
    assert rollouts.move_to_step(PLAN, 2, first) == build_progress("next", HALF, "m", **kept)


@pytest.mark.parametrize(
    ("stored", "shortcut", "attempt", "is_retried"),
    [
        (COMPLETE, "", 3, False),
        (ACCEPTED, "Accepted", 3, False),
        (HALF, "", 1, True),
        (("Succeeded", 50, False), "", 1, False),
        (("Succeeded", 50, False), "", 2, False),
        (("Succeeded", 50, False), "", 3, True),
    ],
)
def test_another_attempt_retries_only_an_unaccepted_model(stored, shortcut, attempt, is_retried):
    scope = build_scope("Standard")
    progress = build_progress(
        "next", stored, model_identity.identify_canary(scope, "next"), attempt=2, shortcut=shortcut
    )
    decided = decision.decide_canary(
        scope, replace(PLAN, attempt=attempt), "next", History(progress, ModelRecord())
    )
    assert (get_state(decided) == FIRST, decided.attempt) == (is_retried, attempt)


@pytest.mark.parametrize(
    ("stored", "is_same_spec", "stable", "stage"),
    [
        (COMPLETE, True, "edited", "Bypassed"),
        (COMPLETE, True, "stable", "Serving"),
        (COMPLETE, False, "edited", "Serving"),
        (HALF, True, "edited", "Serving"),
    ],
)
def test_a_finished_canary_keeps_its_traffic_after_an_edit_of_the_runtime(
    stored, is_same_spec, stable, stage
):
    scope = build_scope("Standard")
    revision = (
        target.compute_revision(scope.service, "Standard", "next", PLAN) if is_same_spec else ""
    )
    history = History(
        build_progress("next", stored, "old", revision=revision), build_record("", ""), stable
    )
    assert decision.decide_canary(scope, PLAN, "next", history).stage == stage


def test_a_canary_with_the_stable_model_takes_its_steps():
    scope = build_scope("Standard")
    model = model_identity.identify_canary(scope, "next")
    history = History(None, build_record("accepted", model), model)
    assert get_state(decision.decide_canary(scope, PLAN, "next", history)) == FIRST


@pytest.mark.parametrize(
    ("stored", "stored_model", "is_same_spec", "model", "state"),
    [
        (None, "", True, "", HELD),
        (COMPLETE, "m", True, "", HELD),
        (HALF, "m", True, "", HALF),
        (HALF, "m", False, "", HELD),
        (HALF, "", True, "m", HELD),
        (COMPLETE, "m", True, "m", HELD),
        pytest.param(REJECTED, "", True, "m", REJECTED, id="aborted before its Revision"),
    ],
)
def test_the_spec_stands_in_for_a_model_without_a_revision(
    stored, stored_model, is_same_spec, model, state
):
    scope = build_scope("Knative")
    revision = (
        target.compute_revision(scope.service, "Knative", "predictor", PLAN) if is_same_spec else ""
    )
    history = History(
        stored and build_progress("predictor", stored, stored_model, revision=revision),
        ModelRecord(),
    )
    decided = decision.decide_observed(scope, PLAN, "predictor", history, model, is_stable=False)
    assert (get_state(decided), decided.model) == (state, model if state == HELD else "m")


@pytest.mark.parametrize(
    ("stored", "model", "shortcut", "is_kept"),
    [
        (COMPLETE, "m", "", True),
        (COMPLETE, "other", "", False),
        (COMPLETE, "m", "Unchecked", False),
        (HALF, "m", "", False),
    ],
)
def test_an_accepted_stable_revision_keeps_only_its_own_success(stored, model, shortcut, is_kept):
    progress = build_progress("predictor", stored, model, shortcut=shortcut, message="stored")
    history, scope = History(progress, build_record("accepted", "m")), build_scope("Knative")
    decided = decision.decide_observed(scope, PLAN, "predictor", history, "m", is_stable=True)
    assert (decided.stage, decided.step, decided.message == "stored") == ("Succeeded", 3, is_kept)


def test_a_first_revision_is_not_accepted_before_it_is_stable():
    history, scope = History(None, ModelRecord()), build_scope("Knative", "")
    decided = decision.decide_observed(scope, PLAN, "predictor", history, "m", is_stable=False)
    assert (decided.stage, decided.model) == ("Succeeded", "")


@pytest.mark.parametrize(
    ("stable", "shortcut", "verdict", "stage"),
    [
        ("", "", "", "Succeeded"),
        ("", "Unchecked", "", "Bypassed"),
        ("v1", "Unchecked", "", "Bypassed"),
        ("v1", "Unchecked", "accepted", "Promoting"),
        ("v1", "", "accepted", "Succeeded"),
    ],
)
def test_only_accepting_its_model_ends_a_bypass(stable, shortcut, verdict, stage):
    history = History(
        build_progress("predictor", COMPLETE, "m", shortcut=shortcut), build_record(verdict, "m")
    )
    assert (
        adapter.decide_revision(
            build_scope("Knative", stable), PLAN, "predictor", history, "m", ()
        ).stage
        == stage
    )


@pytest.mark.parametrize(("mode", "weight"), [("Standard", 80), ("Knative", 100)])
def test_an_accepted_model_has_one_unchecked_step(mode, weight):
    plan = rollout_plans.parse("steps: [{weight: 10}, {weight: 80, pause: 1m}]\n" + COMPARE + GATE)
    progress = build_progress("next", ACCEPTED, "m", shortcut="Accepted")
    assert verdicts.select_plan(
        plan, progress, is_standard=mode == "Standard"
    ) == rollout_plans.Plan((rollout_plans.Step(weight),))


@pytest.mark.parametrize(("mode", "weight"), [("Standard", 80), ("Knative", 100)])
def test_a_lower_final_weight_applies_to_a_canary_but_not_to_a_promoted_revision(mode, weight):
    service = ManagedService(mode, predictor="v1")
    service.commit(**{"canary" if mode == "Standard" else "predictor": "v2"})
    service.store(phase="Succeeded", step=2, weight=100)
    service.annotate({PLAN_ANNOTATION: "steps: [{weight: 80}]"})
    service.reconcile()
    assert (service.progress.phase, service.progress.weight) == ("Succeeded", weight)
    assert service.progress.stage == ("Succeeded" if weight == 100 else "AwaitingApproval")


@pytest.mark.parametrize(("held", "weight"), [(True, 0), (False, 50)])
def test_a_shorter_plan_renumbers_the_step_and_keeps_its_counts(held, weight):
    scope, plan = build_scope("Standard"), rollout_plans.parse("steps: [{weight: 50}]")
    stored = Progress(
        "next",
        "Progressing",
        2,
        3,
        weight,
        held=held,
        failures=1,
        model=model_identity.identify_canary(scope, "next"),
        own_spec=model_identity.hash_own_spec(scope, "next"),
    )
    revision = target.compute_revision(scope.service, "Standard", "next", plan)
    decided = decision.decide_canary(scope, plan, "next", History(stored, ModelRecord()))
    assert decided == replace(stored, step=1, steps=1, revision=revision)


def test_a_recalled_rejection_has_its_reason():
    history = History(None, build_record("rejected", "m"))
    decided = adapter.decide_revision(build_scope("Knative"), PLAN, "predictor", history, "m", ())
    assert decided.message.endswith("rolled back before: wrong")


def test_a_promotion_keeps_its_progress():
    history = History(
        build_progress("predictor", HELD, "m", shortcut="Accepted"), build_record("accepted", "m")
    )
    assert adapter.decide_revision(build_scope("Knative"), PLAN, "predictor", history, "m", ()).held


def test_a_preview_shows_the_first_step_after_a_rollback():
    service = ManagedService("Knative", predictor="v1")
    service.settings = builders.settings(assume="ready")
    history = History(build_progress("predictor", REJECTED, "other"), ModelRecord())
    assert (
        get_state(
            adapter.decide_revision(service.build_scope(), PLAN, "predictor", history, "m", ())
        )
        == FIRST
    )


@pytest.mark.parametrize(("model", "state"), [("m", ACCEPTED), ("m@moved", FIRST)])
def test_the_stable_template_with_another_digest_is_a_new_model(model, state):
    service = ManagedService("Knative", predictor="v1")
    service.reconcile()
    service.put(API, *KNATIVE_SERVICE, status={"latestCreatedRevisionName": "next"})
    decided = adapter.decide_revision(
        service.build_scope(),
        PLAN,
        "predictor",
        History(None, ModelRecord()),
        model,
        service.outcome.children,
    )
    assert get_state(decided) == state
