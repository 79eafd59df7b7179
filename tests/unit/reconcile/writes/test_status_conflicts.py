"""Detection of another controller that keeps reverting a status."""

from typing import Any

from ingressctl.api.refs import ref_of
from ingressctl.core import findings
from ingressctl.reconcile.writes.status_conflicts import StatusConflictTracker
from ingressctl.reconcile.writes.write_conflicts import (
    BACKOFF_SECONDS,
    MAX_REWRITES,
    WINDOW_SECONDS,
)
from tests.apiserver import builders


def owner(**status: Any) -> dict[str, Any]:
    meta = {**builders.service("iris")["metadata"], "uid": "u"}
    meta["managedFields"] = [
        {"manager": "argocd", "time": "2026-01-02T00:00:00Z"},
        {"manager": "manager", "subresource": "status", "time": "2026-01-01T00:00:00Z"},
    ]
    return {**builders.service("iris"), "metadata": meta, "status": status}


def ready(status: str, time: str = "2026-01-01T00:00:00Z") -> list[dict[str, str]]:
    return [{"type": "Ready", "status": status, "lastTransitionTime": time}]


OURS = {"conditions": ready("True"), "url": "http://iris"}
THEIRS = owner(conditions=ready("False"), url="http://iris")


def fought(contests: StatusConflictTracker) -> list[bool]:
    """Another controller reverts the status immediately, four times."""
    written = []
    for turn in range(MAX_REWRITES + 1):
        ours = {**OURS, "conditions": ready("True", f"2026-01-01T00:00:0{turn}Z")}
        written.append(contests.should_write(THEIRS, ours, turn * WINDOW_SECONDS / MAX_REWRITES))
        contests.record_write(owner(**ours))
    return written


def test_repeatedly_reverted_status_backs_off_with_a_finding() -> None:
    contests = StatusConflictTracker()
    assert fought(contests) == [True] * MAX_REWRITES + [False]
    (found,) = contests.get_findings(ref_of(THEIRS))
    assert found.code == "IC7102"
    text = findings.format_message(found)
    assert text.startswith("manager keeps changing conditions of the status of")
    assert not contests.should_write(THEIRS, OURS, WINDOW_SECONDS + BACKOFF_SECONDS / 2)
    assert contests.should_write(THEIRS, OURS, WINDOW_SECONDS + BACKOFF_SECONDS + 1)
    assert contests.get_findings(ref_of(THEIRS)) == ()


def test_changed_status_is_written_during_backoff() -> None:
    contests = StatusConflictTracker()
    fought(contests)
    assert contests.should_write(THEIRS, {**OURS, "url": "http://rose"}, WINDOW_SECONDS)
    assert contests.get_findings(ref_of(THEIRS)) == ()


def test_flapping_status_is_not_a_conflict() -> None:
    """The desired status differs each time, because pods start and stop."""
    contests = StatusConflictTracker()
    for turn in range(MAX_REWRITES * 4):
        now = {"conditions": ready("True" if turn % 2 else "False")}
        assert contests.should_write(owner(), now, float(turn))
        contests.record_write(owner(**now))


def test_infrequent_reverts_are_not_a_conflict() -> None:
    contests = StatusConflictTracker()
    for turn in range(MAX_REWRITES * 3):
        assert contests.should_write(THEIRS, OURS, turn * WINDOW_SECONDS)
        contests.record_write(owner(**OURS))


def test_status_pruned_by_the_server_is_written_once() -> None:
    contests = StatusConflictTracker()
    wanted = {**OURS, "own": 1}
    assert contests.should_write(owner(), wanted, 0.0)
    contests.record_write(owner(**OURS))
    assert not any(contests.should_write(owner(**OURS), wanted, float(turn)) for turn in range(9))
    assert contests.get_findings(ref_of(THEIRS)) == ()
    contests.forget(ref_of(THEIRS))
    assert contests.should_write(owner(**OURS), wanted, 10.0)


def test_recreated_object_has_no_conflict_history() -> None:
    contests = StatusConflictTracker()
    for turn in range(3 * MAX_REWRITES):
        one = owner()
        one["metadata"]["uid"] = f"u{turn}"
        assert contests.should_write(one, OURS, float(turn))
        assert contests.get_findings(ref_of(one)) == ()
