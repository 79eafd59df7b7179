"""The rollouts-only chart on the real KServe and Kourier, without Istio, and under the real Flux.

These tests need those programs and their manifests; see `e2e.addons.kserve`.
"""

import pytest
import yaml

from e2e import terminal, tutorial
from e2e.addons import flux, kourier, kserve
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.history import kserve_cluster
from e2e.history.kserve_rollouts import Team
from ingressctl.api.kserve import rollout_holds, rollouts

PARTS = (beds.CONTROLLERS,)
DEPLOYERS = terminal.ROOT / "docs" / "guides" / "deployers.md"
PLANS = tutorial.PLANS
INSTALL = """
helm upgrade --install ingressctl templates/chart -n ingressctl --create-namespace --wait \
    -f templates/chart/values/rollouts.yaml --set replicas=1
"""
SCALE = "kubectl scale -n ingressctl deployment/ingressctl --replicas"
HOST = "iris-predictor-{}.example.com"
"""Without Istio's VirtualService, only the components have hosts."""
ON_KOURIER = {
    "-n istio-system get service istio-ingressgateway": "-n kourier-system get service kourier",
    "http://iris-tutorial.example.com, and 3": "iris-predictor-tutorial.example.com, and 1",
    "more hosts": "more host",
}
READY, FAILED = "ReconciliationSucceeded", "HealthCheckFailed"


@pytest.fixture(scope="module")
def images():
    return kserve.list_images() | kourier.list_images()


@pytest.fixture(scope="module")
def cluster(bed, pods):
    kserve_cluster.install_on_kourier(bed)
    return terminal.Terminal(bed)


@pytest.fixture
def shell(cluster):
    """Return a shell after the tutorial's installation, even if that test is not selected."""
    if "serviceAnnotationDisallowedList" in cluster.run(INSTALL):  # the chart's notes ask for it
        cluster.run(terminal.read_commands("Keep plans off the pods", PLANS)[0])
    return cluster


def test_the_tutorial_works_with_kouriers_address(cluster):
    reader = tutorial.Reader(cluster)
    reader.follow(tutorial.CANARY, replacements=ON_KOURIER)
    reader.follow(tutorial.CONTROLLER)
    reader.follow(tutorial.PLANS, skipped=("helm uninstall",))
    assert "serviceAnnotationDisallowedList" not in cluster.run(INSTALL)

    assert cluster.check() == []
    for command in (
        "check --show-all",
        "describe isvc/iris",
        "get routes",
        "graph isvc/iris",
        "canary iris status",
        "canary iris tags",
        "explain http://iris-predictor-tutorial.example.com/v1/models/iris",
        "preview -f tutorial/iris.yaml",
        "probe iris",
    ):
        assert "istio" not in cluster.run(f"ingressctl {command} -n tutorial 2>&1").lower(), command
    cluster.run("kubectl delete -f tutorial/iris.yaml --wait=false")


def test_gates_read_kouriers_counters(shell):
    team = Team(shell, "gated", HOST)
    team.plan = {
        "steps": [{"weight": 50, "pause": "20s"}, {"weight": 100}],
        "gates": [{"metric": "error-rate", "max": 0.01}],
        "interval": "10s",
    }
    team.fields = {"timeout": 10}
    with team.serve():
        team.ship_failing("failing2")
        assert "requests failed; the stable version had 0 of" in read_message(team)
        team.ship("v3")
        assert "the gates checked" in read_message(team)
    team.kubectl("delete isvc iris --wait=false")


def read_message(team):
    return rollouts.read_progress(team.read()).message


class FluxTeam(Team):
    """Commits to a repository that Flux deploys with the manual's health checks."""

    def __init__(self, shell, repository, namespace):
        super().__init__(shell, namespace, HOST)
        self.repository = repository
        self.health = yaml.safe_load(terminal.read_block("Flux beside KServe", "yaml", DEPLOYERS))

    def apply(self, manifest):
        timing = {"interval": "10s", "retryInterval": "5s", "timeout": "3m"}
        self.repository.deploy(self.namespace, timing | self.health)
        self.repository.push(manifest)
        poll.until("Flux's sync", lambda: self._has_applied(manifest), seconds=120, interval=1)

    def sync(self):
        self.repository.request_sync()
        poll.until("the sync", self.repository.has_synced, seconds=120, interval=1)

    def expect_verdict(self, reason):
        poll.until(
            reason, lambda: self.repository.read_verdict() == reason, seconds=120, interval=1
        )

    def _has_applied(self, manifest):
        stored = yaml.safe_load(self.kubectl("get isvc iris --ignore-not-found -o=json"))
        return bool(stored) and describe(stored) == describe(manifest)


