"""A plan is never worse than no plan. `invariants` says what that means."""

import os

import pytest

from tests import tiers
from tests.simulator.invariants import ViolationError
from tests.simulator.twins import histories, invariants
from tests.simulator.twins.histories import Event, History

SOAK_HISTORIES = int(os.environ.get("INGRESSCTL_TWIN_HISTORIES", "2000"))
FIRST_SEED = int(os.environ.get("INGRESSCTL_TWIN_SEED", "0"))
FOUND_FAULTS = (275, 280, 329, 410, 904, 1087, 1101, 1145, 1166, 1270, 1300, 1387, 1580, 1618, 1886)
FOUND_IN_EMERGENCIES = (316, 319, 462, 547, 871, 1375, 1416, 175, 1683, 1721)
KNOWN_FAULTS = {
    1805: "beside KServe, a quota that shrinks after an eviction stays full",
}


@pytest.mark.parametrize("seed", tiers.sample(range(100), 11))
def test_a_sample_of_histories(seed):
    invariants.run(histories.draw(seed))


@pytest.mark.parametrize("seed", tiers.sample(FOUND_FAULTS))
def test_the_histories_that_have_found_a_fault(seed):
    invariants.run(histories.draw_ordinary(seed))


@pytest.mark.parametrize("seed", tiers.sample(FOUND_IN_EMERGENCIES))
def test_the_emergencies_that_have_found_a_fault(seed):
    invariants.run(histories.draw(seed))


@pytest.mark.parametrize("seed", tiers.sample(range(40), 4))
def test_an_eviction_or_a_rise_in_each_stage(seed):
    invariants.run(histories.draw_staged(seed))


@pytest.mark.soak
@pytest.mark.parametrize("seed", range(FIRST_SEED, FIRST_SEED + SOAK_HISTORIES // 4))
def test_many_evictions_and_rises(seed):
    invariants.run(histories.draw_staged(seed))


@pytest.mark.soak
@pytest.mark.parametrize("seed", range(FIRST_SEED, FIRST_SEED + SOAK_HISTORIES))
def test_many_histories(seed, request):
    if reason := KNOWN_FAULTS.get(seed):
        request.applymarker(pytest.mark.xfail(reason=reason, raises=ViolationError, strict=True))
    invariants.run(histories.draw(seed))


@pytest.mark.parametrize("setup", tiers.sample(["beside-Knative", "alone-Knative"]))
def test_the_owner_scales_up_during_a_step(setup):
    plan = {"steps": [{"weight": 10, "pause": "20m"}, {"weight": 100}]}
    six = {"minReplicas": 6, "maxReplicas": 6}
    events = [Event(10, "model", "good"), Event(100, "bounds", six), Event(160, "load", 4)]
    invariants.run(History(setup, 2, {"minReplicas": 2, "maxReplicas": 2}, plan, events))


@pytest.mark.parametrize("setup", tiers.sample(["beside-Knative", "alone-Knative"]))
@pytest.mark.parametrize(("surge", "quota"), tiers.sample([({}, 6), ({"maxSurge": 0}, 5)]))
def test_a_new_model_overtakes_an_accepted_edit_in_its_exchange(setup, surge, quota):
    plan, five = {"steps": [{"weight": 100, "pause": "3m"}], **surge}, {"minReplicas": 5}
    edit = Event(10, "bounds", five | {"maxReplicas": 6})
    events = [Event(0, "room", {"quota": quota}), edit, Event(170, "model", "good")]
    bounds = five | {"maxReplicas": 5}
    invariants.run(History(setup, 5, bounds, plan, events, load_seconds=40, stop_seconds=30))


def test_a_promotion_that_brings_the_next_canary_waits_for_a_stopped_predictor():
    plan, bounds = {"steps": [{"weight": 100}], "maxSurge": 0}, {"minReplicas": 4, "maxReplicas": 4}
    events = [Event(10, "model", "good"), Event(1300, "model", "good")]
    invariants.run(History("alone-Standard", 4, bounds, plan, events, load_seconds=200))


def test_the_load_rises_while_a_canary_has_all_traffic():
    plan, bounds = {"steps": [{"weight": 100}]}, {"minReplicas": 1, "maxReplicas": 12}
    events = [Event(10, "model", "good"), Event(300, "load", 7)]
    invariants.run(History("alone-Standard", 2, bounds, plan, events))
