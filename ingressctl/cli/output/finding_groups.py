"""Condense findings for a reader, who needs each problem and each fix only once."""

from collections.abc import Iterable

from ingressctl.api.records import replace
from ingressctl.core import finding_facts
from ingressctl.core import findings as table
from ingressctl.core.provider_support import losses
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import finding_report
from ingressctl.plan.checks.finding_report import FindingGroup


def condense(findings: Iterable[Finding]) -> list[FindingGroup]:
    """Group the findings that are equal apart from their object's name, most severe first."""
    groups: dict[object, FindingGroup] = {}
    for group in finding_report.group_findings(merge_losses(findings)):
        finding = group.finding
        text = table.format_message(finding)
        text = text.replace(str(finding.refs[0]), "") if finding.refs else text
        key = (finding.code, table.get_level(finding), text)
        if first := groups.get(key):
            others = dict.fromkeys((*first.others, *finding.refs[:1], *group.others))
            groups[key] = replace(first, others=tuple(others))
        else:
            groups[key] = group
    levels = finding_report.LEVELS
    return sorted(groups.values(), key=lambda group: -levels.index(table.get_level(group.finding)))


def merge_losses(findings: Iterable[Finding]) -> list[Finding]:
    """List everything that a provider cannot express for one object in one finding."""
    merged: dict[object, list[Finding]] = {}
    for index, finding in enumerate(findings):
        is_loss = finding.code == codes.UNSUPPORTED_FEATURE
        key = (
            finding.refs,
            finding.is_minor,
            finding.path,
            finding_facts.LOSSY_PROVIDER.read(finding),
        )
        merged.setdefault(key if is_loss else index, []).append(finding)
    return [losses.merge(items) if items[1:] else items[0] for items in merged.values()]
