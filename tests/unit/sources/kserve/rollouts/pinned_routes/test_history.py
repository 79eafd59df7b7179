"""The record of models and the observed edit of a rollout beside KServe."""

import pytest

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.pins.route_pins import build_targets
from ingressctl.api.kserve.rollouts import MODELS_ANNOTATION, Observed, Pin
from ingressctl.api.records import replace
from ingressctl.sources.kserve.rollouts.knative import revision_state
from ingressctl.sources.kserve.rollouts.pinned_routes import history, revisions
from tests.unit.sources.kserve.inferenceservice.builders import NOW
from tests.unit.sources.kserve.rollouts.knative_objects import (
    API,
    KNATIVE_SERVICE,
    REJECTED,
    ROUTE,
    Service,
)


@pytest.fixture
def service():
    service = Service(predictor="v1")
    service.commit(predictor="v2")
    service.settle()
    return service


def load(service):
    scope = service.build_scope()
    canary = revisions.observe(scope, "predictor", Pin(), NOW)
    return history.load(scope, rollouts.read_plan(service.obj), canary)


def list_accepted(service):
    scope, accepted = service.build_scope(), load(service)[0].record.accepted
    return [name for name in ("v1", "v2") if revision_state.read(scope, name).model in accepted]


@pytest.mark.parametrize(
    ("stored", "plan", "accepted"),
    [
        ({}, "", ["v1"]),
        ({"next_stable": "v2"}, "", ["v1", "v2"]),
        ({"phase": "Succeeded", "weight": 100}, "", ["v1", "v2"]),
        (REJECTED, "skip: INC-1", ["v1", "v2"]),
    ],
)
def test_a_promotion_a_success_or_a_skip_accepts_the_canary(service, stored, plan, accepted):
    service.store(**stored)
    service.edit(plan)
    assert list_accepted(service) == accepted
    assert not load(service)[1].is_skipping


@pytest.mark.parametrize("lost", [MODELS_ANNOTATION, route_pins.ANNOTATION])
def test_a_skip_accepts_nothing_after_the_record_was_lost(service, lost):
    del service.obj["status"]
    service.put(API, *KNATIVE_SERVICE, meta={"annotations": {lost: None}})
    service.edit("skip: INC-1")
    assert (list_accepted(service), load(service)[0].record.skips) == (["v1"], ("INC-1",))


def test_the_first_model_is_not_accepted_before_its_images_are_resolved(service):
    service.patch(status={"annotations": {MODELS_ANNOTATION: None}})
    service.put(API, "Revision", "v1", status=None)
    assert list_accepted(service) == []


@pytest.mark.parametrize("stored", [{"kserve": None}, {"canary": "transformer"}])
def test_the_progress_of_another_kind_of_rollout_is_ignored(service, stored):
    service.store(**stored)
    assert load(service)[0].progress is None


def test_entries_without_a_digest_get_that_of_their_revision(service):
    service.store(**REJECTED)
    for name in ("v1", "v2"):
        service.put(API, "Revision", name, status={"containerStatuses": [{"imageDigest": name}]})
    record = load(service)[0].record
    assert ["@" in model for model in (*record.accepted, record.rejected[0].model)] == [True, True]


@pytest.mark.parametrize(
    ("seen", "tags", "is_kept"),
    [
        (Observed(), ["prev"], True),
        (Observed(), [], False),
        (Observed(), ["prev", "latest"], False),
        (Observed(edit="1"), ["prev"], False),
        (Observed(edit="1", keeps_prev=True), [], True),
    ],
)
def test_the_host_prev_is_kept_if_it_predates_the_pin(service, seen, tags, is_kept):
    service.store(kserve=seen)
    service.put(API, *ROUTE, status={"traffic": build_targets("v1", 100, tags)})
    service.reconcile()
    assert route_pins.list_tags(service.objects[ROUTE]) == ["prev"] * is_kept


@pytest.mark.parametrize(
    ("image", "plan", "has_revision", "model", "is_kept"),
    [
        ("v2", "", False, "m", True),
        ("v2", "skip: INC-1", False, "m", False),
        ("v3", "", False, "m", False),
        ("v3", "", True, "", False),
        ("v3", "", True, "m", True),
    ],
)
def test_an_edit_ends_a_progress_unless_revisions_can_tell_the_models_apart(
    service, image, plan, has_revision, model, is_kept
):
    service.store(model=model, revision="spec")
    service.commit(plan, predictor=image)
    if not has_revision:
        del service.objects["Revision", image]
    progress = load(service)[0].progress
    assert (progress.model, progress.revision) == ((model, "spec") if is_kept else ("", ""))


@pytest.mark.parametrize(
    ("image", "is_waiting", "promoted"), [("v2", True, "v2"), ("v3", False, "v2"), ("v3", True, "")]
)
def test_an_edit_cancels_a_promotion_that_needs_its_transformer(
    service, image, is_waiting, promoted
):
    pins = {"predictor": Pin(), "transformer": Pin(is_waiting=is_waiting)}
    service.store(next_stable="v2", kserve=replace(service.progress.kserve, pins=pins))
    service.edit(predictor=image)
    assert load(service)[0].progress.next_stable == promoted
