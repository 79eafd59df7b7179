"""Diff the objects that an owner uses but does not control."""

from ingressctl.api.refs import Owner, Raw, ref_of
from ingressctl.core.drift import managed_fields
from ingressctl.core.results.shared_objects import SharedChanges
from ingressctl.core.snapshot import Reader
from ingressctl.reconcile.diff import equality
from ingressctl.reconcile.diff.sync_and_prune import SyncResult, report_not_owned

NO_CHANGES = SyncResult()

_IDENTITY = frozenset({"apiVersion", "kind", "metadata"})


def compute_changes(owner: Owner, shared: SharedChanges, reader: Reader) -> SyncResult:
    """Return the changes that bring the shared objects to the desired state."""
    if shared.is_empty:
        return NO_CHANGES
    created: list[Raw] = []
    changed = [obj for obj in shared.edits if _is_edited(obj, reader.get(ref_of(obj)))]
    blocked = []
    for ref, item in {ref_of(item.body): item for item in shared.objects}.items():
        stored = reader.get(ref)
        if stored is None:
            created.append(item.body)
        elif not item.may_replace(stored):
            blocked.append(ref)
        elif (merged := _merge(stored, item.body)) != stored:
            changed.append(merged)
    return SyncResult(
        tuple(created),
        tuple(changed),
        tuple(sorted(set(filter(reader.exists, shared.obsolete)))),
        tuple(report_not_owned(ref, owner) for ref in blocked),
        tuple(blocked),
    )


def _is_edited(desired: Raw, stored: Raw | None) -> bool:
    return stored is not None and desired.get("spec") != stored.get("spec")


def _merge(stored: Raw, desired: Raw) -> Raw:
    """Replace the content, and keep the labels and annotations that others added."""
    meta = dict(stored["metadata"])
    for field in managed_fields.MERGED:
        if values := desired["metadata"].get(field):
            meta[field] = {**(meta.get(field) or {}), **values}
    content = {key: value for key, value in desired.items() if value and key not in _IDENTITY}
    if "spec" in content and equality.normalize_spec(desired) == equality.normalize_spec(stored):
        del content["spec"]
    return {**stored, **content, "metadata": meta}
