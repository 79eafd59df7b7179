"""Neither the loss of a pin nor the upgrade that introduces it moves any traffic."""

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve import rollout_holds
from ingressctl.api.kserve.pins import rollout_pins, route_pins
from ingressctl.api.kserve.rollouts import Observed
from ingressctl.api.records import replace
from ingressctl.core.kinds import KNATIVE_REVISION
from tests import tiers
from tests.simulator.kserve.rollouts import PREDICTOR

pytestmark = pytest.mark.parametrize("setup", ["beside-Knative"])

ROUTE = PREDICTOR._replace(kind="Route")
STAMP = "5f2c"


def roll_back(team):
    team.ship_wrong()


def pause_at_half(team):
    team.plan["steps"] = [{"weight": 50, "pause": "5m"}, {"weight": 100}]
    team.start_good()
    team.cluster.settle()


def finish(team):
    team.ship_good()


STATES = (roll_back, pause_at_half, finish)


@pytest.mark.parametrize("prepare", tiers.sample(STATES))
def test_a_deleted_route_returns_with_the_stable_revision(team, prepare):
    prepare(team)
    before = team.shares
    team.cluster.crash()
    team.cluster.api.remove(ROUTE)
    team.cluster.run(30)
    assert team.shares == {team.serving: 100}
    team.cluster.start()
    team.cluster.settle()
    assert team.shares == before


@pytest.mark.parametrize("prepare", tiers.sample([roll_back, finish]))
def test_a_restore_without_the_status_keeps_the_verdict(team, prepare):
    prepare(team)
    before = team.shares, team.progress.stage, len(team.cluster.compared)
    team.restore()
    assert (team.shares, team.progress.stage, len(team.cluster.compared)) == before


def test_a_plan_that_is_removed_past_the_webhook_releases_only_the_next_model(team):
    team.ship_wrong()
    team.plan = {}
    team.cluster.api.put(team.build())
    team.cluster.run(120)
    assert team.shares == {"v1": 100}
    team.expect_shares({team.propose(): 100})
    team.cluster.settle()
    assert not route_pins.get_stable(team.cluster.api.objects[ROUTE])


@pytest.mark.slow
def test_a_manual_canary_after_the_plan_splits_with_the_last_accepted_model(team):
    team.ship_good()
    team.plan = {}
    team.commit()
    team.fields["canaryTrafficPercent"] = 10
    team.expect_shares({"v2": 90, team.propose(): 10})


def test_an_abort_needs_neither_kserve_nor_room(team):
    pause_at_half(team)
    team.cluster.kserve.stop()
    team.cluster.pods.limit(quota=2)
    team.abort()
    team.cluster.run(5)
    assert team.shares == {"v1": 100}
    team.reach("RolledBack")


def store_as_0_8(team):
    """Stop the controller, and replace its pin with the field and the status that 0.8.0 wrote."""
    cluster, progress = team.cluster, team.progress
    stable = rollout_pins.get_stable(team.stored, "predictor")
    cluster.crash()
    observed = Observed(STAMP, progress.kserve.revision, progress.kserve.source)
    team.store_progress(replace(progress, kserve=observed, started="", pod_crashes=None))
    percent = 0 if progress.is_complete else progress.weight
    held = rollout_holds.with_hold(team.stored, "predictor", percent, STAMP)
    cluster.api.put(apply_merge_patch(held, rollout_pins.build_stable_patch("predictor", stable)))
    for ref in (PREDICTOR, ROUTE):
        cluster.run(10)
        unpin = rollout_pins.build_copy(None, None)
        cluster.api.put(apply_merge_patch(cluster.api.objects[ref], unpin))
    cluster.run(20)
    assert not route_pins.get_stable(cluster.api.objects[ROUTE])


@pytest.mark.parametrize("prepare", tiers.sample([pause_at_half, roll_back, finish]))
def test_an_upgrade_from_0_8_keeps_the_split_the_pods_and_the_rollout(team, prepare):
    def describe():
        progress, revisions = team.progress, cluster.api.list_kind(KNATIVE_REVISION)
        previous = [answer.text for answer in cluster.network.send(f"prev-{team.host}")]
        return progress.phase, progress.serving_since, len(revisions), previous

    cluster, seen = team.cluster, []
    team.fields["annotations"] = {rollout_holds.STAMP_ANNOTATION: STAMP}
    prepare(team)
    shares, team.fields = team.shares, {}
    store_as_0_8(team)
    before = describe()
    cluster.api.watchers.append(lambda *_: seen.append(team.shares))
    cluster.start()
    cluster.run(20)
    team.commit()
    cluster.settle()
    assert route_pins.is_pinned(cluster.api.objects[ROUTE])
    assert describe() == before
    assert all(item == shares for item in seen)
    team.run_until(lambda: team.percent_field is None, "the field stays")
