"""Capped exponential backoff with jitter."""

from __future__ import annotations

import random


class Backoff:
    """Retry delays, in seconds, for one failing operation."""

    def __init__(self, initial: float, maximum: float) -> None:
        self._initial = initial
        self._maximum = maximum
        self._failures = 0

    def next(self, at_least: float = 0.0) -> float:
        """Return the next delay, no shorter than `at_least` (the server's Retry-After)."""
        delay = min(self._maximum, self._initial * 2.0 ** min(self._failures, 32))
        self._failures += 1
        return max(at_least, delay * random.uniform(0.8, 1.2))

    def reset(self) -> None:
        """Return to the initial delay after a success."""
        self._failures = 0
