"""The rollouts-only chart steers the revisions of the real KServe, and leaves safely.

These tests need KServe's programs and manifests; see `e2e.addons.kserve`.
"""

import pytest

from e2e.addons import istio, kserve
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.history import kserve_cluster
from e2e.history.kserve_rollouts import Team
from e2e.terminal import Terminal
from ingressctl.api.kserve import rollout_legacy, rollouts

PARTS = (beds.CONTROLLERS,)


@pytest.fixture(scope="module")
def images():
    return kserve.list_images()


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
    assert rollout_legacy.get_percent(service, "predictor") is None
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


def test_an_uninstall_releases_only_accepted_models(shell):
    rested, rejected = Team(shell, "rested"), Team(shell, "rejected")
    with rested.serve(), rejected.serve():
        rejected.ship("v2")  # KServe does not record this promotion
        rejected.ship_bad("bad3")
        revisions = shell.run("kubectl get revisions -n rested -o=name")
        shell.run("helm uninstall ingressctl -n rollouts")
        assert rollout_legacy.get_percent(rested.read(), "predictor") is None
        assert rollout_legacy.get_percent(rejected.read(), "predictor") == 0
        assert "RolloutStranded" in shell.run("kubectl get events -n rejected")
        assert "route-pins" not in shell.run("kubectl get mutatingwebhookconfigurations")
        rejected.expect_only("v2")
        assert shell.run("kubectl get revisions -n rested -o=name") == revisions

        rested.traffic.versions |= {"v2"}
        rested.commit("v2")
        rested.expect_only("v2")
