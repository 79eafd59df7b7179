"""The stream in which an activator reports its load to the autoscaler.

The autoscaler sends ``GET /stats`` to each activator pod and reads one JSON report per line. Since
it opens the connection, no other pod can send it stats, and activators need not know the leader.
"""

from typing import Literal

import msgspec

PORT = 8014
PATH = "/stats"
PERIOD_SECONDS = 1


class Stat(msgspec.Struct, frozen=True, gc=False):
    """The load of one revision at one activator, held requests included."""

    namespace: str
    name: str
    concurrency: float
    """The average number of open requests."""

    requests: int
    """The number of requests that arrived."""

    active: int
    """The number of requests that are open now."""


class Report(msgspec.Struct, frozen=True, gc=False):
    """One line of the stream. A revision that is missing from a snapshot or period has no load.

    snapshot: The first line. It overlaps the next period, so it must not be added to it.
    arrival: An idle revision's first request, sent at once. The next period leaves it out.
    period: The load of the last `seconds`. It is sent even if empty, as a heartbeat.
    """

    kind: Literal["snapshot", "arrival", "period"]
    stats: tuple[Stat, ...] = ()
    seconds: float = 0


_DECODER = msgspec.json.Decoder(Report)


def encode(report: Report) -> bytes:
    """Return the report as one line."""
    return msgspec.json.encode(report) + b"\n"


def decode(line: bytes) -> Report:
    """Parse one line. Raises ValueError."""
    return _DECODER.decode(line)
