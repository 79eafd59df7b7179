import json
import random

import pytest

from ingressctl.extensions.serving.resources import KINGRESS, ROUTE
from ingressctl.sources.knative.common.resolution import TrafficTarget, group_by_tag
from ingressctl.sources.knative.route import rollout
from ingressctl.sources.knative.route.rollout import SECOND
from tests.unit.sources.knative.route.cluster import Cluster


def start_rollout(port_name="http1", **settings):
    cluster = Cluster({"rollout-duration": "50"}, **settings)
    cluster.route()
    cluster.serve()
    cluster.release("iris-2", port_name)
    return cluster


def test_steps_start_when_the_gateway_serves_the_first_one():
    cluster = start_rollout()
    cluster.wait(10)
    assert cluster.get_split() == {"iris-1": 99, "iris-2": 1}
    cluster.serve()
    for percent in (26, 51, 76):
        assert cluster.steps["iris"].outcome.requeue_after == pytest.approx(10)
        cluster.wait(10)
        cluster.serve()
        assert cluster.get_split() == {"iris-1": 100 - percent, "iris-2": percent}
        assert cluster.get(ROUTE)["status"]["traffic"][1]["percent"] == percent
        assert cluster.get_condition() == ("Unknown", "RolloutInProgress")
    cluster.wait(10)
    cluster.serve()
    assert cluster.get_split() == {"iris-2": 100}
    assert cluster.get_condition() == ("True", "")
    assert cluster.steps["iris"].outcome.requeue_after is None


def test_each_revision_is_reached_on_the_port_of_its_protocol():
    assert start_rollout("h2c").get_split("servicePort") == {"iris-1": 80, "iris-2": 81}


def test_a_failed_kingress_is_reported_during_a_rollout():
    cluster = start_rollout()
    cluster.report(KINGRESS, ready="False")
    assert cluster.get_condition()[0] == "False"


def test_pinning_a_revision_ends_the_rollout_at_once():
    cluster = start_rollout()
    cluster.route({"revisionName": "iris-1", "percent": 100})
    assert cluster.get_split() == {"iris-1": 100}


def test_assumed_readiness_shows_the_final_state():
    cluster = start_rollout(assume="ready")
    assert cluster.get_split() == {"iris-2": 100}
    assert cluster.get_condition() == ("True", "")


NEGATIVE = {
    "configurationName": "iris",
    "percent": 100,
    "revisions": [{"revisionName": "a", "percent": 101}, {"revisionName": "b", "percent": -1}],
    "stepParams": {},
}


@pytest.mark.parametrize(
    "text", ["", "[]", '{"configurations": [null]}', json.dumps({"configurations": [NEGATIVE]})]
)
def test_an_inconsistent_annotation_is_ignored(text):
    assert rollout.parse(text) == rollout.Rollout()


def draw_targets(rng, latest):
    """Split 100% between two Configurations and a pinned revision."""
    low, high = sorted(rng.choice([0, 1, 2, 100, rng.randint(0, 100)]) for _ in range(2))
    following = (
        TrafficTarget(f"{name}-{latest[name]}", percent, rng.choice(["", name]), True, False, name)
        for name, percent in (("a", low), ("b", high - low))
    )
    return group_by_tag([*following, TrafficTarget("pinned", 100 - high)])


def take_step(state, by_tag, now, seconds):
    stored = rollout.parse(state.dump())
    assert stored == state
    state = rollout.advance(rollout.schedule(stored, now, seconds), rollout.build_goal(by_tag), now)
    for tag, targets in by_tag.items():
        shares = [item for target in targets for item in state.list_shares(tag, target)]
        assert sum(share.percent for share in shares) == 100
        assert all(share.percent >= 0 for share in shares)
    return state


@pytest.mark.parametrize("seed", range(100))
def test_percentages_add_up_and_every_rollout_ends(seed):
    rng = random.Random(seed)
    seconds, latest = rng.choice([1, 7, 300, 86400]), {"a": 0, "b": 0}
    state, now = rollout.Rollout(), 1_900_000_000 * SECOND
    for _ in range(20):
        latest[rng.choice("ab")] += rng.randint(0, 1)
        by_tag = draw_targets(rng, latest)
        for _ in range(rng.randint(1, 4)):
            now += rng.randint(0, seconds * SECOND // 10)
            state = take_step(state, by_tag, now, seconds)
    for _ in range(100 * len(state.configurations) + 1):
        if state.is_in_progress:
            now = max(now, state.next_step_time)
            state = take_step(state, by_tag, now, seconds)
    assert state == rollout.build_goal(by_tag)
