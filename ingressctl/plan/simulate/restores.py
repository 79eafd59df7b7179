"""Predict the adoption of restored objects, which the controller finishes before it serves any."""

from collections.abc import Mapping
from datetime import datetime

from ingressctl.api.kserve import route_labels
from ingressctl.api.refs import Kind, Raw, Ref, kind_of, owner_of, ref_of, uid_of
from ingressctl.core.drift import managed_fields
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source.interface import Reconcile
from ingressctl.reconcile import adoption, pipeline, registry


def adopt_orphans(
    snapshot: Snapshot,
    settings: Settings,
    *,
    now: datetime,
    sources: Mapping[Kind, Reconcile],
    providers: Mapping[str, Provider] | None,
) -> Snapshot:
    """Return the snapshot with the owner references that the controller would add."""
    namespaces = sorted({ref_of(obj).namespace for obj in snapshot if _may_be_orphan(obj)})
    if not namespaces:
        return snapshot
    providers = registry.load_providers() if providers is None else providers
    kinds = registry.list_routing_kinds(providers)
    pending = [obj for kind in sources for name in namespaces for obj in snapshot.list(kind, name)]
    while pending:
        adopted: dict[Ref, Raw] = {}
        adopters = []
        reader = Reader(snapshot, settings, providers=providers)
        for owner in pending:
            reconcile = sources[kind_of(owner)]
            result = pipeline.reconcile_one(
                owner, reconcile, snapshot, settings, now=now, providers=providers
            )
            if orphans := adoption.find_orphans(owner, result.blocked, kinds, reader):
                adopters.append(ref_of(owner))
                adopted |= {ref_of(obj): set_owner(obj, owner) for obj in orphans}
        snapshot = snapshot.overlay(adopted.values()) if adopted else snapshot
        pending = list(filter(None, map(snapshot.get, adopters)))
    return snapshot


def _may_be_orphan(obj: Raw) -> bool:
    if not uid_of(obj) or obj["metadata"].get("ownerReferences"):
        return False
    if adoption.is_restored(obj):
        return True
    if kind_of(obj) in route_labels.BY_KIND:  # `ingressctl canary` edits these, but none is a child
        return False
    return managed_fields.get_last_write_time(obj) is not None


def set_owner(obj: Raw, owner: Raw) -> Raw:
    """Return the object with `owner` as its only owner."""
    references = [owner_of(owner).reference()]
    return {**obj, "metadata": {**obj["metadata"], "ownerReferences": references}}
