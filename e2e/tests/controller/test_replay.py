"""Replay the kserve-ingress and isvc-status cases against a real API server.

replay/left_out.yaml lists the cases that cannot be replayed.
"""

from collections.abc import Mapping
from pathlib import Path

import pytest
import yaml

from e2e import charts, controllers
from e2e.bed import bed as beds
from e2e.bed.bed import Bed
from e2e.replay import case_runner
from e2e.replay.case_runner import Kubeconfigs
from e2e.replay.controller import PROVIDERS
from tests.cases import case_loader
from tests.cases.case_loader import CaseRun

PARTS = (beds.CRDS,)
"""No other controller runs, so the statuses in the cases are preserved."""

SUITES = ("kserve-ingress", "isvc-status")
EXCLUSIONS = yaml.safe_load((Path(__file__).parents[2] / "replay" / "left_out.yaml").read_text())
LEFT_OUT: Mapping[str, str] = EXCLUSIONS["repository"] | (
    EXCLUSIONS["upstream"] if case_loader.get_upstream_folder() else {}
)
RUNS = [run for run in case_loader.load_runs() if run.suite in SUITES]


def name(run: CaseRun) -> str:
    return f"{run.suite}/{run.case['name']}"


def title(run: CaseRun) -> str:
    """Include the file name, because case names are unique only within a file."""
    return f"{run.group}/{run.id}"


@pytest.fixture(scope="module")
def place(bed: Bed) -> Kubeconfigs:
    """Give the controller only the permissions that the chart grants."""
    charts.require_helm()
    charts.make_namespaces(bed)
    values = {"providers": list(PROVIDERS), "write": ["routes", "workloads"], "beside": ""}
    return Kubeconfigs(bed.kubeconfig, controllers.create_account(bed, values))


@pytest.mark.parametrize("case", [run for run in RUNS if name(run) not in LEFT_OUT], ids=title)
def test_a_case_ends_as_in_its_file(case: CaseRun, place: Kubeconfigs) -> None:
    """The result matches the case, and a resync writes nothing."""
    case.validate_keys()
    failures = case_runner.run_case(case, place)
    assert not failures, "\n".join(failures)


@pytest.mark.parametrize("left_out", LEFT_OUT)
def test_excluded_cases_cannot_be_replayed(left_out: str, place: Kubeconfigs) -> None:
    """An excluded case has an unsupported stage or input that the API server rejects."""
    assert LEFT_OUT[left_out]
    runs = [run for run in RUNS if name(run) == left_out]
    assert runs, "left_out.yaml names a case that does not exist"
    for run in runs:
        if run.case["stage"] in case_runner.SOURCES:
            with pytest.raises(case_runner.InputRejectedError):
                case_runner.run_case(run, place)
