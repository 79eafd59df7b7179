"""The tutorial and its two sequels work as typed on the real KServe, and print what they show.

This test needs KServe's programs and manifests; see `e2e.addons.kserve`.
"""

import pytest

from e2e import terminal, tutorial
from e2e.addons import kserve
from e2e.bed import bed as beds
from e2e.history import kserve_cluster

PARTS = (beds.CONTROLLERS,)


@pytest.fixture(scope="module")
def images():
    return kserve.list_images()


def test_the_tutorial_works_as_typed(bed, pods):
    kserve_cluster.install(bed)
    reader = tutorial.Reader(terminal.Terminal(bed))
    reader.follow(tutorial.CANARY)
    reader.follow(tutorial.CONTROLLER)
    reader.follow(tutorial.PLANS)
    assert "tutorial" not in bed.kubectl("get", "namespaces")
