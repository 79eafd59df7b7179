"""A mistake in a visibility label is denied, unless the stored object already has it."""

import copy

import pytest

from ingressctl.api.kserve.inferenceservices import KNATIVE_VISIBILITY as KNATIVE
from ingressctl.api.kserve.inferenceservices import KSERVE_VISIBILITY as KSERVE
from ingressctl.api.kserve.inferenceservices import RETIRED_VISIBILITY as RETIRED
from ingressctl.cluster.webhook import resources
from ingressctl.core.compat.differences import Compat
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.reconcile import registry
from ingressctl.reconcile.admission import decisions
from tests.apiserver import builders
from tests.unit.plan.checks import objects
from tests.unit.plan.checks.findings import found
from tests.unit.plan.simulate.simulation import MODEL, Simulation, canaries, service
from tests.webhook.knative_objects import service as knative_service

LOCAL = "cluster-local"
WRITE = frozenset({"routes", "workloads", "serving"})
OBJECTS = {
    "standard": service(canary=canaries(10)),
    "knative": service("Knative"),
    "graph": objects.graph(annotations=objects.STANDARD),
    "ksvc": knative_service(),
    "route": objects.obj(
        "serving.knative.dev/v1",
        "Route",
        "hello",
        spec={"traffic": [{"configurationName": "hello", "percent": 100}]},
    ),
}
MISTAKES = (
    *(
        (name, *mistake)
        for name in OBJECTS
        for mistake in (
            ("metadata.labels", KNATIVE, "ClusterLocal"),
            ("metadata.labels", RETIRED, LOCAL),
            ("metadata.labels", "networking.knative.dev/visiblity", LOCAL),
            ("metadata.annotations", KSERVE, LOCAL),
        )
    ),
    ("ksvc", "metadata.labels", KSERVE, LOCAL),
    ("route", "metadata.labels", KSERVE, LOCAL),
    ("ksvc", "spec.template.metadata.labels", KNATIVE, LOCAL),
    ("ksvc", "spec.template.metadata.annotations", KSERVE, LOCAL),
    ("standard", "spec.predictor.labels", KSERVE, LOCAL),
    ("standard", "spec.predictor.labels", KNATIVE, LOCAL),
    ("standard", "spec.canary.0.predictor.labels", KSERVE, LOCAL),
    ("knative", "spec.predictor.labels", KSERVE, LOCAL),
    ("knative", "spec.predictor.annotations", KNATIVE, LOCAL),
)


def add(obj, path, key, value):
    parent = obj = copy.deepcopy(obj)
    for step in path.split("."):
        parent = parent[int(step)] if step.isdigit() else parent.setdefault(step, {})
    parent[key] = value
    return obj


def review(obj, old=None, **settings):
    world = Snapshot.of([builders.config()])
    reads = Reader(world, Settings(write=WRITE, **settings), providers=registry.load_providers())
    return decisions.review_object(obj, old, reads)


def list_codes(findings):
    return [finding.code for finding in findings if finding.code.startswith("IC111")]


@pytest.mark.parametrize(("name", "path", "key", "value"), MISTAKES)
def test_a_mistake_is_denied_only_when_it_is_introduced(name, path, key, value):
    valid = OBJECTS[name]
    mistaken = add(valid, path, key, value)
    private = add(mistaken, "metadata.labels", KNATIVE, LOCAL)
    assert not review(valid).errors + review(private).errors

    (error,) = review(mistaken).errors
    assert key in error.path
    assert error in found([builders.config(), mistaken], "better")
    assert review(mistaken, valid).errors == review(mistaken, private).errors == (error,)

    update = review(add(mistaken, "metadata.labels", "team", "a"), mistaken)
    assert (update.errors, update.existing) == ((), (error,))
    assert review(mistaken, beside_kserve=True).errors == (error,)
    lenient = review(mistaken, compat=Compat.parse("kserve,+graph-create-route"))
    assert (lenient.errors, list_codes(lenient.warnings)) == ((), [error.code])


@pytest.mark.parametrize("value", ["public", "external"])
def test_asking_for_public_visibility_only_warns(value):
    decision = review(add(OBJECTS["standard"], "metadata.labels", KSERVE, value))
    assert (decision.errors, list_codes(decision.warnings)) == ((), ["IC1113"])


def test_the_controller_can_write_the_children_of_a_stored_mistake():
    stored = add(OBJECTS["knative"], "metadata.labels", KSERVE, "ClusterLocal")
    simulation = Simulation(stored)
    (child,) = simulation.snapshot.list(("serving.knative.dev", "Service"))
    assert child["metadata"]["labels"][KSERVE] == "ClusterLocal"
    assert not list_codes(review(child).errors)


def test_knatives_label_on_a_component_works_in_knative_mode():
    obj = service("Knative", predictor={**MODEL, "labels": {KNATIVE: LOCAL}})
    decision = review(obj)
    assert not decision.errors + decision.warnings
    simulation = Simulation(obj)
    assert simulation.status["url"].endswith(".svc.cluster.local")
    assert not simulation.mentions("example.com")


def test_denial_names_the_key_once_and_does_not_call_the_object_public():
    key = "networking.kserve.io/visiblity"
    (error,) = review(add(OBJECTS["standard"], "metadata.labels", key, LOCAL)).errors
    assert resources._format_finding(error).startswith(
        f"[IC1110] {key} is 'cluster-local', which is not a valid way to make the object"
    )


def test_kserve_label_in_knative_mode_is_honored_with_a_warning():
    (warning,) = review(add(OBJECTS["knative"], "metadata.labels", KSERVE, LOCAL)).warnings
    assert "ingressctl honors it" in resources._format_finding(warning)


def review_beside_kserves_routes(obj, old=None, **settings):
    settings = Settings(write=frozenset({"rollouts"}), beside_kserve=True, **settings)
    reader = Reader(Snapshot.of([builders.config()]), settings, providers={})
    return decisions.review_visibility(obj, old, reader)


@pytest.mark.parametrize(
    ("name", "right", "path", "key", "value"),
    [
        ("standard", KSERVE, "metadata.labels", "networking.kserve.io/visiblity", LOCAL),
        ("standard", KSERVE, "metadata.labels", KSERVE, "ClusterLocal"),
        ("standard", KSERVE, "metadata.labels", KNATIVE, LOCAL),
        ("standard", KSERVE, "metadata.annotations", KSERVE, LOCAL),
        ("knative", KNATIVE, "metadata.labels", KSERVE, LOCAL),
    ],
)
def test_the_rollouts_release_denies_a_new_label_that_kserve_ignores(name, right, path, key, value):
    review, valid = review_beside_kserves_routes, OBJECTS[name]
    mistaken = add(valid, path, key, value)
    (error,) = review(mistaken).errors
    assert review(mistaken, valid).errors == (error,)

    edited = add(mistaken, "spec.predictor", "minReplicas", 2)
    for obj, old in ((edited, mistaken), (mistaken, edited)):
        assert (review(obj, old).errors, review(obj, old).existing) == ((), (error,))
    for repaired in (valid, add(mistaken, "metadata.labels", right, LOCAL)):
        assert review(repaired, mistaken) == decisions.Decision()
    assert review(mistaken, compat=Compat.parse("kserve")).warnings == (error,)
