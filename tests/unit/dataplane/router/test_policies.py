"""Retries, fallbacks and concurrency limits of a step."""

import asyncio
from typing import Any

import pytest

from ingressctl.dataplane.http.interfaces import Response
from ingressctl.dataplane.router.execution.concurrency import ConcurrencyLimiter
from tests.unit.dataplane.router.fake_upstream import (
    JSON,
    FakeStream,
    FakeUpstream,
    build_engine,
    error_response,
    graph,
    lost,
    parse_body,
    request,
    run_graph,
    step,
    unreachable,
)


class Counted:
    """Records the step results that the engine reports."""

    def __init__(self) -> None:
        self.seen: list[Any] = []

    def step(self, node: str, step: str) -> Counted:
        self.seen.append((node, step))
        return self

    def begin(self) -> None:
        self.seen.append("begin")

    def end(self, outcome: Any, seconds: float) -> None:
        assert seconds >= 0
        self.seen.append(outcome)

    def record_retry(self) -> None:
        self.seen.append("retried")

    def record_fallback(self) -> None:
        self.seen.append("fell back")


def once(attempts: int = 1, **more: Any) -> dict[str, Any]:
    return {"attempts": attempts, "backoff": "1ms", **more}


@pytest.mark.parametrize(
    ("script", "retries", "status", "calls"),
    [
        ([unreachable(), 1], once(), 200, 2),
        ([unreachable(), unreachable(), 1], once(), 502, 2),
        ([unreachable(), unreachable(), 1], once(2), 200, 3),
        ([lost(), 1], once(3), 502, 1),
        ([error_response(503), 1], once(), 503, 1),
        ([error_response(503), 1], once(statuses=[503]), 200, 2),
        ([error_response(503), error_response(503), 1], once(statuses=[503]), 503, 2),
        ([error_response(503), unreachable(), 1], once(2, statuses=[503]), 200, 3),
        ([unreachable(), 1], once(0), 502, 1),
        ([unreachable(), 1], None, 502, 1),
    ],
)
@pytest.mark.parametrize("compat", ["better", "kserve,+IG-D10"])
async def test_only_unsent_calls_and_listed_statuses_are_retried(
    script: list[Any], retries: Any, status: int, calls: int, compat: str
) -> None:
    upstream = FakeUpstream(a=list(script))
    fields = {} if retries is None else {"retries": retries}
    answer = await run_graph(graph("Sequence", step("a", **fields)), upstream, compat=compat)
    assert (answer.status, len(upstream.calls)) == (status, calls)


async def test_no_repeat_begins_after_the_time_of_the_request() -> None:
    loop = asyncio.get_running_loop()
    retries = {"attempts": 10, "backoff": "1h"}
    upstream = FakeUpstream(a=unreachable())
    spec = graph("Sequence", step("a", retries=retries))
    async with asyncio.timeout(5):
        answer = await run_graph(spec, upstream, deadline=loop.time() + 60)
    assert (answer.status, len(upstream.calls)) == (502, 1)


