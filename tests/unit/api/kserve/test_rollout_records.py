"""The stored progress and record of models, and what is derived from them."""

import pytest

from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.model_records import ModelRecord, Rejection
from ingressctl.api.kserve.pins import rollout_pins
from ingressctl.api.kserve.rollouts import Comparison, Observed, Progress
from ingressctl.api.records import replace

HALF = Progress("predictor", "Progressing", 1, 2, 50, model="a.b@c", kserve=Observed(revision="r"))
HELD = replace(HALF, weight=0, held=True, comparison=Comparison("Pending"))
REJECTED = replace(HALF, phase="RolledBack", weight=0, message="wrong")
COMPLETE = replace(HALF, phase="Succeeded", weight=100)


@pytest.mark.parametrize(
    ("progress", "stage", "share"),
    [
        (replace(HELD, wait="Starting"), "Held", 0),
        (HELD, "Comparing", 0),
        (HALF, "Serving", 50),
        (replace(HALF, wait="Knative", served=10), "Serving", 10),
        (replace(HALF, wait="Crashed", served=0), "Held", 0),
        (replace(HELD, next_stable="earlier", wait="Stable"), "Held", 0),
        (replace(HALF, weight=100, next_stable="r"), "Promoting", 100),
        (rollout_pins.promote(HALF), "Promoting", 50),
        (rollout_pins.abort(HALF, "aborted"), "RollingBack", 50),
        (rollout_pins.abort(HELD, "aborted"), "RolledBack", 0),
        (COMPLETE, "Succeeded", 100),
        (replace(COMPLETE, shortcut="Unchecked"), "Bypassed", 100),
    ],
)
def test_the_stage_and_the_share_follow_from_the_progress(progress, stage, share):
    stored = rollouts.read_progress({"status": rollouts.with_progress({}, progress)})
    assert (stored, stored.stage, stored.share) == (progress, stage, share)


@pytest.mark.parametrize(
    ("progress", "accepted", "rejected"),
    [
        (HALF, 0, 0),
        (COMPLETE, 1, 0),
        (replace(COMPLETE, weight=50), 0, 0),
        (REJECTED, 0, 1),
        (replace(REJECTED, unstarted_spec="hash"), 0, 0),
    ],
)
def test_only_a_verdict_on_the_model_is_recorded(progress, accepted, rejected):
    record = ModelRecord().add_result(progress).add_result(progress)
    assert (len(record.accepted), len(record.rejected)) == (accepted, rejected)


@pytest.mark.parametrize(
    ("other", "is_same"),
    [("a", True), ("a.b", True), ("a.b@c", True), ("a.b@d", False), ("a.x", False)],
)
def test_an_identity_matches_its_shorter_forms(other, is_same):
    assert (
        rollouts.is_same_model("a.b@c", other) == rollouts.is_same_model(other, "a.b@c") == is_same
    )


def test_an_entry_without_a_digest_stands_for_the_first_image():
    record = ModelRecord(("a.b",)).add_digest("a.b@first").add_digest("a.b@c")
    assert record.accepted == ("a.b@first",)
    assert record.assume_digest("a.b", None) == "a.b@first"
    assert record.assume_digest("a.b", REJECTED) == "a.b@c"
    assert not record.add_result(REJECTED).accept("a.b").rejected


def test_accepting_an_image_keeps_the_rejection_of_another_one_with_the_same_tag():
    record = ModelRecord().add_result(REJECTED).accept("a.b@fixed")
    assert record.find_rejection(HALF) == Rejection("a.b@c", 1, "wrong")
