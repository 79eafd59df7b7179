"""Ask a queue-proxy whether its pod can serve requests.

Each starting pod is probed at least 20 times a second, for which aiohttp needs twice the CPU time.
"""

import asyncio
import contextlib
from collections.abc import Coroutine
from http import HTTPStatus

import httptools

from ingressctl.dataplane.activator.in_cluster.port_watcher import PortWatcher
from ingressctl.extensions.serving.activator import header_protocol
from ingressctl.extensions.serving.activator.backends import ProbeOutcome
from ingressctl.extensions.serving.activator.state import RevisionState

_CONNECT_SECONDS = 0.3
_RESPONSE_SECONDS = 11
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


async def probe(watcher: PortWatcher, address: str, state: RevisionState) -> ProbeOutcome:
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
    host, _, port = address.rpartition(":")
    host = host.strip("[]")
    try:
        async with asyncio.timeout(_CONNECT_SECONDS):
            reader, writer = await asyncio.open_connection(host, int(port))
    except OSError, ValueError, OverflowError:
        return ProbeOutcome.UNREACHABLE
    with contextlib.closing(writer):
        writer.write(request.encode())
        if state.spec.ready_port and address in state.pods.not_ready:
            return await _read_or_watch(reader, watcher.watch(host, state.spec.ready_port))
        return await _read_outcome(reader)


async def _read_or_watch(
    reader: asyncio.StreamReader, watch: Coroutine[None, None, bool]
) -> ProbeOutcome:
    """Return the queue-proxy's verdict, unless the model is seen to listen before that comes."""
    opened, outcome = asyncio.create_task(watch), asyncio.create_task(_read_outcome(reader))
    try:
        await asyncio.wait((opened, outcome), return_when=asyncio.FIRST_COMPLETED)
        return ProbeOutcome.HEALTHY if not outcome.done() and opened.result() else await outcome
    finally:
        opened.cancel()
        outcome.cancel()


async def _read_outcome(reader: asyncio.StreamReader) -> ProbeOutcome:
    response, remaining = _Response(), _MAX_RESPONSE_BYTES
    parser = httptools.HttpResponseParser(response)
    try:
        async with asyncio.timeout(_RESPONSE_SECONDS):
            while not response.is_complete and (data := await reader.read(remaining)):
                remaining -= len(data)
                parser.feed_data(data)
    except OSError, httptools.HttpParserError, httptools.HttpParserUpgrade:
        return ProbeOutcome.UNREACHABLE
    status = parser.get_status_code()
    if status == HTTPStatus.OK and response.body == _NAME.encode():
        return ProbeOutcome.HEALTHY
    is_answered = status and status not in _MESH_ERRORS
    return ProbeOutcome.UNHEALTHY if is_answered else ProbeOutcome.UNREACHABLE
