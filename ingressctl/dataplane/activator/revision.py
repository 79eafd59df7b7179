"""Connect one revision's requests to its throttler and its autoscaler."""

from __future__ import annotations

import asyncio
import contextlib
import time
from collections.abc import AsyncIterator, Sequence

from ingressctl.core.autoscaling.autoscaler import Autoscaler
from ingressctl.core.autoscaling.interface import ScaleHandler
from ingressctl.core.autoscaling.spec import ScalingSpec
from ingressctl.dataplane.activator.throttler import Throttler

QUEUE_DEPTH = 10_000

_HOLD_MARGIN = 0.1
_MAX_HOLD_MARGIN_SECONDS = 1
"""A held request expires slightly early, or the route's equal timeout would hide the cause."""


class DeadlineError(Exception):
    """A request exceeded the revision's timeout. The message is the cause, for the client."""


class ActiveRevision:
    """Implements `interface.Revision`, and admits the revision's requests."""

    def __init__(self, spec: ScalingSpec, on_scale: ScaleHandler) -> None:
        self._throttler = Throttler(spec.container_concurrency, QUEUE_DEPTH)
        self._autoscaler = Autoscaler(spec, ready=0, now=time.monotonic())
        self._on_scale = on_scale
        self._reported = 0
        asyncio.get_running_loop().call_soon(self._report_scale)

    def update(self, spec: ScalingSpec) -> None:
        """Apply new settings."""
        self._autoscaler.update(spec)
        self._throttler.set_limit(spec.container_concurrency)

    def set_endpoints(self, endpoints: Sequence[str]) -> None:
        """Replace the ready endpoints."""
        self._throttler.set_endpoints(endpoints)

    async def wait_until_drained(self, endpoint: str) -> None:
        """Wait until a removed endpoint has no requests."""
        await self._throttler.wait_until_drained(endpoint)

    def reject_waiting(self, cause: str) -> None:
        """Fail the held requests."""
        self._throttler.reject_waiting(cause)

    def sample(self, now: float) -> None:
        """Record the current load."""
        self._autoscaler.sample(now)

    def decide(self, now: float) -> None:
        """Recompute the desired scale and report a change."""
        self._autoscaler.decide(ready=len(self._throttler.endpoints), now=now)
        self._report_scale()

    @contextlib.asynccontextmanager
    async def admit(self) -> AsyncIterator[str]:
        """Wait for an endpoint, and occupy one of its slots until the block ends.

        The timeout covers both. Raises UnavailableError or DeadlineError.
        """
        arrived, timeout = time.monotonic(), self._autoscaler.spec.timeout
        self._autoscaler.start_request(arrived)
        endpoint = None
        try:
            self._report_scale()
            margin = min(timeout * _HOLD_MARGIN, _MAX_HOLD_MARGIN_SECONDS)
            async with asyncio.timeout(timeout - margin):
                endpoint = await self._throttler.acquire()
            async with asyncio.timeout(arrived + timeout - time.monotonic()):
                yield endpoint
        except TimeoutError:
            cause = "the response did not finish" if endpoint else self._explain_wait()
            raise DeadlineError(f"request timeout ({timeout:g}s): {cause}") from None
        finally:
            self._autoscaler.meter.end_request(time.monotonic())
            if endpoint:
                self._throttler.release(endpoint)

    def _explain_wait(self) -> str:
        if not self._throttler.endpoints:
            return "no replica became ready"
        limit = self._autoscaler.spec.container_concurrency
        return f"every replica was at its containerConcurrency of {limit}"

    def _report_scale(self) -> None:
        desired = self._autoscaler.desired
        if desired.replicas != self._reported:
            self._reported = desired.replicas
            self._on_scale(desired)
