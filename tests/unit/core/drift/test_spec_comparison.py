"""Comparison of a stored pod spec with the desired one."""

from typing import Any

import pytest

from ingressctl.core.drift import spec_comparison


def pod(limits: Any, **more: Any) -> dict[str, Any]:
    return {"containers": [{"name": "model", "resources": {"limits": limits}, **more}]}


@pytest.mark.parametrize(
    ("wanted", "stored", "same"),
    [
        ({"cpu": 1, "memory": "1024Mi"}, {"cpu": "1", "memory": "1Gi"}, True),
        ({"cpu": "1000m"}, {"cpu": "1", "memory": "1Gi"}, True),
        ({"cpu": "1000m"}, {"cpu": "2"}, False),
        ({"cpu": "1"}, {"memory": "1"}, False),
        ({"cpu": "1"}, None, False),
        ({"cpu": "lots"}, {"cpu": "more"}, False),
        ({"cpu": "0.3333"}, {"cpu": "334m"}, True),
        ({"memory": "16Ei"}, {"memory": "9223372036854775807"}, True),
    ],
)
def test_quantities_are_compared_by_value(wanted: Any, stored: Any, same: bool) -> None:
    assert spec_comparison.is_subset(pod(wanted), pod(stored)) is same


def test_strings_outside_resources_are_not_compared_as_quantities() -> None:
    assert not spec_comparison.is_subset(pod({}, args=["1000m"]), pod({}, args=["1"]))
    assert not spec_comparison.is_subset({"env": [{"value": "1000m"}]}, {"env": [{"value": "1"}]})


def test_the_size_of_a_volume_is_a_quantity() -> None:
    volume = {"emptyDir": {"medium": "Memory", "sizeLimit": "1024Mi"}}
    shortened = {"emptyDir": {"medium": "Memory", "sizeLimit": "1Gi"}}
    assert spec_comparison.is_subset({"volumes": [volume]}, {"volumes": [shortened]})


@pytest.mark.parametrize(
    ("field", "left_out"),
    [("tty", True), ("readOnly", True), ("allowPrivilegeEscalation", False)],
)
def test_false_equals_absent_only_for_omitempty_fields(field: str, left_out: bool) -> None:
    """For an optional Boolean, false differs from unset."""
    assert spec_comparison.is_subset({field: False}, {}) is left_out
    assert not spec_comparison.is_subset({field: False}, {field: True})
