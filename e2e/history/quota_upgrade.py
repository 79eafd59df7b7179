"""Upgrade from the latest release and roll back, while rollouts hold overrides under a full quota.

No request may fail. The upgrade must keep every pod and position, and the rollback no cap.
"""

import json
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from typing import Any

from e2e.bed import poll
from e2e.history.kserve_rollouts import Team
from ingressctl.api.knative import revision_overrides
from ingressctl.api.kserve import rollouts

PODS = 3
WINDOW_SECONDS = 120
"""The autoscaler's window, for which a cap lasts. The rollback must begin within it."""
REST_SECONDS = 20
_WAITING = {"weight": 60, "pause": "6h"}
_PASSED = {"weight": 60, "pause": "1s"}
_NEXT = {"weight": 90, "pause": "6h"}
_LAST = {"weight": 100}


def check(
    shrunken: Sequence[Team],
    parked: Team,
    upgrade: Callable[[], object],
    roll_back: Callable[[], object],
    succeeded: Sequence[Team] = (),
) -> None:
    """Run the rollouts on the installed release. Each callback returns once its controller runs.

    The `succeeded` ones have a Standard-mode canary with all traffic.
    """
    teams = [*shrunken, *succeeded, parked]
    for team in succeeded:
        team.plan, team.fields = {"steps": [_LAST]}, {"maxReplicas": PODS}
    for team in shrunken:
        team.plan, team.timeout_seconds = {"steps": [_WAITING, _LAST]}, 600
        team.fields = {"minReplicas": PODS, "maxReplicas": PODS}
        team.annotations["autoscaling.knative.dev/window"] = f"{WINDOW_SECONDS}s"
    parked.plan = {**parked.plan, "steps": [_WAITING, _LAST]}
    with ExitStack() as serving:
        for team in teams:
            serving.enter_context(team.serve())
        for team in succeeded:
            team.ship("v2")
        maxima = list(map(_read_canary_maximum, succeeded))
        _start_rollouts(shrunken, parked)
        before = [_read_state(team) for team in teams]

        upgrade()
        set_steps(shrunken, _WAITING, _NEXT, _LAST)
        time.sleep(REST_SECONDS)
        assert [_read_state(team) for team in teams] == before
        assert _has_parked_revision(parked)
        assert all(_read_canary_maximum(team) == PODS for team in succeeded)

        set_steps(shrunken, _PASSED, _NEXT, _LAST)
        _wait_for_each("a cap", shrunken, _has_cap)
        roll_back()
        _wait_for_each("the end of the cap", shrunken, lambda team: not _has_cap(team))
        set_steps(shrunken, _PASSED, _NEXT, {"weight": 95}, _LAST)
        for team in shrunken:
            progress = rollouts.read_progress(team.read())
            assert progress
            assert (progress.phase, progress.step) == ("Progressing", 2)
        assert list(map(_read_state, (*succeeded, parked))) == before[len(shrunken) :]
        assert list(map(_read_canary_maximum, succeeded)) == maxima
        assert _has_parked_revision(parked)

        for team in shrunken:
            team.commit("v1")
        for team in shrunken:
            team.wait_for_pods({"v1": PODS})


def _start_rollouts(shrunken: Sequence[Team], parked: Team) -> None:
    for team in shrunken:
        team.wait_for_pods({"v1": PODS})
        team.kubectl(f"create quota pods --hard=pods={PODS + 1}")
        team.traffic.versions |= {"v2"}
        team.commit("v2")
    parked.kubectl("create quota pods --hard=pods=2")
    parked.ship_bad("bad2")
    parked.traffic.versions |= {"v3"}
    parked.commit("v3")  # it needs the rejected revision's pod
    for team in filter(_list_stable_hpas, shrunken):
        # The test cluster has no metrics, without which an HPA does not follow its minimum down.
        team.kubectl("wait hpa/iris-predictor --for=jsonpath={.spec.minReplicas}=2 --timeout=4m")
        team.kubectl("scale deployment/iris-predictor --replicas=2")
    for team in (*shrunken, parked):
        pods = {"v1": 1, "v3": 1} if team is parked else {"v1": 2, "v2": 2}
        team.wait_for("Serving", 60)
        team.wait_for_pods(pods)
    _wait_for_each("the pause", (*shrunken, parked), lambda team: _read_state(team)[-1])
    assert _has_parked_revision(parked)


def set_steps(teams: Sequence[Team], *steps: dict[str, Any]) -> None:
    """Edit the plans, and wait until the running controller has stored their length."""

    def is_stored(team: Team) -> bool:
        progress = rollouts.read_progress(team.read())
        return progress is not None and progress.steps == len(steps)

    for team in teams:
        team.plan = {"steps": steps}
        team.commit("v2")
    _wait_for_each("the edited plan", teams, is_stored)


def _wait_for_each(what: str, teams: Sequence[Team], condition: Callable[[Team], object]) -> None:
    poll.until(what, lambda: all(map(condition, teams)), seconds=300, interval=1)


def _list(team: Team, kinds: str) -> list[dict[str, Any]]:
    return list(json.loads(team.kubectl(f"get {kinds} -o=json"))["items"])


def _list_stable_hpas(team: Team) -> list[dict[str, Any]]:
    return _list(team, "hpa --field-selector=metadata.name=iris-predictor")


def _read_canary_maximum(team: Team) -> int:
    (autoscaler,) = _list(team, "hpa --field-selector=metadata.name=iris-v2-predictor")
    return int(autoscaler["spec"]["maxReplicas"])


def _list_pods(team: Team) -> set[str]:
    return {pod["metadata"]["uid"] for pod in _list(team, "pods")}


def _read_state(team: Team) -> tuple[object, ...]:
    """Return the pods, and the rollout's stage, step, share and start of the pause."""
    progress = rollouts.read_progress(team.read())
    assert progress
    return _list_pods(team), progress.stage, progress.step, progress.share, progress.serving_since


def _has_parked_revision(team: Team) -> bool:
    return any(map(revision_overrides.is_parked, _list(team, "revisions,podautoscalers")))


def _has_cap(team: Team) -> bool:
    """Return whether a revision or the predictor's HPA has another maximum than the user's."""
    maxima = [
        int(item["metadata"]["annotations"][revision_overrides.MAX_SCALE])
        for item in _list(team, "revisions,podautoscalers")
    ]
    maxima += (item["spec"]["maxReplicas"] for item in _list_stable_hpas(team))
    return set(maxima) != {PODS}
