"""A canary gets no traffic until its comparison has passed, whatever happens in between."""

import copy
from dataclasses import replace

import pytest

from ingressctl.api.refs import Ref, ref_of
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.core.kinds import DEPLOYMENT, SERVICE
from tests import tiers
from tests.simulator import installations, manifests
from tests.simulator.cluster import Cluster
from tests.simulator.comparisons import ROWS
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.manifests import Model
from tests.simulator.rollout import BAD, REQUESTS, RIGHT, Rollout

in_both_modes = pytest.mark.parametrize("mode", tiers.sample(["Standard", "Knative"]))


def check_wrong_then_right(rollout):
    rollout.start(BAD)
    failed = rollout.reach("comparison failed")
    assert (failed.phase, failed.weight, failed.comparison.result) == ("RolledBack", 0, "Failed")
    assert f"{ROWS} of {ROWS} responses differ" in failed.message
    assert "first at rows:1 ($.predictions[0]), rows:2" in failed.message
    rollout.start(RIGHT)
    assert rollout.reach("all steps").comparison.summary == f"{ROWS} of {ROWS} responses agree"
    rollout.cluster.settle()
    assert rollout.shares == {RIGHT: 100}
    assert rollout.reached == {"v1", RIGHT}
    reasons = [event.reason for event in rollout.cluster.events if "Rollout" in event.reason]
    assert reasons[-5:] == [
        "RolloutRolledBack",
        "RolloutComparisonPassed",
        "RolloutStepStarted",
        "RolloutStepStarted",
        "RolloutSucceeded",
    ]


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
@pytest.mark.parametrize("gateway", tiers.sample(installations.BY_NAME))
def test_only_a_canary_with_the_right_answers_gets_traffic(gateway, mode):
    with Cluster(installations.BY_NAME[gateway]) as cluster:
        check_wrong_then_right(Rollout(cluster, mode))


@pytest.mark.slow
def test_it_works_beside_kserve(monkeypatch):
    monkeypatch.setattr(manifests, "MIN_REPLICAS", 1)  # KServe gives the canary one pod
    with KServeCluster("istio") as cluster:
        check_wrong_then_right(Rollout(cluster))


@in_both_modes
def test_a_new_model_is_compared_again(cluster, mode):
    rollout = Rollout(cluster, mode)
    rollout.start(RIGHT)
    rollout.run_until(lambda: rollout.shares.get(RIGHT) == 50)
    rollout.start(BAD)
    rollout.reach("comparison failed")
    assert BAD not in rollout.reached


@pytest.mark.slow
@in_both_modes
def test_a_result_does_not_count_for_a_model_that_came_meanwhile(cluster, mode):
    rollout = Rollout(cluster, mode)
    rollout.start(RIGHT)
    rollout.run_until(lambda: cluster.compared.count(RIGHT) >= ROWS - 1)
    rollout.start(BAD)
    rollout.reach("comparison failed")
    assert rollout.reached == {"v1"}


def test_an_earlier_model_cannot_pass_while_kserve_is_away():
    with KServeCluster("istio") as cluster:
        rollout = Rollout(cluster)
        rollout.start(RIGHT, steps=[{"weight": 0}])
        rollout.reach("all steps")
        cluster.settle()
        cluster.kserve.stop()
        rollout.start(BAD)
        cluster.run(120)
        assert (
            rollout.progress.message == "waiting for KServe to update Deployment m-blue-predictor"
        )
        cluster.kserve.start()
        rollout.reach("comparison failed")
        assert rollout.reached == {"v1"}


@in_both_modes
def test_a_restart_repeats_only_an_unfinished_comparison(cluster, mode):
    rollout = Rollout(cluster, mode)
    rollout.start(RIGHT)
    rollout.run_until(lambda: RIGHT in cluster.compared)
    for is_finished in (False, True):
        cluster.crash()
        cluster.run(2)
        cluster.compared.clear()
        cluster.start()
        rollout.reach("all steps" if is_finished else "pausing")
        assert cluster.compared.count(RIGHT) == (0 if is_finished else ROWS + 1)


@pytest.mark.slow
def test_a_failed_write_does_not_give_a_canary_another_try(cluster):
    def refuse(write):
        raise ApiStatusError(503, "etcd is unavailable")

    rollout = Rollout(cluster)
    rollout.start(BAD)
    rollout.run_until(lambda: BAD in cluster.compared)
    cluster.api.intercept = refuse
    cluster.run(90)
    cluster.api.intercept = lambda _: None
    rollout.reach("comparison failed")
    assert cluster.compared.count(BAD) == ROWS + 1


