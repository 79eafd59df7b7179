"""An upgrade and a rollback under a full quota, in both deployment modes without KServe."""

from e2e import terminal
from e2e.addons import chart
from e2e.bed import bed as beds
from e2e.bed import releases
from e2e.history import installations, quota_upgrade
from e2e.history.own_rollouts import OwnTeam
from e2e.history.service import MODES

PARTS = (beds.CONTROLLERS,)
RELEASE = releases.LATEST


def test_a_shrunken_and_a_parked_revision_stay_and_no_cap_is_left(bed, pods, released):
    shell = installations.ENVOY.install(bed, "--set image.tag=released", released)

    def upgrade():
        shell.run(terminal.read_commands("Update the CRDs")[0])
        shell.run(terminal.read_commands("Upgrade the release")[0])
        chart.wait_for_release(bed)

    def roll_back():
        chart.check_controllers(bed)
        shell.run("helm rollback ingressctl 1 -n ingressctl")
        chart.wait_for_release(bed)

    shrunken = [OwnTeam(shell, mode.lower(), mode) for mode in MODES]
    parked, succeeded = OwnTeam(shell, "parked", "Knative"), OwnTeam(shell, "full", "Standard")
    quota_upgrade.check(shrunken, parked, upgrade, roll_back, [succeeded])
