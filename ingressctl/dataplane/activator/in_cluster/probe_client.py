"""Ask a queue-proxy whether its pod can serve requests.

Each starting pod is probed at least 20 times a second, for which aiohttp needs twice the CPU time.
"""

import asyncio
import contextlib
from http import HTTPStatus

import httptools

from ingressctl.extensions.serving.activator import header_protocol
from ingressctl.extensions.serving.activator.backends import ProbeOutcome
from ingressctl.extensions.serving.activator.state import RevisionState

_CONNECT_SECONDS = 0.3
_TOTAL_SECONDS = 11
"""A queue-proxy holds a probe for up to 10 s, and answers as soon as its container is ready."""

_MAX_RESPONSE_BYTES = 16 << 10
_NAME = "queue"
_MESH_ERRORS = (HTTPStatus.BAD_GATEWAY, HTTPStatus.SERVICE_UNAVAILABLE)


class _Response:
    """Receives the callbacks of a parser."""

    body = b""
    is_complete = False

    def on_body(self, data: bytes) -> None:
        self.body += data

    def on_message_complete(self) -> None:
        self.is_complete = True


async def probe(address: str, state: RevisionState) -> ProbeOutcome:
    """Probe an address of the revision on a new connection, as its first request will use one."""
    headers = {
        "Host": address,
        "User-Agent": "Knative-Activator-Probe",
        header_protocol.PROBE: _NAME,
    }
    if state.mesh.is_passthrough and state.service.host:
        headers |= {"Host": state.service.host, header_protocol.PASSTHROUGH: "true"}
    fields = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
    request = f"GET /healthz HTTP/1.1\r\n{fields}Connection: close\r\n\r\n"
    try:
        async with asyncio.timeout(_TOTAL_SECONDS):
            status, body = await _send(address, request.encode())
    except (
        OSError,
        ValueError,
        OverflowError,
        httptools.HttpParserError,
        httptools.HttpParserUpgrade,
    ):
        return ProbeOutcome.UNREACHABLE
    if status == HTTPStatus.OK and body == _NAME.encode():
        return ProbeOutcome.HEALTHY
    is_answered = status and status not in _MESH_ERRORS
    return ProbeOutcome.UNHEALTHY if is_answered else ProbeOutcome.UNREACHABLE


async def _send(address: str, request: bytes) -> tuple[int, bytes]:
    """Return the status, which is 0 without a response, and the start of the body."""
    host, _, port = address.rpartition(":")
    async with asyncio.timeout(_CONNECT_SECONDS):
        reader, writer = await asyncio.open_connection(host.strip("[]"), int(port))
    with contextlib.closing(writer):
        writer.write(request)
        response, remaining = _Response(), _MAX_RESPONSE_BYTES
        parser = httptools.HttpResponseParser(response)
        while not response.is_complete and (data := await reader.read(remaining)):
            remaining -= len(data)
            parser.feed_data(data)
    return parser.get_status_code(), response.body
