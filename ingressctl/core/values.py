"""The base class for immutable values that are created in large numbers.

msgspec Structs are constructed, compared and hashed in C. Reconciling 10,000 services creates about
500,000 values, where frozen dataclass constructors would dominate the run time.
"""

import msgspec

from ingressctl.api.records import replace

# Plugins copy a route with `replace`, and `api.records` is not a public module.
__all__ = ["Value", "replace"]


class Value(msgspec.Struct, frozen=True, gc=False):
    """An immutable value. It is not tracked by the GC, so it must not form cycles."""
