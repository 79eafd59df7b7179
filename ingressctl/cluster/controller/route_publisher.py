"""Publish routes that reach proxies over xDS rather than as Kubernetes objects.

The controller publishes each owner's current routes. Proxies get no configuration until every owner
that existed at startup has been reconciled once. Routes that proxies have not acknowledged delay
status updates and deletions.
"""

import asyncio
from collections.abc import Callable, Iterable
from typing import Protocol

from ingressctl.api.refs import Raw, Ref, ref_of, uid_of
from ingressctl.core.kinds import ENDPOINT_SLICE, SECRET, SERVICE
from ingressctl.core.model import Route
from ingressctl.core.results.outcome import PrunePolicy
from ingressctl.core.source.cluster_local import is_marked_private
from ingressctl.core.source.write_policy import Translator
from ingressctl.core.status import route_record
from ingressctl.reconcile.pipeline import ReconcileResult

BACKEND_KINDS = (SERVICE, ENDPOINT_SLICE, SECRET)
"""The kinds that must be listed completely before proxies are served."""

POLL_SECONDS = 0.1
"""Polling interval while the initial sync is blocked."""


class RouteSink(Protocol):
    """A server that delivers routes directly to proxies, such as the built-in xDS server."""

    def set_routes(
        self, owner: Ref, routes: tuple[Route, ...], keep: PrunePolicy, *, hosts: Iterable[str]
    ) -> None:
        """Replace the owner's routes.

        `keep` retains anything only if an earlier process may have served routes that are unknown.
        `hosts` are the hosts at which it may have served them.
        """
        ...

    def get_routes(self, owner: Ref) -> tuple[Route, ...]:
        """Return the routes that were last set for the owner."""
        ...

    def forget(self, owner: Ref) -> None:
        """Remove the routes of a deleted owner."""
        ...

    def complete(self) -> None:
        """Signal that every object present at startup has been reconciled once."""
        ...

    def has_unacked_routes(self, owner: Ref) -> bool:
        """Return whether any proxy has yet to acknowledge the owner's latest routes."""
        ...

    def is_draining(self, owner: Ref, service: tuple[str, str]) -> bool:
        """Return whether any proxy may still send requests to a Service (namespace, name).

        The owner is requeued once the Service has drained.
        """
        ...


