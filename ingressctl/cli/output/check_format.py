"""Format the result of ``ingressctl check`` as text, JSON or GitHub's annotations."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from ingressctl.api.formats.messages import terminal_text
from ingressctl.api.records import Record
from ingressctl.cli.options import Threshold
from ingressctl.cli.output import console, verdict
from ingressctl.core import findings as table
from ingressctl.core.results.outcome import Finding
from ingressctl.plan.checks import finding_report
from ingressctl.plan.checks.finding_report import Comparison

_TITLES = {
    "introduced": "introduced by the files",
    "accepted": "accepted for this change",
    "fixed": "fixed by the files",
    "unchanged": "already present",
}
_FAILURES = {
    "info": "findings",
    "warning": "warnings or errors",
    "harm": "errors or harm",
    "error": "errors",
}
_COMMANDS = {"error": "error", "warning": "warning", "info": "notice"}
_DATA_ESCAPES = str.maketrans({"%": "%25", "\r": "%0D", "\n": "%0A"})
_PROPERTY_ESCAPES = _DATA_ESCAPES | str.maketrans({":": "%3A", ",": "%2C"})


class Report(Record):
    """The findings of one environment. Without a baseline, all of them count as introduced."""

    environment: str
    comparison: Comparison
    has_baseline: bool
    is_change: bool = True
    """Whether the input is to be applied, rather than a state whose problems are all old."""
    accepted: tuple[Finding, ...] = ()
    is_simulated: bool = True

    def group(self) -> dict[str, tuple[Finding, ...]]:
        """Return the findings by the name of their group."""
        found = self.comparison
        accepted = {"accepted": self.accepted} if self.accepted else {}
        if not self.has_baseline:
            return {"findings": found.introduced, **accepted}
        old = {"fixed": found.fixed, "unchanged": found.unchanged}
        return {"introduced": found.introduced, **accepted, **old}


def to_json(reports: Sequence[Report], token: str) -> dict[str, Any]:
    """Join the findings of the environments. A new one has no baseline to compare with."""
    merged: dict[str, Any] = {}
    has_baseline = any(report.has_baseline for report in reports)
    for report in reports:
        environment = {"environment": report.environment} if report.environment else {}
        for name, found in report.group().items():
            key = "introduced" if has_baseline and name == "findings" else name
            items = merged.setdefault(key, [])
            items += (console.finding_to_json(item) | environment for item in found)
    return merged | ({"token": token} if token else {})


def format_report(
    report: Report, paint: console.Colorizer, printed_help: set[str], *, lists_old: bool
) -> Iterator[str]:
    """Yield the findings of one environment, and then their counts.

    `printed_help` collects the help lines, so that no environment repeats one.
    """
    if report.environment:
        yield f"Environment {report.environment}"
    if not report.is_simulated:
        yield "0 introduced; the environment is unchanged, so it was not simulated"
        return
    groups = report.group()
    for name, found in groups.items():
        lines = console.format_findings(found, paint, printed_help)
        if name == "findings":
            yield from lines
        elif found and (name != "unchanged" or lists_old):
            yield paint("bold", f"{_TITLES[name]}:")
            yield from (f"  {line}" for line in lines)
    is_partial = verdict.has_unchecked_changes(report.comparison.introduced)
    counts = ", ".join(_format_count(name, found) for name, found in groups.items())
    yield counts + ("; some changes are not checked" if is_partial else "")


def format_verdict(
    reports: Sequence[Report], threshold: Threshold, paint: console.Colorizer
) -> str:
    """Return one line that says whether the check passes in all environments."""
    failing = [
        item for item in reports if finding_report.has_level(item.comparison.introduced, threshold)
    ]
    is_compared = any(item.has_baseline for item in reports) or not reports
    subject = f"{'new ' if is_compared else ''}{_FAILURES[threshold]}"
    if failing:
        found = tuple(finding for item in failing for finding in item.comparison.introduced)
        names = ", ".join(item.environment for item in failing if item.environment)
        where = f" in {names} ({len(failing)} of {len(reports)} environments)" if names else ""
        harmful = sorted({item.code for item in found if table.is_harmful(item)})
        cause = f"; caused by {', '.join(harmful)}" if threshold == "harm" else ""
        return f"{paint('red', 'Failed:')} {subject}{where}{cause}"
    text = f"no {subject}"
    if reports[1:]:
        text += f" in {len(reports)} environments"
    accepted = finding_report.group_findings(item for report in reports for item in report.accepted)
    if accepted:
        text += f", apart from {console.pluralize(len(accepted), 'accepted finding')}"
    return f"{paint('green', 'Passed:')} {text}"


def format_annotations(
    reports: Iterable[Report], threshold: Threshold, baseline: str
) -> Iterator[str]:
    """Yield a workflow command for each new finding. `baseline` precedes a deleted file's name."""
    lowest: Threshold = "info" if threshold == "info" else "warning"
    environments: dict[Finding, list[str]] = {}
    for report in reports:
        for finding in report.comparison.introduced:
            if finding_report.has_level((finding,), lowest):
                environments.setdefault(finding, []).append(report.environment)
    for finding, names in environments.items():
        title = " ".join(map(str, (finding.code, *finding.refs[:1])))
        properties = {"title": f"{title} ({', '.join(names)})" if any(names) else title}
        if origin := finding.origin:
            properties["file"] = origin.file.removeprefix(baseline).removeprefix("./")
            if origin.line and not (baseline and origin.file.startswith(baseline)):
                properties["line"] = str(origin.line)
        listed = ",".join(
            f"{key}={text.translate(_PROPERTY_ESCAPES)}" for key, text in properties.items()
        )
        text = "\n".join(filter(None, (table.format_message(finding), table.format_help(finding))))
        command = f"{_COMMANDS[table.get_level(finding)]} {listed}::{text.translate(_DATA_ESCAPES)}"
        yield f"::{terminal_text.escape_line(command)}"


def _format_count(name: str, found: tuple[Finding, ...]) -> str:
    """Format ``2 unchanged (1 error, 1 warning, 0 infos)``."""
    if name == "findings":
        return _format_totals(found)
    number = len(finding_report.group_findings(found))
    return f"{number} {name} ({_format_totals(found)})" if number else f"0 {name}"


def _format_totals(found: tuple[Finding, ...]) -> str:
    """Format ``1 error, 2 warnings, 0 infos``."""
    return ", ".join(
        console.pluralize(finding_report.count(found, level), level)
        for level in reversed(finding_report.LEVELS)
    )
