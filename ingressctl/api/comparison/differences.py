"""Compare the responses of two versions to one request.

A response can have millions of numbers. The `Outcome` is a summary of them, so that it is cheap
to pass from the process that computes it to the one that adds it up.

A *row* is the part of a response for one input: an element of `predictions`, of a top-level array,
or of OpenAI's `choices`, `data` or `results`, or the first dimension of the V2 outputs. A
difference outside the rows counts against all rows of that response. In V1, V2 and OpenAI
responses, a field that is `null` equals one that is absent.

No tolerance covers a tensor's shape or a V2 tensor of integers. V1 has no types, so integers in a
V1 response count as labels, unless their array also has fractions or a tolerance names their field.
"""

import json
import math
import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from enum import Enum, auto
from http import HTTPStatus
from typing import Any

from ingressctl.api.comparison import formats, responses
from ingressctl.api.comparison.criteria import Criteria, Tolerance
from ingressctl.api.comparison.field_pairs import FieldPairs, Scope
from ingressctl.api.comparison.histogram import Histogram
from ingressctl.api.comparison.listing import Listing
from ingressctl.api.comparison.responses import Decoded, Response

MAX_EXAMPLES = 10
MAX_DISTINCT = 200
"""The number of paths, and of label changes, that are counted separately."""
MAX_LABEL_LENGTH = 40
MAX_PATH_LENGTH = 120

_INDEX = re.compile(r"\[\d+\]")


class Kind(Enum):
    """The result for one request. It cannot be judged if the stable version fails."""

    AGREES = auto()
    DIFFERS = auto()
    CANARY_ERROR = auto()
    UNJUDGED = auto()


@dataclass(slots=True)
class Findings:
    """The counts of rows and differences in one or more pairs of responses."""

    rows: int = 0
    agreeing_rows: int = 0
    tolerable_rows: int = 0
    """The rows that differ only in numbers that are no labels."""
    needed_tolerances: dict[str, float] = field(default_factory=dict)
    """The largest distance in those rows, by the field whose tolerance applies."""
    difference_count: int = 0
    paths: Counter[str] = field(default_factory=Counter)
    """The differences by path, with ``[*]`` for each index."""
    distances: Histogram = field(default_factory=Histogram)
    """The distance of each pair of numbers that are not labels, even if they are equal."""
    matched_fields: set[str] = field(default_factory=set)
    differing_envelope: set[str] = field(default_factory=set)
    label_changes: Counter[tuple[str, str, str]] = field(default_factory=Counter)
    """By field, old label and new label. Without a Listing, this and what follows stay empty."""
    largest: dict[str, Any] | None = None
    """The largest numeric difference, even if it is within the tolerance."""
    largest_measured: dict[str, Any] | None = None
    """The largest of those in `distances`."""

    def require_tolerance(self, name: str, distance: float) -> None:
        """Raise the tolerance that a field needs to at least this distance."""
        self.needed_tolerances[name] = max(distance, self.needed_tolerances.get(name, 0))


@dataclass(slots=True)
class Outcome:
    """The result for one request."""

    kind: Kind = Kind.AGREES
    successes: tuple[bool, bool] = (True, True)
    findings: Findings = field(default_factory=Findings)
    first_paths: list[str] = field(default_factory=list)
    entries: str = ""
    """The differences with their values, as JSON Lines, if a Listing asked for them."""


def compare(
    stable: Response, canary: Response, criteria: Criteria, listing: Listing | None = None
) -> Outcome:
    """Compare two responses. Without `listing`, the outcome has no value from their bodies."""
    return _Comparison(criteria, listing).run(stable, canary)


def count_bounded(counter: Counter[Any], key: object, count: int = 1) -> None:
    """Add to a counter, unless that would give it more than `MAX_DISTINCT` keys."""
    if key in counter or len(counter) < MAX_DISTINCT:
        counter[key] += count


def get_distance(entry: dict[str, Any] | None) -> float:
    """Return the distance of a listed difference, or 0 for none."""
    return entry["distance"] if entry else 0


