"""Print the result of a comparison as one screen of text, or in full as JSON or YAML."""

import json
import shlex
from collections.abc import Iterator, Mapping, Sequence
from fractions import Fraction
from itertools import islice, zip_longest
from typing import Any, NamedTuple

from ingressctl.api.comparison import tolerance_advice
from ingressctl.api.comparison.criteria import Criteria, format_percent
from ingressctl.api.comparison.differences import MAX_DISTINCT, Findings
from ingressctl.api.comparison.field_pairs import Absent
from ingressctl.api.comparison.requests import format_location
from ingressctl.api.comparison.tally import SideTotals, Tally
from ingressctl.api.comparison.verdict import Result, Verdict, describe_interruption
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.formats.messages import terminal_text
from ingressctl.api.formats.messages.spelling import format_list
from ingressctl.api.refs import Ref
from ingressctl.cli.canary.compare.difference_log import DifferenceLog
from ingressctl.cli.canary.compare.sides import Side
from ingressctl.cli.output import table_format
from ingressctl.cli.output.console import Printer, pluralize
from ingressctl.cli.output.printer_columns import TextTable
from ingressctl.plan.manifests import yaml_writer

MAX_LISTED = 10
MAX_LISTED_CHANGES = 5
MAX_VALUE_LENGTH = 40
_SIDE_TITLES = ("VARIANT", "BACKEND", "MODEL", "STATUS", "P50", "P99")


class Report(NamedTuple):
    """A finished comparison."""

    ref: Ref
    sides: Sequence[Side]
    criteria: Criteria
    tally: Tally
    verdict: Verdict
    log: DifferenceLog

    @property
    def failure(self) -> str:
        """The reason why the comparison did not pass, or ""."""
        reasons = dict.fromkeys((self.verdict.reason, describe_interruption(self.tally)))
        return "; ".join(filter(None, reasons))


def print_report(report: Report, output_format: str, printer: Printer) -> None:
    """Print the report. The list of differences is streamed, because it can be long."""
    if output_format == "text":
        printer.print_lines(_format_text(report))
        return
    serialize = _serialize_json if output_format == "json" else _serialize_yaml
    for chunk in serialize(_to_json(report), report):
        printer.print_raw(terminal_text.escape_serialized(chunk))


def _format_text(report: Report) -> Iterator[str]:
    tally, findings = report.tally, report.tally.findings
    yield from (*table_format.format_lines(_build_side_table(report), titles=True), "")
    if findings.difference_count:
        titles = ("LINE", "PATH", *(side.tag.upper() for side in report.sides))
        rows = tuple(map(_format_difference, islice(report.log, MAX_LISTED)))
        yield from table_format.format_lines(TextTable(titles, rows), titles=True)
        if findings.difference_count > MAX_LISTED:
            yield f"and {findings.difference_count - MAX_LISTED} more; -o json lists all"
        yield ""
    yield from _format_counts(tally, report.criteria)
    yield from _format_changes(findings)
    yield from _format_tolerance(tally, report.criteria)
    if noise := tally.noise:
        yield (
            f"Sent again to {report.sides[0].tag}: {noise.agreeing} of "
            f"{pluralize(noise.sampled, 'differing request')} got the same response each time"
        )
    if findings.differing_envelope:
        fields = ", ".join(sorted(findings.differing_envelope))
        yield f"Ignored as part of the envelope: {fields}"
    label = "Inconclusive" if report.verdict.result is Result.INCONCLUSIVE else "Failed"
    yield f"{label}: {report.failure}" if report.failure else "Passed"


def _format_counts(tally: Tally, criteria: Criteria) -> Iterator[str]:
    if tally.answered:
        required = criteria.required_agreement
        yield _format_agreement(tally.agreeing, tally.answered, "responses", required)
    rows, agreeing_rows = tally.findings.rows, tally.findings.agreeing_rows
    if rows > tally.answered or (rows and criteria.min_row_agreement):
        yield _format_agreement(agreeing_rows, rows, "rows", criteria.min_row_agreement)
    if tally.canary_errors:
        count = pluralize(tally.canary_errors, "request")
        limit = format_percent(criteria.max_canary_errors)
        yield f"{count} failed only on the canary; the maximum is {limit}"
    if tally.unjudged:
        yield f"{pluralize(tally.unjudged, 'request')} could not be compared"


def _format_agreement(agreeing: int, total: int, noun: str, required: Fraction | None) -> str:
    percent = 10_000 * agreeing // total / 100  # round down, so that only all reads as 100%
    limit = f"; the minimum is {format_percent(required)}" if required else ""
    return f"{agreeing} of {total} {noun} agree ({percent:g}%){limit}"


def _format_changes(findings: Findings) -> Iterator[str]:
    """Yield the commonest changes of a label, and the distribution of the numbers' distances."""
    changes = findings.label_changes
    if 0 < len(changes) < MAX_DISTINCT:  # so many values are no classes
        has_one_field = len({name for name, _, _ in changes}) == 1
        listed = [
            f"{'' if has_one_field else name + ' '}{old} -> {new} x{count}"
            for (name, old, new), count in changes.most_common()
        ]
        yield f"Label changes: {format_list(listed, MAX_LISTED_CHANGES)}"
    if largest := findings.largest_measured:
        median, p99 = map(findings.distances.compute_percentile, (50, 99))
        yield (
            f"Numeric differences: median {median:g}, P99 {p99:g}, largest "
            f"{largest['distance']:g} (line {_format_location(largest)}, {largest['path']})"
        )


