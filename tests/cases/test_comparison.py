"""The case runner ignores differences that an API server would not store."""

from typing import Any

from tests.cases import comparison


def test_empty_env_value_equals_an_absent_one() -> None:
    """An API server does not store an empty value."""

    def pod(**value: str) -> dict[str, Any]:
        return {"containers": [{"env": [{"name": "A", **value}]}]}

    assert comparison.diff_values(pod(), pod(value=""), "spec") == []
    assert comparison.diff_values(pod(value=""), pod(), "spec") == []
    assert comparison.diff_values(pod(value="x"), pod(), "spec")
    assert comparison.diff_values({"value": ""}, {}, "spec"), "applies only to env entries"
