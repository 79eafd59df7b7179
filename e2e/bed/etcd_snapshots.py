"""Cached etcd data directories that already contain all CRDs.

Creating fifty CRDs takes far longer than starting with them. The first test cluster on a machine
saves its data right after creating them, and later ones start from a copy. The cache key is a hash
of the CRDs and of the programs that wrote the data.
"""

import contextlib
import hashlib
import json
import os
import shutil
import signal
import tempfile
import time
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from e2e.bed import build_cache, go_build, programs

PREFIX = "store-"
UNUSED_SECONDS = 3 * 24 * 3600


def get_path(crds: Iterable[dict[str, Any]]) -> Path:
    """Return the cache path of the snapshot for these CRDs."""
    binaries = [str(go_build.get_binary_path(item)) for item in (programs.ETCD, programs.APISERVER)]
    inputs = json.dumps([binaries, list(crds)], sort_keys=True, default=str).encode()
    return build_cache.get_cache_dir() / f"{PREFIX}{hashlib.sha256(inputs).hexdigest()[:16]}"


def restore(snapshot: Path, folder: Path) -> bool:
    """Copy a snapshot to `folder` and return True, or False if there is none."""
    try:
        os.utime(snapshot)  # mark as recently used
        shutil.copytree(snapshot, folder)
    except FileNotFoundError:
        shutil.rmtree(folder, ignore_errors=True)
        return False
    return True


def save(snapshot: Path, folder: Path, *, etcd: int) -> None:
    """Copy `folder` to the cache while its etcd is suspended.

    The copy is crash-consistent, which etcd can recover from.
    """
    with tempfile.TemporaryDirectory(prefix="storing-", dir=build_cache.get_cache_dir()) as staging:
        copy = Path(staging) / "store"
        with _suspend(etcd):
            # Skip the file that etcd preallocates for its next WAL segment.
            shutil.copytree(folder, copy, ignore=shutil.ignore_patterns("*.tmp"))
        with contextlib.suppress(OSError):  # another run was faster
            copy.rename(snapshot)
    _prune_unused()


@contextlib.contextmanager
def _suspend(pid: int) -> Iterator[None]:
    os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(pid, signal.SIGCONT)


def _prune_unused() -> None:
    """Remove snapshots that have not been used for days, since each contains a large WAL."""
    for path in build_cache.get_cache_dir().glob(f"{PREFIX}*"):
        with contextlib.suppress(FileNotFoundError):
            if time.time() - path.stat().st_mtime > UNUSED_SECONDS:
                shutil.rmtree(path, ignore_errors=True)
