"""Updates with `maxSurge: 0`, of a service whose only pod takes all the room."""

import pytest

from ingressctl.api.kserve.rollout_plans import DEFAULT_OUTAGE_TIMEOUT
from tests import tiers
from tests.simulator import failures
from tests.simulator.busy_services import (
    SIZED_SETUPS,
    add_load,
    in_a_sample_of_setups,
    in_each_setup,
)
from tests.simulator.comparisons import COMPARE, ROWS, WRONG
from tests.simulator.failures import KNATIVE_SETUPS
from tests.simulator.pods import NEVER

LOAD_SECONDS, STOP_SECONDS = 60, 30


@pytest.fixture(params=tiers.sample(["quota", "nodes"]))
def room(request):
    return request.param


@pytest.fixture
def team(setup, room):
    def prepare(team):
        team.plan = {"maxSurge": 0, "compare": COMPARE, "steps": [{"weight": 100, "pause": "2m"}]}
        team.fields = {"maxReplicas": 1}

    with failures.start(setup, prepare=prepare) as team:
        pods = team.cluster.pods
        pods.limit(**{room: 1})
        pods.stop_seconds, pods.default_start_seconds = STOP_SECONDS, LOAD_SECONDS
        team.load_seconds = lambda: LOAD_SECONDS
        yield team


def list_outage_events(team):
    reasons = (event.reason for event in team.cluster.events)
    return [reason.removeprefix("RolloutOutage") for reason in reasons if "Outage" in reason]


def list_running(team):
    return [pods.program.version for pods in team.cluster.pods.list_all() if pods.is_ready]


def expect_serving(team, version):
    """Wait until one pod serves, and check that it stays."""
    team.run_until(lambda: list_running(team) == [version], f"{version} has no pod")
    team.expect_shares({version: 100})
    team.cluster.run(300)
    assert (team.shares, list_running(team)) == ({version: 100}, [version])


def expect_only(team, version):
    """Also check that no other pod is asked for, and that the outage's end is reported."""
    expect_serving(team, version)
    assert [pods.program.version for pods in team.cluster.pods.list_all()] == [version]
    assert list_outage_events(team)[-1:] in ([], ["Ended"])


@in_each_setup
def test_the_only_pod_has_all_traffic_at_every_step(team):
    team.plan["steps"] = [{"weight": 10, "pause": "1m"}, {"weight": 50, "pause": "1m"}]
    team.plan["steps"].append({"weight": 100})
    team.propose()
    team.run_until(lambda: team.shares["v2"] == 100, "the canary gets no traffic")
    for _ in range(30):
        assert (team.shares, list_running(team)) == ({"v2": 100}, ["v2"])
        team.cluster.run(5)
    team.reach("Succeeded")
    expect_only(team, "v2")


@in_each_setup
def test_an_only_pod_that_awaits_approval_is_reported_at_100_and_can_be_aborted(team):
    team.plan["steps"] = [{"weight": 50}]
    team.propose()
    team.reach("AwaitingApproval")
    team.cluster.run(300)
    assert (team.shares, team.progress.share) == ({"v2": 100}, 100)
    assert team.progress.stage == "AwaitingApproval"
    expect_only(team, _abort(team))


@in_each_setup
def test_an_only_pod_is_replaced_although_its_autoscaler_wants_more(team, room):
    team.cluster.pods.limit()
    plan = team.plan
    load = add_load(team, pods=1)
    team.plan = plan
    team.cluster.pods.limit(**{room: 1})
    load.change(3)
    team.cluster.run(120)
    team.propose()
    team.reach("Succeeded")
    assert list_running(team) == ["v2"]


MOMENTS = {
    "loading": lambda team: any(pods.is_loading for pods in team.cluster.pods.list_all("v2")),
    "stopping": lambda team: team.cluster.pods.terminating,
    "serving": lambda team: team.shares["v2"] == 100 and team.progress.serving_since,
}


def reach(team, moment):
    team.propose()
    team.run_until(lambda: MOMENTS[moment](team), f"it is never {moment}")


