"""Rollout gates read two pods of the built-in gateway, under the roles of one namespace."""

import pytest

from e2e import charts, rollout_gates, second_hop, terminal
from e2e.addons import chart, manifests
from e2e.bed import bed as beds
from e2e.mesh import scenarios

PARTS = (beds.CONTROLLERS,)
FLAGS = (
    "--set gateway.replicas=2,gateway.workers=1,gateway.minimalMetrics=true,namespaces={default}"
)


@pytest.fixture(scope="module")
def shell(bed, pods):
    shell = scenarios.install(bed, terminal.SCALE_TO_ZERO, FLAGS)
    manifests.expose(bed, charts.NAMESPACE, "ingressctl-gateway")
    chart.wait_for_release(bed)
    return shell


@second_hop.each_mode
def test_only_a_good_canary_is_promoted_while_gateway_pods_restart(bed, shell, mode):
    def restart_gateway_pod():
        selector = ("-n", charts.NAMESPACE, "-l", "app.kubernetes.io/component=gateway")
        name = bed.kubectl("get", "pods", *selector, "-o=name").split()[0]
        bed.kubectl("delete", "-n", charts.NAMESPACE, name, "--wait=false")

    rollout = rollout_gates.Rollout(bed, shell, mode.lower(), mode)
    with rollout.serve():
        result = rollout.run("failing", midway=restart_gateway_pod, FAIL_PERCENT="30")
        assert (result.phase, result.step) == ("RolledBack", 1), result
        assert "requests failed; the stable version had 0 of" in result.message

        result = rollout.run("slow", DELAY="1.5")
        assert (result.phase, result.step) == ("RolledBack", 1), result
        assert "requests took longer than 1s" in result.message

        result = rollout.run("good", midway=restart_gateway_pod)
        assert (result.phase, result.inconclusive) == ("Succeeded", 0), result
        assert f"the gates checked {result.requests} requests" in result.message
        assert "IC7203" not in {item["code"] for item in shell.check()}
    assert not [item for item in rollout.traffic.failures if '"failing"' not in item.text]
    chart.check_controllers(bed)


def test_a_hanging_canary_is_rolled_back(bed, shell):
    rollout = rollout_gates.Rollout(bed, shell, "hanging", "Standard")
    with rollout.serve():
        rollout.traffic.timeout = 2
        result = rollout.run("hanging", HANG_EVERY="2")
    assert (result.phase, result.step) == ("RolledBack", 1), result
    assert "gate error-rate: " in result.message
