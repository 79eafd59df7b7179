"""Print a preview. Each output format has one renderer, which `RENDERERS` lists."""

import sys
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial
from typing import Literal

from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.records import Record, replace
from ingressctl.cli import diagnostics, options
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output import (
    console,
    layout,
    markdown,
    preview_format,
    traffic_format,
    verdict,
)
from ingressctl.cli.output.console import Printer
from ingressctl.cli.output.finding_groups import merge_losses
from ingressctl.core.findings import is_warning_or_error
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import finding_report
from ingressctl.plan.preview import redaction
from ingressctl.plan.preview.builder import Preview
from ingressctl.plan.traffic.report import TrafficReport

OutputFormat = Literal[
    "diff", "human", "summary", "yaml", "json", "github", "traffic", "traffic-json", "html"
]


class View(Record):
    """The results of one environment, and the flags that decide how much of them is shown."""

    context: CommandContext
    preview: Preview
    traffic: TrafficReport
    findings: tuple[Finding, ...]
    threshold: options.Threshold
    show_all: bool


def _format_heading(environment: str) -> list[str]:
    return [f"Environment {environment}"]


def _format_markdown_heading(environment: str) -> list[str]:
    return ["", f"## Environment {markdown.format_code(environment)}", ""]


class Renderer(Record):
    """An output format: the function that prints a view, and the data that it needs."""

    render: Callable[[View, Printer], None]
    format_heading: Callable[[str], list[str]] = _format_heading
    shows_environments: bool = False
    """Whether it can show several environments one after another."""
    shows_switches: bool = False
    shows_all_routes: bool = False
    is_brief: bool = False
    """Whether the set-up line replaces the notices and findings that only state an assumption."""
    is_wrapped: bool = False


def _render_human(view: View, printer: Printer) -> None:
    _print_route_diff(view, printer)
    preview, width = view.preview, layout.get_width(sys.stdout)
    details = preview_format.format_differences(preview)
    printer.print_lines(line for text in details for line in layout.wrap(text, width, "    "))
    if any(item.own and item.own.action == "created" for item in preview.sections):
        # They stay unwrapped, for copying.
        printer.print_lines(preview_format.format_sample_requests(preview))
    shown = view.findings if view.show_all else _omit_repetitions(view)
    printer.print_findings(merge_losses(shown), threshold=view.threshold, is_condensed=True)
    diagnostics.report_errors(preview.errors, view.findings, view.context, printer)
    counted = console.merge_as_printed(merge_losses(view.findings), is_condensed=True)
    printer.print_lines([preview_format.format_totals(preview, counted)])


def _render_diff(view: View, printer: Printer) -> None:
    _print_route_diff(view, printer)
    if view.preview.sections:
        printer.print_lines(("", *preview_format.format_diff(view.preview, printer.paint)))
    printer.print_lines(preview_format.format_sample_requests(view.preview))
    _print_problems(view, printer)
    printer.print_lines([_format_totals(view, merge_losses(view.findings))])


def _render_summary(view: View, printer: Printer) -> None:
    _print_problems(view, printer)
    printer.print_lines(preview_format.format_summary(view.preview, printer.paint))
    printer.print_lines([_format_totals(view, view.findings)])


def _render_objects(syntax: str, view: View, printer: Printer) -> None:
    _print_problems(view, printer)
    if view.preview.has_failed:  # partial output would be unsafe to apply
        return
    objects = [redaction.redact(obj, everything=view.show_all) for obj in view.preview.desired]
    printer.print_objects(objects, syntax)
    printer.info(_format_totals(view, view.findings))


def _render_github(view: View, printer: Printer) -> None:
    _print_problems(view, printer)
    notice = view.context.prune_notice
    printer.print_lines(
        preview_format.format_github(view.preview, view.findings, view.traffic, notice)
    )


def _render_traffic(view: View, printer: Printer) -> None:
    _print_problems(view, printer)
    printer.print_lines(verdict.format_headline(view.preview, view.traffic, view.findings))
    printer.print_lines(
        traffic_format.format_report(view.traffic, printer.paint, everything=view.show_all)
    )
    printer.print_lines([_format_totals(view, view.findings)])


def _render_traffic_json(view: View, printer: Printer) -> None:
    _print_problems(view, printer)
    fields = verdict.list_uncompared(view.preview, view.traffic)
    report = traffic_format.to_json(view.traffic, view.findings)
    printer.print_json(report | omit_empty(notCompared=fields))


def _render_html(view: View, printer: Printer) -> None:
    from ingressctl.cli.output.route_map import content, page

    _print_problems(view, printer)
    data = content.build(
        view.traffic.after, tags=view.preview.tags, findings=view.findings, traffic=view.traffic
    )
    printer.print_raw(page.render(data))


RENDERERS: Mapping[OutputFormat, Renderer] = {
    "human": Renderer(
        _render_human, shows_environments=True, shows_switches=True, is_brief=True, is_wrapped=True
    ),
    "diff": Renderer(_render_diff, shows_environments=True, shows_switches=True, is_brief=True),
    "summary": Renderer(_render_summary, shows_environments=True, shows_switches=True),
    "yaml": Renderer(partial(_render_objects, "yaml")),
    "json": Renderer(partial(_render_objects, "json")),
    "github": Renderer(
        _render_github, _format_markdown_heading, shows_environments=True, shows_switches=True
    ),
    "traffic": Renderer(_render_traffic, shows_environments=True),
    "traffic-json": Renderer(_render_traffic_json),
    "html": Renderer(_render_html, shows_all_routes=True),
}


def _print_route_diff(view: View, printer: Printer) -> None:
    preview, width = view.preview, layout.get_width(sys.stdout)
    if preview.has_changes or verdict.has_unchecked_changes(view.findings):
        headline = verdict.format_headline(preview, view.traffic, view.findings)
        printer.print_lines(line for text in headline for line in layout.wrap(text, width))
    printer.print_lines(
        preview_format.format_human(
            preview, printer.paint, view.traffic, width=width, everything=view.show_all
        )
    )


def _print_problems(view: View, printer: Printer) -> None:
    printer.print_findings(merge_losses(view.findings), threshold=view.threshold)
    diagnostics.report_errors(view.preview.errors, view.findings, view.context, printer)


def _format_totals(view: View, findings: Iterable[Finding]) -> str:
    return preview_format.format_totals(view.preview, console.merge_as_printed(findings))


def _omit_repetitions(view: View) -> Iterator[Finding]:
    """Leave out what the route diff shows, notes on unchanged objects, and switches' names."""
    changes = view.traffic.changes
    changed = view.preview.changed | {change.owner for change in changes}
    shifted = {change.owner for change in changes if change.kind in ("weight", "backend")}
    for finding in view.findings:
        is_shown = finding.code == codes.KNATIVE_SPLIT_CHANGES and finding.refs[0] in shifted
        is_aside = not is_warning_or_error(finding) and changed.isdisjoint(finding.refs)
        is_omitted = is_shown or (changed and is_aside)
        if not is_omitted or finding_report.has_level((finding,), view.threshold):
            yield replace(finding, difference="")
