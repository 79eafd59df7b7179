"""KServe's own upgrade loses no request beside ingressctl that it serves alone.

A canary serves in each mode meanwhile. `check` evaluates the upgrade, and `preview` predicts the
shares after it. The upgrade leads from the release in the tester's folder to that in its subfolder
`next`, so another folder tests another pair; see `e2e.addons.kserve`.
"""

import contextlib
import json
from collections.abc import Callable
from dataclasses import dataclass

import pytest
import yaml

from e2e.addons import chart, kserve
from e2e.bed import bed as beds
from e2e.bed.bed import Bed
from e2e.history import kserve_cluster, latest_upgrade, load
from e2e.history.kserve_rollouts import Team
from e2e.history.kserve_runner import BesideHistory, KServeService, PredictedHistory, classify
from e2e.history.service import MODES
from e2e.terminal import Terminal
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION

PARTS = (beds.CONTROLLERS,)
CANARIES = {
    "Standard": {"latest": 2, "percent": 20, "canary_name": "blue"},
    "Knative": {"latest": 2, "percent": 20},
}


@dataclass(frozen=True)
class Setup:
    """What runs beside KServe. Each has a cluster of its own, since the upgrade is not undone."""

    name: str
    install: Callable[[Bed, Terminal], object]
    history_class: type = PredictedHistory

    def __str__(self):
        return self.name

    def add_crds(self, bed):
        """Do nothing, because the installation has them."""


def install_rollouts(bed, shell):
    kserve.keep_off_pods(bed, PLAN_ANNOTATION)
    shell.run(kserve_cluster.INSTALL_ROLLOUTS)


ALONE = Setup("alone", lambda *_: None)
ROLLOUTS = Setup("rollouts", install_rollouts)
BESIDE = Setup("beside", lambda bed, _: kserve_cluster.take_over(bed), BesideHistory)
LAYERS = (ALONE, ROLLOUTS, BESIDE)


@pytest.fixture(scope="module")
def images():
    return kserve.list_next_images() | kserve.list_images()


@pytest.fixture(scope="module")
def lost_alone():
    """Provide the kinds of failures that KServe alone had. Without that run, none is excused."""
    return set()


def predict(bed, shell, histories):
    path = shell.folder / "upgrade.yaml"
    path.write_text(yaml.safe_dump_all(kserve.build_upgrade(bed)))
    command = f"ingressctl check -f {path} --against cluster"
    introduced = json.loads(shell.run(f"{command} -o json --exit-zero"))["introduced"]
    assert "IC1701" not in {finding["code"] for finding in introduced}, introduced
    assert "before the change: " in shell.run(f"{command} 2>&1"), "it has found two releases"
    for history in histories:
        history.preview_file(str(path))


def list_failures(histories):
    return [failure for history in histories for failure in history.load.failures]


def describe_loss(failure, earlier):
    """A loss before the upgrade excuses none during it."""
    return failure in earlier, failure.service.mode, *classify(failure)


def test_no_request_is_lost_that_kserve_alone_serves(bed, pods, layer, lost_alone):
    kserve_cluster.install(bed)
    shell = Terminal(bed)
    layer.install(bed, shell)
    services = [KServeService(kserve_cluster.INSTALLATION, mode, mode.lower()) for mode in MODES]
    histories = [layer.history_class(bed, shell, service) for service in services]
    teams = [Team(shell, "pinned")] if layer is ROLLOUTS else []
    with contextlib.ExitStack() as serving:
        for service, history in zip(services, histories, strict=True):
            serving.enter_context(history.serve(load.RATE / 2 / len(MODES)))
            history.run_edit("add a canary", CANARIES[service.mode])
        for team in teams:
            serving.enter_context(latest_upgrade.pause_rollout(team))

        predict(bed, shell, histories)
        earlier = list_failures(histories)
        kserve.upgrade(bed)
        for history in histories:
            history.wait_for_prediction()
        for team in teams:
            team.wait_for("Serving", latest_upgrade.WEIGHT)
        if layer is BESIDE:
            chart.check_controller_logs(bed)

    losses = [(failure, describe_loss(failure, earlier)) for failure in list_failures(histories)]
    if layer is ALONE:
        lost_alone.update(kind for _, kind in losses)
    worse = [failure for failure, kind in losses if kind not in lost_alone]
    assert not worse, "\n".join(load.summarize(worse))
