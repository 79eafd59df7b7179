"""The component whose revisions a plan controls, and the name of its Knative Service."""

import pytest

from ingressctl.api.formats import selectors
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.records import replace
from ingressctl.sources.kserve.rollouts import scopes
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.rollouts.knative_objects import PLAN
from tests.unit.sources.kserve.rollouts.standard_objects import (
    STABLE,
    build_scope,
    build_service,
)


@pytest.mark.parametrize(
    ("mode", "plan", "selector", "component"),
    [
        ("Knative", PLAN, "", "predictor"),
        ("Knative", PLAN + "canary: transformer", "", "transformer"),
        ("Knative", PLAN + "canary: explainer", "", ""),
        ("Knative", "steps: []", "", ""),
        ("Knative", PLAN, "team=other", ""),
        ("Standard", PLAN, "", ""),
    ],
)
def test_a_valid_plan_controls_a_component_of_a_selected_service(mode, plan, selector, component):
    obj = builders.service(
        {"predictor": {}, "transformer": {}}, annotations={PLAN_ANNOTATION: plan}
    )
    scope = replace(build_scope(obj, selector=selectors.parse(selector)), mode=mode)
    assert scopes.find_component(scope) == component


@pytest.mark.parametrize(
    ("existing", "suffix"), [([], ""), (["-default"], "-default"), (["", "-default"], "")]
)
def test_the_old_name_applies_if_only_it_exists(existing, suffix):
    scope = build_scope(
        build_service(), *(builders.owned("KService", STABLE + text) for text in existing)
    )
    assert scope.service.object_name("predictor") == STABLE + suffix