def describe(service):
    plan = service["metadata"]["annotations"][rollouts.PLAN_ANNOTATION]
    return plan, service["spec"]["predictor"]["model"]["storageUri"]


def test_flux_prunes_no_crd(bed, shell):
    """The CRD gets another group, because KServe owns the real one here."""
    text = (terminal.ROOT / "crds" / "serving.kserve.io_inferencegraphs.yaml").read_text()
    crd = yaml.safe_load(text.replace("serving.kserve.io", "example.com"))
    later = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "later"}}
    shell.run("kubectl create namespace pruned")
    with flux.run(bed) as repository:
        repository.deploy("pruned", {"interval": "1h"})
        for manifest in (crd, later):
            repository.push(manifest)
            poll.until(READY, lambda: repository.read_verdict() == READY, seconds=120, interval=1)
        shell.run(f"kubectl delete kustomization {flux.NAME} -n pruned")
    assert shell.run("kubectl get configmap later -n pruned --ignore-not-found") == ""
    assert "Terminating" not in shell.run("kubectl get crd inferencegraphs.example.com -o=yaml")


def test_flux_shows_a_rollback_and_keeps_an_abort(bed, shell):
    with flux.run(bed) as repository:
        team = FluxTeam(shell, repository, "deployed")
        with team.serve():
            team.expect_verdict(READY)
            team.ship_bad("bad2")
            team.expect_verdict(FAILED)

            team.plan = {"steps": [{"weight": 20}]}
            team.traffic.versions |= {"v3"}
            team.commit("v3")
            team.wait_for("AwaitingApproval", 20)
            revisions = team.kubectl("get revisions -o=name")
            team.plan = {"steps": [{"weight": 20}, {"weight": 50}]}
            team.commit("v3")
            team.wait_for("AwaitingApproval", 50)
            team.expect_verdict(READY)
            assert team.kubectl("get revisions -o=name") == revisions

            advice = shell.run(f"ingressctl canary iris abort -n {team.namespace} 2>&1")
            assert "revert it in Git" in advice
            assert "flux suspend" not in advice
            team.expect_only("v1")
            team.sync()
            team.expect_verdict(FAILED)
            team.wait_for("RolledBack", 0)

            team.commit("v1")
            team.wait_for("Succeeded", 100)
            team.expect_verdict(READY)


def test_an_abort_during_an_outage_outlasts_flux_and_the_controllers_return(bed, shell):
    with flux.run(bed) as repository:
        team = FluxTeam(shell, repository, "outage")
        team.health = {}  # KServe's rollback skips a generation, for which Flux would wait forever
        with team.serve():
            shell.run(f"{SCALE}=0; kubectl delete pods -n ingressctl --all")
            shell.run("ingressctl release-rollouts --outage")
            team.traffic.versions |= {"v2"}
            team.commit("v2")
            team.expect_only("v2")

            team.traffic.versions |= {"v1"}
            advice = shell.run(f"ingressctl canary iris abort -n {team.namespace} 2>&1")
            assert "removing the annotation" not in advice
            team.expect_only("v1")
            stored = team.read()
            assert stored["status"]["observedGeneration"] == stored["metadata"]["generation"] + 1
            team.sync()
            team.expect_only("v1")

            shell.run(f"{SCALE}=1")
            poll.until(
                "the end of the hold",
                lambda: rollout_holds.get_percent(team.read(), "predictor") is None,
                seconds=120,
            )
            team.wait_for("RolledBack", 0)
            team.expect_only("v1")
            assert "RolloutPinLost" not in team.kubectl("get events")
            shell.run(INSTALL)
            team.sync()
            team.expect_only("v1")
            team.ship("v3")
