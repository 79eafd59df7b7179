"""Serve Envoy's external processing protocol (ext_proc).

Envoy opens a gRPC stream for each request and pauses the request until the activator names an
endpoint. The stream stays open until the response ends, so open streams are the exact concurrency.
Bodies never leave Envoy.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from http import HTTPStatus
from types import MappingProxyType
from typing import Any, NamedTuple

import grpc
from envoy.service.ext_proc.v3.external_processor_pb2 import ProcessingRequest, ProcessingResponse

from ingressctl.core.autoscaling import interface
from ingressctl.core.serving import activator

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
_NO_HEADERS: Mapping[str, str] = MappingProxyType({})


class Target(NamedTuple):
    """Where and how Envoy forwards a request. A header with an empty value is removed."""

    endpoint: str
    is_h2c: bool = False
    headers: Mapping[str, str] = _NO_HEADERS


class Request:
    """A request that Envoy has paused. Its handler is cancelled if the client disconnects."""

    __slots__ = ("_stream", "headers", "metadata")

    def __init__(self, stream: Any, message: ProcessingRequest) -> None:
        self._stream = stream
        self.metadata: dict[str, str] = dict(stream.invocation_metadata())
        """Values from Envoy's configuration, which no client can set."""

        self.headers: dict[str, str] = {}
        """The headers that Envoy passes on, in lower case. Repeated ones are joined by commas."""

        for header in message.request_headers.headers.headers:
            value, earlier = header.raw_value.decode("latin-1"), self.headers.get(header.key)
            self.headers[header.key] = value if earlier is None else f"{earlier},{value}"

    async def forward(self, target: Target, *, reports_start: bool = False) -> None:
        """Send the request on. `reports_start` adds an event for the response's headers."""
        response = ProcessingResponse(
            request_headers={
                "response": {
                    "header_mutation": _build_mutation(target.headers),
                    "clear_route_cache": target.is_h2c,
                }
            }
        )
        response.dynamic_metadata[interface.ENDPOINT_NAMESPACE] = {
            interface.ENDPOINT_KEY: target.endpoint,
            activator.H2C_KEY: target.is_h2c,
        }
        if reports_start:
            mode = response.mode_override
            mode.response_header_mode = mode.response_trailer_mode = mode.SEND
        await self._stream.write(response)

    async def wait_for_event(self) -> bool:
        """Wait for the response's headers or trailers and let them pass. False means its end."""
        message = await self._stream.read()
        if message is grpc.aio.EOF:
            return False
        await self._stream.write(ProcessingResponse(**{message.WhichOneof("request"): {}}))
        return True

    async def respond(
        self, status: HTTPStatus, body: str = "", headers: Mapping[str, str] = _NO_HEADERS
    ) -> None:
        """Answer the client. If the response has started, Envoy resets it instead."""
        response = ProcessingResponse(
            immediate_response={
                "status": {"code": status.value},
                "headers": _build_mutation(headers),
                "body": body.encode(),
            }
        )
        if status in _GRPC_CODES:
            response.immediate_response.grpc_status.status = _GRPC_CODES[status].value[0]
        await self._stream.write(response)


def _build_mutation(headers: Mapping[str, str]) -> dict[str, Any]:
    return {
        "set_headers": [
            {
                "header": {"key": name, "raw_value": value.encode("latin-1")},
                "append_action": "OVERWRITE_IF_EXISTS_OR_ADD",
            }
            for name, value in headers.items()
            if value
        ],
        "remove_headers": [name for name, value in headers.items() if not value],
    }


class ProcessorServer:
    """Calls `handle` for each request that Envoy receives."""

    def __init__(self, handle: Callable[[Request], Awaitable[None]]) -> None:
        self._handle = handle
        self._server: grpc.aio.Server | None = None

    async def start(self, address: str) -> None:
        """Accept Envoy's connections on ``unix:PATH`` or ``HOST:PORT``."""
        handler = grpc.stream_stream_rpc_method_handler(
            self._process, ProcessingRequest.FromString, ProcessingResponse.SerializeToString
        )
        service = grpc.method_handlers_generic_handler(_SERVICE, {"Process": handler})
        self._server = grpc.aio.server(handlers=(service,), options=_OPTIONS)
        self._server.add_insecure_port(address)
        await self._server.start()

    async def stop(self) -> None:
        """End all requests."""
        if self._server is not None:
            await self._server.stop(None)

    async def _process(self, _: object, stream: Any) -> None:
        message = await stream.read()
        if message is not grpc.aio.EOF:
            request = Request(stream, message)
            del message
            await self._handle(request)
