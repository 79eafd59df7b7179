"""Every case of every suite, under the differences that it is about."""

from __future__ import annotations

from tests.cases import evaluation, field_stage, stages
from tests.cases.case_loader import CaseRun
from tests.cases.router import stage as router_stage


def test_case(run: CaseRun) -> None:
    """The outcome of the case is what it expects."""
    if run.suite == "field":
        faults = field_stage.evaluate(run)
    elif run.suite == "graph-router":
        faults = router_stage.evaluate(run)
    else:
        faults = evaluation.evaluate(run, stages.run_case(run))
    assert not faults, "\n".join(faults)
