"""Which of a Standard-mode service's canaries a plan controls."""

import pytest

from ingressctl.api.kserve import rollout_plans
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.records import replace
from ingressctl.sources.kserve.rollouts import target
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.rollouts.standard_objects import (
    SERVING,
    STEPS,
    build_service,
)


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


@pytest.mark.parametrize(
    ("progress", "percents", "full"),
    [(None, [10, 0], ""), (replace(SERVING, weight=100), [100, 0], "next")],
)
def test_the_stored_weight_overrides_only_its_own_canary(progress, percents, full):
    obj = build_service(progress)
    obj["spec"]["canary"].append({"trafficPercent": 0, "predictor": {"name": "other"}})
    service = target.with_stored_weight(InferenceService(obj), "Standard")
    assert [canary.trafficPercent for canary in service.canaries] == percents
    assert target.find_full_canary(service.raw) == full
    assert target.get_spec(service, "Standard", "other") == {"name": "other"}


@pytest.mark.parametrize(
    ("canary", "followers"), [("predictor", {"transformer", "explainer"}), ("transformer", set())]
)
def test_only_the_predictor_has_followers(canary, followers):
    obj = builders.service({"predictor": {}, "transformer": {}, "explainer": {}})
    assert set(target.list_followers(InferenceService(obj), canary)) == followers


@pytest.mark.parametrize(
    ("spec", "plan", "is_same"),
    [
        ({"minReplicas": 2, "volumes": []}, "interval: 5s", True),
        ({}, "attempt: 2", False),
        ({"volumes": [{"name": "a"}]}, "", False),
        ({"model": {"storageUri": "a"}}, "", False),
        ({"art": {"storageUri": "a"}}, "", False),
        ({"storageUris": [{"uri": "a"}]}, "", False),
        ({"containers": [{"image": "a"}]}, "", False),
        ({"initContainers": [{"image": "a"}]}, "", False),
    ],
)
def test_the_hash_of_0_6_0_covers_the_model_and_the_attempt(spec, plan, is_same):
    def compute(spec, plan):
        service = InferenceService(builders.service({"predictor": spec}))
        return target.compute_revision(
            service, "Knative", "predictor", rollout_plans.parse(STEPS + plan)
        )

    assert (compute(spec, plan) == compute({}, "")) == is_same


def test_the_remedy_has_the_highest_weight_that_fits():
    with pytest.raises(rollout_plans.PlanError, match=r"steps\[1\]") as caught:
        select({"a": 21, "b": 0}, "canary: b")
    assert "at most 79" in caught.value.remedy


def test_a_weight_does_not_bring_back_a_removed_component():
    service = InferenceService(builders.service({"predictor": {}}))
    assert target.with_weight(service, "Knative", "transformer", 10).raw == service.raw
