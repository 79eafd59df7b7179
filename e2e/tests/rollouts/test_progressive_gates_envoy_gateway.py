"""Built-in rollout gates on Envoy Gateway, scraped with the manual's PodMonitor."""

import pytest

from e2e import rollout_gates, second_hop, terminal
from e2e.addons import chart, envoy_gateway, monitoring
from e2e.bed import bed as beds
from e2e.mesh import scenarios

PARTS = (beds.CONTROLLERS,)
PAGE = terminal.ROOT / "docs" / "gateways" / "envoy-gateway.md"
METRICS = terminal.ROOT / "docs" / "reference" / "metrics.md"
FLAGS = (
    f"{monitoring.FLAGS} --set gateway.secondHop.enabled=true,gateway.replicas=1,gateway.workers=1"
    " --set 'gateway.secretNamespaces={*}'"
)


@pytest.fixture(scope="module")
def shell(bed, pods):
    envoy_gateway.install(bed)
    monitoring.add_crds(bed)
    shell = scenarios.install(bed, PAGE, FLAGS)
    envoy_gateway.expose(bed, "ingressctl")
    chart.wait_for_release(bed)
    bed.apply(terminal.read_block("Scrape Envoy Gateway", "yaml", METRICS))
    with monitoring.run(bed):
        yield shell


class TestEnvoyGateway(rollout_gates.Scenarios):
    @second_hop.each_mode
    def test_gates_follow_a_service_to_the_second_hop(self, bed, shell, mode):
        rollout = rollout_gates.Rollout(bed, shell, f"keys-{mode.lower()}", mode)
        rollout.annotations |= second_hop.put_keys(bed, rollout.name, second_hop.OLD_KEY)
        rollout.traffic.headers = {"x-api-key": second_hop.OLD_KEY}
        with rollout.serve():
            assert "is above 0.01" in rollout.run("broken", STATUS="500").message
            result = rollout.run("good")
            assert result.phase == "Succeeded", result
