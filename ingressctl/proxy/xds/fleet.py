"""Serve routes and endpoints to the cluster's Envoys, from every controller replica.

Nothing is served until the initial sync is complete and certificates exist, so an Envoy that
reconnects after a restart never receives a partial route set. Changes made in one event loop
iteration are published as one revision.

An owner waits until all Envoys have acknowledged its routes, including those connected to other
replicas. A backend stays in use while a route targets it, while an Envoy may not have seen that
route's removal, and while requests to it are in flight.
"""

import asyncio
import logging
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field

import msgspec

from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref
from ingressctl.core.model import Route, Service
from ingressctl.core.results.outcome import PrunePolicy
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.providers.envoy import last_valid, names, snapshot
from ingressctl.providers.envoy.gateway_config import GatewayConfig
from ingressctl.providers.envoy.host_bindings import HostKey
from ingressctl.providers.envoy.options import DEFAULTS, GatewayOptions
from ingressctl.providers.envoy.upstream.service_discovery import EndpointSliceResolver
from ingressctl.proxy.xds.certificate_log import log_certificate
from ingressctl.proxy.xds.credentials import TlsCredentials
from ingressctl.proxy.xds.drain import DrainMonitor
from ingressctl.proxy.xds.inherited_routes import InheritedRoutes
from ingressctl.proxy.xds.peer_acks import PeerAckTracker
from ingressctl.proxy.xds.peer_sync import PeerAddress, PeerSync
from ingressctl.proxy.xds.resource_store import Nack
from ingressctl.proxy.xds.server import XdsServer

LOG = logging.getLogger("ingressctl.xds")

RECONNECT_GRACE_SECONDS = 15.0
"""Time a disconnected Envoy has to reconnect.

The chart's bootstrap retries at least every five seconds, and a replica may need a few more to
respond.
"""


class FleetOptions(Record):
    """Addresses and timeouts of the xDS server. Timeouts are in seconds.

    Fields:
        xds: Listen address of the xDS server.
        gateway_port: Port on which Envoys accept client traffic.
        gateway_address: Address on which Envoys accept client traffic.
        settle: Assumed drain time for an Envoy that sends no load reports.
        reconnect_grace: Time a disconnected Envoy has to reconnect.
        peer_delay: Assumed propagation time at replicas that cannot be queried.
        replicas: Addresses at which the controller replicas can be queried.
        settings: The controller's settings, which locate the ConfigMaps.
    """

    xds: str
    gateway_port: int
    gateway_address: str = "::"
    settle: float = 5.0
    reconnect_grace: float = RECONNECT_GRACE_SECONDS
    peer_delay: float = 0.0
    replicas: tuple[PeerAddress, ...] = ()
    options: GatewayOptions = DEFAULTS
    settings: Settings = msgspec.field(default_factory=Settings)

    @property
    def is_single_replica(self) -> bool:
        """Whether there is no other replica."""
        return not (self.replicas or self.peer_delay)


@dataclass(slots=True)
class _RemovedBackend:
    """The clusters of a backend that lost its routes, and the revision that removed them."""

    revision: int = 0
    clusters: set[str] = field(default_factory=set)


