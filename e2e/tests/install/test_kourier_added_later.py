"""A release that was installed before Knative runs plans once Knative is there.

This test needs the programs and manifests of KServe and Kourier; see `e2e.addons.kserve`.
"""

import pytest

from e2e.addons import kourier, kserve
from e2e.bed import bed as beds
from e2e.history import kserve_cluster
from e2e.history.kserve_rollouts import Team
from e2e.terminal import Terminal
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION

PARTS = (beds.CONTROLLERS,)
RESTART_KSERVE = """
kubectl rollout restart -n kserve deployment/kserve-controller-manager
kubectl rollout status -n kserve deployment/kserve-controller-manager --timeout=5m
"""
"""KServe looks for Knative only at its start."""


@pytest.fixture(scope="module")
def images():
    return kserve.list_images() | kourier.list_images()


def test_a_wrong_model_gets_no_request_without_a_helm_upgrade(bed, pods):
    shell = Terminal(bed)
    kserve_cluster.install_without_istio(bed)
    shell.run(kserve_cluster.INSTALL_ROLLOUTS)
    kserve_cluster.install_knative_on_kourier(bed)
    kserve.keep_off_pods(bed, PLAN_ANNOTATION)
    shell.run(RESTART_KSERVE)

    team = Team(shell, "later", "iris-predictor-{}.example.com")
    with team.serve():
        team.ship_bad("bad2")
        team.ship("v3")
    assert shell.check() == []
