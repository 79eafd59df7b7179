"""A baseline of files has the stable revision of a Knative canary, although no file shows it."""

from dataclasses import replace

import pytest

from tests.cli import cli_runner
from tests.cli.conftest import alone  # noqa: F401
from tests.simulator import installations
from tests.simulator.gate import measurement
from tests.simulator.gate.repository import Repository
from tests.simulator.manifests import NAMES, Desired, Model

RUNNING = Desired("Knative", "", canary=Model("v2", "blue"))
OTHER = Desired("Standard", "", Model("w1"), names=NAMES._replace(name="n"))
EVERY_GATEWAY = pytest.mark.parametrize("gateway", ["istio", "gateway_api"])


def run(command, gateway, folder, before, *flags, **edits):
    old = Repository(installations.BY_NAME[gateway], before, OTHER)
    new = replace(old, main=replace(before, **edits))
    files = ("-f", measurement.write(folder / "new.json", new.build().values()))
    against = ("--against", measurement.write(folder / "old.json", old.build().values()))
    return cli_runner.run(command, *files, *against, "--setup", "ingressctl", *flags)


@EVERY_GATEWAY
def test_the_main_host_follows_a_change_of_visibility(gateway, tmp_path):
    private = replace(RUNNING, is_private=True)
    done = run("preview", gateway, tmp_path, private, "-o", "traffic", is_private=False)
    assert f"http://{RUNNING.format_host('m')}/*" in done.out
    assert "IC2011" not in done.err


@EVERY_GATEWAY
def test_a_new_model_cannot_escape_the_plan(gateway, tmp_path):
    planned = replace(RUNNING, has_plan=True)
    done = run("check", gateway, tmp_path, planned, has_plan=False, canary=None, stable=Model("v3"))
    assert (done.code, "IC7210" in done.out) == (1, True), done.out


@EVERY_GATEWAY
def test_the_stable_model_is_not_named_after_the_canary(gateway, tmp_path):
    done = run("preview", gateway, tmp_path, RUNNING, "-o", "traffic", percent=50)
    assert "m-predictor-00001.team-a:80 100% -> 50%" in done.out
    assert "m-predictor-00001.team-a:80 serves" not in done.out
