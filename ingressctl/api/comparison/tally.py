"""Add up the results of a comparison in constant memory."""

from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from ingressctl.api.comparison.criteria import Criteria
from ingressctl.api.comparison.differences import (
    MAX_EXAMPLES,
    Findings,
    Kind,
    Outcome,
    count_bounded,
    get_distance,
)
from ingressctl.api.comparison.histogram import Histogram
from ingressctl.api.comparison.requests import Request
from ingressctl.api.comparison.responses import Response


class Noise(NamedTuple):
    """The number of requests repeated on the stable version, and of those with equal responses."""

    sampled: int
    agreeing: int


class SideTotals:
    """The status codes and latencies of one side. The code 0 stands for no response."""

    def __init__(self) -> None:
        self.statuses: Counter[int] = Counter()
        self.successes = 0
        self.last_failure = ""
        """Why the latest response that could not be read was missing or refused."""
        self._latencies = Histogram()

    def add(self, response: Response, *, is_success: bool) -> None:
        """Count a response."""
        self.statuses[response.status] += 1
        self.successes += is_success
        self.last_failure = response.failure or self.last_failure
        if response.status:
            self._latencies.add(response.seconds)

    @property
    def has_responded(self) -> bool:
        """Whether any response arrived, even an error."""
        return any(self.statuses)

    def compute_latency(self, percentile: int) -> float | None:
        """Return a percentile of the latency in seconds, or None without a response."""
        return self._latencies.compute_percentile(percentile)


class Tally:
    """The results so far. Each compared request is counted under one `Kind`."""

    def __init__(self, requests: int = 0) -> None:
        self.requests = requests
        self.agreeing = self.differing = self.canary_errors = self.unjudged = 0
        self.tolerable = 0
        """The differing responses that differ only in numbers that are no labels."""
        self.failed = 0
        """The requests that failed on at least one side."""
        self.sides = (SideTotals(), SideTotals())
        self.findings = Findings()
        self.examples: list[tuple[str, str]] = []
        """The request's location and the path of the first differences."""
        self.noise: Noise | None = None
        self.interruption = ""
        """Why some requests were not sent."""

    @property
    def compared(self) -> int:
        """The number of requests that were sent to both sides."""
        return self.answered + self.canary_errors + self.unjudged

    @property
    def answered(self) -> int:
        """The number of requests for which both sides returned a prediction."""
        return self.agreeing + self.differing

    def add(self, request: Request, responses: Sequence[Response], outcome: Outcome) -> None:
        """Record the responses to one request, and the result of comparing them."""
        sides = zip(self.sides, responses, outcome.successes, strict=True)
        for totals, response, is_success in sides:
            totals.add(response, is_success=is_success)
        self.agreeing += outcome.kind is Kind.AGREES
        self.differing += outcome.kind is Kind.DIFFERS
        self.canary_errors += outcome.kind is Kind.CANARY_ERROR
        self.unjudged += outcome.kind is Kind.UNJUDGED
        self.failed += not all(outcome.successes)
        paths = outcome.first_paths[: MAX_EXAMPLES - len(self.examples)]
        self.examples += [(request.location, path) for path in paths]
        found = outcome.findings
        if outcome.kind is Kind.DIFFERS:
            self.tolerable += found.agreeing_rows + found.tolerable_rows == found.rows
        _merge(self.findings, found)

    def list_unmatched(self, criteria: Criteria) -> list[str]:
        """Return the ignored fields, and those with a tolerance, that no response had."""
        if criteria.is_status_only or not self.answered:
            return []
        named = (*criteria.ignored_fields, *(item.field for item in criteria.tolerances))
        matched = self.findings.matched_fields
        return [field for field in dict.fromkeys(named) if field and field not in matched]


def _merge(total: Findings, added: Findings) -> None:
    total.rows += added.rows
    total.agreeing_rows += added.agreeing_rows
    total.tolerable_rows += added.tolerable_rows
    for name, distance in added.needed_tolerances.items():
        total.require_tolerance(name, distance)
    total.difference_count += added.difference_count
    total.distances.counts.update(added.distances.counts)
    total.matched_fields |= added.matched_fields
    total.differing_envelope |= added.differing_envelope
    for path, count in added.paths.items():
        count_bounded(total.paths, path, count)
    for change, count in added.label_changes.items():
        count_bounded(total.label_changes, change, count)
    total.largest = max(total.largest, added.largest, key=get_distance)
    total.largest_measured = max(total.largest_measured, added.largest_measured, key=get_distance)