def test_what_cannot_be_judged_is_tried_again_and_never_passes(cluster):
    rollout = Rollout(cluster)
    cluster.api.remove(ref_of(REQUESTS))
    rollout.start(RIGHT, inconclusiveLimit=2)
    waiting = rollout.reach("ConfigMap requests does not exist (attempt 1 of 2)")
    assert (waiting.phase, waiting.comparison.result) == ("Progressing", "Inconclusive")
    cluster.apply({**REQUESTS, "data": {"rows": '{"instances": [1]}\n{"secret'}})
    failed = rollout.reach("(attempt 2 of 2)")
    assert (failed.phase, "secret" in failed.message) == ("RolledBack", False)
    assert "rows:2" in failed.message
    assert rollout.reached == {"v1"}

    cluster.apply(REQUESTS)
    rollout.start(RIGHT, attempt=2)
    rollout.reach("all steps")


@pytest.mark.slow
@in_both_modes
def test_a_running_rollout_returns_to_zero_when_it_gains_a_comparison(cluster, mode):
    rollout = Rollout(cluster, mode)
    rollout.start(BAD, compare=None)
    assert rollout.reach("pausing").comparison is None  # as earlier releases stored it
    rollout.start(BAD)
    assert rollout.progress.weight == 0
    rollout.reach("comparison failed")


@pytest.mark.slow
def test_removing_the_comparison_releases_a_waiting_canary(cluster):
    rollout = Rollout(cluster)
    cluster.api.remove(ref_of(REQUESTS))
    rollout.start(RIGHT)
    rollout.reach("does not exist")
    rollout.start(RIGHT, compare=None)
    assert rollout.reach("all steps").comparison is None


@pytest.mark.slow
@pytest.mark.parametrize(("version", "text"), [(RIGHT, "pausing"), (BAD, "comparison failed")])
def test_a_result_survives_the_loss_of_the_status(cluster, version, text):
    rollout = Rollout(cluster)
    rollout.start(version)
    before = rollout.reach(text)
    cluster.run(5)
    cluster.crash()
    cluster.compared.clear()
    cluster.api.set_status(cluster.api.objects[manifests.SERVICE], {}, "velero")
    cluster.start()
    after = rollout.reach(text)
    assert (after.comparison, after.weight) == (before.comparison, before.weight)
    assert not cluster.compared


def test_a_service_that_leads_elsewhere_is_not_called():
    with KServeCluster("istio") as cluster:
        rollout = Rollout(cluster)
        rollout.start(RIGHT)
        cluster.kserve.stop()
        cluster.run(0.5)
        service = cluster.api.objects[
            Ref(*SERVICE, manifests.SERVICE.namespace, "m-blue-predictor")
        ]
        alias = {**service["spec"], "type": "ExternalName", "externalName": "other.invalid"}
        cluster.apply({**service, "spec": alias})
        rollout.reach("waiting for Service m-blue-predictor")
        cluster.run(60)
        assert not cluster.compared


@pytest.mark.slow
def test_the_comparison_waits_for_an_update_of_the_stable_version(cluster):
    rollout = Rollout(cluster)
    cluster.pods.start_seconds["v1b"] = 60
    rollout.desired = replace(rollout.desired, stable=Model("v1b"))
    rollout.start(RIGHT)
    rollout.reach("Deployment m-predictor to be available and up to date")
    rollout.reach("put the previous model back in spec.predictor")
    rollout.reach("all steps")
    assert set(cluster.compared) == {"v1b", RIGHT}


@pytest.mark.slow
def test_a_canary_that_loses_its_pods_during_the_comparison_is_still_judged(cluster):
    rollout = Rollout(cluster)
    rollout.start(BAD)
    rollout.run_until(lambda: BAD in cluster.compared)
    ref = Ref(*DEPLOYMENT, manifests.SERVICE.namespace, "m-blue-predictor")
    deployment = copy.deepcopy(cluster.api.objects[ref])
    deployment["status"] |= {"availableReplicas": 0, "conditions": []}
    cluster.api.watchers.remove(cluster.pods._watch)
    cluster.api.set_status(deployment, deployment["status"], "kubelet")
    rollout.reach("to have an available pod")
    assert rollout.reach("comparison failed").phase == "RolledBack"


@pytest.mark.slow
def test_a_dry_run_calls_no_model(cluster):
    rollout = Rollout(cluster)
    rollout.start(RIGHT)
    rollout.reach("comparing")
    cluster.crash()
    options = replace(cluster.installation.options, dry_run=True)
    cluster.installation = replace(cluster.installation, options=options)
    cluster.start()
    cluster.run(60)
    assert not cluster.compared
