"""The state that a model's history gives its rollout, decided without any Kubernetes object."""

import pytest

from ingressctl.api.kserve import rollout_plans, rollouts
from ingressctl.api.kserve.model_records import ModelRecord
from ingressctl.api.records import replace
from ingressctl.rollouts import verdicts
from ingressctl.rollouts.verdicts import Candidate, History

PLAN = rollout_plans.parse("steps: [{weight: 10}, {weight: 50}, {weight: 100}]")
HALF = replace(rollouts.start_step(PLAN, 2, "next", ""), model="new")
REJECTED = replace(HALF, phase="RolledBack", weight=0, message="it crashed")


def decide(stored, *accepted, attempt=1):
    record = ModelRecord(accepted=("stable", *accepted)).add_result(stored)
    candidate = Candidate(replace(PLAN, attempt=attempt), "next", "new", is_standard=True)
    return verdicts.decide_canary(candidate, History(stored, record, "stable"))


@pytest.mark.parametrize(
    ("stored", "stage", "weight"),
    [
        (None, "Serving", 10),
        (HALF, "Serving", 50),
        (REJECTED, "RolledBack", 0),
        (replace(HALF, model="other"), "Serving", 10),
        (replace(REJECTED, model="other"), "Held", 0),
    ],
)
def test_a_progress_applies_only_to_its_own_model(stored, stage, weight):
    progress = decide(stored)
    assert (progress.stage, progress.weight) == (stage, weight)


def test_another_attempt_ends_a_rejection():
    assert decide(REJECTED, attempt=2).phase == "Progressing"


def test_an_accepted_model_takes_no_steps():
    progress = decide(None, "new")
    assert (progress.stage, progress.weight) == ("Promoting", 100)


@pytest.mark.parametrize(("stored", "stage"), [(HALF, "Bypassed"), (REJECTED, "RolledBack")])
def test_only_a_model_that_was_not_rejected_replaces_a_lost_one(stored, stage):
    assert verdicts.replace_lost_stable(stored, is_lost=True, can_serve=True).stage == stage
