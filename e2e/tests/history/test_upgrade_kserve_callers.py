"""An upgrade and a rollback under load, beside the real KServe, with a pinned Route."""

import pytest

from e2e import callers
from e2e.addons import kserve
from e2e.bed import bed as beds
from e2e.bed import releases
from e2e.history import kserve_cluster, latest_upgrade
from e2e.history.kserve_rollouts import Team
from e2e.terminal import Terminal
from ingressctl.api.kserve import rollouts

PARTS = (beds.CONTROLLERS,)
RELEASE = releases.LATEST


@pytest.fixture(scope="module")
def images(images):
    return images | kserve.list_images()


async def test_aliases_tags_and_a_pin_keep_serving(bed, pods, released):
    kserve_cluster.install(bed)
    kserve.forward_headers(bed, callers.TAG_HEADER)
    kserve.keep_off_pods(bed, rollouts.PLAN_ANNOTATION)
    kserve.configure(bed, disableIngressCreation=True, disableIstioVirtualHost=True)
    shell = Terminal(bed)
    shell.run(
        f"cd {released} && helm install ingressctl templates/chart -n ingressctl --wait"
        " --create-namespace -f templates/chart/values/beside-kserve.yaml --set replicas=1"
        f" --set 'write={{routes,rollouts}}' {releases.IMAGE_FLAGS}"
    )
    team = callers.Callers(bed, pods, shell, "callers", is_beside_kserve=True)
    await latest_upgrade.check(bed, shell, team, [Team(shell, "pinned")])
