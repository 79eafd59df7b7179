"""The record of a service's models is bounded, and tolerates damage."""

import pytest

from ingressctl.api.kserve import model_records
from ingressctl.api.kserve.model_records import MAX_ENTRIES, ModelRecord, Rejection
from ingressctl.api.kserve.rollouts import MODELS_ANNOTATION, Progress


def test_only_the_latest_entries_are_kept():
    record = ModelRecord()
    for number in range(50):
        failed = Progress("next", "RolledBack", 1, 1, 0, "x" * 5000, model=f"bad{number}")
        record = record.accept(f"good{number}").add_result(failed).use_skip(str(number))
    assert len(record.accepted) == len(record.rejected) == len(record.skips) == MAX_ENTRIES
    assert (record.accepted[-1], record.rejected[-1].model) == ("good49", "bad49")
    assert len(record.encode()) < 4096
    assert model_records.parse({MODELS_ANNOTATION: record.encode()}) == record


@pytest.mark.parametrize(
    "text", ["", "[]", '{"accepted": 1}', '{"rejected": [1]}', '{"suffixes": 1}', None]
)
def test_a_damaged_record_counts_as_missing(text):
    assert model_records.parse({MODELS_ANNOTATION: text}) is None


def test_an_entry_of_0_7_stands_for_one_model():
    record = ModelRecord(("a", "b")).complete("", ["a.1", "a.2"])
    assert record.accepted == ("a.1", "b")


def test_an_entry_of_0_7_in_both_lists_does_not_accept_the_rejected_model():
    record = ModelRecord(("a",), (Rejection("a", 1, "wrong"),))
    assert record.complete("", ["a.2"]) == ModelRecord((), (Rejection("a.2", 1, "wrong"),))
