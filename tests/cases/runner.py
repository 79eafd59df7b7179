"""Run one case with the runner of its suite."""

from tests.cases import evaluation, field_stage, stages
from tests.cases.autoscaling import runner as autoscaling_runner
from tests.cases.case_loader import CaseRun
from tests.cases.kingress import runner as kingress_runner
from tests.cases.knative import runner as knative_runner
from tests.cases.router import stage as router_stage


def evaluate(run: CaseRun) -> list[str]:
    """Return the expectations that the run does not meet."""
    run.validate_keys()
    if run.suite == "field":
        return field_stage.evaluate(run)
    if run.suite == "graph-router":
        return router_stage.evaluate(run)
    if run.suite in kingress_runner.PROVIDERS:
        return kingress_runner.evaluate(run)
    if run.suite in autoscaling_runner.SUITES:
        return autoscaling_runner.evaluate(run)
    if run.suite in knative_runner.SUITES:
        return knative_runner.evaluate(run)
    return evaluation.evaluate(run, stages.run_case(run))
