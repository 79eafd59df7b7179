"""Integer handling that matches the API server and Go's JSON decoder.

The API server stores 100.0 as 100. Go rejects a value that overflows the field's type, regardless
of the schema.
"""

from typing import Annotated, Any

import msgspec

from ingressctl.api.refs import MAPPINGS

_MAX_EXACT_FLOAT = 2.0**53
"""A float represents every integer up to this value exactly."""

Int32 = Annotated[int, msgspec.Meta(ge=-(2**31), le=2**31 - 1)]
Int64 = Annotated[int, msgspec.Meta(ge=-(2**63), le=2**63 - 1)]
"""Bounded integers for msgspec. The pydantic equivalents are in kserve/models/pods.py."""


def normalize(value: Any) -> Any:
    """Convert an integral float to an int, and return any other value unchanged."""
    if isinstance(value, float) and value.is_integer() and abs(value) <= _MAX_EXACT_FLOAT:
        return int(value)
    return value


def normalize_document(value: Any) -> Any:
    """Convert integral floats to ints recursively, copying only the parts that change."""
    if isinstance(value, MAPPINGS):
        changed = {
            name: normalized
            for name, inner in value.items()
            if type(inner) is not str and (normalized := normalize_document(inner)) is not inner
        }
        return {**value, **changed} if changed else value
    if isinstance(value, list):
        items = [normalize_document(inner) for inner in value]
        return items if any(a is not b for a, b in zip(items, value, strict=True)) else value
    return normalize(value)


def find_overflow_error(value: int, bits: int) -> str:
    """Return Go's error if the value overflows a signed integer of this size, or ""."""
    if -(2 ** (bits - 1)) <= value < 2 ** (bits - 1):
        return ""
    return f"json: cannot unmarshal number {value} into Go value of type int{bits}"
