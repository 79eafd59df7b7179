"""An abort removes the plan, and holds when Flux or Argo CD restores it."""

import pytest

from ingressctl.api.kserve import rollouts
from tests import tiers
from tests.simulator import failures
from tests.simulator.failures import pause_at

SETUPS = ("alone-Standard", "beside-Standard", "alone-Knative")


@pytest.fixture(params=tiers.sample(SETUPS, 2))
def team(request):
    with failures.start(request.param) as team:
        yield team


def sync(team):
    team.commit()
    team.cluster.run(200)
    assert (team.shares, team.progress.stage) == ({"v1": 100}, "RolledBack")


def test_the_model_stays_at_zero_until_it_is_retried(team):
    pause_at(team, 30)
    team.abort()
    team.cluster.settle()
    assert team.progress is None
    team.cluster.crash()
    team.cluster.start()
    sync(team)
    assert team.progress.message == rollouts.ABORTED
    team.plan["attempt"] = 2
    team.allowed.add("v2")
    team.commit()
    team.expect_shares({"v1": 70, "v2": 30})


def test_the_command_records_an_abort_that_the_controller_misses(team):
    pause_at(team, 30)
    team.cluster.crash()
    team.remove_plan()
    failures.abort(team)
    team.commit()
    team.cluster.start()
    sync(team)


@pytest.mark.slow
def test_a_model_that_has_passed_its_plan_stays_at_zero(team):
    team.ship_good()
    team.accepted.pop()
    team.allowed.add("v1")
    team.abort()
    team.cluster.run(30)
    sync(team)


@pytest.mark.slow
def test_a_rollback_outlasts_the_abort(team):
    team.ship_wrong()
    reason = team.progress.message
    team.abort()
    team.cluster.run(30)
    sync(team)
    assert team.progress.message == reason


@pytest.mark.slow
def test_the_aborted_pods_get_no_share_of_the_next_model(team):
    pause_at(team, 30)
    team.abort()
    team.cluster.settle()
    team.plan = {"steps": failures.STEPS}
    team.ship_good()


@pytest.mark.slow
def test_an_edit_of_the_runtime_is_no_retry(team):
    pause_at(team, 30)
    team.abort()
    team.allowed.add("v1b")
    team.edit_runtime("b")
    team.cluster.run(60)
    team.commit()
    team.cluster.run(200)
    assert team.progress.stage == "RolledBack"


@pytest.mark.slow
def test_no_state_is_left_once_the_model_leaves_the_spec(team):
    pause_at(team, 30)
    team.abort()
    team.cluster.settle()
    team.plan, team.predictor, team.canary = {}, "v1", ""
    team.allowed.add("v2")  # Knative serves the latest ready revision until the next one is
    team.commit()
    team.cluster.settle()
    assert not rollouts.has_plan_or_state(team.stored)
