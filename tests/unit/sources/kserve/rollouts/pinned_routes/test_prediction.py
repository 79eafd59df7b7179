"""What `preview` predicts for an edit of a planned service beside KServe."""

import copy

import pytest

from ingressctl.api.formats.mappings import omit_keys
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve import rollout_holds, rollouts
from ingressctl.api.kserve.inferenceservices import STOP_ANNOTATION
from ingressctl.api.kserve.pins import rollout_pins, route_pins
from ingressctl.api.kserve.pins.rollout_pins import STABLE_FIELD
from ingressctl.api.kserve.rollouts import MODELS_ANNOTATION, PLAN_ANNOTATION, Observed
from ingressctl.api.records import replace
from ingressctl.api.refs import annotations_of
from ingressctl.reconcile.admission import decisions
from ingressctl.sources.kserve.edit_rules import rules
from ingressctl.sources.kserve.inferenceservice.views import DISABLE_AUTO_UPDATE
from ingressctl.sources.kserve.rollouts.pinned_routes import prediction
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.builders import NOW
from tests.unit.sources.kserve.rollouts.knative_objects import (
    COMPARE,
    PLAN,
    QUERY_GATE,
    REJECTED,
    Service,
)
from tests.unit.sources.kserve.rollouts.model_records import rename_models


def build_as_kserve(obj, **_):
    assert PLAN_ANNOTATION not in annotations_of(obj)
    obj = {**obj, "status": omit_keys(obj["status"], "annotations")}
    return builders.reconcile(obj, mode="Knative")


def predict(service, plan="", **images):
    """Apply an edit, and return the percentage of each component's latest revision."""
    service.edit(plan, **images)
    obj, reader = service.obj, service.build_reader()
    service.outcome = prediction.reconcile(obj, build_as_kserve, obj, reader=reader, now=NOW)
    service.obj["status"] = service.outcome.status
    traffic = (route_pins.list_targets(child.body) for child in service.outcome.children)
    return [
        sum(item["percent"] for item in targets if item["latestRevision"]) for targets in traffic
    ]


@pytest.fixture
def service():
    return Service(predictor="v1", transformer="t1")


@pytest.mark.parametrize(
    ("plan", "images", "stage", "shares"),
    [
        ("", {}, "Succeeded", [100, 100]),
        ("attempt: 2", {}, "Succeeded", [100, 100]),
        ("", {"transformer": "t2"}, "Succeeded", [100, 100]),
        ("", {"predictor": "v2"}, "Serving", [50, 100]),
        ("", {"predictor": "v2", "transformer": "t2"}, "Serving", [50, 0]),
        (COMPARE, {"predictor": "v2"}, "Comparing", [0, 100]),
        (
            COMPARE + "skip: INC-1",
            {"predictor": "v2", "transformer": "t2"},
            "Promoting",
            [100, 100],
        ),
    ],
)
def test_a_prediction_ends_where_the_first_check_begins(service, plan, images, stage, shares):
    assert predict(service, plan, **images) == predict(service) == shares
    assert (service.progress.stage, service.state.names["stable"]) == (stage, "v1")
    assert service.progress.kserve.revision == ("" if "predictor" in images else "v1")
    assert service.progress.kserve.pins["transformer"].is_waiting == (shares[1] == 0)


@pytest.mark.parametrize(
    ("stored", "plan", "shares"),
    [
        ({}, "", [0, 0]),
        ({}, "attempt: 2", [50, 0]),
        ({}, "skip: INC-1", [100, 100]),
        ({"unstarted_spec": "before the edit"}, "", [50, 0]),
    ],
)
def test_a_rejected_model_stays_at_zero_until_it_is_retried(service, stored, plan, shares):
    service.commit(predictor="v2", transformer="t2")
    service.settle()
    service.store(**REJECTED, **stored)
    model = service.progress.model
    assert (predict(service, plan), service.progress.model) == (shares, model)


@pytest.mark.parametrize(
    ("stored", "share"),
    [({}, 0), ({"held": False, "weight": 50}, 50), ({"held": False, "weight": 50, "served": 0}, 0)],
)
def test_an_unchanged_service_keeps_its_progress_and_its_served_share(service, stored, share):
    service.commit(predictor="v2")
    service.settle()
    service.store(**stored)
    before = service.progress
    assert (predict(service), service.progress) == ([share, 100], before)


