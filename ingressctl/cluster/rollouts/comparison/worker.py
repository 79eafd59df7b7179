"""Run functions on large inputs in a child process.

Parsing a large response takes seconds, during which the event loop would read no socket, and
other requests would seem slow or time out. A thread does not help, because the JSON parser keeps
the GIL. Unlike a `ProcessPoolExecutor`, this child can be stopped in the middle of a call, and it
exits when its parent is killed.
"""

import asyncio
import contextlib
import os
import pickle
import sys
from asyncio.subprocess import PIPE, Process
from collections.abc import Callable
from typing import Any, Self

INLINE_BYTES = 8 << 10
"""An input up to this size takes a few milliseconds at most, and is handled by the caller."""

_LENGTH_BYTES = 8


class WorkerError(Exception):
    """The child process could not be started, or ended during a call."""


class Worker:
    """A child process that starts when it is first needed, and runs one call at a time."""

    def __init__(self) -> None:
        self._process: Process | None = None
        self._lock = asyncio.Lock()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def run[T](self, size: int, function: Callable[..., T], *args: object) -> T:
        """Call a module-level function whose input has `size` bytes. Raises WorkerError."""
        if size <= INLINE_BYTES:
            return function(*args)
        async with self._lock:
            try:
                result, error = await self._call(pickle.dumps((function, args)))
            except asyncio.CancelledError:
                await self.close()
                raise
            except (OSError, EOFError) as failure:
                await self.close()
                cause = "the process that parses large bodies failed, perhaps for lack of memory"
                raise WorkerError(cause) from failure
        if error:
            raise error
        value: T = result
        return value

    async def close(self) -> None:
        """Stop the child process. A later call starts another."""
        process, self._process = self._process, None
        if process:
            with contextlib.suppress(ProcessLookupError):
                process.kill()
            await process.communicate()

    async def _call(self, message: bytes) -> Any:
        if self._process is None:
            self._process = await asyncio.create_subprocess_exec(
                *(sys.executable, "-P", "-m", __name__),
                stdin=PIPE,
                stdout=PIPE,
                env={**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)},
                start_new_session=True,  # Ctrl-C is for the parent, which then stops the child
            )
        stdin, stdout = self._process.stdin, self._process.stdout
        assert stdin is not None
        assert stdout is not None
        stdin.write(message)
        await stdin.drain()
        length = int.from_bytes(await stdout.readexactly(_LENGTH_BYTES))
        return pickle.loads(await stdout.readexactly(length))


def _serve() -> None:
    """Answer calls until the parent closes the pipe."""
    while True:
        try:
            function, args = pickle.load(sys.stdin.buffer)
        except EOFError:
            return
        try:
            reply = pickle.dumps((function(*args), None))
        except Exception as error:
            reply = pickle.dumps((None, error))
        sys.stdout.buffer.write(len(reply).to_bytes(_LENGTH_BYTES) + reply)
        sys.stdout.buffer.flush()


if __name__ == "__main__":
    _serve()
