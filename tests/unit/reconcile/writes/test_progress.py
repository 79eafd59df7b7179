"""A Ready owner reports Reconciling until its latest spec is served."""

import pytest

from ingressctl.core.status import conditions
from ingressctl.reconcile.writes import progress
from tests.unit.reconcile.writes.plans import NOW, OWNER, READY, obj, planned, step

EDITED = {
    **OWNER,
    "metadata": {**OWNER["metadata"], "generation": 2},
    "status": {**READY, "observedGeneration": 1},
}


def is_reconciling(status, route):
    result = step(routes=[route], status={**status, "observedGeneration": 2})
    plan = planned(result, route, owner=EDITED)
    return conditions.get_status(plan.status, progress.CONDITION) == "True"


@pytest.mark.parametrize(("written", "expected"), [(NOW, True), (None, False)])
def test_the_condition_lasts_until_written_routes_reach_the_gateway(written, expected):
    assert is_reconciling(READY, obj("HTTPRoute", "r", written=written)) == expected


def test_an_owner_that_is_not_ready_has_no_condition():
    failed = {"conditions": [READY["conditions"][0], {"type": "Ready", "status": "False"}]}
    assert not is_reconciling(failed, obj("HTTPRoute", "r", written=NOW))
