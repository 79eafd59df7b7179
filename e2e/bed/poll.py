"""Poll for a condition, with a timeout whose message says what was awaited."""

import time
from collections.abc import Callable

INTERVAL = 0.05
KUBECTL_INTERVAL = 0.5
"""For long waits whose condition runs kubectl, which would otherwise occupy a core."""
_LONGEST_REST = 1.0


class WaitTimeoutError(Exception):
    """A condition did not become true in time."""


def until[Value](
    description: str,
    condition: Callable[[], Value],
    *,
    seconds: float,
    interval: float = INTERVAL,
    watch: Callable[[], None] | None = None,
) -> Value:
    """Return the first truthy result of `condition`, or raise WaitTimeoutError.

    `watch` is called before each attempt and may raise to abort the wait. A slow attempt is
    followed by a longer pause, which leaves the CPU to the cluster.
    """
    deadline = time.monotonic() + seconds
    while True:
        if watch is not None:
            watch()
        began = time.monotonic()
        result = condition()
        if result:
            return result
        if time.monotonic() > deadline:
            raise WaitTimeoutError(
                f"{description}: timed out after {seconds:.0f} s; last result: {result!r}"
            )
        time.sleep(max(interval, min(2 * (time.monotonic() - began), _LONGEST_REST)))
