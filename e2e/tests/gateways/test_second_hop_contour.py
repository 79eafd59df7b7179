"""The second hop behind Contour."""

import pytest

from e2e import second_hop, terminal
from e2e.bed import bed as beds
from e2e.knative import network_layers
from e2e.mesh import scenarios

PARTS = (beds.CONTROLLERS,)


@pytest.fixture(scope="module")
def shell(bed, pods):
    network_layers.add_contour(bed)
    shell = scenarios.install(bed, terminal.SCALE_TO_ZERO, network_layers.CONTOUR_FLAGS)
    second_hop.add_hop(bed, shell)
    return shell


class TestContour(second_hop.Scenarios):
    pass
