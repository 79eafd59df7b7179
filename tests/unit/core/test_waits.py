"""A wait lasts about as long as it should, whatever the clock that began it."""

from datetime import UTC, datetime, timedelta

import pytest

from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.core import waits
from ingressctl.core.drift import managed_fields

NOW = datetime(2026, 1, 1, tzinfo=UTC)


@pytest.mark.parametrize(
    ("age", "remaining"), [(0, 5), (3, 2), (5, 0), (300, 0), (-3, 8), (-5, 0), (-300, 0)]
)
def test_a_start_in_the_future_at_most_doubles_a_wait(age, remaining):
    assert waits.compute_remaining(5, NOW - timedelta(seconds=age), NOW) == remaining


@pytest.mark.parametrize(
    ("age", "is_status_current", "remaining"),
    [(0, True, 2), (2, True, 0), (2, False, 8), (10, False, 0), (-300, True, 0), (-300, False, 0)],
)
def test_a_step_waits_for_the_gateways_report_up_to_a_limit(age, is_status_current, remaining):
    written = format_timestamp(NOW - timedelta(seconds=age))
    entry = {
        "manager": managed_fields.get_manager_name("InferenceService"),
        "operation": "Apply",
        "time": written,
    }
    route = {"metadata": {"managedFields": [entry]}}
    assert waits.compute_load(route, is_status_current, NOW) == remaining
