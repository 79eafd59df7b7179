"""A weight in the spec follows the same rule as a plan's step."""

from dataclasses import replace

import pytest

from ingressctl.api.switches import Switch
from ingressctl.core.compat.differences import Compat
from tests import tiers
from tests.simulator.twins import scenes

MODES = ["alone-Standard", "alone-Knative"]
BY_LOAD, BY_MINIMUM = (1, 12), (8, 8)
in_both_modes = pytest.mark.parametrize("setup", tiers.sample(MODES))
for_each_size = pytest.mark.parametrize("bounds", tiers.sample([BY_LOAD, BY_MINIMUM], unpack=False))


def set_weight(scene, percent):
    """Commit v2 as the canary."""
    team = scene.team
    team.allowed.add("v2")
    team.models[1:] = ["v2"]
    scene.cluster.pods.start_seconds["v2"] = scenes.LOAD_SECONDS
    if team.mode == "Standard":
        team.canary, team.percent = "v2", percent
    else:
        team.predictor, team.fields["canaryTrafficPercent"] = "v2", percent
    scene.cluster.apply(team.build())


def split_at(scene, percent):
    set_weight(scene, 0)
    scene.cluster.run(120)
    set_weight(scene, percent)
    scene.cluster.run(1000)
    assert scene.team.shares["v2"] == percent


@in_both_modes
@for_each_size
def test_the_share_rises_as_the_pods_become_ready(setup, bounds):
    with scenes.start(setup, {}, load=8, bounds=bounds) as scene:
        split_at(scene, 10)
        set_weight(scene, 90)
        scene.cluster.run(20)
        assert scene.is_wait_met("rollout") == (scene.team.shares["v2"] == 90)
        assert scene.count_overloaded(300) == 0
        assert (scene.team.shares["v2"], scene.is_wait_met("rollout")) == (90, True)


@in_both_modes
@for_each_size
@pytest.mark.parametrize("ending", ["abort", "crash"])
def test_the_stable_version_can_take_all_traffic_at_once(setup, bounds, ending):
    with scenes.start(setup, {}, load=8, bounds=bounds) as scene:
        split_at(scene, 90)
        assert scene.ready["v1"] >= 8
        if ending == "abort":
            scene.abort()
        elif setup == "alone-Standard":  # Knative keeps the share of a crashed revision
            scene.cluster.pods.break_version("v2")
        scene.cluster.run(8)
        assert scene.count_overloaded(300) == 0


def test_a_canary_scales_as_the_predictor_does():
    with scenes.start("alone-Standard", {}, bounds=(1, 10)) as scene:
        split_at(scene, 50)
        scene.apply("load", 8)
        scene.cluster.run(300)
        assert (scene.ready["v2"] >= 4, scene.team.shares["v2"]) == (True, 50)
        scene.apply("load", 1)
        scene.cluster.run(1500)
        assert scene.requested == {"v1": 1, "v2": 1}


@in_both_modes
def test_under_a_quota_the_versions_exchange_their_pods_in_both_directions(setup):
    with scenes.start(setup, {}, load=4, bounds=BY_LOAD, quota=5) as scene:
        split_at(scene, 75)
        assert scene.ready["v1"] <= 2
        set_weight(scene, 0)
        assert scene.count_overloaded(900) == 0
        assert (scene.team.shares, scene.ready["v1"]) == ({"v1": 100}, 4)


@in_both_modes
def test_an_abort_does_not_wait_for_pods(setup):
    with scenes.start(setup, {}, load=4, bounds=BY_LOAD, quota=5) as scene:
        split_at(scene, 75)
        scene.abort()
        scene.cluster.run(12)
        assert scene.team.shares == {"v1": 100}
        scene.cluster.run(300)
        assert scene.ready["v1"] == 4


def test_a_revision_whose_minimum_does_not_fit_gets_the_pods_of_its_share():
    with scenes.start("alone-Knative", {}, load=4, bounds=(4, 12), quota=5) as scene:
        set_weight(scene, 10)
        scene.cluster.run(300)
        assert (scene.requested, scene.team.shares["v2"]) == ({"v1": 4, "v2": 1}, 10)


def test_a_canary_that_loses_a_pod_gives_up_the_traffic_of_that_pod():
    with scenes.start("alone-Standard", {}, load=8, bounds=BY_MINIMUM) as scene:
        set_weight(scene, 50)
        scene.cluster.run(300)
        scene.cluster.pods.evict("v2", 2)
        assert (scene.count_overloaded(40) <= 8, scene.team.shares["v2"]) == (True, 25)


