"""Capped exponential backoff with jitter."""

import math
import random


class Backoff:
    """Retry delays, in seconds, for one failing operation."""

    def __init__(self, initial: float, maximum: float) -> None:
        self._initial = initial
        self._maximum = maximum
        self._failures = 0

    def next(self, at_least: float = 0.0, *, cap: float = math.inf) -> float:
        """Return the next delay, no shorter than `at_least` (the server's Retry-After).

        `cap` limits this delay before jitter. A failure that reaches it does not raise later ones.
        """
        delay = min(self._maximum, self._initial * 2.0 ** min(self._failures, 32))
        if delay < cap:
            self._failures += 1
        return max(at_least, min(delay, cap) * random.uniform(0.8, 1.2))

    def reset(self) -> None:
        """Return to the initial delay after a success."""
        self._failures = 0
