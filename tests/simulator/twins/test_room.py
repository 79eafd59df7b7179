"""Under a plan, the version that has the traffic, or is about to get it, gets the room."""

import pytest

from ingressctl.core.status import conditions
from tests import tiers
from tests.simulator.busy_services import SIZED_SETUPS
from tests.simulator.comparisons import COMPARE
from tests.simulator.failures import KNATIVE_SETUPS
from tests.simulator.twins import scenes
from tests.simulator.twins.histories import GATE
from tests.simulator.twins.scenes import RESTART_SECONDS

ONLY_POD = {"maxSurge": 0, "steps": [{"weight": 100, "pause": "2m"}]}
GATED = {"gates": [GATE], "failureLimit": 1}
in_each_setup = pytest.mark.parametrize("setup", tiers.sample(SIZED_SETUPS))
alone = pytest.mark.parametrize("setup", tiers.sample(["alone-Standard", "alone-Knative"]))


def pause_at(weight, **fields):
    return {"steps": [{"weight": weight, "pause": "10h"}], **fields}


def fail_gate(scene):
    scene.run.fails_every_gate = True


@in_each_setup
@pytest.mark.parametrize("is_serving", tiers.sample([False, True]))
def test_a_weight_of_0_gives_the_only_pod_back(setup, is_serving):
    with scenes.start(setup, ONLY_POD, quota=1) as scene:
        scene.enter_gap()
        if is_serving:
            scene.reach_share(100)
        scene.apply("weight 0")
        assert scene.count_down(900) <= RESTART_SECONDS
        assert (scene.requested, scene.team.shares) == ({"v1": 1}, {"v1": 100})
        assert "a step above 0%" in scene.team.progress.summary


@alone
def test_an_aborted_model_does_not_wait_for_the_node_of_an_evicted_pod(setup):
    with scenes.start(setup, ONLY_POD, nodes=1) as scene:
        scene.enter_gap()
        scene.abort()
        scene.cluster.run(900)
        assert scene.requested == {"v1": 1}
        scene.apply("evict")
        assert scene.count_down(900) <= RESTART_SECONDS


@in_each_setup
@pytest.mark.parametrize("room", tiers.sample(["nodes", "quota"]))
def test_a_canary_that_waits_for_room_does_not_keep_that_of_an_evicted_pod(setup, room):
    with scenes.start(setup, pause_at(10), **{room: 1}) as scene:
        scene.apply("model", "good")
        scene.cluster.run(120)
        scene.apply("evict")
        assert scene.count_down(900) <= RESTART_SECONDS + scenes.STOP_SECONDS
        assert (scene.ready, scene.team.shares) == ({"v1": 1}, {"v1": 100})

        scene.apply("room", {})
        scene.reach_share(10)


@in_each_setup
@pytest.mark.parametrize(("kind", "cause"), [("missing", "download"), ("refused", "not signed")])
def test_the_gap_ends_if_the_new_pod_cannot_start(setup, kind, cause):
    with scenes.start(setup, ONLY_POD, quota=1) as scene:
        scene.apply("model", kind)
        assert scene.count_down(900) <= 240
        assert (scene.ready, scene.team.progress.stage) == ({"v1": 1}, "RolledBack")
        assert cause in scene.team.progress.message


@in_each_setup
@pytest.mark.parametrize("edit", tiers.sample(["revert", "skip"]))
def test_a_skip_to_a_model_that_cannot_start_gives_the_only_pod_back(setup, edit):
    with scenes.start(setup, ONLY_POD, quota=1) as scene:
        scene.cluster.pods.missing_models.add("v2")
        scene.apply("skip")
        assert scene.count_down(900) <= 240
        assert (scene.requested, scene.ready) == ({"v1": 1}, {"v1": 1})
        assert "download" in scene.team.progress.message
        assert not scene.is_wait_met("rollout")

        scene.team.plan = ONLY_POD
        scene.apply(edit)
        assert scene.count_down(900) <= (0 if edit == "revert" else RESTART_SECONDS)
        version = "v1" if edit == "revert" else "v3"
        assert (scene.requested, scene.team.shares) == ({version: 1}, {version: 100})
        assert scene.is_wait_met("rollout")


@in_each_setup
def test_a_commit_while_the_only_pod_reloads_costs_no_second_wait(setup):
    with scenes.start(setup, ONLY_POD, quota=1) as scene:
        scene.apply("evict")
        down = scene.count_down(20)
        scene.apply("model", "good")
        assert down + scene.count_down(1500) <= 2 * RESTART_SECONDS
        assert scene.ready == {"v2": 1}


