"""A loopback server that answers probes as a gateway pod would."""

import asyncio
import contextlib


class GatewayPod:
    """`respond` maps the bytes of a request to those of the response, or to None for silence."""

    def __init__(self, respond, tls=None):
        self.respond = respond
        self.requests = []
        self._tls = tls
        self._writers = []

    async def __aenter__(self):
        self._server = await asyncio.start_server(self._handle, "127.0.0.1", 0, ssl=self._tls)
        self.port = self._server.sockets[0].getsockname()[1]
        return self

    async def __aexit__(self, *_):
        self._server.close()
        for writer in self._writers:
            writer.transport.abort()
        await self._server.wait_closed()
        await asyncio.sleep(0)

    async def _handle(self, reader, writer):
        self._writers.append(writer)
        with contextlib.suppress(OSError, asyncio.IncompleteReadError):
            request = await reader.readuntil(b"Connection: close\r\n\r\n")
            self.requests.append(request)
            if (response := self.respond(request)) is not None:
                writer.write(response)
                writer.close()


def build_response(status, version=None, headers=""):
    echoed = "" if version is None else f"k-network-hash: {version}\r\n"
    return f"HTTP/1.1 {status} X\r\n{echoed}{headers}content-length: 0\r\n\r\n".encode()
