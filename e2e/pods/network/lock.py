"""Allow only one pod network per machine, since all runs use the same addresses.

The lock holder can assume that any existing namespaces were left by a crashed run.
"""

import contextlib
import fcntl
import sys
import time
from collections.abc import Iterator
from pathlib import Path

LOCK_FILE = Path("/run/ingressctl-pods.lock")
TIMEOUT_SECONDS = 600
POLL_SECONDS = 0.2


@contextlib.contextmanager
def acquire() -> Iterator[None]:
    """Hold the lock, waiting for as long as another test module may run."""
    with LOCK_FILE.open("w") as file:
        started = time.monotonic()
        while not _try_lock(file.fileno()):
            if time.monotonic() - started > TIMEOUT_SECONDS:
                sys.exit(f"skipped: another run has held {LOCK_FILE} for {TIMEOUT_SECONDS} s")
            time.sleep(POLL_SECONDS)
        yield


def _try_lock(file: int) -> bool:
    try:
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True
