"""State shared between workers. Each writes its own slot and can read all slots.

Workers publish their metrics and their last valid graph. A restarted worker needs that graph if the
file has since become invalid.
"""

import mmap
import struct
import time
import zlib

import msgspec

from ingressctl.dataplane.router.runtime.counters import MetricsSnapshot
from ingressctl.dataplane.router.runtime.graph_loader import MAX_GRAPH_BYTES

METRICS_SLOT_BYTES = 1 << 20
"""Space for one worker's metrics. Pages that are never written use no memory."""

_HEAD = struct.Struct("=II")
_TRIES = 100
_TIMESTAMP = struct.Struct(">Q")


class SharedState:
    """Shared memory for a fixed number of workers. It must be created before forking."""

    def __init__(self, processes: int) -> None:
        self._processes = processes
        self._metrics = _Slots(processes, METRICS_SLOT_BYTES)
        self._graphs = _Slots(processes, _HEAD.size + _TIMESTAMP.size + MAX_GRAPH_BYTES)

    def write(self, process: int, snapshot: MetricsSnapshot) -> None:
        """Publish a worker's metrics, omitting the per-step rows if they do not fit."""
        data = msgspec.msgpack.encode(snapshot)
        if len(data) + _HEAD.size > METRICS_SLOT_BYTES:
            data = msgspec.msgpack.encode(MetricsSnapshot(snapshot.rows[:1], snapshot.waiting))
        self._metrics.write(process, data)

    def read(self, process: int) -> MetricsSnapshot:
        """Return a worker's last published metrics, or an empty snapshot."""
        data = self._metrics.read(process)
        return msgspec.msgpack.decode(data, type=MetricsSnapshot) if data else MetricsSnapshot([])

    def read_all(self) -> list[MetricsSnapshot]:
        """Return the metrics of every worker."""
        return [self.read(process) for process in range(self._processes)]

    def save_graph(self, process: int, text: bytes) -> None:
        """Publish the text of the graph that a worker has loaded."""
        self._graphs.write(process, _TIMESTAMP.pack(time.monotonic_ns()) + text)

    def load_latest_graph(self) -> bytes:
        """Return the graph most recently saved by any worker, or b"" if there is none."""
        entries = map(self._graphs.read, range(self._processes))
        return max(entries, key=lambda entry: entry[: _TIMESTAMP.size])[_TIMESTAMP.size :]


class _Slots:
    """Fixed-size shared memory slots with one writer each.

    Records carry a length and checksum, so a reader detects a partial write and retries.
    """

    def __init__(self, count: int, size: int) -> None:
        self._size = size
        self._memory = mmap.mmap(-1, count * size)

    def write(self, index: int, data: bytes) -> None:
        """Replace the content of a slot. The data must fit."""
        start = index * self._size
        record = _HEAD.pack(len(data), zlib.crc32(data)) + data
        self._memory[start : start + len(record)] = record

    def read(self, index: int) -> bytes:
        """Return a slot's content, or b"" if it is unused or its writer died mid-write."""
        start = index * self._size
        offset = start + _HEAD.size
        for _ in range(_TRIES):
            length, checksum = _HEAD.unpack_from(self._memory, start)
            if not length:
                break
            data = self._memory[offset : offset + min(length, self._size)]
            if zlib.crc32(data) == checksum:
                return data
        return b""
