"""A typed view of an InferenceGraph.

The spec is parsed leniently, because KServe's minimal CRD stores it unvalidated. Violations of the
full schema are reported by validation instead.
"""

from collections.abc import Mapping
from typing import Any

import msgspec

from ingressctl.api.formats.messages import msgspec_errors
from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.kserve.inferencegraphs import Spec
from ingressctl.api.kserve.inferenceservices import (
    FieldTypeError,
    has_stop_annotation,
    sanitize_status,
)
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Owner, Raw, annotations_of, labels_of, owner_of, ref_of
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.sources.kserve.common import release_gaps


class GraphView:
    """An InferenceGraph's metadata, typed spec and status, with the raw object."""

    __slots__ = (
        "annotations",
        "generation",
        "labels",
        "leaving",
        "name",
        "namespace",
        "owner",
        "raw",
        "ref",
        "spec",
        "status",
        "stopped",
    )

    def __init__(self, raw: Raw, *, can_stop: bool = True) -> None:
        self.raw = raw
        self.ref = ref_of(raw)
        self.owner: Owner = owner_of(raw)
        self.name, self.namespace = self.ref.name, self.ref.namespace
        self.labels: Mapping[str, str] = labels_of(raw)
        self.annotations: Mapping[str, str] = annotations_of(raw)
        self.status: Mapping[str, Any] = sanitize_status(raw.get("status"))
        meta = raw.get("metadata") or {}
        self.generation = meta.get("generation")
        self.leaving = meta.get("deletionTimestamp") is not None
        self.spec: Spec = _parse_spec(raw)
        self.stopped = can_stop and has_stop_annotation(self.annotations)
        """Whether the graph asks for no pods and no routes, and its controller obeys."""


def _parse_spec(raw: Raw) -> Spec:
    spec = inferencegraphs.parse_lenient(raw)
    if spec is not None:
        return spec
    try:
        inferencegraphs.parse_spec(raw.get("spec") or {})
    except msgspec.ValidationError as error:
        path, text = msgspec_errors.split(error, "spec")
        raise FieldTypeError(ref_of(raw), path, text) from None
    raise FieldTypeError(ref_of(raw), "spec", "the graph has no nodes")


def read(obj: Raw, reader: Reader) -> GraphView:
    """Return the graph as the cluster's controller understands it. Raises FieldTypeError."""
    known = release_gaps.drop_unknown_fields(obj, reader)
    can_stop = reader.settings.controller.has(Feature.FULL_STOP)
    if known is obj and can_stop:
        return get_view(obj, reader.snapshot)
    return GraphView(known, can_stop=can_stop)


def get_view(obj: Raw, snapshot: Snapshot) -> GraphView:
    """Return the object's view, cached per snapshot. Raises FieldTypeError."""
    key = (GraphView, id(obj))
    graph: GraphView | None = snapshot.memo.get(key)
    if graph is None:
        graph = snapshot.memo[key] = GraphView(obj)
    return graph
