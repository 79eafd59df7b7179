"""A backlog in one namespace does not delay another."""

import asyncio

import pytest

from ingressctl.api.refs import Ref
from ingressctl.cluster.fairness import NestedLimiter, Pacer
from ingressctl.cluster.rollouts import prometheus
from ingressctl.cluster.rollouts.gate_reader import GateReader
from ingressctl.cluster.workqueue import Priority, WorkQueue


def fill(queue, namespace, count, priority):
    for number in range(count):
        queue.add(Ref("g", "Kind", namespace, str(number)), priority)


async def take(queue, count):
    return [(await asyncio.wait_for(queue.get(), 30))[0] for _ in range(count)]


@pytest.mark.parametrize("backlog", Priority)
@pytest.mark.parametrize("other", Priority)
async def test_a_backlog_is_interleaved_with_other_namespaces(backlog, other):
    queue = WorkQueue()
    fill(queue, "busy", 100, backlog)
    fill(queue, "quiet", 2, other)
    assert [ref.namespace for ref in await take(queue, 4)].count("quiet") == 2


async def test_a_slow_reconcile_pauses_only_its_namespace():
    queue = WorkQueue()
    fill(queue, "busy", 2, Priority.EDIT)
    [slow] = await take(queue, 1)
    queue.charge(slow, 3600)
    fill(queue, "quiet", 3, Priority.BULK)
    assert {ref.namespace for ref in await take(queue, 3)} == {"quiet"}
    queue.charge(slow, 0.06)
    assert [ref.name for ref in await take(queue, 1)] == ["1"]


async def test_slow_gates_of_another_namespace_cause_no_delay(monkeypatch):
    async def query(_url, expression, **_):
        await asyncio.sleep(3600 * int(expression))
        return []

    monkeypatch.setattr(prometheus, "query", query)
    reader = GateReader("http://127.0.0.1")
    slow = [asyncio.create_task(reader._query("busy", "1")) for _ in range(100)]
    await asyncio.sleep(0)
    assert await asyncio.wait_for(reader._query("quiet", "0"), 30) == []
    for task in slow:
        task.cancel()
    await asyncio.wait(slow)


async def test_a_namespace_cannot_take_every_slot():
    limiter, release, running = NestedLimiter(4, 2), asyncio.Event(), []

    async def work(namespace):
        async with limiter.hold(namespace):
            running.append(namespace)
            await release.wait()

    tasks = [asyncio.create_task(work(name)) for name in ["busy"] * 50 + ["a", "b", "c"]]
    await asyncio.sleep(0)
    assert running == ["busy", "busy", "a", "b"]
    release.set()
    await asyncio.gather(*tasks)
    assert running[4] == "c"


@pytest.mark.virtual_clock
async def test_a_namespace_beyond_its_burst_is_paced_and_delays_no_other():
    pacer, loop = Pacer(per_second=4, burst=8), asyncio.get_running_loop()
    start = loop.time()

    async def get_delay(namespace):
        await pacer.wait(namespace)
        return loop.time() - start

    *busy, quiet = await asyncio.gather(*map(get_delay, ["busy"] * 48 + ["quiet"]))
    assert (sorted(busy)[7], quiet) == pytest.approx((0, 0), abs=0.01)
    assert max(busy) == pytest.approx(10, abs=0.25)
