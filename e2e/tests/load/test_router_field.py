"""Field cases that run a graph's router as a process: under load, idle and at shutdown."""

import pytest

from tests.cases import case_loader
from tests.cases.case_loader import CaseRun
from tests.cases.router import process_cases

RUNS = [*case_loader.load_long_runs()]


def test_there_are_such_cases() -> None:
    assert {run.case["report"] for run in RUNS} == {"F71", "F93"}


@pytest.mark.parametrize("run", RUNS, ids=lambda run: run.id)
def test_a_router_lasts(run: CaseRun) -> None:
    run.validate_keys()
    assert not process_cases.evaluate(run)
