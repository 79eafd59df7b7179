"""Field cases that check the controller's writes and Events over time, on a real API server."""

import asyncio
from collections.abc import Callable
from pathlib import Path

import pytest

from e2e import charts
from e2e.audit import AuditLog
from e2e.bed import bed as beds
from e2e.bed.bed import Bed
from e2e.replay import field, preview_runner
from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.client.rest import RestClient
from tests.cases import case_loader
from tests.cases.case_loader import CaseRun

RUNS = [*case_loader.load_cluster_runs()]


def test_there_are_such_cases() -> None:
    assert {run.case["report"] for run in RUNS} == {"F30", "F31", "F32", "F60", "F104"}


@pytest.mark.parametrize("case", RUNS, ids=lambda run: run.id)
def test_a_field_case_holds(case: CaseRun, make_bed: Callable[..., Bed], tmp_path: Path) -> None:
    """Each case gets its own cluster, so that the counted requests are its own."""
    case.validate_keys()
    charts.require_helm()
    users = (field.CONTROLLER, preview_runner.READER)
    noted = AuditLog(tmp_path, users)
    bed = make_bed((beds.CRDS,), api=noted.settings)
    try:
        charts.make_namespaces(bed)
        faults = asyncio.run(play(case, bed, noted, tmp_path))
    finally:
        bed.stop()
    assert not faults, "\n".join(faults)


async def play(case: CaseRun, bed: Bed, noted: AuditLog, place: Path) -> list[str]:
    async with RestClient(KubeOptions(kubeconfig=str(bed.kubeconfig))) as client:
        return await field.FieldCaseRunner(case, bed, noted, client, place).play()
