"""Fail a Knative Serving object that exceeds the size limits, and keep its children."""

from datetime import datetime

from ingressctl.api import limits
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, is_terminating
from ingressctl.core.results.outcome import FREEZE, Outcome, ReconcileFailure
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.interface import Source
from ingressctl.sources.knative.common.condition_set import READY
from ingressctl.sources.knative.common.reconciliation import Reconciliation


def enforce(source: Source) -> Source:
    """Return the source with a reconciler that first checks the limits."""

    def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
        violation = limits.find_violation(obj)
        if violation is None:
            return source.reconcile(obj, reader=reader, now=now)
        if is_terminating(obj):  # finalizers must still be removed
            return source.reconcile({**obj, "spec": {}}, reader=reader, now=now)
        return _reject(obj, violation, reader, now)

    return replace(source, reconcile=reconcile)


def _reject(obj: Raw, violation: limits.Violation, reader: Reader, now: datetime) -> Outcome:
    fault = ReconcileFailure(str(violation), "admission", violation.path)
    if not reader.settings.replaces_serving:  # the status is Knative's
        return Outcome(errors=(fault,), keep=FREEZE, is_fallback=True)
    state = Reconciliation(obj, (READY,), reader, now)
    state.conditions.set(READY, "False", limits.REASON, f"{violation} ({limits.REMEDY})")
    state.errors.append(fault)
    return state.finish()
