"""Decide whether a figure meets its limit.

A limit is a comparison such as ``<= 2``, or a number that the figure must equal. A relative limit
compares with the same figure of the latest release, whose benchmark runs in turn with ours.

A goal is a limit that released code also misses on some machines. Missing it counts as a regression
only if the figure is also worse than the latest release's.
"""

import operator
import statistics

from e2e.bed.releases import BENCHMARKED_VERSION

TOLERANCE = 1.15
AS_RELEASED = f"<= {TOLERANCE} x {BENCHMARKED_VERSION}"
AT_LEAST_AS_RELEASED = f">= {BENCHMARKED_VERSION} / {TOLERANCE}"
TAIL_AS_RELEASED = f"{AS_RELEASED} once"
"""For a p99, which can double between runs of the same code: one pair of runs must meet it."""
RELATIVE = (AS_RELEASED, AT_LEAST_AS_RELEASED, TAIL_AS_RELEASED)
TO_RELEASE = "_to_release"
"""The suffix of a figure that its benchmark has already divided by the latest release's."""
COST_RATIO, THROUGHPUT_RATIO = f"<= {TOLERANCE}", f">= {1 / TOLERANCE:.2f}"
"""The equivalents of AS_RELEASED and AT_LEAST_AS_RELEASED for such a figure."""
TAIL_NOISE = 2
"""The factor by which a p99 varies between runs of the same code."""

_COMPARISONS = {"<": operator.lt, "<=": operator.le, ">=": operator.ge, "": operator.eq}


def is_met(limit: str, value: float, released: float | None = None) -> bool:
    """Return whether the value meets the limit. A relative one fails without `released`."""
    if limit in RELATIVE:
        if released is None:
            return False
        if limit == AT_LEAST_AS_RELEASED:
            return value >= released / TOLERANCE
        return value <= released * TOLERANCE
    sign, _, bound = limit.rpartition(" ")
    return not limit or bool(_COMPARISONS[sign](value, float(bound)))


def is_worse_than_released(goal: str, values: list[float], released: list[float]) -> bool:
    """Return whether a figure that missed its goal has regressed, or cannot be compared."""
    if not released:
        return True
    if goal == TAIL_AS_RELEASED:
        pairs = zip(values, released, strict=False)
        return all(value > earlier * TAIL_NOISE for value, earlier in pairs)
    limit = AT_LEAST_AS_RELEASED if goal.startswith(">") else AS_RELEASED
    return not is_met(limit, statistics.median(values), statistics.median(released))