def _format_tolerance(tally: Tally, criteria: Criteria) -> Iterator[str]:
    if numbers := tolerance_advice.describe_differences(tally):
        yield numbers.capitalize()
    if tolerances := tolerance_advice.find_passing(tally, criteria):
        flags = " ".join(f"--tolerance {shlex.quote(text)}" for text in tolerances)
        field = tolerance_advice.format_plan_field(tolerances)
        yield f"It would pass with {flags} (in a plan's compare, {field})"


def _format_location(difference: Mapping[str, Any]) -> str:
    """Format the file and line of a request, keeping the end of a long file name.

    The names of a logger's files are long, and differ at their ends.
    """
    source = difference.get("file", "")
    if len(source) > MAX_VALUE_LENGTH:
        source = f"...{source[3 - MAX_VALUE_LENGTH :]}"
    return format_location(source, difference["line"], difference.get("item", 1))


def _build_side_table(report: Report) -> TextTable:
    """Return a row for each version. The column of models is left out if neither names one."""
    has_models = any(side.model for side in report.sides)
    titles = tuple(title for title in _SIDE_TITLES if has_models or title != "MODEL")
    pairs = zip(report.sides, report.tally.sides, strict=True)
    return TextTable(titles, tuple(_format_side(*pair, has_models=has_models) for pair in pairs))


def _format_side(side: Side, totals: SideTotals, *, has_models: bool) -> tuple[str, ...]:
    statuses = (f"{code or 'none'} x{count}" for code, count in sorted(totals.statuses.items()))
    latencies = (
        "-" if seconds is None else f"{1000 * seconds:.0f}ms"
        for seconds in map(totals.compute_latency, (50, 99))
    )
    model = (side.model or "<unknown>",) if has_models else ()
    return (side.tag, side.backend, *model, ", ".join(statuses), *latencies)


def _format_difference(difference: Mapping[str, Any]) -> tuple[str, ...]:
    texts = [_format_value(difference, side) for side in ("stable", "canary")]
    # Long texts often start alike, so show the place where they diverge.
    characters = enumerate(zip_longest(*texts))
    shared = next((index for index, (old, new) in characters if old != new), 0)
    if shared > MAX_VALUE_LENGTH // 2:
        texts = [f"...{text[shared - MAX_VALUE_LENGTH // 4 :]}" for text in texts]
    return (_format_location(difference), difference["path"], *map(_shorten, texts))


def _format_value(difference: Mapping[str, Any], side: str) -> str:
    if side not in difference:
        return Absent.VALUE.value
    value = difference[side]
    if difference["path"] != "status":
        return json.dumps(value, ensure_ascii=False)
    body = value.get("error", "")
    message = get_text(body, "error", "message") or get_text(body, "error") or body
    return f"{value['status'] or ''} {message}".strip()


def _shorten(text: str) -> str:
    return text if len(text) <= MAX_VALUE_LENGTH else f"{text[: MAX_VALUE_LENGTH - 3]}..."


def _to_json(report: Report) -> dict[str, Any]:
    tally, findings, criteria = report.tally, report.tally.findings, report.criteria
    stable, canary = map(_side_to_json, report.sides, tally.sides, strict=True)
    required_rows = criteria.min_row_agreement
    return {
        "object": report.ref._asdict(),
        "passed": report.verdict.result is Result.PASSED,
        "result": report.verdict.result.value,
        "failure": report.failure or None,
        "stable": stable,
        "canary": canary,
        "requests": tally.requests,
        "compared": tally.compared,
        "agreeing": tally.agreeing,
        "differing": tally.differing,
        "canaryErrors": tally.canary_errors,
        "unjudged": tally.unjudged,
        "failed": tally.failed,
        "rows": tally.findings.rows,
        "agreeingRows": tally.findings.agreeing_rows,
        "requiredPercent": float(criteria.required_agreement),
        "requiredRowPercent": None if required_rows is None else float(required_rows),
        "maxCanaryErrorPercent": float(criteria.max_canary_errors),
        "maxLatencyRatio": criteria.max_latency_ratio,
        "labelChanges": [
            {"field": name, "stable": old, "canary": new, "count": count}
            for (name, old, new), count in findings.label_changes.most_common()
        ],
        "medianDifference": findings.distances.compute_percentile(50),
        "p99Difference": findings.distances.compute_percentile(99),
        "largestDifference": findings.largest,
        "differingOnlyInNumbers": tally.tolerable,
        "passingTolerances": tolerance_advice.find_passing(tally, criteria),
        "noise": tally.noise._asdict() if tally.noise else None,
        "ignoredEnvelopeFields": sorted(findings.differing_envelope),
        "unmatchedFields": tally.list_unmatched(criteria),
    }


def _side_to_json(side: Side, totals: SideTotals) -> dict[str, Any]:
    return {
        "tag": side.tag,
        "host": side.route.host,
        "backend": side.backend,
        "model": side.model or None,
        "statusCodes": {str(code or "none"): count for code, count in totals.statuses.items()},
        "p50Seconds": totals.compute_latency(50),
        "p99Seconds": totals.compute_latency(99),
    }


def _serialize_json(fields: Mapping[str, Any], report: Report) -> Iterator[str]:
    yield json.dumps(fields, indent=2).removesuffix("\n}") + ',\n  "differences": ['
    for index, difference in enumerate(report.log):
        yield f"{',' if index else ''}\n    {json.dumps(difference)}"
    yield "\n  ]\n}\n"


def _serialize_yaml(fields: Mapping[str, Any], report: Report) -> Iterator[str]:
    yield yaml_writer.dump(fields)
    yield "differences:\n" if report.tally.findings.difference_count else "differences: []\n"
    yield from (yaml_writer.dump([difference]) for difference in report.log)
