"""A backend that stands in for every revision, and a keep-alive client of a gateway."""

import asyncio
import contextlib
import re

REVISION_HEADER = "Knative-Serving-Revision"
TIMEOUT_SECONDS = 30

_ECHOED = re.compile(rb"(?im)^(?:knative-serving-revision|k-network-hash): .*\n")
_REVISION = re.compile(rb"(?im)^knative-serving-revision: (\S+)")
_LENGTH = re.compile(rb"(?im)^content-length: (\d+)")
_END_OF_HEADERS = b"\r\n\r\n"


async def start_backend(address: str, port: int) -> asyncio.Server:
    """Start a server that echoes the revision and probe headers, as Knative's sidecar does."""

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.closing(writer), contextlib.suppress(asyncio.IncompleteReadError, OSError):
            while True:
                echoed = b"".join(_ECHOED.findall(await reader.readuntil(_END_OF_HEADERS)))
                writer.write(b"HTTP/1.1 200 OK\r\n" + echoed + b"content-length: 0\r\n\r\n")

    return await asyncio.start_server(serve, address, port, backlog=1024)


class Client:
    """One connection to a gateway, which is opened again after a failure."""

    def __init__(self, address: str, port: int) -> None:
        self._address, self._port = address, port
        self._streams: tuple[asyncio.StreamReader, asyncio.StreamWriter] | None = None

    async def fetch_revision(self, host: str) -> str:
        """Send a request and return the revision that served it, or "" if it failed."""
        try:
            async with asyncio.timeout(TIMEOUT_SECONDS):
                headers = await self._send(host)
        except asyncio.IncompleteReadError, OSError:
            self.close()
            return ""
        revision = _REVISION.search(headers) if headers.startswith(b"HTTP/1.1 200") else None
        return revision[1].decode() if revision else ""

    def close(self) -> None:
        """Close the connection."""
        if self._streams:
            self._streams[1].close()
        self._streams = None

    async def _send(self, host: str) -> bytes:
        self._streams = self._streams or await asyncio.open_connection(self._address, self._port)
        reader, writer = self._streams
        writer.write(f"GET / HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())
        headers = await reader.readuntil(_END_OF_HEADERS)
        if length := _LENGTH.search(headers):
            await reader.readexactly(int(length[1]))
        return headers
