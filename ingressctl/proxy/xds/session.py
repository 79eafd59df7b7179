"""The delta xDS protocol state of one Envoy, without any I/O.

Responses depend on what the Envoy has subscribed to, received and acknowledged. The order is
make-before-break: clusters and endpoints first, then, once they are acknowledged, the routes that
target them. Removals follow in reverse order, and clusters are drained first if draining is
enabled. A NACK is reported and stops the rest of that change, so Envoy keeps its last good
configuration. Clusters are sent in rounds, and each round ends with the routes that waited for it,
so a steady stream of new clusters cannot hold back routing changes.

Each change has a revision number, which shows how far an Envoy has caught up.
"""

from collections.abc import Callable, Container, Iterable, Iterator
from itertools import batched

from envoy.service.discovery.v3 import discovery_pb2
from google.protobuf import any_pb2

from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.access import verifiers
from ingressctl.providers.envoy.routing.dependencies import AwaitedTables
from ingressctl.proxy.xds.resource_store import (
    Nack,
    PendingResponse,
    ResourceStore,
    Subscription,
    VersionedResource,
)

BATCH_SIZE = 1000
"""Resources per response, because gRPC clients limit the message size."""

ROUTING_TYPES = (names.FILTER, names.LISTENER, names.SCOPE, names.ROUTES)
BACKEND_TYPES = (names.CLUSTER, names.ENDPOINTS)

_HTTPS_LISTENERS = frozenset(map(names.format_https_listener, (names.PUBLIC, names.INTERNAL)))
_SECRET_NACK = "the certificate was rejected; Envoy's message is withheld, as it may quote the key"
_KEYS_NACK = "the routes were rejected; Envoy's message is withheld, as it may quote an API key"


