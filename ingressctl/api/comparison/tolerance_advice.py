"""Recognize a retrained model, whose responses differ only in numbers, and find its tolerance.

The suggestion is the largest difference, rounded up to one digit. There is none for a change
between two whole numbers, which may be classes.
"""

import copy
import json
import sys
from decimal import ROUND_UP, Context

from ingressctl.api.comparison import verdict
from ingressctl.api.comparison.criteria import Criteria, Tolerance, format_tolerance
from ingressctl.api.comparison.tally import Tally
from ingressctl.api.comparison.verdict import Result

_ONE_DIGIT = Context(prec=1, rounding=ROUND_UP)
"""Rounding leaves room for the next run, and keeps the numbers of a response out of a status."""


def describe_differences(tally: Tally) -> str:
    """Return how many responses differ only in numbers that are no labels, or "" for none."""
    if not tally.tolerable:
        return ""
    if tally.tolerable == tally.differing:
        return "only numbers differ"
    return f"in {tally.tolerable} of {tally.differing} differing responses, only numbers differ"


def find_passing(tally: Tally, criteria: Criteria) -> list[str]:
    """Return all the tolerances with which a rejected canary would pass, if there are such."""
    relaxed = copy.deepcopy(tally)
    relaxed.agreeing += tally.tolerable
    relaxed.differing -= tally.tolerable
    relaxed.findings.agreeing_rows += tally.findings.tolerable_rows
    results = [verdict.decide(counts, criteria).result for counts in (tally, relaxed)]
    if results != [Result.DIFFERS, Result.PASSED]:
        return []
    needed = tally.findings.needed_tolerances
    kept = [item for item in criteria.tolerances if item.is_relative or item.field not in needed]
    raised = [Tolerance(field, _round_up(distance)) for field, distance in sorted(needed.items())]
    return [format_tolerance(tolerance) for tolerance in kept + raised]


def format_plan_field(tolerances: list[str]) -> str:
    """Return the line for a plan's `compare`. The name of a field may need quotes in YAML."""
    items = [json.dumps(text) if "=" in text else text for text in tolerances]
    return f"tolerance: {items[0]}" if len(items) == 1 else f"tolerance: [{', '.join(items)}]"


def _round_up(distance: float) -> float:
    return min(float(_ONE_DIGIT.create_decimal(repr(distance))), sys.float_info.max)
