"""The delta ADS server, with one stream per Envoy over a Unix socket or TCP.

Messages are handled as raw bytes, so the provider serializes each resource only once.
`DeltaSession` decides what to send and when.

A disconnected Envoy keeps serving its configuration. Until it reconnects or `reconnect_grace`
seconds pass, later revisions count as unacknowledged. The same grace period applies at startup, for
Envoys that a previous process served.
"""

import asyncio
import contextlib
import math
import time
from collections.abc import AsyncIterator, Callable, Container, Iterable, Iterator, Mapping

import grpc
from envoy.service.discovery.v3 import discovery_pb2

from ingressctl.api.records import Record
from ingressctl.providers.envoy.access import verifiers
from ingressctl.proxy.xds.resource_store import Nack, ResourceStore, VersionedResource
from ingressctl.proxy.xds.session import DeltaSession

SERVICE = "envoy.service.discovery.v3.AggregatedDiscoveryService"
METHOD = "DeltaAggregatedResources"
_OPTIONS = (
    ("grpc.max_receive_message_length", -1),
    ("grpc.max_send_message_length", -1),
    # Two processes would share the port otherwise, and each serve some Envoys.
    ("grpc.so_reuseport", 0),
    # By default, the gateway's keepalive pings would close an idle connection after 150 seconds.
    ("grpc.http2.max_ping_strikes", 0),
)

VERIFIER_GRACE_SECONDS = 10.0
"""The delay before a verifier is removed, once no route uses it.

A request that matched the old route calls the verifier a moment later. Envoy's ACK says nothing
about such requests, because its main thread does not wait for the workers.
"""


class XdsListenError(Exception):
    """The xDS address cannot be bound. The message is user-facing."""


class _DisconnectedEnvoy(Record):
    """A disconnected Envoy's oldest unacknowledged revision and reconnect deadline."""

    first_unacked: int
    deadline: float


