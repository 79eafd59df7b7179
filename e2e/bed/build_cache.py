"""The cache of programs and images, which all test runs on a machine share."""

import contextlib
import fcntl
import os
from collections.abc import Iterator
from pathlib import Path


def get_cache_dir() -> Path:
    """Return the directory in which built programs are cached."""
    configured = os.environ.get("INGRESSCTL_E2E_CACHE")
    if configured:
        return Path(configured).absolute()
    base = os.environ.get("XDG_CACHE_HOME")
    return (Path(base) if base else Path.home() / ".cache") / "ingressctl-e2e"


@contextlib.contextmanager
def lock(name: str) -> Iterator[None]:
    """Hold a named lock on the cache, which all test runs on this machine share."""
    get_cache_dir().mkdir(parents=True, exist_ok=True)
    with (get_cache_dir() / f"{name}.lock").open("w") as lock_file:
        fcntl.flock(lock_file, fcntl.LOCK_EX)
        yield
