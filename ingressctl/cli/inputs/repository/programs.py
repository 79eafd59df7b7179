"""Run kustomize or Helm on untrusted input: with limits, and without access to a cluster."""

import os
import signal
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import NamedTuple

MAX_OUTPUT = 64 << 20
MAX_MEMORY = 2 << 30
"""Limits in bytes. Some systems do not enforce the second."""

_MAX_ERROR = 4096
_POLL_SECONDS = 0.1
_CANCELLED = threading.Event()
_CLUSTER_VARIABLES = ("HELM_KUBE", "HELM_NAMESPACE", "KUBERNETES_")
# Shells count the blocks of `ulimit -f` as 512 or 1,024 bytes, so `run` checks the size again.
_WITH_LIMITS = (
    f"ulimit -f {MAX_OUTPUT // 512 + 1} 2>/dev/null; ulimit -d {MAX_MEMORY >> 10} 2>/dev/null; "
    'exec "$@"'
)


class LimitError(Exception):
    """A program ran too long or wrote too much. The message completes a sentence about it."""


class Result(NamedTuple):
    """The outcome of a program. `errors` is the start of its standard error."""

    has_failed: bool
    output: bytes
    errors: str


def run(command: Sequence[str], *, seconds: float, directory: str | None = None) -> Result:
    """Run a command in a directory. Raises LimitError."""
    # Some kubectl wrappers contact the kubeconfig's cluster, or the pod's, to choose a version.
    environment = {
        name: text for name, text in os.environ.items() if not name.startswith(_CLUSTER_VARIABLES)
    }
    with tempfile.TemporaryFile() as output, tempfile.TemporaryFile() as errors:
        process = subprocess.Popen(
            ["/bin/sh", "-c", _WITH_LIMITS, "sh", *command],
            cwd=directory,
            env=environment | {"KUBECONFIG": os.devnull},
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=errors,
            start_new_session=True,
        )
        try:
            _wait(process, seconds)
        finally:
            if process.returncode is None:  # also end the programs that it has started
                os.killpg(process.pid, signal.SIGKILL)
                process.wait()
        if os.fstat(output.fileno()).st_size > MAX_OUTPUT:
            raise LimitError(f"wrote more than {MAX_OUTPUT >> 20} MiB")
        output.seek(0)
        errors.seek(0)
        text = errors.read(_MAX_ERROR).decode(errors="replace").strip()
        return Result(process.returncode != 0, output.read(), text)


def _wait(process: subprocess.Popen[bytes], seconds: float) -> None:
    deadline = time.monotonic() + seconds
    while process.returncode is None:
        if _CANCELLED.is_set():
            raise LimitError("was cancelled")
        if time.monotonic() >= deadline:
            raise LimitError(f"took more than {seconds:g} s")
        with suppress(subprocess.TimeoutExpired):
            process.wait(_POLL_SECONDS)


@contextmanager
def cancel() -> Iterator[None]:
    """End the programs that other threads run during the block. No signal reaches those threads."""
    _CANCELLED.set()
    try:
        yield
    finally:
        _CANCELLED.clear()


def write_files(directory: str, files: Iterable[tuple[str, bytes]]) -> None:
    """Write files below a directory. Raises OSError or ValueError."""
    for name, data in files:
        path = Path(f"{directory}/{name}")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(data)
