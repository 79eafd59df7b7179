"""The work queue: deduplication, priorities, exclusive processing and backoff."""

import asyncio

import pytest

from ingressctl.api.refs import Ref
from ingressctl.cluster.workqueue import Priority, WorkQueue

pytestmark = pytest.mark.virtual_clock


def ref(name: str) -> Ref:
    return Ref("g", "Kind", "ns", name)


async def taken(queue: WorkQueue, count: int) -> list[str]:
    names = []
    for _ in range(count):
        found, _ = await asyncio.wait_for(queue.get(), 5)
        names.append(found.name)
    return names


async def test_items_are_ordered_by_priority_then_fifo() -> None:
    queue = WorkQueue()
    for name, urgency in (
        ("bulk", Priority.BULK),
        ("change", Priority.CHANGE),
        ("one", Priority.EDIT),
        ("two", Priority.EDIT),
    ):
        queue.add(ref(name), urgency)
    assert await taken(queue, 4) == ["one", "two", "change", "bulk"]


async def test_an_object_is_there_once_by_its_most_urgent_reason() -> None:
    queue = WorkQueue()
    queue.add(ref("a"), Priority.BULK)
    queue.add(ref("b"), Priority.CHANGE)
    queue.add(ref("a"), Priority.EDIT)
    queue.add(ref("a"), Priority.BULK)
    assert len(queue) == 2
    assert await taken(queue, 2) == ["a", "b"]
    assert len(queue) == 0
    with pytest.raises(TimeoutError):
        await asyncio.wait_for(queue.get(), 0.05)


async def test_item_added_while_active_is_requeued_when_done() -> None:
    queue = WorkQueue()
    queue.add(ref("a"), Priority.EDIT)
    await taken(queue, 1)
    queue.add(ref("a"), Priority.BULK)
    queue.add(ref("a"), Priority.EDIT)
    assert len(queue) == 0
    assert not queue.idle
    queue.add(ref("b"), Priority.CHANGE)
    queue.done(ref("a"))
    assert await taken(queue, 2) == ["a", "b"], "as urgently as it was asked for"
    queue.done(ref("a"))
    queue.done(ref("b"))
    assert queue.idle


async def test_failures_come_back_later_and_later_until_one_succeeds() -> None:
    queue = WorkQueue(first_retry=0.01, max_retry=0.08)
    delays = [queue.add_with_backoff(ref("a")) for _ in range(8)]
    assert all(0.008 * 2**number <= delay for number, delay in enumerate(delays[:4]))
    assert max(delays) <= 0.08 * 1.2
    queue.reset_backoff(ref("a"))
    assert queue.add_with_backoff(ref("a")) <= 0.012
    assert queue.add_with_backoff(ref("a"), 7.5) >= 7.5, "not sooner than the server asked for"
    queue.close()


async def test_a_failed_object_comes_by_itself() -> None:
    queue = WorkQueue(first_retry=0.01, max_retry=0.01)
    queue.add_with_backoff(ref("a"))
    assert await taken(queue, 1) == ["a"]


async def test_earliest_timer_wins_and_processing_cancels_it() -> None:
    queue = WorkQueue()
    queue.add_after(ref("a"), 60.0)
    queue.add_after(ref("a"), 0.01)
    queue.add_after(ref("a"), 60.0)
    assert await taken(queue, 1) == ["a"]
    queue.add_after(ref("a"), 0.02)
    queue.done(ref("a"))
    queue.add(ref("a"), Priority.EDIT)
    assert await taken(queue, 1) == ["a"]
    queue.done(ref("a"))
    await asyncio.sleep(0.1)
    assert len(queue) == 0, "it was looked at since: the timer is void"


async def test_forget_and_close_cancel_timers() -> None:
    queue = WorkQueue()
    queue.add_after(ref("a"), 0.01)
    queue.forget(ref("a"))
    queue.add_after(ref("b"), 0.01)
    queue.close()
    await asyncio.sleep(0.05)
    assert queue.idle


async def test_item_forgotten_while_active_has_no_cooldown() -> None:
    """A recreated object does not inherit its predecessor's backoff."""
    queue = WorkQueue(cooldown=60.0)
    queue.add(ref("a"), Priority.CHANGE)
    assert await taken(queue, 1) == ["a"]
    queue.forget(ref("a"))
    queue.done(ref("a"))
    queue.add(ref("a"), Priority.CHANGE)
    assert len(queue) == 1
    queue.close()


async def test_bulk_limit_does_not_delay_edits() -> None:
    queue = WorkQueue(bulk_limit=2)
    for number in range(5):
        queue.add(ref(f"bulk-{number}"), Priority.BULK)
    taken = [(await queue.get())[0] for _ in range(2)]
    third = asyncio.create_task(queue.get())
    await asyncio.sleep(0)
    assert not third.done()
    queue.add(ref("edit"), Priority.EDIT)
    assert (await third)[0] == ref("edit")
    fourth = asyncio.create_task(queue.get())
    await asyncio.sleep(0)
    assert not fourth.done()
    queue.done(taken[0])
    assert (await fourth)[0] == ref("bulk-2")


async def test_bulk_work_is_throttled_temporarily_after_an_edit(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("ingressctl.cluster.workqueue.THROTTLE_SECONDS", 0.2)
    queue = WorkQueue(bulk_limit=3, throttled_limit=1)
    for number in range(9):
        queue.add(ref(f"bulk-{number}"), Priority.BULK)
    assert await taken(queue, 3) == ["bulk-0", "bulk-1", "bulk-2"]
    queue.add(ref("one"), Priority.EDIT)
    assert await taken(queue, 1) == ["one"]
    began = asyncio.get_running_loop().time()
    for number in range(2):
        queue.done(ref(f"bulk-{number}"))
    waiting = [asyncio.create_task(queue.get()) for _ in range(4)]
    await asyncio.sleep(0.1)
    assert not any(task.done() for task in waiting), "one is still out, and more may not be"
    found = [await asyncio.wait_for(task, 5) for task in waiting[:2]]
    assert [one.name for one, _ in found] == ["bulk-3", "bulk-4"]
    assert asyncio.get_running_loop().time() - began > 0.15
    assert queue.active == 4
    for task in waiting[2:]:
        task.cancel()
    queue.close()


async def test_every_item_is_processed_without_lost_wakeups() -> None:
    queue, seen = WorkQueue(bulk_limit=2), set()

    async def work() -> None:
        while True:
            found, _ = await queue.get()
            await asyncio.sleep(0)
            seen.add(found)
            queue.done(found)

    workers = [asyncio.create_task(work()) for _ in range(8)]
    await asyncio.sleep(0)
    names = {ref(f"{number}") for number in range(200)}
    for number, name in enumerate(sorted(names)):
        queue.add(name, (Priority.BULK, Priority.CHANGE, Priority.EDIT)[number % 3])
        if number % 7 == 0:
            await asyncio.sleep(0)
    async with asyncio.timeout(5):
        while not queue.idle:
            await asyncio.sleep(0.01)
    assert seen == names
    for worker in workers:
        worker.cancel()


async def test_cancelled_worker_passes_its_item_on() -> None:
    queue = WorkQueue()
    first, second = (asyncio.create_task(queue.get()) for _ in range(2))
    await asyncio.sleep(0)
    queue.add(ref("a"), Priority.EDIT)
    first.cancel()
    async with asyncio.timeout(5):
        assert (await second)[0] == ref("a")
