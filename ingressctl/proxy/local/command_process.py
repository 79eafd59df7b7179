"""Run one replica of a backend command, in a process group that cannot outlive `up`."""

import asyncio
import contextlib
import os
import signal
import tempfile
from collections.abc import AsyncIterator
from typing import IO

from ingressctl.api.records import Record
from ingressctl.proxy.local import envoy

HOST = "127.0.0.1"
POLL_SECONDS = 0.02
STOP_TIMEOUT_SECONDS = 5.0
_TAIL_BYTES = 2000
_TAIL_LINES = 10

_WRAPPER = """
exec 3<&0 </dev/null
trap '' TERM
(read -r _ <&3; kill -s KILL 0) &
trap - TERM
exec /bin/sh -c "$1" 3<&-
"""
"""Runs the command beside a watchdog, which kills the process group when standard input closes.

That also happens if `up` is killed. A parent-death signal would miss the command's children.
"""


class CommandProcess(Record):
    """A running command that is expected to listen on `port`."""

    port: int
    _process: asyncio.subprocess.Process
    _log: IO[bytes]

    @property
    def has_exited(self) -> bool:
        """Whether the command has ended."""
        return self._process.returncode is not None

    async def wait_until_listening(self) -> None:
        """Wait until the port accepts connections or the command exits."""
        while not self.has_exited:
            try:
                _, writer = await asyncio.open_connection(HOST, self.port)
            except OSError:
                await asyncio.sleep(POLL_SECONDS)
            else:
                writer.close()
                return

    async def wait(self) -> str:
        """Wait for the command to end, and describe how it did."""
        code = await self._process.wait()
        return f"exited with code {code}" if code >= 0 else f"was killed by signal {-code}"

    @property
    def log_size(self) -> int:
        """The number of bytes that the command has printed."""
        return os.fstat(self._log.fileno()).st_size

    def tail_log(self, start: int = 0) -> list[str]:
        """Return the last lines of the command's output, from the byte `start` at the earliest."""
        data = os.pread(self._log.fileno(), _TAIL_BYTES, max(start, self.log_size - _TAIL_BYTES))
        return data.decode(errors="replace").strip().splitlines()[-_TAIL_LINES:]


@contextlib.asynccontextmanager
async def run(command: str) -> AsyncIterator[CommandProcess]:
    """Run a shell command with a free port in $PORT until the block ends. Raises OSError."""
    port = envoy.claim_port(0)
    reader, writer = os.pipe()
    with open(reader, "rb") as stdin, open(writer, "wb"), tempfile.TemporaryFile() as log:
        process = await asyncio.create_subprocess_exec(
            *("/bin/sh", "-c", _WRAPPER, "sh", command),
            env={**os.environ, "PORT": str(port)},
            stdin=stdin,
            stdout=log,
            stderr=log,
            start_new_session=True,
        )
        try:
            yield CommandProcess(port, process, log)
        finally:
            await _stop(process)


async def _stop(process: asyncio.subprocess.Process) -> None:
    try:
        _signal_group(process, signal.SIGTERM)
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(STOP_TIMEOUT_SECONDS):
                await process.wait()
    finally:
        _signal_group(process, signal.SIGKILL)
        await process.wait()


def _signal_group(process: asyncio.subprocess.Process, number: signal.Signals) -> None:
    # macOS reports a group of zombies as a permission error.
    with contextlib.suppress(ProcessLookupError, PermissionError):
        os.killpg(process.pid, number)
