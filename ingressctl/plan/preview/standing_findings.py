"""Decide which of the findings that the baseline already has concern a change.

Such a finding is normally not the author's problem. It becomes theirs if it blocks their edit.
"""

from collections.abc import Iterable, Mapping
from datetime import datetime

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, get_manifest
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Finding, ReconcileFailure
from ingressctl.core.settings import Settings
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import finding_report, runner
from ingressctl.plan.checks.finding_report import Comparison
from ingressctl.plan.manifests import ownership
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.preview.builder import ObjectChanges, Preview
from ingressctl.plan.simulate import prediction
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.reconcile.admission import admission_review

_BLOCKING_CODES = admission_review.REJECTION_CODES | {
    codes.KNATIVE_REJECTS_COMPONENT,
    codes.RECONCILE_FAILED,
    codes.RELEASE_MISREADS_STORED_MODE,
}


def introduce_blocking(
    comparison: Comparison, written: Overlay, preview: ObjectChanges
) -> Comparison:
    """Count an unchanged finding as introduced if its object is edited, and it blocks the edit."""
    rejected = {finding.refs[0] for finding in preview.rejections}
    edited = {section.ref for section in preview.sections if section.own}
    edited.update(
        item.ref
        for item in written.inputs
        if item.ref in rejected and get_manifest(item.obj) != get_manifest(item.before or {})
    )
    steps = prediction.list_own_steps(preview.simulation, edited)
    failures = {finding for step in steps for finding in finding_report.list_failures(step)}
    blocking = [
        finding
        for finding in comparison.unchanged
        if finding in failures
        or (finding.code in _BLOCKING_CODES and not edited.isdisjoint(finding.refs[:1]))
    ]
    return replace(
        comparison,
        introduced=(*comparison.introduced, *blocking),
        unchanged=tuple(finding for finding in comparison.unchanged if finding not in blocking),
    )


def drop_unrelated(
    preview: Preview,
    written: Overlay,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
) -> Preview:
    """Leave out the problems that objects outside the input have with or without the change.

    Every service reads KServe's ConfigMap, so an edit of it would list those of the whole cluster.
    """
    inputs = {item.ref for item in written.inputs}

    def is_foreign(ref: Ref) -> bool:
        return inputs.isdisjoint(ownership.iter_owner_chain(ref, preview.simulation.snapshot))

    findings = {item for item in preview.findings if item.refs and is_foreign(item.refs[0])}
    errors = [(ref, error) for ref, error in preview.errors if is_foreign(ref)]
    if not (findings or errors) or not written.base:
        return preview
    reverted, settings = written.revert(), written.to_base_settings(settings)
    # The other owners' objects are stored and stay as they are, unless only files define them.
    needed = _list_concerned(findings, errors, preview.simulation) | reverted.fresh
    owners = written.deleted | {step.ref for step in preview.simulation.steps if step.ref in needed}
    before = prediction.predict(
        reverted, settings, now=now, providers=providers, whole=True, within=owners
    )
    steps = before.simulation.steps
    subjects = {finding.refs[0] for finding in findings}
    checked = runner.check_objects(
        subjects, before.simulation, base=reverted.snapshot, settings=settings
    )
    findings &= {*checked, *(finding for step in steps for finding in step.findings)}
    old_errors = [(step.ref, error) for step in steps for error in step.errors]
    return replace(
        preview,
        findings=tuple(item for item in preview.findings if item not in findings),
        errors=tuple(
            item for item in preview.errors if not (item in errors and item in old_errors)
        ),
    )


def _list_concerned(
    findings: set[Finding], errors: Iterable[tuple[Ref, ReconcileFailure]], simulation: Simulation
) -> set[Ref]:
    """Return the objects that the problems name or come from, with their owners."""
    steps, snapshot = simulation.steps, simulation.snapshot
    named = (
        *(ref for finding in findings for ref in finding.refs),
        *(ref for ref, _ in errors),
        *(step.ref for step in steps if not findings.isdisjoint(step.findings)),
    )
    return {owner for ref in named for owner in ownership.iter_owner_chain(ref, snapshot)}
