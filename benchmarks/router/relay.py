"""The floor of a three-step Sequence: a relay that parses nothing and keeps no metrics.

Run with ``python -m benchmarks.router.relay PORT STUB_PORT``. It serves one request at a time.
"""

import asyncio
import sys
from collections.abc import Callable
from typing import cast

import uvloop

from benchmarks.router.plain import STEPS


class Peer(asyncio.Protocol):
    """A connection whose messages each arrive in one piece."""

    def __init__(self, handle: Callable[[Peer, bytes], None]) -> None:
        self._handle = handle

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.write = cast(asyncio.Transport, transport).write

    def data_received(self, data: bytes) -> None:
        self._handle(self, data)


class Relay:
    """Sends the request to the stub once per step, and returns the last response."""

    def __init__(self) -> None:
        self.stub = Peer(self._handle_response)

    def handle_request(self, client: Peer, data: bytes) -> None:
        self._client, self._request, self._left = client, data, STEPS
        self.stub.write(data)

    def _handle_response(self, stub: Peer, data: bytes) -> None:
        self._left -= 1
        if self._left:
            stub.write(self._request)
        else:
            self._client.write(data)


async def main(port: int, stub: int) -> None:
    loop, relay = asyncio.get_running_loop(), Relay()
    await loop.create_connection(lambda: relay.stub, "127.0.0.1", stub)
    await loop.create_server(lambda: Peer(relay.handle_request), "127.0.0.1", port)
    await asyncio.Event().wait()


if __name__ == "__main__":
    uvloop.run(main(int(sys.argv[1]), int(sys.argv[2])))
