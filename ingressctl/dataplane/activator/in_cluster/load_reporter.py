"""Stream the activator's load to the autoscalers that are connected."""

import asyncio
import contextlib
import logging
import time
from collections.abc import Awaitable, Callable, Mapping

from aiohttp import web

from ingressctl.extensions.serving.activator import stats_stream
from ingressctl.extensions.serving.activator.load import LoadTracker
from ingressctl.extensions.serving.activator.state import RevisionKey
from ingressctl.extensions.serving.activator.warm_load import WarmLoad

_MAX_UNSENT_REPORTS = 2000

_log = logging.getLogger(__name__)


class LoadReporter:
    """Counts requests and publishes the reports. A client that stops reading is disconnected."""

    def __init__(self) -> None:
        self._tracker = LoadTracker(time.monotonic())
        self.clients: dict[asyncio.Queue[bytes], asyncio.Transport] = {}

    def start_request(self, key: RevisionKey) -> None:
        """Count a request, and report it at once if the revision was idle."""
        if report := self._tracker.start_request(key, time.monotonic()):
            self._publish(report)

    def end_request(self, key: RevisionKey) -> None:
        """Stop counting a request."""
        self._tracker.end_request(key, time.monotonic())

    def record_warm_load(self, loads: Mapping[RevisionKey, WarmLoad]) -> None:
        """Add the requests that Envoy forwards by itself to the next report."""
        self._tracker.record_warm_load(loads)

    async def run(self, prepare: Callable[[], Awaitable[None]]) -> None:
        """Call `prepare` and publish a report each period, until cancelled."""
        period = stats_stream.PERIOD_SECONDS
        while True:
            # Mid-second, so that jitter cannot move a report to the autoscaler's next bucket.
            await asyncio.sleep(period / 10)
            await asyncio.sleep((period / 2 - time.time()) % period)
            try:
                await prepare()
            except Exception:  # without reports, the autoscaler would start no pods
                _log.exception("internal error in the activator")
            self._publish(self._tracker.end_period(time.monotonic()))

    async def handle_stats(self, request: web.Request) -> web.StreamResponse:
        """Serve the stream until the client disconnects."""
        response = web.StreamResponse(headers={"Content-Type": "application/x-ndjson"})
        if request.transport is None:
            return response
        lines: asyncio.Queue[bytes] = asyncio.Queue(_MAX_UNSENT_REPORTS)
        lines.put_nowait(stats_stream.encode(self._tracker.take_snapshot()))
        self.clients[lines] = request.transport
        try:
            with contextlib.suppress(ConnectionError):
                await response.prepare(request)
                while True:
                    await response.write(await lines.get())
        finally:
            del self.clients[lines]
        return response

    def _publish(self, report: stats_stream.Report) -> None:
        line = stats_stream.encode(report)
        for lines, transport in self.clients.items():
            if lines.full():
                transport.abort()
            else:
                lines.put_nowait(line)
