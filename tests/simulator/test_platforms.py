"""Rollouts under Knative's other settings, and when the platform changes around them."""

import pytest

from ingressctl.api.knative import keys
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.inferenceservices import TAG_ANNOTATION
from ingressctl.api.kserve.rollout_waits import STABLE_LOST
from ingressctl.api.refs import Ref
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.core.kinds import KNATIVE_REVISION, KNATIVE_SERVICE
from ingressctl.plan.describe import traffic_splits
from tests import tiers
from tests.simulator import failures
from tests.simulator.comparisons import WRONG
from tests.simulator.failures import KNATIVE_SETUPS, SETUPS, abort, pause_at
from tests.simulator.installations import build_knative_config
from tests.simulator.manifests import SERVICE
from tests.simulator.pods import NEVER

EAGER_GC = {
    "retain-since-create-time": "disabled",
    "retain-since-last-active-time": "disabled",
    "min-non-active-revisions": "0",
    "max-non-active-revisions": "0",
}
STABLE = Ref(*KNATIVE_REVISION, SERVICE.namespace, "m-predictor-00001")

in_knative_mode = pytest.mark.parametrize("setup", tiers.sample(KNATIVE_SETUPS))


def configure(team, name, data):
    team.cluster.apply(build_knative_config(name, data))
    team.cluster.run(1)


def list_deletions(team):
    deleted = []

    def watch(ref, _, is_deleted):
        if is_deleted and ref.group_kind == KNATIVE_REVISION:
            deleted.append(ref.name)

    team.cluster.api.watchers.append(watch)
    return deleted


@in_knative_mode
def test_an_eager_garbage_collector_deletes_only_retired_revisions(team):
    configure(team, "config-gc", EAGER_GC)
    team.plan |= {"steps": [{"weight": 100}], "readyTimeout": "1m"}
    team.ship_wrong()
    team.ship_good()
    team.propose(seconds=NEVER)
    team.reach("RolledBack")
    deleted = list_deletions(team)
    team.cluster.run(900)
    assert (deleted, team.shares) == ([], {"v3": 100})
    team.predictor = "v3"
    team.ship_good()
    team.cluster.run(30)
    (revision,) = team.cluster.snapshot.list(KNATIVE_REVISION)
    assert keys.NO_GC not in revision["metadata"]["annotations"]


@in_knative_mode
@pytest.mark.parametrize("cause", tiers.sample(["no scale to zero", "HPA class"]))
def test_a_revision_that_keeps_its_pod_makes_room(team, cause):
    if cause == "HPA class":
        team.annotations["autoscaling.knative.dev/class"] = "hpa.autoscaling.knative.dev"
        team.commit()
        team.cluster.run(200)
    else:
        configure(team, "config-autoscaler", {"enable-scale-to-zero": "false"})
    team.plan["steps"] = [{"weight": 100}]
    team.cluster.pods.limit(quota=2)
    team.ship_wrong()
    team.ship_good()
    team.revert()
    assert team.shares == {"v1": 100}


@pytest.mark.slow
@in_knative_mode
def test_a_gradual_knative_rollout_gives_no_rejected_model_a_share(team):
    network = team.cluster.get(build_knative_config("config-network", {}))["data"]
    configure(team, "config-network", {**network, "rollout-duration": "60"})
    team.ship_good()
    team.replace_midway()
    team.revert()
    team.revert()
    assert team.shares == {"v1": 100}


@in_knative_mode
def test_an_abort_works_while_knative_calls_the_stable_revision_unready(team):
    team.fields["minReplicas"] = 2
    team.commit()
    team.cluster.run(200)
    pause_at(team, 50)
    pods = team.cluster.pods
    pods.limit(quota=pods.count_created() - 1)
    pods.evict("v1", 1)
    team.cluster.run(20)
    assert (team.shares, team.progress.share) == ({"v1": 50, "v2": 50}, 50)
    pods.limit(quota=1)  # not even the canary's pods make room
    abort(team)
    team.cluster.run(12)
    assert (team.shares, team.progress.stage) == ({"v1": 100}, "RolledBack")
    pods.limit()
    team.plan["steps"] = [{"weight": 100}]
    team.ship_good()


@in_knative_mode
def test_a_model_that_was_not_rejected_replaces_a_lost_stable_revision(team):
    pause_at(team, 50)
    team.cluster.api.remove(STABLE)
    team.expect_shares({"v2": 100})
    assert team.progress.stage == "Bypassed"


@in_knative_mode
def test_a_rejected_model_does_not_replace_a_lost_stable_revision(team):
    team.ship_wrong()
    team.cluster.api.remove(STABLE)
    team.cluster.run(30)
    assert f"{STABLE_LOST}; revert the model" in team.progress.summary
    assert "promote" not in team.progress.summary
    team.revert()


