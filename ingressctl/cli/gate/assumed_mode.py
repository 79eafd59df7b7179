"""Keep an error from resting on a deployment mode that unread parts of a repository may set."""

import re

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.inferenceservices import KIND, MODE_ANNOTATION
from ingressctl.api.refs import annotations_of, uid_of
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.plan.coverage.relations import SERVING_PRODUCT
from ingressctl.plan.repository.unrendered import Unrendered
from ingressctl.reconcile.admission import admission_review
from ingressctl.reconcile.resources import cache_filter

_IN_STANDARD_MODE = {"metadata": {"annotations": {MODE_ANNOTATION: "Standard"}}}
_KSERVE_SETTINGS = re.compile(rb"inferenceservice-config|(?<!/)[dD]eploymentMode|kserve(?!\.io)")
"""Text of KServe's ConfigMap, chart values or installation, but not of a model's manifest."""


def is_cause_of(finding: Finding, context: CommandContext) -> bool:
    """Return whether a rejection rests on a mode that an unread part of the files may set."""
    return is_admitted_in_other_mode(finding, context) and any(
        map(_may_configure_kserve, context.files.unrendered)
    )


def is_admitted_in_other_mode(finding: Finding, context: CommandContext) -> bool:
    """Return whether a service is rejected only in the mode that is assumed without a ConfigMap."""
    snapshot, settings = context.overlay.snapshot, context.settings
    needs_knative = finding.code == codes.PROTECTION_BYPASSED_BY_KNATIVE
    is_rejection = needs_knative or finding.code in admission_review.REJECTION_CODES
    if context.on_cluster or not (is_rejection and finding.refs):
        return False
    obj = snapshot.get(finding.refs[0]) if finding.refs[0].group_kind == KIND else None
    if obj is None or uid_of(obj) or MODE_ANNOTATION in annotations_of(obj):
        return False
    if snapshot.get(cache_filter.get_config_map_ref(settings)):
        return False
    assumed, other = (
        admission_review.collect_findings(version, snapshot=snapshot, settings=settings)
        for version in (obj, apply_merge_patch(obj, _IN_STANDARD_MODE))
    )
    return needs_knative or (_is_among(finding, assumed) and not _is_among(finding, other))


def _may_configure_kserve(item: Unrendered) -> bool:
    """Return False for the chart, template or path of an application, a gateway or a model."""
    if item.form == "Setting" or re.search(SERVING_PRODUCT, item.source.lower()):
        return True
    return any(_KSERVE_SETTINGS.search(part.data) for part in item.parts.values())


def _is_among(finding: Finding, others: tuple[Finding, ...]) -> bool:
    return any((item.code, item.path) == (finding.code, finding.path) for item in others)
