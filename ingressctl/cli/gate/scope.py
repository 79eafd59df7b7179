"""Leave out the findings that are not about the user's models, where nothing is compared."""

from collections.abc import Sequence
from pathlib import PurePath

from ingressctl.api.formats.messages.spelling import format_list
from ingressctl.api.refs import ref_of
from ingressctl.cli.output.console import MAX_LISTED_OBJECTS, Printer, pluralize
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Snapshot
from ingressctl.finding_codes import codes
from ingressctl.plan.coverage.relations import RelatedObjects, is_model

_SAMPLE_FOLDERS = frozenset(
    "example examples node_modules sample samples testdata third-party third_party vendor".split()
)
_SHARED_KINDS = frozenset(("ConfigMap", "Deployment", "Gateway", "ListenerSet", "Secret"))
"""The kinds that may serve all namespaces, even from one that has models of its own."""


def select_namespace(
    findings: tuple[Finding, ...], namespace: str, snapshot: Snapshot, printer: Printer
) -> tuple[Finding, ...]:
    """Drop the findings about other tenants. Those about gateways and the installation stay."""
    tenants = {ref.namespace for ref in map(ref_of, snapshot) if is_model(ref)}

    def is_foreign(finding: Finding) -> bool:
        if not finding.refs or any(ref.namespace == namespace for ref in finding.refs):
            return False
        return finding.refs[0].namespace in tenants and finding.refs[0].kind not in _SHARED_KINDS

    kept = tuple(finding for finding in findings if not is_foreign(finding))
    if count := len(findings) - len(kept):
        omitted = pluralize(count, "finding")
        if namespace in tenants:
            printer.info(f"notice: omitted {omitted} about other namespaces (see them without -n)")
        else:
            printer.warn(f"warning: namespace {namespace} has no models; others have {omitted}")
    return kept


def fold_samples(
    findings: tuple[Finding, ...], paths: Sequence[str], snapshot: Snapshot
) -> tuple[Finding, ...]:
    """Replace the findings about unused samples below the input `paths` with their count."""
    folders = {item: folder for item in findings if (folder := _find_sample_folder(item, paths))}
    if not folders:
        return findings
    related = RelatedObjects(snapshot)
    unused = {item for item in folders if item.refs and not any(map(related.has, item.refs))}
    if not (unused and related.has_models):
        return findings
    summary = Finding.of(
        codes.SAMPLES_OMITTED,
        count=pluralize(len(unused), "finding"),
        folders=format_list(sorted({folders[item] for item in unused}), MAX_LISTED_OBJECTS),
    )
    return (*(item for item in findings if item not in unused), summary)


def _find_sample_folder(finding: Finding, paths: Sequence[str]) -> str:
    """Return the folder of samples that contains a finding's file, or "".

    A folder does not count if the user named it, or something inside it.
    """
    parents = PurePath(finding.origin.file).parents if finding.origin else ()
    for folder in reversed(parents):
        is_named = any(PurePath(path).is_relative_to(folder) for path in paths)
        if folder.name in _SAMPLE_FOLDERS and not is_named:
            return str(folder)
    return ""
