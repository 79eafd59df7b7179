"""Which of the owner's bounds reach the stable revision while a plan holds later ones back."""

import pytest

from ingressctl.api.knative import keys
from ingressctl.api.knative.revision_overrides import MAX_SCALE, MIN_SCALE
from ingressctl.sources.kserve.rollouts.knative import revision_bounds
from ingressctl.sources.kserve.rollouts.knative.revision_bounds import Bounds
from tests.unit.sources.kserve.rollouts.knative_objects import API, Service


def read_after(*edits):
    """Give each edit of a model and its bounds a revision, and read the bounds of the first."""
    service = Service(predictor="v1")
    for number, (model, bounds) in enumerate(edits, 1):
        labels = {keys.SERVICE: "iris-predictor", keys.CONFIGURATION_GENERATION: str(number)}
        annotations = {MIN_SCALE: str(bounds.minimum), MAX_SCALE: str(bounds.maximum)}
        meta = {"labels": {**labels, "component": "predictor"}, "annotations": annotations}
        service.put(
            API, "Revision", f"r{number}", meta=meta, spec={"containers": [{"image": model}]}
        )
        fields = {"minReplicas": bounds.minimum, "maxReplicas": bounds.maximum or None}
        service.patch(spec={"predictor": fields})
    return revision_bounds.read_current(service.build_scope(), service.objects["Revision", "r1"])


SMALL, LARGE, UNLIMITED = Bounds(2, 2), Bounds(6, 8), Bounds(2, 0)


@pytest.mark.parametrize("higher", [LARGE, UNLIMITED])
def test_a_higher_bound_applies_even_if_it_came_with_the_new_model(higher):
    assert read_after(("v1", SMALL), ("v2", higher)) == higher


def test_a_lower_bound_that_came_with_the_new_model_is_for_that_model():
    assert read_after(("v1", LARGE), ("v2", SMALL)) == LARGE


def test_a_lower_bound_with_its_own_edit_applies_and_outlasts_the_next_model():
    edits = ("v1", LARGE), ("v2", LARGE), ("v2", SMALL)
    assert read_after(*edits) == read_after(*edits, ("v3", SMALL)) == SMALL
