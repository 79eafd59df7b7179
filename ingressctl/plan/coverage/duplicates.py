"""Select the duplicate objects that are worth a finding."""

from collections.abc import Container, Iterable, Iterator

from ingressctl.api.formats.mappings import group_by
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.plan.coverage.relations import RelatedObjects
from ingressctl.plan.manifests import overlay
from ingressctl.plan.manifests.loader import Document
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.sources.kserve.common import configuration


def drop_unrelated(overlaid: Overlay, documents: Iterable[Document], settings: Settings) -> Overlay:
    """Keep the duplicates of which any definition is related to a model."""
    if not overlaid.duplicates:
        return overlaid
    related = RelatedObjects((*overlaid.base, *(document.obj for document in documents)))
    # No manifest names these if they are KServe's defaults.
    ingress = configuration.load_ingress_or_default(
        Reader(overlaid.snapshot, settings, providers={})
    )
    gateways = (ingress.ingressGateway, ingress.localGateway, ingress.kserveIngressGateway)

    def is_related(ref: Ref) -> bool:
        is_gateway = ref.kind == "Gateway" and f"{ref.namespace}/{ref.name}" in gateways
        is_class = ref.kind == "IngressClass" and ref.name == ingress.ingressClassName
        return related.has(ref) or (related.has_models and (is_gateway or is_class))

    kept = (finding for finding in overlaid.duplicates if is_related(finding.refs[0]))
    return replace(overlaid, duplicates=tuple(kept))


def select_changed(
    overlaid: Overlay,
    documents: Iterable[Document],
    base_documents: Iterable[Document],
    namespace: str,
    changed: Container[Ref],
) -> Iterator[Finding]:
    """Yield the duplicates that a change adds or edits. `changed` has the objects that it alters.

    A cluster does not show how often an object was defined, so any difference between the
    copies may be new.
    """
    if not overlaid.duplicates:
        return
    after, before = _group(documents, namespace), _group(base_documents, namespace)
    for finding in overlaid.duplicates:
        ref = finding.refs[0]
        copies, old_copies = after.get(ref, []), before.get(ref, [])
        if old_copies and not overlay.is_live(old_copies[0]):
            is_changed = copies != old_copies
        else:
            is_changed = ref in changed or any(obj != copies[0] for obj in copies)
        if is_changed:
            yield finding


def _group(documents: Iterable[Document], namespace: str) -> dict[Ref, list[Raw]]:
    return group_by((item.obj for item in overlay.default_namespaces(documents, namespace)), ref_of)
