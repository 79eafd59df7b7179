"""Conversion of pydantic errors to user-facing messages."""

from collections.abc import Mapping
from typing import Any


def get_message(detail: Mapping[str, Any]) -> str:
    """Return the message of a pydantic error without its "Value error" prefix."""
    return strip_prefix(str(detail["msg"]))


def strip_prefix(text: str) -> str:
    """Remove pydantic's "Value error" prefix, if present."""
    return text.removeprefix("Value error, ")
