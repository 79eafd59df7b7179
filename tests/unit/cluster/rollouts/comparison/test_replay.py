"""Warm-up, pacing and the bounds of a comparison, on a virtual clock."""

import asyncio
import itertools
import json

import pytest

from ingressctl.api.comparison.criteria import Criteria
from ingressctl.api.comparison.requests import Request
from ingressctl.api.comparison.responses import Response
from ingressctl.api.comparison.verdict import Cause, Result
from ingressctl.cluster.rollouts.comparison.replay import CANARY, STABLE, Bounds, Replay
from ingressctl.cluster.rollouts.comparison.worker import Worker

pytestmark = pytest.mark.virtual_clock

RIGHT = Response(200, b'{"predictions": [1]}', 0.01)


def now():
    return asyncio.get_running_loop().time()


class Versions:
    """Two versions that respond with ``answer(side, line, seconds since the start)``."""

    def __init__(self, answer):
        self._answer, self._started = answer, now()
        self.calls = []
        self.open = self.most_open = 0

    async def send(self, side, request):
        self.calls.append((side, request.line, now() - self._started))
        response = self._answer(*self.calls[-1])
        self.open += 1
        self.most_open = max(self.most_open, self.open)
        try:
            await asyncio.sleep(response.seconds)
        finally:
            self.open -= 1
        return response

    async def compare(self, count=30, criteria=None, **bounds):
        replay = Replay(self.send, criteria or Criteria(), Bounds(**bounds), Worker())
        self.tally = replay.tally
        return await replay.run((Request(b"{}", line=line) for line in range(count)), count)


@pytest.mark.parametrize(
    "cold", [Response(0, seconds=2, is_timeout=True), Response(503), Response(200, seconds=9)]
)
async def test_a_cold_start_counts_for_nothing(cold):
    versions = Versions(lambda side, _, at: cold if side == CANARY and at < 3 else RIGHT)
    found = await versions.compare(2, Criteria(max_latency_ratio=1))
    assert found.result is Result.PASSED


@pytest.mark.parametrize("cold", [Response(0, seconds=60, is_timeout=True), Response(504, b"", 60)])
@pytest.mark.parametrize(("late", "name"), [(STABLE, "the stable version"), (CANARY, "the canary")])
async def test_a_version_that_starts_after_the_warm_up_is_not_judged(cold, late, name):
    found = await Versions(
        lambda side, _, at: cold if side == late and at < 480 else RIGHT
    ).compare()
    assert (found.result, found.side) == (Result.INCONCLUSIVE, late)
    assert found.reason.startswith(f"{name} could not be reached")


async def test_a_canary_that_fails_only_the_first_request_is_judged():
    versions = Versions(
        lambda side, line, _: Response(502) if side == CANARY and not line else RIGHT
    )
    assert (await versions.compare()).result is Result.CANARY_FAILS
    assert versions.tally.compared == 30


@pytest.mark.parametrize("concurrency", [1, 64])
@pytest.mark.parametrize(
    "refusal", [(429, {}), (429, {"retry-after": "1"}), (503, {"retry-after": "1"})]
)
async def test_a_rate_limit_only_slows_the_run(concurrency, refusal):
    used_seconds = set()

    def admit_one_per_second(side, line, at):
        if int(at) in used_seconds:
            return Response(refusal[0], headers=refusal[1])
        used_seconds.add(int(at))
        return RIGHT

    found = await Versions(admit_one_per_second).compare(10, concurrency=concurrency)
    assert found.result is Result.PASSED


async def test_nothing_is_sent_during_a_requested_wait():
    refusal = Response(429, headers={"retry-after": "30"})
    versions = Versions(lambda _, line, at: refusal if line == 5 and at < 1 else RIGHT)
    assert (await versions.compare()).result is Result.PASSED
    assert [at for _, _, at in versions.calls if 1 < at < 30] == []


@pytest.mark.parametrize(
    ("status", "wait", "result"),
    [
        (429, "1", Result.INCONCLUSIVE),
        (429, "Fri, 01 Jan 2100 00:00:00 GMT", Result.INCONCLUSIVE),
        (503, "1", Result.CANARY_FAILS),
    ],
)
async def test_an_endless_refusal_ends(status, wait, result):
    refusal = Response(status, headers={"retry-after": wait})
    versions = Versions(lambda side, line, _: refusal if side == CANARY and line else RIGHT)
    assert (await versions.compare(100)).result is result
    assert versions.calls[-1][2] < 30


async def test_rate_and_concurrency_apply_to_each_side():
    versions = Versions(lambda *_: Response(200, RIGHT.content, 0.5))
    await versions.compare(rate=10, concurrency=3)
    times = [at for side, _, at in versions.calls if side == STABLE]
    assert min(later - at for at, later in itertools.pairwise(times)) > 0.099
    assert versions.most_open == 6


async def test_the_timeout_leaves_no_request_open():
    versions = Versions(lambda _, line, _at: Response(200, seconds=999) if line == 9 else RIGHT)
    found = await versions.compare(seconds=5)
    assert (found.result, versions.open) == (Result.INCONCLUSIVE, 0)
    assert found.reason == "stopped after 9 of 30: the timeout of 5s has passed"


async def test_an_error_of_the_caller_leaves_no_request_open():
    versions = Versions(lambda side, line, _: [RIGHT][side if line == 5 else 0])
    with pytest.raises(IndexError):
        await versions.compare()
    assert versions.open == 0


@pytest.mark.parametrize(
    ("status", "cause", "compared"),
    [(403, Cause.CREDENTIALS, 3), (308, Cause.REDIRECT, 3), (500, Cause.BODY, 10)],
)
async def test_a_stable_version_that_rejects_everything_stops_the_run(status, cause, compared):
    versions = Versions(lambda *_: Response(status))
    found = await versions.compare(1000)
    assert (found.result, found.cause) == (Result.INCONCLUSIVE, cause)
    assert versions.tally.compared == compared


async def test_noise_is_measured_on_a_sample_of_the_differing_requests():
    def answer(side, line, at):
        value = len(versions.calls) if line % 4 == 0 else side
        return Response(200, json.dumps({"predictions": [value]}).encode())

    versions = Versions(answer)
    assert (await versions.compare(100)).result is Result.DIFFERS
    assert versions.tally.noise == (20, 15)


async def test_a_wrong_address_is_tried_only_once():
    versions = Versions(lambda *_: Response(0, failure="connection refused"))
    assert (await versions.compare()).cause is Cause.UNREACHABLE
    assert len(versions.calls) == 2


@pytest.mark.parametrize("start_seconds", [(20, 50), (200, 70), (70, 200)])
async def test_two_cold_versions_do_not_take_turns_scaling_to_zero(start_seconds):
    idle_seconds, response_seconds = 6, 60
    busy_until, ready_at, starts = {}, {}, []

    def scale_from_zero(side, line, at):
        if side not in busy_until or at > busy_until[side] + idle_seconds:
            ready_at[side] = at + start_seconds[side]
            starts.append(side)
        seconds = min(max(ready_at[side] - at, 0.01), response_seconds)
        busy_until[side] = at + seconds
        if seconds == response_seconds:
            return Response(0, seconds=seconds, is_timeout=True)
        return Response(200, RIGHT.content, seconds)

    assert (await Versions(scale_from_zero).compare()).result is Result.PASSED
    assert starts == [STABLE, CANARY]
