"""Rollouts with little room on a real node, with its scheduler, quota and controllers."""

import pytest

from e2e import charts, terminal
from e2e.addons import manifests
from e2e.node import only_pod, several_pods
from e2e.terminal import SCALE_TO_ZERO, Terminal


@pytest.fixture(scope="module")
def installed(node):
    Terminal(node).run(terminal.read_commands("Install", SCALE_TO_ZERO)[0])
    manifests.expose(node, charts.NAMESPACE, "ingressctl-gateway")
    return node


@pytest.mark.parametrize("limit", ["quota", "node"])
@pytest.mark.parametrize("mode", ["Knative", "Standard"])
def test_a_canary_grows_as_the_stable_version_makes_room(installed, mode, limit):
    several_pods.Rollout(installed, mode, limit).check()


@pytest.mark.parametrize("mode", ["Knative", "Standard"])
def test_an_only_pod_is_replaced_with_no_spare_one(installed, mode):
    only_pod.Updates(installed, mode).check()
