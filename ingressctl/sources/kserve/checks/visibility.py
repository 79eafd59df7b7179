"""Check for objects that were meant to be private but are exposed publicly.

There are three visibility label keys, and each applies in a different context. All of them ignore
values other than `cluster-local`, and none works as an annotation.
"""

from __future__ import annotations

import difflib
from collections.abc import Iterator, Mapping
from functools import lru_cache

from ingressctl.api.kserve import configmaps, inferencegraphs
from ingressctl.api.kserve.inferenceservices import (
    CLUSTER_LOCAL,
    KNATIVE_VISIBILITY,
    KSERVE_VISIBILITY,
    RETIRED_VISIBILITY,
    FieldTypeError,
    InferenceService,
)
from ingressctl.api.refs import Ref, annotations_of, labels_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.outcome import Finding
from ingressctl.core.values import Value
from ingressctl.sources.kserve.checks import internal_domain
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common import configuration
from ingressctl.sources.kserve.inferencegraph import reconcile as graphs
from ingressctl.sources.kserve.inferencegraph import view

KEYS = (KNATIVE_VISIBILITY, KSERVE_VISIBILITY)
ALL_KEYS = (*KEYS, RETIRED_VISIBILITY)
PUBLIC_VALUES = frozenset({"public", "external", "externalip", "cluster-external", "false"})
"""Values that ask for public visibility, which is the default."""


class LabeledObject(Value, frozen=True):
    """An object's metadata. `right` is the effective key; with `both`, either key works."""

    ref: Ref
    labels: Mapping[str, str]
    annotations: Mapping[str, str]
    right: str
    both: bool


def check(context: KServeContext) -> Iterator[Finding]:
    """Report ignored visibility labels and services made internal by their domain."""
    for subject in (
        *_list_services(context),
        *_list_graphs(context),
        *_list_standalone_services(context),
    ):
        yield from _check_labels(subject)
    for service in context.services:
        if context.get_mode(service) not in ("", "Standard"):
            found = internal_domain.check_service(service, context.reads)
            if found is not None:
                yield found


def _list_services(context: KServeContext) -> Iterator[LabeledObject]:
    for service in context.services:
        mode = context.get_mode(service)
        if mode:
            yield _to_labeled(
                service, mode, both=context.reads.differs(Switch.BOTH_VISIBILITY_LABELS)
            )


def _list_graphs(context: KServeContext) -> Iterator[LabeledObject]:
    """Yield graphs that can be public. In Standard mode this needs a generated route."""
    reads = context.reads
    for obj in context.world.list(inferencegraphs.KIND):
        try:
            graph = view.get_view(obj, context.world)
            mode = graphs.resolve_mode(graph, configuration.load(reads), reads)
        except (FieldTypeError, configmaps.ConfigError):
            continue  # reported by the reconciler
        is_managed = mode == "Standard" or "workloads" in context.settings.write
        if mode != "Standard" or reads.differs(Switch.GRAPH_CREATE_ROUTE):
            yield _to_labeled(
                graph, mode, both=is_managed and reads.differs(Switch.BOTH_VISIBILITY_LABELS)
            )


def _list_standalone_services(context: KServeContext) -> Iterator[LabeledObject]:
    """Yield the Knative Services that were not generated from a source object."""
    for ref, obj in context.list_objects(KNATIVE_SERVICE):
        if ref not in context.owners:
            found = labels_of(obj), annotations_of(obj)
            yield LabeledObject(ref, *found, right=KNATIVE_VISIBILITY, both=False)


def _to_labeled(
    subject: InferenceService | view.GraphView, mode: str, *, both: bool
) -> LabeledObject:
    effective_key = KSERVE_VISIBILITY if mode == "Standard" else KNATIVE_VISIBILITY
    return LabeledObject(subject.ref, subject.labels, subject.annotations, effective_key, both)


def _check_labels(subject: LabeledObject) -> Iterator[Finding]:
    effective_key = subject.right
    if subject.labels.get(effective_key) == CLUSTER_LOCAL:
        return
    other = next((key for key in KEYS if key != effective_key), "")
    if subject.labels.get(other) == CLUSTER_LOCAL:
        code = "IC1112" if subject.both else "IC1111"
        yield Finding.of(
            code, subject.ref, path=_format_label_path(other), written=other, right=effective_key
        )
        return
    for key, value in subject.labels.items():
        if key in ALL_KEYS or _is_misspelled_visibility(key, value):
            yield _report_ignored(subject, _format_label_path(key), key, value)
    for key in ALL_KEYS:
        if key in subject.annotations:
            path, name = (
                f'metadata.annotations["{key}"]',
                f"{key} (an annotation, but it must be a label)",
            )
            yield _report_ignored(subject, path, name, subject.annotations[key])


def _report_ignored(subject: LabeledObject, path: str, key: str, value: str) -> Finding:
    """Report an ignored key, at a lower severity if it asks for public visibility."""
    code = "IC1113" if value.strip().lower() in PUBLIC_VALUES else "IC1110"
    return Finding.of(code, subject.ref, path=path, key=key, value=value, right=subject.right)


def _format_label_path(key: str) -> str:
    return f'metadata.labels["{key}"]'


def _is_misspelled_visibility(key: str, value: str) -> bool:
    return _is_similar(value, CLUSTER_LOCAL) and _is_similar(key.rpartition("/")[2], "visibility")


@lru_cache(maxsize=4096)
def _is_similar(text: str, expected: str) -> bool:
    if abs(len(text) - len(expected)) > 3:
        return False
    return difflib.SequenceMatcher(None, text.lower(), expected).ratio() > 0.8
