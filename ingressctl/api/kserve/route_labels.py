"""The labels that name the InferenceService or graph of a route, so that policies can select it.

KServe puts the same labels on pods.
"""

from collections.abc import Mapping

from ingressctl.api.kinds import INFERENCE_GRAPH, INFERENCE_SERVICE
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of

SERVICE_LABEL = "serving.kserve.io/inferenceservice"
GRAPH_LABEL = "serving.kserve.io/inferencegraph"
BY_KIND = {INFERENCE_SERVICE: SERVICE_LABEL, INFERENCE_GRAPH: GRAPH_LABEL}


def build(owner: Ref) -> dict[str, str]:
    """Return the label for the routes of an InferenceService or graph, and none for other kinds."""
    return {BY_KIND[owner.group_kind]: owner.name} if owner.group_kind in BY_KIND else {}


def select(labels: Mapping[str, str]) -> dict[str, str]:
    """Return those of the labels that name an InferenceService or graph."""
    return {key: labels[key] for key in BY_KIND.values() if key in labels}


def find_owner(obj: Raw) -> Ref | None:
    """Return the InferenceService or graph that an object's labels name."""
    labels, namespace = labels_of(obj), ref_of(obj).namespace
    named = (Ref(*kind, namespace, labels[key]) for kind, key in BY_KIND.items() if key in labels)
    return next(named, None)
