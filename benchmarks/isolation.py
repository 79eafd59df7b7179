"""Restart a benchmark in a private network namespace."""

import os
import sys
from collections.abc import Iterable

from e2e.bed import crds, go_build

_ISOLATED = "INGRESSCTL_BENCH_ISOLATED"
"""The environment variable that is set inside the namespace."""


def enter(programs: Iterable[go_build.Program]) -> None:
    """Return inside the namespace. Raises UnavailableError."""
    if _ISOLATED in os.environ:
        return
    for program in programs:  # nothing can be downloaded from inside
        go_build.ensure_built(program)
    crds.load_all()
    command = [sys.executable, "-m", "e2e.pods.private", *sys.orig_argv]
    os.execvpe(command[0], command, {**os.environ, _ISOLATED: "1"})