@in_each_setup
def test_a_model_that_outlasts_the_progress_deadline_loads_once(setup):
    with scenes.start(setup, ONLY_POD, quota=1) as scene:
        scene.apply("model", "good")
        scene.cluster.pods.start_seconds["v2"] = 700
        assert scene.count_down(2400) <= 700 + RESTART_SECONDS - scenes.LOAD_SECONDS
        assert scene.ready == {"v2": 1}


@in_each_setup
def test_the_gap_ends_if_no_node_fits_the_new_pod(setup):
    with scenes.start(setup, ONLY_POD, nodes=1) as scene:
        scene.cluster.pods.without_nodes.add("v2")
        scene.apply("model", "good")
        assert scene.count_down(1200) <= 300 + RESTART_SECONDS
        assert scene.requested == {"v1": 1}


@in_each_setup
@pytest.mark.parametrize("seconds", tiers.sample([400, 100, 0]))
def test_the_next_model_gets_the_only_pod_from_the_one_before(setup, seconds):
    with scenes.start(setup, ONLY_POD, nodes=1) as scene:
        scene.enter_gap()
        scene.cluster.run(seconds)
        scene.apply("model", "good")
        assert scene.count_down(600) <= 2 * RESTART_SECONDS
        assert (scene.requested, scene.team.shares) == ({"v3": 1}, {"v3": 100})


@in_each_setup
def test_a_model_that_loads_slowly_is_awaited(setup):
    with scenes.start(setup, ONLY_POD, quota=1) as scene:
        scene.apply("model", "good")
        scene.cluster.pods.start_seconds["v2"] = 560
        scene.cluster.run(900)
        assert scene.ready == {"v2": 1}


@alone
def test_an_uninstall_in_the_gap_starts_the_version_that_has_the_traffic(setup):
    with scenes.start(setup, ONLY_POD, quota=1) as scene:
        scene.enter_gap()
        scene.apply("uninstall")
        scene.cluster.run(RESTART_SECONDS)
        assert (scene.requested, scene.ready) == ({"v1": 1}, {"v1": 1})


ENDINGS = {
    "rollback": (fail_gate, "v1"),
    "abort": (scenes.Scene.abort, "v1"),
    "success": (lambda scene: scene.apply("plan", {"steps": [{"weight": 100}]}), "v2"),
}


@alone
@pytest.mark.parametrize("room", tiers.sample(["quota", "nodes"]))
@pytest.mark.parametrize("ending", ENDINGS)
def test_an_idle_pod_gives_way_when_the_load_rises(setup, room, ending):
    end, version = ENDINGS[ending]
    with scenes.start(setup, pause_at(25, **GATED), load=2, bounds=(1, 6), **{room: 4}) as scene:
        scene.apply("model", "good")
        scene.reach_share(25)
        end(scene)
        scene.cluster.run(400)
        scene.apply("load", 4)
        scene.cluster.run(400)
        assert scene.requested == scene.ready == {version: 4}


@in_each_setup
def test_an_urgent_fix_gets_the_only_pod_with_few_writes(setup):
    with scenes.start(setup, ONLY_POD, quota=1) as scene:
        writes = len(scene.cluster.api.writes)
        scene.apply("skip")
        assert scene.count_down(600) <= RESTART_SECONDS
        assert (scene.ready, scene.team.shares) == ({"v2": 1}, {"v2": 100})
        assert len(scene.cluster.api.writes) - writes < 200


def test_an_urgent_fix_gets_the_only_pod_in_standard_mode_and_a_runtime_does_not():
    with scenes.start("alone-Standard", ONLY_POD, quota=1) as scene:
        scene.apply("skip")
        scene.cluster.run(300)
        scene.team.edit_runtime("b")
        assert (scene.count_down(300), scene.ready) == (0, {"v2": 1})


@pytest.mark.parametrize("room", tiers.sample([{"nodes": 5}, {"nodes": 4}, {}]))
def test_an_urgent_fix_after_a_success_returns_no_traffic_to_the_earlier_model(room):
    plan = {"steps": [{"weight": 100}]}
    with scenes.start("alone-Standard", plan, load=4, bounds=(1, 12)) as scene:
        scene.apply("model", "good")
        scene.reach_share(100)
        scene.cluster.run(600)
        scene.apply("room", room)
        scene.apply("skip")
        for _ in range(150):
            scene.cluster.run(4)
            assert not scene.team.shares["v1"]
        assert (scene.requested, scene.team.shares) == ({"v3": 4}, {"v3": 100})
        assert scene.run.samples[-1].is_ready


