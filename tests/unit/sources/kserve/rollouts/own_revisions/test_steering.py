"""The traffic that a rollout withholds where ingressctl writes the Knative Services."""

import pytest

from ingressctl.api.kserve import rollout_plans
from ingressctl.api.kserve.pins.rollout_pins import PREVIOUS_FIELD, STABLE_FIELD
from ingressctl.api.kserve.pins.route_pins import build_targets
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION, Progress
from ingressctl.api.records import replace
from ingressctl.api.refs import ref_of
from ingressctl.core.results.outcome import Child
from ingressctl.rollouts.pools import Sizing
from ingressctl.sources.kserve.inferenceservice.workloads.builders import knative_traffic
from ingressctl.sources.kserve.rollouts import scopes
from ingressctl.sources.kserve.rollouts.own_revisions import steering
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.rollouts.knative_objects import (
    API,
    CRASHED,
    KNATIVE_SERVICE,
    PLAN,
    REJECTED,
    Service,
)
from tests.unit.sources.kserve.rollouts.managed_objects import ManagedService

STABLE = {"predictor": "v1", "transformer": "t1"}
LATEST = {"latestRevision": True, "percent": 100}
ACCEPTED = Progress("predictor", "Progressing", 1, 1, 100, shortcut="Accepted")
UNPAUSED = "steps: [{weight: 50, pause: 1m}, {weight: 100}]\n"


def steer_children(scope, plan, progress, children):
    components = steering.observe(scope, progress, children)
    return steering.steer(scope, plan, progress, components, Sizing(progress.weight))


def build_scope(service):
    """Return the scope and its Knative Services, in which only the stable revisions are ready."""
    children = []
    for component, stable in STABLE.items():
        key = "Service", f"iris-{component}"
        generation = service.objects[key]["metadata"]["generation"]
        status = {"latestReadyRevisionName": stable, "observedGeneration": generation}
        service.put(API, *key, spec={"traffic": [LATEST]}, status=status)
        children.append(Child(ref_of(service.objects[key]), service.objects[key], "workloads"))
    components = {name: {STABLE_FIELD: stable} for name, stable in STABLE.items()}
    reader = builders.reads([builders.config("Knative"), *service.objects.values()])
    reader.snapshot.is_live = True
    return scopes.build({**service.obj, "status": {"components": components}}, reader), children


@pytest.mark.parametrize(
    ("images", "withheld"),
    [({"predictor": "v2"}, {}), ({"predictor": "v2", "transformer": "t2"}, STABLE)],
)
def test_knative_may_promote_an_accepted_model_unless_it_needs_its_transformer(images, withheld):
    service = Service(**STABLE)
    service.commit(**images)
    for revision in images.values():
        service.set_health(revision, "Unknown", {})
    scope, children = build_scope(service)
    steering = steer_children(scope, rollout_plans.parse(PLAN), ACCEPTED, children)
    traffic = {
        name: [{**LATEST, "percent": 0}, *build_targets(stable, 100)]
        for name, stable in withheld.items()
    }
    assert steering.scope.service.raw == knative_traffic.override(scope.service.raw, traffic)


@pytest.mark.parametrize(
    ("plan", "weight", "stable_ready", "shares"),
    [
        (PLAN, 50, "True", {}),
        (PLAN, 100, "True", {"v2": 100, "v1": 0}),
        (PLAN, 100, "False", {"v2": 100}),
        (UNPAUSED, 100, "True", {}),
        (UNPAUSED + "gates: [{metric: latency, max: 1s}]", 100, "True", {"v2": 100, "v1": 0}),
    ],
)
def test_a_step_of_100_names_its_revisions_while_it_can_fail(plan, weight, stable_ready, shares):
    service = Service(**STABLE)
    service.commit(predictor="v2")
    service.set_health("v1", stable_ready, {})
    scope, children = build_scope(service)
    progress = Progress("predictor", "Progressing", 2 if weight == 100 else 1, 2, weight)
    steering = steer_children(scope, rollout_plans.parse(plan), progress, children)
    targets = [target for name, share in shares.items() for target in build_targets(name, share)]
    traffic = {"predictor": targets} if targets else {}
    assert steering.scope.service.raw == knative_traffic.override(scope.service.raw, traffic)


def list_targets(service, component="predictor"):
    body = builders.child(service.outcome, "serving.knative.dev/Service", f"iris-{component}")
    return [
        (item.get("revisionName", "latest"), item["percent"], item.get("tag"))
        for item in body["spec"]["traffic"]
    ]


PRIVATE = {"networking.kserve.io/visibility": "cluster-local"}


@pytest.mark.parametrize(
    ("stored", "labels", "targets"),
    [
        ({}, {}, [("v2", 0, None), ("v1", 100, "prev")]),
        ({"step": 2, "weight": 100}, {}, [("v2", 0, None), ("v1", 100, None)]),
        (REJECTED, {}, [("v1", 100, "prev")]),
        ({}, PRIVATE, [("v1", 100, "prev")]),
    ],
)
def test_a_crashed_canary_stands_by_unless_it_is_rejected_or_private(stored, labels, targets):
    service = ManagedService("Knative", predictor="v1")
    service.patch(metadata={"labels": labels})
    service.commit(predictor="v2")
    service.store(**stored)
    service.set_health("v2", "True", CRASHED)
    service.settle()
    assert list_targets(service) == targets
    service.is_live = False  # a preview keeps what the controller has withheld
    service.reconcile()
    assert list_targets(service) == targets


