"""Run the autoscaling suites. Each kind of case has a function that returns the actual result."""

import math

import pytest

from tests.cases.autoscaling import (
    collection,
    decisions,
    reconcilers,
    settings,
    throttling,
    windows,
)

SUITES = ("autoscaler", "aggregation", "breaker", "pa-validation")
KINDS = {
    kind: run
    for module in (settings, decisions, windows, collection, reconcilers, throttling)
    for kind, run in module.KINDS.items()
}

NOT_RUN = {
    "left out: internals of the queue-proxy": (
        "forwarded pod-stat queue-probe queue-proxy route-tag"
    ),
    "left out: upstream helper": "infinite-breaker rounding smoothing",
}
"""The kinds that do not run, by reason. The functions in KINDS skip some cases too."""


def evaluate(run):
    """Return the failures of a case."""
    case = run.case
    for reason, kinds in NOT_RUN.items():
        if case["kind"] in kinds.split():
            pytest.skip(reason)
    return list(compare(KINDS[case["kind"]](case), case["expect"], "expect"))


def compare(actual, expected, path):
    """Yield the differences. Null and absent keys are not asserted."""
    if isinstance(expected, dict) and isinstance(actual, dict):
        for key, value in expected.items():
            yield from compare(actual.get(key), value, f"{path}.{key}")
    elif isinstance(expected, list) and isinstance(actual, list) and len(actual) == len(expected):
        for index, pair in enumerate(zip(actual, expected, strict=True)):
            yield from compare(*pair, f"{path}[{index}]")
    elif expected is not None and not is_equal(actual, expected):
        yield f"{path}: is {actual!r}, expected {expected!r}"


def is_equal(actual, expected):
    if isinstance(actual, int | float) and isinstance(expected, int | float):
        return math.isclose(actual, expected, abs_tol=1e-9)
    return actual == expected
