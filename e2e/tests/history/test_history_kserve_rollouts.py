"""The rollouts-only chart steers the revisions of the real KServe, and leaves safely.

These tests need KServe's programs and manifests; see `e2e.addons.kserve`.
"""

from contextlib import contextmanager

import pytest

from e2e.addons import istio, kserve
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.history import kserve_cluster
from e2e.history.kserve_rollouts import SAMPLE, Team
from e2e.terminal import Terminal
from ingressctl.api.knative import revision_overrides
from ingressctl.api.kserve import rollout_holds, rollouts

PARTS = (beds.CONTROLLERS,)
PODS = 3


@pytest.fixture(scope="module")
def images():
    download = 'case "$1" in *mistyped*) echo "no such model"; exit 1;; esac'
    return kserve.list_images() | {"storage-initializer": ["/bin/sh", "-c", download, "sh"]}


@pytest.fixture(scope="module")
def cluster(bed, pods):
    kserve_cluster.install(bed)
    return Terminal(bed)


@pytest.fixture
def shell(cluster):
    cluster.run(kserve_cluster.INSTALL_ROLLOUTS)
    return cluster


def test_a_series_of_six_models_serves_only_accepted_ones(shell):
    team = Team(shell, "series")
    with team.serve():
        team.ship("v2")
        team.ship_bad("bad3")
        team.ship("v4", midway=team.restart_controller)
        team.ship("v2")
        team.ship_bad("bad5")
        team.ship("v6")
    service = team.read()
    assert rollout_holds.get_percent(service, "predictor") is None
    assert service["status"]["observedGeneration"] == service["metadata"]["generation"]


def test_gates_read_the_gateway_without_prometheus(bed, shell):
    """At first the controller looks for the wrong gateway, so the canary must get no request."""
    istio.add_counters(bed)
    shell.run(kserve_cluster.INSTALL_ROLLOUTS.rstrip() + " --set rolloutGateways={edge/missing}")
    team = Team(shell, "gated")
    team.plan = {
        "steps": [{"weight": 50, "pause": "20s"}, {"weight": 100}],
        "gates": [{"metric": "error-rate", "max": 0.01}],
        "interval": "3s",
    }
    team.fields = {"timeout": 10}

    def read_message():
        return rollouts.read_progress(team.read()).message

    with team.serve():
        team.commit("failing2")
        poll.until("the cause", lambda: "Service edge/missing" in read_message(), seconds=120)
        team.expect_only("v1")
        assert "IC7203" in {item["code"] for item in shell.check()}

        team.traffic.versions |= {"failing2"}
        shell.run(kserve_cluster.INSTALL_ROLLOUTS)
        team.ship_failing("failing2")
        assert "requests failed; the stable version had 0 of" in read_message()
        team.ship("v3", midway=team.restart_controller)
        assert "the gates checked" in read_message()


@contextmanager
def serve_with_one_spare_pod(shell, namespace, steps):
    team = Team(shell, namespace)
    team.plan, team.timeout_seconds = {"steps": steps}, 600
    team.fields = {"minReplicas": PODS, "maxReplicas": PODS}
    with team.serve():
        team.wait_for_pods({"v1": PODS})
        shell.run(f"kubectl create quota pods -n {namespace} --hard=pods={PODS + 1}")
        yield team


def test_an_exchange_under_a_full_quota_keeps_the_need_and_leaves_nothing(shell):
    steps = [{"weight": 50, "pause": "5s"}, {"weight": 100}]
    with serve_with_one_spare_pod(shell, "exchange", steps) as team:
        team.traffic.versions |= {"v2"}
        team.commit("v2")
        team.wait_for_pods({"v2": PODS}, fewest=PODS)
        team.wait_for("Succeeded", 100)
        team.expect_only("v2")
        assert "RolloutExchangeStarted" in shell.run("kubectl get events -n exchange")

        def is_restored():
            objects = shell.run("kubectl get revisions,podautoscalers -n exchange -o=json")
            return revision_overrides.ORIGINALS not in objects

        poll.until("the end of all overrides", is_restored, seconds=300, interval=2)


def test_an_abort_under_a_full_quota_warns_and_returns_every_pod(shell):
    steps = [{"weight": 60, "pause": "6h"}, {"weight": 100}]
    with serve_with_one_spare_pod(shell, "aborted", steps) as team:
        team.traffic.versions |= {"v2"}
        team.commit("v2")
        team.wait_for("Serving", 60)
        assert team.count_pods()["v1"] < PODS

        output = shell.run("ingressctl canary iris abort -n aborted --timeout=3m 2>&1")
        assert "until it has grown back" in " ".join(output.split())
        team.wait_for("RolledBack", 0)
        team.expect_only("v1")
        team.wait_for_pods({"v1": PODS})


def test_an_only_pod_is_replaced_and_comes_back_after_a_wrong_model(shell):
    team = Team(shell, "single")
    team.plan = {**team.plan, "maxSurge": 0, "steps": [{"weight": 100}]}
    team.fields = {"maxReplicas": 1}
    with team.serve(may_be_down=True):
        team.kubectl("create quota pods --hard=pods=1")
        team.ship("v2")
        revert_a_mistyped_uri(shell, team)
        team.ship_bad("bad3")
        team.wait_for_pods({"v2": 1})
        assert "RolloutOutageEnded" in team.kubectl("get events")
        assert "Stopped" in shell.run("ingressctl canary iris status -n single")
        leave_under_a_full_quota(shell, team)


def revert_a_mistyped_uri(shell, team):
    team.ship_bad("mistyped")
    assert "download" in rollouts.read_progress(team.read()).message
    pods = team.kubectl("get pods -o=name")
    team.commit("v2")
    for flags in ("", "--for rollout", "--for condition=Ready"):
        shell.run(f"ingressctl wait isvc/iris -n single --timeout=2m {flags}")
    assert team.kubectl("get pods -o=name") == pods


def leave_under_a_full_quota(shell, team):
    """KServe cannot hold the rejected model back without room for a pod, so the hook does."""
    poll.until(
        "the requests that the outage delayed have ended",
        lambda: team.traffic.have_ended(range(1, team.traffic.sent - SAMPLE)),
        seconds=180,
        interval=1,
    )
    failed_before = len(team.traffic.failures)
    shell.run("helm uninstall ingressctl -n rollouts")
    assert rollout_holds.get_percent(team.read(), "predictor") == 0
    assert "route-pins" not in shell.run("kubectl get mutatingwebhookconfigurations")
    team.expect_only("v2")
    assert team.count_pods() == {"v2": 1}
    assert team.traffic.failures[failed_before:] == []


def test_an_uninstall_releases_only_accepted_models(shell):
    rested, rejected = Team(shell, "rested"), Team(shell, "rejected")
    with rested.serve(), rejected.serve():
        rejected.ship("v2")  # KServe does not record this promotion
        rejected.ship_bad("bad3")
        revisions = shell.run("kubectl get revisions -n rested -o=name")
        shell.run("helm uninstall ingressctl -n rollouts")
        assert rollout_holds.get_percent(rested.read(), "predictor") is None
        assert rollout_holds.get_percent(rejected.read(), "predictor") == 0
        assert "RolloutStranded" in shell.run("kubectl get events -n rejected")
        assert "route-pins" not in shell.run("kubectl get mutatingwebhookconfigurations")
        rejected.expect_only("v2")
        assert shell.run("kubectl get revisions -n rested -o=name") == revisions

        rested.traffic.versions |= {"v2"}
        rested.commit("v2")
        rested.expect_only("v2")
