"""Send the request of a router case verbatim and capture the response."""

import asyncio
import gzip
import json
from dataclasses import dataclass
from typing import Any

from tests.cases.router import http_reader, stubs

KEYS = frozenset(
    "method path headers body text gzipBody chunked repeat declaredLength hangUpAfter".split()
)
TIMEOUT_SECONDS = 30.0


@dataclass(frozen=True)
class TimedResponse:
    """A response and its latency. `head` is None if the connection closed first."""

    head: http_reader.MessageHead | None
    body: bytes
    seconds: float


async def send_request(port: int, spec: dict[str, Any]) -> TimedResponse:
    """Send one request on a new connection."""
    unknown = set(spec) - KEYS
    assert not unknown, f"request: unknown keys {sorted(unknown)}"
    clock = asyncio.get_running_loop().time
    started = clock()
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    try:
        writer.write(_encode_request(spec, port))
        if "hangUpAfter" in spec:
            await asyncio.sleep(spec["hangUpAfter"])
            writer.transport.abort()
            return TimedResponse(None, b"", clock() - started)
        async with asyncio.timeout(TIMEOUT_SECONDS):
            head, body = await _read_response(reader, spec.get("method", "POST"))
        return TimedResponse(head, body, clock() - started)
    finally:
        writer.close()


async def _read_response(
    reader: asyncio.StreamReader, method: str
) -> tuple[http_reader.MessageHead | None, bytes]:
    try:
        head = await http_reader.read_head(reader)
        if head is None or http_reader.is_bodiless(head, method):
            return head, b""
        return head, await http_reader.read_body(reader, head, to_end=True)
    except ConnectionError, asyncio.IncompleteReadError:
        return None, b""


def _encode_request(spec: dict[str, Any], port: int) -> bytes:
    fields = [("Host", f"127.0.0.1:{port}")]
    for name, value in (spec.get("headers") or {}).items():
        fields += [(name, item) for item in (value if isinstance(value, list) else [value])]
    if "chunked" in spec:
        fields.append(("Transfer-Encoding", "chunked"))
        body = b"".join(_encode_chunk(piece.encode()) for piece in (*spec["chunked"], ""))
    else:
        body = encode_body(spec)
        fields.append(("Content-Length", str(spec.get("declaredLength", len(body)))))
    lines = "".join(f"{name}: {value}\r\n" for name, value in fields)
    line = f"{spec.get('method', 'POST')} {spec.get('path', '/')} HTTP/1.1\r\n"
    return f"{line}{lines}\r\n".encode() + body


def _encode_chunk(piece: bytes) -> bytes:
    return b"%x\r\n%b\r\n" % (len(piece), piece)


def encode_body(spec: dict[str, Any]) -> bytes:
    """Encode the request body."""
    if "gzipBody" in spec:
        return gzip.compress(json.dumps(spec["gzipBody"]).encode())
    if "repeat" in spec:
        return (spec["repeat"]["text"] * spec["repeat"]["count"]).encode()
    return stubs.encode_body(spec)
