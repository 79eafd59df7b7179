"""Beside the real KServe, an upgrade from 0.9.0, which set no minimum."""

import json

import pytest

from e2e.addons import kserve
from e2e.bed import bed as beds
from e2e.bed import poll, releases
from e2e.history import kserve_cluster
from e2e.history.kserve_rollouts import CONTROLLER, Team
from e2e.terminal import Terminal
from ingressctl.api.knative import revision_overrides
from ingressctl.api.kserve import rollouts

PARTS = (beds.CONTROLLERS,)
RELEASE = releases.LAST_WITHOUT_SIZES


@pytest.fixture(scope="module")
def images(images):
    return images | kserve.list_images()


def test_a_rollout_continues_and_gets_its_minima(bed, pods, released):
    kserve_cluster.install(bed)
    shell, install = Terminal(bed), kserve_cluster.INSTALL_ROLLOUTS.strip()
    shell.run(f"cd {released} && {install} {releases.IMAGE_FLAGS}")
    team = Team(shell, "upgrade")
    team.plan = {"steps": [{"weight": 60, "pause": "6h"}, {"weight": 100}]}
    team.fields = {"minReplicas": 2}

    def list_pods():
        return set(shell.run("kubectl get pods -n upgrade -o=name").split())

    def read_minima():
        revisions = json.loads(shell.run("kubectl get revisions -n upgrade -o=json"))["items"]
        return [item["metadata"]["annotations"][revision_overrides.MIN_SCALE] for item in revisions]

    def wait_for_controller():
        shell.run(f"kubectl rollout status {CONTROLLER} --timeout=5m")

    with team.serve():
        team.fields = {"minReplicas": 1}
        team.traffic.versions |= {"v2"}
        team.commit("v2")
        team.wait_for("Serving", 60)
        began = poll.until(
            "the pause", lambda: rollouts.read_progress(team.read()).serving_since, seconds=60
        )
        before = list_pods()

        shell.run(f"{install} --reset-values")
        wait_for_controller()
        poll.until("a second canary pod", lambda: len(list_pods()) == 4, seconds=120, interval=1)
        team.wait_for("Serving", 60)
        assert (read_minima(), before < list_pods()) == (["2", "2"], True)
        assert rollouts.read_progress(team.read()).serving_since == began
