"""Check the result of a case against its expectations. Also used by the e2e tests."""

from typing import Any

import yaml

from ingressctl.api.refs import Raw, ref_of
from tests.cases import admission_stage, comparison, graph_stage, projections, render_stage, stages
from tests.cases.case_loader import CaseRun


def evaluate(run: CaseRun, result: stages.Result) -> list[str]:
    """Return a message for each unmet expectation."""
    failures = _check_errors(run, result)
    if run.case["stage"] == "graph-render":
        return [*failures, *graph_stage.evaluate(run, result)]
    if run.case["stage"] == "render":
        return [*failures, *render_stage.evaluate(run, result)]
    if "expected" in run.expect:
        expected = comparison.parse_documents(run.expect["expected"])
        actual = _select_compared_objects(run, result, expected)
        labeled = comparison.add_route_labels(run.compat, expected, result.snapshot)
        failures += comparison.compare_objects(actual, labeled)
    if "status" in run.expect and not _expects_rejection(run):
        failures += _check_status(run.expect["status"], result)
    if "stored" in run.expect and not _expects_rejection(run):
        failures += admission_stage.compare_stored(result.stored, run.expect["stored"])
    if "warning" in run.expect:
        failures += _check_contains(run.expect["warning"]["match"], result.warnings, "warning")
    return failures


def _check_errors(run: CaseRun, result: stages.Result) -> list[str]:
    error = run.expect.get("error")
    if error is None:
        return [f"unexpected error: {message}" for message in result.faults]
    expectation = (error if isinstance(error, dict) else yaml.safe_load(error))["match"]
    return _check_contains(expectation, result.faults, "error")


def _check_contains(expectation: str, texts: list[str], label: str) -> list[str]:
    if any(expectation in text for text in texts):
        return []
    return [f"no {label} contains {expectation!r}; got {texts}"]


def _expects_rejection(run: CaseRun) -> bool:
    """Return whether admission must reject the input, leaving nothing stored."""
    error = run.expect.get("error")
    error = error if isinstance(error, dict) else yaml.safe_load(error or "{}")
    return bool(error.get("where") == "admission")


def _select_compared_objects(
    run: CaseRun, result: stages.Result, expected: list[dict[str, Any]]
) -> list[Raw]:
    if result.objects is not None:
        return result.objects
    if run.case["stage"] == "reconcile":
        return projections.project_reconcile_stage(run, result.snapshot, expected)
    if run.case["stage"] == "select":
        return projections.project_select_stage(result.snapshot)
    objects = stages.routing_objects(result.snapshot)
    notes = run.case.get("notes") or ""
    suite_file = {ref_of(obj)[:2] for obj in expected}
    only_virtual_services = "Hosts after the first two" in notes
    only_services = suite_file == {("", "Service")} and "VirtualService" not in str(expected)
    if only_virtual_services:
        return [obj for obj in objects if obj["kind"] == "VirtualService"]
    if run.case.get("absent_crds"):
        return [obj for obj in objects if obj["kind"] == "VirtualService"]
    if only_services and "external" in run.case["source"].lower() + run.case["shows"].lower():
        return [obj for obj in objects if obj["kind"] == "Service"]
    return objects


def _check_status(expected: str, result: stages.Result) -> list[str]:
    expectation = yaml.load(expected, yaml.CSafeLoader)
    services = stages.services(result.snapshot)
    assert services, "a status is expected and no InferenceService exists"
    return comparison.check_subset(services[0].get("status") or {}, expectation, "status")