@in_each_setup
def test_the_stable_version_answers_the_samples_first_and_the_new_model_then_serves(team):
    reach(team, "stopping")
    assert team.cluster.compared == ["v1"] * ROWS
    assert "the service has been down since" in team.progress.summary
    expect_only(team, "v2")
    assert set(team.cluster.compared[ROWS:]) == {"v2"}
    assert (team.progress.stage, list_outage_events(team)) == ("Succeeded", ["Started", "Ended"])


@in_each_setup
def test_a_wrong_model_gets_no_request_and_the_earlier_one_serves_again(team):
    team.propose(WRONG)
    team.reach("RolledBack")
    assert "comparison failed" in team.progress.message
    expect_only(team, "v1")


@in_a_sample_of_setups
def test_the_revert_after_a_rollback_stops_no_pod(team):
    team.propose(WRONG)
    team.reach("RolledBack")
    expect_only(team, "v1")
    before = team.cluster.pods.list_all()
    team.predictor, team.canary = "v1", ""
    assert "IC7227" not in team.commit()
    team.cluster.run(300)
    assert team.cluster.pods.list_all() == before
    expect_only(team, team.propose())


@pytest.mark.parametrize("setup", KNATIVE_SETUPS)
def test_the_spec_that_serves_is_that_of_the_last_success(team):
    expect_only(team, team.propose())
    team.propose(WRONG)
    team.reach("RolledBack")
    expect_only(team, "v2")
    before = team.cluster.pods.list_all()
    team.predictor = "v2"
    team.commit()
    team.cluster.run(300)
    assert team.cluster.pods.list_all() == before

    team.predictor = "v1"
    team.allowed.add("v1")
    team.commit()
    expect_only(team, "v1")


@in_a_sample_of_setups
def test_a_model_that_never_starts_is_given_up_without_a_ready_timeout(team):
    team.propose(seconds=NEVER)
    team.cluster.run(DEFAULT_OUTAGE_TIMEOUT.total_seconds() - 60)
    assert team.progress.is_open
    team.reach("RolledBack")
    expect_only(team, "v1")


@in_a_sample_of_setups
def test_a_model_that_crashes_under_load_is_stopped(team):
    team.plan["failureLimit"] = 1
    reach(team, "serving")
    team.cluster.pods.crash("v2")
    team.reach("RolledBack")
    expect_only(team, "v1")
    assert list_outage_events(team) == ["Started", "Ended"] * 2


@in_a_sample_of_setups
def test_nothing_stops_while_the_samples_cannot_be_read(team):
    team.plan["compare"] = {"configMap": "missing"}
    team.propose()
    team.reach("RolledBack")
    assert "ConfigMap missing does not exist" in team.progress.message
    assert (list_running(team), list_outage_events(team)) == (["v1"], [])


@in_a_sample_of_setups
def test_nothing_stops_while_the_gates_cannot_be_read(team):
    team.plan["gates"] = [{"name": "quality", "query": "vector(0)", "max": 1}]
    team.propose()
    team.cluster.run(200)
    assert "prometheus" in team.progress.message.lower()
    assert (list_running(team), list_outage_events(team)) == (["v1"], [])


@pytest.mark.parametrize("setup", tiers.sample(KNATIVE_SETUPS))
@pytest.mark.parametrize("moment", tiers.sample(["at rest", "serving"]))
def test_an_edited_runtime_stops_no_pod_until_the_owner_raises_attempt(team, moment):
    serving = "v1" if moment == "at rest" else "v2"
    if moment == "serving":
        reach(team, moment)
    before = team.cluster.pods.list_all()
    team.models.append(f"{serving}b")
    team.edit_runtime("b")
    team.cluster.run(600)
    assert (team.cluster.pods.list_all(), team.shares) == (before, {serving: 100})
    assert "raise attempt" in team.progress.summary
    team.plan["attempt"] = 2
    team.allowed.add(f"{serving}b")
    team.commit()
    expect_only(team, f"{serving}b")


