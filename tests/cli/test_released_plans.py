"""After `release-rollouts --outage`, the commands predict KServe, although the release stays."""

import json
from functools import cache
from time import monotonic
from typing import NamedTuple
from unittest import mock

import pytest

from ingressctl.api.formats.selectors import EVERYTHING
from ingressctl.api.kserve import rollout_holds, rollouts
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.refs import annotations_of
from ingressctl.cluster.rollouts import release_hook
from tests import tiers
from tests.apiserver.threaded import ThreadedApiServer
from tests.cli.cli_runner import run
from tests.cli.rollout_states import ROLLOUTS, load, set_version, write
from tests.simulator.api import Client
from tests.simulator.comparisons import WRONG
from tests.simulator.kserve.rollouts import PREDICTOR, start
from tests.simulator.manifests import SERVICE
from tests.unit.plan.installation.objects import controller

WITH_ROUTES = ("--beside=kserve", "--write=routes,rollouts")
HIDDEN = ()
"""The user may not read the controller's Deployment."""
RELEASED = "handed the plans in Knative mode back to KServe"


class Outage(NamedTuple):
    objects: list
    fix: dict
    is_fix_served: bool


def release(cluster):
    cluster.crash()
    client = Client(cluster.api, lambda: 0.5)
    releases = cluster.loop.create_task(release_hook.release_all(client, (), EVERYTHING))
    cluster.run(60)
    assert [item.has_failed for item in releases.result()] == [False]


def deploy_fix(team):
    """Apply a new model and end the hold, while no webhook runs."""
    fix = set_version(team.build(), "fix")
    team.allowed.add("fix")
    team.cluster.api.put(rollout_holds.with_hold(fix, "predictor", None, ""))
    team.cluster.run(60)


@cache
def record_outage(state):
    """Stop the controller, release its plans, and observe what KServe does with a new model."""
    with start() as team:
        team.ship_good()
        if state == "rejected":
            team.ship_wrong()
        cluster = team.cluster
        release(cluster)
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


@pytest.mark.parametrize("flags", [ROLLOUTS, WITH_ROUTES])
def test_no_controller_runs_that_would_ignore_plans_for_lack_of_knative(tmp_path, flags):
    result = run("run", *flags, "--no-knative", f"--kubeconfig={tmp_path / 'missing'}")
    assert (result.code, "--write rollouts conflicts with --no-knative" in result.err) == (2, True)


def test_check_of_the_cluster_prints_the_patch_that_ends_a_hold(api, tmp_path):
    api.groups += ("serving.knative.dev",)
    api.manifests += [*record_outage("rejected").objects, *install(ROLLOUTS)]
    kubeconfig = api.kubeconfig(tmp_path / "config", namespace="team-a")
    assert '{"canaryTrafficPercent":null}' in run("check", "--kubeconfig", kubeconfig).out


class WritableApiServer(ThreadedApiServer):
    async def _dispatch(self, info):
        response = await super()._dispatch(info)
        if info.request.method == "PATCH":
            self.store({"type": "MODIFIED", "object": json.loads(response.body)})
        return response


def run_canary(team, tmp_path, *arguments, flags=ROLLOUTS):
    """Run the command on a copy of the cluster, and then make its writes in the cluster."""
    cluster = team.cluster
    with mock.patch("time.monotonic", monotonic), WritableApiServer() as api:  # the real clock
        api.groups += ("serving.knative.dev",)
        api.manifests += json.loads(json.dumps([*cluster.api.objects.values(), *install(flags)]))
        kubeconfig = api.kubeconfig(tmp_path / "config", namespace=SERVICE.namespace)
        result = run("canary", SERVICE.name, *arguments, "--kubeconfig", kubeconfig)
        edited = next(obj for obj in api.manifests if obj["kind"] == SERVICE.kind)
    assert edited["metadata"]["annotations"] == team.stored["metadata"]["annotations"]
    cluster.api.put({**team.stored, "spec": edited["spec"]})
    cluster.api.set_status(team.stored, edited["status"], "ingressctl-canary")
    cluster.run(60)
    return result


def restart(team):
    """Start the controller, and return every model that gets traffic afterwards."""
    team.cluster.start()
    reached = set()
    for _ in range(300):
        team.cluster.run(2)
        reached |= team.reached
    return reached


