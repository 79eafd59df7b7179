"""Cases of kserve-ingress and isvc-status on a real API server: they end as in their files.

In CI a fixed third of them is played, else all. replay/left_out.yaml names those that cannot
be, with the reason.
"""

from __future__ import annotations

import os
import zlib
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
"""Nobody else writes: statuses stay as the cases have them."""

SUITES = ("kserve-ingress", "isvc-status")
PARTS_IN_CI = 3
LEFT_OUT: Mapping[str, str] = yaml.safe_load(
    (Path(__file__).parent / "replay" / "left_out.yaml").read_text()
)
RUNS = [run for run in case_loader.load_runs(case_loader.SUITES_FOLDER) if run.suite in SUITES]


def name(run: CaseRun) -> str:
    return f"{run.suite}/{run.case['name']}"


def title(run: CaseRun) -> str:
    """Names are unique in a file only."""
    return f"{run.group}/{run.id}"


def is_due(run: CaseRun) -> bool:
    """In CI a third, always the same one: by the checksum of the title."""
    return os.environ.get("CI") != "true" or zlib.crc32(title(run).encode()) % PARTS_IN_CI == 0


@pytest.fixture(scope="module")
def place(bed: Bed) -> Kubeconfigs:
    """The controller has the rights of the chart and no others."""
    charts.require_helm()
    charts.make_namespaces(bed)
    values = {"providers": list(PROVIDERS), "write": ["routes", "workloads"], "beside": ""}
    return Kubeconfigs(bed.kubeconfig, controllers.create_account(bed, values))


@pytest.mark.parametrize(
    "case", [run for run in RUNS if is_due(run) and name(run) not in LEFT_OUT], ids=title
)
def test_a_case_ends_as_in_its_file(case: CaseRun, place: Kubeconfigs) -> None:
    """And then a second look writes nothing."""
    faults = case_runner.run_case(case, place)
    assert not faults, "\n".join(faults)


@pytest.mark.parametrize("left_out", LEFT_OUT)
def test_what_is_left_out_cannot_be_played(left_out: str, place: Kubeconfigs) -> None:
    """Because of its stage, or because the API server refuses an object of it."""
    assert LEFT_OUT[left_out]
    runs = [run for run in RUNS if name(run) == left_out]
    assert runs, "there is no such case"
    for run in runs:
        if run.case["stage"] in case_runner.SOURCES:
            with pytest.raises(case_runner.InputRejectedError):
                case_runner.run_case(run, place)
