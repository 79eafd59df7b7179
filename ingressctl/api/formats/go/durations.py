"""Durations in Go and Gateway API syntax, such as `1m30s` or `500ms`."""

import re
from decimal import Decimal

_NANOSECONDS = {
    "ns": 1,
    "us": 1_000,
    "µs": 1_000,
    "ms": 1_000_000,
    "s": 1_000_000_000,
    "m": 60_000_000_000,
    "h": 3_600_000_000_000,
}
_MAX_PER_UNIT = 99_999
MAX_LENGTH = 100

# Each syntax matches one number and its unit.
_GO_PART = re.compile(r"(\d+(?:\.\d*)?|\.\d+)(ns|us|µs|ms|s|m|h)")
_MANIFEST_PART = re.compile(r"(\d+(?:\.\d+)?)(ns|us|ms|s|m|h)")
_FLAG_PART = re.compile(r"(\d+(?:\.\d+)?)(ms|s|m|h|)")


def parse_nanoseconds(text: str) -> int:
    """Parse a non-negative Go duration. Raises ValueError."""
    return 0 if text == "0" else int(_parse(text, _GO_PART))


def parse_flag_seconds(text: str) -> float:
    """Parse a flag value, in which a number without a unit means seconds. Raises ValueError."""
    return float(_parse(text, _FLAG_PART) / _NANOSECONDS["s"])


def parse_seconds(duration: str) -> float | None:
    """Return the duration in seconds, ignoring any other text, or None if it is zero or absent."""
    return float(_parse(duration, _MANIFEST_PART, strict=False) / _NANOSECONDS["s"]) or None


def _parse(text: str, syntax: re.Pattern[str], *, strict: bool = True) -> Decimal:
    """Add up the parts of a duration, in nanoseconds."""
    parts = syntax.findall(text) if len(text) <= MAX_LENGTH else []
    if strict and (not parts or "".join(number + unit for number, unit in parts) != text):
        raise ValueError(f"{text!r} is not a duration such as 30s, 1m30s or 0s")
    return sum((Decimal(number) * _NANOSECONDS[unit or "s"] for number, unit in parts), Decimal())


def format_nanoseconds(nanoseconds: int) -> str:
    """Format a duration in seconds, as KServe writes timeouts: ``60s``, ``0.5s``."""
    seconds = Decimal(nanoseconds) / _NANOSECONDS["s"]
    return f"{seconds.normalize():f}s"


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