@pytest.mark.parametrize(("plan", "percents"), [("", [50, 0]), ("skip: INC-1", [100, 100])])
def test_a_preview_shows_the_end_of_a_start(plan, percents):
    service = ManagedService("Knative", **STABLE)
    service.commit(predictor="v2", transformer="t2")
    service.set_health("v2", "True", CRASHED)
    service.settle()
    service.is_live, service.settings = False, builders.settings(assume="ready")
    service.edit(plan, predictor="v3")
    service.reconcile()
    assert [list_targets(service, name)[0] for name in STABLE] == [
        ("latest", percent, None) for percent in percents
    ]


@pytest.mark.parametrize(
    ("crashed", "held", "serving"),
    [
        ("t1", False, {"v2", "t2"}),
        ("t2", False, {"v1", "t1"}),
        ("v2", False, {"v1", "t1"}),
        ("t1", True, {"v1", "t1"}),
    ],
)
def test_a_skip_switches_both_components_once_both_are_ready(crashed, held, serving):
    service = ManagedService("Knative", **STABLE)
    service.commit(predictor="v2", transformer="t2")
    service.set_health(crashed, "True", CRASHED)
    service.edit("skip: INC-1")
    service.reconcile()
    assert not service.state.is_stable_down
    service.store(held=held, weight=0 if held else 100)
    assert service.settle().keys() == serving


def test_a_crash_at_100_returns_to_the_previous_revision_in_one_write():
    service = ManagedService("Knative", predictor="v1")
    service.annotate({PLAN_ANNOTATION: "steps: [{weight: 100}]"})
    assert service.commit(predictor="v2") == {"v2": 100}
    service.set_health("v2", "True", CRASHED)
    service.reconcile()
    assert list_targets(service) == [("v1", 100, None)]


def test_a_finished_rollout_withholds_nothing():
    service = ManagedService("Knative", **STABLE)
    service.set_health("v1", "True", CRASHED)
    assert service.commit(transformer="t2") == {"v1": 100, "t2": 100}
    assert (list_targets(service), service.reason) == ([("latest", 100, None)], None)


def test_a_revision_that_knative_has_just_rolled_out_is_the_stable_one():
    service = ManagedService("Knative", predictor="v1")
    service.commit("skip: INC-1", predictor="v2")
    service.store(phase="Succeeded", next_stable="")
    service.patch(status={"components": {"predictor": {STABLE_FIELD: "v1", PREVIOUS_FIELD: None}}})
    service.edit(predictor="v3")
    service.reconcile()
    assert list_targets(service) == [("latest", 0, None), ("v2", 100, "prev")]


@pytest.mark.parametrize("followers", [{}, {"transformer": "t1"}], ids=["added", "scaled"])
def test_a_transformer_without_a_new_model_is_not_held(followers):
    service = ManagedService("Knative", predictor="v1", **followers)
    service.edit(predictor="v2", transformer="t1")
    service.patch(spec={"transformer": {"minReplicas": 2}})
    service.reconcile()
    assert list_targets(service, "transformer") == [("latest", 100, None)]


def steer(service, progress):
    """Return the targets that the rollout dictates for the predictor."""
    steering = steer_children(
        service.build_scope(), rollout_plans.parse(PLAN), progress, service.outcome.children
    )
    targets = knative_traffic.get_override(steering.scope.service, "predictor")
    return {item.get("revisionName", "latest"): item["percent"] for item in targets}


@pytest.fixture
def service():
    service = ManagedService("Knative", predictor="v1")
    service.commit(predictor="v2")
    return service


@pytest.mark.parametrize(
    ("shortcut", "ready", "has_stable", "targets"),
    [
        ("", "v1", True, {"latest": 0, "v1": 100}),
        ("Accepted", "retired", True, {"v1": 100}),
        ("", "v1", False, {}),
    ],
)
def test_a_starting_revision_is_withheld_if_a_stable_one_can_serve(
    service, shortcut, ready, has_stable, targets
):
    service.set_health("v2", "Unknown", {})
    service.put(API, *KNATIVE_SERVICE, status={"latestReadyRevisionName": ready})
    if not has_stable:
        del service.objects["Revision", "v1"]
    assert steer(service, replace(ACCEPTED, shortcut=shortcut)) == targets


@pytest.mark.parametrize(("served", "targets"), [(None, {}), (0, {"latest": 50, "v1": 50})])
def test_a_preview_keeps_the_stored_split_of_a_canary_without_a_share(service, served, targets):
    service.is_live = False
    assert steer(service, replace(service.progress, served=served)) == targets


@pytest.mark.parametrize(
    ("shortcut", "previous", "stable"),
    [("", "v1", "v1"), ("", None, "v2"), ("Accepted", "v1", "v2")],
)
def test_only_an_unaccepted_revision_stops_being_the_stable_one(
    service, shortcut, previous, stable
):
    service.patch(
        status={"components": {"predictor": {STABLE_FIELD: "v2", PREVIOUS_FIELD: previous}}}
    )
    service.put(API, *KNATIVE_SERVICE, status={"traffic": None})
    service.set_health("v2", "True", CRASHED)
    assert steer(service, replace(ACCEPTED, shortcut=shortcut)) == {stable: 100}


@pytest.mark.parametrize(
    ("stable", "expected"), [("v1", ("v2", "v1")), ("v2", ("v2", None)), (None, (None, None))]
)
def test_a_promotion_is_recorded_once(stable, expected):
    service = ManagedService("Knative", predictor="v1")
    service.patch(status={"components": {"predictor": {STABLE_FIELD: stable}}})
    service.put(API, *KNATIVE_SERVICE, spec={"traffic": build_targets("v2", 100)})
    scope = service.build_scope()
    steering.record_promotion(scope, replace(service.progress, started="v2"))
    status = scope.get_component_status("predictor")
    assert (status.get(STABLE_FIELD), status.get(PREVIOUS_FIELD)) == expected
