"""Handle the requests that the activator's Envoy receives."""

import asyncio
import random
import time
from collections.abc import Callable
from dataclasses import dataclass
from http import HTTPStatus

from ingressctl.dataplane.activator.admission import Admission
from ingressctl.dataplane.activator.ext_proc import Request, Target
from ingressctl.dataplane.activator.grpc_server import Call
from ingressctl.dataplane.activator.in_cluster.read_ahead import ReadAheadRequest
from ingressctl.dataplane.activator.in_cluster.revision_pods import RevisionPods
from ingressctl.dataplane.activator.in_cluster.revision_table import DELETED, RevisionTable
from ingressctl.dataplane.activator.throttler import UnavailableError
from ingressctl.extensions.serving.activator import header_protocol, sidecar
from ingressctl.extensions.serving.activator.header_protocol import REQUEST_ID, Headers, Reply
from ingressctl.extensions.serving.activator.state import RevisionKey, RevisionState

_NOT_SYNCED = "the activator has not listed the cluster's revisions yet"
_MAX_RETRIES = 5


@dataclass(slots=True)
class _OpenRequest:
    key: RevisionKey
    pods: RevisionPods
    admission: Admission
    request: Request
    retries: int = 0


class RequestHandler:
    """Answers probes, and passes other requests through their revision's queue.

    `on_request` is called for each request that names an existing revision.
    """

    def __init__(
        self, table: RevisionTable, on_request: Callable[[RevisionKey, RevisionPods, Headers], None]
    ) -> None:
        self._table, self._on_request = table, on_request
        self._source, self._budget, self._metrics = table.source, table.budget, table.metrics
        self._open: dict[str, _OpenRequest] = {}
        self._last_arrival = time.monotonic()
        self.is_draining = False

    def is_idle_for(self, seconds: float) -> bool:
        """Return whether no request is open, and none has arrived for this long."""
        return not self._open and time.monotonic() - self._last_arrival >= seconds

    async def handle(self, call: Call) -> None:
        """Serve a request until its response ends."""
        request = await Request.receive(call)
        if sidecar.RETRY_METADATA in call.metadata:
            await self._retry(request)
            return
        if sidecar.READ_AHEAD_METADATA in call.metadata:
            await self._hold_read_ahead(request)
            return
        if sidecar.FALLBACK_METADATA in call.metadata:
            await self._serve_fallback(request, is_retry=True)
            return
        if sidecar.OVERFLOW_METADATA in call.metadata:
            await self._serve_fallback(request, is_retry=False)
            return
        found = header_protocol.answer_probe(request.headers, self._explain_unready())
        route = (
            found
            or header_protocol.refuse_tunnel(request.headers)
            or self._find_revision(request.headers)
        )
        if isinstance(route, Reply):
            request.respond(*route)
            return
        key, pods = route
        self._on_request(key, pods, request.headers)
        self._table.reporter.start_request(key)
        try:
            await self._serve(request, key, pods)
        finally:
            self._table.reporter.end_request(key)

    async def _serve_fallback(self, request: Request, *, is_retry: bool) -> None:
        """Serve a warm request that found no slot or could not connect. Envoy counts it as load.

        A pod that failed is unknown, but is dropped once a request from this queue fails there too.
        """
        key = header_protocol.read_warm_revision(request.headers)
        if (pods := self._table.get(key)) is None:
            cause = DELETED if self._source.is_synced else _NOT_SYNCED
            request.respond(HTTPStatus.SERVICE_UNAVAILABLE, f"{key}: {cause}")
            return
        if is_retry:
            self._metrics.retries.labels(*key).inc()
        pods.fallbacks += 1
        try:
            await self._serve(request, key, pods)
        finally:
            pods.fallbacks -= 1

    def _explain_unready(self) -> str:
        if self.is_draining:
            return "the activator is shutting down"
        return "" if self._source.is_synced else _NOT_SYNCED

    def _find_revision(self, headers: Headers) -> tuple[RevisionKey, RevisionPods] | Reply:
        """Return the revision that a request names, or the error response.

        The Host and the revision headers must agree, because a gateway that routes to a revision's
        Service may pass on a client's own headers.
        """
        by_host = header_protocol.read_revision_host(headers)
        key = header_protocol.read_revision_headers(headers) or by_host
        if by_host and by_host != key and self._source.get(by_host):
            reply = Reply(HTTPStatus.BAD_REQUEST, "the Host and headers name different revisions")
        elif key and (pods := self._table.get(key)):
            return key, pods
        elif not self._source.is_synced:
            reply = Reply(HTTPStatus.SERVICE_UNAVAILABLE, _NOT_SYNCED)
        else:
            reply = header_protocol.build_not_found(key)
        self._metrics.unrouted.inc()
        return reply

    async def _serve(self, request: Request, key: RevisionKey, pods: RevisionPods) -> None:
        arrived = self._last_arrival = time.monotonic()
        try:
            will_wait = not pods.throttler.has_free_slot
            reservation = self._budget.reserve(key, request, will_wait=will_wait)
        except UnavailableError as error:
            request.respond(HTTPStatus.SERVICE_UNAVAILABLE, f"{key}: {error}")
            self._metrics.count_requests(key, "unavailable")
            return
        request_id = f"{sidecar.HELD_SCOPE}{sidecar.SCOPE_END}{random.getrandbits(64):016x}"
        if reservation.read_ahead:
            request = ReadAheadRequest(request, request_id, reservation.read_ahead)

        def build_target(endpoint: str) -> Target:
            now = time.monotonic()
            self._metrics.hold_seconds.observe(now - arrived)
            if pods.cold_since is not None:
                self._metrics.record_cold_start(key, now - pods.cold_since)
                pods.cold_since = None
            return _build_target(request.headers, request_id, endpoint, pods.state)

        admission = Admission(pods.throttler, pods.state.spec.timeouts)
        self._open[request_id] = _OpenRequest(key, pods, admission, request)
        pods.record_arrival(arrived)
        pods.start_probing()
        try:
            await admission.serve(request, str(key), build_target)
        finally:
            del self._open[request_id]
            self._budget.release(key, reservation)
            if self._table.get(key) is pods:
                self._metrics.count_requests(key, admission.result)

    async def _hold_read_ahead(self, request: Request) -> None:
        original = self._open.get(request.headers.get(REQUEST_ID, ""))
        if original and isinstance(original.request, ReadAheadRequest):
            await original.request.serve_second_stream(request)
        else:  # the first stream has sent the cause, which a second response could overtake
            await asyncio.Future()

    async def _retry(self, request: Request) -> None:
        """Find another pod. The request's first stream still holds its slot and its deadline."""
        request_id = request.headers.get(REQUEST_ID, "")
        original = self._open.get(request_id)
        if original is None or not original.admission.endpoint:
            request.respond(HTTPStatus.SERVICE_UNAVAILABLE, "the request has ended")
            return
        key, pods, admission = original.key, original.pods, original.admission
        if self._table.get(key) is not pods:
            request.respond(HTTPStatus.SERVICE_UNAVAILABLE, f"{key}: {DELETED}")
            return
        pods.report_connect_failure(admission.endpoint)
        self._metrics.retries.labels(*key).inc()
        original.retries += 1
        if original.retries > _MAX_RETRIES:
            cause = f"could not connect to a replica in {original.retries} attempts"
            request.respond(HTTPStatus.BAD_GATEWAY, f"{key}: {cause}")
            return
        try:
            await admission.reassign()
        except UnavailableError as error:
            request.respond(HTTPStatus.SERVICE_UNAVAILABLE, f"{key}: {error}")
            return
        request.forward(_build_target(request.headers, request_id, admission.endpoint, pods.state))


def _build_target(headers: Headers, request_id: str, endpoint: str, state: RevisionState) -> Target:
    """Choose the protocol and headers with which a request is forwarded to an endpoint.

    An upgrade always uses HTTP/1, because the queue-proxy has no WebSocket over HTTP/2.
    """
    changes = header_protocol.build_forwarded_headers(headers, endpoint, state)
    is_h2c = state.spec.is_h2c and header_protocol.UPGRADE not in headers
    return Target(endpoint, is_h2c, changes, request_id)
