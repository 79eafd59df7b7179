"""Assertions on rollouts under load, with and without controller crashes."""

import itertools
import os
from collections.abc import Iterator

from e2e.load import snapshots
from e2e.load.rollout import RolloutReport
from e2e.load.runs import RolloutRunner

EVERY_WRITE = bool(os.environ.get("INGRESSCTL_EVERY_WRITE"))
FIRST_WRITE = int(os.environ.get("INGRESSCTL_FIRST_WRITE") or 1)


def assert_unnoticed(report: RolloutReport) -> None:
    """Assert that every request got a complete response."""
    assert report.failures == []
    assert report.cut == []
    assert report.sent == report.answered > 0


def assert_same(report: RolloutReport, undisturbed: RolloutReport) -> None:
    """Assert that a rollout left the same objects as one without crashes."""
    found = snapshots.list_differences(undisturbed.objects, report.objects)
    assert "\n".join(found) == ""


def run_single_crashes(
    runner: RolloutRunner, step: int, *, both_orders: bool = False
) -> Iterator[RolloutReport]:
    """Crash once per rollout, at ever later writes, until a rollout ends before its crash.

    The number of writes varies, because the controller coalesces status updates.
    """
    for place in itertools.count(FIRST_WRITE, step):
        for before in (True, False) if both_orders else (place % 2 == 0,):
            report = runner.run(lambda write, place=place: write == place, before=before)
            if len(report.writes) < place:
                assert place > FIRST_WRITE
                return
            assert report.kills == 1
            yield report