def restart_with(scene, installation):
    scene.cluster.crash()
    scene.cluster.installation = installation
    scene.cluster.start()


@pytest.mark.parametrize(
    ("load", "bounds", "room"),
    [(4, BY_LOAD, {}), (8, BY_MINIMUM, {"quota": 9}), (8, BY_MINIMUM, {"nodes": 9})],
)
def test_a_split_that_was_sized_as_kserve_does_keeps_its_pods_and_its_share(load, bounds, room):
    with scenes.start("alone-Standard", {}, load=load, bounds=bounds, **room) as scene:
        current = scene.cluster.installation
        off = (Switch.GRADUAL_STABLE_SCALE_DOWN, Switch.SPLIT_IN_CLUSTER)
        compat = Compat.parse(",".join(("better", *(f"-{item.label}" for item in off))))
        restart_with(scene, replace(current, changes={**current.changes, "compat": compat}))
        split_at(scene, 50)
        pods = set(scene.cluster.pods.list_all())

        restart_with(scene, current)
        samples = scene.watch(1200)
        assert {percent for sample in samples for _, percent in sample.shares} == {50}
        assert pods <= set(scene.cluster.pods.list_all())
        assert (scene.requested, samples[-1].is_ready) == (scene.ready, True)


def test_a_canary_at_0_gives_way_and_returns():
    with scenes.start("alone-Standard", {}, bounds=BY_LOAD, nodes=2) as scene:
        split_at(scene, 0)
        scene.apply("load", 2)
        scene.cluster.run(300)
        assert scene.ready == {"v1": 2}
        scene.apply("load", 1)
        scene.cluster.run(300)
        assert scene.ready == {"v1": 1, "v2": 1}


@pytest.mark.parametrize("room", tiers.sample(["nodes", "quota"]))
def test_a_revision_at_0_gives_way_until_it_gets_traffic(room):
    with scenes.start("alone-Knative", {}, **{room: 1}) as scene:
        set_weight(scene, 0)
        scene.cluster.run(120)
        scene.apply("evict")
        assert scene.count_down(900) <= scenes.RESTART_SECONDS + scenes.STOP_SECONDS
        assert scene.requested == scene.ready == {"v1": 1}

        scene.apply("room", {})
        set_weight(scene, 50)
        scene.cluster.run(300)
        assert scene.team.shares == {"v1": 50, "v2": 50}


@pytest.mark.parametrize(
    ("bounds", "room"),
    tiers.sample([((4, 4), {"quota": 5}), (BY_LOAD, {"nodes": 5}), (BY_LOAD, {})]),
)
@pytest.mark.parametrize("edit", ["revert", "replace"])
def test_the_next_revision_gets_traffic_as_its_pods_become_ready(edit, bounds, room):
    with scenes.start("alone-Knative", {}, load=4, bounds=bounds, **room) as scene:
        set_weight(scene, 75)
        scene.cluster.run(1500)
        if edit == "revert":
            del scene.team.fields["canaryTrafficPercent"]
            scene.apply("revert")
        else:
            scene.apply("model", "good")
        assert scene.count_overloaded(2400) == 0
        assert scene.team.shares == ({"v1": 100} if edit == "revert" else {"v1": 25, "v3": 75})
        assert scene.is_wait_met("condition=Ready")


def test_an_abort_does_not_wait_for_a_replaced_revision():
    with scenes.start("alone-Knative", {}, load=4, bounds=(4, 4), quota=5) as scene:
        split_at(scene, 75)
        scene.apply("model", "good")
        scene.cluster.run(20)
        assert scene.team.shares["v2"] == 75
        scene.abort()
        scene.cluster.run(8)
        assert scene.team.shares == {"v1": 100}


def test_a_service_at_0_without_a_second_revision_is_left_alone():
    with scenes.start("alone-Knative", {}, load=2, bounds=BY_LOAD, nodes=2) as scene:
        scene.team.fields["canaryTrafficPercent"] = 0
        scene.cluster.apply(scene.team.build())
        scene.apply("load", 4)
        scene.cluster.run(900)
        writes = len(scene.cluster.api.writes)
        assert (scene.count_down(900), scene.cluster.api.writes[writes:]) == (0, [])


