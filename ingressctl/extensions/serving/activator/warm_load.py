"""Derive the load of warm requests, which the activator never sees, from Envoy's counters.

A gauge would miss the requests between two samples, and a sum of durations would show a long stream
only at its end. Instead, Envoy adds the Unix time in milliseconds to one counter when a request
starts, and to another when it ends. All times since the last sample are almost equal, so a
counter's increase divided by the current time is the number of events, and the remainder is the sum
of their ages. That gives the exact integral of the concurrency, and no counter depends on being
read at the same moment as another.
"""

from collections import Counter, defaultdict
from dataclasses import dataclass, field

from ingressctl.extensions.serving.activator import sidecar
from ingressctl.extensions.serving.activator.state import RevisionKey
from ingressctl.extensions.serving.activator.stats_stream import PERIOD_SECONDS
from ingressctl.extensions.serving.activator.warm_route import SizeClass, parse_route_name

PREFIX = "warm"
STARTED, ENDED = "started", "ended"
ROUTE_TAG, OUTCOME_TAG = "route", "outcome"
"""The counters are ``warm.started.route.NAME`` and ``warm.ended.outcome.OUTCOME.route.NAME``."""

OUTCOME_FORMAT = "%UPSTREAM_REQUEST_ATTEMPT_COUNT%,%UPSTREAM_CLUSTER_RAW%,%RESPONSE_CODE_DETAILS%"

_RESULTS = {
    "upstream_per_try_timeout": "timeout",
    "response_timeout": "timeout",
    "upstream_reset_before_response_started{overflow}": "unavailable",
}
_SECOND_ATTEMPT = "2"
_PERIOD_MS = PERIOD_SECONDS * 1000
_MODULUS = 1 << 64
"""A counter wraps around after ten million requests."""

_Route = tuple[RevisionKey, SizeClass]


@dataclass(slots=True)
class WarmLoad:
    """A revision's warm requests between two samples."""

    concurrency: float = 0
    requests: int = 0
    active: dict[SizeClass, int] = field(default_factory=dict)
    results: dict[str, int] = field(default_factory=dict)
    """The finished requests, except those that Envoy passed to the activator after all."""


class WarmMeter:
    """Compares each sample of one Envoy's counters with the previous."""

    def __init__(self, *, starts_at_zero: bool) -> None:
        self._has_baseline = starts_at_zero
        self._lines: set[str] = set()
        self._totals: dict[str, int] = {}
        self._active: dict[_Route, int] = {}
        self._sampled = 0

    def read_sample(self, text: str, now: int) -> dict[RevisionKey, WarmLoad]:
        """Return the revisions with load, from the admin API's text and the Unix time in ms."""
        lines = set(text.splitlines())
        changes = self._list_changes(lines - self._lines)
        elapsed = now - self._sampled if 0 < self._sampled < now else _PERIOD_MS
        self._lines, self._sampled = lines, now
        if not self._has_baseline:
            self._has_baseline, self._active = True, _count_open(changes, now)
            changes = {}
        loads: dict[RevisionKey, WarmLoad] = defaultdict(WarmLoad)
        for route in changes.keys() | self._active.keys():
            active = self._active.pop(route, 0)
            if active <= 0 and route not in changes:
                continue
            load, busy = loads[route[0]], active * elapsed
            for outcome, increase in changes.get(route, ()):
                count = round(increase / now)
                sign = -1 if outcome else 1
                active += sign * count
                # Unless the clock was set, no event is older than the previous sample.
                busy += sign * min(max(0, count * now - increase), count * 2 * elapsed)
                if not outcome:
                    load.requests += count
                elif result := _find_result(outcome):
                    load.results[result] = load.results.get(result, 0) + count
            # A request may take under 1 ms, and its end may be read before its start.
            load.concurrency += max(1, busy) / elapsed
            load.active[route[1]] = max(0, active)
            if active:
                self._active[route] = active
        return dict(loads)

    def _list_changes(self, lines: set[str]) -> dict[_Route, list[tuple[str, int]]]:
        """Return the increase of each counter with its outcome, which is empty for a start."""
        changes = defaultdict(list)
        for line in lines:
            name, _, value = line.rpartition(": ")
            counter, _, route_name = name.partition(f".{ROUTE_TAG}.")
            if route := parse_route_name(route_name):
                increase = (int(value) - self._totals.get(name, 0)) % _MODULUS
                self._totals[name] = int(value)
                changes[route].append((counter.partition(f".{OUTCOME_TAG}.")[2], increase))
        return changes


def _count_open(totals: dict[_Route, list[tuple[str, int]]], now: int) -> dict[_Route, int]:
    """Derive the number of open requests of each route from Envoy's counters.

    Each open request adds almost `now` to the balance, and a finished one almost nothing.
    """
    balances: Counter[_Route] = Counter()
    for route, counters in totals.items():
        balances[route] = sum(-total if outcome else total for outcome, total in counters)
    half = _MODULUS // 2
    return {
        route: -(-((balance + half) % _MODULUS - half) // now)
        for route, balance in balances.items()
    }


def _find_result(outcome: str) -> str:
    """Return "" for a request that Envoy passed to the activator, which counts its result."""
    attempts, cluster, details = outcome.split(",", 2)
    if attempts == _SECOND_ATTEMPT or cluster == sidecar.OVERFLOW_CLUSTER:
        return ""
    return _RESULTS.get(details, "forwarded")
