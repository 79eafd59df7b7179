"""Diff and list the generated objects of the parts that ingressctl manages (`Settings.write`)."""

from collections.abc import Iterable

from ingressctl.api.refs import Raw, Ref, controller_ref, kind_of, ref_of, uid_of
from ingressctl.core.snapshot import Snapshot
from ingressctl.extensions.serving.resources import DEPLOYMENT, HPA
from ingressctl.plan.preview import descendants, diff, runtime_fields
from ingressctl.plan.preview.diff import Change
from ingressctl.plan.preview.predicted_change import PredictedChange, get_sort_key
from ingressctl.reconcile.diff.sync_and_prune import is_routing
from ingressctl.sources import registry


def list_changes(owner: Ref, change: PredictedChange) -> tuple[Change, ...]:
    """Return the changes to the owner's managed objects."""
    before, after = change.overlay.base, change.after.snapshot
    obj = after.get(owner) or before.get(owner)
    if obj is None:
        return ()
    stored, desired = _list_managed(obj, before, change), _list_managed(obj, after, change)
    versions = {ref: (stored.get(ref), desired.get(ref)) for ref in stored | desired}
    for step in change.list_steps((owner,)):
        for ref in step.written_shared:
            versions[ref] = (before.get(ref), after.get(ref))
    found = (
        diff.compare(ref, *versions[ref], everything=change.everything)
        for ref in sorted(versions, key=get_sort_key)
        if not _is_unexported(versions[ref][1], change)
    )
    return tuple(filter(None, found))


def list_desired(owners: Iterable[Ref], change: PredictedChange) -> tuple[Raw, ...]:
    """Return the inputs and the owners' managed objects, sorted by kind and name."""
    found = {item.ref: item.obj for item in change.overlay.inputs}
    for obj in filter(None, map(change.after.snapshot.get, owners)):
        found.update(_list_managed(obj, change.after.snapshot, change))
    return tuple(found[ref] for ref in sorted(found, key=get_sort_key))


def _list_managed(owner: Raw, snapshot: Snapshot, change: PredictedChange) -> dict[Ref, Raw]:
    """Return the owner's managed children, and with Serving all its managed descendants."""
    generated = descendants.iter_generated(owner, snapshot, change.written, change.settings)
    return {
        ref_of(obj): runtime_fields.keep_stored(obj, change.overlay.base.get(ref_of(obj)))
        for parent, obj in generated
        if _is_managed(obj, parent, change)
    }


def _is_managed(obj: Raw, owner: Ref, change: PredictedChange) -> bool:
    if registry.is_serving(owner.group_kind, change.settings):
        return True
    own_kinds = change.steps[owner].outcome.route_kinds if owner in change.steps else ()
    part = "routes" if is_routing(obj, (*change.routing_kinds, *own_kinds)) else "workloads"
    return part in change.settings.write


def _is_unexported(obj: Raw | None, change: PredictedChange) -> bool:
    """Return whether a dump lacks the whole kind of an object that its owner must have."""
    base, settings, owner = change.overlay.base, change.settings, controller_ref(obj or {})
    if not (obj and owner and uid_of(base.get(owner) or {})):
        return False
    kind = kind_of(obj)
    if base.has_any(kind) or kind in settings.listed or is_routing(obj, change.routing_kinds):
        return False
    if registry.is_serving(owner.group_kind, settings):
        return True
    # The autoscaler of a running Deployment has its name.
    deployment = Ref(*DEPLOYMENT.identity, owner.namespace, ref_of(obj).name)
    return kind == HPA.identity and base.get(deployment) is not None
