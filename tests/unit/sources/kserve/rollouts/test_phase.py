"""One reconcile of a planned service whose workloads ingressctl writes, in both modes."""

import pytest

from ingressctl.api.kserve.inferenceservices import STOP_ANNOTATION
from ingressctl.api.kserve.pins import rollout_pins
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.records import replace
from ingressctl.core import backend_metrics
from ingressctl.core.results.outcome import Outcome, ReconcileFailure
from ingressctl.sources.kserve.rollouts import model_identity, phase
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.builders import NOW
from tests.unit.sources.kserve.rollouts.knative_objects import (
    API,
    COMPARE,
    CRASHED,
    GATE,
    PLAN,
    QUERY_GATE,
    READY,
    REJECTED,
)
from tests.unit.sources.kserve.rollouts.managed_objects import ManagedService
from tests.unit.sources.kserve.rollouts.standard_objects import (
    CANARY,
    STABLE,
    STEPS,
)

SUCCEEDED = {"phase": "Succeeded", "step": 2, "weight": 100}


def start(mode):
    """Return a service at the first step from `v1` to `v2`."""
    service = ManagedService(mode, predictor="v1")
    service.commit(**{"canary" if mode == "Standard" else "predictor": "v2"})
    return service


@pytest.fixture(params=["Standard", "Knative"])
def service(request):
    return start(request.param)


def test_a_new_model_serves_the_first_step(service):
    state = service.state
    assert (state.progress.stage, state.share, state.wait) == ("Serving", 50, None)
    assert (state.is_updated, state.has_started, state.is_stable_down) == (True, True, False)
    assert state.is_split_by_routes == (service.mode == "Standard")
    assert (service.progress, service.warnings) == (state.progress, [])
    stable, canary = (STABLE, CANARY) if service.mode == "Standard" else ("v1", "v2")
    assert state.names == {
        "namespace": "team-a",
        "name": "iris",
        "stable": stable,
        "canary": canary,
    }
    assert state.spec_hash == model_identity.hash_spec(service.build_scope(), state.progress.canary)


@pytest.mark.parametrize(
    ("result", "counts"), [({}, (1, 0)), (SUCCEEDED, (2, 0)), (REJECTED, (1, 1))]
)
def test_a_result_enters_the_record(service, result, counts):
    service.store(**result)
    service.reconcile()
    assert (len(service.record.accepted), len(service.record.rejected)) == counts


def test_the_state_is_deleted_with_the_plan(service):
    service.annotate({PLAN_ANNOTATION: None})
    service.patch(spec={"canary": None})  # at 0%, the edit would be an abort
    service.reconcile()
    assert (service.state, service.progress, service.record) == (None, None, None)


def test_a_stop_keeps_the_verdict_and_forgets_the_pods(service):
    expected = replace(service.progress, **REJECTED), service.record
    service.store(**REJECTED, serving_since=NOW, next_stable="v2", started="v2", served=50)
    service.annotate({STOP_ANNOTATION: "true"})
    service.reconcile()
    assert (service.progress, service.record) == expected


@pytest.mark.parametrize(
    ("plan", "stage", "warnings"), [(COMPARE, "Comparing", []), (QUERY_GATE, "Held", ["IC7203"])]
)
def test_a_model_that_cannot_be_judged_yet_returns_to_zero(service, plan, stage, warnings):
    service.settings = replace(service.settings, lacks_prometheus=True)
    service.commit(plan)
    assert (service.progress.stage, service.state.share, service.warnings) == (stage, 0, warnings)
    has_services = plan == COMPARE and service.mode == "Standard"
    assert service.reason == (None if has_services else "Configuration")


@pytest.mark.parametrize("plan", ["", GATE])
def test_routes_count_each_backend_only_for_built_in_gates(plan):
    service = start("Standard")
    service.commit(plan)
    marks = {
        dict(route.annotations).get(backend_metrics.COUNT_BACKENDS)
        for route in service.outcome.routes
    }
    assert marks == {"true" if plan else None}


def test_a_plan_that_no_controller_can_run_has_no_progress():
    service = start("Knative")
    service.settings = replace(service.settings, write=frozenset({"routes"}))
    service.reconcile()
    assert (service.progress, service.warnings) == (None, ["IC7201"])


def test_a_spec_that_cannot_be_built_keeps_the_last_rollout():
    service = start("Knative")
    stored = service.progress
    service.obj["spec"]["predictor"] = {"model": builders.model("unknown")}
    service.reconcile()
    assert (service.state, service.progress) == (None, stored)


def test_a_removed_canary_leaves_only_its_verdict():
    service = start("Standard")
    service.store(**REJECTED)
    service.patch(spec={"canary": None})
    service.reconcile()
    assert (service.progress, len(service.record.rejected)) == (None, 1)


