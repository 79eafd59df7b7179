"""The changelog's steps for a release beside the real KServe that has no webhook."""

import pytest

from e2e.addons import chart, kserve
from e2e.bed import bed as beds
from e2e.bed import releases
from e2e.history import defaults_upgrade, kserve_cluster
from e2e.terminal import Terminal

PARTS = (beds.CONTROLLERS,)
RELEASE = releases.LAST_WITHOUT_ALIASES


@pytest.fixture(scope="module")
def images(images):
    return images | kserve.list_images()


async def test_nothing_changes_before_the_steps_and_nothing_fails_in_them(bed, pods, released):
    kserve_cluster.install(bed)
    kserve.configure(bed, disableIngressCreation=True, disableIstioVirtualHost=True)
    shell = Terminal(bed)
    shell.run(
        f"cd {released} && helm install ingressctl templates/chart -n ingressctl --wait"
        " --create-namespace -f templates/chart/values/beside-kserve.yaml --set replicas=1"
        f" {defaults_upgrade.RELEASED}"
    )
    cluster = defaults_upgrade.Cluster(bed, pods, shell, is_beside_kserve=True)
    async with cluster.serve():
        callers = cluster.team.list_caller_pods()
        await cluster.upgrade()
        await cluster.team.check_share(0)
        assert cluster.team.list_caller_pods() == callers

        await cluster.upgrade("--set webhook.enabled=true")
        await cluster.expose_graph()
        assert await cluster.team.move_callers()
        await cluster.team.check_share(defaults_upgrade.SHARE)
        chart.check_controllers(bed)
