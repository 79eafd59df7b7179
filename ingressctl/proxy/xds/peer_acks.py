"""Track which changes the Envoys of other controller replicas have acknowledged.

A change is pending until every peer reports that its Envoys have it. If a peer stops responding,
its Envoys get `reconnect_grace` seconds to connect to another replica. If a peer has never
responded, a change is assumed to have arrived after `fallback_delay` seconds.
"""

import math
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from itertools import islice
from typing import NamedTuple

from ingressctl.core.model import Target
from ingressctl.providers.envoy import names
from ingressctl.proxy.xds.drain import MAX_DRAIN_SECONDS
from ingressctl.proxy.xds.resource_store import VersionedResource
from ingressctl.proxy.xds.session import BACKEND_TYPES

MAX_QUERY_SIZE = 5000
"""Maximum number of resource versions in one query."""

VERSION_SKEW_SECONDS = 30.0
"""Time after which a peer that keeps a different version of a resource is no longer awaited.

Another release of ingressctl may render the resource differently.
"""

PeerResponses = Mapping[str, frozenset[VersionedResource] | None]
"""The unacknowledged resource versions by peer address, or None if a peer did not respond."""


class _PendingChange(NamedTuple):
    revision: int
    version: str
    since: float
    first_since: float
    """The time since which some version of this resource has been continuously pending."""

    def supersede(self, other: _PendingChange) -> _PendingChange:
        """Replace this change by a newer one, keeping the first revision and start time."""
        return other._replace(revision=self.revision, first_since=self.first_since)


class PeerAckTracker:
    """Tracks by revision the changes that are still pending at other replicas."""

    def __init__(
        self,
        fallback_delay: float,
        reconnect_grace: float,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._fallback_delay = fallback_delay
        self._reconnect_grace = reconnect_grace
        self._clock = clock
        self._pending: dict[tuple[str, str], _PendingChange] = {}  # ordered by revision
        self._removed_clusters: dict[str, _PendingChange] = {}
        self._unresponsive_since: dict[str, float] = {}
        self._queried_at = 0.0
        self.draining: frozenset[Target] = frozenset()
        """Targets that have no route but still have requests in flight at a peer's Envoys."""

    @property
    def first_unacked(self) -> int | None:
        """The oldest revision that a peer's Envoy may be missing, or None."""
        return next((pending.revision for pending in self._pending.values()), None)

    def has_any_cluster(self, clusters: Iterable[str]) -> bool:
        """Return whether a peer's Envoy may still have one of these removed clusters."""
        return any(name in self._removed_clusters for name in clusters)

    def record(self, states: Iterable[VersionedResource], revision: int) -> None:
        """Record the resource versions that a revision produced."""
        now = self._clock()
        for kind, name, version in states:
            if kind == names.CLUSTER:
                self._removed_clusters.pop(name, None)
            if version or kind not in BACKEND_TYPES:
                first = self._pending.get((kind, name))
                pending = _PendingChange(revision, version, now, now)
                self._pending[kind, name] = first.supersede(pending) if first else pending
                continue
            self._pending.pop((kind, name), None)
            if kind == names.CLUSTER:  # its endpoints are removed with it
                self._removed_clusters[name] = _PendingChange(revision, version, now, now)

    def build_query(self) -> tuple[VersionedResource, ...]:
        """Return the resource versions to ask peers about, oldest first."""
        self._queried_at = self._clock()
        return tuple(islice(self._iter_pending(), MAX_QUERY_SIZE))

    def set_draining(self, clusters: Iterable[str]) -> bool:
        """Record the clusters draining at peers, and return whether the set changed."""
        before = self.draining
        self.draining = frozenset(upstream.target for upstream in names.parse_upstreams(clusters))
        return before != self.draining

    def handle_responses(
        self, queried: Iterable[VersionedResource], responses: PeerResponses
    ) -> bool:
        """Process all peers' responses, and return whether any change stopped being pending."""
        now = self._clock()
        self._track_unresponsive(responses, now)
        if any(since <= now for since in self._unresponsive_since.values()):
            return False
        unknown = not responses or None in responses.values()
        before = len(self._pending) + len(self._removed_clusters)
        for state in queried:
            is_unacked = any(response and state in response for response in responses.values())
            self._resolve_if_acked(state, now, unknown=unknown, is_unacked=is_unacked)
        return len(self._pending) + len(self._removed_clusters) < before

    def _iter_pending(self) -> Iterator[VersionedResource]:
        for (kind, name), pending in self._pending.items():
            yield VersionedResource(kind, name, pending.version)
        for name in self._removed_clusters:
            yield VersionedResource(names.CLUSTER, name, "")

    def _track_unresponsive(self, responses: PeerResponses, now: float) -> None:
        for address, response in responses.items():
            if response is not None:
                self._unresponsive_since[address] = math.inf
        for address, since in tuple(self._unresponsive_since.items()):
            if responses.get(address) is None:
                self._unresponsive_since[address] = min(since, now)
                if now - since >= self._reconnect_grace:
                    del self._unresponsive_since[address]

    def _resolve_if_acked(
        self, state: VersionedResource, now: float, *, unknown: bool, is_unacked: bool
    ) -> None:
        """Drop a pending change once no peer needs to be awaited for it."""
        is_removal = state.kind == names.CLUSTER and not state.version
        pending = (
            self._removed_clusters.get(state.name) if is_removal else self._pending.get(state[:2])
        )
        if pending is None or pending.version != state.version or pending.since > self._queried_at:
            return  # superseded since the query was sent
        if is_unacked and now - pending.first_since < (
            MAX_DRAIN_SECONDS if is_removal else VERSION_SKEW_SECONDS
        ):
            return
        if unknown and now - pending.since < self._fallback_delay:
            return
        if is_removal:
            del self._removed_clusters[state.name]
        else:
            del self._pending[state[:2]]
