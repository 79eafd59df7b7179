"""Temporary state directories of test clusters, and cleanup after killed runs."""

import os
import shutil
import tempfile
from pathlib import Path

PREFIX = "ingressctl-bed-"


def create() -> Path:
    """Create a state directory whose name includes this process's PID."""
    sweep()
    return Path(tempfile.mkdtemp(prefix=f"{PREFIX}{os.getpid()}-"))


def sweep() -> None:
    """Remove the state directories of processes that no longer exist."""
    for path in Path(tempfile.gettempdir()).glob(f"{PREFIX}*-*"):
        owner = path.name.removeprefix(PREFIX).split("-")[0]
        if owner.isdigit() and not _is_alive(int(owner)):
            shutil.rmtree(path, ignore_errors=True)


def _is_alive(pid: int) -> bool:
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return False
    except PermissionError:
        return True
    return True
