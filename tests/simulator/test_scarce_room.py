"""Rollouts of a busy service where room is short. `Load` checks the invariants throughout."""

from random import Random

import pytest

from ingressctl.api.knative import revision_overrides
from ingressctl.api.kserve import rollouts
from ingressctl.api.refs import annotations_of
from ingressctl.sources.kserve.checks import canary_sizes
from tests import tiers
from tests.simulator import failures, model_series, pod_objects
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
from tests.simulator.load import EXPIRY_SECONDS

for_each_size = pytest.mark.parametrize("fields", tiers.sample([BY_MINIMUM, BY_LOAD]))
in_knative_mode = pytest.mark.parametrize("setup", tiers.sample(KNATIVE_SETUPS))


def count_exchanges(team):
    return sum(event.reason == "RolloutExchangeStarted" for event in team.cluster.events)


def list_long_waits(team):
    return [item.code for item in canary_sizes.check_wait(team.stored, team.cluster.api.now())]


def exchange_until(team, weight, fields=BY_MINIMUM, **plan):
    """Pause a service of four pods under a quota of five."""
    load = add_load(team, fields=fields)
    team.plan |= plan
    load.limit_room("quota", 1)
    pause_at(team, weight)
    team.cluster.run(100)
    assert load.count_ready("v1") <= 2
    return load


def crash_one_pod(team, load):
    load.excuse()
    team.cluster.pods.crash("v2", 1)


@in_each_setup
@for_each_size
@pytest.mark.parametrize("spare", tiers.sample([1, 2]))
def test_a_quota_starts_an_exchange_that_completes_under_load(team, fields, spare):
    load = add_load(team, fields=fields)
    load.keeps_a_pod = True
    load.limit_room("quota", spare)
    team.propose()
    finish(team, load, "v2")
    assert count_exchanges(team) == 1


@in_a_sample_of_setups
def test_a_node_autoscaler_sees_the_pending_pods_and_the_stable_version_keeps_its_size(team):
    load = add_load(team, 6, {"minReplicas": 6})
    load.limit_room("nodes", 1)
    load.add_node_autoscaler(seconds=200)
    team.propose()
    team.cluster.run(400)
    finish(team, load, "v2")
    assert count_exchanges(team) == 0


@pytest.mark.slow
@in_each_setup
@pytest.mark.parametrize(
    ("steps", "fields", "spare"),
    [([10, 50, 100], BY_MINIMUM, 1), ([75, 100], BY_MINIMUM, 1), ([10, 50, 100], BY_LOAD, 2)],
)
def test_a_full_pool_starts_an_exchange_after_a_quarter_of_an_hour(team, steps, fields, spare):
    load = add_load(team, fields=fields, steps=[{"weight": weight} for weight in steps])
    load.limit_room("nodes", spare)
    team.propose()
    team.cluster.run(EXPIRY_SECONDS - 60)
    assert team.cluster.pods.list_unschedulable()
    assert pod_objects.NO_NODE.rstrip(".") in team.progress.summary
    assert "gives up pods from" in team.progress.summary
    finish(team, load, "v2")
    assert count_exchanges(team) == 1


@in_a_sample_of_setups
@pytest.mark.parametrize("surge", tiers.sample([1, 2]))
def test_max_surge_exchanges_at_once_and_orders_no_node(team, surge):
    load = add_load(team, 6)
    load.limit_room("nodes", surge)
    load.set_max_surge(surge)
    ordered = load.add_node_autoscaler(seconds=60)
    team.propose()
    finish(team, load, "v2")
    assert (ordered, count_exchanges(team)) == (set(), 1)


@in_a_sample_of_setups
def test_an_exchange_does_not_wait_for_the_part_of_max_surge_that_does_not_fit(team):
    load = add_load(team, 6)
    load.limit_room("nodes", 1)
    load.set_max_surge(2)
    team.propose()
    team.cluster.run(EXPIRY_SECONDS - 300)
    assert team.shares == {"v2": 100}
    finish(team, load, "v2")


@in_a_sample_of_setups
@pytest.mark.parametrize("cause", tiers.sample(["neighbor", "other nodes"]))
@pytest.mark.parametrize("kind", tiers.sample(["nodes", "quota"]))
def test_a_canary_that_never_gets_the_freed_room_costs_one_pod(team, cause, kind):
    load = add_load(team, 6, {"minReplicas": 6})
    load.limit_room(kind, 1)
    load.set_max_surge(1)
    team.start_good()
    team.cluster.pods.has_neighbor = cause == "neighbor"
    team.cluster.pods.without_nodes = set() if cause == "neighbor" else {"v2"}
    team.cluster.run(EXPIRY_SECONDS + 200)
    assert (load.count_ready("v1"), load.count_ready("v2")) == (5, 1)
    assert (team.progress.stage, list_long_waits(team)) == ("Serving", ["IC7223"])
    team.cluster.pods.has_neighbor, team.cluster.pods.without_nodes = False, set()
    team.cluster.pods.limit(**{kind: 7})
    finish(team, load, "v2")


