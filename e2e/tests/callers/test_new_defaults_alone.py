"""The changelog's steps for a release that manages the workloads and has no webhook."""

import pytest

from e2e import standalone, terminal
from e2e.addons import chart, knative
from e2e.bed import bed as beds
from e2e.bed import releases
from e2e.history import defaults_upgrade, kserve_cluster

PARTS = (beds.CONTROLLERS,)
RELEASE = releases.LAST_WITHOUT_ALIASES


async def test_the_callers_move_and_the_graph_stays_public(bed, pods, released):
    shell = terminal.Terminal(bed)
    shell.run(f"kubectl apply --server-side -f {released}/crds/")
    kserve_cluster.install_knative_on_istio(bed, knative.NAMESPACE)
    flags = f"{defaults_upgrade.RELEASED} --set configuration.ingress.provider.Standard=istio"
    standalone.install(shell, flags, released)
    cluster = defaults_upgrade.Cluster(bed, pods, shell)
    async with cluster.serve():
        shell.run(terminal.read_commands("Update the CRDs")[0].splitlines()[0])
        with pytest.raises(AssertionError, match=r"add --set webhook\.enabled=true"):
            await cluster.upgrade()
        await cluster.upgrade("--set webhook.enabled=true")
        await cluster.team.wait()
        await cluster.team.check_share(defaults_upgrade.SHARE)
        await cluster.expose_graph()
        await cluster.team.wait()
        await cluster.team.check_share(defaults_upgrade.SHARE)
        chart.check_controllers(bed)
