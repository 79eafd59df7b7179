"""Choose the releases that a command covers, on a cluster that is divided among several."""

from collections.abc import Sequence

from ingressctl.api.refs import ref_of
from ingressctl.cli.output.console import Printer
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.installation import controllers, releases
from ingressctl.plan.installation.releases import Release
from ingressctl.plan.manifests import overlay
from ingressctl.plan.manifests.loader import Document


def assign_inputs(
    snapshot: Snapshot,
    documents: Sequence[Document],
    printer: Printer,
    *,
    default_namespace: str,
    namespace_flag: str,
    config_flag: str,
    use_all: bool,
) -> dict[Release, list[Document]]:
    """Return each release to cover with its input documents, or {} to cover the whole cluster."""
    found = releases.divide(controllers.find(snapshot))
    if not found:
        return {}
    namespaced = overlay.default_namespaces(documents, namespace=default_namespace)
    refs = [ref_of(item.obj) for item in namespaced]
    namespaces = {ref.namespace for ref in refs} or {namespace_flag}
    selected = releases.select(found, namespaces, config_flag)
    if selected[1:] and not use_all:
        names = ", ".join(release.name for release in selected)
        printer.warn(
            f"warning: the releases in {names} have separate "
            "configurations; select one with -n or --config-namespace"
        )
        return {}
    if selected[1:]:
        printer.skip_repeated_notices()
    else:
        skipped = sum(not selected[0].includes(ref) for ref in refs)
        rest = f"; ignoring input objects of other releases: {skipped}" if skipped else ""
        printer.info(f"notice: covering the release in namespace {selected[0].name}{rest}")
    return {
        release: [item for item, ref in zip(documents, refs, strict=True) if release.includes(ref)]
        for release in selected
    }
