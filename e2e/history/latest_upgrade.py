"""Upgrade from the latest release and roll back, while callers use aliases and send tags.

Rollouts wait in the pause of a step meanwhile. No request may fail, and no predictor pod or rollout
may restart.
"""

import asyncio
import contextlib
import json
from collections.abc import Sequence

from e2e import terminal
from e2e.addons import chart
from e2e.bed import poll
from e2e.bed.bed import Bed
from e2e.callers import Callers
from e2e.history import quota_upgrade
from e2e.history.kserve_rollouts import Team
from e2e.terminal import Terminal
from ingressctl.api.kserve import rollouts

_WAITING, _LAST = {"weight": 40, "pause": "6h"}, {"weight": 100}


async def check(bed: Bed, shell: Terminal, callers: Callers, teams: Sequence[Team]) -> None:
    """Deploy on the installed release, and replace its controller twice."""
    with contextlib.ExitStack() as serving:
        for team in teams:
            team.plan = {"steps": [_WAITING, _LAST]}
            serving.enter_context(team.serve())
            _start_rollout(team)
        async with callers.serve():
            await callers.add_canaries(0)
            await callers.move_callers()
            await _set_share(callers, 30)
            async with callers.send_tagged():
                await _upgrade_and_roll_back(bed, shell, callers, teams)


async def _upgrade_and_roll_back(
    bed: Bed, shell: Terminal, callers: Callers, teams: Sequence[Team]
) -> None:
    async def replace_controller(command: str, share: int, *later_weights: int) -> None:
        await asyncio.to_thread(shell.run, command)
        await asyncio.to_thread(chart.wait_for_release, bed)
        # These edits show that the controller has taken over what the other release wrote.
        later = ({"weight": weight} for weight in later_weights)
        await asyncio.to_thread(quota_upgrade.set_steps, teams, _WAITING, *later, _LAST)
        await _set_share(callers, share)
        assert _read_state(bed, teams) == before
        chart.check_controllers(bed)

    before = _read_state(bed, teams)
    await replace_controller(terminal.read_commands("Upgrade the release")[0], 70, 60)
    assert "released" not in bed.kubectl("get", "pods", "-n", "ingressctl", "-o=yaml")
    await replace_controller("helm rollback ingressctl 1 -n ingressctl", 30, 60, 80)
    assert "released" in bed.kubectl("get", "pods", "-n", "ingressctl", "-o=yaml")


def _start_rollout(team: Team) -> None:
    team.traffic.versions |= {"v2"}
    team.commit("v2")
    team.wait_for("Serving", 40)
    poll.until("the pause", lambda: _read_position(team)[-1], seconds=120, interval=1)


async def _set_share(callers: Callers, percent: int) -> None:
    await callers.run(f"ingressctl canary $name set {percent}")
    await callers.wait()
    await callers.check_share(percent)
    await callers.check_tags()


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
