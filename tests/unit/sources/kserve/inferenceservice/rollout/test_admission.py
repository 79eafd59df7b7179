"""The edits that the webhook refuses for a service whose Route is pinned."""

import copy

import pytest

from ingressctl.api.kserve.inferenceservices import STOP_ANNOTATION
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.sources.kserve.inferenceservice.rollout.beside_kserve import admission
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.rollout.knative_objects import (
    PLAN,
    SETTINGS,
    Service,
)

REFUSED = ["IC7215"]
PLANNED = {PLAN_ANNOTATION: PLAN}
STOPPED = {**PLANNED, STOP_ANNOTATION: "true"}


def review(service, annotations, image):
    obj = copy.deepcopy(service.obj)
    obj["metadata"]["annotations"] = annotations
    obj["spec"]["predictor"]["containers"][0]["image"] = image
    reader = builders.reads([builders.config("Knative")], SETTINGS)
    return [finding.code for finding in admission.review(obj, service.obj, reader)]


@pytest.mark.parametrize("annotations", [STOPPED, {}], ids=["stop", "no plan"])
@pytest.mark.parametrize(
    ("stored", "applied", "codes"),
    [("v1", "v1", []), ("v1", "v2", REFUSED), ("v2", "v2", REFUSED), ("v2", "v1", REFUSED)],
)
def test_a_pin_may_end_only_while_the_accepted_model_serves(annotations, stored, applied, codes):
    service = Service(predictor="v1")
    service.commit(predictor=stored)
    service.settle()
    assert review(service, annotations, applied) == codes
    assert review(service, PLANNED, applied) == []


@pytest.mark.parametrize(
    ("skip", "codes"), [("", REFUSED), ("skip: INC-1", REFUSED), ("skip: INC-2", [])]
)
def test_only_an_unused_skip_admits_a_new_model_with_a_stop(skip, codes):
    service = Service(predictor="v1")
    service.edit("skip: INC-1")
    service.settle()
    service.obj["metadata"]["annotations"] = dict(PLANNED)
    service.settle()
    assert review(service, {**STOPPED, PLAN_ANNOTATION: PLAN + skip}, "v2") == codes