@pytest.mark.slow
@in_each_setup
@pytest.mark.parametrize(
    ("cause", "text"),
    [("refused", "policy.example.com"), ("gated", "scheduling gates"), ("100%", "quota: team")],
)
def test_nothing_else_shrinks_the_stable_version(team, cause, text):
    load, pods = add_load(team, fields=BY_MINIMUM), team.cluster.pods
    if cause == "100%":
        team.plan["maxSurge"] = cause
        pods.limit(quota=5)
    team.start_good()
    if cause != "100%":
        getattr(pods, cause).add("v2")
    team.cluster.run(EXPIRY_SECONDS + 300)
    assert (team.shares, count_exchanges(team)) == ({"v1": 75, "v2": 25}, 0)
    assert text in team.progress.summary
    assert list_long_waits(team) == ["IC7223"]
    pods.refused, pods.gated = set(), set()
    pods.limit()
    finish(team, load, "v2")


@in_each_setup
@for_each_size
@pytest.mark.parametrize("weight", tiers.sample([100, 75]))
def test_a_rollback_moves_what_the_stable_version_can_carry(team, fields, weight):
    load = exchange_until(team, weight, fields, failureLimit=1)
    crash_one_pod(team, load)
    team.cluster.run(12)
    assert team.progress.stage == "RollingBack"
    assert "waiting for the stable version's pods" in team.progress.summary
    finish(team, load, "v1")
    assert team.progress.stage == "RolledBack"


@in_a_sample_of_setups
@for_each_size
@pytest.mark.parametrize("is_rolling_back", tiers.sample([False, True]))
def test_an_abort_moves_the_traffic_at_once(team, fields, is_rolling_back):
    load = exchange_until(team, 75, fields, failureLimit=1)
    if is_rolling_back:
        crash_one_pod(team, load)
        team.cluster.run(5)
    assert "of the 4 ready pods" in team.progress.describe_overload()
    load.is_aborted = True
    abort(team)
    team.cluster.run(12)
    assert (team.shares, team.progress.stage) == ({"v1": 100}, "RolledBack")
    finish(team, load, "v1")


@in_knative_mode
@pytest.mark.parametrize("edit", tiers.sample(["revert", "next model", "same model"]))
def test_a_replaced_canary_leaves_as_in_a_rollback(team, edit):
    load = exchange_until(team, 75)
    team.plan["steps"] = [{"weight": 100}]
    if edit == "next model":
        team.propose()
    else:
        team.predictor = "v1" if edit == "revert" else "v2"
        team.fields["timeout"] = 90
        team.commit()
    team.cluster.run(400)
    finish(team, load, team.predictor)


@pytest.mark.parametrize("setup", ["alone-Standard"])
def test_the_removal_of_a_canary_is_spread_and_draws_no_warning(team):
    load = exchange_until(team, 75)
    team.canary = ""
    assert "IC7225" not in team.commit()
    finish(team, load, "v1")


@pytest.fixture
def storage_uris(monkeypatch):
    """Admission accepts a new name for the predictor only with a new `storageUri`."""

    def build_with_uri(version, build=model_series._build_predictor):
        return {"model": {**build(version)["model"], "storageUri": f"gs://models/{version}"}}

    monkeypatch.setattr(model_series, "_build_predictor", build_with_uri)


@pytest.mark.usefixtures("storage_uris")
@pytest.mark.parametrize("setup", ["alone-Standard"])
@pytest.mark.parametrize("is_by_name", tiers.sample([True, False]))
def test_after_an_exchange_a_promotion_waits_for_room_or_adopts_the_pods(team, is_by_name):
    load = add_load(team, fields=BY_MINIMUM)
    load.limit_room("quota", 1)
    team.propose()
    finish(team, load, "v2")
    team.predictor, team.canary = "v2", ""
    team.fields |= {"name": "next"} if is_by_name else {}
    assert ("IC7226" in team.commit()) != is_by_name
    if not is_by_name:
        team.cluster.run(EXPIRY_SECONDS)
        team.cluster.pods.limit(quota=9)
    finish(team, load, "v2")
    assert len(team.cluster.pods.list_all()) == 4


@in_a_sample_of_setups
def test_a_service_that_awaits_approval_follows_its_load(team):
    load = add_load(team, 8, steps=[{"weight": 50}])
    team.propose()
    team.reach("AwaitingApproval")
    load.change(2)
    team.cluster.run(EXPIRY_SECONDS)
    assert (load.count_ready("v1"), load.count_ready("v2"), load.list_leftovers()) == (1, 1, [])
    load.change(6)
    assert (team.shares["v2"], load.count_ready("v2")) == (50, 3)
    load.is_checked, team.plan["steps"] = True, [{"weight": 50}, {"weight": 100}]
    team.commit()
    finish(team, load, "v2")


