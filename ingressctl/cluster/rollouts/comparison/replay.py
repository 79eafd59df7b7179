"""Run one comparison: warm both sides up, send each request to both, and measure the noise.

The first request is also sent as a warm-up, which is not counted. While a version does not respond
or returns 502, 503 or 504, it gets more attempts, and the other version is kept from scaling to
zero. If the warm-up fails, or a version answers only 401 or 403, the result is inconclusive. If
answers differ, some of those requests are sent to the stable version twice more, which shows how
often it repeats its own answer.
"""

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable, Iterable, Iterator, Sequence
from http import HTTPStatus
from itertools import chain, cycle, islice
from typing import Protocol

from ingressctl.api.comparison import differences, verdict
from ingressctl.api.comparison.criteria import Criteria
from ingressctl.api.comparison.differences import Kind, Outcome
from ingressctl.api.comparison.listing import Listing
from ingressctl.api.comparison.requests import MAX_BODY_BYTES, Request
from ingressctl.api.comparison.responses import Response
from ingressctl.api.comparison.tally import Noise, Tally
from ingressctl.api.comparison.verdict import UNAVAILABLE_STATUSES, Cause, Verdict
from ingressctl.api.records import Record
from ingressctl.cluster.rollouts.comparison.pacing import CANARY, STABLE, Pacer, Send
from ingressctl.cluster.rollouts.comparison.worker import Worker, WorkerError
from ingressctl.cluster.tasks import cancel_all

__all__ = ["CANARY", "STABLE", "Bounds", "Listener", "Replay", "Send"]

WARM_UP_PAUSES = (0.25, 0.5, 1, 2, 4)
"""The seconds between the attempts to get a first response from a side that is starting."""

WARM_UP_SAMPLES = 3
"""The attempts take turns with this many requests, because a running model may fail on one."""

KEEP_WARM_SECONDS = 3.0
"""Half of the shortest idle time after which Knative scales a revision to zero."""

MAX_UNANSWERED = 20
"""The run stops after this many consecutive requests that a side ignored or throttled."""

MAX_REJECTED = 10
MAX_MISDIRECTED = 3
"""The run stops if the stable version fails this many of the first requests. It takes fewer to
recognize a wrong key or path, which do not depend on the body."""

NOISE_SAMPLE = 20

_UNANSWERED = (0, HTTPStatus.TOO_MANY_REQUESTS)


class Bounds(Record):
    """The requests in progress and per second on each side, and the time for the whole run."""

    concurrency: int = 4
    rate: float = 0
    seconds: float = 3600


class Listener(Protocol):
    """Receives the differences with their values, which a `Tally` does not keep."""

    def create_listing(self, request: Request) -> Listing:
        """Return how the differences of a request are written."""

    def record(self, request: Request, outcome: Outcome) -> None:
        """Handle the result for a request. The calls have the order of the input."""