@pytest.mark.parametrize("setup", tiers.sample(SETUPS))
def test_a_rejection_outlasts_a_new_runtime(team):
    pause_at(team, 50)
    abort(team)
    team.expect_shares({"v1": 100})
    team.cluster.on_change = lambda: None  # the versions get the runtime's suffix
    team.edit_runtime("-next")
    team.cluster.run(200)
    assert team.progress.stage == "RolledBack"
    assert not any(version.startswith("v2") for version in team.reached)
    team.plan["attempt"] = 2
    team.commit()
    team.run_until(lambda: "v2-next" in team.reached, "there is no new try")


@in_knative_mode
def test_a_rejected_runtime_is_named_and_gets_a_new_try(team):
    team.models.append(f"v1{WRONG}")
    team.edit_runtime(WRONG)
    team.reach("RolledBack")
    assert "ServingRuntime" in team.progress.revert_advice
    team.allowed.add("v1-fixed")
    team.models.append("v1-fixed")
    team.edit_runtime("-fixed")
    team.expect_shares({"v1-fixed": 100})


@in_knative_mode
def test_a_promoted_model_is_shown_under_the_tag_latest(team):
    team.annotations[TAG_ANNOTATION] = "true"
    team.commit()
    team.ship_good()
    team.cluster.settle()
    (service,) = team.cluster.api.list_kind(KNATIVE_SERVICE)
    shares = traffic_splits.list_revision_shares(service, team.cluster.snapshot)
    assert {share.variant: share.served for share in shares if share.served} == {"latest": 100}


@in_knative_mode
def test_a_runtime_that_interrupts_a_rollout_gives_it_one_more_try(team):
    pause_at(team, 50)
    team.cluster.on_change = lambda: None  # the versions get the runtime's suffix
    team.models.append("v2-broken")
    team.edit_runtime("-broken")
    team.expect_shares({"v1": 50, "v2-broken": 50})
    abort(team)
    team.reach("RolledBack")
    assert "ServingRuntime" in team.progress.revert_advice
    team.edit_runtime("")
    team.expect_shares({"v1": 50, "v2": 50})
    abort(team)
    team.reach("RolledBack")
    team.models.append("v2-next")
    team.edit_runtime("-next")
    team.cluster.run(200)
    assert (team.progress.stage, team.shares) == ("RolledBack", {"v1": 100})


@in_knative_mode
def test_the_remedy_after_an_interrupted_rollout_starts_the_accepted_model(team):
    pause_at(team, 50)
    team.cluster.on_change = lambda: None  # the versions get the runtime's suffix
    team.models.append("v2-broken")
    team.edit_runtime("-broken")
    team.expect_shares({"v1": 50, "v2-broken": 50})
    abort(team)
    team.reach("RolledBack")
    assert "and any unaccepted edit of the model, which starts" in team.progress.remedy
    team.edit_runtime("")
    team.predictor = "v1"
    team.commit()
    team.run_until(lambda: team.progress.is_complete, "the accepted model does not start")
    team.expect_shares({"v1": 100})


@pytest.mark.parametrize("setup", tiers.sample(SETUPS))
def test_a_canary_that_awaits_approval_is_rolled_back_for_its_crashes(team):
    team.plan = {"steps": [{"weight": 30}], "failureLimit": 2}
    team.start_good()
    team.reach("AwaitingApproval")
    assert team.progress.phase == "Succeeded"
    failures.crash_under_load(team, "v2")
    team.reach("RolledBack")
    assert (team.shares, team.progress.crashes) == ({"v1": 100}, 2)


@pytest.mark.parametrize("setup", tiers.sample(SETUPS))
def test_a_service_without_a_rollout_reports_none(team):
    assert rollouts.read_progress(team.stored) is None or team.progress.is_idle
    assert not [event for event in team.cluster.events if event.reason.startswith("Rollout")]


@pytest.mark.parametrize("setup", ["alone-Knative"])
def test_a_step_stays_while_the_knative_service_has_an_outdated_status(team):
    team.plan = {"steps": [{"weight": 20, "pause": "1m"}, {"weight": 50, "pause": "1h"}]}
    team.start_good()
    team.expect_shares({"v1": 80, "v2": 20})

    def delay_status(write):
        if write.ref.group_kind == KNATIVE_SERVICE and write.subresource:
            raise ApiStatusError(503, "unavailable")

    team.cluster.api.intercept = delay_status
    team.cluster.run(120)
    assert team.shares == {"v1": 50, "v2": 50}
