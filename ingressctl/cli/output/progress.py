"""Show the current step of a slow command on a terminal."""

from __future__ import annotations

import os
import sys
import threading
import time
from contextlib import ExitStack

DELAY_SECONDS = 1.5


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
        if self._is_enabled:
            self._timer.cancel()
            self._timer.join()
            self._display.close()

    def _show(self) -> None:
        self._display.enter_context(self._live)
