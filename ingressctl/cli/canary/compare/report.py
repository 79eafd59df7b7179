"""Judge a comparison, and print it as one screen of text or in full as JSON or YAML."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from fractions import Fraction
from http import HTTPStatus
from itertools import islice, zip_longest
from typing import Any, NamedTuple

from ingressctl.api.formats import terminal_text
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.refs import Ref
from ingressctl.cli.canary.compare.differences import Absent
from ingressctl.cli.canary.compare.sides import Side
from ingressctl.cli.canary.compare.summary import SideTotals, Summary
from ingressctl.cli.output import describe_format, table_format
from ingressctl.cli.output.console import Printer, pluralize
from ingressctl.cli.output.printer_columns import TextTable
from ingressctl.plan.manifests import yaml_writer

MAX_LISTED = 10
MAX_VALUE_LENGTH = 40
_SIDE_TITLES = ("VARIANT", "BACKEND", "MODEL", "STATUS", "P50", "P99")


class Result(NamedTuple):
    """A finished comparison. `interruption` is the reason if some requests were not compared."""

    ref: Ref
    sides: Sequence[Side]
    summary: Summary
    requests: int
    required_percent: Fraction
    interruption: str

    @property
    def failure(self) -> str:
        """Why the comparison failed, or "" if it passed."""
        summary = self.summary
        if self.interruption:
            return f"stopped after {summary.compared} of {self.requests}: {self.interruption}"
        if summary.failed == summary.compared:
            return "every request failed on at least one side"
        if 100 * summary.agreeing < self.required_percent * summary.compared:
            return f"{float(self.required_percent):g}% must agree"
        return ""


def print_result(result: Result, output_format: str, printer: Printer) -> None:
    """Print the result. The list of differences is streamed, because it can be long."""
    if output_format == "text":
        printer.print_lines(_format_text(result))
        return
    serialize = _serialize_json if output_format == "json" else _serialize_yaml
    for chunk in serialize(_to_json(result), result.summary):
        printer.print_raw(terminal_text.escape_serialized(chunk))


def _format_text(result: Result) -> Iterator[str]:
    summary = result.summary
    rows = tuple(map(_format_side, result.sides, summary.sides))
    yield from (*table_format.format_lines(TextTable(_SIDE_TITLES, rows), titles=True), "")
    if summary.difference_count:
        titles = ("LINE", "PATH", *(side.tag.upper() for side in result.sides))
        rows = tuple(map(_format_difference, islice(summary.iter_differences(), MAX_LISTED)))
        yield from table_format.format_lines(TextTable(titles, rows), titles=True)
        if summary.difference_count > MAX_LISTED:
            yield f"and {summary.difference_count - MAX_LISTED} more; -o json lists all"
        yield ""
    # Round down, so that only full agreement reads as 100%.
    percent = 10_000 * summary.agreeing // max(summary.compared, 1) / 100
    errors = f"; {pluralize(summary.failed, 'request')} failed" if summary.failed else ""
    yield f"{summary.agreeing} of {summary.compared} responses agree ({percent:g}%){errors}"
    if largest := summary.largest:
        location = f"line {largest['line']}, {largest['path']}"
        yield f"Largest numeric difference: {largest['distance']:g} ({location})"
    yield f"Failed: {result.failure}" if result.failure else "Passed"


def explain_private_hosts(result: Result) -> Iterator[str]:
    """Yield a likely cause for each cluster-local side that got only 404 responses."""
    for side, totals in zip(result.sides, result.summary.sides, strict=True):
        is_local = side.route.is_local or ".svc." in side.route.host
        if is_local and set(totals.statuses) == {HTTPStatus.NOT_FOUND}:
            yield (
                f"{side.tag} is cluster-local ({side.route.host}), so a public gateway answers "
                "404; pass the cluster-local gateway to --gateway, or run compare in the cluster"
            )


def _format_side(side: Side, totals: SideTotals) -> tuple[str, ...]:
    statuses = (f"{code or 'none'} x{count}" for code, count in sorted(totals.statuses.items()))
    latencies = (
        "-" if seconds is None else f"{1000 * seconds:.0f}ms"
        for seconds in map(totals.compute_latency, (50, 99))
    )
    return (side.tag, side.backend, side.model or "<unknown>", ", ".join(statuses), *latencies)


def _format_difference(difference: Mapping[str, Any]) -> tuple[str, ...]:
    texts = [_format_value(difference, side) for side in ("stable", "canary")]
    # Long texts often start alike, so show the place where they diverge.
    characters = enumerate(zip_longest(*texts))
    shared = next((index for index, (old, new) in characters if old != new), 0)
    if shared > MAX_VALUE_LENGTH // 2:
        texts = [f"...{text[shared - MAX_VALUE_LENGTH // 4 :]}" for text in texts]
    return (str(difference["line"]), difference["path"], *map(_shorten, texts))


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


def _to_json(result: Result) -> dict[str, Any]:
    summary = result.summary
    stable, canary = map(_side_to_json, result.sides, summary.sides)
    return {
        "object": describe_format.ref_to_json(result.ref),
        "passed": not result.failure,
        "failure": result.failure or None,
        "stable": stable,
        "canary": canary,
        "requests": result.requests,
        "compared": summary.compared,
        "agreeing": summary.agreeing,
        "failed": summary.failed,
        "requiredPercent": float(result.required_percent),
        "largestDifference": summary.largest,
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


def _serialize_json(fields: Mapping[str, Any], summary: Summary) -> Iterator[str]:
    yield json.dumps(fields, indent=2).removesuffix("\n}") + ',\n  "differences": ['
    for index, difference in enumerate(summary.iter_differences()):
        yield f"{',' if index else ''}\n    {json.dumps(difference)}"
    yield "\n  ]\n}\n"


def _serialize_yaml(fields: Mapping[str, Any], summary: Summary) -> Iterator[str]:
    yield yaml_writer.dump(fields)
    yield "differences:\n" if summary.difference_count else "differences: []\n"
    yield from (yaml_writer.dump([difference]) for difference in summary.iter_differences())
