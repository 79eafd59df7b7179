"""Plan the writes of children under the merge-patch policy.

Server-side apply cannot remove the fields that Knative's controllers own after a take-over. These
children are therefore created with a POST and updated with one merge patch.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ingressctl.api.observed_generation import is_observed
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, version_of
from ingressctl.core.status import conditions
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes.write_plan import Apply


def convert_applies(applies: Iterable[Apply], result: ReconcileResult) -> Iterator[Apply]:
    """Choose the method of each write to a child that is updated with merge patches."""
    is_exact = result.policy.child_updates == "merge-patch"
    children = {child.ref: child for child in result.outcome.children if is_exact}
    for apply in applies:
        child = children.get(apply.ref)
        if child is None:
            yield apply
        elif apply.stored is None:
            yield replace(apply, method="create")
        else:
            version = version_of(apply.stored) if child.is_pinned else ""
            yield replace(apply, method="patch", version=version)


def report_rejection(obj: Raw, status: Mapping[str, Any], ref: Ref, text: str) -> Mapping[str, Any]:
    """Return the status of an owner after a rejected write.

    An owner that is ready stays so: its objects still serve, and Routes would stop following it.
    """
    stored: Mapping[str, Any] = obj.get("status") or {}
    if is_observed(obj) and conditions.get_status(stored, "Ready") == "True":
        return stored
    message = f"cannot write {ref}: {text}"
    ready = {"type": "Ready", "status": "False", "reason": "WriteRefused", "message": message}
    others = conditions.omit_conditions(status, ("Ready",))["conditions"]
    return {**status, "conditions": sorted((*others, ready), key=lambda item: item["type"])}
