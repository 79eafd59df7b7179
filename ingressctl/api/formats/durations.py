"""Durations in Go and Gateway API syntax, such as `1m30s` or `500ms`."""

from __future__ import annotations

import re

_PART = re.compile(r"(\d+(?:\.\d+)?)(ms|us|ns|h|m|s)")
_SECONDS = {"h": 3600.0, "m": 60.0, "s": 1.0, "ms": 1e-3, "us": 1e-6, "ns": 1e-9}


def parse_seconds(duration: str) -> float | None:
    """Return the duration in seconds, or None if it is zero or not a duration."""
    parts = _PART.findall(duration)
    total = sum(float(number) * _SECONDS[unit] for number, unit in parts)
    return total or None


def format_seconds(number: int) -> str:
    """Format seconds as a Gateway API duration, which allows five digits per unit.

    Larger values are clamped to the maximum.
    """
    if number <= _MAX_PER_UNIT:
        return f"{number}s"
    hours, rest = divmod(number, 3600)
    if hours > _MAX_PER_UNIT:
        return f"{_MAX_PER_UNIT}h59m59s"
    minutes, left = divmod(rest, 60)
    parts = ((hours, "h"), (minutes, "m"), (left, "s"))
    return "".join(f"{count}{unit}" for count, unit in parts if count)


_MAX_PER_UNIT = 99_999