class RoutePublisher:
    """The controller's interface to an optional `RouteSink`; a no-op without one.

    `can_serve` reports whether the configuration is valid and the required lists are complete.
    `hosts` returns the hosts at which an owner may have been served.
    """

    def __init__(
        self,
        sink: RouteSink | None,
        *,
        can_serve: Callable[[], bool],
        hosts: Callable[[Raw], Iterable[str]],
    ) -> None:
        self._sink = sink
        self._can_serve = can_serve
        self._hosts = hosts
        self._unreconciled: set[Ref] = set()
        self._uids: dict[Ref, str] = {}
        self._is_complete = False
        self._blocked = asyncio.Event()
        self.has_closed_hosts = False
        """Whether proxies that await their first response serve a host that is now restricted."""

    def expect(self, owners: Iterable[Ref]) -> None:
        """Record the owners that must be reconciled before proxies are served."""
        self._unreconciled = set(owners)
        self._check_initial_sync()

    def mark_reconciled(self, owner: Ref) -> None:
        """Record that an owner has been reconciled at least once."""
        self._unreconciled.discard(owner)
        self._check_initial_sync()

    async def complete_when_unblocked(
        self, resync: Callable[[], None], is_idle: Callable[[], bool]
    ) -> None:
        """Finish an initial sync that an invalid configuration or incomplete list blocked.

        Until then proxies keep their current configuration, which this process does not know.
        `resync` requeues every owner, and the sync is complete once `is_idle` returns True.
        """
        await self._blocked.wait()
        while not self._can_serve():
            await asyncio.sleep(POLL_SECONDS)
        resync()
        while not is_idle():
            await asyncio.sleep(POLL_SECONDS)
        self._complete()

    def publish(self, obj: Raw, result: ReconcileResult) -> None:
        """Publish an owner's current routes."""
        if self._sink is not None:
            uid = uid_of(obj)
            if self._uids.get(result.ref, uid) != uid:  # recreated since the last reconcile
                self._sink.forget(result.ref)
            self._uids[result.ref] = uid
            if not self._is_complete:
                previous = self._sink.get_routes(result.ref) or route_record.read(obj) or ()
                self.has_closed_hosts |= _closes_hosts(result, previous)
            keep = _select_inherited(obj, result)
            is_affected = result.outcome.keep.retains_any or result.outcome.keep.remove_public
            hosts = self._hosts(obj) if is_affected else ()
            self._sink.set_routes(result.ref, result.output.routes, keep, hosts=hosts)
            self.mark_reconciled(result.ref)

    def get_routes(self, obj: Raw) -> tuple[Route, ...]:
        """Return the routes that were last published for the object, and not for a namesake."""
        ref = ref_of(obj)
        is_same = self._uids.get(ref) == uid_of(obj)
        return self._sink.get_routes(ref) if self._sink and is_same else ()

    def forget(self, owner: Ref) -> None:
        """Remove the routes of a deleted owner."""
        if self._sink is not None:
            self._uids.pop(owner, None)
            self._sink.forget(owner)

    def is_loading(self, owner: Ref) -> bool:
        """Return whether proxies are served, but have yet to acknowledge the owner's routes."""
        return self._is_complete and self._sink is not None and self._sink.has_unacked_routes(owner)

    def find_unacknowledged(self, result: ReconcileResult) -> frozenset[Ref]:
        """Return a set with the owner if proxies have not acknowledged its latest routes."""
        if result.policy.translator is Translator.SOURCE:  # it waits for probes instead
            return frozenset()
        if self._sink is None or not self._sink.has_unacked_routes(result.ref):
            return frozenset()
        return frozenset({result.ref})

    def find_draining(self, result: ReconcileResult) -> frozenset[tuple[str, str]]:
        """Return (namespace, name) of stale objects that may still receive requests."""
        if self._sink is None:
            return frozenset()
        services = ((ref.namespace, ref.name) for ref in result.changes.deleted)
        return frozenset(
            service for service in services if self._sink.is_draining(result.ref, service)
        )

    def _check_initial_sync(self) -> None:
        """Complete the sync immediately if possible, before a plan checks for ACKs."""
        if self._sink is None or self._unreconciled or self._is_complete or self._blocked.is_set():
            return
        if self._can_serve():
            self._complete()
        else:
            self._blocked.set()

    def _complete(self) -> None:
        self._is_complete = True
        if self._sink is not None:
            self._sink.complete()


def _closes_hosts(result: ReconcileResult, previous: Iterable[Route]) -> bool:
    served = result.served
    if not (served.is_restricted or served.visibility.restricts_routes):
        return False
    return not _list_open_hosts(previous) <= _list_open_hosts(result.output.routes)


def _list_open_hosts(routes: Iterable[Route]) -> set[str]:
    """Return the hosts that anonymous requests from outside the cluster can reach."""
    anonymous = (
        route for route in routes if not (route.access and route.access.requires_credentials)
    )
    groups = (group for route in anonymous for group in route.groups if group.is_exposed)
    return {host.name for group in groups for host in group.hosts}


def _select_inherited(obj: Raw, result: ReconcileResult) -> PrunePolicy:
    """Return what proxies may keep of an earlier process's routes, which no record describes.

    The public ones cannot be restricted, and might lack the policy or accept a revoked key.
    """
    keep = result.outcome.keep
    is_closed = result.is_withdrawn or result.served.access is not None or is_marked_private(obj)
    return PrunePolicy(
        everything=keep.retains_any and route_record.read(obj) is None,
        remove_public=keep.remove_public or is_closed,
    )