@pytest.mark.parametrize("setup", KNATIVE_SETUPS)
@pytest.mark.parametrize("fields", tiers.sample([{"timeout": 90}, {"minReplicas": 0}]))
@pytest.mark.parametrize(("serving", "seconds"), tiers.sample([("v2", 20), ("v2", 300), ("v1", 0)]))
def test_an_edit_that_keeps_the_model_gets_the_pod_too(team, fields, serving, seconds):
    if serving == "v2":
        team.propose()
        team.reach("Succeeded")
        team.cluster.run(seconds)
    (before,) = team.cluster.pods.list_all()
    team.fields |= fields
    assert "IC7227" in team.commit()
    team.cluster.run(STOP_SECONDS + LOAD_SECONDS + 30)
    (after,) = team.cluster.pods.list_all()
    assert (after.is_ready, team.shares) == (True, {serving: 100})
    assert after.deployment != before.deployment
    assert list_outage_events(team)[-1] == "Ended"


@pytest.mark.parametrize("setup", tiers.sample(KNATIVE_SETUPS))
def test_an_edit_that_makes_no_revision_stops_no_pod(team):
    before = team.cluster.pods.list_all()
    team.fields["minReplicas"] = 1
    team.commit()
    team.cluster.run(600)
    assert (team.cluster.pods.list_all(), team.progress.stage) == (before, "Succeeded")


@in_a_sample_of_setups
@pytest.mark.parametrize("moment", tiers.sample(["at rest", "serving"]))
def test_an_edit_of_the_plan_stops_no_pod(team, moment):
    if moment == "serving":
        reach(team, moment)
    before = team.cluster.pods.list_all()
    team.plan["interval"] = "1m"
    assert "IC7227" not in team.commit()
    team.cluster.run(600)
    assert team.cluster.pods.list_all() == before
    assert team.is_answering


@in_a_sample_of_setups
def test_a_model_whose_recorded_answers_are_lost_is_not_accepted_unchecked(team):
    team.propose(WRONG)
    team.run_until(lambda: team.cluster.pods.terminating, "no pod stops")
    failures.restart_controller(team, None)
    team.run_until(lambda: list_running(team) == ["v1"], "the stable version does not return")
    team.reach("RolledBack")
    assert team.cluster.compared.count("v1") == 2 * ROWS
    expect_only(team, "v1")


def _abort(team):
    failures.abort(team)
    return "v1"


def _revert(team):
    team.predictor, team.canary = "v1", ""
    team.commit()
    return "v1"


def _restart(team):
    failures.restart_controller(team, None)
    return "v2"


def _remove_plan(team):
    """Beside KServe, the webhook refuses that while the spec has a model that is not accepted."""
    if hasattr(team, "percent_field"):
        return _revert(team)
    team.remove_plan()
    return "v1"


WAYS_OUT = [_abort, _revert, lambda team: team.propose(), _restart, _remove_plan]
CASES = [(setup, way, at) for at in MOMENTS for way in WAYS_OUT for setup in SIZED_SETUPS]


@pytest.mark.parametrize(("setup", "way_out", "moment"), tiers.sample(CASES, 4))
def test_no_way_out_leaves_the_service_without_a_pod(team, way_out, moment):
    reach(team, moment)
    version = way_out(team)
    if way_out is _remove_plan:  # without a plan, the model in the spec asks for a pod again
        expect_serving(team, version)
    else:
        expect_only(team, version)


@in_a_sample_of_setups
def test_the_edit_draws_a_warning(team):
    team.predictor, team.canary = ("v1", "v2") if team.mode == "Standard" else ("v2", "")
    team.allowed.add("v2")
    assert "IC7227" in team.commit()


@in_each_setup
def test_a_plan_that_waits_for_its_first_pod_names_this_remedy_which_works(team):
    del team.plan["maxSurge"]
    team.commit()
    team.propose()
    team.cluster.run(120)
    assert "set maxSurge: 0" in team.progress.summary
    team.plan["maxSurge"] = 0
    team.commit()
    expect_only(team, "v2")


@pytest.mark.parametrize("setup", ["alone-Standard"])
def test_a_promotion_gives_the_pod_to_the_predictor_and_the_next_model_follows(team):
    team.propose()
    expect_only(team, "v2")
    team.accepted.append("v2")
    expect_only(team, team.propose())
    team.predictor, team.canary = "v3", ""
    assert "IC7227" in team.commit()
    team.cluster.run(10)
    expect_only(team, "v3")
    assert team.cluster.pods.list_all()[0].deployment.name == "m-predictor"
