"""A rollout plan holds on the revisions that KServe creates."""

import pytest

from ingressctl.api.kserve.inferenceservices import STOP_ANNOTATION
from ingressctl.api.kserve.pins.rollout_pins import PREVIOUS_FIELD, STABLE_FIELD
from ingressctl.core.kinds import KNATIVE_REVISION
from ingressctl.core.status.route_status import SERVED_ANNOTATION
from ingressctl.sources.kserve.checks import canary_sizes
from tests import tiers
from tests.simulator.comparisons import WRONG
from tests.simulator.kserve import rollouts
from tests.simulator.kserve.rollouts import RefusedError
from tests.simulator.manifests import PREREQUISITES, SERVICE


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(6))
def test_a_series_serves_only_accepted_models(seed):
    rollouts.run(seed)


@pytest.mark.soak
@pytest.mark.parametrize("seed", range(6, 200))
def test_many_series_serve_only_accepted_models(seed):
    rollouts.run(seed)


@pytest.fixture
def team():
    with rollouts.start() as team:
        team.load_seconds = lambda: 3
        yield team


def count_revisions(team):
    return len(team.cluster.api.list_kind(KNATIVE_REVISION))


def test_a_rejected_model_cannot_escape(team):
    team.ship_wrong()
    plan, team.annotations[STOP_ANNOTATION] = team.plan, "true"
    with pytest.raises(RefusedError, match="a stop deletes the stable revision"):
        team.commit()
    team.annotations, team.plan = {}, {}
    with pytest.raises(RefusedError, match="removing the plan"):
        team.commit()
    team.plan = plan
    team.revert()

    team.plan = {}
    team.commit()
    team.cluster.settle()
    assert team.stored["spec"] == team.build()["spec"]
    assert list(team.stored["status"]["annotations"]) == [SERVED_ANNOTATION]
    team.predictor, team.allowed = "v9", {"v1", "v9"}
    team.commit()
    team.run_until(lambda: team.reached == {"v9"}, "a later model is stranded")


@pytest.mark.slow
def test_a_plan_is_added_to_a_service_that_has_a_previous_revision(team):
    plan, team.plan = team.plan, {}
    team.commit()
    team.predictor, team.allowed = "v2", {"v1", "v2"}
    team.commit()
    team.cluster.settle()
    team.models, team.accepted, team.allowed = ["v1", "v2"], ["v2"], {"v2"}
    assert PREVIOUS_FIELD in team.revisions

    team.plan = plan
    with pytest.raises(RefusedError, match="add the plan in a commit of its own"):
        team.ship_wrong()
    team.predictor = "v2"
    team.delay_knative()
    team.commit()
    team.ship_wrong()


@pytest.mark.slow
def test_the_revisions_in_the_status_of_kserve_move_no_traffic(team):
    team.ship_good()
    team.cluster.crash()
    retired = dict.fromkeys((STABLE_FIELD, PREVIOUS_FIELD), "m-predictor-00001")
    components = {"predictor": team.revisions | retired}
    team.cluster.api.set_status(
        team.stored, {**team.stored["status"], "components": components}, "x"
    )
    team.cluster.run(30)
    team.cluster.start()
    team.cluster.settle()
    assert team.shares == {"v2": 100}


def test_edits_that_leave_the_pods_alone_create_no_revision_and_no_rollout(team):
    team.ship_good()
    before, writes = count_revisions(team), len(team.cluster.api.writes)
    team.annotations["serving.knative.dev/rollout-duration"] = "0s"
    team.container["runtime"] = PREREQUISITES[1]["metadata"]["name"]
    team.fields["minReplicas"] = 1
    team.commit()
    team.cluster.run(600)
    assert count_revisions(team) == before
    assert team.progress.message == "all steps completed; no gate checked live requests"
    own = [write.subresource for write in team.cluster.api.writes[writes:] if write.ref == SERVICE]
    assert own in (["status"], ["status"] * 2)  # for the new generations of both Services


def test_a_last_step_with_a_pause_can_be_aborted_and_then_promoted(team):
    team.plan["steps"] = [{"weight": 100, "pause": "10m"}]
    team.start_good()
    assert (team.shares, team.percent_field) == ({"v2": 100}, None)
    team.abort()
    team.run_until(lambda: team.reached == {"v1"}, "the abort has no effect")
    team.promote()
    team.run_until(lambda: team.progress.is_complete, "the promotion has no effect")
    assert (team.reached, team.percent_field, count_revisions(team)) == ({"v2"}, None, 2)


def test_a_model_that_failed_its_comparison_can_be_promoted(team):
    team.ship_wrong()
    team.allowed.add(team.predictor)
    team.promote()
    team.run_until(lambda: team.progress.is_complete, "the promotion has no effect")
    assert team.reached == {team.predictor}


@pytest.mark.parametrize("watches_runtimes", tiers.sample([True, False]))
def test_a_runtime_edit_is_checked_even_during_a_step_with_the_controller_down(
    team, watches_runtimes
):
    team.cluster.kserve.watches_runtimes = watches_runtimes
    team.break_runtime()
    assert not team.cluster.warnings
    team.start_good()
    team.cluster.crash()
    team.edit_runtime(WRONG)
    assert not team.cluster.warnings
    team.cluster.run(30)
    team.cluster.start()
    team.run_until(lambda: team.progress.phase == "RolledBack", "there is no rollback")


def test_a_rollout_halts_while_kserve_is_stopped(team):
    team.plan["readyTimeout"] = "90s"
    team.cluster.kserve.stop()
    team.predictor, team.allowed = "v2", {"v1", "v2"}
    team.commit()
    team.run_until(lambda: "IC7218" in team.progress.message, "the rollout does not halt")
    (finding,) = canary_sizes.check_wait(team.stored, team.cluster.api.now())
    assert (finding.code, "has halted" in dict(finding.args)["action"]) == ("IC7218", False)
    writes = len(team.cluster.api.writes)
    team.cluster.run(300)
    assert team.progress.phase == "Progressing"
    assert team.progress.kserve.is_halted
    assert len(team.cluster.api.writes) - writes < 10
    assert "RolloutHalted" in {event.reason for event in team.cluster.events}

    team.cluster.kserve.start()
    team.run_until(lambda: team.progress.is_complete, "the rollout does not resume")
    assert not team.progress.kserve.is_halted
    assert not list(canary_sizes.check_wait(team.stored, team.cluster.api.now()))
    assert team.reached == {"v2"}


def test_a_stopped_service_gets_no_new_model(team):
    team.annotations[STOP_ANNOTATION] = "true"
    team.commit()
    team.cluster.settle()
    team.predictor = "v2"
    with pytest.raises(RefusedError, match="resume the service first"):
        team.commit()


@pytest.mark.slow
def test_a_deleted_knative_service_comes_back(team):
    team.ship_good()
    team.cluster.api.remove(rollouts.PREDICTOR)
    team.cluster.run(10)
    team.run_until(lambda: team.reached == {"v2"}, "the stable revision stays missing")
