"""Record how long each component takes to build and start."""

import contextlib
import time
from collections.abc import Iterator

spans: list[tuple[str, float]] = []
"""(label, seconds) in order of completion, printed after the tests."""


@contextlib.contextmanager
def measure(label: str) -> Iterator[None]:
    """Record the duration of the block if it succeeds."""
    begin = time.monotonic()
    yield
    spans.append((label, time.monotonic() - begin))


def format_span(label: str, seconds: float) -> str:
    """Format one duration for display."""
    return f"{label}: {seconds:.1f} s"
