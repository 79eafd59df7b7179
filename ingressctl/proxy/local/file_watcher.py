"""Detect changes to files by polling.

Polling works on every platform, on network mounts, in containers and with editors that replace
files. Large directories are polled less often, to use at most a tenth of a core.
"""

import asyncio
import os
import time
from collections.abc import AsyncGenerator, Iterable, Iterator
from pathlib import Path

INTERVAL = 0.025
MAX_CPU_SHARE = 0.1
"""The fraction of one core that polling may use."""

Signature = frozenset[tuple[str, int, int, int]]


async def watch(
    paths: Iterable[str], *, recursive: bool, seen: Signature
) -> AsyncGenerator[set[str]]:
    """Yield the files under `paths` that were written, added or removed, whenever there are any.

    Compute `seen` before reading the files, so that a change during the read is not missed.
    """
    roots = tuple(Path(path) for path in paths)
    while True:
        start = time.perf_counter()
        current = compute_signature(roots, recursive=recursive)
        elapsed = time.perf_counter() - start
        if current != seen:
            changed = {path for path, *_ in current ^ seen}
            seen = current
            yield changed
        await asyncio.sleep(max(INTERVAL, elapsed / MAX_CPU_SHARE))


def compute_signature(paths: Iterable[str | Path], *, recursive: bool) -> Signature:
    """Return a value that changes whenever any of the files does."""
    return frozenset(
        entry for path in paths for entry in _stat_entries(Path(path), recursive, depth=0)
    )


def _stat_entries(path: Path, recursive: bool, depth: int) -> Iterator[tuple[str, int, int, int]]:
    try:
        info = path.stat()
        if not path.is_dir():
            yield str(path), info.st_mtime_ns, info.st_size, info.st_ino
        elif depth == 0 or recursive:
            with os.scandir(path) as entries:
                children = [Path(entry.path) for entry in entries]
            for entry in children if depth < MAX_DEPTH else ():
                yield from _stat_entries(entry, recursive, depth + 1)
    except OSError:
        yield str(path), 0, 0, 0  # becoming missing or unreadable is a change too


MAX_DEPTH = 32
"""Stops the recursion in symlink loops."""
