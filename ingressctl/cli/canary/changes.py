"""Validate, preview and save the edit of `canary set`, `promote` or `abort`."""

from collections.abc import Iterable, Iterator

from ingressctl.api.kserve import inferenceservices, rollouts
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of, kind_of, owner_of, ref_of, uid_of
from ingressctl.cli import command_state, diagnostics, options
from ingressctl.cli.canary import deployers, rollback, storage, validation
from ingressctl.cli.canary.target import Target
from ingressctl.cli.exit_status import CommandError, Problem
from ingressctl.cli.output import preview_format
from ingressctl.cli.output.console import Printer
from ingressctl.core import control_annotations, findings
from ingressctl.core.results.outcome import Origin
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.canary_edits import CanaryError, Edit, Request, format_split
from ingressctl.finding_codes import codes
from ingressctl.plan.describe import installation_outages, traffic_splits
from ingressctl.plan.describe.inspector import Description
from ingressctl.plan.installation import setup_detection
from ingressctl.plan.manifests import overlay
from ingressctl.plan.manifests.loader import Document
from ingressctl.plan.preview import builder, redaction
from ingressctl.plan.simulate import revision_history
from ingressctl.reconcile.diff.sync_and_prune import is_routing
from ingressctl.reconcile.registry import list_routing_kinds
from ingressctl.sources import registry


def prepare(target: Target, request: Request, printer: Printer, *, on_cluster: bool) -> Edit:
    """Compute and validate the edit, and print its warnings. Raises CommandError."""
    if request.action == "promote":  # malformed predictors cannot be merged
        _raise_if_any(validation.predict(target.obj, target).rejections, target, "is invalid")
    edit = compute(target.obj, target, request)
    doubts = _check_objection(edit, target)
    after = validation.predict(edit.obj, target)
    if request.action != "abort":  # an unrelated mistake must not block a rollback
        problems = after.rejections or after.failures or _check_canaries(target, edit, after)
        _raise_if_any(problems, target, "was not changed")

    warnings = [*doubts, *edit.warnings, *_iter_predicted_warnings(target, request, edit, after)]
    if on_cluster:
        is_kept = request.action == "abort" and _survives_sync(target, edit)
        warnings += deployers.list_warnings(target.obj, edit.obj, is_kept_abort=is_kept)
    for warning in warnings:
        printer.warn(f"{printer.paint_stderr('yellow', 'warning:')} {warning}")

    if request.action == "promote":
        return edit
    return _summarize_rollout(edit, after)


def _check_objection(edit: Edit, target: Target) -> tuple[str, ...]:
    """Raise CommandError for a cluster's service. Files may lack the set-up, and get a warning."""
    if edit.objection is None:
        return ()
    inputs = (item for item in target.context.overlay.inputs if item.ref == target.ref)
    if uid_of(target.obj) or any(item.before and overlay.is_live(item.before) for item in inputs):
        raise CommandError.of(f"{target.ref}: {edit.objection}", edit.objection.remedy)
    return (str(edit.objection),)


def _survives_sync(target: Target, edit: Edit) -> bool:
    """Return whether an abort takes traffic only from a plan's canary, which stays rolled back."""
    if _edits_status(target, edit):  # beside KServe in Knative mode
        progress = rollouts.read_progress(edit.obj)
        return progress is not None and progress.phase == "RolledBack"
    aborted = rollback.find_aborted(target.obj, edit.obj)
    old, new = _get_weights(target.obj), _get_weights(edit.obj)
    lowered = {name for name in old if new.get(name) != old[name]}
    return aborted is not None and lowered <= {aborted.canary}


def _iter_predicted_warnings(
    target: Target, request: Request, edit: Edit, after: validation.Prediction
) -> Iterator[str]:
    """Yield the reasons why an accepted edit may not have the effect that the user expects."""
    if request.action == "abort":
        for problem in after.failures:
            yield f"traffic may not move yet: {problem.cause}"
        return
    for problem in (*after.broken_canaries.values(), *_find_pauses(target)):
        yield problem.cause
    has_canary_traffic = any(_get_weights(edit.obj).values())
    is_provider_known = target.context.settings.provider or not target.context.uses_defaults
    if has_canary_traffic and is_provider_known:
        yield from after.warnings
    if request.action == "set" and _knows_revisions(target) and not _get_weights(edit.obj):
        yield from traffic_splits.explain_single_revision(_describe_edited(target, edit).splits)


def warn_of_small_canaries(target: Target, edit: Edit, printer: Printer) -> None:
    """Print the finding of a canary with too few pods for its new share, as a preview does."""
    if any(_get_weights(edit.obj).values()):
        found = _describe_edited(target, edit).findings
        small = [finding for finding in found if finding.code == codes.CANARY_TOO_SMALL]
        printer.print_findings(small, threshold="error")


