"""Run a case of a knative-* suite.

The module of each suite defines `SKIPPED`, which maps name patterns to the reason why those cases
do not run, and `evaluate(case)`, which returns the failures.
"""

import re

import pytest

from tests.cases.case_loader import CaseRun
from tests.cases.knative import domains, route, serverless_service, traffic, validation
from tests.cases.knative.case import Case

SUITES = {
    "knative-validation": validation,
    "knative-domains": domains,
    "knative-traffic": traffic,
    "knative-route": route,
    "knative-sks": serverless_service,
}


def evaluate(run: CaseRun) -> list[str]:
    suite = SUITES[run.suite]
    for pattern, reason in suite.SKIPPED.items():
        if re.fullmatch(pattern, run.case["name"]):
            pytest.skip(reason)
    return suite.evaluate(Case.load(run))
