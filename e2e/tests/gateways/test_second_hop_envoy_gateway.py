"""The second hop behind Envoy Gateway."""

import pytest

from e2e import second_hop, terminal
from e2e.addons import envoy_gateway
from e2e.bed import bed as beds
from e2e.mesh import scenarios

PARTS = (beds.CONTROLLERS,)
PAGE = terminal.ROOT / "docs" / "gateways" / "envoy-gateway.md"


@pytest.fixture(scope="module")
def shell(bed, pods):
    envoy_gateway.install(bed)
    shell = scenarios.install(bed, PAGE)
    envoy_gateway.expose(bed, "ingressctl")
    second_hop.add_hop(bed, shell)
    return shell


class TestEnvoyGateway(second_hop.Scenarios):
    pass