def test_a_skip_accepts_one_model_to_which_a_revert_returns_at_once(service):
    assert predict(service, "skip: INC-1", predictor="v2") == [100, 100]
    assert predict(service, predictor="v3") == [50, 100]
    record = rename_models(service.record, lambda model: f"{model}@digest")
    service.patch(status={"annotations": {MODELS_ANNOTATION: record.encode()}})
    assert predict(service, predictor="v2") == [100, 100]


def test_a_skip_accepts_nothing_without_a_record(service):
    service.patch(status={"annotations": {MODELS_ANNOTATION: None}})
    assert predict(service, "skip: INC-1", predictor="v2") == [50, 100]


@pytest.mark.parametrize(
    ("plan", "annotations", "warnings"),
    [(QUERY_GATE, {}, ["IC7203"]), ("", {DISABLE_AUTO_UPDATE: "true"}, [])],
)
def test_a_plan_that_cannot_run_gives_no_share(service, plan, annotations, warnings):
    service.settings = replace(service.settings, lacks_prometheus=True)
    service.annotate(annotations)
    assert predict(service, plan, predictor="v2") == [0, 100]
    assert (service.progress.wait, service.warnings) == ("Configuration", warnings)


@pytest.mark.parametrize(("uid", "stage"), [(None, "Succeeded"), (builders.UID, None)])
def test_only_a_manifest_is_assumed_to_have_an_accepted_model(service, uid, stage):
    service.patch(
        metadata={"uid": uid},
        status={"annotations": None, "components": {"predictor": {STABLE_FIELD: "v1"}}},
    )
    assert predict(service) == [100, 100]
    assert (service.progress and service.progress.stage) == stage
    assert (service.state and service.state.progress.stage) == stage


def test_a_stored_bypass_is_reported(service):
    service.store(shortcut="Unchecked")
    predict(service)
    assert service.warnings == ["IC7210"]


@pytest.mark.parametrize("annotations", [{STOP_ANNOTATION: "true"}, {PLAN_ANNOTATION: None}])
def test_a_stopped_or_unplanned_service_has_no_rollout(service, annotations):
    service.annotate(annotations)
    outcome = prediction.reconcile(
        service.obj, build_as_kserve, service.obj, reader=service.build_reader(), now=NOW
    )
    assert outcome.rollout is None


TAGGED = {"annotations": {"serving.kserve.io/enable-tag-routing": "true"}}


@pytest.mark.parametrize(
    ("patch", "seen", "tags"),
    [
        ({}, {}, []),
        ({"metadata": TAGGED}, {}, ["latest", "prev"]),
        ({"spec": {"predictor": TAGGED}}, {}, ["latest", "prev"]),
        ({}, {"keeps_prev": True}, ["prev"]),
        pytest.param({}, {"edit": ""}, ["prev"], id="stored by 0.8.0"),
    ],
)
def test_a_plan_adds_no_host(service, patch, seen, tags):
    service.edit(predictor="v2")
    service.patch(**patch)
    service.store(kserve=replace(service.progress.kserve, **seen))
    predict(service)
    assert route_pins.list_tags(service.outcome.children[0].body) == tags


def admit(service, **patch):
    obj, findings = prediction.admit(
        apply_merge_patch(service.obj, patch),
        service.obj,
        service.build_reader(),
        review=rules.find_refusals,
    )
    return obj, [finding.code for finding in findings]


@pytest.mark.parametrize(
    ("patch", "codes"),
    [
        ({"spec": {"predictor": {"canaryTrafficPercent": 10}}}, ["IC7216"]),
        ({"spec": {"predictor": {"canaryTrafficPercent": 10}}, "kind": "InferenceGraph"}, []),
        pytest.param(
            {"metadata": {"annotations": {DISABLE_AUTO_UPDATE: "true"}}},
            [],
            id="left to the checks",
        ),
    ],
)
def test_an_edit_gets_the_webhooks_findings(service, patch, codes):
    service.commit(predictor="v2")
    service.settle()
    assert admit(service, **patch)[1] == codes


def test_an_admitted_edit_counts_as_seen_but_has_no_revision_yet(service):
    obj, _ = admit(service, metadata={"generation": 9})
    seen = replace(service.progress.kserve, edit=rollout_pins.identify_edit(obj), revision="")
    assert rollouts.read_progress(obj) == replace(service.progress, kserve=seen)


