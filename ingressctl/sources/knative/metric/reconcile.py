"""Report in a Metric's status whether the autoscaler can scrape the revision's pods."""

from datetime import datetime

from ingressctl.api.observed_generation import is_observed
from ingressctl.api.refs import Raw
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.results.scaling import NO_ENDPOINTS
from ingressctl.core.snapshot import Reader
from ingressctl.sources.knative.common.condition_set import READY
from ingressctl.sources.knative.common.reconciliation import Reconciliation


def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Return the status. A simulation scrapes nothing, so it keeps one that is current."""
    state, autoscaler = Reconciliation(obj, (), reader, now), reader.snapshot.autoscaler
    if autoscaler is None and obj.get("status") and is_observed(obj):
        return state.finish()
    failure = autoscaler.get_scrape_failure(state.owner.ref) if autoscaler else None
    if failure is None:
        state.conditions.set(READY, "True")
    elif failure.reason == NO_ENDPOINTS:
        state.conditions.set(READY, "Unknown", failure.reason, failure.message)
    else:
        state.conditions.set(READY, "False", failure.reason, failure.message)
    return state.finish()
