"""Take a private owner's retained routes and children out of public reach.

Sources build no public route for a private owner, but what it keeps may predate the label. Knative
also exposes a Service according to its own labels, so the stored Services get the label too.
"""

from __future__ import annotations

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.inferenceservices import CLUSTER_LOCAL, KNATIVE_VISIBILITY
from ingressctl.api.refs import Owner, Raw, annotations_of, kind_of, labels_of, owner_of, ref_of
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.model import Route
from ingressctl.core.results.outcome import Child, Outcome, Patch
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local
from ingressctl.core.values import replace
from ingressctl.reconcile.diff import workload_updates
from ingressctl.reconcile.served.state import Served

_PRIVATE = {"metadata": {"labels": {KNATIVE_VISIBILITY: CLUSTER_LOCAL}}}


def restrict(served: Served, reader: Reader) -> Served:
    """Remove what is still public of a private owner.

    Retained xDS routes lose their public hosts even if `--compat` prunes nothing, because they
    cannot be deleted by hand.
    """
    obj, source = served.obj, served.source
    if source and source.withdraw and (patches := source.withdraw(obj, reader)):
        served = _add_withdrawals(served, patches, reader)
    if served.loses_public_routes or cluster_local.is_marked_private(obj):
        served = served.map_retained(Route.drop_public_groups)
    if served.is_private:
        served = replace(served, outcome=enforce_private(obj, served.outcome, reader))
    return served


def _add_withdrawals(served: Served, patches: tuple[Patch, ...], reader: Reader) -> Served:
    """Add the patches that end public access, except for children that are rewritten anyway."""
    outcome = served.outcome
    written = {*outcome.deletes, *(child.ref for child in outcome.children)}
    written.update(patch.ref for patch in outcome.patches)
    needed = (
        patch for patch in patches if patch.ref not in written or is_paused(reader.get(patch.ref))
    )
    return served.with_outcome(withdrawals=patches, patches=(*outcome.patches, *needed))


def enforce_private(obj: Raw, outcome: Outcome, reader: Reader) -> Outcome:
    """Add a relabeled child for each Knative Service that still exposes the owner."""
    if "workloads" not in reader.settings.write or not cluster_local.is_marked_private(obj):
        return outcome
    return _relabel_stored(obj, outcome, reader)


def make_private(obj: Raw, outcome: Outcome, reader: Reader) -> Outcome:
    """Label all the owner's Knative Services cluster-local, whether desired or only stored."""
    children = tuple(
        replace(child, body=apply_merge_patch(child.body, _PRIVATE))
        if child.ref.group_kind == KNATIVE_SERVICE
        else child
        for child in outcome.children
    )
    return _relabel_stored(obj, replace(outcome, children=children), reader)


def _relabel_stored(obj: Raw, outcome: Outcome, reader: Reader) -> Outcome:
    """Label the stored Knative Services cluster-local, without applying a paused owner's spec."""
    owner = owner_of(obj)
    if is_paused(obj):
        others = tuple(
            child for child in outcome.children if child.ref.group_kind != KNATIVE_SERVICE
        )
        outcome = replace(outcome, children=others, deletes=())
    decided = {*outcome.deletes, *(child.ref for child in outcome.children)}
    relabeled = [
        Child(ref_of(stored), _add_private_label(stored, owner), "workloads")
        for stored in reader.owned(owner, but=decided)
        if kind_of(stored) == KNATIVE_SERVICE and not cluster_local.has_knative_local_label(stored)
    ]
    return replace(outcome, children=(*outcome.children, *relabeled))


def _add_private_label(stored: Raw, owner: Owner) -> Raw:
    """Return an apply body with the label and all managed fields, as omitted ones are removed."""
    ref, annotations = ref_of(stored), annotations_of(stored)
    meta = {
        "name": ref.name,
        "namespace": ref.namespace,
        "labels": {**labels_of(stored), KNATIVE_VISIBILITY: CLUSTER_LOCAL},
        "annotations": {
            key: annotations[key]
            for key in workload_updates.MANAGED_ANNOTATIONS
            if key in annotations
        },
        "ownerReferences": [owner.reference()],
    }
    spec = stored.get("spec") or {}
    return {"apiVersion": stored["apiVersion"], "kind": ref.kind, "metadata": meta, "spec": spec}
