"""Parse booleans, numbers and signed durations as Go does, with Go's error messages."""

import math
import re

from ingressctl.api.formats.go import durations

_NANOSECONDS = 1_000_000_000
_BOOLEANS = {
    **dict.fromkeys(("1", "t", "T", "TRUE", "true", "True"), True),
    **dict.fromkeys(("0", "f", "F", "FALSE", "false", "False"), False),
}
_INTEGER = re.compile(r"([+-]?)([0-9]+)")
_MAX_DIGITS = 19
_HEX_FLOAT = re.compile(r"[+-]?0x[0-9a-f.]+p[+-]?[0-9]+", re.IGNORECASE)
_NOT_FINITE = re.compile(r"[+-]?inf(inity)?|nan", re.IGNORECASE)
_DECIMAL_FLOAT = re.compile(r"[-+0-9_.eE]+")


class OutOfRangeError(ValueError):
    """A number is well formed, but too large for its type."""


def parse_bool(text: str) -> bool:
    """Parse a boolean. Raises ValueError."""
    if text not in _BOOLEANS:
        raise ValueError(f'strconv.ParseBool: parsing "{text}": invalid syntax')
    return _BOOLEANS[text]


def parse_int(text: str, bits: int = 32) -> int:
    """Parse a signed decimal integer. Raises ValueError."""
    match = _INTEGER.fullmatch(text)
    if match is None:
        raise ValueError(f'strconv.ParseInt: parsing "{text}": invalid syntax')
    sign, digits = match[1], match[2].lstrip("0") or "0"
    limit = 1 << (bits - 1)
    if len(digits) > _MAX_DIGITS or not -limit <= int(sign + digits) < limit:
        raise OutOfRangeError(f'strconv.ParseInt: parsing "{text}": value out of range')
    return int(sign + digits)


def parse_float(text: str) -> float:
    """Parse a float, which may be NaN or infinite. Raises ValueError."""
    if _NOT_FINITE.fullmatch(text):
        return float(text)
    try:
        value = float(text) if _DECIMAL_FLOAT.fullmatch(text) else _parse_hex_float(text)
    except ValueError:
        raise ValueError(f'strconv.ParseFloat: parsing "{text}": invalid syntax') from None
    except OverflowError:
        value = math.inf
    if math.isinf(value):
        raise OutOfRangeError(f'strconv.ParseFloat: parsing "{text}": value out of range')
    return value


def _parse_hex_float(text: str) -> float:
    if not _HEX_FLOAT.fullmatch(text):
        raise ValueError(text)
    return float.fromhex(text)


def parse_duration(text: str) -> float:
    """Parse a signed duration and return its seconds. Raises ValueError."""
    sign = text[0] if text.startswith(("+", "-")) else ""
    try:
        nanoseconds = durations.parse_nanoseconds(text.removeprefix(sign))
    except ValueError, ArithmeticError:
        nanoseconds = None
    if nanoseconds is None or nanoseconds >= 1 << 63:
        is_number = re.fullmatch(r"[+-]?[0-9]+(\.[0-9]*)?", text)
        problem = "missing unit in duration" if is_number else "invalid duration"
        raise ValueError(f'time: {problem} "{text}"')
    return (-nanoseconds if sign == "-" else nanoseconds) / _NANOSECONDS


def format_duration(seconds: float) -> str:
    """Format seconds as Go prints a duration: ``500ms``, ``1m30.5s``, ``1h0m0s``."""
    if seconds < 0:
        return f"-{format_duration(-seconds)}"
    if 0 < seconds < 1:
        return f"{seconds * 1000:g}ms"
    minutes, rest = divmod(seconds, 60)
    hours, minutes = divmod(int(minutes), 60)
    prefix = f"{hours}h{minutes}m" if hours else f"{minutes}m" if minutes else ""
    return f"{prefix}{round(rest, 9):.11g}s"
