"""Run a component of the test cluster as a child process with a log file.

The launcher kills each process when the test run exits. Each leads its own process group, so its
children are stopped with it.
"""

import contextlib
import os
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Protocol

from e2e.bed import poll, timing
from e2e.bed.prerequisites import UnavailableError
from ingressctl.proxy.local import launcher

STOP_TIMEOUT_SECONDS = 5
LOG_TAIL_LINES = 15


class ProcessExitedError(Exception):
    """A component exited unexpectedly."""


class Component(Protocol):
    """A process that is stopped together with the test cluster."""

    @property
    def pid(self) -> int:
        """The process ID, or 0 if it is not running."""

    def check(self) -> None:
        """Raise ProcessExitedError if the process has exited."""

    def stop(self) -> None:
        """Stop the process and its children."""


class Process:
    """A child process. `prefix` precedes the command, such as ``ip netns exec NAME``."""

    def __init__(
        self,
        name: str,
        command: Sequence[str | Path],
        *,
        log: Path,
        environment: Mapping[str, str] | None = None,
        prefix: Sequence[str] = (),
        folder: Path | None = None,
    ) -> None:
        self.name, self.log, self._folder = name, log, folder
        self._command = [*prefix, *map(str, command)]
        self._environment = environment or {}
        self._process: subprocess.Popen[bytes] | None = None

    @property
    def pid(self) -> int:
        """The process ID, or 0 if it is not running."""
        return self._process.pid if self._process else 0

    def start(self, ready: Callable[[], object], *, seconds: float = 60) -> None:
        """Start and wait until ready. Raises ProcessExitedError or WaitTimeoutError."""
        with timing.measure(f"start {self.name}"):
            self._spawn()
            try:
                poll.until("ready", ready, seconds=seconds, watch=self.check)
            except BaseException as error:
                log_tail = self.tail_log()
                self.stop()
                if isinstance(error, poll.WaitTimeoutError):
                    raise poll.WaitTimeoutError(f"{self.name}: {error}\n{log_tail}") from None
                raise

    def _spawn(self) -> None:
        self.log.parent.mkdir(parents=True, exist_ok=True)
        with self.log.open("wb") as log:
            self._process = subprocess.Popen(
                [
                    sys.executable,
                    "-I",
                    "-S",
                    launcher.__file__,
                    str(os.getpid()),
                    *self._resolve_command(),
                ],
                cwd=self._folder,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env={**os.environ, **self._environment},
                start_new_session=True,
            )

    def _resolve_command(self) -> list[str]:
        """Return the command with the program's full path, which the launcher requires."""
        program, *rest = self._command
        path = shutil.which(program)
        if path is None:
            raise UnavailableError(
                f"{program} is missing", f"install it, or run without {self.name}"
            )
        return [path, *rest]

    def check(self) -> None:
        """Raise ProcessExitedError if the process has exited."""
        if self._process is not None and self._process.poll() is not None:
            code = self._process.returncode
            raise ProcessExitedError(
                f"{self.name} exited with code {code}; last log lines:\n{self.tail_log()}"
            )

    def stop(self, *, seconds: float = STOP_TIMEOUT_SECONDS) -> None:
        """Send SIGTERM, wait up to `seconds`, then kill the process group."""
        process, self._process = self._process, None
        if process is None:
            return
        process.terminate()
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(seconds)
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()

    def tail_log(self, lines: int = LOG_TAIL_LINES) -> str:
        """Return the last lines of the log."""
        text = self.log.read_text(errors="replace") if self.log.exists() else ""
        return "\n".join(text.strip().splitlines()[-lines:])
