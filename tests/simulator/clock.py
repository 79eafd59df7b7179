"""An event loop whose time jumps to the next timer instead of waiting for it."""

import asyncio
import contextlib
import selectors
import time
from unittest import mock

_DELIVERY_SECONDS = 0.001
"""Real time for the kernel to deliver what the loop has sent to itself."""
_ITERATION_SECONDS = 1e-9
"""asyncio fires a timer up to this much early. Code that waits for the rest must not spin."""


class VirtualLoop(asyncio.SelectorEventLoop):
    """Runs code that does no real I/O. Computation takes no time."""

    def __init__(self, selector=None):
        self.seconds = 0.0
        super().__init__(selector or _SkippingSelector(self))

    def time(self):
        return self.seconds

    @contextlib.contextmanager
    def replace_clocks(self):
        """Make the process's own clocks virtual. CPU time would make runs differ."""
        with mock.patch.multiple(time, monotonic=self.time, thread_time=lambda: 0.0):
            yield


class LoopbackLoop(VirtualLoop):
    """Also serves sockets whose two ends are on this loop. Time passes only while they are idle."""

    def __init__(self):
        super().__init__(_LoopbackSelector(self))

    def run_forever(self):
        with self.replace_clocks():
            super().run_forever()

    def run_in_executor(self, executor, func, *args):
        raise AssertionError(f"the virtual clock would not wait for the thread of {func}")


def select_loop_factories(item):
    """Choose pytest-asyncio's loop for a test, by its `virtual_clock` and `real_clock` markers."""
    if item.get_closest_marker("virtual_clock") and not item.get_closest_marker("real_clock"):
        return {"virtual": LoopbackLoop}
    return {"asyncio": asyncio.new_event_loop}


class _LoopbackSelector(selectors.DefaultSelector):
    def __init__(self, loop):
        super().__init__()
        self._loop = loop

    def select(self, timeout=None):
        self._loop.seconds += _ITERATION_SECONDS
        if timeout is None:  # there is no timer to jump to
            return super().select()
        events = super().select(min(timeout, _DELIVERY_SECONDS))
        if not events:
            self._loop.seconds += timeout
        return events


class _SkippingSelector(selectors.SelectSelector):
    def __init__(self, loop):
        super().__init__()
        self._loop = loop

    def select(self, timeout=None):
        assert timeout is not None, "nothing is scheduled, so the loop would wait forever"
        self._loop.seconds += timeout
        return []
