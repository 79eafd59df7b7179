"""One process that answers scrapes in place of every queue-proxy.

It reads commands from standard input: an address, whose pod then reports a surge, or an empty line,
which prints the intervals between scrapes since the previous one.
"""

import asyncio
import json
import resource
import struct
import sys
import time
from typing import cast

import uvloop

from ingressctl.cluster.autoscaler import pod_stats

STEADY, SURGE = 60.0, 1000.0
"""Concurrency per pod. Three pods carry the steady load at the default target of 70."""

_HEAD = "HTTP/1.1 200 OK\r\nContent-Type: {}\r\nDate: {}\r\nContent-Length: {}\r\n\r\n"


def encode_field(number: int, data: bytes) -> bytes:
    """Encode a protobuf string or message of less than 128 bytes."""
    return bytes((number << 3 | 2, len(data))) + data


def encode_stat(pod: str, concurrency: float) -> bytes:
    """Encode Knative's Stat message for a pod that has run for an hour."""
    numbers = {2: concurrency, 4: concurrency, 6: 3600}
    doubles = (struct.pack("<Bd", number << 3 | 1, value) for number, value in numbers.items())
    return encode_field(1, pod.encode()) + b"".join(doubles)


class Fleet:
    """The load of all pods, and when each was scraped."""

    def __init__(self) -> None:
        self.surging: set[str] = set()
        self.scraped: dict[str, float] = {}
        self.intervals: list[float] = []

    def respond(self, address: str) -> bytes:
        """Return a pod's response. Its Date changes every second, as a real one does."""
        now = time.monotonic()
        if address in self.scraped:
            self.intervals.append(now - self.scraped[address])
        self.scraped[address] = now
        body = encode_stat(address, SURGE if address in self.surging else STEADY)
        return _HEAD.format(pod_stats.CONTENT_TYPE, int(now), len(body)).encode() + body

    def handle(self, command: str) -> None:
        """Run a command."""
        if command:
            self.surging.add(command)
        else:
            print(json.dumps(self.intervals), flush=True)
            self.scraped, self.intervals = {}, []


class Connection(asyncio.Protocol):
    """A scraper's connection to one pod. Each request arrives in one piece."""

    def __init__(self, fleet: Fleet) -> None:
        self._fleet = fleet

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)
        self._address = transport.get_extra_info("sockname")[0]

    def data_received(self, data: bytes) -> None:
        self._transport.write(self._fleet.respond(self._address))


async def main() -> None:
    """Serve until standard input closes."""
    _, limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit))
    fleet, loop = Fleet(), asyncio.get_running_loop()
    await loop.create_server(lambda: Connection(fleet), "0.0.0.0", pod_stats.PORT, backlog=4096)
    while line := await asyncio.to_thread(sys.stdin.readline):
        fleet.handle(line.strip())


if __name__ == "__main__":
    uvloop.run(main())
