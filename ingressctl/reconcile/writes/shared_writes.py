"""Plan the writes to objects that an owner does not control, and the finalizers that guard them."""

from collections.abc import Iterator

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, ref_of, uid_of
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.snapshot import Snapshot
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes import safe_pruning
from ingressctl.reconcile.writes.propagation import ApplyContext
from ingressctl.reconcile.writes.write_plan import Apply, Edit, WritePlan


def add_to_plan(
    plan: WritePlan, obj: Raw, result: ReconcileResult, snapshot: Snapshot, context: ApplyContext
) -> WritePlan:
    """Return the plan with the shared objects in its first stage.

    While a list is incomplete, nothing is deleted and no finalizer is released.
    """
    finalizers = result.outcome.finalizers
    if result.shared.is_empty and not (finalizers.add or finalizers.remove):
        return plan
    applies = tuple(_list_shared_applies(result, snapshot, context))
    edited = {ref_of(item) for item in result.outcome.shared.edits}
    edits = tuple(
        Edit(stored, item["spec"])
        for item in result.shared.changed
        if ref_of(item) in edited
        and (stored := snapshot.get(ref_of(item)))
        and not is_paused(stored)
    )
    is_complete = not lacks_input(result, context)
    deletes = safe_pruning.list_deletes(result.shared.deleted if is_complete else (), snapshot)
    first, *later = plan.stages or ((),)
    return replace(
        plan,
        stages=tuple(filter(None, ((*applies, *first), *later))),
        edits=edits,
        deletes=(*plan.deletes, *deletes),
        finalizers=finalizers.select_changes(obj, can_remove=is_complete),
    )


def lacks_input(result: ReconcileResult, context: ApplyContext) -> bool:
    """Return whether a reconcile read an incomplete list of a kind that is still installed."""
    existing = replace(context, incomplete=context.incomplete - context.removed)
    return safe_pruning.has_incomplete_input(result, existing)


def _list_shared_applies(
    result: ReconcileResult, snapshot: Snapshot, context: ApplyContext
) -> Iterator[Apply]:
    desired = {ref_of(item.body): item for item in result.outcome.shared.objects}
    for ref in map(ref_of, (*result.shared.created, *result.shared.changed)):
        stored = snapshot.get(ref)
        if ref in desired and not is_paused(stored):
            apply = Apply(ref, desired[ref].body, uid_of(stored or {}), stored, is_shared=True)
            if not desired[ref].may_replace(apply.body):  # only one owner may ever write it
                apply = replace(apply, method="create")
            if not apply.is_unsafe_create(context):
                yield apply
