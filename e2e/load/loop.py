"""A background event loop that keeps traffic flowing while the test blocks."""

import asyncio
import concurrent.futures
import threading
from collections.abc import Coroutine
from types import TracebackType
from typing import Any

SECONDS = 60


class BackgroundLoop:
    """An event loop in a thread. Leaving the context cancels its remaining tasks."""

    def __enter__(self) -> BackgroundLoop:
        self._loop = asyncio.new_event_loop()
        self._thread = threading.Thread(target=self._loop.run_forever, name="load", daemon=True)
        self._thread.start()
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.run(_cancel_all())
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join(SECONDS)
        self._loop.close()

    def begin[Value](self, work: Coroutine[Any, Any, Value]) -> concurrent.futures.Future[Value]:
        """Schedule a coroutine without waiting for it."""
        return asyncio.run_coroutine_threadsafe(work, self._loop)

    def run[Value](self, work: Coroutine[Any, Any, Value], *, seconds: float = SECONDS) -> Value:
        """Run a coroutine and return its result. Raises TimeoutError after `seconds`."""
        return self.begin(work).result(seconds)


async def _cancel_all() -> None:
    others = asyncio.all_tasks() - {asyncio.current_task()}
    for task in others:
        task.cancel()
    await asyncio.gather(*others, return_exceptions=True)
