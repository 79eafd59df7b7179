"""Format a preview as a route diff, a unified diff, a summary or a pull request comment."""

from collections.abc import Callable, Iterable, Iterator

from ingressctl.cli.output import layout, markdown, traffic_format, verdict
from ingressctl.cli.output.console import Colorizer, format_finding, pluralize
from ingressctl.cli.output.route_diff_format import COLORS, RouteDiffFormatter
from ingressctl.core.compat import differences
from ingressctl.core.results.outcome import Finding
from ingressctl.plan.checks import finding_report
from ingressctl.plan.describe import tag_routes
from ingressctl.plan.preview import diff
from ingressctl.plan.preview.builder import Preview, Section
from ingressctl.plan.preview.diff import Change
from ingressctl.plan.traffic.report import TrafficReport

BodyFormatter = Callable[[Change, str], Iterable[str]]
"""Formats the details of a change, prefixing each line with a margin."""


def format_diff(preview: Preview, paint: Colorizer) -> Iterator[str]:
    """Format a unified diff for each object."""
    return _format_sections(preview, _format_unified, paint)


def format_human(
    preview: Preview,
    paint: Colorizer,
    traffic: TrafficReport | None = None,
    *,
    width: int = layout.DEFAULT_WIDTH,
    everything: bool = False,
) -> Iterator[str]:
    """Format the changes to each service's routes, followed by its objects."""
    return RouteDiffFormatter(paint, width, everything).format(preview, traffic)


def format_summary(preview: Preview, paint: Colorizer) -> Iterator[str]:
    """Format one line per object."""
    return _format_sections(preview, lambda *_: (), paint)


def format_github(
    preview: Preview,
    findings: tuple[Finding, ...],
    traffic: TrafficReport | None = None,
    notice: str = "",
) -> Iterator[str]:
    """Format a Markdown comment with totals, traffic changes, findings and collapsed diffs."""
    yield f"### ingressctl preview: {format_totals(preview, findings)}"
    yield ""
    if caveat := verdict.format_caveat(findings):
        yield from (f"> **Warning:** {caveat}", "")
    for line in verdict.format_idle_canaries(findings, traffic):
        yield from (f"> **Warning:** {markdown.format_code(line)}", "")
    for line in verdict.format_uncompared(preview, traffic) if traffic else ():
        yield from (f"> **Notice:** {markdown.format_code(line)}", "")
    if notice:
        yield from (f"> **Notice:** {notice}.", "")
    if traffic and traffic.changes:
        yield from ("#### Traffic", "")
        yield from markdown.format_block(
            traffic_format.format_report(traffic, Colorizer(False)), "text"
        )
        yield ""
    for group in finding_report.group_findings(findings):
        text, *remedy = map(markdown.format_code, format_finding(group.finding, Colorizer(False)))
        others = f" and {pluralize(len(group.others), 'other object')}" if group.others else ""
        yield f"- {text}{others}"
        yield from (f"  - {line}" for line in remedy)
    for line in format_switches(preview):
        yield f"- {line}"
    for section in preview.sections:
        yield from _format_collapsed(section)


def _format_collapsed(section: Section) -> Iterator[str]:
    """Format a collapsed section. Diff markers stay in column one for highlighting."""
    title = _format_title(section.own, Colorizer(False)) if section.own else str(section.ref)
    yield f"<details><summary>{_escape_html(title)}</summary>"
    yield ""
    yield from markdown.format_block(_format_diffs(section), "diff")
    yield from ("", "</details>", "")


def _format_diffs(section: Section) -> Iterator[str]:
    for change in section.iter_changes():
        if change is not section.own:
            yield f"# {_format_title(change, Colorizer(False))}"
        if change is not section.own or change.action != "created":
            yield from diff.format_unified(change)


def _escape_html(text: str) -> str:
    """Escape text and keep it on one line, because a blank line ends an HTML block."""
    import html

    return html.escape(" ".join(text.splitlines()), quote=False)


def format_totals(preview: Preview, findings: tuple[Finding, ...]) -> str:
    """Format ``3 to create, 1 to change, 0 to remove; 2 warnings``."""
    numbers = (
        f"{preview.count('created')} to create, {preview.count('changed')} to change, "
        f"{preview.count('removed')} to remove"
    )
    errors = finding_report.count(findings, "error")
    warnings = finding_report.count(findings, "warning")
    error_count = f"{pluralize(errors, 'error')}, " if errors else ""
    caveat = f"; {verdict.UNCHECKED}" if verdict.has_unchecked_changes(findings) else ""
    return f"{numbers}; {error_count}{pluralize(warnings, 'warning')}{caveat}"


def format_switches(preview: Preview) -> Iterator[str]:
    """Yield a line for each compatibility switch that causes changes."""
    rows = {row.id: row for row in differences.TABLE}
    for identity, number in preview.count_by_switch().items():
        row = rows[identity]
        count = pluralize(number, "change")
        yield f"{row.name}: {count}. {row.better} In {row.upstream}: {row.reference}"


def format_sample_requests(preview: Preview) -> Iterator[str]:
    """Yield the sample requests and tags, unless nothing changes."""
    if preview.sample_requests and preview.has_changes:
        yield "sample requests:"
        yield from (f"  {line}" for line in preview.sample_requests)
    changed = {section.ref for section in preview.sections}
    yield from tag_routes.format_sections(tag for tag in preview.tags if tag.service in changed)


def _format_sections(preview: Preview, body: BodyFormatter, paint: Colorizer) -> Iterator[str]:
    for section in preview.sections:
        yield from _format_section(section, body, paint, "")
    yield from format_differences(preview)


def format_differences(preview: Preview) -> Iterator[str]:
    """Explain the switches that the changes are attributed to, if any."""
    if causes := list(format_switches(preview)):
        yield "differences from KServe (turn one off with --compat better,-NAME):"
        yield from (f"  {line}" for line in causes)


def _format_section(
    section: Section, body: BodyFormatter, paint: Colorizer, indent: str
) -> Iterator[str]:
    origin = f" ({section.origin})" if section.origin else ""
    if section.own is None:
        yield f"{indent}{paint('bold', f'{section.ref}{origin}')}"
    else:
        yield f"{indent}{_format_title(section.own, paint, origin)}"
        if section.own.action != "created":
            yield from _format_body(section.own, body, paint, f"{indent}    ")
    for change in section.generated:
        yield f"{indent}  {_format_title(change, paint)}"
        yield from _format_body(change, body, paint, f"{indent}      ")
    for affected in section.affected:
        yield from _format_section(affected, body, paint, f"{indent}  ")


def _format_title(change: Change, paint: Colorizer, origin: str = "") -> str:
    mark = diff.MARKS[change.action]
    switches = ", ".join(map(differences.get_name, change.differences))
    causes = f"  [{switches}]" if switches else ""
    return paint(COLORS[mark], f"{mark} {change.action} {change.ref}{origin}{causes}")


def _format_body(
    change: Change, body: BodyFormatter, paint: Colorizer, indent: str
) -> Iterable[str]:
    if not paint.enabled:
        return body(change, indent)
    return [f"{indent}{_colorize(line, paint)}" for line in body(change, "")]


def _colorize(line: str, paint: Colorizer) -> str:
    color = COLORS.get(line.lstrip()[:1])
    return paint(color, line) if color else line


def _format_unified(change: Change, margin: str) -> list[str]:
    return diff.format_unified(change, margin=margin)
