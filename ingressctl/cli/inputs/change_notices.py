"""Print the notices about a repository that concern a change, and only count the others."""

from collections.abc import Sequence

from ingressctl.api.records import replace
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests
from ingressctl.cli.output.console import Printer
from ingressctl.core.results.outcome import Origin
from ingressctl.plan.manifests import kserve_chart, overlay
from ingressctl.plan.manifests.loader import Diagnostic
from ingressctl.plan.repository.source_files import ChangedFiles


def print_notices(
    notices: Sequence[Diagnostic], loaded: LoadedManifests, changed: ChangedFiles, printer: Printer
) -> None:
    """Print the notices. All are printed unless two versions of a repository are compared."""
    if printer.omitted_notices is None or not (changed.before and changed.after):
        printer.print_notices(notices)
        return
    related = _select_related(notices, loaded, changed)
    printer.print_notices(related)
    printer.omitted_notices.update(item.topic or item.text for item in set(notices) - set(related))


def _select_related(
    notices: Sequence[Diagnostic], loaded: LoadedManifests, changed: ChangedFiles
) -> list[Diagnostic]:
    # A notice about one file matters if that file, or one that is built with it, has changed.
    # KServe's settings affect every prediction.
    lists = {*loaded.report_skipped(), *overlay.report_unknown_kinds(loaded.documents)}
    related = [
        notice
        for notice in notices
        if notice not in lists
        and (notice.text == kserve_chart.UNKNOWN_VALUES or changed.trace(notice.origin))
    ]
    # The notices that list many files or objects are written again for the changed ones.
    touched = replace(
        loaded,
        skipped={name: rank for name, rank in loaded.skipped.items() if changed.has(name)},
        unlisted={
            name: rank for name, rank in loaded.unlisted.items() if changed.trace(Origin(name))
        },
    )
    documents = [document for document in loaded.documents if changed.has(document.origin.file)]
    return [*related, *touched.report_skipped(), *overlay.report_unknown_kinds(documents)]
