"""Connect the requests of a revision under `up --run` to its throttler and its autoscaler."""

import asyncio
import time
from collections.abc import Sequence

from ingressctl.core.results.scaling import ScalingSpec
from ingressctl.dataplane.activator.admission import Admission
from ingressctl.dataplane.activator.ext_proc import Request, Target
from ingressctl.dataplane.activator.throttler import MAX_REQUESTS, Throttler
from ingressctl.extensions.autoscaling.autoscaler import Autoscaler
from ingressctl.extensions.autoscaling.interface import ScaleHandler
from ingressctl.extensions.serving.activator.state import Timeouts


class ActiveRevision:
    """Implements `interface.Revision`, and serves the revision's requests."""

    def __init__(self, name: str, spec: ScalingSpec, on_scale: ScaleHandler) -> None:
        self._name = name
        self._throttler = Throttler(MAX_REQUESTS)
        self._autoscaler = Autoscaler(spec, ready=0, now=time.monotonic())
        self._on_scale = on_scale
        self._reported = 0
        asyncio.get_running_loop().call_soon(self._report_scale)

    def update(self, spec: ScalingSpec) -> None:
        """Apply new settings."""
        self._autoscaler.update(spec)
        self.set_endpoints(self._throttler.endpoints)

    def set_endpoints(self, endpoints: Sequence[str]) -> None:
        """Replace the ready endpoints."""
        self._throttler.configure(endpoints, self._autoscaler.spec.container_concurrency)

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

    async def serve(self, request: Request) -> None:
        """Serve a request and count it as load."""
        self._autoscaler.start_request(time.monotonic())
        try:
            self._report_scale()
            spec = self._autoscaler.spec
            timeouts = Timeouts(spec.timeout, spec.stream_timeout, has_queue_proxy=False)
            admission = Admission(self._throttler, timeouts)
            await admission.serve(request, self._name, Target)
        finally:
            self._autoscaler.meter.end_request(time.monotonic())

    def _report_scale(self) -> None:
        desired = self._autoscaler.desired
        if desired.replicas != self._reported:
            self._reported = desired.replicas
            self._on_scale(desired)
