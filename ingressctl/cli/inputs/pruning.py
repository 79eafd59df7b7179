"""Handle the objects that the baseline has and the input lacks."""

from collections.abc import Iterator
from typing import Annotated

import typer

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, controller_of, ref_of
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output.console import Printer, pluralize
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.plan.manifests import overlay
from ingressctl.reconcile import pipeline
from ingressctl.reconcile.resources import kinds

PruneFlag = Annotated[
    bool, typer.Option("--prune", help="Treat services that are missing from the input as deleted.")
]
SERVICE_KINDS = frozenset((*pipeline.SOURCES, KNATIVE_SERVICE, *kinds.ROUTELESS))


def handle_missing(
    context: CommandContext, namespace: str, printer: Printer, *, prune: bool
) -> CommandContext:
    """Delete the missing objects from the snapshot, or report how many are kept."""
    missing = tuple(_list_missing(context, namespace))
    if prune:
        if missing:
            printer.hint_flags = replace(printer.hint_flags, prunes=True)
        overlaid = overlay.delete(context.overlay, missing)
        settings = replace(context.settings, pruned=overlaid.deleted)
        return replace(context, overlay=overlaid, settings=settings, prunes=True)
    if missing := tuple(ref for ref in missing if ref not in context.overlay.generated):
        noun = "service" if all(ref.group_kind in SERVICE_KINDS for ref in missing) else "object"
        kept = f"kept {pluralize(len(missing), noun)} that the input lacks"
        printer.setup_line.add(f"{kept} (see --prune)")
        notice = f"{kept}; pass --prune to preview the deletion"
        return replace(context, prune_notice=notice)
    return context


def _list_missing(context: CommandContext, namespace: str) -> Iterator[Ref]:
    inputs = {item.ref for item in context.overlay.inputs}
    namespaces = {namespace} if namespace else context.implied_namespaces
    is_scoped = bool(namespace) or context.on_cluster
    for obj in context.overlay.base:
        ref = ref_of(obj)
        if ref in inputs or ref in context.overlay.assumed or controller_of(obj):
            continue
        if context.on_commit or (
            ref.group_kind in SERVICE_KINDS and (ref.namespace in namespaces or not is_scoped)
        ):
            yield ref
