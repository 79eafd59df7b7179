"""An upgrade and a rollback of the rollouts-only chart under a full quota, beside KServe."""

import pytest

from e2e.addons import kserve
from e2e.bed import bed as beds
from e2e.bed import releases
from e2e.history import kserve_cluster, quota_upgrade
from e2e.history.kserve_rollouts import Team
from e2e.terminal import Terminal

PARTS = (beds.CONTROLLERS,)
RELEASE = releases.LATEST


@pytest.fixture(scope="module")
def images(images):
    return images | kserve.list_images()


def test_a_shrunken_and_a_parked_revision_stay_and_no_cap_is_left(bed, pods, released):
    kserve_cluster.install(bed)
    shell, install = Terminal(bed), kserve_cluster.INSTALL_ROLLOUTS.strip()
    shell.run(f"cd {released} && {install} {releases.IMAGE_FLAGS}")

    def replace_controller(command):
        (pod,) = shell.run("kubectl get pods -n rollouts -o=name").split()
        shell.run(f"{command}\nkubectl wait {pod} -n rollouts --for=delete --timeout=5m")

    quota_upgrade.check(
        [Team(shell, "shrunken")],
        Team(shell, "parked"),
        upgrade=lambda: replace_controller(f"{install} --reset-values"),
        roll_back=lambda: replace_controller("helm rollback ingressctl 1 -n rollouts"),
    )
