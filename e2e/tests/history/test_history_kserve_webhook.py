"""Beside the real KServe, the chart's default webhook makes a revert safe and refuses a rename.

These tests need KServe's programs and manifests; see `e2e.addons.kserve`.
"""

import json
import re
import shlex
import time

import pytest

from e2e.addons import chart, kserve
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.history import kserve_cluster
from e2e.history.kserve_rollouts import Team
from e2e.terminal import Terminal
from ingressctl.api.annotations.keys import ALLOW_EDIT
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION

PARTS = (beds.CONTROLLERS,)
LOAD_SECONDS = 20


@pytest.fixture(scope="module")
def images():
    return kserve.list_images()


@pytest.fixture(scope="module")
def shell(bed, pods):
    kserve_cluster.install(bed)
    kserve.configure(bed, disableIngressCreation=True, disableIstioVirtualHost=True)
    shell = Terminal(bed)
    shell.run(
        "helm install ingressctl templates/chart -n ingressctl --create-namespace --wait"
        " --set replicas=1 --set 'providers={istio,gateway_api}'"
    )
    yield shell
    chart.check_controller_logs(bed)


class ManualTeam(Team):
    """Edits a service that has no plan, and whose models load slowly."""

    def build(self, version):
        predictor = self._build_predictor(version)
        predictor["model"]["env"].append({"name": "READY_AFTER", "value": str(LOAD_SECONDS)})
        probe = {"httpGet": {"path": "/ready", "port": 8080}, "periodSeconds": 1}
        predictor["model"]["readinessProbe"] = probe
        return {
            "apiVersion": "serving.kserve.io/v1beta1",
            "kind": "InferenceService",
            "metadata": {"name": "iris", "annotations": dict(self.annotations)},
            "spec": {"predictor": predictor},
        }

    def commit(self, version):
        self.apply(self.build(version))

    def read_revision(self, field):
        return self.read()["status"]["components"]["predictor"].get(field)

    def _is_steered(self, obj):
        return True


def test_a_revert_gives_the_aborted_canary_no_request(shell):
    team = ManualTeam(shell, "revert")

    def wait_for(field, number):
        name = f"iris-predictor-{number:05}"
        poll.until(name, lambda: team.read_revision(field) == name, seconds=180, interval=1)

    def read_version():
        return team.kubectl("get ksvc iris-predictor -o=jsonpath={.metadata.resourceVersion}")

    with team.serve():
        team.fields = {"canaryTrafficPercent": 0}
        team.commit("bad2")
        wait_for("latestReadyRevision", 2)

        team.fields = {}
        team.commit("v1")
        wait_for("latestCreatedRevision", 3)
        time.sleep(4)
        held = read_version()
        time.sleep(4)
        assert read_version() == held, "KServe and the webhook keep rewriting the Knative Service"
        assert team.read_revision("latestReadyRevision").endswith("2")

        wait_for("latestRolledoutRevision", 3)
        team.expect_only("v1")
    assert team.read_revision("previousRolledoutRevision").endswith("1")


def test_a_rename_needs_the_value_that_check_prints_for_the_files(shell):
    team = ManualTeam(shell, "rename")
    team.annotations = {MODE_ANNOTATION: "Standard"}
    shell.run("kubectl create namespace rename")
    (shell.folder / "old.json").write_text(json.dumps(team.build("v1")))
    team.kubectl("apply -f old.json")
    team.kubectl("wait isvc/iris --for=condition=Ready --timeout=5m")

    team.fields = {"name": "green"}
    stdin = f"-f - <<< {shlex.quote(json.dumps(team.build('v2')))} 2>&1"
    refusal = shell.run(f"! kubectl -n rename apply {stdin}")
    (value,) = re.findall(r"edit-[0-9a-f]{10}", refusal)
    assert "IC7401" in refusal
    assert value in shell.run(f"! ingressctl check -n rename {stdin}")
    assert value in shell.run(f"! ingressctl check --against old.json --setup beside {stdin}")

    team.annotations[ALLOW_EDIT] = value
    team.commit("v2")
    poll.until(
        "KServe has deleted the old predictor",
        lambda: "iris-predictor" not in team.kubectl("get deployments -o=name"),
        seconds=60,
    )
    team.fields, team.annotations = {}, {MODE_ANNOTATION: "Standard"}
    team.commit("v1")  # nothing serves, so the way back is open


def test_a_service_can_be_edited_while_no_replica_responds(shell):
    shell.run("""
        kubectl scale -n ingressctl deployment/ingressctl --replicas=0
        kubectl delete pods -n ingressctl --all
    """)
    team = ManualTeam(shell, "unwatched")
    shell.run("kubectl create namespace unwatched")
    for version, fields in (("v1", {}), ("v2", {"canaryTrafficPercent": 10}), ("v2", {})):
        team.fields = fields
        team.commit(version)
        team.kubectl("wait isvc/iris --for=condition=PredictorReady --timeout=5m")
    poll.until(
        "the promotion",
        lambda: (team.read_revision("latestRolledoutRevision") or "").endswith("2"),
        seconds=180,
        interval=1,
    )