@pytest.mark.slow
@in_knative_mode
def test_it_follows_its_load_to_zero(team):
    load = add_load(team, fields={**BY_LOAD, "minReplicas": 0}, steps=[{"weight": 50}])
    team.propose()
    team.reach("AwaitingApproval")
    load.change(0)
    team.cluster.run(EXPIRY_SECONDS)
    assert (team.cluster.pods.list_all(), team.progress.share) == ([], 50)


@pytest.mark.slow
@in_each_setup
def test_expiry_undoes_no_exchange(team):
    load = exchange_until(team, 75)
    team.cluster.run(EXPIRY_SECONDS)
    writes = len(team.cluster.api.writes)
    team.cluster.run(300)
    assert (len(team.cluster.pods.list_all()), team.shares["v2"]) == (4, 75)
    assert len(team.cluster.api.writes) == writes
    team.plan["steps"] = [{"weight": 100}]
    team.commit()
    finish(team, load, "v2")


@pytest.mark.slow
@in_each_setup
def test_a_peak_above_the_quota_stops_an_exchange_only_until_it_expires(team):
    load = add_load(team, steps=[{"weight": 10, "pause": "4m"}, {"weight": 100}])
    load.limit_room("quota", 1)
    team.start_good()
    load.change(7)
    load.change(4)
    load.is_checked = True
    team.cluster.run(EXPIRY_SECONDS)
    finish(team, load, "v2")


@in_a_sample_of_setups
def test_an_exchange_that_an_earlier_release_began_continues(team):
    load = exchange_until(team, 75)
    team.cluster.crash()
    status = team.stored["status"]
    text = status["annotations"][rollouts.PROGRESS_ANNOTATION]
    size = '"size":{"needed":4,"ready":3,"wanted":3,"room":5,"fullAt":"2026-01-01T00:00:00Z"},"x":{'
    annotations = {rollouts.PROGRESS_ANNOTATION: text.replace('"size":{', size)}
    status = {**status, "annotations": {**status["annotations"], **annotations}}
    team.cluster.api.set_status(team.stored, status, "ingressctl")
    before = team.cluster.pods.list_all()
    team.cluster.start()
    team.cluster.run(100)
    after = team.cluster.pods.list_all()
    assert (len(after), team.shares["v2"]) == (len(before), 75)
    assert all(pod in after for pod in before)
    team.plan["steps"] = [{"weight": 100}]
    team.commit()
    finish(team, load, "v2")


@in_knative_mode
def test_a_parked_revision_of_an_hpa_can_start_once_the_rollout_has_ended(team):
    team.annotations[revision_overrides.CLASS] = "hpa.autoscaling.knative.dev"
    team.commit()
    team.cluster.run(200)
    team.plan["steps"] = [{"weight": 100}]
    team.cluster.pods.limit(quota=2)
    team.ship_good()
    team.ship_good()
    team.cluster.pods.limit()
    team.cluster.run(100)
    objects = team.cluster.api.objects.values()
    assert not any(revision_overrides.ORIGINALS in annotations_of(obj) for obj in objects)
    sizes = [obj["spec"]["replicas"] for obj in objects if obj["kind"] == "Deployment"]
    assert sizes[1:] == [1, 1, 1]  # the first revision has Knative's own autoscaler


@pytest.mark.parametrize("seed", tiers.sample((*range(24), 39, 42, 72, 118), 0))
def test_a_history_without_room(seed):
    random, setup = Random(seed), SIZED_SETUPS[seed % 3]
    with failures.start(setup, seed=seed // 3 * 3) as team:
        pods = random.randint(2, 7)
        load = add_load(team, pods, random.choice([BY_LOAD, {"minReplicas": pods}]))
        load.keeps_a_pod, kind = random.random() < 0.5, random.choice(["quota", "nodes"])
        load.limit_room(kind, spare := random.randint(1, 2))
        if kind == "nodes":
            load.set_max_surge(spare)
        team.plan["failureLimit"] = 1
        team.start_good()
        for fault in random.sample(["crash", "restart", "revert"], 2):
            team.cluster.run(random.uniform(20, 140))
            if fault == "restart":
                failures.restart_controller(team, None)
                team.cluster.run(20)
            elif team.progress.is_accepted or team.progress.share == 100:
                break
            elif fault == "crash":
                crash_one_pod(team, load)
            elif team.mode == "Knative":
                team.predictor = "v1"
                team.commit()
        team.cluster.run(300)
        is_back = team.progress.phase == "RolledBack"
        finish(team, load, "v1" if is_back else team.canary or team.predictor)
