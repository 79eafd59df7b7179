"""The limits and tolerances of a comparison, which come from flags or from a rollout plan."""

import math
import re
from decimal import Decimal
from fractions import Fraction

from ingressctl.api.records import Record
from ingressctl.api.traffic import FULL_PERCENT


class Tolerance(Record):
    """The allowed difference between numbers in one field or V2 output, or by default in all.

    A relative amount is a percentage of the stable version's number.
    """

    field: str = ""
    amount: float = 0
    is_relative: bool = False


class Criteria(Record):
    """The rules for agreement, and the limits that a canary must meet. Shares are percentages."""

    min_agreement: Fraction | None = None
    min_row_agreement: Fraction | None = None
    max_canary_errors: Fraction = Fraction(0)
    max_latency_ratio: float | None = None
    tolerances: tuple[Tolerance, ...] = ()
    ignored_fields: tuple[str, ...] = ()
    is_status_only: bool = False

    @property
    def required_agreement(self) -> Fraction:
        """The share of responses that must agree. By default all, unless rows have a limit."""
        if self.min_agreement is not None:
            return self.min_agreement
        return Fraction(FULL_PERCENT if self.min_row_agreement is None else 0)


def parse_percent(text: str) -> Fraction:
    """Parse a percentage. Raises ValueError.

    A bare 0.99 is refused, because as 0.99% it would pass most canaries.
    """
    if re.fullmatch(r"[0-9]{1,3}(\.[0-9]{1,9})?%?", text):
        percent = Fraction(text.removesuffix("%"))
        is_ambiguous = 0 < percent <= 1 and not text.endswith("%")
        if percent <= FULL_PERCENT and not is_ambiguous:
            return percent
    raise ValueError("use a percentage such as 99.5%")


def parse_tolerance(text: str) -> Tolerance:
    """Parse ``[FIELD=]NUMBER[%]``. Raises ValueError."""
    field, separator, number = text.rpartition("=")
    amount = _parse_number(number.removesuffix("%"))
    if amount is None or amount < 0 or (separator and not field):
        raise ValueError("use a number such as 0.001, a percentage such as 0.1%, or FIELD=0.001")
    return Tolerance(field, amount, is_relative=number.endswith("%"))


def parse_ratio(text: str) -> float:
    """Parse how many times slower the canary may be. Raises ValueError."""
    ratio = _parse_number(text.removesuffix("x"))
    if ratio is None or ratio < 1:
        raise ValueError("use a factor of at least 1, such as 1.5")
    return ratio


def _parse_number(text: str) -> float | None:
    try:
        number = float(text)
    except ValueError:
        return None
    return number if math.isfinite(number) else None


def format_percent(percent: Fraction) -> str:
    """Return a percentage as `parse_percent` reads it."""
    return f"{Decimal(percent.numerator) / percent.denominator:f}%"


def format_tolerance(tolerance: Tolerance) -> str:
    """Return a tolerance as `parse_tolerance` reads it."""
    amount = f"{tolerance.amount}{'%' if tolerance.is_relative else ''}"
    return f"{tolerance.field}={amount}" if tolerance.field else amount


def format_flags(criteria: Criteria) -> list[str]:
    """Return the arguments with which `canary compare` applies the same criteria."""
    percentages = {
        "--min-agreement": criteria.min_agreement,
        "--min-row-agreement": criteria.min_row_agreement,
        "--max-canary-errors": criteria.max_canary_errors or None,
    }
    words: list[str] = []
    for flag, percent in percentages.items():
        if percent is not None:
            words += (flag, format_percent(percent))
    if criteria.max_latency_ratio:
        words += ("--max-latency-ratio", str(criteria.max_latency_ratio))
    for tolerance in criteria.tolerances:
        words += ("--tolerance", format_tolerance(tolerance))
    for field in criteria.ignored_fields:
        words += ("--ignore-field", field)
    if criteria.is_status_only:
        words.append("--status-only")
    return words
