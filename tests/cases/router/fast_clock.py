"""An event loop with an accelerated clock, for testing long timeouts.

Timers and `loop.time()` are scaled. Socket I/O runs at normal speed.
"""

import asyncio
import selectors


class _ScaledSelector(selectors.DefaultSelector):
    def __init__(self, speedup: float) -> None:
        super().__init__()
        self._speedup = speedup

    def select(self, timeout: float | None = None) -> list[tuple[selectors.SelectorKey, int]]:
        """Wait with the timeout divided by the speedup."""
        return super().select(timeout / self._speedup if timeout else timeout)


class AcceleratedLoop(asyncio.SelectorEventLoop):
    """An event loop whose clock runs `speedup` times faster."""

    def __init__(self, speedup: float) -> None:
        super().__init__(_ScaledSelector(speedup))
        self._speedup = speedup

    def time(self) -> float:
        """Return the scaled time."""
        return super().time() * self._speedup
