"""Run the knative-sks suite. The kinds of a case's documents decide which step it tests."""

from dataclasses import replace

from ingressctl.core.compat.differences import KSERVE
from ingressctl.core.snapshot import Reader
from ingressctl.sources.knative.common.reconciliation import Reconciliation
from ingressctl.sources.knative.serverless_service import endpoints, reconcile, services
from tests.cases import comparison
from tests.cases.knative import writes
from tests.cases.knative.case import Case

SKIPPED: dict[str, str] = {}


class _UpstreamCase(Case):
    """The cases record Knative's handling of missing Endpoints, and its test namespace."""

    def reads(self, *extra) -> Reader:
        reads = super().reads(*extra)
        activator = f"{reads.settings.knative_namespace}/activator-service"
        reads.settings = replace(reads.settings, compat=KSERVE, activator_service=activator)
        return reads


def evaluate(case: Case) -> list[str]:
    case = _UpstreamCase(**vars(case))
    if case.has_input("SubsetQuery"):
        return _check_subset(case)
    if case.get_expected("Writes") or case.status or case.error or case.has_input("Deployment"):
        return writes.check_reconcile(case, reconcile.reconcile)
    state = Reconciliation(case.inputs[-1], (), case.reads(), case.now)
    if case.has_input("PodSelector"):
        built = services.declare_private(
            state, case.get_spec("PodSelector").get("matchLabels") or {}
        )
    elif case.has_input("Endpoints"):
        built = endpoints.declare(state, case.inputs[0].get("subsets") or ())
    else:
        built = services.declare_public(state)
    return writes.compare_objects([built], case.expected)


def _check_subset(case: Case) -> list[str]:
    """Subsets without a ready address are never published, so they are not compared."""
    query, given = case.get_spec("SubsetQuery"), case.inputs[-1].get("subsets") or ()
    selected = endpoints.select_activators(given, query.get("n") or 0, query["target"])
    expected = [item for item in case.expected[-1].get("subsets") or () if item.get("addresses")]
    return comparison.diff_values(selected, expected, "subsets")
