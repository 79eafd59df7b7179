"""Show the current step of a slow command on a terminal."""

import os
import sys
import threading
import time
from collections.abc import Iterable, Iterator
from contextlib import ExitStack

DELAY_SECONDS = 1.5
BAR_WIDTH = 20

_active: list[Progress] = []
"""The open displays. Only the outermost is shown."""


def track[T](step: str, items: Iterable[T], total: int) -> Iterator[T]:
    """Yield the items, and show how many are done as a bar in the open display, if any."""
    display = _active[0] if _active else Progress("", quiet=True)
    previous = display.step
    try:
        for done, item in enumerate(items, 1):
            bar = "#" * (BAR_WIDTH * done // total)
            display.step = f"{step} [{bar:-<{BAR_WIDTH}}] {done}/{total}"
            yield item
    finally:
        display.step = previous


class Progress:
    """A status line on stderr that appears after a delay and is erased at the end.

    Assign `step` to change its text.
    """

    def __init__(self, step: str, *, quiet: bool) -> None:
        self.step = step
        self._is_enabled = not quiet and sys.stderr.isatty() and os.environ.get("TERM") != "dumb"
        self._start = time.monotonic()
        self._timer = threading.Timer(DELAY_SECONDS, self._show)
        self._display = ExitStack()

    def __enter__(self) -> Progress:
        self._is_enabled = self._is_enabled and not _active
        _active.append(self)
        if self._is_enabled:
            from rich.console import Console
            from rich.live import Live

            # Importing in the timer's thread would take seconds while the main thread is busy.
            self._live = Live(
                console=Console(file=sys.stderr, soft_wrap=True, highlight=False),
                get_renderable=lambda: f"{self.step}... {time.monotonic() - self._start:.0f}s",
                transient=True,
                redirect_stdout=False,
            )
            self._timer.start()
        return self

    def __exit__(self, *_: object) -> None:
        _active.remove(self)
        if self._is_enabled:
            self._timer.cancel()
            self._timer.join()
            self._display.close()

    def _show(self) -> None:
        self._display.enter_context(self._live)
