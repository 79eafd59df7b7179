"""The loop behind `wait` and `--watch`."""

import asyncio
import time
from types import SimpleNamespace

import pytest

from ingressctl.cluster.client import watcher


async def test_a_timeout_that_arrives_together_with_a_change_ends_the_watch():
    """Under a full quota, KServe changes a status faster than a command evaluates it."""
    watch = SimpleNamespace(changed=asyncio.Event(), is_readable=False, objects={}, refused=None)
    evaluations = []

    def evaluate(snapshot):
        evaluations.append(snapshot)
        watch.changed.set()
        if len(evaluations) == 1:
            timeout.reschedule(asyncio.get_running_loop().time() + 0.001)
            time.sleep(0.002)  # the timeout expires during the evaluation
        return len(evaluations) > 1

    with pytest.raises(TimeoutError):
        async with asyncio.timeout(None) as timeout:
            await watcher._run_watches([watch], evaluate, recheck_seconds=1)
    assert len(evaluations) == 1
