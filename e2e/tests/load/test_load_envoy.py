"""A rollout under load through the built-in gateway while the controller is killed.

Envoy outlives each controller, and the next one must resume from the cluster's state alone.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any

import pytest

from e2e.bed import bed as beds
from e2e.bed.bed import Bed
from e2e.load import runs, traffic_paths
from e2e.load.assertions import EVERY_WRITE, assert_same, assert_unnoticed, run_single_crashes
from e2e.load.loop import BackgroundLoop
from e2e.load.rollout import RolloutReport
from e2e.load.runs import RolloutRunner, RolloutTiming
from e2e.pods.runtime import PodRuntime

STEP = 1 if EVERY_WRITE else 17


def lasting(report: RolloutReport) -> RolloutReport:
    """Omit objects that are kept only for open streams, which a new controller cannot know of."""
    stays = report.objects["drained"].keys()
    left = {
        step: {key: _settled(obj) for key, obj in objects.items() if key in stays}
        for step, objects in report.objects.items()
    }
    return replace(report, objects=left)


def _settled(obj: dict[str, Any]) -> dict[str, Any]:
    conditions = (obj.get("status") or {}).get("conditions")
    if conditions is None:
        return obj
    kept = [item for item in conditions if item["type"] != "TrafficSettled"]
    return {**obj, "status": {**obj["status"], "conditions": kept}}


@pytest.fixture(scope="module")
def bed(make_bed: Callable[..., Bed]) -> Bed:
    bed = make_bed((beds.CRDS, beds.CONTROLLERS))
    runs.prepare(bed)
    return bed


@pytest.fixture(scope="module")
def envoy(bed: Bed, pods: PodRuntime) -> Iterator[RolloutRunner]:
    with BackgroundLoop() as loop:
        yield RolloutRunner(bed, loop, traffic_paths.create_envoy_path(bed), RolloutTiming())


@pytest.fixture(scope="module")
def undisturbed(envoy: RolloutRunner) -> RolloutReport:
    return envoy.run()


def test_rollout_drops_no_requests(undisturbed: RolloutReport) -> None:
    assert_unnoticed(undisturbed)


def test_controller_crash_at_every_write_drops_no_requests(
    envoy: RolloutRunner, undisturbed: RolloutReport
) -> None:
    report = envoy.run(lambda _: True)
    assert_unnoticed(report)
    assert_same(lasting(report), lasting(undisturbed))
    assert report.kills >= len(undisturbed.writes) // 2


@pytest.mark.soak
def test_single_controller_crash_drops_no_requests(
    envoy: RolloutRunner, undisturbed: RolloutReport
) -> None:
    for report in run_single_crashes(envoy, STEP):
        assert_unnoticed(report)
        assert_same(lasting(report), lasting(undisturbed))
