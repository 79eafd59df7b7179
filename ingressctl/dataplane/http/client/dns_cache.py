"""DNS resolution with a short-lived cache.

The cache avoids a query for every connection. If a lookup fails, the last result is used.
"""

import asyncio
import socket
from typing import NamedTuple

from ingressctl.api import dns

TTL_SECONDS = 5.0
"""Time for which a result is reused without a new lookup."""


class _CacheEntry(NamedTuple):
    addresses: list[str]
    expires_at: float


class Resolver:
    """Wraps the system resolver. Concurrent lookups of a name share one query."""

    def __init__(self) -> None:
        self._loop = asyncio.get_running_loop()
        self._lookup = self._loop.getaddrinfo
        self._cache: dict[str, _CacheEntry] = {}
        self._pending: dict[str, asyncio.Task[list[str]]] = {}

    async def resolve(self, host: str) -> list[str]:
        """Return the host's addresses in the system's order. Raises OSError."""
        if dns.is_address(host):
            return [host]
        if host == "localhost" or host.endswith(".localhost"):
            return ["127.0.0.1"]  # RFC 6761 6.3; not every system's resolver knows it
        cached = self._cache.get(host)
        if cached is not None and cached.expires_at > self._loop.time():
            return cached.addresses
        task = self._pending.get(host)
        if task is None:
            task = self._pending[host] = self._loop.create_task(self._query(host))
            task.add_done_callback(lambda done: self._on_query_done(host, done))
        try:
            return await asyncio.shield(task)
        except OSError:
            if cached is not None:
                return cached.addresses
            raise

    async def _query(self, host: str) -> list[str]:
        found = await self._lookup(host, None, type=socket.SOCK_STREAM)
        addresses = list(dict.fromkeys(str(address[0]) for *_, address in found))
        self._cache[host] = _CacheEntry(addresses, self._loop.time() + TTL_SECONDS)
        return addresses

    def _on_query_done(self, host: str, task: asyncio.Task[list[str]]) -> None:
        self._pending.pop(host, None)
        if not task.cancelled():
            task.exception()  # mark it as retrieved, in case every caller was cancelled

    def close(self) -> None:
        """Cancel pending lookups."""
        for task in tuple(self._pending.values()):
            task.cancel()