class EnvoyFleet:
    """The controller's `RouteServer` for the built-in gateways."""

    def __init__(self, options: FleetOptions) -> None:
        self._options = options
        self._drains = DrainMonitor(options.settle)
        self._credentials = TlsCredentials()
        self._peer_acks = PeerAckTracker(options.peer_delay, options.reconnect_grace)
        self._peers = PeerSync(
            options.replicas,
            self._peer_acks,
            self._credentials,
            self._ensure_server,
            self._schedule_check,
        )
        self._complete = asyncio.Event()
        self._requeue: Callable[[Ref], None] = lambda _: None
        self._world = Snapshot({})
        self._facts = EndpointSliceResolver(self._world)
        self._resources = snapshot.SnapshotBuilder(
            self._facts,
            options.gateway_port,
            options.gateway_address,
            options=options.options,
        )
        self._config = GatewayConfig(options.options, options.settings)
        self._is_config_stale = True
        self._restored = last_valid.LastValid()
        self._resources.certificates.on_load = log_certificate
        self._server: XdsServer | None = None
        self._is_listening = False
        self._inherited = InheritedRoutes()
        self._pending: dict[Ref, tuple[Route, ...]] = {}
        self._changed_services: dict[Service, None] = {}
        self._rekeyed: dict[HostKey, None] = {}
        self._flush_scheduled = False
        self._check_scheduled = False
        self._owner_revisions: dict[Ref, int] = {}
        self._removed: dict[Service, _RemovedBackend] = {}
        self._waiting: dict[Ref, set[Service]] = {}

    def start(self, snapshot: Snapshot, wake: Callable[[Ref], None]) -> None:
        """Attach the live cluster snapshot and the callback that requeues an owner."""
        self._requeue = wake
        self._world = snapshot

    def report_secrets(self, report: Callable[[Iterable[Ref]], None]) -> None:
        """Call `report` with all TLS Secrets in use whenever they change."""
        self._resources.certificates.on_use = report

    def list_certificate_expiries(self) -> Mapping[Ref, float]:
        """Return the expiry of each TLS Secret in use as a Unix time, or 0 if it serves nothing."""
        return {
            secret: certificate.not_after.timestamp() if certificate else 0.0
            for secret, certificate, error in self._resources.certificates.list_results()
            if certificate or error
        }

    def set_certificates(self, data: Mapping[str, bytes], host: str) -> None:
        """Switch to the certificates and CAs in `data`; `host` is the TLS server name."""
        self._credentials.renew(data, host)

    def complete(self) -> None:
        """Publish the first revision, now that every owner has been reconciled once."""
        has_sidecar = self._options.options.has_sidecar
        self._facts = EndpointSliceResolver.of(self._world, uses_cluster_ips=has_sidecar)
        self._resources.facts = self._facts
        self._complete.set()
        self._flush()
        stored, self._restored = self._restored.certificates, last_valid.LastValid()
        if stored:  # only the routes show which Secrets are still in use
            self._resources.certificates.restore(last_valid.unpack_certificates(stored))
            self._flush()

    def restore_last_valid(self, data: bytes) -> None:
        """Start from the settings and certificates of another process. Call before `complete`."""
        self._restored = last_valid.parse(data)
        self._config.restore(self._restored)

    def dump_last_valid(self) -> bytes:
        """Serialize the settings and certificates in use, or return b"" until they are known."""
        if not self._complete.is_set():
            return b""
        stored = last_valid.pack_certificates(self._resources.certificates.list_in_use())
        state = replace(self._config.last_valid, certificates=tuple(stored))
        return msgspec.json.encode(state, order="sorted")

    @property
    def unready(self) -> str:
        """The reason why Envoys are not served yet, or "" once they are."""
        if self._is_listening:
            return ""
        if not self._complete.is_set():
            return "waiting for the initial Envoy routes"
        return "waiting for the xDS certificates"

    async def serve(self) -> None:
        """Serve once routes and certificates are available. Raises XdsListenError."""
        server = self._ensure_server()
        await self._complete.wait()
        await self._credentials.loaded.wait()
        await server.start(self._options.xds, self._credentials.build_server_credentials())
        self._is_listening = True
        LOG.info("serving Envoys", extra={"keys": {"address": self._options.xds}})
        await asyncio.gather(self._drains.run(server), self._peers.run())

    async def stop(self) -> None:
        """Stop the xDS server."""
        if self._server is not None:
            await self._server.stop()

    def set_routes(
        self, owner: Ref, routes: tuple[Route, ...], keep: PrunePolicy, *, hosts: Iterable[str]
    ) -> None:
        """Replace the owner's routes.

        If `keep` retains routes that predate this process, Envoys keep what they have for `hosts`.
        """
        self._inherited.record(owner, keep, hosts)
        self._stage_routes(owner, routes)

    def get_routes(self, owner: Ref) -> tuple[Route, ...]:
        """Return the routes that were last set for the owner."""
        return self._pending.get(owner, self._resources.get_routes(owner))

    def forget(self, owner: Ref) -> None:
        """Remove the routes of a deleted owner."""
        self._inherited.remove_owner(owner)
        self._stage_routes(owner, ())

    def _stage_routes(self, owner: Ref, routes: tuple[Route, ...]) -> None:
        self._waiting.pop(owner, None)
        is_changed = routes != self.get_routes(owner)
        if is_changed:
            self._pending[owner] = routes
        if is_changed or self._inherited.has_released:
            self._schedule_flush()

    def handle_change(self, ref: Ref) -> None:
        """Handle a change to a Service, an EndpointSlice, a Secret or a ConfigMap."""
        if not self._complete.is_set():
            return
        self._is_config_stale |= self._config.depends_on(ref)
        if ref.kind == "Secret":
            self._resources.certificates.handle_change(ref)
            self._rekeyed.update(dict.fromkeys(self._resources.keyring.list_hosts(ref)))
        elif ref.kind != "ConfigMap":
            self._changed_services.update(dict.fromkeys(self._facts.handle_change(ref)))
        self._schedule_flush()

    def has_unacked_routes(self, owner: Ref) -> bool:
        """Return whether any Envoy has yet to acknowledge the owner's latest routes."""
        pending = self._has_unacked_routes(owner, self._find_first_unacked())
        if pending:
            self._waiting.setdefault(owner, set())
        return pending

    def is_draining(self, owner: Ref, service: tuple[str, str]) -> bool:
        """Return whether any Envoy may still send requests to one of the owner's Services."""
        target = Service(*service)
        in_use = self._is_in_use_for_owner(owner, target, self._find_first_unacked())
        if in_use:
            self._waiting.setdefault(owner, set()).add(target)
        return in_use

    def _ensure_server(self) -> XdsServer:
        """Return the server, creating it lazily because gRPC needs a running event loop."""
        if self._server is None:
            self._server = XdsServer(
                _log_nack,
                on_progress=self._schedule_check,
                drains=True,
                reconnect_grace=self._options.reconnect_grace,
                services=(self._drains.handler, self._peers.handler),
                inherited=self._inherited,
                on_reconnect=self._adopt_clusters,
                on_reconnect_secrets=self._adopt_certificates,
            )
        return self._server

    def _schedule_flush(self) -> None:
        """Schedule one flush. During the initial sync, changes accumulate instead."""
        if self._complete.is_set() and not self._flush_scheduled:
            self._flush_scheduled = True
            asyncio.get_running_loop().call_soon(self._flush)

    def _flush(self) -> None:
        self._flush_scheduled = False
        owned, self._pending = self._pending, {}
        moved, self._changed_services = tuple(self._changed_services), {}
        changes = dict(self._reconfigure())
        rekeyed, self._rekeyed = self._rekeyed, {}
        changes.update(self._resources.update(owned, stale=rekeyed))
        changes.update(self._resources.refresh_targets(moved))
        if released := self._inherited.pop_released():
            self._resources.certificates.recheck_inherited()
            changes.update(self._resources.unpin(self._inherited.may_target))
        if changes or released:
            self._owner_revisions.update(dict.fromkeys(owned, self._publish(changes, released)))
        self._schedule_check()

    def _reconfigure(self) -> snapshot.Changes:
        if not self._is_config_stale:
            return {}
        self._is_config_stale = False
        return self._resources.configure(self._config.load(self._world), self._world)

    def _publish(self, changes: snapshot.Changes, released: Iterable[snapshot.Key] = ()) -> int:
        server = self._ensure_server()
        revision = server.publish(changes, released)
        self._record_changes(changes, revision)
        if not self._options.is_single_replica:
            self._peers.record(server.list_versions(changes), revision)
        return revision

    def _adopt_clusters(self, clusters: tuple[str, ...]) -> None:
        """Track the clusters that a reconnecting Envoy already has.

        Those without a known route may still have requests in flight, or be targeted by an
        inherited route table. Clusters that this process removed itself are ignored.
        """
        removed_clusters = {name for removed in self._removed.values() for name in removed.clusters}
        upstreams = names.parse_upstreams(name for name in clusters if name not in removed_clusters)
        for upstream in upstreams:
            target = upstream.target
            if isinstance(target, Service) and not self._resources.is_routed(target):
                self._removed.setdefault(target, _RemovedBackend()).clusters.add(upstream.name)
        if not self._inherited:
            return
        may_target = self._inherited.may_target
        changes = self._resources.pin(
            upstream for upstream in upstreams if may_target(upstream.target)
        )
        if changes:
            self._publish(changes)

    def _adopt_certificates(self, secrets: tuple[str, ...]) -> None:
        """Let a reconnecting Envoy keep the certificates that this process cannot provide."""
        keys = (HostKey(*name.split("/", 1)) for name in secrets if "/" in name)
        self._resources.certificates.inherit(
            keys,
            lambda key: (names.ROUTES, names.format_route_configuration(*key)) in self._inherited,
        )
        if changes := self._resources.update({}):
            self._publish(changes)

    def _record_changes(self, changes: Mapping[snapshot.Key, bytes | None], revision: int) -> None:
        """Record the route tables that were published and the backends that were removed."""
        for (kind, name), body in changes.items():
            if kind == names.ROUTES and body is not None:
                self._inherited.mark_published(name)
            target = names.parse_upstream(name).target if kind == names.CLUSTER else None
            if not isinstance(target, Service):
                continue
            if body is None:
                removed = self._removed.setdefault(target, _RemovedBackend())
                removed.revision = revision
                removed.clusters.add(name)
            elif target in self._removed:
                self._removed[target].clusters.discard(name)

    def _find_first_unacked(self) -> int | None:
        unacked = (self._ensure_server().find_first_unacked(), self._peer_acks.first_unacked)
        return min((revision for revision in unacked if revision is not None), default=None)

    def _has_unacked_routes(self, owner: Ref, first_unacked: int | None) -> bool:
        return owner in self._pending or not self._is_acked(
            self._owner_revisions.get(owner, 0), first_unacked
        )

    def _is_in_use_for_owner(self, owner: Ref, target: Service, first_unacked: int | None) -> bool:
        """Return whether a backend is in use, counting the owner's inherited route tables."""
        if self._inherited.has_tables(owner) and self._resources.is_pinned(target):
            return True
        return self._is_in_use(target, first_unacked)

    def _is_in_use(self, target: Service, first_unacked: int | None) -> bool:
        removed = self._removed.get(target, _RemovedBackend())
        if self._resources.is_routed(target) or not self._is_acked(removed.revision, first_unacked):
            return True
        if self._ensure_server().has_any_cluster(
            removed.clusters
        ) or self._peer_acks.has_any_cluster(removed.clusters):
            return True
        return target in self._peer_acks.draining

    def _is_acked(self, revision: int, first_unacked: int | None) -> bool:
        """Return whether all Envoys have accepted a revision."""
        return (first_unacked is None or first_unacked > revision) and not (
            revision and self._ensure_server().is_nacked(revision)
        )

    def _schedule_check(self) -> None:
        if not self._check_scheduled:
            self._check_scheduled = True
            asyncio.get_running_loop().call_soon(self._check_waiting)

    def _check_waiting(self) -> None:
        """Requeue owners whose wait is over, and drop fully acknowledged state."""
        self._check_scheduled = False
        first_unacked = self._find_first_unacked()
        for owner, targets in tuple(self._waiting.items()):
            in_use = any(
                self._is_in_use_for_owner(owner, service, first_unacked) for service in targets
            )
            if not (in_use or self._has_unacked_routes(owner, first_unacked)):
                del self._waiting[owner]
                self._requeue(owner)
        if first_unacked is None and not self._waiting:
            self._owner_revisions.clear()
            self._removed = {
                target: removed
                for target, removed in self._removed.items()
                if self._is_in_use(target, first_unacked) and not self._resources.is_routed(target)
            }


def _log_nack(nack: Nack) -> None:
    keys = {
        "resource": nack.type.rpartition(".")[2],
        "names": ", ".join(nack.names[:10]),
        "error": nack.message,
    }
    LOG.error("Envoy rejected an update and keeps its previous configuration", extra={"keys": keys})
