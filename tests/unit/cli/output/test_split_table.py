"""The table of a traffic split."""

import pytest

from ingressctl.cli.output import split_table
from ingressctl.plan.describe.ready_state import ReadyState
from ingressctl.plan.describe.traffic_splits import Share


@pytest.mark.parametrize(
    ("served", "reason", "expected"),
    [
        (50, "FailedCreate", "Short of pods (FailedCreate)"),
        (0, "FailedCreate", "Failed (FailedCreate)"),
        (50, "ExitCode1", "Failed (ExitCode1)"),
    ],
)
def test_a_routed_revision_that_lacks_a_pod_has_not_failed(served, reason, expected):
    share = Share("m-2", 50, served, ReadyState("False", reason, ""), variant="latest")
    _header, row = split_table.format_lines([share])
    assert row.endswith(expected)
