"""Apply the author's token to the results of all environments, and print them."""

from collections.abc import Iterable
from typing import Literal

from ingressctl.api.records import replace
from ingressctl.cli import options
from ingressctl.cli.gate import acceptance
from ingressctl.cli.gate.project_flags import Flags
from ingressctl.cli.inputs import git_base
from ingressctl.cli.output import check_format, console, setup_line
from ingressctl.cli.output.check_format import Report
from ingressctl.cli.output.hints import HintFlags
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


def _is_change(reports: list[Report], flags: Flags) -> bool:
    """Return whether there is a baseline. Without one, a token would stand for no reviewed edit."""
    return has_file_baseline(flags) or any(report.has_baseline for report in reports)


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
        printer.print_json(
            check_format.to_json(reports, token if _is_change(reports, flags) else "")
        )
        return
    lines: list[str] = []
    printed_help: set[str] = set()
    if not reports:
        lines.append("0 introduced; the change cannot affect routing, so it was not simulated")
    for item in reports:
        # The old problems of a cluster are current ones, so they stay visible.
        is_severe = finding_report.has_level(item.comparison.unchanged, "warning")
        lists_old = show_all or (is_severe and not has_file_baseline(flags))
        text = check_format.format_report(item, printer.paint, printed_help, lists_old=lists_old)
        lines += _name_environment(text, item.environment, flags)
    if output_format == "github":
        against = flags.base.against
        prefix = ""  # of the file names in a Git baseline
        if against.startswith(git_base.PREFIX):
            prefix = f"{against.removeprefix(git_base.PREFIX)}:"
        annotations = check_format.format_annotations(reports, flags.exit.fail_on, prefix)
        printer.print_raw("".join(f"{line}\n" for line in annotations))
    printer.print_prose(lines)


def _name_environment(lines: Iterable[str], environment: str, flags: Flags) -> Iterable[str]:
    """Add --environment to the commands in the hints, if the files have several."""
    if not (environment and flags.input.recursive):
        return lines
    return map(HintFlags(("--environment", environment)).complete, lines)


def print_verdict(
    reports: list[Report], token: str, flags: Flags, printer: console.Printer, *, is_on_github: bool
) -> None:
    """Print how to accept the change, and then the verdict as the last line."""
    threshold = flags.exit.fail_on
    introduced = (finding for report in reports for finding in report.comparison.introduced)
    if token and _is_change(reports, flags) and finding_report.has_level(introduced, threshold):
        if flags.base.against.startswith(git_base.PREFIX):
            place = "a commit message" + (" or the pull request" if is_on_github else "")
            advice = f"If the change is intended, add this line to {place}:"
            printer.print_prose([advice, f"  {acceptance.TRAILER}: {token}"])
        else:
            printer.print_lines([f"If the change is intended, pass --accept {token}"])
    printer.print_prose([check_format.format_verdict(reports, threshold, printer.paint)])