@pytest.mark.parametrize("flags", [ROLLOUTS, HIDDEN])
def test_an_abort_of_a_held_model_outlasts_the_outage(tmp_path, flags):
    with start() as team:
        team.start_good()
        release(team.cluster)
        result = run_canary(team, tmp_path, "abort", flags=flags)
        assert (result.code, "warning" in result.err) == (0, False), result.err
        assert "(unchanged)" not in result.out
        assert "(unchanged)" in run_canary(team, tmp_path, "abort", flags=flags).out
        assert restart(team) == {"v1"}
        assert team.progress.phase == "RolledBack"


@pytest.mark.parametrize("history", ["ship_good", "start_good", "ship_wrong"])
def test_an_abort_takes_back_a_model_that_no_controller_has_seen(tmp_path, history):
    with start() as team:
        getattr(team, history)()
        stable = "v2" if history == "ship_good" else "v1"
        release(team.cluster)
        deploy_fix(team)
        assert team.reached == {"fix"}
        result = run_canary(team, tmp_path, "abort", "--timeout=1s")
        assert "the abort is saved" in result.err  # nothing acts on the copy
        assert team.reached == {stable}
        assert restart(team) == {stable}
        assert (team.progress.phase, team.percent_field) == ("RolledBack", None)


def test_a_hold_stays_until_the_webhook_for_routes_is_back():
    with start() as team:
        team.ship_wrong()
        release(team.cluster)
        with mock.patch.object(route_pins, "keep", lambda route, _stored: route):
            team.cluster.start()
            team.cluster.run(30)
            assert (team.percent_field, team.reached) == (0, {"v1"})
        team.run_until(lambda: team.percent_field is None, "the hold stays")
        team.cluster.run(30)
        assert team.reached == {"v1"}


@pytest.mark.parametrize("history", tiers.sample(["ship_good", "start_good", "ship_wrong"]))
@pytest.mark.parametrize("way", ["command", "command and fix", "main webhooks deleted"])
def test_a_returning_controller_does_not_fight_knative(history, way):
    """Only the webhook for pins that are not marked as redundant is left."""

    def keep(route, stored, keep=route_pins.keep):
        is_called = route_pins.REDUNDANT_ANNOTATION not in annotations_of(route)
        return keep(route, stored) if is_called else route

    with start() as team:
        getattr(team, history)()
        cluster = team.cluster
        if way == "main webhooks deleted":
            cluster.crash()
        else:
            release(cluster)
        with mock.patch.object(route_pins, "keep", keep):
            if way == "command and fix":
                deploy_fix(team)
            cluster.start()
            cluster.run(900)
            before = len(cluster.api.writes)
            cluster.run(300)
            assert cluster.api.writes[before:] == []
            assert route_pins.is_pinned(cluster.api.objects[PREDICTOR._replace(kind="Route")])
            served = team.reached
            assert served == {"fix"} or way != "command and fix"
            cluster.apply(set_version(team.build(), f"next{WRONG}"))
            for _ in range(60):
                cluster.run(2)
                assert team.reached == served
            assert team.progress.phase == "RolledBack"


def test_a_later_abort_keeps_the_verdict_of_an_earlier_one(tmp_path):
    with start() as team:
        team.start_good()
        release(team.cluster)
        run_canary(team, tmp_path, "abort")
        deploy_fix(team)
        run_canary(team, tmp_path, "abort", "--timeout=1s")
        restart(team)
        team.commit()
        team.cluster.run(600)
        assert (team.progress.phase, team.reached) == ("RolledBack", {"v1"})


def test_set_and_promote_move_the_traffic_of_a_fix(tmp_path):
    with start() as team:
        team.ship_wrong()
        release(team.cluster)
        team.allowed.add("fix")
        fix = set_version(team.build(), "fix")
        team.cluster.api.put(rollout_holds.with_hold(fix, "predictor", 0, ""))
        team.cluster.run(60)
        assert "once the controller runs again" in run_canary(team, tmp_path, "set", "20").err
        assert team.shares == {"v1": 80, "fix": 20}
        result = run_canary(team, tmp_path, "promote")
        assert (result.code, "was rolled back" in result.err) == (0, False)
        assert team.reached == restart(team) == {"fix"}


@pytest.mark.parametrize("action", ["abort", "promote"])
def test_a_manifest_keeps_its_plan_during_an_outage(tmp_path, action):
    outage = record_outage("rejected")
    objects = [*outage.objects, *install(ROLLOUTS)]
    result = run_on(tmp_path, objects, outage.fix, "canary", SERVICE.name, action)
    assert (result.code, "without -f" in result.err) == (2, True)
    assert rollouts.PLAN_ANNOTATION in (tmp_path / "fix.yaml").read_text()