class _Comparison:
    def __init__(self, criteria: Criteria, listing: Listing | None) -> None:
        self._criteria, self._listing = criteria, listing
        self._outcome = Outcome()
        self._findings = self._outcome.findings
        self._entries: list[str] = []
        self._intolerable_rows: set[int | None] = set()
        self._distances_by_row: dict[tuple[int | None, str], float] = {}
        # Of several absolute or several relative tolerances for a field, the last one applies.
        latest = {(item.field, item.is_relative): item for item in criteria.tolerances}
        self._tolerances: dict[str, list[Tolerance]] = {}
        for tolerance in latest.values():
            self._tolerances.setdefault(tolerance.field, []).append(tolerance)

    def run(self, stable: Response, canary: Response) -> Outcome:
        outcome = self._outcome
        old, new = responses.decode(stable), responses.decode(canary)
        outcome.successes = (old.is_success, new.is_success)
        if not all(outcome.successes) or stable.status != canary.status:
            self._add("status", _describe_status(stable, old), _describe_status(canary, new))
            outcome.kind = _classify_statuses(canary, *outcome.successes)
            if outcome.kind is Kind.DIFFERS:
                self._findings.rows = formats.count_rows(old.body, formats.detect(old.body))
        elif self._criteria.is_status_only:
            self._findings.rows = self._findings.agreeing_rows = 1
        else:
            try:
                outcome.kind = self._compare_bodies(old.body, new.body)
            except RecursionError:  # the parser accepts slightly more than `==` does here
                self._add("$", "nested too deeply", "nested too deeply")
                outcome.kind = Kind.UNJUDGED
        outcome.entries = "".join(self._entries)
        return outcome

    def _compare_bodies(self, stable: Any, canary: Any) -> Kind:
        findings, form = self._findings, formats.detect(stable)
        rows = formats.count_rows(stable, form)
        pairs = FieldPairs(self._criteria, form, rows)
        differing_rows: set[int | None] = set()
        has_values = False
        for path, old, new, scope in pairs.walk("$", stable, canary, Scope()):
            has_values = True
            if not self._compare_values(path, old, new, scope, form):
                differing_rows.add(scope.row)
        findings.matched_fields = pairs.matched
        findings.differing_envelope = pairs.differing_envelope
        if not has_values or stable == canary == "":
            self._add("$", "nothing to compare", "nothing to compare")
            return Kind.UNJUDGED
        findings.rows = max(rows, *(row + 1 for row in differing_rows if row is not None), 1)
        findings.agreeing_rows = (
            0 if None in differing_rows else findings.rows - len(differing_rows)
        )
        self._count_tolerable_rows()
        return Kind.DIFFERS if differing_rows else Kind.AGREES

    def _count_tolerable_rows(self) -> None:
        findings, intolerable = self._findings, self._intolerable_rows
        if None in intolerable:
            return
        findings.tolerable_rows = findings.rows - findings.agreeing_rows - len(intolerable)
        for (row, name), distance in self._distances_by_row.items():
            if row not in intolerable:
                findings.require_tolerance(name, distance)

    def _compare_values(
        self, path: str, old: Any, new: Any, scope: Scope, form: formats.Format
    ) -> bool:
        """Record a pair of values, and return whether they agree."""
        distance = _measure_distance(old, new)
        is_integer = type(old) is type(new) is int and not scope.is_float
        # V1 has no types, so whole numbers are labels unless the user names their field.
        is_label = is_integer and form is formats.V1 and not scope.tolerance_field
        is_exact = scope.is_exact or scope.is_shape or is_label
        if distance is None:
            agrees = _is_equal(old, new)
        elif is_exact:
            agrees = old == new
        else:
            self._findings.distances.add(distance)
            tolerances = self._tolerances.get(scope.tolerance_field, ())
            agrees = old == new or _is_tolerated(old, distance, tolerances)
        if self._listing and distance:
            findings = self._findings
            if distance > get_distance(findings.largest):
                findings.largest = self._listing.build_entry(path, old, new, distance)
            if not is_exact and distance > get_distance(findings.largest_measured):
                findings.largest_measured = self._listing.build_entry(path, old, new, distance)
        if not agrees:
            self._add(path, old, new, distance)
            may_be_label = _is_label(old) and _is_label(new)
            if distance is None or is_exact or (may_be_label and not scope.tolerance_field):
                self._intolerable_rows.add(scope.row)
            elif distance > self._distances_by_row.get((scope.row, scope.tolerance_field), -1):
                self._distances_by_row[scope.row, scope.tolerance_field] = distance
            if self._listing and may_be_label and not scope.is_shape:
                name = scope.output or _generalize(path)
                change = self._listing.clean([name, _format_label(old), _format_label(new)])
                count_bounded(self._findings.label_changes, tuple(change))
        return agrees

    def _add(self, path: str, old: Any, new: Any, distance: float | None = None) -> None:
        self._findings.difference_count += 1
        count_bounded(self._findings.paths, _generalize(path))
        if len(self._outcome.first_paths) < MAX_EXAMPLES:
            self._outcome.first_paths.append(path[:MAX_PATH_LENGTH])
        if self._listing and len(self._entries) != self._listing.max_entries:
            entry = self._listing.build_entry(path, old, new, distance)
            self._entries.append(json.dumps(entry) + "\n")


