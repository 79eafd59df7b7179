"""An event loop whose time jumps to the next timer instead of waiting for it."""

import asyncio
import contextlib
import selectors
import time
from unittest import mock


class VirtualLoop(asyncio.SelectorEventLoop):
    """Runs code that does no real I/O. Computation takes no time."""

    def __init__(self):
        self.seconds = 0.0
        super().__init__(_SkippingSelector(self))

    def time(self):
        return self.seconds

    @contextlib.contextmanager
    def replace_clocks(self):
        """Make the process's own clocks virtual. CPU time would make runs differ."""
        with mock.patch.multiple(time, monotonic=self.time, thread_time=lambda: 0.0):
            yield


class _SkippingSelector(selectors.SelectSelector):
    def __init__(self, loop):
        super().__init__()
        self._loop = loop

    def select(self, timeout=None):
        assert timeout is not None, "nothing is scheduled, so the loop would wait forever"
        self._loop.seconds += timeout
        return []