class Replay:
    """One comparison. `tally` shows its progress, and cancelling `run` stops it."""

    def __init__(
        self,
        send: Send,
        criteria: Criteria,
        bounds: Bounds,
        worker: Worker,
        listener: Listener | None = None,
    ) -> None:
        self._criteria, self._bounds = criteria, bounds
        self._worker, self._listener = worker, listener
        self.pacer = Pacer(send, bounds.rate, bounds.seconds)
        self.tally = Tally()
        self._deadline: asyncio.Timeout | None = None
        self._stop_reason = f"the timeout of {bounds.seconds:g}s has passed"
        self._unanswered = 0
        self._noise_sample: list[Request] = []

    async def run(self, requests: Iterable[Request], count: int) -> Verdict:
        """Compare the responses to `count` requests. An exception from `send` is passed on."""
        tally = self.tally
        tally.requests = count
        try:
            async with asyncio.timeout(self._bounds.seconds) as self._deadline:
                tally.interruption = await self._compare_all(iter(requests))
                if not tally.interruption:
                    await self._measure_noise()
        except TimeoutError:
            if tally.compared < count:
                tally.interruption = self._stop_reason
        except WorkerError as error:
            if tally.compared < count:
                tally.interruption = str(error)
        finally:
            self._deadline = None
        return verdict.decide(tally, self._criteria)

    def stop(self, reason: str) -> None:
        """End a running comparison as its timeout would, so that `run` returns what it has."""
        if self._deadline and not self._deadline.expired():
            self._stop_reason = reason
            self._deadline.reschedule(0)

    async def _compare_all(self, requests: Iterator[Request]) -> str:
        """Return why the run stopped early, or "". A warm-up that succeeds is not counted."""
        samples = list(islice(requests, WARM_UP_SAMPLES))
        if not samples:
            return ""
        first = samples[0]
        responses = await self._warm_up(first, lambda side: self.pacer.send(side, first))
        # If both connections fail, the address or the network is wrong, and waiting will not help.
        if any(response.status or response.is_timeout for response in responses):
            responses = await self._warm_up(
                first, lambda side: self._wait_for_start(side, samples, responses[side])
            )
        if any(response.status in UNAVAILABLE_STATUSES for response in responses):
            await self._record(first, responses)
            return "the warm-up failed"
        return await self._compare_in_order(chain(samples, requests))

    async def _compare_in_order(self, requests: Iterator[Request]) -> str:
        pending: deque[tuple[Request, asyncio.Task[list[Response]]]] = deque()
        try:
            while True:
                for request in islice(requests, self._bounds.concurrency - len(pending)):
                    pending.append((request, asyncio.create_task(self._send_to_both(request))))
                if not pending:
                    return ""
                if reason := self._find_reason_to_stop():
                    return reason
                request, task = pending.popleft()
                await self._record(request, await task)
        finally:
            await cancel_all([task for _, task in pending])

    async def _warm_up(
        self, request: Request, call: Callable[[int], Awaitable[Response]]
    ) -> list[Response]:
        """Call both sides, and keep the faster one from scaling to zero while the other starts."""
        calls = [asyncio.ensure_future(call(side)) for side in (STABLE, CANARY)]

        async def keep_warm(side: int) -> None:
            await asyncio.wait([calls[side]])
            while not self.pacer.waits:  # under a rate limit, the other side needs every turn
                await asyncio.sleep(KEEP_WARM_SECONDS)
                await self.pacer.send(side, request)

        keepers = [asyncio.create_task(keep_warm(side)) for side in (STABLE, CANARY)]
        try:
            return await _gather(*calls)
        finally:
            await cancel_all(keepers)

    async def _wait_for_start(
        self, side: int, samples: Sequence[Request], response: Response
    ) -> Response:
        for seconds, request in zip(WARM_UP_PAUSES, cycle(reversed(samples))):
            if response.status not in UNAVAILABLE_STATUSES:
                break
            await asyncio.sleep(seconds)
            response = await self.pacer.send(side, request)
        return response

    async def _send_to_both(self, request: Request) -> list[Response]:
        return await _gather(self.pacer.send(STABLE, request), self.pacer.send(CANARY, request))

    async def _record(self, request: Request, responses: Sequence[Response]) -> None:
        listing = self._listener.create_listing(request) if self._listener else None
        outcome = await self._compare(responses, listing)
        self.tally.add(request, responses, outcome)
        if self._listener:
            self._listener.record(request, outcome)
        is_unanswered = any(
            response.status in _UNANSWERED or response.is_from_proxy for response in responses
        )
        self._unanswered = self._unanswered + 1 if is_unanswered else 0
        if outcome.kind is Kind.DIFFERS and len(self._noise_sample) < NOISE_SAMPLE:
            sample_bytes = sum(len(sampled.content) for sampled in self._noise_sample)
            if sample_bytes < MAX_BODY_BYTES:
                self._noise_sample.append(request)

    async def _compare(self, responses: Sequence[Response], listing: Listing | None) -> Outcome:
        size = sum(len(response.content) for response in responses)
        return await self._worker.run(
            size, differences.compare, *responses, self._criteria, listing
        )

    def _find_reason_to_stop(self) -> str:
        stable, compared = self.tally.sides[STABLE], self.tally.compared
        if compared and not stable.successes:
            is_misdirected = verdict.diagnose(stable) not in (Cause.BODY, None)
            if compared >= (MAX_MISDIRECTED if is_misdirected else MAX_REJECTED):
                return f"the stable version failed the first {compared} requests"
        if self._unanswered >= MAX_UNANSWERED:
            return f"{MAX_UNANSWERED} requests in a row got no response, or the status 429"
        return ""

    async def _measure_noise(self) -> None:
        """Send some differing requests to the stable version twice, and compare it with itself."""
        sampled = agreeing = 0
        sample = iter(self._noise_sample)
        while batch := list(islice(sample, self._bounds.concurrency)):
            for kind in await _gather(*map(self._repeat_on_stable, batch)):
                sampled += kind in (Kind.AGREES, Kind.DIFFERS)
                agreeing += kind is Kind.AGREES
            self.tally.noise = Noise(sampled, agreeing) if sampled else None

    async def _repeat_on_stable(self, request: Request) -> Kind:
        responses = [await self.pacer.send(STABLE, request) for _ in range(2)]
        return (await self._compare(responses, None)).kind


async def _gather[T](*calls: Awaitable[T]) -> list[T]:
    """Await all calls, and cancel the others as soon as one fails."""
    tasks = [asyncio.ensure_future(call) for call in calls]
    try:
        return await asyncio.gather(*tasks)
    finally:
        await cancel_all([task for task in tasks if not task.done()])
