"""Beside the real KServe, each caller gets a canary's share after the one edit that is printed.

These tests need KServe's programs and manifests; see `e2e.addons.kserve`.
"""

import pytest

from e2e import callers
from e2e.addons import chart, kserve
from e2e.bed import bed as beds
from e2e.history import kserve_cluster
from e2e.terminal import Terminal

PARTS = (beds.CONTROLLERS,)


@pytest.fixture(scope="module")
def images():
    return kserve.list_images()


@pytest.fixture(scope="module")
def shell(bed, pods):
    kserve_cluster.install(bed)
    kserve.forward_headers(bed, callers.TAG_HEADER)
    kserve_cluster.take_over(bed)
    yield Terminal(bed)
    chart.check_controller_logs(bed)


async def test_every_caller_gets_the_share_after_its_edit(bed, pods, shell, routing):
    namespace, ingress = routing
    kserve.configure(bed, **ingress)
    team = callers.Callers(bed, pods, shell, namespace, is_beside_kserve=True)
    async with team.serve():
        with pytest.raises(AssertionError, match="IC3204"):
            await team.add_canaries(30)
        await team.add_canaries(0)
        assert await team.move_callers() == 3  # the transformer, the graph and the DomainMapping
        await team.run("ingressctl canary $name set 30")
        await team.wait()
        await callers.promote_and_remove(team)
