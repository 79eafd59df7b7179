"""A seeded schedule that assigns faults to requests."""

import random
from collections import Counter
from dataclasses import dataclass
from typing import Literal

Fault = Literal[
    "conflict",
    "expired",
    "busy",
    "broken",
    "slow",
    "late",
    "refused",
    "lost",
    "half",
    "cut",
    "stall",
]
"""A fault to inject into a request.

The proxy itself responds to `conflict` (409), `expired` (410), `busy` (429 with Retry-After) and
`broken` (500). `slow` delays the request and `late` the response. `refused` disconnects before
forwarding, `lost` after forwarding and `half` mid-response. For watches, `cut` disconnects mid-line
and `stall` stops forwarding events.
"""

WATCHES: tuple[Fault, ...] = ("expired", "busy", "broken", "slow", "refused", "cut", "cut", "stall")
READS: tuple[Fault, ...] = ("busy", "broken", "slow", "late", "refused", "half")
LISTS: tuple[Fault, ...] = (*READS, "expired")
WRITES: tuple[Fault, ...] = (
    "conflict",
    "busy",
    "broken",
    "slow",
    "late",
    "refused",
    "lost",
    "half",
)


@dataclass(frozen=True, slots=True)
class Timing:
    """Maximum seconds of a delay (`delay`), and before a watch fails (`life`)."""

    delay: float = 5.0
    life: float = 10.0
    retry_after: int = 1


WATCH_RATE_FACTOR = 2.5
"""Watches are few and long-lived, so they get a higher fault rate."""


class FaultSchedule:
    """Injects faults with probability `rate` while `on` is true.

    For each request type, every fault occurs once before any repeats.
    """

    def __init__(self, seed: int, *, rate: float, timing: Timing) -> None:
        self._random = random.Random(seed)
        self._rate = rate
        self.timing = timing
        self.on = True
        self.met: Counter[Fault] = Counter()
        self._decks: dict[tuple[Fault, ...], list[Fault]] = {}

    def choose(self, method: str, *, is_watch: bool, is_list: bool) -> Fault | None:
        """Return the fault to inject into a request, if any."""
        rate = self._rate * WATCH_RATE_FACTOR if is_watch else self._rate
        selected = self._random.random() < rate
        if not (self.on and selected):
            return None
        if method != "GET":
            choices = WRITES
        else:
            choices = WATCHES if is_watch else LISTS if is_list else READS
        fault = self._draw(choices)
        self.met[fault] += 1
        return fault

    def _draw(self, choices: tuple[Fault, ...]) -> Fault:
        deck = self._decks.setdefault(choices, [])
        if not deck:
            deck += self._random.sample(choices, len(choices))
        return deck.pop()

    def seconds(self, maximum: float) -> float:
        """Return a random delay up to the given maximum."""
        return self._random.uniform(0.0, maximum)
