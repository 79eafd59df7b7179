"""Speak Envoy's external processing protocol (ext_proc).

Envoy opens a gRPC stream for each request and pauses the request until the activator names an
endpoint. The stream stays open until the response ends, so open streams are the exact concurrency.
Bodies never leave Envoy.
"""

from collections.abc import Iterable, Mapping
from functools import cache, lru_cache
from http import HTTPStatus
from types import MappingProxyType
from typing import NamedTuple

from envoy.service.ext_proc.v3.external_processor_pb2 import (
    HeaderMutation,
    ProcessingRequest,
    ProcessingResponse,
)

from ingressctl.dataplane.activator.grpc_server import Call
from ingressctl.extensions.autoscaling import interface
from ingressctl.extensions.serving.activator import header_protocol, sidecar

_GRPC_UNAVAILABLE, _GRPC_DEADLINE_EXCEEDED = 14, 4
_GRPC_CODES = {
    HTTPStatus.SERVICE_UNAVAILABLE: _GRPC_UNAVAILABLE,
    HTTPStatus.GATEWAY_TIMEOUT: _GRPC_DEADLINE_EXCEEDED,
}
_NO_HEADERS: Mapping[str, str] = MappingProxyType({})
_MAX_CACHED_BYTES = 1024

_Pairs = tuple[tuple[str, object], ...]


class Target(NamedTuple):
    """A request's endpoint, protocol and header changes. An empty value removes a header."""

    endpoint: str
    is_h2c: bool = False
    headers: Mapping[str, str] = _NO_HEADERS
    request_id: str = ""


class Request:
    """A request that Envoy has paused.

    Its handler is cancelled when the response ends or the client disconnects.
    """

    __slots__ = ("call", "has_body", "headers")

    def __init__(self, call: Call, headers: dict[str, str], *, has_body: bool = False) -> None:
        self.call = call
        self.has_body = has_body
        self.headers = headers
        """The headers that Envoy passes on, in lower case. Repeated ones are joined by commas."""

    @staticmethod
    async def receive(call: Call) -> Request:
        """Read the request that a call is about."""
        message = ProcessingRequest.FromString(await call.read()).request_headers
        headers: dict[str, str] = {}
        for header in message.headers.headers[:]:
            name, value = header.key, header.raw_value.decode("latin-1")
            headers[name] = f"{headers[name]},{value}" if name in headers else value
        is_complete = message.end_of_stream or header_protocol.UPGRADE in headers
        return Request(call, headers, has_body=not is_complete)

    def forward(self, target: Target, *, reports_start: bool = False) -> None:
        """Send the request on. `reports_start` adds an event for the response's headers."""
        metadata = (interface.ENDPOINT_KEY, target.endpoint), (sidecar.H2C_KEY, target.is_h2c)
        self._resume(metadata, target.headers, target.request_id, reports_start=reports_start)

    def read_ahead(self, limit: int, request_id: str) -> None:
        """Make Envoy read up to `limit` bytes of the body, and ask again on another stream."""
        self._resume(((sidecar.READ_AHEAD_KEY, limit),), {}, request_id, reports_start=True)

    def _resume(
        self, metadata: _Pairs, headers: Mapping[str, str], request_id: str, *, reports_start: bool
    ) -> None:
        """Send Envoy the message that lets a held request continue.

        Encoding is slow and only the ID is new for each request, so the rest is cached.
        """
        is_small = sum(map(len, headers.values())) <= _MAX_CACHED_BYTES
        encode = _encode_resumption if is_small else _encode_resumption.__wrapped__
        message = encode(metadata, tuple(headers.items()), reports_start=reports_start)
        if request_id:  # protobuf merges concatenated messages
            before, after = _encode_around_id(len(request_id))
            message += before + request_id.encode("latin-1") + after
        self.call.write(message)

    async def pass_response_event(self) -> None:
        """Wait for the response's headers or trailers, and let them pass."""
        event = ProcessingRequest.FromString(await self.call.read()).WhichOneof("request")
        self.call.write(ProcessingResponse(**{event: {}}).SerializeToString())

    def respond(
        self, status: HTTPStatus, body: str = "", headers: Mapping[str, str] = _NO_HEADERS
    ) -> None:
        """Answer the client. If the response has started, Envoy resets it instead."""
        response = ProcessingResponse(
            immediate_response={"status": {"code": status.value}, "body": body.encode()}
        )
        _add_headers(response.immediate_response.headers, headers.items())
        if status in _GRPC_CODES:
            response.immediate_response.grpc_status.status = _GRPC_CODES[status]
        self.call.write(response.SerializeToString())


@lru_cache(maxsize=4096)
def _encode_resumption(
    metadata: _Pairs, headers: tuple[tuple[str, str], ...], *, reports_start: bool
) -> bytes:
    response = ProcessingResponse(request_headers={})
    _add_headers(response.request_headers.response.header_mutation, headers)
    response.dynamic_metadata[interface.ENDPOINT_NAMESPACE] = dict(metadata)
    if reports_start:
        mode = response.mode_override
        mode.response_header_mode = mode.response_trailer_mode = mode.SEND
    return bytes(response.SerializeToString())


@cache
def _encode_around_id(length: int) -> tuple[bytes, bytes]:
    """Return what precedes and follows the value in a message that sets the request ID."""
    response, placeholder = ProcessingResponse(), "\xff" * length
    mutation = response.request_headers.response.header_mutation
    _add_headers(mutation, [(header_protocol.REQUEST_ID, placeholder)])
    before, _, after = response.SerializeToString().rpartition(placeholder.encode("latin-1"))
    return before, after


def _add_headers(mutation: HeaderMutation, headers: Iterable[tuple[str, str]]) -> None:
    for name, value in headers:
        if value:
            option = mutation.set_headers.add()
            option.header.key, option.header.raw_value = name, value.encode("latin-1")
            option.append_action = option.OVERWRITE_IF_EXISTS_OR_ADD
        else:
            mutation.remove_headers.append(name)
