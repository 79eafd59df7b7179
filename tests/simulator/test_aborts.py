"""An abort removes the plan, and holds when Flux or Argo CD restores it."""

import pytest

from ingressctl.api.kserve import model_records, rollouts
from tests import tiers
from tests.simulator import failures
from tests.simulator.failures import pause_at
from tests.simulator.model_series import BYPASS

SETUPS = ("alone-Standard", "beside-Standard", "alone-Knative")


@pytest.fixture(params=tiers.sample(SETUPS, 2))
def team(request):
    with failures.start(request.param) as team:
        yield team


def read_record(team):
    return model_records.parse(team.stored["status"]["annotations"])


def commit_without_plan(team, version):
    """Put a model into the predictor by hand. The manifest in Git stays as it is."""
    in_git = team.plan, team.predictor, team.canary
    team.plan, team.predictor, team.canary = {}, version, ""
    team.allowed |= {version, "v2"}  # Knative serves the latest ready revision until the next is
    team.commit()
    team.expect_shares({version: 100})
    team.cluster.settle()
    team.allowed = {version}
    team.plan, team.predictor, team.canary = in_git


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


def test_the_model_stays_rejected_after_it_has_left_the_spec(team):
    pause_at(team, 30)
    team.abort()
    team.cluster.settle()
    commit_without_plan(team, "v1")
    sync(team)
    assert team.progress.message == model_records.RECALLED + rollouts.ABORTED


@pytest.mark.slow
def test_the_model_stays_rejected_if_it_leaves_before_the_controller_sees_the_abort(team):
    team.ship_wrong()
    team.allowed.add(team.models[-1])
    commit_without_plan(team, "v1")
    team.commit()
    team.cluster.run(200)
    assert team.progress.message.startswith(model_records.RECALLED)


def test_earlier_models_stay_accepted(team):
    team.ship_good()
    team.predictor, team.canary = "v2", ""
    team.allowed.add("v1")  # KServe deletes the canary before the predictor has its model
    team.commit()
    team.cluster.settle()
    accepted = set(read_record(team).accepted)
    pause_at(team, 30)
    team.abort()
    team.cluster.settle()
    team.commit()
    team.cluster.run(60)
    assert set(read_record(team).accepted) == accepted
    team.predictor, team.canary = "v1", ""
    team.allowed.add("v1")
    assert BYPASS not in team.commit()
    team.expect_shares({"v1": 100})


@pytest.mark.parametrize("setup", tiers.sample(SETUPS[:2], 1))
@pytest.mark.parametrize("version", ["v2", "v3"], ids=["aborted", "new"])
def test_a_sync_accepts_no_model_that_it_puts_into_the_predictor(setup, version):
    with failures.start(setup) as team:
        pause_at(team, 30)
        team.abort()
        team.cluster.settle()
        accepted = read_record(team).accepted
        team.predictor, team.canary = version, ""
        team.allowed.add(version)
        assert BYPASS in team.commit()
        team.cluster.run(200)
        assert read_record(team).accepted == accepted
        assert "RolloutBypassed" in {event.reason for event in team.cluster.events}


@pytest.mark.slow
@pytest.mark.parametrize(("version", "is_accepted"), [("v2", False), ("v3", True)])
def test_a_returning_plan_moves_no_traffic_from_the_model_that_serves(team, version, is_accepted):
    pause_at(team, 30)
    team.abort()
    team.cluster.settle()
    team.models.append(version)
    commit_without_plan(team, version)
    team.predictor, team.canary = version, ""
    team.commit()
    team.cluster.run(200)
    assert team.shares == {version: 100}
    assert ("RolloutBypassed" not in {event.reason for event in team.cluster.events}) == is_accepted
    assert len(read_record(team).rejected) == 1


@pytest.mark.slow
def test_an_aborted_model_is_no_longer_accepted(team):
    team.ship_good()
    team.accepted.pop()
    team.allowed.add("v1")
    team.abort()
    team.cluster.run(30)
    commit_without_plan(team, "v1")
    sync(team)


@pytest.mark.slow
def test_no_state_is_left_once_the_plan_is_removed_at_rest(team):
    pause_at(team, 30)
    team.abort()
    team.cluster.settle()
    commit_without_plan(team, "v1")
    team.predictor, team.canary = "v1", ""
    team.commit()
    team.cluster.settle()
    commit_without_plan(team, "v1")
    assert not rollouts.has_plan_or_state(team.stored)
