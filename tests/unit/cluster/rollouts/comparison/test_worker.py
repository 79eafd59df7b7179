"""Large inputs are handled in a child process, which can be stopped and replaced."""

import asyncio
import os
import time

import pytest

from ingressctl.cluster.rollouts.comparison.worker import INLINE_BYTES, Worker, WorkerError

LARGE = INLINE_BYTES + 1


async def test_only_large_inputs_leave_the_process():
    async with Worker() as worker:
        assert await worker.run(INLINE_BYTES, os.getpid) == os.getpid()
        child = await worker.run(LARGE, os.getpid)
        assert child != os.getpid()
        assert await worker.run(LARGE, bytes.upper, b"a" * 300_000) == b"A" * 300_000
        with pytest.raises(ValueError, match="invalid literal"):
            await worker.run(LARGE, int, "x")
        assert await worker.run(LARGE, os.getpid) == child
    with pytest.raises(ProcessLookupError):
        os.kill(child, 0)


async def test_a_crash_or_a_cancelled_call_does_not_affect_the_next():
    async with Worker() as worker:
        with pytest.raises(WorkerError):
            await worker.run(LARGE, os._exit, 1)
        with pytest.raises(TimeoutError):
            await asyncio.wait_for(worker.run(LARGE, time.sleep, 600), 0.05)
        assert await worker.run(LARGE, abs, -1) == 1