@pytest.mark.parametrize(
    ("stored", "image", "problem"),
    [
        ({}, "v3", "changed in place"),
        (REJECTED, "v3", "changed in place"),
        (REJECTED, "v2", "was rolled back"),
    ],
)
def test_an_unaccepted_predictor_is_reported_as_a_bypass(stored, image, problem):
    service = start("Standard")
    service.store(**stored)
    service.commit(predictor=image)
    assert service.warnings == ["IC7210", "RolloutBypassed"]
    event = service.outcome.events[-1]
    assert (event.type, problem in event.message) == ("Warning", True)


@pytest.mark.parametrize(
    ("stored", "canary", "stage", "weight"),
    [
        ({}, "v2", "Serving", 50),
        ({}, "v3", "Held", 0),
        (SUCCEEDED, "v2", "Serving", 100),
        (REJECTED, "v2", "RolledBack", 0),
    ],
)
def test_a_transformer_without_a_split_freezes_the_weight(stored, canary, stage, weight):
    service = start("Standard")
    service.store(**stored)
    service.commit(transformer="t1", canary=canary)
    assert (service.progress.stage, service.progress.weight) == (stage, weight)
    is_blocked = stage != "RolledBack"
    assert ("IC7213" in service.warnings) == ("IC7213" in service.progress.message) == is_blocked
    assert (service.reason == "Configuration") == is_blocked


@pytest.mark.parametrize(
    ("canary", "final", "result", "image"),
    [
        pytest.param("v2", 100, {}, "v2", id="until the canary has taken over"),
        pytest.param("v2", 100, SUCCEEDED, "v1", id="the canary has taken over"),
        pytest.param("v2", 50, {}, "v1", id="the older model is meant to serve"),
        pytest.param("v4", 100, {}, "v1", id="no revert"),
    ],
)
def test_a_reverted_promotion_keeps_the_predictors_pods(canary, final, result, image):
    service = start("Standard")
    service.commit(predictor="v2", canary="v3")
    service.annotate({PLAN_ANNOTATION: f"steps: [{{weight: {final}}}]"})
    service.commit(predictor="v1", canary=canary)
    service.store(**result)
    service.settle()
    pods = [
        service.objects["Deployment", name]["spec"]["template"]["spec"] for name in (STABLE, CANARY)
    ]
    assert [pod["containers"][0]["image"] for pod in pods] == [image, canary]
    assert service.objects["Deployment", CANARY]["metadata"]["name"] == CANARY


@pytest.mark.parametrize(
    ("digest", "stage"), [("a", "RolledBack"), ("", "RolledBack"), ("b", "Held")]
)
def test_a_rejection_applies_until_the_image_has_another_digest(digest, stage):
    service = start("Knative")
    service.store(**REJECTED)
    for resolved in ("a", digest):
        service.put(
            API, "Revision", "v2", status={"containerStatuses": [{"imageDigest": resolved}]}
        )
        service.settle()
    assert (service.progress.stage, len(service.record.rejected)) == (stage, 1)
    assert "@" in service.progress.model


@pytest.mark.parametrize(
    ("crashed", "shares", "reason", "is_stable_down"),
    [
        ("v2", {"v1": 100, "t1": 100}, "Crashed", False),
        ("t2", {"v1": 100, "t1": 100}, "Component", False),
        ("v1", {"v1": 50, "v2": 50, "t1": 100}, "Stable", True),
        ("t1", {"v1": 50, "v2": 50, "t1": 100}, None, True),
    ],
)
def test_a_step_depends_on_the_revisions_of_both_components(
    crashed, shares, reason, is_stable_down
):
    service = ManagedService("Knative", predictor="v1", transformer="t1")
    service.commit(predictor="v2", transformer="t2")
    service.set_health(crashed, "True", CRASHED)
    assert (service.settle(), service.reason) == (shares, reason)
    assert service.state.is_stable_down == is_stable_down


@pytest.mark.parametrize(
    ("followers", "stable", "reason"), [({}, "v2", "Stable"), ({"transformer": "t2"}, "v1", None)]
)
def test_an_overtaken_fix_serves_first_unless_it_needs_its_transformer(followers, stable, reason):
    service = ManagedService("Knative", predictor="v1", transformer="t1")
    service.commit(predictor="v2", **followers)
    service.set_health("v2", "Unknown", {})
    service.commit("skip: INC-1")
    assert (service.commit(predictor="v3").get("v2"), service.reason) == (None, reason)
    service.set_health("v2", "True", READY)
    assert service.settle().keys() - {"v3"} == {stable, "t1"}
    assert (service.reason, service.progress.next_stable) == (None, "")


