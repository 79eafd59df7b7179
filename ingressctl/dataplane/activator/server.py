"""Serve Envoy's external processing protocol (ext_proc).

Envoy opens a gRPC stream for each request and pauses the request until the activator names an
endpoint. The stream stays open until the response ends, so open streams are the exact concurrency.
Bodies never leave Envoy.
"""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import time
from http import HTTPStatus
from typing import Any

import grpc
from envoy.service.ext_proc.v3.external_processor_pb2 import ProcessingRequest, ProcessingResponse

from ingressctl.core.autoscaling import interface
from ingressctl.core.autoscaling.decision import TICK_SECONDS
from ingressctl.core.autoscaling.spec import ScalingSpec
from ingressctl.dataplane.activator.revision import ActiveRevision, DeadlineError
from ingressctl.dataplane.activator.throttler import UnavailableError

_SERVICE = "envoy.service.ext_proc.v3.ExternalProcessor"
_MAX_BACKLOG = 1_000_000
_OPTIONS = (
    # By default gRPC cancels streams once 1,000 wait to be accepted, which a burst exceeds.
    ("grpc.server.max_pending_requests", _MAX_BACKLOG),
    ("grpc.server.max_pending_requests_hard_limit", _MAX_BACKLOG),
)
_GRPC_CODES = {
    HTTPStatus.SERVICE_UNAVAILABLE: grpc.StatusCode.UNAVAILABLE,
    HTTPStatus.GATEWAY_TIMEOUT: grpc.StatusCode.DEADLINE_EXCEEDED,
}


class ActivatorServer:
    """Implements `interface.Activator`."""

    def __init__(self) -> None:
        self._revisions: dict[str, ActiveRevision] = {}
        self._server: grpc.aio.Server | None = None
        self._ticker: asyncio.Task[None] | None = None

    async def start(self, address: str) -> None:
        """Accept Envoy's connections and start scaling."""
        handler = grpc.stream_stream_rpc_method_handler(
            self._process, ProcessingRequest.FromString, ProcessingResponse.SerializeToString
        )
        service = grpc.method_handlers_generic_handler(_SERVICE, {"Process": handler})
        self._server = grpc.aio.server(handlers=(service,), options=_OPTIONS)
        self._server.add_insecure_port(address)
        await self._server.start()
        self._ticker = asyncio.create_task(self._tick())

    def add_revision(
        self, name: str, spec: ScalingSpec, on_scale: interface.ScaleHandler
    ) -> interface.Revision:
        """Serve a revision that has no replicas."""
        revision = self._revisions[name] = ActiveRevision(spec, on_scale)
        return revision

    async def stop(self) -> None:
        """End all requests and stop scaling."""
        if self._server is None or self._ticker is None:
            return
        self._ticker.cancel()
        await self._server.stop(None)
        with contextlib.suppress(asyncio.CancelledError):
            await self._ticker

    async def _tick(self) -> None:
        for second in itertools.count(1):
            await asyncio.sleep(1 - time.monotonic() % 1)
            now = time.monotonic()
            for revision in self._revisions.values():
                revision.sample(now)
                if second % TICK_SECONDS == 0:
                    revision.decide(now)

    async def _process(self, _: object, stream: Any) -> None:
        name = dict(stream.invocation_metadata()).get(interface.REVISION_METADATA, "")
        if await stream.read() is grpc.aio.EOF:
            return
        try:
            await self._serve(name, stream)
        except UnavailableError as error:
            await stream.write(_build_error(HTTPStatus.SERVICE_UNAVAILABLE, f"{name}: {error}"))
        except DeadlineError as error:
            # If the response has started, Envoy resets it, so that the client sees the failure.
            await stream.write(_build_error(HTTPStatus.GATEWAY_TIMEOUT, f"{name}: {error}"))

    async def _serve(self, name: str, stream: Any) -> None:
        if name not in self._revisions:
            raise UnavailableError("unknown revision")
        async with self._revisions[name].admit() as endpoint:
            await stream.write(_build_release(endpoint))
            while await stream.read() is not grpc.aio.EOF:
                await stream.write(ProcessingResponse(response_trailers={}))


def _build_release(endpoint: str) -> ProcessingResponse:
    response = ProcessingResponse(request_headers={})
    response.dynamic_metadata[interface.ENDPOINT_NAMESPACE] = {interface.ENDPOINT_KEY: endpoint}
    return response


def _build_error(status: HTTPStatus, cause: str) -> ProcessingResponse:
    return ProcessingResponse(
        immediate_response={
            "status": {"code": status.value},
            "grpc_status": {"status": _GRPC_CODES[status].value[0]},
            "body": cause.encode(),
        }
    )
