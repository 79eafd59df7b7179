"""Run a container as a process group inside its pod's namespaces."""

import asyncio
import contextlib
import os
import signal
from collections.abc import Mapping, Sequence
from pathlib import Path

from e2e.pods.network import commands

LOG_TAIL = 2000


class Process:
    """A running container."""

    def __init__(self, process: asyncio.subprocess.Process, log: Path, log_offset: int) -> None:
        self._process = process
        self._log = log
        self._log_offset = log_offset

    async def wait(self) -> int:
        """Wait for the exit, kill leftover children, and return a shell-style exit code."""
        code = await self._process.wait()
        self._signal(signal.SIGKILL)
        return 128 - code if code < 0 else code

    async def stop(self, grace: float) -> int:
        """Send SIGTERM, then SIGKILL after the grace period."""
        self._signal(signal.SIGTERM)
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(max(grace, 0)):
                return await self.wait()
        self._signal(signal.SIGKILL)
        return await self.wait()

    async def execute(self, argv: Sequence[str], env: Mapping[str, str]) -> int:
        """Run a command in the container's namespaces and return its exit code."""
        enter = (commands.find_tool("nsenter"), "-t", str(self._process.pid), "-m", "-n", "--")
        with self._log.open("ab") as log:
            child = await asyncio.create_subprocess_exec(
                *enter,
                *argv,
                stdin=asyncio.subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env=dict(env),
                start_new_session=True,
            )
        try:
            return await child.wait()
        finally:
            _signal(child.pid, signal.SIGKILL)
            await child.wait()

    def tail(self) -> str:
        """Return the end of this process's output, excluding earlier runs."""
        with contextlib.suppress(OSError):
            return self._log.read_bytes()[self._log_offset :][-LOG_TAIL:].decode(errors="replace")
        return ""

    def _signal(self, number: signal.Signals) -> None:
        _signal(self._process.pid, number)


async def start(
    argv: Sequence[str],
    *,
    script: str,
    namespace: str,
    env: Mapping[str, str],
    folder: Path,
    log: Path,
) -> Process:
    """Start a command in a network namespace, after a script that prepares its files."""
    log_offset = log.stat().st_size if log.exists() else 0
    with log.open("ab") as out:
        process = await asyncio.create_subprocess_exec(
            *(
                commands.find_tool("ip"),
                "netns",
                "exec",
                namespace,
                "/bin/sh",
                "-c",
                script,
                "sh",
                *argv,
            ),
            stdin=asyncio.subprocess.DEVNULL,
            stdout=out,
            stderr=out,
            env=dict(env),
            cwd=folder,
            start_new_session=True,
        )
    return Process(process, log, log_offset)


def _signal(group: int, number: signal.Signals) -> None:
    with contextlib.suppress(ProcessLookupError, PermissionError):
        os.killpg(group, number)
