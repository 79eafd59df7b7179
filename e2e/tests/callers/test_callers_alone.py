"""Where ingressctl manages the workloads, every caller gets a canary's share without an edit."""

import json

import pytest

from e2e import callers, standalone
from e2e.addons import chart, knative
from e2e.bed import bed as beds
from e2e.history import kserve_cluster
from e2e.terminal import Terminal

PARTS = (beds.CONTROLLERS,)


@pytest.fixture(scope="module")
def shell(bed, pods):
    shell = Terminal(bed)
    shell.run("kubectl apply --server-side -f crds/")
    kserve_cluster.install_knative_on_istio(bed, knative.NAMESPACE)
    standalone.install(shell)
    yield shell
    chart.check_controllers(bed)


@pytest.mark.parametrize("routing", ["istio", "gateway-api"], indirect=True)
async def test_every_caller_gets_the_share(bed, pods, shell, routing):
    namespace, ingress = routing
    shell.run(
        "helm upgrade ingressctl templates/chart -n ingressctl --wait --reuse-values"
        f" --set-json 'configuration={json.dumps({'ingress': ingress})}'"
    )
    team = callers.Callers(bed, pods, shell, namespace)
    async with team.serve():
        await team.add_canaries(30)
        await callers.promote_and_remove(team)
