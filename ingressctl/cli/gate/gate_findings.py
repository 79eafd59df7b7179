"""Keep only the findings that a change caused, and attach them to the files that it touches."""

from collections.abc import Collection

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.cli.gate import assumed_mode
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.core import finding_facts
from ingressctl.core.findings import is_warning_or_error
from ingressctl.core.results.outcome import Finding, Origin
from ingressctl.finding_codes import codes
from ingressctl.plan.checks.finding_report import Comparison
from ingressctl.plan.coverage import screening
from ingressctl.plan.coverage.relations import RelatedObjects

_OF_EVERY_SERVICE = (codes.DOMAIN_IS_CLUSTER_LOCAL, codes.PATH_PREFIX_FORWARDED)
"""A setting causes these, so a cluster whose services already have one may get another service."""


def adjust(
    comparison: Comparison, context: CommandContext, standing: Collection[str]
) -> Comparison:
    """Return the comparison for an author. `standing` has the project's suppressions."""
    expected = {f"--ignore {text}" for text in standing}
    assumed = _list_assumed_routes(context)
    introduced = (
        _point_at_change(_lower_if_expected(finding, comparison, context, assumed), context)
        for finding in comparison.introduced
        if finding_facts.UNUSED_SUPPRESSION.read(finding) not in expected
    )
    return replace(comparison, introduced=tuple(introduced))


def _list_assumed_routes(context: CommandContext) -> set[Ref]:
    """Return other applications' routes in deleted charts that no release named.

    Their hosts came from default values, and nothing shows that they were ever deployed.
    """
    charts = context.base_files.units.charts if context.base_files else {}
    deleted = (chart for key, chart in charts.items() if key not in context.files.units.charts)
    origins = {item.origin for chart in deleted if chart.uses_defaults for item in chart.documents}
    if not origins:
        return set()
    related = RelatedObjects(context.overlay.base)
    refs = (ref for ref, origin in context.base_origins.items() if origin in origins)
    return {ref for ref in refs if not related.has(ref)}


def _lower_if_expected(
    finding: Finding, comparison: Comparison, context: CommandContext, assumed: set[Ref]
) -> Finding:
    """Return the finding, at level info if it does not show any harm."""
    if (finding.refs and finding.refs[0] in assumed) or assumed_mode.is_cause_of(finding, context):
        return finding.lower_if(True)
    if finding.code not in _OF_EVERY_SERVICE or context.overlay.base.get(finding.refs[0]):
        return finding
    return finding.lower_if(any(item.code == finding.code for item in comparison.unchanged))


def _point_at_change(finding: Finding, context: CommandContext) -> Finding:
    """Move a warning from an untouched file to the patch, values or settings that changed."""
    files = context.changed_files
    if not (files.after and is_warning_or_error(finding)):
        return finding
    deleted = (ref for ref in finding.refs[:1] if ref in context.overlay.deleted)
    origin = finding.origin or next(map(context.base_origins.get, deleted), None)
    if origin is None:
        return finding
    candidates = files.trace(origin) or _list_changed_objects(context) or files.list_read()
    return replace(finding, origin=next(iter(candidates), origin))


def _list_changed_objects(context: CommandContext) -> list[Origin]:
    """Return the changed files of the objects that the checks read, the shared ones first."""
    changed = (item for item in context.overlay.inputs if item.obj != item.before)
    ordered = sorted(changed, key=lambda item: item.ref.kind not in ("ConfigMap", "Gateway"))
    origins = (item.origin for item in ordered if screening.is_evaluated(item.obj))
    return context.changed_files.trace_all(origins)
