"""Format the results of `probe` as a table or as JSON."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Any

from ingressctl.cli.output import console, table_format
from ingressctl.cli.output.printer_columns import TextTable
from ingressctl.core.results.outcome import Finding
from ingressctl.plan.probe.observations import Outcome
from ingressctl.plan.probe.verdicts import Result

_COLORS = {"ok": "green", "warning": "yellow", "not checked": "yellow", "failed": "red"}


def format_lines(
    results: Sequence[Result], found: Sequence[Finding], paint: console.Colorizer
) -> Iterator[str]:
    """Yield a table for each address, then the findings and the totals."""
    shown = list(filter(_is_worth_a_row, results))
    for address in dict.fromkeys(result.probe.address for result in shown):
        rows = tuple(
            (
                result.probe.text,
                _describe_expected(result),
                str(result.observed),
                paint(_COLORS[result.verdict], result.verdict),
            )
            for result in shown
            if result.probe.address == address
        )
        table = TextTable(("URL", "EXPECTED", "OBSERVED", "RESULT"), rows)
        yield paint("bold", address.title)
        yield from table_format.format_lines(table, titles=True)
        yield ""
    yield from console.format_findings(found, paint)
    counts: Counter[str] = Counter(result.verdict for result in shown)
    totals = ", ".join(f"{counts[word]} {word}" for word in _COLORS if counts[word])
    yield console.pluralize(len(shown), "probe") + (f": {totals}" if totals else "")


def to_json(results: Sequence[Result], found: Sequence[Finding]) -> dict[str, Any]:
    """Return every probe, and the findings as `check` prints them."""
    return {
        "probes": [_result_to_json(result) for result in results],
        "findings": [console.finding_to_json(finding) for finding in found],
    }


def _is_worth_a_row(result: Result) -> bool:
    """Leave out a URL's other scheme, unless something happens there."""
    probe = result.probe
    if probe.is_required or result.verdict in ("failed", "warning"):
        return True
    if probe.expected.is_served:
        return result.observed.outcome is Outcome.REDIRECTED
    has_own_scheme = bool(probe.address.get_origin(probe.url.scheme, 1)) or not probe.address.host
    return probe.scheme == probe.url.scheme or not has_own_scheme


def _describe_expected(result: Result) -> str:
    expected = result.probe.expected
    is_optional = expected.is_served and not result.probe.is_required
    if is_optional and not expected.redirects:
        return "no admission" if expected.guard else "anything"
    return str(expected)


def _result_to_json(result: Result) -> dict[str, Any]:
    probe, observed = result.probe, result.observed
    return {
        "object": probe.url.service._asdict(),
        "url": probe.text,
        "path": probe.url.path,
        "address": probe.origin,
        "gateways": [gateway.name for gateway in probe.address.gateways if gateway.name],
        "expected": _describe_expected(result),
        "outcome": observed.outcome.value,
        "status": observed.status or None,
        "observed": str(observed),
        "result": result.verdict,
        "codes": [finding.code for finding in result.findings],
    }
