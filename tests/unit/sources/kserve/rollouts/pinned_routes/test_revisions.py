"""Which of KServe's Knative objects belong to a component and to its current spec."""

import pytest

from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.pins.rollout_pins import STABLE_FIELD
from ingressctl.api.kserve.pins.route_pins import build_targets
from ingressctl.api.kserve.rollouts import Pin
from ingressctl.sources.kserve.pods import names
from ingressctl.sources.kserve.rollouts.pinned_routes import revisions
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.builders import NOW
from tests.unit.sources.kserve.rollouts.knative_objects import (
    API,
    DELETED,
    KNATIVE_SERVICE,
    ROUTE,
    Service,
)

FOREIGN = {
    "ownerReferences": [
        {"apiVersion": API, "kind": "Service", "name": "other", "uid": "other", "controller": True}
    ]
}
OWNED = {
    "ownerReferences": [{**FOREIGN["ownerReferences"][0], "name": "iris-predictor", "uid": "own"}]
}
CONFIRMED = {
    "observedGeneration": 2,
    "conditions": [{"type": "ConfigurationsReady", "status": "True"}],
}


@pytest.fixture
def service():
    service = Service(predictor="v1")
    service.commit(predictor="v2")
    return service


def observe(service, **stored):
    return revisions.observe(service.build_scope(), "predictor", Pin(**stored), NOW)


@pytest.mark.parametrize(
    ("key", "meta", "found"),
    [
        (ROUTE, {}, (True, True)),
        (ROUTE, OWNED, (True, True)),
        (ROUTE, FOREIGN, (True, False)),
        (ROUTE, DELETED, (True, False)),
        (KNATIVE_SERVICE, DELETED, (False, False)),
        (KNATIVE_SERVICE, {"labels": {names.SERVICE_LABEL: "other"}}, (False, False)),
    ],
)
def test_foreign_and_terminating_objects_count_as_missing(service, key, meta, found):
    service.put(API, *KNATIVE_SERVICE, meta={"uid": "own"})
    service.put(API, *key, meta=meta)
    component = observe(service)
    assert (bool(component.service), bool(component.routing)) == found


@pytest.mark.parametrize(
    ("percent", "existing", "stable"),
    [
        (10, ["route", "copy", "kserve", "target"], "route"),
        (10, ["copy", "kserve", "target"], "copy"),
        (10, ["kserve", "target"], "kserve"),
        (None, ["kserve", "target"], "target"),
        (10, [], "v2"),
    ],
)
def test_without_a_pin_the_best_record_names_the_stable_revision(
    service, percent, existing, stable
):
    service.put(
        API,
        *ROUTE,
        meta={"annotations": {route_pins.ANNOTATION: "route"}},
        spec={"traffic": [{"percent": 100}]},
    )
    service.put(
        API,
        *KNATIVE_SERVICE,
        meta={
            "annotations": {route_pins.ANNOTATION: "copy", route_pins.REDUNDANT_ANNOTATION: None}
        },
        spec={"traffic": build_targets("target", 90)},
    )
    service.patch(spec={"predictor": {"canaryTrafficPercent": percent}})
    service.patch(status={"components": {"predictor": {STABLE_FIELD: "kserve"}}})
    for name in existing:
        service.put(API, "Revision", name)
    assert observe(service).stable.name == stable


def test_a_pinned_revision_stays_the_stable_one_after_its_deletion(service):
    del service.objects["Revision", "v1"]
    component = observe(service)
    assert (component.stable.name, component.has_new_model) == ("v1", False)


@pytest.mark.parametrize(
    ("template", "is_edited", "is_rewritten", "is_written"),
    [
        ("other", False, False, True),
        ("other", False, True, False),
        ("other", True, True, False),
        ("fork", True, True, True),
        ("fork", True, False, False),
        ("predicted", True, False, True),
    ],
)
def test_a_template_must_match_exactly_unless_kserve_has_rewritten_it(
    service, template, is_edited, is_rewritten, is_written
):
    current = observe(service).pin
    templates = {
        "other": {"spec": {"containers": [{"name": names.MAIN, "image": "v1"}]}},
        "fork": {"spec": {"serviceAccountName": "added-by-a-fork"}},
        "predicted": builders.reconcile(service.obj, mode="Knative")
        .children[0]
        .body["spec"]["template"],
    }
    service.put(API, *KNATIVE_SERVICE, spec={"template": templates[template]})
    stored = {
        "source": "old" if is_edited else current.source,
        "generation": 1 if is_rewritten else 2,
    }
    component = observe(service, **stored)
    assert component.is_written == is_written
    assert component.pin == (Pin("v1", current.source, 2) if is_written else Pin("v1", **stored))


@pytest.mark.parametrize(("generation", "is_written"), [(1, True), (2, False)])
def test_with_an_unknown_runtime_any_write_of_kserve_counts(service, generation, is_written):
    service.obj["spec"]["predictor"] = {"model": builders.model("unknown")}
    assert observe(service, generation=generation).is_written == is_written


@pytest.mark.parametrize(
    ("template", "revision", "status", "name"),
    [
        ({}, {}, {}, "v2"),
        ({}, {"status": None}, CONFIRMED, ""),
        ({}, {"spec": {"serviceAccountName": "removed"}}, {}, ""),
        ({"metadata": {"annotations": {"new": "value"}}}, {}, {}, ""),
        ({"spec": {"timeoutSeconds": 5}}, {}, CONFIRMED, "v2"),
        ({"spec": {"timeoutSeconds": 5}}, {}, {**CONFIRMED, "observedGeneration": 1}, ""),
        ({"spec": {"timeoutSeconds": 5}}, {}, {"observedGeneration": 2}, ""),
    ],
)
def test_the_latest_revision_has_the_template_or_is_confirmed_by_knative(
    service, template, revision, status, name
):
    service.put(API, *KNATIVE_SERVICE, spec={"template": template}, status=status)
    service.put(API, "Revision", "v2", **revision)
    assert observe(service).latest.name == name


def test_a_deleted_knative_service_has_no_revisions(service):
    service.patch(
        spec={"predictor": {"canaryTrafficPercent": 10}},
        status={"components": {"predictor": {STABLE_FIELD: "v1"}}},
    )
    del service.objects[KNATIVE_SERVICE]
    component = observe(service, generation=2)
    assert (component.is_written, component.stable.name, component.latest.name) == (False, "", "")
