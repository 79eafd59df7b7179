"""Suggested fixes for graph fields that are often given in the wrong form.

Step durations need a unit, KServe's timeouts are integer seconds, and `retries` is an object.
"""

import re
from typing import Any

from ingressctl.api.formats.go import durations

_STEP = re.compile(r"spec\.nodes\..*\.steps\[\d+\]\.(\w+)(?:\.(\w+))?")
_SECONDS = re.compile(r"spec\.(timeout|routerTimeouts\.\w+)")


def suggest_fix(path: str, value: Any) -> str:
    """Suggest a replacement for a value of the wrong type, or return ""."""
    if _SECONDS.fullmatch(path):
        return f"use whole seconds without a unit: {_get_field_name(path)}: {_guess_seconds(value)}"
    step = _STEP.fullmatch(path)
    if step is None:
        return ""
    if step[1] == "retries" and not step[2]:
        return f"use retries: {{attempts: {value if _is_number(value) else 2}}}"
    if step[1] == "timeout" or step[2] == "backoff":
        return suggest_duration(_get_field_name(path), value)
    return ""


def suggest_duration(field: str, value: Any) -> str:
    """Suggest a duration with a unit, reusing the user's number if possible."""
    number = str(value) if _is_number(value) else "5"
    return f"use a duration with its unit, such as {field}: {number}s, or 500ms, or 1m30s"


def _get_field_name(path: str) -> str:
    return path.rpartition(".")[2]


def _is_number(value: Any) -> bool:
    return not isinstance(value, bool) and re.fullmatch("[1-9][0-9]{0,4}", str(value)) is not None


def _guess_seconds(value: Any) -> int:
    """Guess how many seconds the user meant."""
    if _is_number(value):
        return int(value)
    try:
        seconds = durations.parse_nanoseconds(str(value)) / 1e9
    except ValueError, OverflowError:
        return 5
    return max(1, round(seconds))
