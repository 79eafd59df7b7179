"""Kubernetes quantities such as ``500m`` or ``2Gi``."""

import re
from collections.abc import Mapping
from decimal import ROUND_UP, Decimal
from typing import Any

PATTERN = (
    r"^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))"
    r"(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$"
)
"""The pattern that Kubernetes schemas use for a quantity."""

MAX_LENGTH = 100

_QUANTITY = re.compile(r"([+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d{1,2})?)([a-zA-Z]*)")
_BINARY = ("", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei")
_DECIMAL = ("n", "u", "m", "", "k", "M", "G", "T", "P", "E")
_SUFFIXES = {
    **{unit: Decimal(1000) ** power for power, unit in enumerate(_DECIMAL, -3)},
    **{unit: Decimal(1024) ** power for power, unit in enumerate(_BINARY)},
}


def parse_quantity(text: object) -> Decimal | None:
    """Return the numeric value of a quantity, or None if it is invalid."""
    if isinstance(text, bool) or not isinstance(text, str | int | float):
        return None
    match = _QUANTITY.fullmatch(str(text)) if len(str(text)) <= MAX_LENGTH else None
    factor = _SUFFIXES.get(match[2]) if match else None
    return Decimal(match[1]) * factor if match and factor else None


def canonicalize(value: Any) -> Any:
    """Format a quantity as an integer with the largest possible suffix, as Kubernetes does.

    Invalid values are returned unchanged. This follows CanonicalizeBytes in apimachinery's
    pkg/api/resource/quantity.go.
    """
    amount = parse_quantity(value)
    if amount is None:
        return value
    nanos = int((amount * _NANOS).to_integral_value(ROUND_UP))
    if not nanos:
        return "0"
    text = str(value)
    if text.endswith("i") and nanos % _NANOS == 0 and abs(nanos) >= 1024 * _NANOS:
        number, power = _factor_out(min(nanos // _NANOS, _MAX_BINARY), 1024)
        return f"{number}{_BINARY[power]}"
    number, power = _factor_out(nanos, 1000)
    exponent = 3 * power - 9
    if not exponent:
        return str(number)
    if power < len(_DECIMAL) and not _EXPONENT.search(text):
        return f"{number}{_DECIMAL[power]}"
    return f"{number}e{exponent}"


def canonicalize_resources(requirements: Mapping[str, Any]) -> dict[str, Any]:
    """Return a container's limits and requests in canonical form."""
    parts = {part: requirements.get(part) for part in ("limits", "requests")}
    return {
        part: {name: canonicalize(amount) for name, amount in sorted(amounts.items())}
        for part, amounts in parts.items()
        if amounts and isinstance(amounts, Mapping)
    }


_NANOS = 10**9
"""Nano units per unit. Finer precision is rounded up."""
_MAX_BINARY = 2**63 - 1
_EXPONENT = re.compile(r"[eE][+-]?\d")


def _factor_out(number: int, base: int) -> tuple[int, int]:
    """Divide by `base` as often as possible, and return the quotient and the count."""
    power = 0
    while number % base == 0:
        number, power = number // base, power + 1
    return number, power
