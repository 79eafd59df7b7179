"""Knative shows what the labels of its Services say, whatever becomes of our routes. So where a
private owner's Knative Services cannot be made anew, the stored ones get the label (Q7)."""

from __future__ import annotations

from ingressctl.api.inferenceservices import CLUSTER_LOCAL, KNATIVE_VISIBILITY
from ingressctl.api.refs import Owner, Raw, annotations_of, labels_of, owner_of, ref_of
from ingressctl.core.kserve import visibility
from ingressctl.core.outcome import Child, Outcome
from ingressctl.core.values import replace
from ingressctl.core.world import Reads
from ingressctl.plan import workloads
from ingressctl.sources.knative.traffic import KNATIVE_SERVICE


def hidden(obj: Raw, outcome: Outcome, reads: Reads) -> Outcome:
    """The outcome with a child for each Knative Service that would go on showing the owner."""
    ours = "workloads" in reads.settings.write
    if not (outcome.keep.hidden and ours and visibility.asks_to_be_private(obj)):
        return outcome
    owner = owner_of(obj)
    decided = {*outcome.gone, *(child.ref for child in outcome.children)}
    more = [
        Child(ref_of(stored), _labelled(stored, owner), "workloads")
        for stored in reads.owned(owner, but=decided)
        if ref_of(stored)[:2] == KNATIVE_SERVICE
        and labels_of(stored).get(KNATIVE_VISIBILITY) != CLUSTER_LOCAL
    ]
    return replace(outcome, children=(*outcome.children, *more))


def _labelled(stored: Raw, owner: Owner) -> Raw:
    """With all else that is ours of it: an apply takes away what it does not say."""
    ref, annotations = ref_of(stored), annotations_of(stored)
    meta = {
        "name": ref.name,
        "namespace": ref.namespace,
        "labels": {**labels_of(stored), KNATIVE_VISIBILITY: CLUSTER_LOCAL},
        "annotations": {key: annotations[key] for key in workloads.MANAGED if key in annotations},
        "ownerReferences": [owner.reference()],
    }
    spec = stored.get("spec") or {}
    return {"apiVersion": stored["apiVersion"], "kind": ref.kind, "metadata": meta, "spec": spec}
