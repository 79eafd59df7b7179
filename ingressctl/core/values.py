"""The base class for immutable values that are created in large numbers.

msgspec Structs are constructed, compared and hashed in C. Reconciling 10,000 services creates about
500,000 values, where frozen dataclass constructors would dominate the run time.
"""

from __future__ import annotations

import dataclasses
from typing import TypeVar

import msgspec

from ingressctl.api.records import replace

# `replace` is a released name of this module.
__all__ = ["Value", "keep_dataclass_functions", "replace"]

S = TypeVar("S", bound=msgspec.Struct)


class Value(msgspec.Struct, frozen=True, gc=False):
    """An immutable value. It is not tracked by the GC, so it must not form cycles."""


def keep_dataclass_functions(cls: type[S]) -> type[S]:
    """Let `dataclasses.replace` and `fields` accept a value that was released as a dataclass."""
    return dataclasses.dataclass(init=False, repr=False, eq=False, match_args=False)(cls)
