"""Rollouts of a service whose load takes several pods, which start slowly."""

import math
from random import Random

import pytest

from tests import tiers
from tests.simulator import failures
from tests.simulator.busy_services import (
    BY_LOAD,
    BY_MINIMUM,
    SIZED_SETUPS,
    add_load,
    finish,
    in_a_sample_of_setups,
    in_each_setup,
    pause_at,
)
from tests.simulator.failures import KNATIVE_SETUPS, abort
from tests.simulator.twins import runs
from tests.simulator.twins.histories import Event, History


@in_each_setup
def test_each_step_waits_for_its_pods(team):
    load = add_load(team, 6)
    team.propose()
    team.run_until(lambda: team.progress.weight == 50 and team.progress.wait == "Pods", "no wait")
    assert "(1 of 3 are ready)" in team.progress.summary
    assert team.progress.serving_since is None
    finish(team, load, "v2")
    assert team.progress.is_complete


@in_a_sample_of_setups
def test_a_rollback_finds_the_stable_version_at_its_size(team):
    load = add_load(team)
    pause_at(team, 80)
    team.cluster.run(200)
    assert "4 of 4 needed pods are ready" in team.progress.summary
    abort(team)
    finish(team, load, "v1")
    assert team.progress.size is None
    assert load.count_ready("v2") <= 1


@pytest.mark.slow
@in_each_setup
def test_the_need_follows_a_rising_load(team):
    load = add_load(team, 3, steps=[{"weight": 10, "pause": "4m"}, {"weight": 100}])
    team.start_good()
    load.is_checked, load.pods = False, 10
    team.run_until(lambda: team.progress.weight == 100, "there is no second step")
    assert team.progress.size.needed in (9, 10, 11)  # an autoscaler reports only whole pods
    team.run_until(lambda: team.shares["v2"] == 100, "there is no promotion")
    assert load.count_ready("v2") >= 9


@pytest.mark.slow
@in_each_setup
def test_a_canary_that_loses_a_pod_keeps_the_share_of_the_others(team):
    load = add_load(team)
    pause_at(team, 75)
    load.excuse()
    team.cluster.pods.evict("v2", 1)
    team.cluster.run(12)
    assert (team.shares["v2"], team.progress.wait) == (50, "Pods")
    team.expect_shares({"v1": 25, "v2": 75})
    assert team.progress.failures == 0


@pytest.mark.slow
@in_each_setup
def test_a_revert_and_the_next_model_get_their_pods_too(team):
    load = add_load(team, steps=[{"weight": 100}])
    team.ship_good()
    team.ship_good()
    if team.mode == "Standard":  # removing a canary moves its traffic at once, as an abort does
        team.predictor, team.canary = "v3", ""
        team.commit()
    else:
        team.run_until(lambda: load.count_ready("v2") < 3, "the previous revision keeps its size")
        assert load.count_ready("v2") > 0  # too few to take the traffic at once
        team.revert()
    finish(team, load, team.predictor)


@pytest.mark.slow
@pytest.mark.parametrize("setup", KNATIVE_SETUPS)
def test_a_revert_returns_at_once_to_three_quarters_of_the_pods(team):
    load = add_load(team, steps=[{"weight": 100}])
    team.ship_good()
    team.ship_good()
    assert load.count_ready("v2") == 3
    load.is_checked, team.predictor = False, "v2"
    team.allowed.add("v2")
    team.commit()
    assert team.shares == {"v2": 100}
    finish(team, load, "v2")


@pytest.mark.parametrize("setup", ["alone-Standard"])
@pytest.mark.parametrize("weights", [[100], [50, 100]])
def test_the_next_model_starts_only_once_the_predictor_has_the_promoted_one(team, weights):
    load = add_load(team, steps=[{"weight": weight} for weight in weights])
    team.ship_good()
    team.propose()
    team.run_until(lambda: team.cluster.pods.list_all("v3"), "the next model does not start")
    assert load.count_ready("v1") == 0
    finish(team, load, "v3")


@pytest.mark.slow
@pytest.mark.parametrize("setup", KNATIVE_SETUPS)
def test_removing_the_plan_removes_what_it_has_raised(team):
    load = add_load(team, steps=[{"weight": 100}])
    team.ship_good()
    assert load.list_leftovers()
    load.is_checked, team.plan = False, {}
    team.commit()
    team.cluster.run(65)
    assert load.list_leftovers() == []


