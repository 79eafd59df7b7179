"""Check for services and graphs that were meant to be private but are exposed publicly."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import TYPE_CHECKING

from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import (
    CLUSTER_LOCAL,
    KNATIVE_VISIBILITY,
    KSERVE_VISIBILITY,
    FieldTypeError,
    InferenceService,
)
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import visibility_mistakes
from ingressctl.core.source.cluster_local import has_any_local_label
from ingressctl.core.source.visibility_mistakes import LabeledObject
from ingressctl.extensions import enforceability
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.checks.exposure import access, internal_domain
from ingressctl.sources.kserve.common import deployment_modes
from ingressctl.sources.kserve.inferencegraph.scope import resolve_mode
from ingressctl.sources.kserve.inferenceservice import views

if TYPE_CHECKING:
    from ingressctl.sources.kserve.inferencegraph import privacy, view
else:
    privacy = DeferredModule("ingressctl.sources.kserve.inferencegraph.privacy")
    view = DeferredModule("ingressctl.sources.kserve.inferencegraph.view")


def check(context: KServeContext) -> Iterator[Finding]:
    """Report ignored visibility labels and services made internal by their domain."""
    for service in context.services:
        yield from access.check_ignored_annotations(service.raw, context.reader)
        mode = context.get_mode(service)
        if mode:
            yield from _check_labels(service, mode, context.reader)
        step = context.steps.get(service.ref)
        is_withdrawn = step is not None and step.is_withdrawn  # its policy makes it cluster-local
        if mode not in ("", "Standard") and not is_withdrawn:
            found = internal_domain.check_service(service, context.reader)
            if found is not None:
                yield found
    for obj in context.snapshot.list(inferencegraphs.KIND):
        yield from check_graph(obj, context.reader)


def check_service(obj: Raw, reader: Reader) -> Iterator[Finding]:
    """Report the ignored visibility settings of an InferenceService."""
    try:
        service = views.get_view(obj, reader.snapshot)
        mode = deployment_modes.resolve(service, reader)
    except FieldTypeError, configmaps.ConfigError:
        return  # reported by the reconciler
    yield from access.check_ignored_annotations(obj, reader)
    if mode:
        yield from _check_labels(service, mode, reader)


def check_graph(obj: Raw, reader: Reader) -> Iterator[Finding]:
    """Report the ignored settings of a graph. In Standard mode, only a route makes it public."""
    try:
        graph = view.get_view(obj, reader.snapshot)
        mode = resolve_mode(graph, reader)
    except FieldTypeError, configmaps.ConfigError:
        return  # reported by the reconciler
    yield from access.check_ignored_annotations(obj, reader)
    if open_host := privacy.find_open_host(obj, reader):
        yield open_host
    is_managed = mode == "Standard" or "workloads" in reader.settings.write
    is_managed = is_managed or reader.settings.controller.follows_workloads
    if mode != "Standard" or reader.is_enabled(Switch.GRAPH_CREATE_ROUTE):
        both = is_managed and _honors_both_labels(obj, mode, reader)
        yield from visibility_mistakes.find(LabeledObject(obj, _select_key(mode), both), reader)


def _check_labels(service: InferenceService, mode: str, reader: Reader) -> Iterator[Finding]:
    components = (
        f"spec.{name}"
        for name, component in service.components
        if not _has_effective_label(name, component.labels or {}, mode, reader)
    )
    canaries = (f"spec.canary[{index}].predictor" for index in range(len(service.canaries)))
    both = _honors_both_labels(service.raw, mode, reader)
    subject = LabeledObject(service.raw, _select_key(mode), both, (*components, *canaries))
    return visibility_mistakes.find(subject, reader)


def _has_effective_label(
    component: str, labels: Mapping[str, str], mode: str, reader: Reader
) -> bool:
    """Return whether a component's own labels make it private.

    Any component can be private in Knative mode, but only the explainer in Standard mode.
    """
    if mode == "Knative":
        return labels.get(KNATIVE_VISIBILITY) == CLUSTER_LOCAL
    is_closed = component == "explainer" and reader.is_enabled(Switch.CLOSE_UNPROTECTED_HOSTS)
    return is_closed and has_any_local_label(labels)


def _honors_both_labels(obj: Raw, mode: str, reader: Reader) -> bool:
    with suppress(configmaps.ConfigError):  # reported by the reconciler
        if mode == "Knative" and enforceability.has_foreign_hosts(obj, reader):
            return False
    return reader.is_enabled(Switch.BOTH_VISIBILITY_LABELS)


def _select_key(mode: str) -> str:
    return KSERVE_VISIBILITY if mode == "Standard" else KNATIVE_VISIBILITY
