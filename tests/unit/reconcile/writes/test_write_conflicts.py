"""Detection of another controller that keeps reverting an object."""

from typing import Any

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core import findings
from ingressctl.reconcile.writes.planner import Apply
from ingressctl.reconcile.writes.write_conflicts import (
    BACKOFF_SECONDS,
    DELETED_BACKOFF_SECONDS,
    MAX_REWRITES,
    WINDOW_SECONDS,
    ConflictTracker,
    build_cleanup_patch,
    list_differing_paths,
)

OWNER = Ref("serving.kserve.io", "InferenceService", "ns", "x")


def stored(version: int, **spec: Any) -> dict[str, Any]:
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {
            "name": "x",
            "namespace": "ns",
            "uid": "u",
            "resourceVersion": str(version),
            "managedFields": [{"manager": "argocd", "time": "2026-01-01T00:00:00Z"}],
        },
        "spec": spec,
    }


def apply(now: dict[str, Any], **wanted: Any) -> Apply:
    body = {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": "x", "namespace": "ns"},
        "spec": wanted,
    }
    return Apply(ref_of(body), body, "u", now, {**now, "spec": wanted})


def codes(contests: ConflictTracker, what: Apply) -> list[str]:
    return [finding.code for finding in contests.get_findings(what.ref)]


def test_persistent_difference_is_trimmed_once_then_reported() -> None:
    """The same body is sent to the same resource version at most twice."""
    contests = ConflictTracker()
    what = apply(stored(1, port=80, extra=1), port=80)
    assert contests.decide(what, OWNER, 0.0) == "apply"
    contests.record_write(what.ref, stored(2, port=80, extra=1), "apply")
    what = apply(stored(2, port=80, extra=1), port=80)
    assert contests.decide(what, OWNER, 1.0) == "trim"
    contests.record_write(what.ref, stored(3, port=80, extra=1), "trim")
    what = apply(stored(3, port=80, extra=1), port=80)
    for again in range(5):
        assert contests.decide(what, OWNER, 2.0 + again) == "leave"
    found = contests.get_findings(what.ref)
    assert [finding.code for finding in found] == ["IC7103"]
    assert "spec.extra" in findings.format_message(found[0])


def test_three_reverts_within_a_minute_trigger_a_backoff() -> None:
    contests = ConflictTracker()
    version, steps = 1, []
    for turn in range(MAX_REWRITES + 1):
        what = apply(stored(version, port=99), port=80)
        steps.append(contests.decide(what, OWNER, turn * (WINDOW_SECONDS / MAX_REWRITES)))
        contests.record_write(what.ref, stored(version + 1, port=80), "apply")
        version += 2
    assert steps == ["apply"] * MAX_REWRITES + ["leave"]
    now = WINDOW_SECONDS
    assert contests.decide(what, OWNER, now) == "leave"
    assert "argocd" in findings.format_message(contests.get_findings(what.ref)[0])
    later = now + BACKOFF_SECONDS + 1
    assert contests.decide(apply(stored(version, port=99), port=80), OWNER, later) == "apply"


def test_new_desired_state_ends_the_conflict() -> None:
    contests = ConflictTracker()
    for turn in range(MAX_REWRITES + 1):
        what = apply(stored(2 * turn + 1, port=99), port=80)
        last = contests.decide(what, OWNER, float(turn))
        contests.record_write(what.ref, stored(2 * turn + 2, port=80), "apply")
    assert last == "leave"
    assert contests.decide(apply(stored(50, port=99), port=81), OWNER, 10.0) == "apply"


def test_infrequent_reverts_are_not_a_conflict() -> None:
    contests = ConflictTracker()
    for turn in range(MAX_REWRITES * 3):
        what = apply(stored(2 * turn + 1, port=99), port=80)
        assert contests.decide(what, OWNER, turn * WINDOW_SECONDS) == "apply"
        contests.record_write(what.ref, stored(2 * turn + 2, port=80), "apply")


def test_repeated_edits_are_not_a_conflict() -> None:
    contests = ConflictTracker()
    for turn in range(MAX_REWRITES * 3):
        what = apply(stored(turn + 1, port=turn), port=turn + 1)
        assert contests.decide(what, OWNER, float(turn)) == "apply"
        contests.record_write(what.ref, stored(turn + 2, port=turn + 1), "apply")
    contests.forget(what.ref)
    assert contests.decide(what, OWNER, 100.0) == "apply"


def test_cleanup_patch_removes_only_stale_fields() -> None:
    now = stored(1, port=80, extra={"a": 1, "b": 2}, rules=[1, 2], kept="x")
    now["metadata"]["labels"] = {"mine": "1", "old": "1"}
    whole = stored(1, port=80, extra={"a": 1}, rules=[1], kept="x")
    whole["metadata"]["labels"] = {"mine": "1"}
    what = Apply(ref_of(now), whole, "u", now, whole)
    assert build_cleanup_patch(what) == {
        "metadata": {"labels": {"old": None}},
        "spec": {"extra": {"b": None}, "rules": [1]},
    }
    assert set(list_differing_paths(what)) == {"metadata.labels", "spec.extra", "spec.rules"}
    assert build_cleanup_patch(Apply(ref_of(now), now, "u", now, now)) == {}


def test_deleting_an_owner_clears_its_conflicts() -> None:
    """Otherwise the history would grow with every service that ever existed."""
    contests = ConflictTracker()
    what = apply(stored(1, port=80), port=81)
    for turn in range(MAX_REWRITES + 1):
        contests.decide(what, OWNER, float(turn))
        contests.record_write(what.ref, stored(10 + turn, port=80), "apply")
    assert codes(contests, what) == ["IC7102"]
    contests.forget_all(OWNER)
    assert codes(contests, what) == []
    assert contests.decide(what, OWNER, 10.0) == "apply"


def test_repeatedly_deleted_object_is_recreated_with_a_short_backoff() -> None:
    """Ten minutes would leave the service without a route, and no backoff would be a hot loop."""
    contests = ConflictTracker()
    gone = Apply(OWNER, {"kind": "x", "spec": {}})
    steps = []
    for second in range(60):
        steps.append(contests.decide(gone, OWNER, float(second)))
        contests.record_write(OWNER, stored(second + 1), "apply")
    assert steps[:3] == ["apply"] * 3
    assert 10 <= steps.count("apply") <= 20
    longest = max(len(rest) for rest in "".join(step[0] for step in steps).split("a"))
    assert longest <= DELETED_BACKOFF_SECONDS
    (found,) = contests.get_findings(OWNER)
    assert "the existence of" in findings.format_message(found)
    assert "10 s" in findings.format_message(found)


def test_cleanup_patch_keeps_the_fields_that_the_update_preserves() -> None:
    current = stored(1, kept="a", stale="b")
    update = replace(apply(current), whole=stored(1, kept="a"))
    assert build_cleanup_patch(update) == {"spec": {"stale": None}}
