"""The evidence that a rollout's gates keep between checks."""

from datetime import datetime
from typing import Annotated

import msgspec


class Counts(msgspec.Struct, frozen=True, array_like=True):
    """Some requests, and how many of them were bad: failed, refused or slow, by the gate."""

    bad: int = 0
    total: int = 0

    def __add__(self, other: Counts) -> Counts:
        return Counts(self.bad + other.bad, self.total + other.total)

    def exceeds(self, limit: float) -> bool:
        """Return whether more than this fraction of the requests was bad."""
        return self.bad > limit * self.total


class Counters(msgspec.Struct, frozen=True, array_like=True):
    """A gateway's counters for one version. `abandoned` requests are in neither other one."""

    answered: int = 0
    bad: int = 0
    abandoned: int = 0


class Backlog(msgspec.Struct, frozen=True, array_like=True):
    """Envoy's requests without a response. Only the change between two checks has a meaning."""

    unanswered: int = 0
    """Those that were abandoned or still wait."""
    unaccounted: int = 0
    """That number minus the requests in progress, which include the open streams."""

    @property
    def active(self) -> int:
        """The requests in progress."""
        return max(0, self.unanswered - self.unaccounted)

    def __add__(self, other: Backlog) -> Backlog:
        return Backlog(self.unanswered + other.unanswered, self.unaccounted + other.unaccounted)

    def __sub__(self, other: Backlog) -> Backlog:
        return Backlog(self.unanswered - other.unanswered, self.unaccounted - other.unaccounted)


class Sample(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """The traffic of one step, whose first requests must have ended before the step passes."""

    since: Annotated[datetime, msgspec.Meta(tz=True)] | None = None
    """The last check before that traffic began, or None if it began with the step."""
    requests: int = 0
    backlog: Backlog | None = None
    """The backlog once the slowest requests have had time to end."""
    backlog_at: int = 0
    """The value that `requests` had then."""
    unanswered: int = 0
    """That number of the backlog at the latest check."""
    is_growing: bool = False
    """Whether that check found it higher than the one before."""


class VersionTally(msgspec.Struct, frozen=True, omit_defaults=True):
    """The requests to the canary, or to the stable version."""

    counters: Counters | None = None
    """Their values at the latest check. The next one counts only what has been added."""
    pending: Counts = Counts()
    """The requests that no failed check has used as its evidence."""
    seen: Counts = Counts()
    """All requests since the tally began."""


class Tally(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """A gate's failed checks and the requests behind them, from the first check over its limit."""

    failures: int = 0
    failed_at: Annotated[datetime, msgspec.Meta(tz=True)] | None = None
    canary: VersionTally = VersionTally()
    stable: VersionTally = VersionTally()