def test_a_model_that_is_promoted_before_it_has_a_revision_gets_the_only_pod():
    with scenes.start("beside-Knative", ONLY_POD, quota=1) as scene:
        scene.apply("model", "good")
        scene.cluster.run(3)
        scene.apply("promote")
        assert scene.count_down(600) <= RESTART_SECONDS
        assert scene.ready == {"v2": 1}


@in_each_setup
@pytest.mark.parametrize("room", tiers.sample([{}, {"quota": 12}]))
def test_a_rollback_after_the_load_has_risen_overloads_nothing(setup, room):
    with scenes.start(setup, pause_at(75, **GATED), load=4, bounds=(1, 12), **room) as scene:
        scene.apply("model", "good")
        scene.reach_share(75)
        scene.apply("load", 10)
        scene.cluster.run(400)
        fail_gate(scene)
        assert scene.count_overloaded(1200) == 0
        assert scene.team.shares == {"v1": 100}


@in_each_setup
@pytest.mark.parametrize("weight", tiers.sample([75, 25]))
def test_an_abort_after_a_rest_is_immediate_and_overloads_nothing(setup, weight):
    with scenes.start(setup, pause_at(weight), load=8, bounds=(1, 12)) as scene:
        scene.apply("model", "good")
        scene.reach_share(weight)
        scene.cluster.run(1200)
        scene.abort()
        assert (scene.count_overloaded(12), scene.team.shares) == (0, {"v1": 100})
        assert scene.count_overloaded(300) == 0


@pytest.mark.parametrize("setup", KNATIVE_SETUPS)
@pytest.mark.parametrize("room", tiers.sample(["quota", "nodes"]))
def test_wait_ends_after_a_revert_to_the_model_that_serves(setup, room):
    with scenes.start(setup, ONLY_POD, **{room: 1}) as scene:
        scene.apply("model", "missing")
        scene.cluster.run(600)
        assert not scene.is_wait_met("rollout")
        scene.apply("revert")
        assert scene.count_down(60) == 0
        assert scene.is_wait_met("rollout")
        assert scene.is_wait_met("condition=Ready")

        scene.team.edit_runtime("b")
        assert not scene.is_wait_met("rollout")


@pytest.mark.parametrize("room", tiers.sample(["quota", "nodes"]))
@pytest.mark.parametrize(("kind", "seconds"), tiers.sample([("good", 150), ("missing", 600)]))
@pytest.mark.parametrize("edit", tiers.sample([("evict",), ("model", "good")], unpack=False))
def test_a_service_is_ready_after_a_revert_while_its_only_pod_serves(room, kind, seconds, edit):
    with scenes.start("alone-Knative", ONLY_POD, **{room: 1}) as scene:
        scene.apply("model", kind)
        scene.cluster.run(seconds)
        scene.apply("revert")
        scene.cluster.run(RESTART_SECONDS)
        assert all(sample.is_ready for sample in scene.watch(1200))
        assert not conditions.get_status(scene.team.stored["status"], "Reconciling")

        scene.apply(*edit)
        scene.cluster.run(20)
        assert conditions.get_status(scene.team.stored["status"], "Ready") != "True"
        scene.cluster.run(400)
        assert conditions.get_status(scene.team.stored["status"], "Ready") == "True"


@in_each_setup
@pytest.mark.parametrize("delay", tiers.sample([0, 2, 5]))
def test_an_eviction_during_the_recording_costs_no_further_load(setup, delay):
    with scenes.start(setup, ONLY_POD | {"compare": COMPARE}, quota=1) as scene:
        scene.apply("model", "good")
        scene.team.run_until(lambda: scene.team.progress and scene.team.progress.comparison, "none")
        scene.cluster.run(delay + 3)
        scene.apply("evict")
        assert scene.count_down(900) <= 2 * RESTART_SECONDS
        assert scene.team.shares["v2"] == 100


@in_each_setup
@pytest.mark.parametrize(("minimum", "weight", "load"), tiers.sample([(3, 50, 6), (6, 40, 10)]))
def test_a_rollback_follows_a_rise_that_the_minimums_hide(setup, minimum, weight, load):
    plan = pause_at(weight, **GATED)
    with scenes.start(setup, plan, load=minimum, bounds=(minimum, 12)) as scene:
        scene.apply("model", "good")
        scene.reach_share(weight)
        scene.apply("load", load)
        scene.cluster.run(300)
        fail_gate(scene)
        assert scene.count_overloaded(400) <= 16
        assert scene.team.shares["v1"] == 100
