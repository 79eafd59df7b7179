"""Record the abort of a rollout, and wait until the routes show that it has lost its traffic."""

from collections.abc import Iterator, Mapping
from functools import partial

import typer

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve import rollouts
from ingressctl.api.kserve.pins import rollout_pins
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION, Progress
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.cli import exit_status, options
from ingressctl.cli.canary import storage
from ingressctl.cli.canary.target import Target
from ingressctl.cli.exit_status import CommandError, Problem
from ingressctl.cli.inputs import cluster_watch
from ingressctl.cli.output.console import Printer
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.canary_edits import Edit
from ingressctl.plan.describe import rollout_state
from ingressctl.sources import registry

DEFAULT_TIMEOUT_SECONDS = 60.0


def find_aborted(before: Raw, after: Raw) -> Progress | None:
    """Return the rollout that an abort ends by removing its plan."""
    progress = rollouts.read_progress(before)
    is_removed = rollouts.read_plan(before) and PLAN_ANNOTATION not in annotations_of(after)
    return progress if is_removed and progress and progress.is_abortable else None


def record(target: Target, edit: Edit, cluster: options.BaselineFlags, printer: Printer) -> None:
    """Store the abort in the status, so that a restored or resumed plan keeps the model at 0%."""
    if edit.verdict:
        transform = partial(_add_verdict, edit.verdict)
        risk = "the controller starts the model again when it returns, so revert it first"
    elif aborted := find_aborted(target.obj, edit.obj):
        transform = partial(_abort_progress, aborted.model)
        risk = "a sync undoes the abort until the controller has seen it"
    else:
        return
    try:
        storage.save_to_cluster(target.ref, transform, cluster, is_status=True)
    except CommandError as error:  # the edit is saved, so the traffic moves anyway
        printer.info(f"notice: {risk}: {error.problems[0].cause}")


def _add_verdict(annotations: Mapping[str, str], live: Raw) -> Raw:
    return apply_merge_patch(live, {"status": {"annotations": annotations}})


def _abort_progress(model: str, live: Raw) -> Raw:
    progress = rollouts.read_progress(live)
    if progress is None or progress.model != model:
        return live
    progress = rollout_pins.abort(progress, rollouts.ABORTED)
    return {**live, "status": rollouts.with_progress(live["status"], progress)}


def wait(
    target: Target, edit: Edit, cluster: options.BaselineFlags, printer: Printer, seconds: float
) -> None:
    """Return once a saved abort is served. Raises CommandError, or exits after `seconds`."""
    ref, pending = target.ref, "its routes could not be read"

    def handle(snapshot: Snapshot) -> bool:
        nonlocal pending
        pending = next(_list_pending(target, edit, snapshot), "")
        return not pending

    printer.info("waiting for the traffic to leave the canary")
    cluster_watch.watch(ref, target.context, cluster, printer, handle, seconds=seconds)
    if pending:
        cause = f"{ref}: the abort is saved, but after {seconds:g}s {pending}"
        describe = f"ingressctl describe isvc/{ref.name} -n {ref.namespace}"
        remedy = f"check that the controllers run, and see {describe}"
        printer.print_error(Problem(cause, remedy))
        raise typer.Exit(exit_status.NOT_READY)


def _list_pending(target: Target, edit: Edit, snapshot: Snapshot) -> Iterator[str]:
    served, reader = (
        registry.BY_KIND[target.ref.group_kind].commands.served_rollouts,
        target.context.read(snapshot),
    )
    for component, revision in edit.stable_revisions.items():
        if not (served and served.has_all_traffic(edit.obj, component, revision, reader)):
            yield f"Knative does not route all traffic to {revision}"
    if edit.stable_revisions:
        return
    state = target.describe(snapshot)
    shares = [share for split in state.splits for share in split.shares]
    for share in (item for item in shares if item.role == "canary" and not item.desired):
        if share.served:
            yield f"{share.variant} still has {share.served:g}% of the traffic"
        elif share.served is None and rollout_state.is_routed(shares, state.step):
            yield f"no accepted route shows the share of {share.variant}"