def test_a_canary_with_all_traffic_gets_all_the_room_and_gives_it_back():
    with scenes.start("alone-Standard", {}, load=2, bounds=BY_LOAD, quota=4) as scene:
        split_at(scene, 100)
        scene.apply("load", 4)
        scene.cluster.run(600)
        assert (scene.requested, scene.team.shares) == ({"v2": 4}, {"v2": 100})
        scene.apply("revert")
        assert scene.count_overloaded(1200) == 0
        assert (scene.requested, scene.team.shares) == ({"v1": 4}, {"v1": 100})


def test_several_canaries_share_the_need():
    with scenes.start("alone-Standard", {}, load=8, bounds=BY_LOAD) as scene:
        scene.team.allowed |= {"v2", "v3"}
        scene.cluster.pods.default_start_seconds = scenes.LOAD_SECONDS
        for weights in ({"v2": 10, "v3": 60}, {"v2": 60, "v3": 10}):
            manifest = scene.team.build()
            model = manifest["spec"]["predictor"]["model"]
            manifest["spec"]["canary"] = [
                {
                    "trafficPercent": weight,
                    "predictor": {
                        "name": name,
                        "model": {**model, "env": [{"name": "VERSION", "value": name}]},
                    },
                }
                for name, weight in weights.items()
            ]
            scene.cluster.apply(manifest)
            assert scene.count_overloaded(400) == 0
            assert scene.team.shares == {"v1": 30, **weights}
            assert scene.requested.total() <= 16


def remove_plan(scene):
    scene.team.plan = {}
    if scene.team.mode == "Knative":
        scene.team.fields["canaryTrafficPercent"] = 0
    scene.cluster.apply(scene.team.build())


def revert_and_remove_plan(scene):
    scene.team.plan = {}
    scene.apply("revert")


EDITS = {
    "remove the plan": remove_plan,
    "remove both": revert_and_remove_plan,
    "remove the canary": lambda scene: scene.apply("revert"),
    "replace the canary": lambda scene: scene.apply("model", "missing"),
}


@in_both_modes
@pytest.mark.parametrize("edit", EDITS)
def test_an_edit_that_ends_a_rollout_returns_the_traffic_as_the_pods_return(setup, edit):
    plan = {"steps": [{"weight": 75, "pause": "10h"}]}
    with scenes.start(setup, plan, load=4, bounds=(4, 4), quota=5) as scene:
        scene.apply("model", "good")
        scene.reach_share(75)
        scene.cluster.run(120)
        EDITS[edit](scene)
        assert scene.count_overloaded(900) == 0
        assert scene.team.shares == {"v1": 100}


def test_a_successful_canary_that_is_removed_keeps_its_traffic_until_the_predictor_has_grown():
    with scenes.start(
        "alone-Standard", {"steps": [{"weight": 100}]}, load=8, bounds=BY_MINIMUM
    ) as scene:
        scene.apply("model", "good")
        scene.cluster.run(600)
        assert scene.ready == {"v1": 1, "v2": 8}
        scene.apply("revert")
        assert scene.count_overloaded(400) == 0
        assert scene.requested == {"v1": 8}


@for_each_size
@pytest.mark.parametrize("name", [{"name": "next"}, {}], ids=["by name", "in place"])
def test_a_promotion_waits_for_the_pods_that_the_load_takes(bounds, name):
    with scenes.start("alone-Standard", {}, load=8, bounds=bounds) as scene:
        split_at(scene, 10)
        team = scene.team
        team.predictor, team.canary, team.fields = "v2", "", team.fields | name
        scene.cluster.apply(team.build())
        assert scene.count_overloaded(600) == 0
        assert (scene.requested, team.shares) == ({"v2": 8}, {"v2": 100})


def test_a_promotion_by_name_keeps_traffic_from_an_update_of_the_former_predictor():
    with scenes.start("alone-Standard", {}, load=2, bounds=(2, 2)) as scene:
        split_at(scene, 50)
        team = scene.team
        scene.cluster.pods.start_seconds["v3"] = 30  # the team does not allow it to answer
        team.predictor = "v3"
        scene.cluster.apply(team.build())
        scene.cluster.run(10)
        team.predictor, team.canary, team.fields["name"] = "v2", "", "next"
        scene.cluster.apply(team.build())
        scene.cluster.run(300)
        assert scene.requested == {"v2": 2}
