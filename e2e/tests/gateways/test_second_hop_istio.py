"""The second hop behind Istio's ingress gateway, in a STRICT mesh."""

import pytest

from e2e import second_hop
from e2e.addons import istio_mesh
from e2e.bed import bed as beds
from e2e.mesh import scenarios

PARTS = (beds.CONTROLLERS,)


@pytest.fixture(scope="module")
def shell(bed, pods):
    istio_mesh.install(bed)
    istio_mesh.enable_injection(bed, "default")
    shell = scenarios.install(bed, scenarios.MESH_PAGE)
    second_hop.add_hop(bed, shell)
    return shell


class TestIstio(second_hop.Scenarios):
    pass