def _knows_revisions(target: Target) -> bool:
    """Return whether the service is stored, or has no canary and a baseline to compare with.

    A manifest alone does not show whether its model is the deployed one.
    """
    if overlay.is_live(target.obj):
        return True
    has_baseline = target.context.overlay.base.get(target.ref) is not None
    return has_baseline and not any(revision_history.list_canaries(target.obj))


def _describe_edited(target: Target, edit: Edit) -> Description:
    """Return what `canary status` will describe once the edit is applied."""
    context = replace(target.context, overlay=_overlay_edit(target, edit))
    state = command_state.predict(context)
    return command_state.describe(state.snapshot.get(target.ref) or edit.obj, state, context)


def _overlay_edit(target: Target, edit: Edit) -> overlay.Overlay:
    """Apply the edit to the reconciled state, so that it is the only change."""
    context = target.context
    document = Document(edit.obj, context.overlay.origins.get(target.ref, Origin("cluster")))
    before = command_state.predict(context)
    return overlay.build(before.snapshot, (document,), namespace=context.namespace)


def _summarize_rollout(edit: Edit, after: validation.Prediction) -> Edit:
    """Show the weight that a rollout plan sets in the summary, instead of the spec's."""
    weights, progress = _get_weights(edit.obj), after.progress
    if progress is None or progress.canary not in weights:
        return edit
    split = format_split({**weights, progress.canary: progress.weight})
    return replace(edit, summary=f"{split} ({progress.canary} follows the rollout plan)")


def _get_weights(obj: Raw) -> dict[str, int]:
    """Return the weights of an InferenceService's canaries. Other kinds check their own."""
    canaries = InferenceService(obj).canaries if kind_of(obj) == inferenceservices.KIND else ()
    return {item.predictor.name or "": item.trafficPercent for item in canaries}


def _check_canaries(target: Target, edit: Edit, after: validation.Prediction) -> Iterator[Problem]:
    """Yield the errors of canaries that the edit breaks, or that are broken and gain traffic."""
    if not after.broken_canaries:
        return
    already_broken = validation.predict(target.obj, target).broken_canaries
    old, new = _get_weights(target.obj), _get_weights(edit.obj)
    is_promotion = old.keys() != new.keys()
    for name, problem in after.broken_canaries.items():
        gains_traffic = new[name] > old[name]
        is_broken_by_edit = is_promotion and name not in already_broken
        if gains_traffic or is_broken_by_edit:
            yield problem


def _read_live_weights(target: Target) -> dict[str, int]:
    """Return the weights on the routes of a stored service, if another controller sets them."""
    if not (uid_of(target.obj) and control_annotations.is_external(target.obj)):
        return {}
    return {
        share.variant: int(round(share.served, 4))
        for split in target.describe(target.context.overlay.snapshot).splits
        for share in split.shares
        if share.served is not None
    }


def compute(obj: Raw, target: Target, request: Request) -> Edit:
    """Return the edit of one version of the target. Raises CommandError."""
    context = target.context
    edit_canaries = registry.BY_KIND[target.ref.group_kind].commands.edit_canaries
    assert edit_canaries is not None
    before = next((item.before for item in context.overlay.inputs if item.ref == target.ref), None)
    deployed = before if before and overlay.is_live(before) else None
    request = replace(
        request,
        live_weights=_read_live_weights(target),
        deployed=deployed,
        find_model=target.find_model,
    )
    try:
        return edit_canaries(obj, request, stored=target.obj, reader=_read_actual_setup(target))
    except CanaryError as error:
        raise CommandError.of(f"{target.ref}: {error}", error.remedy) from None


def _read_actual_setup(target: Target) -> Reader:
    """Return a reader for the controller that runs the cluster, whatever the flags say.

    A flag such as --provider asks for a prediction of ingressctl, but KServe may act on the edit.
    """
    reader, context = target.read(), target.context
    if reader.settings.setup != "ingressctl" or not context.on_cluster:
        return reader
    evidence = setup_detection.detect(context.overlay.base)
    if evidence is None or evidence.setup is None or evidence.setup == "ingressctl":
        return reader
    settings = reader.settings.with_setup(evidence.setup)
    if evidence.has_rollouts:
        settings = settings.with_rollouts()
    return Reader(reader.snapshot, settings, providers=context.providers)


def _attribute_to_target(problems: Iterable[Problem], target: Target, effect: str) -> list[Problem]:
    """Add the target's name, its position in the input and the `effect` to each problem."""
    where = str(target.context.overlay.origins.get(target.ref, ""))
    return [
        Problem(f"{target.ref} {effect}: {item.cause}", item.remedy, where) for item in problems
    ]


def _raise_if_any(problems: Iterable[Problem], target: Target, effect: str) -> None:
    """Raise CommandError if there are any problems."""
    if located := _attribute_to_target(problems, target, effect):
        raise CommandError(located)


