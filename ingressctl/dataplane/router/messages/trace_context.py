"""W3C Trace Context propagation. Each step call gets a new span ID."""

import random
import re

from ingressctl.dataplane.router.messages.propagation import Header

_PARENT = re.compile(rb"[0-9a-f]{2}-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})(?:-.*)?")
_NO_TRACE, _NO_SPAN = b"0" * 32, b"0" * 16

TraceParent = tuple[bytes, bytes]
"""The parts of a traceparent header before and after the span ID."""


def parse_traceparent(value: bytes) -> TraceParent | None:
    """Parse a traceparent header, or return None if it is invalid."""
    found = _PARENT.fullmatch(value)
    if found is None or value[:2] == b"ff":
        return None
    if found[1] == _NO_TRACE or found[2] == _NO_SPAN:
        return None
    if value[:2] == b"00" and len(value) != 55:
        return None
    return b"00-" + found[1] + b"-", b"-" + found[3]


def start_trace() -> TraceParent:
    """Start an unsampled trace, leaving the sampling decision to the backends."""
    return b"00-%032x-" % (random.getrandbits(128) or 1), b"-00"


def make_child_header(trace: TraceParent) -> Header:
    """Return a traceparent header with a new span ID."""
    return b"traceparent", b"%b%016x%b" % (trace[0], random.getrandbits(64) or 1, trace[1])