@pytest.mark.parametrize(
    ("percent", "latest", "plan", "expected"),
    [
        (None, "v2", "", ("Succeeded", 100)),
        (10, "v1", "", ("Succeeded", 100)),
        (10, "v2", "", ("Serving", 50)),
        (10, "v2", COMPARE, ("Comparing", 0)),
    ],
)
def test_a_new_plan_takes_over_a_canary_that_was_started_by_hand(
    service, percent, latest, plan, expected
):
    service.obj["status"] = {
        "components": {"predictor": {STABLE_FIELD: "v1", "latestCreatedRevision": latest}}
    }
    service.patch(
        metadata={"annotations": None}, spec={"predictor": {"canaryTrafficPercent": percent}}
    )
    obj, _ = admit(service, metadata={"annotations": {PLAN_ANNOTATION: PLAN + plan}})
    progress = rollouts.read_progress(obj)
    assert (progress.stage, progress.weight) == expected
    assert rollout_pins.get_pinned(obj, "predictor") == "v1"


def test_a_baseline_of_files_has_the_simulated_status(service):
    old = copy.deepcopy(omit_keys(service.obj, "status"))
    service.edit(predictor="v2")
    service.annotate({PLAN_ANNOTATION: None})
    (finding,) = decisions.review_rollout(service.obj, old, service.build_reader()).errors
    assert "a commit of its own" in dict(finding.args)["remedy"]


def test_a_new_service_is_admitted_as_it_is(service):
    obj = omit_keys(service.obj, "status")
    assert prediction.admit(obj, None, service.build_reader(), review=rules.find_refusals) == (
        obj,
        (),
    )


def test_a_dry_run_does_not_change_the_hold_of_0_8_0(service):
    service.obj = rollout_holds.with_hold(service.obj, "predictor", 50, "stored")
    obj, _ = admit(service, **rollout_holds.with_hold(service.obj, "predictor", 0, "dry run"))
    assert obj["spec"] == service.obj["spec"]


def test_a_baseline_records_the_models_that_a_later_edit_is_compared_with(service):
    stable = {"predictor": {STABLE_FIELD: "v1"}, "transformer": {STABLE_FIELD: "t1"}}
    service.patch(metadata={"uid": None}, status={"annotations": None, "components": stable})
    predict(service)
    service.obj, _ = admit(service)
    assert predict(service, predictor="v2", transformer="t2") == [50, 0]


@pytest.mark.parametrize(
    ("edit", "image", "pins"),
    [
        ("", "v1", {}),
        ("", "v2", {"predictor": "v1"}),
        ("1", "v1", {"predictor": "", "transformer": ""}),
        ("1", "v2", {"predictor": "v1", "transformer": ""}),
    ],
)
def test_only_a_new_model_is_predicted_to_pin_the_route(service, edit, image, pins):
    service.patch(status={"components": {"predictor": {STABLE_FIELD: "v1"}}})
    service.store(kserve=replace(service.progress.kserve, edit=edit, pins={}))
    assert predict(service, predictor=image)[1] == 100
    assert {name: pin.stable for name, pin in service.progress.kserve.pins.items()} == pins


def test_without_a_stable_revision_the_latest_one_has_all_traffic(service):
    service.store(**REJECTED, kserve=replace(service.progress.kserve, pins={}))
    assert predict(service) == [100, 100]


def test_an_unknown_runtime_leaves_the_progress_as_it_is(service):
    before = service.progress
    service.obj["spec"]["predictor"] = {"model": builders.model("unknown")}
    predict(service)
    assert service.progress == before


@pytest.mark.parametrize("patch", [{"status": None}, {"metadata": {"annotations": None}}])
def test_a_pin_needs_both_a_plan_and_a_progress(service, patch):
    service.patch(**patch)
    assert prediction.apply_progress(service.obj) == service.obj


@pytest.mark.parametrize("stored", [{"kserve": None}, {"canary": "transformer"}])
def test_the_progress_of_another_kind_of_rollout_is_replaced(service, stored):
    service.store(**REJECTED, **stored)
    assert rollouts.read_progress(admit(service)[0]).stage == "Succeeded"


def test_a_progress_of_0_8_0_gets_no_edit(service):
    service.store(kserve=Observed(stamp="a"))
    assert rollouts.read_progress(admit(service)[0]) == service.progress
