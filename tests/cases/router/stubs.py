"""Stub HTTP services for router cases, which record the requests they receive."""

import asyncio
import gzip
import json
import socket
from dataclasses import dataclass, field
from typing import Any

from tests.cases.router import http_reader

KEYS = frozenset("name path down status headers body text echo gzip delay close answers".split())


@dataclass
class RecordedCall:
    """A request, with the times of its arrival and its response."""

    service: str
    head: http_reader.MessageHead
    body: bytes
    began: float
    ended: float | None = None


@dataclass
class Services:
    """The stub services of a case and their calls in arrival order."""

    ports: dict[str, int] = field(default_factory=dict)
    calls: list[RecordedCall] = field(default_factory=list)
    _servers: list[asyncio.Server] = field(default_factory=list)
    _refusing: list[socket.socket] = field(default_factory=list)
    _written: dict[str, dict[str, Any]] = field(default_factory=dict)

    async def start(self, spec: list[dict[str, Any]]) -> None:
        """Start the services. Bind all ports first, since responses may refer to them."""
        listening: dict[str, socket.socket] = {}
        for service in spec:
            unknown = set(service) - KEYS
            assert not unknown, f"service {service['name']}: unknown keys {sorted(unknown)}"
            listening[service["name"]] = _bind_socket()
            self.ports[service["name"]] = listening[service["name"]].getsockname()[1]
            self._written[service["name"]] = service
        for service in spec:
            sock = listening[service["name"]]
            if service.get("down"):
                self._refusing.append(sock)  # stays bound, so that no other server gets its port
                continue
            self._servers.append(
                await asyncio.start_server(self._build_handler(service), sock=sock)
            )

    async def stop(self) -> None:
        """Close everything."""
        for server in (*self._servers, *self._refusing):
            server.close()

    def named(self, value: Any) -> Any:
        """Replace each {NAME} in a value with that service's host and port."""
        if isinstance(value, str):
            for name, port in self.ports.items():
                value = value.replace(f"{{{name}}}", f"127.0.0.1:{port}")
            return value
        if isinstance(value, dict):
            return {key: self.named(inner) for key, inner in value.items()}
        return [self.named(inner) for inner in value] if isinstance(value, list) else value

    def of(self, name: str) -> list[RecordedCall]:
        return [call for call in self.calls if call.service == name]

    def _build_handler(self, service: dict[str, Any]) -> Any:
        async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            try:
                while await self._handle_request(service, reader, writer):
                    pass
            except ConnectionError, asyncio.IncompleteReadError, asyncio.CancelledError:
                pass
            finally:
                writer.close()

        return serve

    async def _handle_request(
        self, service: dict[str, Any], reader: asyncio.StreamReader, writer: asyncio.StreamWriter
    ) -> bool:
        head = await http_reader.read_head(reader)
        if head is None:
            return False
        body = await http_reader.read_body(reader, head)
        clock = asyncio.get_running_loop().time
        call = RecordedCall(service["name"], head, body, clock())
        self.calls.append(call)
        response = self._choose_response(service)
        await asyncio.sleep(response.get("delay", 0))
        call.ended = clock()
        if response.get("close"):
            return False
        writer.write(_encode_response(response, body))
        await writer.drain()
        return True

    def _choose_response(self, service: dict[str, Any]) -> dict[str, Any]:
        responses = service.get("answers")
        if not responses:
            return self.named(service)
        index = min(len(self.of(service["name"])), len(responses)) - 1
        return self.named(responses[index])


def _bind_socket() -> socket.socket:
    sock = socket.socket()
    sock.bind(("127.0.0.1", 0))
    return sock


def _encode_response(response: dict[str, Any], request: bytes) -> bytes:
    body = encode_body(response, request)
    headers = dict(response.get("headers") or {})
    if response.get("gzip"):
        body = gzip.compress(body)
        headers["Content-Encoding"] = "gzip"
    headers["Content-Length"] = str(len(body))
    lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
    return f"HTTP/1.1 {response.get('status', 200)} X\r\n{lines}\r\n".encode() + body


def encode_body(spec: dict[str, Any], request: bytes = b"") -> bytes:
    """Encode the body that a case specifies for a request or response."""
    if "body" in spec:
        return json.dumps(spec["body"], separators=(",", ":"), ensure_ascii=False).encode()
    if "text" in spec:
        return str(spec["text"]).encode()
    return request if spec.get("echo") else b""
