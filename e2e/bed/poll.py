"""Poll for a condition, with a timeout whose message says what was awaited."""

import time
from collections.abc import Callable

INTERVAL = 0.05
KUBECTL_INTERVAL = 0.5
"""For long waits whose condition runs kubectl, which would otherwise occupy a core."""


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

    `watch` is called before each attempt and may raise to abort the wait.
    """
    deadline = time.monotonic() + seconds
    while True:
        if watch is not None:
            watch()
        result = condition()
        if result:
            return result
        if time.monotonic() > deadline:
            raise WaitTimeoutError(
                f"{description}: timed out after {seconds:.0f} s; last result: {result!r}"
            )
        time.sleep(interval)
