"""Apply the author's token to the results of all environments, and print them."""

from __future__ import annotations

from typing import Literal

from ingressctl.api.records import replace
from ingressctl.cli import options
from ingressctl.cli.gate import acceptance
from ingressctl.cli.gate.project_flags import Flags
from ingressctl.cli.inputs import git_base
from ingressctl.cli.output import check_format, console, setup_line
from ingressctl.cli.output.check_format import Report
from ingressctl.core import findings as table
from ingressctl.core.results.outcome import Finding
from ingressctl.plan.checks import finding_report
from ingressctl.plan.checks.finding_report import Comparison

OutputFormat = Literal["text", "json", "github"]


def list_acceptable(comparison: Comparison, flags: Flags) -> list[Finding]:
    """Return the introduced findings that a token stands for."""
    level: options.Threshold = "info" if flags.exit.fail_on == "info" else "warning"
    return [item for item in comparison.introduced if finding_report.has_level((item,), level)]


def offers_token(acceptable: list[Finding], flags: Flags) -> bool:
    """Return whether the change can be accepted. Outside a review, only harmful warnings can."""
    warnings = (item for item in acceptable if table.get_level(item) == "warning")
    is_stopped = flags.exit.fail_on == "harm" and any(map(table.is_harmful, warnings))
    return has_file_baseline(flags) or is_stopped


def fold_assumptions(comparison: Comparison, printer: console.Printer) -> Comparison:
    """Move the findings that only state an assumption to the environment's set-up line."""
    printer.setup_line.assume_findings((*comparison.introduced, *comparison.unchanged))
    return replace(
        comparison,
        introduced=setup_line.drop_assumptions(comparison.introduced),
        fixed=setup_line.drop_assumptions(comparison.fixed),
        unchanged=setup_line.drop_assumptions(comparison.unchanged),
    )


def accept(
    results: list[tuple[Report, list[str]]],
    tokens: set[str],
    flags: Flags,
    printer: console.Printer,
) -> tuple[list[Report], str]:
    """Return the reports after applying the author's token, and the token of the change, or ""."""
    reports = [item for item, _ in results]
    if not (facts := [fact for _, found in results for fact in found]):
        return reports, ""
    token = acceptance.compute_token(facts)
    tokens = tokens | acceptance.read_trailers(flags.input, flags.base.against)
    if token not in tokens:
        if tokens:
            names = ", ".join(sorted(tokens))
            printer.warn(f"notice: {names} accepted another version of the change, not this one")
        return reports, token
    accepted = []
    for item, own_facts in results:
        found = list_acceptable(item.comparison, flags) if own_facts else []
        rest = tuple(finding for finding in item.comparison.introduced if finding not in found)
        comparison = replace(item.comparison, introduced=rest)
        accepted.append(replace(item, comparison=comparison, accepted=tuple(found)))
    return accepted, token


def has_file_baseline(flags: Flags) -> bool:
    """Return whether the input is compared with a commit or a directory."""
    return flags.input.has_files and flags.base.against not in ("", "none", "cluster")


def print_reports(
    reports: list[Report],
    token: str,
    flags: Flags,
    output_format: OutputFormat,
    printer: console.Printer,
    *,
    show_all: bool,
) -> None:
    """Print the findings of each environment. There are none if nothing was simulated."""
    if output_format == "json":
        printer.print_json(check_format.to_json(reports, token))
        return
    lines = []
    if not reports:
        lines.append("0 introduced; the change cannot affect routing, so it was not simulated")
    for item in reports:
        # The old problems of a cluster are current ones, so they stay visible.
        is_severe = finding_report.has_level(item.comparison.unchanged, "warning")
        lists_old = show_all or (is_severe and not has_file_baseline(flags))
        lines += check_format.format_report(item, printer.paint, lists_old=lists_old)
    if output_format == "github":
        against = flags.base.against
        prefix = ""  # of the file names in a Git baseline
        if against.startswith(git_base.PREFIX):
            prefix = f"{against.removeprefix(git_base.PREFIX)}:"
        annotations = check_format.format_annotations(reports, flags.exit.fail_on, prefix)
        printer.print_raw("".join(f"{line}\n" for line in annotations))
    printer.print_prose(lines)


def print_verdict(
    reports: list[Report], token: str, flags: Flags, printer: console.Printer, *, is_on_github: bool
) -> None:
    """Print how to accept the change, and then the verdict as the last line."""
    threshold = flags.exit.fail_on
    if token and any(
        finding_report.has_level(report.comparison.introduced, threshold) for report in reports
    ):
        if flags.base.against.startswith(git_base.PREFIX):
            place = "a commit message" + (" or the pull request" if is_on_github else "")
            advice = f"If the change is intended, add this line to {place}:"
            printer.print_prose([advice, f"  {acceptance.TRAILER}: {token}"])
        else:
            printer.print_lines([f"If the change is intended, pass --accept {token}"])
    printer.print_prose([check_format.format_verdict(reports, threshold, printer.paint)])
