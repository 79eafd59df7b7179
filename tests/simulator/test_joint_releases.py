"""A transformer that changes together with the model is released with it, or not at all."""

import pytest

from ingressctl.api.kserve.rollout_waits import STABLE_DOWN
from tests.simulator.failures import KNATIVE_SETUPS
from tests.simulator.manifests import Desired

in_knative_mode = pytest.mark.parametrize("setup", KNATIVE_SETUPS)


def set_transformer(team, image):
    team.spec["transformer"] = {"containers": [{"name": "kserve-container", "image": image}]}


def list_pairs(team):
    """Return the transformers that answer, each with the model that it calls."""
    cluster, pairs = team.cluster, set()
    for answer in cluster.network.send(Desired("", "").format_host("m-transformer")):
        assert answer.status == 200, answer
        caller = cluster.pods.get_revision_program(cluster.api.objects[answer.caller])
        pairs.add((caller.version, answer.text))
    return pairs


@pytest.fixture
def seen(team):
    """The pairs that have answered since t1 began to serve. The next commit has t2."""
    set_transformer(team, "t1")
    team.commit()
    team.cluster.settle()
    set_transformer(team, "t2")
    seen = set()
    team.cluster.on_change = lambda: team.cluster.loop.call_soon(
        lambda: seen.update(list_pairs(team))
    )
    return seen


@in_knative_mode
def test_the_old_pair_serves_until_a_model_is_accepted(team, seen):
    team.ship_wrong()
    team.cluster.run(120)
    assert seen == {("t1", "v1")}
    team.ship_good()
    assert list_pairs(team) == {("t2", "v3")}
    assert seen == {("t1", "v1"), ("t1", "v3"), ("t2", "v3")}


@pytest.mark.slow
@in_knative_mode
def test_a_revert_never_serves_the_abandoned_transformer(team, seen):
    team.ship_wrong()
    set_transformer(team, "t1")
    team.revert()
    assert seen == {("t1", "v1")}


@pytest.mark.slow
@in_knative_mode
def test_a_model_gets_no_share_while_its_transformer_starts(team, seen):
    team.plan = {"steps": [{"weight": 100}]}
    team.cluster.pods.start_seconds["t2"] = 90
    team.propose()
    team.cluster.run(80)
    assert seen == {("t1", "v1")}
    team.cluster.settle()
    assert list_pairs(team) == {("t2", "v2")}


@pytest.mark.slow
@pytest.mark.parametrize("late", ["t2", "v2"])
@in_knative_mode
def test_a_skip_switches_both_once_both_are_ready(team, seen, late):
    team.cluster.pods.start_seconds[late] = 90
    team.load_seconds = lambda: team.cluster.pods.start_seconds.get("v2", 0)
    team.skip_to()
    team.cluster.run(80)
    assert seen == {("t1", "v1")}
    team.cluster.run(20)
    assert list_pairs(team) == {("t2", "v2")}


@pytest.mark.slow
@in_knative_mode
def test_the_status_names_a_way_out_if_the_old_transformer_dies(team, seen):
    team.ship_wrong()
    team.cluster.on_change = lambda: None
    team.cluster.pods.break_version("t1")
    team.cluster.run(20)
    assert STABLE_DOWN in team.progress.summary
    team.skip_to()
    team.cluster.run(60)
    assert list_pairs(team) == {("t2", "v3")}


@pytest.mark.slow
@in_knative_mode
def test_a_restore_without_the_status_keeps_the_old_pair(team, seen):
    team.ship_wrong()
    team.restore()
    assert seen == {("t1", "v1")}


@pytest.mark.slow
@pytest.mark.parametrize("setup", ["alone-Knative"])
def test_the_old_pair_returns_after_a_stop(team, seen):
    """Beside KServe, the webhook refuses this stop."""
    team.ship_wrong()
    team.cluster.on_change = lambda: None
    team.stop_and_resume()
    assert list_pairs(team) == {("t1", "v1")}
