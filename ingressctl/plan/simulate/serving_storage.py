"""Simulate what a cluster does with the writes that Knative Serving's reconcilers depend on.

Admission adds defaults, the API server counts generations, from which Revisions are named, and
the garbage collector deletes descendants.
"""

from collections.abc import Iterable, Iterator, Mapping

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.knative import keys
from ingressctl.api.refs import Raw, Ref, controller_ref, kind_of, ref_of
from ingressctl.core.kinds import KNATIVE_INGRESS, KNATIVE_ROUTE, KNATIVE_SERVICE, SERVICE
from ingressctl.core.results.outcome import Patch
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.manifests import ownership
from ingressctl.sources import registry

_GROUP_SUFFIX = ".knative.dev"


def add_statuses(written: dict[Ref, Raw], statuses: Mapping[Ref, Raw]) -> None:
    """Combine, in place, each object's own status with what others have written to it."""
    for ref, obj in statuses.items():
        written[ref] = {**written.get(ref, obj), "status": obj["status"]}


def apply_patches(
    children: Mapping[Ref, Raw], patches: Iterable[Patch], snapshot: Snapshot
) -> dict[Ref, Raw]:
    """Return the written objects together with the patched ones."""
    written = dict(children)
    for patch in patches:
        current = written.get(patch.ref) or snapshot.get(patch.ref)
        written[patch.ref] = apply_merge_patch(current, patch.body)
    return written


def store(obj: Raw, snapshot: Snapshot, settings: Settings) -> Raw:
    """Return a written object as it would be stored."""
    if not has_new_spec(obj, snapshot):
        return obj
    ref = ref_of(obj)
    old = snapshot.get(ref)
    admit = registry.ADMISSION.get(ref.group_kind)
    admitted = admit(obj, old=old, snapshot=snapshot, settings=settings) if admit else None
    return count_generation(
        admitted.stored if admitted and not admitted.refusals else obj, snapshot
    )


def count_generation(obj: Raw, snapshot: Snapshot) -> Raw:
    """Return an admitted object with its next generation, if its spec is new."""
    if not has_new_spec(obj, snapshot):
        return obj
    old = snapshot.get(ref_of(obj))
    generation = 1 if old is None else (old["metadata"].get("generation") or 1) + 1
    return {**obj, "metadata": {**obj["metadata"], "generation": generation}}


def has_new_spec(obj: Raw, snapshot: Snapshot) -> bool:
    """Return whether a write creates one of Knative's objects or changes its spec."""
    if not kind_of(obj)[0].endswith(_GROUP_SUFFIX):
        return False
    old = snapshot.get(ref_of(obj))
    return old is None or old.get("spec") != obj.get("spec")


def list_orphaned_routes(before: Snapshot, after: Snapshot) -> Iterator[Ref]:
    """Yield what is left of the routes of deleted Knative Services.

    A Route has the name of its Service. Most snapshots lack it, which breaks the chain of owners.
    """
    for ref in map(ref_of, before.list(KNATIVE_SERVICE)):
        if after.get(ref) is not None:
            continue
        route = Ref(*KNATIVE_ROUTE, ref.namespace, ref.name)
        children = [
            ref_of(obj)
            for kind in (KNATIVE_INGRESS, SERVICE)
            for obj in after.list(kind, ref.namespace, {keys.ROUTE: ref.name})
            if controller_ref(obj) == route
        ]
        yield from filter(after.get, (route, *children))
        yield from ownership.iter_descendants(children, after)
