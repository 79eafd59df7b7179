"""Count the requests that one gateway pod sends to one version between two readings.

Envoy has no counter for *abandoned* requests, which end before their response begins. It shows:

    unanswered = sent - answered - retried = abandoned + waiting for a response
    active                                 = waiting for a response + streaming one

So `unanswered - active` is the number of abandoned requests minus the open streams. Its highest
value is what is certain to have been abandoned. Istio counts these as responses with the code 0.
"""

from datetime import datetime

from ingressctl.api.formats.proxy_stats import Stats
from ingressctl.api.kserve.gate_tallies import Backlog
from ingressctl.rollouts.request_totals import Totals


class PodCounter:
    """A version's counters at one pod, from the first reading on."""

    def __init__(self, stats: Stats, now: datetime) -> None:
        self.read_at, self._stats = now, stats
        backlog = _read_backlog(stats)
        # Those that were abandoned before the first reading lie between these two.
        self._least_before, self._most_before = max(0, backlog.unaccounted), backlog.unanswered
        self._abandoned = 0

    @property
    def totals(self) -> Totals:
        """The requests since the pod started, with those abandoned since the first reading."""
        stats = self._stats
        return Totals(
            answered=stats.get("answered", 0),
            errors=stats.get("errors", 0),
            client_errors=stats.get("client_errors", 0),
            timeouts=stats.get("timeouts", 0),
            abandoned=self._abandoned,
            uncoded=stats.get("uncoded", 0),
            buckets={bound / 1000: count for bound, count in stats.get("buckets", {}).items()},
        )

    def has_restarted(self, stats: Stats) -> bool:
        """Return whether a later reading has lower counters."""
        before = self._stats
        has_fewer_sent = stats.get("sent", 0) < before.get("sent", 0)
        return has_fewer_sent or stats.get("answered", 0) < before.get("answered", 0)

    def count(self, stats: Stats, now: datetime) -> tuple[Totals, Backlog]:
        """Take a later reading, and return the new requests and the change of the backlog."""
        totals, earlier, backlog = self.totals, _read_backlog(self._stats), _read_backlog(stats)
        self._most_before = min(self._most_before, backlog.unanswered)
        # The second term keeps streams that end from uncovering requests of an earlier model.
        abandoned = min(
            backlog.unaccounted - self._least_before, backlog.unanswered - self._most_before
        )
        self.read_at, self._stats, self._abandoned = now, stats, max(self._abandoned, abandoned)
        return self.totals.since(totals), backlog - earlier


def _read_backlog(stats: Stats) -> Backlog:
    if "sent" not in stats:
        return Backlog()
    unanswered = stats["sent"] - stats.get("answered", 0) - stats.get("retried", 0)
    return Backlog(unanswered, unanswered - stats.get("active", 0))
