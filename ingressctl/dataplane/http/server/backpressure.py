"""Backpressure that bounds the memory used by queued request bodies.

A busy client sends its next request as soon as it gets a response, so a thousand connections would
buffer a thousand bodies. While queued bodies exceed a budget, the server stops reading from such
connections and lets TCP block their clients. Reading resumes in FIFO order.

New connections and those that last used a built-in route are always read, so that probes never wait
behind other traffic.
"""

from collections import deque
from typing import Protocol

MAX_QUEUED_BYTES = 2_000_000
"""Total size of queued bodies at which a process pauses reading."""


class PausableReader(Protocol):
    """A connection. `size` is its last body size, which is the estimate for the next one."""

    disconnected: bool
    size: int

    def resume_reading(self) -> None:
        """Resume reading."""
        ...


class Backlog:
    """Tracks the bytes of queued bodies and the connections paused because of them.

    Resuming a reader reserves its estimated body size. The reservation lasts until that much data
    arrives or `expire_reservations` is called, since the client may send nothing.
    """

    def __init__(self) -> None:
        self.queued_bytes = 0
        self._reserved = 0
        self._paused: deque[PausableReader] = deque()

    def __len__(self) -> int:
        return len(self._paused)

    def add(self, size: int) -> None:
        """Count a body that entered the queue."""
        self.queued_bytes += size

    def remove(self, size: int) -> None:
        """Stop counting a body that left the queue."""
        self.queued_bytes -= size

    def record_arrival(self, size: int) -> None:
        """Release reserved bytes when a complete request arrives."""
        self._reserved = max(0, self._reserved - size)

    def postpone(self, reader: PausableReader) -> bool:
        """Return whether the reader must pause. If so, its `resume_reading` is called later."""
        if not self._paused and self.queued_bytes + self._reserved < MAX_QUEUED_BYTES:
            return False
        self._paused.append(reader)
        return True

    def resume_readers(self) -> None:
        """Resume as many paused readers as the budget allows."""
        while self._paused and self.queued_bytes + self._reserved < MAX_QUEUED_BYTES:
            reader = self._paused.popleft()
            if not reader.disconnected:
                self._reserved += reader.size
                reader.resume_reading()

    def expire_reservations(self) -> None:
        """Drop unused reservations and resume other readers."""
        self._reserved = 0
        self.resume_readers()

    def resume_all(self) -> None:
        """Resume every reader, so that no unread request is lost at shutdown."""
        paused, self._paused = self._paused, deque()
        for reader in paused:
            if not reader.disconnected:
                reader.resume_reading()
