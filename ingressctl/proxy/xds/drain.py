"""Detect when a cluster that lost its routes has no more requests in flight.

Envoy reports in-flight requests through the Load Reporting Service (LRS), over its existing
connection. Reports are requested only while a cluster is draining. If an Envoy sends none, its
clusters are considered drained after `settle` seconds.
"""

import asyncio
import contextlib
import time
from collections.abc import AsyncIterator, Iterable, Mapping

import grpc
from envoy.service.load_stats.v3 import lrs_pb2

from ingressctl.proxy.xds.server import XdsServer

SERVICE = "envoy.service.load_stats.v3.LoadReportingService"
METHOD = "StreamLoadStats"
INTERVAL = 1.0
IDLE_INTERVAL = 3600
IDLE_REPORTS_REQUIRED = 2
"""Consecutive reports with no requests. The first may predate the removal of the last route."""

MAX_DRAIN_SECONDS = 900.0
"""Requests that run longer than this no longer delay the removal of their backend."""


class LoadReportStream:
    """The state of one Envoy's LRS stream."""

    def __init__(self) -> None:
        self.node = ""
        self.wake = asyncio.Event()
        self._idle_reports: dict[str, int] = {}

    @property
    def watched(self) -> tuple[str, ...]:
        """The clusters for which reports are requested."""
        return tuple(sorted(self._idle_reports))

    def watch(self, clusters: Iterable[str]) -> None:
        """Request reports for exactly these clusters."""
        counts = {name: self._idle_reports.get(name, 0) for name in clusters}
        if counts.keys() != self._idle_reports.keys():
            self.wake.set()
        self._idle_reports = counts

    def handle_report(self, in_flight: Mapping[str, int]) -> None:
        """Record the in-flight requests by cluster. An omitted cluster has none."""
        for name, count in self._idle_reports.items():
            self._idle_reports[name] = 0 if in_flight.get(name) else count + 1

    def list_drained(self) -> tuple[str, ...]:
        """Return the clusters that have no requests left."""
        return tuple(
            name for name, count in self._idle_reports.items() if count >= IDLE_REPORTS_REQUIRED
        )


class DrainMonitor:
    """Releases an xDS server's draining clusters once their requests have finished."""

    def __init__(self, settle: float) -> None:
        self._settle = settle
        self._streams: dict[LoadReportStream, None] = {}
        self._since: dict[tuple[str, str], float] = {}
        handler = grpc.stream_stream_rpc_method_handler(self._handle_stream)
        self.handler = grpc.method_handlers_generic_handler(SERVICE, {METHOD: handler})

    async def run(self, server: XdsServer) -> None:
        """Check the server periodically until cancelled."""
        while True:
            await asyncio.sleep(INTERVAL / 4)
            self.check(server)

    def check(self, server: XdsServer) -> None:
        """Request reports for draining clusters and release the drained ones."""
        now = time.monotonic()
        draining = dict(server.list_draining())
        present = {(node, name) for node, clusters in draining.items() for name in clusters}
        self._since = {key: self._since.get(key, now) for key in present}
        for stream in self._streams:
            stream.watch(draining.get(stream.node, ()))
        for node, clusters in draining.items():
            drained = self._find_drained(node, clusters, now)
            if drained:
                server.mark_drained(node, drained)

    def _find_drained(self, node: str, clusters: Iterable[str], now: float) -> set[str]:
        streams = [stream for stream in self._streams if stream.node == node]
        limit = MAX_DRAIN_SECONDS if streams else self._settle
        timed_out = {name for name in clusters if now - self._since[node, name] >= limit}
        return timed_out.union(*(stream.list_drained() for stream in streams))

    async def _handle_stream(
        self, requests: AsyncIterator[bytes], context: grpc.aio.ServicerContext
    ) -> None:
        stream = LoadReportStream()
        self._streams[stream] = None
        reader = asyncio.create_task(self._read(stream, requests))
        try:
            while not reader.done():
                await stream.wake.wait()
                stream.wake.clear()
                await context.write(_build_response(stream.watched).SerializeToString())
        finally:
            del self._streams[stream]
            reader.cancel()
            with contextlib.suppress(asyncio.CancelledError, grpc.RpcError):
                await reader

    async def _read(self, stream: LoadReportStream, requests: AsyncIterator[bytes]) -> None:
        try:
            async for raw in requests:
                report = lrs_pb2.LoadStatsRequest.FromString(raw)
                stream.node = report.node.id or stream.node
                stream.handle_report(_count_in_flight(report))
        finally:
            stream.wake.set()


def _build_response(clusters: tuple[str, ...]) -> lrs_pb2.LoadStatsResponse:
    """Build the LRS message that requests reports, or pauses them if `clusters` is empty."""
    response = lrs_pb2.LoadStatsResponse(clusters=clusters)
    response.load_reporting_interval.FromMilliseconds(
        round(1000 * (INTERVAL if clusters else IDLE_INTERVAL))
    )
    return response


def _count_in_flight(report: lrs_pb2.LoadStatsRequest) -> dict[str, int]:
    return {
        stats.cluster_name: sum(
            locality.total_requests_in_progress for locality in stats.upstream_locality_stats
        )
        for stats in report.cluster_stats
    }
