"""An upgrade and a rollback under load, where ingressctl manages the workloads on Knative."""

from e2e import standalone, terminal
from e2e.addons import knative
from e2e.bed import bed as beds
from e2e.bed import releases
from e2e.callers import TAG_HEADER, Callers
from e2e.history import kserve_cluster, latest_upgrade
from e2e.history.own_rollouts import OwnTeam
from e2e.history.service import MODES
from e2e.mesh import scenarios

PARTS = (beds.CONTROLLERS,)
RELEASE = releases.LATEST


async def test_aliases_tags_and_rollouts_keep_serving(bed, pods, released):
    shell = terminal.Terminal(bed)
    shell.run(f"kubectl apply --server-side -f {released}/crds/")
    kserve_cluster.install_knative_on_istio(bed, knative.NAMESPACE)
    flags = f"{releases.IMAGE_FLAGS} --set configuration.ingress.provider.Standard=istio"
    flags += f" --set 'configuration.extra.router.headers.propagate={{{TAG_HEADER}}}'"
    standalone.install(shell, flags, released)
    bed.apply(scenarios.RUNTIME)
    shell.run(terminal.read_commands("Update the CRDs")[0].splitlines()[0])
    teams = [OwnTeam(shell, mode.lower(), mode) for mode in MODES]
    await latest_upgrade.check(bed, shell, Callers(bed, pods, shell, "callers"), teams)
