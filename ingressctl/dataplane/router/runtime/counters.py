"""In-process counters for graph requests and step calls.

Recording is on the hot path, so it uses no locks or label lookups. The values of all workers are
summed and formatted only when they are scraped.
"""

from bisect import bisect_left
from collections.abc import Iterable

import msgspec

from ingressctl.dataplane.http.interfaces import CallOutcome, Request

BUCKET_SECONDS = (
    0.001,
    0.0025,
    0.005,
    0.01,
    0.025,
    0.05,
    0.1,
    0.25,
    0.5,
    1.0,
    2.5,
    5.0,
    10.0,
    30.0,
    60.0,
)
"""Upper bounds of the latency histogram buckets, excluding +Inf."""


class CallCounters:
    """The CallMetrics implementation for one step or for the whole graph."""

    __slots__ = ("_codes", "buckets", "fallbacks", "in_flight", "retries", "total")

    def __init__(self) -> None:
        self._codes: dict[CallOutcome, int] = {}
        self.buckets = [0] * (len(BUCKET_SECONDS) + 1)
        self.in_flight = self.retries = self.fallbacks = 0
        self.total = 0.0

    def begin(self) -> None:
        """Record the start of a call."""
        self.in_flight += 1

    def end(self, outcome: CallOutcome, seconds: float) -> None:
        """Record the outcome and duration of a call."""
        self.in_flight -= 1
        self._codes[outcome] = self._codes.get(outcome, 0) + 1
        self.buckets[bisect_left(BUCKET_SECONDS, seconds)] += 1
        self.total += seconds

    def record_rejection(self, status: CallOutcome) -> None:
        """Count a rejected request without recording a duration."""
        self._codes[status] = self._codes.get(status, 0) + 1

    def record_retry(self) -> None:
        """Count a retry."""
        self.retries += 1

    def record_fallback(self) -> None:
        """Count a call to the fallback."""
        self.fallbacks += 1

    @property
    def codes(self) -> dict[str, int]:
        """The number of calls by outcome."""
        return {str(outcome): count for outcome, count in self._codes.items()}

    def to_row(self, node: str, step: str) -> MetricsRow:
        """Return a copy of the current values."""
        return MetricsRow(
            node,
            step,
            self.in_flight,
            self.codes,
            list(self.buckets),
            self.total,
            self.retries,
            self.fallbacks,
        )

    def resume(self, row: MetricsRow) -> None:
        """Continue from the values of a previous process."""
        self._codes = {int(key) if key.isdecimal() else key: n for key, n in row.codes.items()}  # type: ignore[misc]
        self.buckets = list(row.buckets)
        self.total, self.retries, self.fallbacks = row.total, row.retries, row.fallbacks


class MetricsRow(msgspec.Struct, array_like=True):
    """The values for one step. `node` and `step` are empty for the whole graph."""

    node: str
    step: str
    in_flight: int
    codes: dict[str, int]
    buckets: list[int]
    total: float
    retries: int
    fallbacks: int

    def add(self, other: MetricsRow) -> None:
        """Add another process's values to this row."""
        self.in_flight += other.in_flight
        for code, count in other.codes.items():
            self.codes[code] = self.codes.get(code, 0) + count
        self.buckets = [
            left + right for left, right in zip(self.buckets, other.buckets, strict=True)
        ]
        self.total += other.total
        self.retries += other.retries
        self.fallbacks += other.fallbacks


class MetricsSnapshot(msgspec.Struct, array_like=True):
    """All metric values of one process."""

    rows: list[MetricsRow]
    waiting: int = 0
    reloads: dict[str, int] = {}


class RouterMetrics:
    """The metrics of this process. Implements MetricsRegistry and RequestObserver."""

    def __init__(self) -> None:
        self._graph = CallCounters()
        self._steps: dict[tuple[str, str], CallCounters] = {}
        self.reloads = {"taken": 0, "refused": 0}
        self.waiting = 0

    def step(self, node: str, step: str) -> CallCounters:
        """Return a step's counters, which persist across graph reloads."""
        return self._steps.setdefault((node, step), CallCounters())

    def record_start(self) -> None:
        """Record the start of a request."""
        self._graph.begin()

    def record_end(
        self, request: Request, status: int, size: int, seconds: float, cause: str = ""
    ) -> None:
        """Record a completed or cancelled request."""
        self._graph.end(status or "cancelled", seconds)

    def record_rejection(self, status: int, cause: str, request: Request | None = None) -> None:
        """Record a request that was rejected before it reached the graph."""
        self._graph.record_rejection(status or "cancelled")

    def snapshot(self) -> MetricsSnapshot:
        """Return a copy of the current values."""
        rows = [self._graph.to_row("", "")]
        rows += [metrics.to_row(*names) for names, metrics in self._steps.items()]
        return MetricsSnapshot(rows, self.waiting, dict(self.reloads))

    def resume(self, snapshot: MetricsSnapshot) -> None:
        """Continue from the values of the worker that this process replaces."""
        for row in snapshot.rows:
            metrics = self.step(row.node, row.step) if row.node else self._graph
            metrics.resume(row)
        self.reloads.update(snapshot.reloads)


def sum_snapshots(snapshots: Iterable[MetricsSnapshot]) -> MetricsSnapshot:
    """Sum the metrics of several processes."""
    rows: dict[tuple[str, str], MetricsRow] = {}
    waiting, reloads = 0, dict[str, int]()
    for snapshot in snapshots:
        waiting += snapshot.waiting
        for result, count in snapshot.reloads.items():
            reloads[result] = reloads.get(result, 0) + count
        for row in snapshot.rows:
            known = rows.get((row.node, row.step))
            if known is None:
                rows[row.node, row.step] = row
            else:
                known.add(row)
    return MetricsSnapshot(list(rows.values()), waiting, reloads)
