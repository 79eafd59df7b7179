"""The suggested tolerance passes the same responses, and is never meant for a changed label."""

import json

import pytest

from ingressctl.api.comparison import differences, tolerance_advice, verdict
from ingressctl.api.comparison.requests import Request
from ingressctl.api.comparison.responses import Response
from ingressctl.api.comparison.tally import Tally
from ingressctl.api.kserve import rollout_plans

RETRAINED = ([{"class": 1, "p": 0.9}], [{"class": 1, "p": 0.9083}])
FLIPPED = ([{"class": 1, "p": 0.9}], [{"class": 2, "p": 0.4}])
BATCH = (RETRAINED[0] + FLIPPED[0], RETRAINED[1] + FLIPPED[1])


def compare(pairs, *fields):
    section = ", ".join(filter(None, ("configMap: c", *fields)))
    plan = rollout_plans.parse(f"{{steps: [{{weight: 100}}], compare: {{{section}}}}}")
    criteria, tally = rollout_plans.parse_criteria(plan.compare), Tally(len(pairs))
    for pair in pairs:
        responses = [Response(200, json.dumps({"predictions": rows}).encode()) for rows in pair]
        tally.add(Request(b"{}"), responses, differences.compare(*responses, criteria))
    return tally, criteria


@pytest.mark.parametrize(
    ("pairs", "limit", "tolerance", "expected"),
    [
        ([RETRAINED], "", "", ["0.009"]),
        ([([0.3], [0.4]), RETRAINED], "", "", ["0.1"]),
        ([([0.5], [0.50000001])], "", "", ["1e-08"]),
        ([RETRAINED], "", "tolerance: [0.001, 0.1%]", ["0.1%", "0.009"]),
        ([RETRAINED], "", "tolerance: [1, '[*].p=0']", ["1.0", "[*].p=0.009"]),
        ([([10], [13])], "", "tolerance: predictions=1", ["predictions=3.0"]),
        ([RETRAINED, FLIPPED], "minAgreement: 50%", "", ["0.009"]),
        ([BATCH], "minRowAgreement: 50%", "", ["0.009"]),
    ],
)
def test_a_plan_with_the_suggested_tolerance_passes(pairs, limit, tolerance, expected):
    assert tolerance_advice.find_passing(*compare(pairs, limit, tolerance)) == expected
    again = compare(pairs, limit, tolerance_advice.format_plan_field(expected))
    assert verdict.decide(*again).result is verdict.Result.PASSED
    assert tolerance_advice.find_passing(*again) == []


@pytest.mark.parametrize(
    "pair", [FLIPPED, BATCH, ([0.0], [1.0]), ([0.5], [float("nan")]), ([0.5], [0.6, 0.7])]
)
def test_no_tolerance_is_suggested_if_more_than_numbers_differ(pair):
    tally, criteria = compare([RETRAINED, pair])
    assert tolerance_advice.find_passing(tally, criteria) == []
    assert tolerance_advice.describe_differences(tally).startswith("in 1 of 2 differing responses")
