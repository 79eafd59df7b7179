"""The activator's queue."""

import asyncio

from ingressctl.dataplane.activator.throttler import Throttler


async def enqueue(throttler, count):
    tasks = [asyncio.create_task(throttler.acquire()) for _ in range(count)]
    await asyncio.sleep(0)
    return tasks


async def test_requests_are_released_in_order_to_the_least_busy_endpoint():
    throttler = Throttler(10)
    tasks = await enqueue(throttler, 6)
    throttler.configure(["a", "b"], 2)
    assert await asyncio.gather(*tasks[:4]) == ["a", "b", "a", "b"]
    throttler.release("b")
    (newcomer,) = await enqueue(throttler, 1)
    assert await tasks[4] == "b"
    assert not tasks[5].done()
    throttler.release("a")
    assert await tasks[5] == "a"
    assert newcomer.cancel()


async def test_a_cancelled_request_never_keeps_a_slot():
    throttler = Throttler(10)
    early, late, last = await enqueue(throttler, 3)
    early.cancel()
    throttler.configure(["a"], 1)
    late.cancel()  # it has the slot, but has not run yet
    assert await asyncio.wait_for(last, 60) == "a"


async def test_a_removed_endpoint_drains_and_gets_no_new_requests():
    throttler = Throttler(10)
    throttler.configure(["a"], 0)
    await throttler.acquire()
    throttler.configure(["b"], 0)
    drained = asyncio.create_task(throttler.wait_until_drained("a"))
    throttler.release(await throttler.acquire())
    await asyncio.sleep(0)
    assert not drained.done()
    throttler.release("a")
    await asyncio.wait_for(drained, 60)


async def test_a_retry_goes_first_and_is_never_refused():
    throttler = Throttler(1)
    (waiting,) = await enqueue(throttler, 1)
    retry = asyncio.create_task(throttler.acquire(is_retry=True))
    await asyncio.sleep(0)
    throttler.configure(["a"], 1)
    assert await retry == "a"
    assert waiting.cancel()


async def test_without_a_concurrency_limit_running_requests_are_not_bounded():
    throttler = Throttler(1)
    throttler.configure(["a", "b"], 0)
    assert [await throttler.acquire() for _ in range(3)] == ["a", "b", "a"]


def place_keys(endpoints):
    throttler, places = Throttler(10), []
    throttler.configure(endpoints, 0)
    for number in range(400):
        places.append(throttler.try_acquire(f"key-{number}"))
        throttler.release(places[-1])
    return places


def test_keys_spread_evenly_whatever_the_order_and_few_move_to_a_new_endpoint():
    pods = [f"10.0.0.{number}:8012" for number in range(5)]
    before, after = place_keys(pods[:4]), place_keys(pods)
    assert before == place_keys(pods[3::-1])
    assert all(70 < before.count(pod) < 130 for pod in pods[:4])
    assert sum(old != new != pods[4] for old, new in zip(before, after, strict=True)) < 12


def test_a_hot_key_loads_no_endpoint_beyond_150_percent_of_the_mean():
    throttler = Throttler(10)
    throttler.configure(["a", "b", "c", "d"], 0)
    places = [throttler.try_acquire("hot") for _ in range(80)]
    assert places.count(places[0]) == max(map(places.count, "abcd")) == 30


async def test_a_held_request_keeps_its_key_and_takes_any_free_slot():
    pods = ["a", "b", "c"]
    for number, own in enumerate(place_keys(pods)[:10]):
        throttler = Throttler(10)
        tasks = [asyncio.create_task(throttler.acquire(f"key-{number}")) for _ in pods]
        await asyncio.sleep(0)
        throttler.configure(pods, 1)
        places = await asyncio.gather(*tasks)
        assert (places[0], sorted(places)) == (own, pods)


async def test_a_pinned_request_waits_for_its_endpoint_and_holds_up_no_other():
    throttler = Throttler(10)
    throttler.configure(["a", "b"], 1)
    own, other = await throttler.acquire("pinned:1"), await throttler.acquire()
    first, second = (asyncio.create_task(throttler.acquire("pinned:1")) for _ in range(2))
    (plain,) = await enqueue(throttler, 1)
    throttler.release(other)
    assert (await plain, throttler.waiting) == (other, 2)
    throttler.release(own)
    assert await first == own
    throttler.configure(["c"], 1)
    assert await second == "c"