class DeltaSession:
    """The state of one ADS stream.

    With `drains`, a cluster is removed only after `mark_drained`. `on_reconnect` receives the
    clusters that a reconnecting Envoy has, before they are compared with the store.
    `on_reconnect_secrets` receives its certificates, before it is sent any listener.
    """

    def __init__(
        self,
        store: ResourceStore,
        on_nack: Callable[[Nack], None],
        *,
        drains: bool = False,
        on_reconnect: Callable[[tuple[str, ...]], None] | None = None,
        on_reconnect_secrets: Callable[[tuple[str, ...]], None] | None = None,
    ) -> None:
        self.node = ""
        self._store = store
        self._on_nack = on_nack
        self._on_reconnect = on_reconnect
        self._on_reconnect_secrets = on_reconnect_secrets
        self._is_serving_https = False
        self._subscriptions = {kind: Subscription() for kind in names.ORDER}
        self._in_flight: dict[str, PendingResponse] = {}
        self._warming_clusters: dict[str, int] = {}
        self._warming_scopes: dict[str, int] = {}
        self._nacked: dict[tuple[str, str], int] = {}
        self._routing_of_round: set[tuple[str, str]] = set()
        self._drained: set[str] | None = set() if drains else None
        self._blocked_by_nack = False
        self._nonce = 0

    @property
    def idle(self) -> bool:
        """Whether Envoy has received and acknowledged everything it subscribed to."""
        waiting = any(subscription.dirty for subscription in self._subscriptions.values())
        return not (waiting or self._in_flight or self._warming_clusters or self._warming_scopes)

    @property
    def first_unacked(self) -> int | None:
        """The oldest revision that Envoy has not acknowledged, or None if it is current.

        This is 0 until Envoy subscribes to scopes and route tables, since it could be serving
        anything. Draining clusters count as acknowledged. A NACK affects only its own revision (see
        `has_nacked`).
        """
        if self._is_initializing:
            return 0
        draining = self.draining
        # Every reconcile asks, and a burst leaves thousands pending, so avoid a loop over them.
        pending = [self._warming_clusters, self._warming_scopes]
        for kind, subscription in self._subscriptions.items():
            dirty = subscription.dirty
            if draining and kind in BACKEND_TYPES:
                dirty = {name: dirty[name] for name in dirty.keys() - draining}
            pending.append(dirty)
        revisions = [min(by_name.values()) for by_name in pending if by_name]
        revisions += (response.revision for response in self._in_flight.values())
        return min(revisions, default=None)

    def has_nacked(self, revision: int) -> bool:
        """Return whether a resource of this revision was rejected and not replaced since."""
        return revision in self._nacked.values()

    @property
    def _is_initializing(self) -> bool:
        scopes, tables = self._subscriptions[names.SCOPE], self._subscriptions[names.ROUTES]
        return not scopes.started or (bool(scopes.sent) and not tables.started)

    def filter_unacked(self, states: Iterable[VersionedResource]) -> Iterator[VersionedResource]:
        """Yield the resource versions that Envoy subscribed to but has not acknowledged."""
        if self._is_initializing:
            yield from states
            return
        unconfirmed = frozenset(self._iter_unconfirmed())
        for state in states:
            kind, name, version = state
            subscription = self._subscriptions[kind]
            sent_version = subscription.sent.get(name, "")
            if (kind, name) in unconfirmed or (
                sent_version != version and subscription.covers(name)
            ):
                yield state

    def _iter_unconfirmed(self) -> Iterator[tuple[str, str]]:
        """Yield the resources that are unacknowledged, rejected or still warming."""
        yield from self._nacked
        for response in self._in_flight.values():
            yield from ((response.kind, name) for name in (*response.updated, *response.removed))
        for kinds, awaited in (
            (BACKEND_TYPES, self._warming_clusters),
            (ROUTING_TYPES, self._warming_scopes),
        ):
            yield from ((kind, name) for kind in kinds for name in awaited)

    @property
    def draining(self) -> frozenset[str]:
        """The clusters that have no route left but may still have requests in flight."""
        if self._drained is None or self._has_pending_routing():
            return frozenset()
        removed = (
            self._subscriptions[names.CLUSTER].dirty.keys()
            | self._subscriptions[names.ENDPOINTS].dirty
        )
        return frozenset(
            name
            for name in removed - self._drained
            if (names.CLUSTER, name) not in self._store.resources
        )

    def mark_drained(self, clusters: Iterable[str]) -> None:
        """Allow these clusters to be removed, as they have no requests in flight."""
        if self._drained is not None:
            self._drained |= self.draining.intersection(clusters)

    def has_cluster(self, cluster: str) -> bool:
        """Return whether Envoy has a cluster, or has not acknowledged its removal."""
        subscription = self._subscriptions[names.CLUSTER]
        removing = (
            cluster in response.removed
            for response in self._in_flight.values()
            if response.kind == names.CLUSTER
        )
        return cluster in subscription.sent or any(removing)

    def mark_changed(self, kind: str, name: str) -> None:
        """Record that a resource was added, changed or removed in the store."""
        self._blocked_by_nack = False
        self._routing_of_round.discard((kind, name))  # it may now need a cluster of the next round
        subscription = self._subscriptions[kind]
        if subscription.covers(name):
            subscription.dirty.setdefault(name, self._store.revision)
            if self._drained is not None and kind == names.CLUSTER:
                self._drained.discard(name)

    def release_inherited(self, kind: str, name: str) -> None:
        """Schedule the removal of an inherited resource, if Envoy has it."""
        if name in self._subscriptions[kind].sent and (kind, name) not in self._store.resources:
            self.mark_changed(kind, name)

    def handle_request(self, request: discovery_pb2.DeltaDiscoveryRequest) -> None:
        """Handle a message from Envoy: an ACK or NACK, a subscription change, or both."""
        self.node = request.node.id or self.node
        if request.response_nonce:
            self._handle_ack(request)
        subscription = self._subscriptions.get(request.type_url)
        if subscription is None:
            return
        first = not (subscription.wildcard or subscription.names or request.response_nonce)
        self._detect_inherited_secrets(request)
        subscription.started = True
        requested = list(request.resource_names_subscribe)
        if "*" in requested or (first and not requested):
            self._subscribe_all(request.type_url, subscription)
        self._subscribe(subscription, requested)
        self._apply_initial_versions(
            request.type_url, subscription, dict(request.initial_resource_versions)
        )
        for name in request.resource_names_unsubscribe:
            subscription.names.pop(name, None)
            subscription.sent.pop(name, None)
            subscription.dirty.pop(name, None)
            self._get_warming(request.type_url).pop(name, None)

    def build_responses(self) -> Iterator[discovery_pb2.DeltaDiscoveryResponse]:
        """Return the responses that can be sent now, in the order they must arrive.

        They are built at once, because the store may change while the caller sends them.
        """
        return iter(tuple(self._iter_responses()))

    def _iter_responses(self) -> Iterator[discovery_pb2.DeltaDiscoveryResponse]:
        # A listener or cluster cannot start until it gets its secret, or learns that none exists.
        yield from self._build_updates(names.SECRET)
        yield from self._build_removals(names.SECRET)
        yield from self._build_cluster_round()
        yield from self._build_updates(names.ENDPOINTS)
        yield from self._build_missing_endpoints()
        if self._is_routing_blocked() or self._list_updated(names.CLUSTER):
            return
        yield from self._build_routing()
        if self._has_in_flight(ROUTING_TYPES) or self._list_updated(names.ROUTES):
            return
        for kind in BACKEND_TYPES:
            yield from self._build_removals(kind)

    def _build_cluster_round(self) -> Iterator[discovery_pb2.DeltaDiscoveryResponse]:
        """Finish the previous round, then send the clusters that have changed since."""
        if self._has_in_flight(BACKEND_TYPES):
            return
        if self._list_updated(names.CLUSTER):
            # Envoy starts serving with the first response of a type, so that must be complete.
            is_starting = any(self._subscriptions[kind].needs_response for kind in ROUTING_TYPES)
            if not (is_starting or self._is_routing_blocked()):
                yield from self._build_routing(self._routing_of_round)
                if not self._routing_of_round.isdisjoint(self._iter_unsent_routing()):
                    return
            # A table that changes again leaves the round, and may still call a removed verifier.
            self._routing_of_round = {
                key
                for key in self._iter_unsent_routing()
                if key in self._store.resources or not verifiers.is_verifier(key[1])
            }
        yield from self._build_updates(names.CLUSTER)

    def _build_routing(
        self, only: Container[tuple[str, str]] | None = None
    ) -> Iterator[discovery_pb2.DeltaDiscoveryResponse]:
        """Send routing updates, and the removals once the updates are acknowledged."""
        for kind in ROUTING_TYPES:
            yield from self._build_updates(kind, only)
        if self._list_updated(names.ROUTES, only):  # they wait for a table outside this round
            self._routing_of_round.clear()
        elif not self._has_in_flight(ROUTING_TYPES):
            for kind in ROUTING_TYPES:
                yield from self._build_removals(kind, only)

    def _is_routing_blocked(self) -> bool:
        awaits_secrets = self._is_serving_https and not self._subscriptions[names.SECRET].started
        awaits_backends = bool(self._warming_clusters) or self._has_in_flight(BACKEND_TYPES)
        return awaits_secrets or awaits_backends or self._blocked_by_nack

    def _iter_unsent_routing(self) -> Iterator[tuple[str, str]]:
        return ((kind, name) for kind in ROUTING_TYPES for name in self._subscriptions[kind].dirty)

    def _list_unsent(self, kind: str, only: Container[tuple[str, str]] | None) -> list[str]:
        dirty = self._subscriptions[kind].dirty
        return [name for name in dirty if only is None or (kind, name) in only]

    def _list_updated(self, kind: str, only: Container[tuple[str, str]] | None = None) -> list[str]:
        unsent = self._list_unsent(kind, only)
        return [name for name in unsent if (kind, name) in self._store.resources]

    def _detect_inherited_secrets(self, request: discovery_pb2.DeltaDiscoveryRequest) -> None:
        """Report the certificates of an Envoy that already served HTTPS when it connected."""
        if request.type_url == names.LISTENER:
            versions = request.initial_resource_versions
            self._is_serving_https |= not _HTTPS_LISTENERS.isdisjoint(versions)
        is_first = (
            request.type_url == names.SECRET and not self._subscriptions[names.SECRET].started
        )
        if is_first and self._is_serving_https and self._on_reconnect_secrets is not None:
            self._on_reconnect_secrets(tuple(request.resource_names_subscribe))

    def _subscribe_all(self, kind: str, subscription: Subscription) -> None:
        subscription.wildcard = subscription.needs_response = True
        for name in self._store.list_names(kind):
            subscription.dirty.setdefault(name, 0)

    def _subscribe(self, subscription: Subscription, requested: list[str]) -> None:
        for name in requested:
            if name != "*":
                subscription.names[name] = None
                subscription.dirty.setdefault(name, 0)
                subscription.sent.pop(name, None)

    def _apply_initial_versions(
        self, kind: str, subscription: Subscription, initial_versions: dict[str, str]
    ) -> None:
        """Skip resources that Envoy already has; remove stale ones unless inherited."""
        if self._on_reconnect is not None and kind == names.CLUSTER and initial_versions:
            self._on_reconnect(tuple(initial_versions))
        for name, version in initial_versions.items():
            if not subscription.covers(name):
                continue
            subscription.sent[name] = version
            same = self._store.versions.get((kind, name)) == version
            if (same and name not in self._get_warming(kind)) or self._store.is_inherited(
                kind, name
            ):
                subscription.dirty.pop(name, None)
            else:
                subscription.dirty.setdefault(name, 0)

    def _handle_ack(self, request: discovery_pb2.DeltaDiscoveryRequest) -> None:
        response = self._in_flight.pop(request.response_nonce, None)
        if response is None:
            return
        if request.HasField("error_detail"):
            self._handle_nack(response, request.error_detail.message)
        for name in (*response.updated, *response.removed):
            self._get_warming(response.kind).pop(name, None)

    def _handle_nack(self, response: PendingResponse, message: str) -> None:
        """Report a NACK. A rejected batch is resent one by one to find the bad resource."""
        self._routing_of_round.clear()
        subscription = self._subscriptions[response.kind]
        if len(response.updated) > 1:
            self._blocked_by_nack = False
            for name in response.updated:
                subscription.unbatched.add(name)
                subscription.dirty.setdefault(name, response.revision)
            return
        if response.kind == names.SECRET:  # no route depends on a certificate
            message = _SECRET_NACK
        else:
            message = _KEYS_NACK if self._has_keys(response) else message
            self._blocked_by_nack = True
            self._warming_clusters.clear()
        for name in response.updated:
            self._nacked[response.kind, name] = response.revision
        self._on_nack(Nack(response.kind, (*response.updated, *response.removed), message))

    def _has_keys(self, response: PendingResponse) -> bool:
        bodies = (
            self._store.resources.get((response.kind, name), b"") for name in response.updated
        )
        return response.kind == names.ROUTES and any(
            names.AUTHN_FILTER.encode() in body for body in bodies
        )

    def _get_warming(self, kind: str) -> dict[str, int]:
        """Return the clusters or scopes that are waiting for a resource of this type."""
        return {names.ENDPOINTS: self._warming_clusters, names.ROUTES: self._warming_scopes}.get(
            kind, {}
        )

    def _has_in_flight(self, kinds: tuple[str, ...]) -> bool:
        return any(response.kind in kinds for response in self._in_flight.values())

    def _has_pending_routing(self) -> bool:
        """Return whether any routing change is still unsent or unacknowledged."""
        dirty = any(self._subscriptions[kind].dirty for kind in ROUTING_TYPES)
        return dirty or bool(self._warming_clusters) or self._has_in_flight(ROUTING_TYPES)

    def _build_updates(
        self, kind: str, only: Container[tuple[str, str]] | None = None
    ) -> Iterator[discovery_pb2.DeltaDiscoveryResponse]:
        subscription = self._subscriptions[kind]
        updated = self._list_updated(kind, only)
        if kind == names.ROUTES:
            updated = self._drop_premature_tables(updated)
        batchable = [name for name in updated if name not in subscription.unbatched]
        for batch in batched(batchable, BATCH_SIZE, strict=False):
            yield self._build_response(kind, batch, ())
        for name in updated if subscription.unbatched else ():
            if name in subscription.unbatched:
                subscription.unbatched.discard(name)
                yield self._build_response(kind, (name,), ())
        if subscription.needs_response and not updated:
            yield self._build_response(kind, (), ())
        subscription.needs_response = False

    def _drop_premature_tables(self, tables: list[str]) -> list[str]:
        """Hold back the route tables that send requests to one which Envoy has yet to load.

        A new table does not wait for its next hop: it has no requests to lose, and two could wait
        for each other.
        """
        if not (tables and self._warming_scopes):
            return tables
        resources = self._store.resources
        awaited = AwaitedTables(
            name for name in self._warming_scopes if (names.ROUTES, name) in resources
        )

        def is_premature(name: str) -> bool:
            table = resources[names.ROUTES, name]
            if not verifiers.is_verifier(name) and awaited.has_verifier_of(table):
                return True
            return name not in self._warming_scopes and awaited.has_next_hop_of(table)

        return [name for name in tables if not is_premature(name)]

    def _build_missing_endpoints(self) -> Iterator[discovery_pb2.DeltaDiscoveryResponse]:
        """Answer for clusters that were removed before Envoy asked for their endpoints.

        Envoy acknowledges no cluster while one is warming, and regular removals wait for that.
        """
        subscription = self._subscriptions[names.ENDPOINTS]
        missing = [name for name in subscription.dirty if name not in subscription.sent]
        for batch in batched(missing, BATCH_SIZE, strict=False):
            yield self._build_response(names.ENDPOINTS, (), batch)

    def _build_removals(
        self, kind: str, only: Container[tuple[str, str]] | None = None
    ) -> Iterator[discovery_pb2.DeltaDiscoveryResponse]:
        kept = self.draining if kind in BACKEND_TYPES else frozenset()
        removed = [name for name in self._list_unsent(kind, only) if name not in kept]
        for batch in batched(removed, BATCH_SIZE, strict=False):
            yield self._build_response(kind, (), batch)

    def _build_response(
        self, kind: str, updated: tuple[str, ...], removed: tuple[str, ...]
    ) -> discovery_pb2.DeltaDiscoveryResponse:
        self._nonce += 1
        nonce = str(self._nonce)
        dirty = self._subscriptions[kind].dirty
        revision = min((dirty[name] for name in (*updated, *removed)), default=self._store.revision)
        self._in_flight[nonce] = PendingResponse(kind, updated, removed, revision)
        self._record_sent(kind, updated, removed)
        return discovery_pb2.DeltaDiscoveryResponse(
            type_url=kind,
            nonce=nonce,
            resources=[self._build_resource(kind, name) for name in updated],
            removed_resources=removed,
        )

    def _record_sent(self, kind: str, updated: tuple[str, ...], removed: tuple[str, ...]) -> None:
        subscription = self._subscriptions[kind]
        for name in updated:
            revision = subscription.dirty.pop(name)
            subscription.sent[name] = self._store.versions[kind, name]
            self._nacked.pop((kind, name), None)
            self._track_warming(kind, name, revision)
        for name in removed:
            del subscription.dirty[name]
            subscription.sent.pop(name, None)
            self._nacked.pop((kind, name), None)
            if self._drained and not self._has_unsent_backend(name):
                self._drained.discard(name)

    def _has_unsent_backend(self, name: str) -> bool:
        return any(name in self._subscriptions[kind].dirty for kind in BACKEND_TYPES)

    def _track_warming(self, kind: str, name: str, revision: int) -> None:
        """Track the endpoints that a cluster needs, or the route table that a scope needs.

        Envoy subscribes to them for a new resource. A changed cluster warms again, so its endpoints
        must be resent.
        """
        dependent_type = {names.CLUSTER: names.ENDPOINTS, names.SCOPE: names.ROUTES}.get(kind)
        if dependent_type is None or (dependent_type, name) not in self._store.resources:
            return
        if name not in self._subscriptions[dependent_type].names:
            self._get_warming(dependent_type)[name] = revision
        elif kind == names.CLUSTER:
            self._subscriptions[dependent_type].dirty.setdefault(name, revision)

    def _build_resource(self, kind: str, name: str) -> discovery_pb2.Resource:
        body = any_pb2.Any(type_url=kind, value=self._store.resources[kind, name])
        return discovery_pb2.Resource(
            name=name, version=self._store.versions[kind, name], resource=body
        )
