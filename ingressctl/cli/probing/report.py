"""Format the results of `probe` as a table or as JSON."""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from ingressctl.cli.output import console, table_format
from ingressctl.cli.output.printer_columns import TextTable
from ingressctl.core.results.outcome import Finding
from ingressctl.plan.probe.observations import Outcome
from ingressctl.plan.probe.probes import MAX_SAMPLES
from ingressctl.plan.probe.urls import Url
from ingressctl.plan.probe.verdicts import Result

_COLORS = {"ok": "green", "warning": "yellow", "not checked": "yellow", "failed": "red"}


def format_lines(
    results: Sequence[Result], found: Sequence[Finding], paint: console.Colorizer
) -> Iterator[str]:
    """Yield a table for each address, then the findings and the totals."""
    shown = list(_iter_shown(results))
    for address in dict.fromkeys(result.probe.address for result in shown):
        rows = tuple(
            (
                result.probe.full_text + result.probe.header_text,
                _describe_expected(result).replace("anything", "not required"),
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
    yield from _summarize_gaps(results)
    counts: Counter[str] = Counter(result.verdict for result in shown)
    totals = ", ".join(f"{counts[word]} {word}" for word in _COLORS if counts[word])
    yield console.pluralize(len(shown), "probe") + (f": {totals}" if totals else "")


def to_json(results: Sequence[Result], found: Sequence[Finding]) -> dict[str, Any]:
    """Return every probe, and the findings as `check` prints them."""
    return {
        "probes": [_result_to_json(result) for result in results],
        "findings": [console.finding_to_json(finding) for finding in found],
    }


def _summarize_gaps(results: Sequence[Result]) -> Iterator[str]:
    """Yield what the run has not shown about the models, even where its rows are ok."""
    published = list(filter(_is_public_sample, results))
    yield from _summarize_unreached(published)
    if unnamed := _collect_urls(published, _has_unchecked_split):
        count = console.pluralize(len(unnamed), "URL")
        yield f"The split of {count} was not checked, because the responses name no variant."
    if recovered := sum(map(_has_recovered, results)):
        yield f"{console.pluralize(recovered, 'probe')} passed only when repeated."
    if capped := _collect_urls(published, lambda item: item.probe.sample_size > MAX_SAMPLES):
        count = console.pluralize(len(capped), "URL")
        yield f"At {count}, a backend's share is so small that {MAX_SAMPLES} requests may miss it."


def _summarize_unreached(published: Sequence[Result]) -> Iterator[str]:
    """Count the public URLs at which no request reached a model, with one line for each cause."""
    urls = {item.probe.url for item in published}
    unreached = urls - _collect_urls(published, lambda item: item.observed.may_have_reached_model)
    by_knative = unreached & _collect_urls(published, lambda item: item.observed.is_from_knative)
    protected = (unreached - by_knative) & _collect_urls(published, _is_refused_as_expected)
    if failing := unreached - by_knative - protected:
        yield f"{len(failing)} of {console.pluralize(len(urls), 'public URL')} reached no model."
    if by_knative:
        count = console.pluralize(len(by_knative), "public URL")
        yield f"Knative confirmed the route of {count}. Add --wake to ask the models too."
    if protected:
        count = console.pluralize(len(protected), "protected URL")
        yield f"{count} refused the anonymous request as expected, so no model was asked."


def _collect_urls(results: Sequence[Result], test: Callable[[Result], bool]) -> set[Url]:
    return {result.probe.url for result in results if test(result)}


def _is_public_sample(result: Result) -> bool:
    """Return whether a probe samples a URL's ordinary traffic, with no tag and no redirect."""
    probe = result.probe
    return probe.is_sampled and not probe.url.tag_header and not probe.expected.redirects


def _is_refused_as_expected(result: Result) -> bool:
    return result.observed.outcome is Outcome.REFUSED and not result.findings


def _has_unchecked_split(result: Result) -> bool:
    """Return whether a URL splits its traffic, but its responses name no variant."""
    is_answered = result.observed.outcome is Outcome.ANSWERED
    is_split = is_answered and result.probe.expected.smallest_share < 1
    return is_split and not result.observed.variant_counts


def _has_recovered(result: Result) -> bool:
    return 0 < result.observed.failures < result.observed.requests and not result.findings


def _iter_shown(results: Sequence[Result]) -> Iterator[Result]:
    """Show an inference path only if it adds to the row of its URL, which precedes it."""
    known: set[str] = set()
    for result in results:
        found = {finding.code for finding in result.findings}
        if not result.probe.is_inference_path:
            known = found
            if _is_worth_a_row(result):
                yield result
        elif found - known or _has_recovered(result):
            yield result


def _is_worth_a_row(result: Result) -> bool:
    """Return whether to show a result.

    A URL's other scheme is shown only if it fails or redirects.
    """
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
        "headers": probe.url.headers,
        "address": probe.origin,
        "gateways": [gateway.name for gateway in probe.address.gateways if gateway.name],
        "expected": _describe_expected(result),
        "outcome": observed.outcome.value,
        "status": observed.status or None,
        "observed": str(observed),
        "requests": observed.requests if probe.origin else 0,
        "failures": observed.failures,
        "variants": dict(observed.variant_counts),
        "confirmed": observed.is_from_model,
        "result": result.verdict,
        "codes": [finding.code for finding in result.findings],
    }
