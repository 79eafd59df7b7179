"""Where the progress and the record of models are stored, and what a restore gets back."""

import pytest

from ingressctl.api.kserve.gate_tallies import Tally
from ingressctl.api.kserve.model_records import ModelRecord
from ingressctl.api.kserve.rollouts import Comparison
from ingressctl.api.records import replace
from ingressctl.api.refs import annotations_of, ref_of
from ingressctl.core.results.outcome import Child, Outcome
from ingressctl.sources.kserve.rollouts import storage
from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.inferenceservice.builders import NOW
from tests.unit.sources.kserve.rollouts.knative_objects import REJECTED
from tests.unit.sources.kserve.rollouts.standard_objects import (
    SERVING,
    build_scope,
    build_service,
)

RECORD = ModelRecord(("stable.model",))
TRANSIENT = {
    "message": "pausing",
    "serving_since": NOW,
    "checked_at": NOW,
    "failures": 1,
    "inconclusive": 1,
    "tallies": {"0:error-rate": Tally(1, NOW)},
    "served": 5,
    "wait": "Crashed",
    "is_stable_down": True,
    "started": "v2",
    "crashes": 1,
    "pod_crashes": {"a": 1},
    "next_stable": "v2",
}
PASSED, UNCLEAR = Comparison("Passed", "all agree"), Comparison("Inconclusive", "timed out")
NO_COPY = [{"write": frozenset({"routes"})}, {"compat": "kserve"}]


def write(progress, mode="Standard", **settings):
    """Return a Deployment, two Services and a Knative Service as they are written."""
    kinds = ("Deployment", "Service", "Service", "KService")
    objects = [builders.owned(kind, f"child-{index}") for index, kind in enumerate(kinds)]
    outcome = Outcome(children=tuple(Child(ref_of(obj), obj, "workloads") for obj in objects))
    scope = replace(build_scope(build_service(), **settings), mode=mode)
    return [child.body for child in storage.write(scope, outcome, progress, RECORD).children]


@pytest.mark.parametrize(("mode", "index"), [("Standard", 1), ("Knative", 3)])
def test_only_the_first_service_has_the_copy(mode, index):
    objects = write(SERVING, mode)
    assert list(filter(annotations_of, objects)) == [objects[index]]


@pytest.mark.parametrize(
    ("stored", "restored"),
    [
        (TRANSIENT, {}),
        ({**REJECTED, "message": "too slow"}, {**REJECTED, "message": "too slow"}),
        ({"comparison": PASSED}, {"comparison": PASSED}),
        ({"comparison": UNCLEAR}, {"comparison": Comparison("Pending")}),
        ({**REJECTED, "comparison": UNCLEAR}, {**REJECTED, "comparison": UNCLEAR}),
    ],
)
def test_a_restore_keeps_verdicts_but_no_times_or_counts(stored, restored):
    scope = build_scope(build_service(), *write(replace(SERVING, **stored)))
    assert storage.read(scope) == (replace(SERVING, **restored), RECORD)


@pytest.mark.parametrize("status", [(SERVING, None), (None, ModelRecord(("newer.model",)))])
def test_any_state_in_the_status_overrides_the_copy(status):
    assert storage.read(build_scope(build_service(*status), *write(SERVING))) == status


@pytest.mark.parametrize("settings", NO_COPY)
def test_a_copy_that_would_go_stale_is_neither_written_nor_read(settings):
    assert not any(map(annotations_of, write(SERVING, **settings)))
    assert storage.read(build_scope(build_service(), *write(SERVING), **settings)) == (None, None)


def test_the_copy_of_the_other_mode_is_not_read():
    assert storage.read(build_scope(build_service(), *write(SERVING, "Knative"))) == (None, None)


@pytest.mark.parametrize(("message", "since"), [("waiting (IC7213)", None), ("waiting", NOW)])
def test_a_stored_wait_for_the_transformers_split_cannot_time_out(message, since):
    obj = build_service(replace(SERVING, message=message, waiting_since=NOW))
    assert storage.read(build_scope(obj))[0].waiting_since == since