def _find_pauses(target: Target) -> Iterator[Problem]:
    """Yield a problem for the service and for each of its routing objects, if it is paused."""
    context = target.context
    kinds = list_routing_kinds(context.providers)
    owned = context.overlay.snapshot.owned(owner_of(target.obj))
    routes = (obj for obj in owned if is_routing(obj, kinds) or registry.find_source(obj))
    for obj in filter(control_annotations.is_paused, (target.obj, *routes)):
        yield Problem(
            f"{ref_of(obj)} is paused, so traffic does not move yet",
            f"remove its annotation {control_annotations.PAUSED}",
        )


def _list_obstacles(target: Target, edit: Edit) -> list[Problem]:
    """Return the reasons why the controller will not act on a saved edit."""
    rejections = validation.predict(edit.obj, target).rejections
    effect = "is invalid, so traffic does not move yet"
    if target.context.settings.manages_workloads and kind_of(edit.obj) == inferenceservices.KIND:
        effect = "is invalid, so canaries lose traffic, but nothing else changes yet"
    errors = _attribute_to_target(rejections, target, effect)
    snapshot = target.context.overlay.snapshot
    outage = installation_outages.find(target.ref.namespace, snapshot, uses_gateway=False)
    if outage.text and _edits_status(target, edit):
        errors.append(Problem(outage.text, "traffic moves as soon as the controller runs again"))
    return [*errors, *_find_pauses(target)]


def check_effective(target: Target, edit: Edit) -> None:
    """Raise CommandError if the controller will not act on a saved edit."""
    if problems := _list_obstacles(target, edit):
        raise CommandError(problems)


def preview(target: Target, edit: Edit, output_format: str, printer: Printer) -> None:
    """Print what the edit would change, compared with the service as it is now."""
    context, overlaid = target.context, _overlay_edit(target, edit)
    result = builder.build_preview(
        overlaid, context.settings, now=context.now, providers=context.providers, switches="never"
    )

    # Report the findings first, because an invalid edit gets no diff.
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
    for line in _format_rollback_targets(target, edit):
        printer.info(line)


def save(
    target: Target, request: Request, cluster: options.BaselineFlags | None, printer: Printer
) -> None:
    """Write the edit to the cluster, or without one to the file. Raises CommandError."""
    if cluster is None:
        storage.save_to_file(
            target.ref, lambda obj: compute(obj, target, request).obj, target.context, printer
        )
    else:
        save_to_cluster(target, request, cluster)


def save_to_cluster(target: Target, request: Request, cluster: options.BaselineFlags) -> Raw:
    """Write the edit to the cluster, and return the stored service. Raises CommandError."""

    def transform(current: Raw) -> Raw:
        if request.action != "abort":
            require_unchanged(target, current)
        return compute(current, replace(target, obj=current), request).obj

    is_status = _edits_status(target, compute(target.obj, target, request))
    return storage.save_to_cluster(target.ref, transform, cluster, is_status=is_status)


def _edits_status(target: Target, edit: Edit) -> bool:
    """Return whether the edit is a request to the controller, which it reads from the status."""
    return edit.obj.get("status") != target.obj.get("status")


def require_unchanged(target: Target, current: Raw) -> None:
    """Raise CommandError if another client has edited the service."""
    if _get_edit_inputs(current) != _get_edit_inputs(target.obj):
        raise CommandError.of(
            f"{target.ref} was edited by another client, so the command stopped",
            "review its status and run the command again",
        )


def _get_edit_inputs(obj: Raw) -> tuple[object, ...]:
    """Return what an edit depends on. Status updates also change the resourceVersion."""
    progress = rollouts.read_progress(obj)
    model = progress.kserve.source if progress and progress.kserve else ""  # covers the runtime
    return uid_of(obj), obj.get("spec"), annotations_of(obj), model


def report(target: Target, edit: Edit, output_format: str, printer: Printer) -> None:
    """Print the result of a saved edit."""
    changed = edit.obj != target.obj or bool(edit.verdict)
    if output_format == "text":
        suffix = "" if changed else " (unchanged)"
        printer.print_lines([f"{target.ref}: {edit.summary}{suffix}"])
        printer.print_lines(_format_rollback_targets(target, edit))
        return
    value = {"object": target.ref._asdict(), "changed": changed, "summary": edit.summary}
    if edit.returns_to:
        value["returnsTo"] = list(edit.returns_to)
    printer.print_objects([value], output_format)


def _format_rollback_targets(target: Target, edit: Edit) -> list[str]:
    if edit.returns_to and _list_obstacles(target, edit):
        return [f"once the edit applies, traffic will return to {name}" for name in edit.returns_to]
    return [f"traffic returns to {backend}" for backend in edit.returns_to]