def _classify_statuses(canary: Response, has_stable_answer: bool, has_canary_answer: bool) -> Kind:
    if not has_stable_answer:
        return Kind.UNJUDGED
    if has_canary_answer:
        return Kind.DIFFERS
    if canary.is_from_proxy:
        return Kind.UNJUDGED
    # Neither a rate limit nor the comparison's own limit on size is an error of the model.
    is_too_large = canary.has_success_status and bool(canary.failure)
    is_throttled = canary.status == HTTPStatus.TOO_MANY_REQUESTS
    return Kind.UNJUDGED if is_too_large or is_throttled else Kind.CANARY_ERROR


def _describe_status(response: Response, decoded: Decoded) -> dict[str, Any]:
    status = {"status": response.status or None}
    return status if decoded.is_success else {**status, "error": decoded.body}


def _generalize(path: str) -> str:
    return _INDEX.sub("[*]", path)[:MAX_PATH_LENGTH]


def _is_equal(old: Any, new: Any) -> bool:
    if isinstance(old, bool) or isinstance(new, bool):
        return old is new
    if isinstance(old, float) and isinstance(new, float) and math.isnan(old):
        return math.isnan(new)
    return bool(old == new)


def _is_label(value: Any) -> bool:
    """Return whether a value can be a class. Some frameworks return classes as 0.0 and 1.0."""
    if isinstance(value, str):
        return len(value) <= MAX_LABEL_LENGTH
    return isinstance(value, int) or (isinstance(value, float) and value.is_integer())


def _format_label(value: Any) -> str:
    return value if isinstance(value, str) else json.dumps(value)[:MAX_LABEL_LENGTH]


def _measure_distance(old: Any, new: Any) -> float | None:
    """Return how far two finite numbers are apart, or None for any other values."""
    if type(old) not in (int, float) or type(new) not in (int, float):
        return None
    if any(isinstance(number, float) and not math.isfinite(number) for number in (old, new)):
        return None
    if old == new:
        return 0.0
    # Subtract the numbers as they were written, or 0.4 and 0.3 would be more than 0.1 apart.
    distance = float(abs(Decimal(repr(old)) - Decimal(repr(new))))
    return distance if math.isfinite(distance) else None


def _is_tolerated(stable: float, distance: float, tolerances: Sequence[Tolerance]) -> bool:
    for tolerance in tolerances:
        limit = tolerance.amount
        if tolerance.is_relative:
            limit = float(abs(Decimal(repr(stable))) * Decimal(repr(limit)) / 100)
        if distance <= limit:
            return True
    return False
