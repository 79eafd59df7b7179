"""Tell a user how to write a value that has the wrong type."""

import re


def suggest_integer(value: object) -> str:
    """Return the remedy for a value that must be an integer."""
    text = value.strip() if isinstance(value, str) else ""
    if re.fullmatch(r"[+-]?\d+", text):
        return "write a whole number without quotes"
    if re.fullmatch(r"[\d.]+ ?[%a-zA-Z]+", text):
        return "write a whole number without a unit"
    return "write a whole number"


def suggest_boolean(value: object) -> str:
    """Return the remedy for a value that must be true or false."""
    is_quoted = isinstance(value, str) and value.lower() in ("true", "false")
    return "write true or false without quotes" if is_quoted else "write true or false"


def suggest_string(value: object) -> str:
    """Return the remedy for a value that must be a string. Quotes help only a scalar."""
    is_collection = isinstance(value, dict | list | tuple)
    return "write a single string" if is_collection else "put it in quotes"
