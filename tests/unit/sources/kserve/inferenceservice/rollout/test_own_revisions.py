"""The traffic that a rollout withholds where ingressctl writes the Knative Services."""

import pytest

from ingressctl.api.kserve import rollout_plans
from ingressctl.api.kserve.rollout_holds import STABLE_FIELD
from ingressctl.api.kserve.rollouts import Progress
from ingressctl.api.kserve.route_pins import build_targets
from ingressctl.api.refs import ref_of
from ingressctl.core.results.outcome import Child
from ingressctl.sources.kserve.inferenceservice.rollout import own_revisions, scopes
from ingressctl.sources.kserve.inferenceservice.workloads import knative_traffic
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.rollout.knative_objects import API, PLAN, Service

STABLE = {"predictor": "v1", "transformer": "t1"}
LATEST = {"latestRevision": True, "percent": 100}
ACCEPTED = Progress("predictor", "Progressing", 1, 1, 100, shortcut="Accepted")
UNPAUSED = "steps: [{weight: 50, pause: 1m}, {weight: 100}]\n"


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
    steering = own_revisions.steer(scope, rollout_plans.parse(PLAN), ACCEPTED, children)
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
    steering = own_revisions.steer(scope, rollout_plans.parse(plan), progress, children)
    targets = [target for name, share in shares.items() for target in build_targets(name, share)]
    traffic = {"predictor": targets} if targets else {}
    assert steering.scope.service.raw == knative_traffic.override(scope.service.raw, traffic)
