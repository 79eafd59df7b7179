"""Upgrade from the latest release and roll back, while callers use aliases and send tags.

Rollouts wait in the pause of a step meanwhile, and one alias is in its fallback. No request may
fail, no host may open, no predictor pod or rollout may restart, and no served spec may be lost.
"""

import asyncio
import contextlib
import json
from collections.abc import Iterator, Sequence

import pytest

from e2e import terminal
from e2e.addons import chart
from e2e.bed import poll
from e2e.bed.bed import Bed
from e2e.callers import Callers
from e2e.history import quota_upgrade
from e2e.history.kserve_rollouts import Team
from e2e.terminal import Terminal
from ingressctl.api.kserve import rollouts
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.status import route_status

WEIGHT = 40
_WAITING, _LAST = {"weight": WEIGHT, "pause": "6h"}, {"weight": 100}


async def check(bed: Bed, shell: Terminal, callers: Callers, teams: Sequence[Team]) -> None:
    """Deploy on the installed release, and replace its controller twice."""
    with contextlib.ExitStack() as serving:
        for team in teams:
            serving.enter_context(pause_rollout(team))
        cut_off = callers.copy_to("fallback", ("front",))
        async with callers.serve(), cut_off.serve():
            for group in (callers, cut_off):
                await group.add_canaries(0)
                await group.move_callers()
                await _set_share(group, 30)
            lost = await _fall_back(cut_off)
            async with callers.send_tagged(), callers.watch_closed_hosts():
                await _upgrade_and_roll_back(bed, shell, callers, cut_off, teams)
    if lost:
        pytest.xfail(f"before the upgrade, 0.14.0 closed a route that was in use: {lost[:3]}")


async def _upgrade_and_roll_back(
    bed: Bed, shell: Terminal, callers: Callers, cut_off: Callers, teams: Sequence[Team]
) -> None:
    async def replace_controller(command: str, share: int, *later_weights: int) -> None:
        await asyncio.to_thread(shell.run, command)
        await asyncio.to_thread(chart.wait_for_release, bed)
        # These edits show that the controller has taken over what the other release wrote.
        later = ({"weight": weight} for weight in later_weights)
        await asyncio.to_thread(quota_upgrade.set_steps, teams, _WAITING, *later, _LAST)
        await _set_share(callers, share)
        await cut_off.wait_for_fallback()
        assert _read_state(bed, teams) == before
        assert _list_served_specs(bed) >= served
        chart.check_controllers(bed)

    before, served = _read_state(bed, teams), _list_served_specs(bed)
    assert len(served) > len({ref for ref, _ in served}), "a service has several"
    await replace_controller(terminal.read_commands("Upgrade the release")[0], 70, 60)
    assert "released" not in bed.kubectl("get", "pods", "-n", "ingressctl", "-o=yaml")
    await replace_controller("helm rollback ingressctl 1 -n ingressctl", 30, 60, 80)
    assert "released" in bed.kubectl("get", "pods", "-n", "ingressctl", "-o=yaml")


@contextlib.contextmanager
def pause_rollout(team: Team) -> Iterator[None]:
    """Serve a team's model, with its successor in the pause of a step."""
    team.plan = {"steps": [_WAITING, _LAST]}
    with team.serve():
        team.traffic.versions |= {"v2"}
        team.commit("v2")
        team.wait_for("Serving", WEIGHT)
        poll.until("the pause", lambda: _read_position(team)[-1], seconds=120, interval=1)
        yield


async def _fall_back(callers: Callers) -> list[str]:
    """Put an alias into its fallback, and return the requests that met its closed route.

    The earlier release does not replace the callers' pods, so this does.
    """
    assert callers.take_failures() == []
    await callers.add_policy()
    pods = await callers.run("kubectl get pods --selector=component=transformer -o=name")
    restart = json.dumps({"spec": {"transformer": {"annotations": {"example.com/restart": "1"}}}})
    await callers.run(f"kubectl patch isvc $name --type=merge -p '{restart}'")
    await callers.run(f"kubectl wait --for=delete --timeout=4m {' '.join(pods.split())}")
    await callers.wait_for_fallback()
    lost = callers.take_failures()
    assert all("text='404 " in failure for failure in lost), lost
    return lost


async def _set_share(callers: Callers, percent: int) -> None:
    await callers.run(f"ingressctl canary $name set {percent}")
    await callers.wait()
    await callers.check_share(percent)
    await callers.check_tags()


def _list_served_specs(bed: Bed) -> set[tuple[Ref, str]]:
    """Return the hash of each spec to which a service may return."""
    found = set()
    for obj in json.loads(bed.kubectl("get", "isvc", "-A", "-o=json"))["items"]:
        text = obj["status"].get("annotations", {}).get(route_status.SERVED_ANNOTATION, "[]")
        found |= {(ref_of(obj), entry["spec"]) for entry in json.loads(text)}
    return found


def _read_position(team: Team) -> tuple[object, ...]:
    progress = rollouts.read_progress(team.read())
    assert progress
    return progress.stage, progress.step, progress.share, progress.serving_since


def _read_state(bed: Bed, teams: Sequence[Team]) -> tuple[object, ...]:
    """Return the predictors' pods, the traffic of Knative's Routes, and each rollout's position."""
    pods = bed.kubectl("get", "pods", "-A", "--selector=component=predictor", "-o=name")
    routes = json.loads(bed.kubectl("get", "routes.serving.knative.dev", "-A", "-o=json"))["items"]
    assert pods
    assert routes
    traffic = [route["spec"]["traffic"] for route in routes]
    return pods.split(), traffic, list(map(_read_position, teams))