async def test_each_pause_is_twice_as_long_as_the_one_before(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    pauses: list[float] = []

    async def sleep(seconds: float) -> None:
        pauses.append(seconds)

    monkeypatch.setattr(asyncio, "sleep", sleep)
    retries = {"attempts": 3, "backoff": "10ms"}
    answer = await run_graph(
        graph("Sequence", step("a", retries=retries)), FakeUpstream(a=unreachable())
    )
    assert (answer.status, pauses) == (502, [0.01, 0.02, 0.04])


async def test_a_stream_that_is_not_taken_is_closed() -> None:
    pieces = FakeStream(b"x")
    upstream = FakeUpstream(a=[Response(503, [JSON], b"", pieces), 1], b="b")
    spec = graph("Sequence", step("a", retries=once(statuses=[503])))
    assert parse_body(await run_graph(spec, upstream)) == 1
    assert pieces.closed
    pieces = FakeStream(b"x")
    upstream = FakeUpstream(a=Response(500, [JSON], b"", pieces), b="b")
    spec = graph("Sequence", step("a", fallback={"serviceUrl": "http://b/"}))
    assert parse_body(await run_graph(spec, upstream)) == "b"
    assert pieces.closed


@pytest.mark.parametrize(
    ("script", "falls"),
    [(unreachable(), True), (error_response(500), True), (error_response(404), False), (1, False)],
    ids=["unreachable", "500", "404", "200"],
)
@pytest.mark.parametrize("other", ["service", "node"])
async def test_the_fallback_is_asked_when_a_step_has_failed(
    script: Any, other: str, *, falls: bool
) -> None:
    upstream = FakeUpstream(a=script, b="b")
    target = {"serviceUrl": "http://b/v2"} if other == "service" else {"nodeName": "n"}
    spec = graph(
        "Sequence",
        step("a", name="a", fallback=target, dependency="Hard"),
        n=("Sequence", [step("b")]),
    )
    answer = await run_graph(spec, upstream)
    assert upstream.order == (["a", "b"] if falls else ["a"])
    assert (answer.body == b'"b"') == falls


async def test_a_fallback_that_fails_too_is_the_failure() -> None:
    spec = graph("Sequence", step("a", name="x", fallback={"serviceUrl": "http://b/"}))
    answer = await run_graph(spec, FakeUpstream(a=error_response(500), b=unreachable()))
    assert (answer.status, 'step "x"' in parse_body(answer)["cause"]) == (502, True)


async def test_invalid_request_does_not_trigger_the_fallback() -> None:
    """An invalid request is the client's error. A Switch without a match does use the fallback."""
    inner = ("Switch", [step("a", condition="kind")])
    spec = graph("Sequence", step(nodeName="n", fallback={"serviceUrl": "http://b/"}), n=inner)
    upstream = FakeUpstream(a=1, b="b")
    assert (await run_graph(spec, upstream, b"no json")).status == 400
    assert upstream.order == []
    assert parse_body(await run_graph(spec, upstream, {"other": 1})) == "b"


@pytest.mark.parametrize("other", ["service", "node"])
async def test_the_fallback_has_as_much_time_as_the_step(other: str) -> None:
    target = {"serviceUrl": "http://b/v2"} if other == "service" else {"nodeName": "n"}
    upstream = FakeUpstream(a=unreachable(), b=(30.0, 1))
    spec = graph(
        "Sequence",
        step("a", timeout="20ms", fallback=target, dependency="Hard"),
        n=("Sequence", [step("b")]),
    )
    async with asyncio.timeout(10):
        answer = await run_graph(spec, upstream)
    assert (answer.status, upstream.order) == (504, ["a", "b"])


async def test_calls_beyond_the_limit_wait_in_their_order() -> None:
    upstream = FakeUpstream(a=lambda called: called.body.decode())
    running: list[int] = []
    most = 0

    async def slow(called: Any) -> Response:
        nonlocal most
        running.append(1)
        most = max(most, len(running))
        await asyncio.sleep(0.002)
        running.pop()
        return Response(200, [JSON], called.body)

    engine = build_engine(graph("Sequence", step("a", concurrency=2)), _Async(slow))
    answers = await asyncio.gather(*(engine.run(request(number)) for number in range(12)))
    assert [parse_body(answer) for answer in answers] == list(range(12))
    assert most == 2
    assert upstream.calls == []


class _Async(FakeUpstream):
    def __init__(self, serve: Any) -> None:
        super().__init__()
        self.serve = serve

    async def call(self, target: Any, headers: Any, body: bytes, **options: Any) -> Response:
        return await self.serve(request(body))


async def test_queue_timeout_returns_504_without_leaking_a_slot() -> None:
    loop = asyncio.get_running_loop()
    engine = build_engine(graph("Sequence", step("a", concurrency=1)), FakeUpstream(a=(0.05, 1)))
    first = loop.create_task(engine.run(request()))
    await asyncio.sleep(0)
    late = await engine.run(request(deadline=loop.time() + 0.005))
    leaving = loop.create_task(engine.run(request()))
    await asyncio.sleep(0)
    leaving.cancel()
    await asyncio.wait([leaving])
    assert (late.status, leaving.cancelled(), (await first).status) == (504, True, 200)
    async with asyncio.timeout(5):
        assert (await engine.run(request())).status == 200


async def test_stream_keeps_its_slot_until_it_ends() -> None:
    answered = [
        Response(200, [JSON], b"", FakeStream(b"x")),
        Response(200, [JSON], b"", FakeStream(b"y", b"z")),
        1,
    ]
    engine = build_engine(graph("Sequence", step("a", concurrency=1)), FakeUpstream(a=answered))
    first = await engine.run(request())
    second = asyncio.get_running_loop().create_task(engine.run(request()))
    await asyncio.sleep(0.01)
    assert not second.done()
    assert first.stream is not None
    assert [piece async for piece in first.stream] == [b"x"]
    stream = (await second).stream
    assert stream is not None
    await stream.aclose()  # type: ignore[attr-defined]
    async with asyncio.timeout(5):
        assert parse_body(await engine.run(request())) == 1


async def test_limiter_is_fifo_and_skips_cancelled_waiters() -> None:
    gate = ConcurrencyLimiter(1)
    assert await gate.acquire(None)
    loop = asyncio.get_running_loop()
    waiting = [loop.create_task(gate.acquire(None)) for _ in range(3)]
    await asyncio.sleep(0)
    waiting[0].cancel()
    await asyncio.sleep(0)
    gate.release()
    assert await waiting[1]
    assert not waiting[2].done()
    gate.release()
    assert await waiting[2]
    gate.release()
    assert (gate.free, gate.waiting) == (1, 0)


async def test_waiter_cancelled_on_admission_releases_its_slot() -> None:
    gate = ConcurrencyLimiter(1)
    assert await gate.acquire(None)
    waiting = asyncio.get_running_loop().create_task(gate.acquire(None))
    await asyncio.sleep(0)
    gate.release()
    waiting.cancel()
    await asyncio.wait([waiting])
    assert gate.free + (0 if waiting.cancelled() else 1) == 1


async def test_observer_receives_the_outcome_of_each_call() -> None:
    seen = Counted()
    spec = graph(
        "Sequence",
        step("a", name="first", retries=once(statuses=[503])),
        step("b", fallback={"serviceUrl": "http://c/"}),
    )
    upstream = FakeUpstream(a=[error_response(503), unreachable()], b=lost(), c=1)
    await build_engine(spec, upstream, observe=seen).run(request())
    assert seen.seen == [
        *(("root", "first"), ("root", "1")),
        *("begin", 503, "retried", "begin", "unreachable"),
        *("begin", "lost", "fell back"),
    ]
    slow = build_engine(graph("Sequence", step("a")), FakeUpstream(a=(30.0, 1)), observe=seen)
    task = asyncio.get_running_loop().create_task(slow.run(request()))
    await asyncio.sleep(0.001)
    task.cancel()
    await asyncio.wait([task])
    assert seen.seen[-2:] == ["begin", "cancelled"]


async def test_redirects_are_followed_under_kserve_alone() -> None:
    moved = Response(307, [JSON, (b"location", b"http://b/moved")], b"")
    upstream = FakeUpstream(a=moved, b=lambda called: called.method.decode())
    spec = graph("Sequence", step("a", concurrency=1))
    assert (await run_graph(spec, upstream)).status == 307
    assert parse_body(await run_graph(spec, upstream, compat="kserve")) == "POST"
    upstream.hosts["a"] = Response(302, [JSON, (b"location", b"//b/moved")], b"")
    assert parse_body(await run_graph(spec, upstream, compat="kserve")) == "GET"
    assert (upstream.calls[-1].path, upstream.calls[-1].body) == (b"/moved", b"")
    upstream.hosts["b"] = Response(302, [JSON, (b"location", b"/again")], b"")
    answer = await run_graph(spec, upstream, compat="kserve")
    assert (answer.status, "more than 10" in parse_body(answer)["cause"]) == (500, True)