@pytest.mark.slow
@pytest.mark.parametrize("setup", ["alone-Knative", "alone-Standard"])
@pytest.mark.parametrize("spare", [None, 1])
def test_an_abort_that_removes_the_plan_leaves_the_stable_version_its_pods(team, spare):
    load = add_load(team, fields=BY_MINIMUM if spare else BY_LOAD)
    if spare:
        load.limit_room("quota", spare)
    pause_at(team, 75)
    team.cluster.run(100)
    load.is_aborted = bool(spare)
    team.remove_plan()
    team.cluster.run(8)
    assert team.shares == {"v1": 100}
    if spare:  # the aborted model was in the way, and stays stopped while the spec has it
        team.cluster.run(400)
        assert (team.cluster.pods.list_all("v2"), team.progress.size) == ([], None)
        team.predictor, team.canary, team.plan = "v1", "", {}
        team.cluster.pods.limit()
        team.cluster.apply(team.build())
    finish(team, load, "v1")
    assert team.progress is None


@pytest.mark.slow
@pytest.mark.parametrize("setup", ["beside-Standard"])
def test_the_weight_waits_for_a_canary_that_kserve_sizes(team):
    load = add_load(team, fields=BY_MINIMUM)
    team.propose()
    team.cluster.run(400)
    assert (team.shares, team.progress.wait) == ({"v1": 75, "v2": 25}, "Pods")
    manifest = team.build()
    manifest["spec"]["predictor"]["minReplicas"] = 8
    manifest["spec"]["canary"][0]["predictor"]["minReplicas"] = 4
    team.cluster.apply(manifest)
    team.reach("Succeeded")
    assert (load.count_ready("v1"), load.count_ready("v2")) == (4, 4)


def _evict_a_canary_pod(team, load):
    load.excuse()
    team.cluster.pods.evict("v2", 1)


def _abort(team, load):
    if not team.progress.is_accepted and team.progress.share < 100:
        load.is_aborted = load.may_shrink_at < math.inf
        abort(team)


def _restart(team, _):
    failures.restart_controller(team, None)


@pytest.mark.parametrize("seed", tiers.sample(range(12), 0))
def test_a_history_with_several_pods(seed):
    random, setup = Random(seed), SIZED_SETUPS[seed % 3]
    with failures.start(setup, seed=seed // 3 * 3) as team:
        pods = random.randint(3, 7)
        load = add_load(team, pods, random.choice([BY_LOAD, {"minReplicas": pods}]))
        if kind := random.choice(["", "quota", "nodes"]):
            load.limit_room(kind, spare := random.randint(1, 2))
            if kind == "nodes":
                load.set_max_surge(spare)
        team.start_good()
        for fault in random.sample([_evict_a_canary_pod, _abort, _restart], 2):
            team.cluster.run(random.uniform(20, 90))
            if not team.progress.is_accepted:
                fault(team, load)
        finish(team, load, "v1" if team.progress.phase == "RolledBack" else "v2")


@pytest.mark.slow
@pytest.mark.parametrize("setup", ["beside-Standard"])
def test_the_status_says_that_kserve_sizes_a_canary(team):
    team.fields = {"maxReplicas": 4}
    team.ship_good()
    assert "KServe keeps the canary at 1 pod(s) until its promotion" in team.progress.summary


@pytest.mark.slow
@pytest.mark.parametrize("setup", KNATIVE_SETUPS)
def test_a_first_pod_outlives_the_progress_deadline_and_the_wait_names_it(team):
    team.fields = {"minReplicas": 0}
    team.commit()
    team.cluster.settle()
    version = team.propose(seconds=1200)
    team.cluster.run(900)
    assert "serving.knative.dev/progress-deadline" in team.progress.summary
    assert team.cluster.pods.list_all(version)
    team.cluster.run(1000)
    team.expect_shares({version: 100})


@pytest.mark.slow
@pytest.mark.parametrize("setup", KNATIVE_SETUPS)
def test_a_revision_that_was_parked_for_room_starts_no_pod_when_it_is_released(setup):
    plan = {"steps": [{"weight": 100}]}
    events = [Event(0, "room", {"quota": 5}), Event(10, "model", "good")]
    history = History(
        setup, 4, {"minReplicas": 1, "maxReplicas": 12}, plan, events, stop_seconds=30
    )
    with runs.start(history, has_plan=True) as run:
        run.play(events)
        run.finish()
        run.cluster.run(60)
        for _ in range(60):
            run.cluster.run(5)
            assert run.cluster.pods.list_all("v1") == []
