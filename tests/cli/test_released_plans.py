"""After `release-rollouts --outage`, the commands predict KServe, although the release stays."""

import json
from functools import cache
from typing import NamedTuple

import pytest

from ingressctl.api.formats.selectors import EVERYTHING
from ingressctl.api.kserve import rollout_holds
from ingressctl.cluster.rollouts import release_hook
from tests.cli.cli_runner import run
from tests.cli.rollout_states import ROLLOUTS, load, set_version, write
from tests.simulator.api import Client
from tests.simulator.kserve.rollouts import start
from tests.unit.plan.installation.objects import controller

WITH_ROUTES = ("--beside=kserve", "--write=routes,rollouts")
HIDDEN = ()
"""The user may not read the controller's Deployment."""
RELEASED = "handed the plans in Knative mode back to KServe"


class Outage(NamedTuple):
    objects: list
    fix: dict
    is_fix_served: bool


@cache
def record_outage(state):
    """Stop the controller, release its plans, and observe what KServe does with a new model."""
    with start() as team:
        team.ship_good()
        if state == "rejected":
            team.ship_wrong()
        cluster = team.cluster
        cluster.crash()
        client = Client(cluster.api, lambda: 0.5)
        releases = cluster.loop.create_task(release_hook.release_all(client, (), EVERYTHING))
        cluster.run(60)
        assert [item.has_failed for item in releases.result()] == [False]
        objects = json.loads(json.dumps(list(cluster.api.objects.values())))

        fix = set_version(team.build(), "fix")
        team.allowed.add("fix")
        cluster.api.put(rollout_holds.with_hold(fix, "predictor", team.percent_field, ""))
        cluster.run(60)
        return Outage(objects, fix, team.reached == {"fix"})


def run_on(tmp_path, objects, edit, *arguments):
    dump, manifest = write(tmp_path / "dump.yaml", *objects), write(tmp_path / "fix.yaml", edit)
    return run(*arguments, "-f", manifest, "--against", dump)


def install(flags, available=0):
    deployment = controller(*flags, available=available)
    deployment["metadata"]["uid"] = "controller"
    return [deployment] if flags else []


@pytest.mark.parametrize(("state", "is_served"), [("accepted", True), ("rejected", False)])
@pytest.mark.parametrize("flags", [ROLLOUTS, WITH_ROUTES, HIDDEN])
def test_check_passes_a_fix_and_predicts_whether_it_serves(tmp_path, state, is_served, flags):
    outage = record_outage(state)
    objects = [*outage.objects, *install(flags)]
    result = run_on(tmp_path, objects, outage.fix, "check", "-o", "json")
    assert result.code == 0, result.out
    assert "IC7206" not in result.out, "no rollout starts"
    assert "add --setup rollouts" not in result.out
    assert "handed the traffic back to KServe" in result.out
    assert ("IC7219" not in result.out) == is_served

    preview = run_on(tmp_path, objects, outage.fix, "preview", "-o", "human")
    assert ("0% -> 100%" in preview.out) == outage.is_fix_served == is_served


def test_a_stated_set_up_does_not_hide_the_outage(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / ".ingressctl.yaml").write_text("controller: {setup: rollouts}")
    outage = record_outage("accepted")
    result = run_on(tmp_path, [*outage.objects, *install(ROLLOUTS)], outage.fix, "check")
    assert (result.code, RELEASED in result.err, "declares" in result.err) == (0, True, False)


def test_plans_run_again_with_the_first_replica(tmp_path):
    outage = record_outage("rejected")
    objects = [*outage.objects, *install(ROLLOUTS, available=1)]
    result = run_on(tmp_path, objects, outage.fix, "check")
    assert (RELEASED in result.err, "IC7206" in result.out) == (False, True)


def test_a_controller_that_is_down_keeps_its_pins(tmp_path):
    objects, manifest = load("rest")
    result = run_on(tmp_path, [*objects, *install(ROLLOUTS)], set_version(manifest, "fix"), "check")
    assert (RELEASED in result.err, "IC7206" in result.out) == (False, True)


def test_check_of_the_cluster_prints_the_patch_that_ends_a_hold(api, tmp_path):
    api.groups += ("serving.knative.dev",)
    api.manifests += [*record_outage("rejected").objects, *install(ROLLOUTS)]
    kubeconfig = api.kubeconfig(tmp_path / "config", namespace="team-a")
    assert '{"canaryTrafficPercent":null}' in run("check", "--kubeconfig", kubeconfig).out
