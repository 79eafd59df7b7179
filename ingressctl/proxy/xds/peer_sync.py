"""The gRPC exchange by which replicas learn what each other's Envoys acknowledged.

Replicas find each other through a headless Service, and use the xDS port and certificates. A query
lists resource versions, and the response names those not yet acknowledged.
"""

import asyncio
import socket
import time
import uuid
from collections.abc import Callable, Collection, Iterable, Sequence
from typing import NamedTuple

import grpc
import orjson

from ingressctl.providers.envoy import names
from ingressctl.proxy.xds.credentials import TlsCredentials
from ingressctl.proxy.xds.peer_acks import PeerAckTracker
from ingressctl.proxy.xds.resource_store import VersionedResource
from ingressctl.proxy.xds.server import XdsServer

SERVICE = "ingressctl.dev.Replicas"
METHOD = "Lacking"

POLL_SECONDS, IDLE_POLL_SECONDS = 0.1, 5.0
"""Polling intervals with and without pending changes. Idle polling discovers the peers, so that
the loss of one is noticed."""

TIMEOUT_SECONDS = 2.0
"""Timeout of one query."""

DNS_TTL_SECONDS = 1.0
"""Time for which resolved peer addresses are cached."""

_OPTIONS = (
    ("grpc.max_receive_message_length", -1),
    ("grpc.max_reconnect_backoff_ms", 1000),
)


PeerAddress = tuple[str, int]
"""A host and port at which replicas can be queried."""


class _PeerReport(NamedTuple):
    """A peer's unacknowledged resource versions and draining clusters."""

    unacked: frozenset[VersionedResource]
    draining: frozenset[str]


_EMPTY_REPORT = _PeerReport(frozenset(), frozenset())


class PeerSync:
    """Queries peers about pending changes, and answers their queries for local Envoys."""

    def __init__(
        self,
        peers: Sequence[PeerAddress],
        tracker: PeerAckTracker,
        credentials: TlsCredentials,
        server: Callable[[], XdsServer],
        on_progress: Callable[[], None],
    ) -> None:
        self._peers = tuple(peers)
        self._server = server
        self._tracker = tracker
        self._credentials = credentials
        self._on_progress = on_progress
        self._name = uuid.uuid4().hex
        self._own_addresses: set[str] = set()
        self._has_pending = asyncio.Event()
        self._resolved: tuple[float, tuple[str, ...]] = (-DNS_TTL_SECONDS, ())
        self._channels: dict[str, grpc.aio.Channel] = {}
        self._channel_credentials: grpc.ChannelCredentials | None = None
        handler = grpc.unary_unary_rpc_method_handler(self._handle_query)
        self.handler = grpc.method_handlers_generic_handler(SERVICE, {METHOD: handler})

    def record(self, states: Iterable[VersionedResource], revision: int) -> None:
        """Record resource versions that the peers' Envoys must acknowledge."""
        self._tracker.record(states, revision)
        self._has_pending.set()

    async def run(self) -> None:
        """Poll the peers until cancelled."""
        try:
            while True:
                if await self._poll_peers():
                    self._on_progress()
                await self._pause()
        finally:
            await self._close_channels()

    async def _pause(self) -> None:
        if self._tracker.build_query():
            await asyncio.sleep(POLL_SECONDS)
            return
        self._has_pending.clear()
        try:
            async with asyncio.timeout(IDLE_POLL_SECONDS):
                await self._has_pending.wait()
        except TimeoutError:
            return

    async def _poll_peers(self) -> bool:
        """Query every peer once and return whether anything progressed."""
        query = self._tracker.build_query()
        addresses = await self._resolve_peers()
        await self._refresh_credentials()
        await self._close_channels(keep=addresses)
        reports = await asyncio.gather(*(self._query_peer(address, query) for address in addresses))
        draining = self._tracker.set_draining(
            name for report in reports if report for name in report.draining
        )
        unacked = (report and report.unacked for report in reports)
        resolved = self._tracker.handle_responses(query, dict(zip(addresses, unacked, strict=True)))
        return resolved or draining

    async def _resolve_peers(self) -> tuple[str, ...]:
        """Return the addresses of all replicas, including this one."""
        resolved_at, cached = self._resolved
        now = time.monotonic()
        if now - resolved_at < DNS_TTL_SECONDS:
            return cached
        addresses: dict[str, None] = {}
        for peer in self._peers:
            addresses.update(dict.fromkeys(await _resolve(peer)))
        # A DNS failure does not mean that the known replicas are gone.
        self._resolved = (now, tuple(addresses) or cached)
        return self._resolved[1]

    async def _refresh_credentials(self) -> None:
        """Close the channels if the client certificate has been rotated."""
        if self._channel_credentials is not self._credentials.channel_credentials:
            await self._close_channels()
            self._channel_credentials = self._credentials.channel_credentials

    async def _close_channels(self, *, keep: Collection[str] = ()) -> None:
        for address in [address for address in self._channels if address not in keep]:
            await self._channels.pop(address).close()

    async def _query_peer(
        self, address: str, query: Sequence[VersionedResource]
    ) -> _PeerReport | None:
        """Return a peer's report, or None if it fails. This replica's own report is empty."""
        if address in self._own_addresses:
            return _EMPTY_REPORT
        channel = self._channels.get(address)
        if channel is None:
            options = (*_OPTIONS, ("grpc.ssl_target_name_override", self._credentials.host))
            channel = grpc.aio.secure_channel(address, self._channel_credentials, options)
            self._channels[address] = channel
        call = channel.unary_unary(f"/{SERVICE}/{METHOD}")
        text = orjson.dumps(query, default=tuple)
        try:
            name, unacked, draining = orjson.loads(await call(text, timeout=TIMEOUT_SECONDS))
            report = _PeerReport(frozenset(query[index] for index in unacked), frozenset(draining))
        except grpc.RpcError, ValueError, TypeError, IndexError:
            return None
        if name == self._name:
            self._own_addresses.add(address)
            return _EMPTY_REPORT
        return report

    async def _handle_query(self, request: bytes, context: grpc.aio.ServicerContext) -> bytes:
        """Return this replica's ID, the unacknowledged indexes and the draining clusters."""
        try:
            query = _parse_query(request)
        except ValueError, TypeError:
            await context.abort(grpc.StatusCode.INVALID_ARGUMENT, "expected a list of versions")
        server = self._server()
        unacked = server.filter_unacked(query)
        indexes = [index for index, state in enumerate(query) if state in unacked]
        draining = {name for _, clusters in server.list_draining() for name in clusters}
        return orjson.dumps([self._name, indexes, sorted(draining)])


def _parse_query(text: bytes) -> list[VersionedResource]:
    """Parse a query. Raises ValueError or TypeError if it is malformed."""
    states = [VersionedResource(*state) for state in orjson.loads(text)]
    if not all(state.kind in names.ORDER for state in states):
        raise ValueError("unknown xDS resource type")
    return states


async def _resolve(peer: PeerAddress) -> list[str]:
    """Resolve a name to gRPC targets, or to an empty list if the lookup fails."""
    host, port = peer
    loop = asyncio.get_running_loop()
    try:
        records = await loop.getaddrinfo(host, port, type=socket.SOCK_STREAM)
    except OSError, UnicodeError:
        return []
    return [
        f"[{address[0]}]:{port}" if family == socket.AF_INET6 else f"{address[0]}:{port}"
        for family, _, _, _, address in records
    ]
