"""Validate, preview and save the edit of `canary set`, `promote` or `abort`."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ingressctl.api.refs import Raw, annotations_of, owner_of, ref_of, uid_of
from ingressctl.cli import diagnostics, options
from ingressctl.cli.canary import storage
from ingressctl.cli.canary.target import Target
from ingressctl.cli.exit_status import CommandError, Problem
from ingressctl.cli.output import describe_format, preview_format
from ingressctl.cli.output.console import Printer
from ingressctl.core import control_annotations, findings
from ingressctl.core.outcome import Origin
from ingressctl.core.source.canary_edits import CanaryError, Edit, Request
from ingressctl.core.world import Reads
from ingressctl.plan.manifests import overlay
from ingressctl.plan.manifests.loader import Document
from ingressctl.plan.preview import builder, redaction
from ingressctl.plan.registry import list_routing_kinds
from ingressctl.plan.routing import effective_state
from ingressctl.plan.simulate import admission_review, engine
from ingressctl.plan.simulate.sync_and_prune import is_routing
from ingressctl.sources import registry


def prepare(target: Target, request: Request, printer: Printer) -> Edit:
    """Compute and validate the edit, and print its warnings. Raises CommandError."""
    if request.action == "promote" and (
        problems := list(_find_errors(target.obj, target, "is invalid"))
    ):
        raise CommandError(problems)  # malformed predictors cannot be merged
    edit = _compute(target.obj, target, request)
    warnings = list(edit.warnings)
    if request.action != "abort":  # an unrelated mistake must not block a rollback
        if problems := list(_find_errors(edit.obj, target, "was not changed")):
            raise CommandError(problems)
        warnings += (problem.cause for problem in _find_pauses(target))
    for warning in warnings:
        printer.warn(f"{printer.paint_stderr('yellow', 'warning:')} {warning}")
    return edit


def _compute(obj: Raw, target: Target, request: Request) -> Edit:
    context = target.context
    reads = Reads(context.overlay.world, context.settings, providers=context.providers)
    edit_canaries = registry.BY_KIND[target.ref[:2]].edit_canaries
    assert edit_canaries is not None
    try:
        return edit_canaries(obj, request, stored=target.obj, reads=reads)
    except CanaryError as error:
        raise CommandError.of(f"{target.ref}: {error}", error.remedy) from None


def _find_errors(obj: Raw, target: Target, effect: str) -> Iterator[Problem]:
    """Yield the reasons for which admission or the controller would reject the object."""
    context, prefix = target.context, f"{target.ref} {effect}"
    world, settings = context.overlay.world.overlay((obj,)), context.settings
    where = next(
        (str(item.origin) for item in context.overlay.inputs if item.ref == target.ref), ""
    )
    old = target.obj if uid_of(target.obj) else None
    review = admission_review.review(obj, old=old, world=world, settings=settings)
    for item in review.rejections:
        yield Problem(
            f"{prefix}: {findings.format_message(item)}", findings.format_help(item), where
        )
    if review.rejections:
        return
    reconcile = engine.SOURCES[target.ref[:2]]
    result = engine.reconcile_one(
        review.stored, reconcile, world, settings, now=context.now, providers=context.providers
    )
    for error in result.errors:
        if error.where == "admission":
            yield Problem(
                f"{prefix}: {error.message}", f"correct {error.path or 'the spec'}", where
            )


def _find_pauses(target: Target) -> Iterator[Problem]:
    context = target.context
    kinds = list_routing_kinds(context.providers)
    owned = context.overlay.world.owned(owner_of(target.obj))
    routes = (obj for obj in owned if is_routing(obj, kinds) or registry.find_source(obj))
    for obj in filter(control_annotations.is_paused, (target.obj, *routes)):
        yield Problem(
            f"{ref_of(obj)} is paused, so traffic does not move yet",
            f"remove its annotation {control_annotations.PAUSED}",
        )


def check_effective(target: Target, edit: Edit) -> None:
    """Raise CommandError if the controller will not act on a saved edit."""
    errors = _find_errors(edit.obj, target, "is invalid, so traffic does not move yet")
    if problems := [*errors, *_find_pauses(target)]:
        raise CommandError(problems)


def preview(target: Target, edit: Edit, output_format: str, printer: Printer) -> None:
    """Print what the edit would change, compared with the service as it is now."""
    context = target.context
    origins = {item.ref: item.origin for item in context.overlay.inputs}
    document = Document(edit.obj, origins.get(target.ref, Origin("cluster")))
    before = effective_state.compute(
        context.overlay, context.settings, now=context.now, providers=context.providers
    )
    overlaid = overlay.build(
        before.world, (document,), namespace=context.namespace, is_explicit=True
    )
    result = builder.build_preview(
        overlaid, context.settings, now=context.now, providers=context.providers
    )
    context = replace(context, overlay=overlaid)
    severe = filter(findings.is_warning_or_error, (*result.rejections, *result.findings))
    reported = diagnostics.prepare_findings(severe, context, options.ExitFlags())
    printer.print_findings(reported, threshold="error")
    if diagnostics.report_errors(result.errors, reported, context, printer) or result.rejections:
        raise CommandError.of(f"{target.ref} is invalid", "fix the errors reported above")
    if output_format == "text":
        printer.print_lines(preview_format.format_diff(result, printer.paint))
        printer.print_lines([preview_format.format_totals(result, reported)])
    else:
        objects = [redaction.redact(obj, everything=False) for obj in result.desired]
        printer.print_objects(objects, output_format)
    printer.info(f"{target.ref}: {edit.summary} (dry run)")


def save(target: Target, request: Request, cluster: options.BaselineFlags | None) -> None:
    """Write the edit to the cluster, or without one to the file. Raises CommandError."""
    if cluster is None:
        storage.save_to_file(
            target.ref, lambda obj: _compute(obj, target, request).obj, target.context
        )
        return

    def transform(current: Raw) -> Raw:
        if request.action != "abort" and _get_intent(current) != _get_intent(target.obj):
            raise CommandError.of(
                f"{target.ref} was edited by another client, so it was not changed",
                "review its status and run the command again",
            )
        return _compute(current, replace(target, obj=current), request).obj

    storage.save_to_cluster(target.ref, transform, cluster)


def _get_intent(obj: Raw) -> tuple[object, ...]:
    """Return what an edit depends on. Status updates also change the resourceVersion."""
    return uid_of(obj), obj.get("spec"), annotations_of(obj)


def report(target: Target, edit: Edit, output_format: str, printer: Printer) -> None:
    """Print the result of a saved edit."""
    changed = edit.obj != target.obj
    if output_format == "text":
        printer.print_lines([f"{target.ref}: {edit.summary}{'' if changed else ' (unchanged)'}"])
        return
    ref = describe_format.ref_to_json(target.ref)
    value = {"object": ref, "changed": changed, "summary": edit.summary}
    printer.print_objects([value], output_format)
