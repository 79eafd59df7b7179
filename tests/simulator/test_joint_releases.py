"""A transformer that changes together with the model is released with it, or not at all."""

import pytest

from tests.simulator.failures import KNATIVE_SETUPS
from tests.simulator.manifests import Desired

pytestmark = pytest.mark.parametrize("setup", KNATIVE_SETUPS)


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


def test_the_old_pair_serves_until_a_model_is_accepted(team, seen):
    team.ship_wrong()
    team.cluster.run(120)
    assert seen == {("t1", "v1")}
    team.ship_good()
    assert list_pairs(team) == {("t2", "v3")}
    assert seen == {("t1", "v1"), ("t1", "v3"), ("t2", "v3")}


@pytest.mark.slow
def test_a_revert_never_serves_the_abandoned_transformer(team, seen):
    team.ship_wrong()
    set_transformer(team, "t1")
    team.revert()
    assert seen == {("t1", "v1")}


@pytest.mark.slow
def test_a_model_gets_no_share_while_its_transformer_starts(team, seen):
    team.plan = {"steps": [{"weight": 100}]}
    team.cluster.pods.start_seconds["t2"] = 90
    team.propose()
    team.cluster.run(80)
    assert seen == {("t1", "v1")}
    team.cluster.settle()
    assert list_pairs(team) == {("t2", "v2")}


@pytest.mark.parametrize("late", ["t2", pytest.param("v2", marks=pytest.mark.slow)])
def test_a_skip_switches_both_once_both_are_ready(team, seen, late):
    team.cluster.pods.start_seconds[late] = 90
    team.load_seconds = lambda: team.cluster.pods.start_seconds.get("v2", 0)
    team.skip_to()
    team.cluster.run(80)
    assert seen == {("t1", "v1")}
    team.cluster.run(20)
    assert list_pairs(team) == {("t2", "v2")}
