"""Collect the findings and the reconcile errors of the owners that a change affects."""

from collections.abc import Iterable

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import DOMAIN_MAPPING, KNATIVE_INGRESS
from ingressctl.core.results.outcome import Finding, ReconcileFailure
from ingressctl.core.snapshot import Snapshot
from ingressctl.extensions.serving.resources import KSERVICE
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import inputs, runner
from ingressctl.plan.preview.predicted_change import PredictedChange

_ADMISSION_ONLY_CODES = (
    codes.CLUSTER_WARNS,
    codes.PERCENT_OVERRIDDEN,
)
"""The warnings of admission that no check repeats."""


def list_findings(
    owners: Iterable[Ref], change: PredictedChange, as_written: Snapshot
) -> tuple[Finding, ...]:
    """Return the owners' reconcile and check findings. `as_written` has the undefaulted inputs."""
    steps, after, settings = change.list_steps(owners), change.after, change.settings
    reported = (item for step in steps for item in step.findings)
    concerned = {step.ref for step in steps} | change.edits.keys()
    checked = runner.check_objects(concerned, after, base=as_written, settings=settings)
    orphaned = runner.check_deletions(change.overlay.deleted, after, settings)
    mistakes = (
        item
        for item in change.warnings
        if item.refs[0].group == KSERVICE.group or item.code in _ADMISSION_ONLY_CODES
    )
    rejected = (item.obj for ref, item in change.written.items() if ref not in change.edits)
    causes = inputs.check_objects(rejected, settings)
    return tuple(dict.fromkeys((*causes, *reported, *checked, *orphaned, *mistakes)))


def list_errors(
    owners: Iterable[Ref], change: PredictedChange
) -> tuple[tuple[Ref, ReconcileFailure], ...]:
    """Return the owners' reconcile errors."""
    return tuple(
        (step.ref, error)
        for step in change.list_steps(owners)
        for error in step.errors
        if not _is_lost_target(step.ref, error, change)
    )


def _is_lost_target(ref: Ref, error: ReconcileFailure, change: PredictedChange) -> bool:
    """Return whether a DomainMapping fails only because its target is stopped or deleted.

    That is no mistake in the input. The traffic report shows that the host stops answering.
    """
    if ref.group_kind != DOMAIN_MAPPING or error.path != "spec.ref":
        return False
    if ref not in change.edits:
        return True
    # A mapping gets its KIngress once its target is found, so one without it may have a typo.
    base = change.overlay.base
    if base.get(Ref(*KNATIVE_INGRESS, ref.namespace, ref.name)) is None:
        return False
    old, new = base.get(ref), change.after.snapshot.get(ref)
    return get_mapping(old, "spec", "ref") == get_mapping(new, "spec", "ref")
