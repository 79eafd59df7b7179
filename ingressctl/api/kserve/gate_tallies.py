"""The evidence that a rollout's gate keeps between checks, from the first one over its limit."""

from __future__ import annotations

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


class VersionTally(msgspec.Struct, frozen=True, omit_defaults=True):
    """The requests to the canary, or to the stable version."""

    counters: Counters | None = None
    """Their values at the latest check. The next one counts only what has been added."""
    pending: Counts = Counts()
    """The requests that no failed check has used as its evidence."""
    seen: Counts = Counts()
    """All requests since the tally began."""


class Tally(msgspec.Struct, frozen=True, omit_defaults=True, rename="camel"):
    """The failed checks of one gate, and for a built-in gate the requests behind them."""

    failures: int = 0
    failed_at: Annotated[datetime, msgspec.Meta(tz=True)] | None = None
    canary: VersionTally = VersionTally()
    stable: VersionTally = VersionTally()
