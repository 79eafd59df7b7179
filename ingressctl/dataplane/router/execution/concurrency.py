"""Per-process concurrency limits for steps."""

import asyncio
from collections import deque
from collections.abc import AsyncIterator
from contextlib import suppress


class ConcurrencyLimiter:
    """A FIFO semaphore whose waiters have deadlines."""

    def __init__(self, limit: int) -> None:
        self.free = limit
        self._waiters: deque[asyncio.Future[None]] = deque()

    @property
    def waiting(self) -> int:
        """The number of calls waiting for a slot."""
        return len(self._waiters)

    async def acquire(self, deadline: float | None) -> bool:
        """Wait for a slot, which must be released later. Return False on timeout."""
        if self.free > 0 and not self._waiters:
            self.free -= 1
            return True
        loop = asyncio.get_running_loop()
        waiter: asyncio.Future[None] = loop.create_future()
        self._waiters.append(waiter)
        try:
            async with asyncio.timeout_at(deadline):
                await waiter
        except TimeoutError:
            return self._stop_waiting(waiter)
        except asyncio.CancelledError:
            if self._stop_waiting(waiter):
                self.release()
            raise
        return True

    def _stop_waiting(self, waiter: asyncio.Future[None]) -> bool:
        """Leave the queue. Return True if a slot was granted in the meantime."""
        if waiter.done() and not waiter.cancelled():
            return True
        with suppress(ValueError):  # `release` may have removed it already
            self._waiters.remove(waiter)
        return False

    def release(self) -> None:
        """Pass the slot to the next waiter, or free it."""
        while self._waiters:
            waiter = self._waiters.popleft()
            if not waiter.done():
                waiter.set_result(None)
                return
        self.free += 1


class SlotReleasingStream:
    """A stream that releases its slot exactly once when it ends, fails or is closed."""

    def __init__(self, stream: AsyncIterator[bytes], limiter: ConcurrencyLimiter) -> None:
        self._stream = stream
        self._limiter: ConcurrencyLimiter | None = limiter

    def __aiter__(self) -> SlotReleasingStream:
        return self

    async def __anext__(self) -> bytes:
        try:
            return await self._stream.__anext__()
        except BaseException:
            self._release()
            raise

    async def aclose(self) -> None:
        """Close the stream and release the slot."""
        try:
            await self._stream.aclose()  # type: ignore[attr-defined]
        finally:
            self._release()

    def _release(self) -> None:
        limiter, self._limiter = self._limiter, None
        if limiter is not None:
            limiter.release()
