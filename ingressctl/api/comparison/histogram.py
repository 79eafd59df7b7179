"""Percentiles in bounded memory."""

import math
from collections import Counter


class Histogram:
    """Counts values. Rounding them to three digits bounds the number of distinct ones."""

    def __init__(self) -> None:
        self.counts: Counter[float] = Counter()

    def add(self, value: float) -> None:
        """Count one value."""
        self.counts[float(f"{value:.3g}") if value else 0] += 1

    def compute_percentile(self, percentile: int) -> float | None:
        """Return a percentile by the nearest rank, or None if there is no value."""
        remaining = math.ceil(self.counts.total() * percentile / 100)
        for value, count in sorted(self.counts.items()):
            remaining -= count
            if remaining <= 0:
                return value
        return None
