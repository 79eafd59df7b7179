"""Which of a Standard-mode service's canaries a plan controls."""

import pytest

from ingressctl.api.kserve import rollout_plans
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.sources.kserve.inferenceservice.rollout import target
from tests.unit.sources.kserve.inferenceservice import builders


def select(percents, plan):
    canaries = [
        {"trafficPercent": percent, "predictor": {"name": name}}
        for name, percent in percents.items()
    ]
    obj = builders.service({"predictor": {"name": "promoted"}, "canary": canaries})
    parsed = rollout_plans.parse("steps: [{weight: 10}, {weight: 80}]\n" + plan)
    return target.select_canary(InferenceService(obj), "Standard", parsed)


@pytest.mark.parametrize(
    ("percents", "plan", "name"),
    [
        ({}, "canary: a", ""),
        ({"a": 50}, "", "a"),
        ({"a": 50}, "canary: promoted", ""),
        ({"a": 20, "b": 50}, "canary: b", "b"),
    ],
)
def test_a_plan_controls_the_named_canary_or_the_only_one(percents, plan, name):
    assert select(percents, plan) == name


@pytest.mark.parametrize(
    ("plan", "problem"),
    [("", "several canaries"), ("canary: c", "unknown canary"), ("canary: b", "more than 100")],
)
def test_a_plan_must_fit_the_canaries(plan, problem):
    with pytest.raises(rollout_plans.PlanError, match=problem):
        select({"a": 21, "b": 0}, plan)