class XdsServer:
    """Serves a resource store to any number of Envoys.

    `on_progress` is called when an Envoy acknowledges something or disconnects. With `drains`,
    clusters are kept until `mark_drained`. See `ResourceStore` for `inherited` and `DeltaSession`
    for `on_reconnect` and `on_reconnect_secrets`.
    """

    def __init__(
        self,
        on_nack: Callable[[Nack], None],
        *,
        on_progress: Callable[[], None] | None = None,
        drains: bool = False,
        reconnect_grace: float = 0.0,
        services: Iterable[grpc.GenericRpcHandler] = (),
        inherited: Container[tuple[str, str]] = (),
        on_reconnect: Callable[[tuple[str, ...]], None] | None = None,
        on_reconnect_secrets: Callable[[tuple[str, ...]], None] | None = None,
    ) -> None:
        self._store = ResourceStore(inherited)
        self._on_reconnect = on_reconnect
        self._on_reconnect_secrets = on_reconnect_secrets
        self._on_nack = on_nack
        self._on_progress = on_progress or (lambda: None)
        self._drains = drains
        self._reconnect_grace = reconnect_grace
        self._disconnected: dict[str, _DisconnectedEnvoy] = (
            {"": _DisconnectedEnvoy(0, math.inf)} if reconnect_grace else {}
        )
        self._sessions: dict[DeltaSession, asyncio.Event] = {}
        self._deferred: dict[tuple[str, str], asyncio.TimerHandle] = {}
        self._progress = asyncio.Event()
        self._server = grpc.aio.server(options=_OPTIONS)
        handler = grpc.stream_stream_rpc_method_handler(self._handle_stream)
        generic = grpc.method_handlers_generic_handler(SERVICE, {METHOD: handler})
        self._server.add_generic_rpc_handlers((generic, *services))

    async def start(self, address: str, credentials: grpc.ServerCredentials | None = None) -> None:
        """Listen on ``unix:PATH`` or ``HOST:PORT``. Raises XdsListenError."""
        try:
            if credentials is None:
                self._server.add_insecure_port(address)
            else:
                self._server.add_secure_port(address, credentials)
        except RuntimeError:
            raise XdsListenError(f"cannot listen on {address}") from None
        self._expect_reconnect("", 0)
        await self._server.start()

    async def stop(self) -> None:
        """Close all streams and stop listening."""
        for timer in self._deferred.values():
            timer.cancel()
        await self._server.stop(None)

    def publish(
        self,
        changes: Mapping[tuple[str, str], bytes | None],
        released: Iterable[tuple[str, str]] = (),
    ) -> int:
        """Store changes, notify every session and return the new revision.

        `released` names inherited resources that Envoys should no longer keep.
        """
        self._store.revision += 1
        for key in released:
            for session in self._sessions:
                session.release_inherited(*key)
        for key, body in changes.items():
            if timer := self._deferred.pop(key, None):
                timer.cancel()
            if body is None and verifiers.is_verifier(key[1]):
                self._deferred[key] = asyncio.get_running_loop().call_later(
                    VERIFIER_GRACE_SECONDS, self._remove_deferred, key
                )
            else:
                self._apply(key, body)
        self._wake_sessions()
        return self._store.revision

    def list_versions(self, keys: Iterable[tuple[str, str]]) -> Iterator[VersionedResource]:
        """Yield the current versions of resources, except those that are about to be removed."""
        return (self._store.get_version(*key) for key in keys if key not in self._deferred)

    def _remove_deferred(self, key: tuple[str, str]) -> None:
        del self._deferred[key]
        self._store.revision += 1
        self._apply(key, None)
        self._wake_sessions()

    def _apply(self, key: tuple[str, str], body: bytes | None) -> None:
        self._store.apply(key, body)
        for session in self._sessions:
            session.mark_changed(*key)

    def _wake_sessions(self) -> None:
        for wake in self._sessions.values():
            wake.set()

    async def wait_for_acks(self) -> None:
        """Wait until at least one Envoy is connected and all have acknowledged everything."""
        while not self._sessions or not all(session.idle for session in self._sessions):
            self._progress.clear()
            await self._progress.wait()

    def find_first_unacked(self) -> int | None:
        """Return the oldest revision that some Envoy has not acknowledged, or None."""
        unacked = (
            *(session.first_unacked for session in self._sessions),
            *self._iter_disconnected_revisions(),
        )
        return min((revision for revision in unacked if revision is not None), default=None)

    def is_nacked(self, revision: int) -> bool:
        """Return whether a connected Envoy rejected part of a revision."""
        return any(session.has_nacked(revision) for session in self._sessions)

    def has_any_cluster(self, clusters: Iterable[str]) -> bool:
        """Return whether a connected Envoy has one of these clusters."""
        cluster_names = tuple(clusters)
        return any(
            session.has_cluster(name) for session in self._sessions for name in cluster_names
        )

    def filter_unacked(self, states: Iterable[VersionedResource]) -> frozenset[VersionedResource]:
        """Return the versions that a connected or recently disconnected Envoy may lack."""
        states = tuple(states)
        unacked = {state for session in self._sessions for state in session.filter_unacked(states)}
        if disconnected := tuple(self._iter_disconnected_revisions()):
            current = all(first_unacked > self._store.revision for first_unacked in disconnected)
            unacked.update(
                state
                for state in states
                if not (current and self._store.get_version(state.kind, state.name) == state)
            )
        return frozenset(unacked)

    def list_draining(self) -> Iterator[tuple[str, frozenset[str]]]:
        """Yield each node with its draining clusters."""
        for session in self._sessions:
            if clusters := session.draining:
                yield session.node, clusters

    def mark_drained(self, node: str, clusters: Iterable[str]) -> None:
        """Record that a node has no requests in flight to these clusters."""
        for session, wake in self._sessions.items():
            if session.node == node:
                session.mark_drained(clusters)
                wake.set()

    def _iter_disconnected_revisions(self) -> Iterator[int]:
        now = time.monotonic()
        for node, envoy in tuple(self._disconnected.items()):
            if envoy.deadline <= now:
                del self._disconnected[node]
            else:
                yield envoy.first_unacked

    def _expect_reconnect(self, node: str, first_unacked: int) -> None:
        """Start the grace period of an Envoy that may reconnect."""
        if not self._reconnect_grace:
            return
        known = self._disconnected.get(node)
        first = min(first_unacked, known.first_unacked) if known else first_unacked
        self._disconnected[node] = _DisconnectedEnvoy(
            first, time.monotonic() + self._reconnect_grace
        )
        asyncio.get_running_loop().call_later(self._reconnect_grace + 0.01, self._notify_progress)

    def _notify_progress(self) -> None:
        self._progress.set()
        self._on_progress()

    async def _handle_stream(
        self, requests: AsyncIterator[bytes], context: grpc.aio.ServicerContext
    ) -> None:
        session = DeltaSession(
            self._store,
            self._on_nack,
            drains=self._drains,
            on_reconnect=self._on_reconnect,
            on_reconnect_secrets=self._on_reconnect_secrets,
        )
        wake = asyncio.Event()
        self._sessions[session] = wake
        reader = asyncio.create_task(self._read(session, wake, requests))
        try:
            while not reader.done():
                await wake.wait()
                wake.clear()
                self._disconnected.pop(session.node or "?", None)
                for response in session.build_responses():
                    await context.write(response.SerializeToString())
                self._notify_progress()
        finally:
            del self._sessions[session]
            first_unacked = session.first_unacked
            self._expect_reconnect(
                session.node, self._store.revision + 1 if first_unacked is None else first_unacked
            )
            self._notify_progress()
            reader.cancel()
            with contextlib.suppress(asyncio.CancelledError, grpc.RpcError):
                await reader

    async def _read(
        self, session: DeltaSession, wake: asyncio.Event, requests: AsyncIterator[bytes]
    ) -> None:
        try:
            async for raw in requests:
                session.handle_request(discovery_pb2.DeltaDiscoveryRequest.FromString(raw))
                wake.set()
        finally:
            wake.set()
