"""Run every case in each of its compatibility modes."""

from tests.cases import runner
from tests.cases.case_loader import CaseRun


def test_case(run: CaseRun) -> None:
    failures = runner.evaluate(run)
    assert not failures, "\n".join(failures)
