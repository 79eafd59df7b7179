"""Run every case in each of its compatibility modes."""

from __future__ import annotations

from tests.cases import evaluation, field_stage, stages
from tests.cases.autoscaling import runner as autoscaling_runner
from tests.cases.case_loader import CaseRun
from tests.cases.kingress import runner as kingress_runner
from tests.cases.knative import runner as knative_runner
from tests.cases.router import stage as router_stage


def test_case(run: CaseRun) -> None:
    run.validate_keys()
    if run.suite == "field":
        failures = field_stage.evaluate(run)
    elif run.suite == "graph-router":
        failures = router_stage.evaluate(run)
    elif run.suite in kingress_runner.PROVIDERS:
        failures = kingress_runner.evaluate(run)
    elif run.suite in autoscaling_runner.SUITES:
        failures = autoscaling_runner.evaluate(run)
    elif run.suite in knative_runner.SUITES:
        failures = knative_runner.evaluate(run)
    else:
        failures = evaluation.evaluate(run, stages.run_case(run))
    assert not failures, "\n".join(failures)