@pytest.mark.parametrize(
    ("result", "stable"), [(SUCCEEDED, "v2"), ({}, "v1"), ({**SUCCEEDED, "started": "other"}, "v1")]
)
def test_a_step_of_100_makes_its_revision_stable_only_once_it_has_passed(result, stable):
    service = start("Knative")
    service.store(step=2, weight=100, started="v2")
    assert service.settle() == {"v2": 100}
    service.store(**result)
    assert service.commit(predictor="v3") == {stable: 50, "v3": 50}


def test_a_crash_at_an_unpaused_step_of_100_returns_to_the_previous_revision():
    service = start("Knative")
    service.annotate({PLAN_ANNOTATION: STEPS})
    service.store(step=2, weight=100, started="v2")
    assert (service.settle(), service.state.names["stable"]) == ({"v2": 100}, "v1")
    service.set_health("v2", "True", CRASHED)
    assert service.settle() == {"v1": 100}
    assert rollout_pins.get_stable(service.obj, "predictor") == "v1"


def test_a_resumed_service_starts_with_its_stable_pair():
    service = ManagedService("Knative", predictor="v1", transformer="t1")
    service.commit(predictor="v2", transformer="t2")
    service.store(**REJECTED)
    service.annotate({STOP_ANNOTATION: "true"})
    service.reconcile()
    service.objects.clear()
    service.annotate({STOP_ANNOTATION: None})
    assert (service.settle(), service.progress.phase) == ({"v1": 100, "t1": 100}, "RolledBack")


@pytest.mark.parametrize(("image", "shortcut"), [("v1", "Accepted"), ("v3", "")])
def test_the_revision_before_the_plan_counts_as_accepted(image, shortcut):
    service = ManagedService("Knative", predictor="v1")
    service.edit(predictor="v2")
    service.annotate({PLAN_ANNOTATION: None})
    service.settle()
    service.annotate({PLAN_ANNOTATION: PLAN})
    assert (service.settle(), service.progress.stage) == ({"v2": 100}, "Succeeded")
    service.edit(predictor=image)
    service.reconcile()
    assert (service.progress.shortcut, service.reason) == (shortcut, "Knative")
    assert (service.state.share, service.state.is_share_final) == (0, False)


def test_a_running_rollout_is_still_observed_after_an_error():
    service = start("Standard")
    failed = Outcome(errors=(ReconcileFailure("invalid", "routes"),))
    assert (
        phase.reconcile(service.build_scope(), lambda _: failed).rollout.progress
        == service.progress
    )


def test_a_simulated_service_is_reconciled_again_for_its_gates():
    service = ManagedService("Standard", predictor="v1")
    service.settings = builders.settings(assume="ready")
    service.edit(GATE)
    scope = service.build_scope()
    phase.reconcile(scope, lambda _: Outcome())
    assert scope.reader.delays == [1]


@pytest.mark.parametrize(("serving", "shortcut"), [("v2", ""), ("v3", "Accepted")])
def test_the_predictor_is_kept_only_for_its_own_accepted_model(serving, shortcut):
    service = ManagedService("Standard", predictor=serving)
    service.commit(canary="v2")
    service.store(shortcut=shortcut)
    service.commit(predictor="v1")
    assert (
        service.objects["Deployment", STABLE]["spec"]["template"]["spec"]["containers"][0]["image"]
        == "v1"
    )


def test_the_canarys_own_crash_is_reported_before_its_transformers():
    service = ManagedService("Knative", predictor="v1", transformer="t1")
    service.commit(predictor="v2", transformer="t2")
    for revision in ("v2", "t2"):
        service.set_health(revision, "True", CRASHED)
    service.reconcile()
    assert service.reason == "Crashed"


def test_a_service_can_be_stopped_before_its_first_rollout():
    service = ManagedService("Standard", predictor="v1")
    record = service.record
    service.annotate({STOP_ANNOTATION: "true"})
    service.reconcile()
    assert (service.progress, service.record) == (None, record)


def test_the_revision_that_a_resume_restores_does_not_pass_for_the_rejected_model():
    service = start("Knative")
    service.store(**REJECTED)
    model = service.progress.model
    service.annotate({STOP_ANNOTATION: "true"})
    service.reconcile()
    service.objects.clear()
    service.put(
        API, "Revision", "v1", status={**READY, "containerStatuses": [{"imageDigest": "stable"}]}
    )
    service.annotate({STOP_ANNOTATION: None})
    service.patch(spec={"predictor": {"canaryTrafficPercent": 0}})
    assert (service.settle(), service.progress.model) == ({"v1": 100}, model)
    assert service.commit(predictor="v3") == {"v1": 100}
    assert service.progress.stage == "Held"
