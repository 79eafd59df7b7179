"""Step wrappers for retries, fallbacks, concurrency limits and timeouts.

A wrapper is only added to steps that configure it.
"""

import asyncio

from ingressctl.dataplane.http import wire
from ingressctl.dataplane.http.interfaces import CallMetrics, Response, UpstreamError
from ingressctl.dataplane.router.execution.concurrency import (
    ConcurrencyLimiter,
    SlotReleasingStream,
)
from ingressctl.dataplane.router.execution.steps import BaseCall, Payload, RequestContext, Step
from ingressctl.dataplane.router.messages import errors
from ingressctl.dataplane.router.messages.errors import NodeError


class RetryingCall:
    """Retries a call that never reached the step or returned a retryable status."""

    __slots__ = ("attempts", "backoff", "call", "series", "statuses")

    def __init__(
        self,
        call: BaseCall,
        *,
        attempts: int,
        backoff: float,
        statuses: frozenset[int],
        series: CallMetrics | None,
    ) -> None:
        self.call = call
        self.attempts = attempts
        self.backoff = backoff
        self.statuses = statuses
        self.series = series

    async def run(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Call the step, retrying with exponential backoff while the deadline allows."""
        delay = self.backoff
        for _ in range(self.attempts):
            try:
                response = await self.call.attempt(run, payload, stream=stream)
            except UpstreamError as error:
                if error.sent or error.failure == "late" or not self._has_time(run, delay):
                    raise errors.from_upstream_error(error, self.call.label) from None
            else:
                if response.status not in self.statuses or not self._has_time(run, delay):
                    return response
                await discard_response(response)
            await asyncio.sleep(delay)
            delay *= 2
            if self.series is not None:
                self.series.record_retry()
        return await self.call.run(run, payload, stream=stream)

    def _has_time(self, run: RequestContext, delay: float) -> bool:
        return run.deadline is None or asyncio.get_running_loop().time() + delay < run.deadline


class LimitedCall(BaseCall):
    """Limits the number of concurrent calls to a step."""

    __slots__ = ("call", "label", "limiter")

    def __init__(self, call: BaseCall, limiter: ConcurrencyLimiter) -> None:
        self.call = call
        self.limiter = limiter
        self.label = call.label

    async def attempt(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Acquire a slot, make the call, and release the slot when the response is complete."""
        if not await self.limiter.acquire(run.deadline):
            raise UpstreamError("late", "timed out waiting for a concurrency slot", sent=False)
        try:
            response = await self.call.attempt(run, payload, stream=stream)
        except BaseException:
            self.limiter.release()
            raise
        if response.stream is None:
            self.limiter.release()
        else:
            response.stream = SlotReleasingStream(response.stream, self.limiter)
        return response


class FallbackStep:
    """Calls a fallback when the primary step fails."""

    __slots__ = ("fallback", "series", "statuses", "step")

    def __init__(
        self, step: Step, fallback: Step, *, statuses: frozenset[int], series: CallMetrics | None
    ) -> None:
        self.step = step
        self.fallback = fallback
        self.statuses = statuses
        self.series = series

    async def run(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Run the step, then the fallback after an error, a 5xx or a retryable status."""
        try:
            response = await self.step.run(run, payload, stream=stream)
        except NodeError as error:
            if error.kind == "input":
                raise
        else:
            if response.status < 500 and response.status not in self.statuses:
                return response
            await discard_response(response)
        if self.series is not None:
            self.series.record_fallback()
        return await self.fallback.run(run, payload, stream=stream)


class TimeoutStep:
    """Applies a timeout to a step that targets a node."""

    __slots__ = ("seconds", "step")

    def __init__(self, step: Step, seconds: float) -> None:
        self.step = step
        self.seconds = seconds

    async def run(self, run: RequestContext, payload: Payload, *, stream: bool) -> Response:
        """Run the step with the earlier of its own deadline and the request's."""
        deadline = asyncio.get_running_loop().time() + self.seconds
        return await self.step.run(run.with_deadline(deadline), payload, stream=stream)


async def discard_response(response: Response) -> None:
    """Close the body stream of a response that will not be used."""
    if response.stream is not None:
        await wire.close_stream(response.stream)
