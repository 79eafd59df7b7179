"""Built-in rollout gates on the built-in gateway, scraped with the chart's PodMonitor."""

import pytest

from e2e import charts, rollout_gates, terminal
from e2e.addons import chart, manifests, monitoring
from e2e.bed import bed as beds
from e2e.mesh import scenarios

PARTS = (beds.CONTROLLERS,)
FLAGS = f"{monitoring.FLAGS} --set gateway.replicas=1,gateway.workers=1"


@pytest.fixture(scope="module")
def shell(bed, pods):
    monitoring.add_crds(bed)
    shell = scenarios.install(bed, terminal.SCALE_TO_ZERO, FLAGS)
    manifests.expose(bed, charts.NAMESPACE, "ingressctl-gateway")
    chart.wait_for_release(bed)
    with monitoring.run(bed):
        yield shell


class TestBuiltInGateway(rollout_gates.Scenarios):
    pass
