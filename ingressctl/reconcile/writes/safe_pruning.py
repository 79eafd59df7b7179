"""Decide which stale routes and backends are safe to delete now.

A stale route is deleted immediately, so that a renamed or newly private host stops being served.
The exception is a route that an identical one or another provider replaces, which is kept until the
new one has reached the gateway. A backend is kept while it is in use (`usage`). While a relevant
list is incomplete, only the routes that expose a private or protected owner are deleted.
"""

from collections.abc import Iterable, Iterator

from ingressctl.api.refs import (
    Kind,
    Raw,
    Ref,
    annotations_of,
    is_terminating,
    kind_of,
    ref_of,
    uid_of,
)
from ingressctl.api.switches import Switch
from ingressctl.core.control_annotations import PROVISIONAL_HOSTS, is_paused
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.missing_objects import gaps
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import conditions
from ingressctl.core.values import Value
from ingressctl.reconcile.diff import equality, sync_and_prune
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes.propagation import ApplyContext
from ingressctl.reconcile.writes.usage import Usage


class Delete(Value, frozen=True):
    """A deletion, conditional on the object's UID.

    With `first`, it runs before all writes and does not depend on their success.
    """

    ref: Ref
    uid: str
    first: bool = False


def _is_retained(obj: Raw) -> bool:
    """Return whether the object is paused or is waiting on a finalizer."""
    return is_paused(obj) or is_terminating(obj)


def _must_close(stored: Raw, result: ReconcileResult) -> bool:
    """Return whether a stale route is deleted at once. This needs no complete lists."""
    if ref_of(stored) not in result.exposing or is_terminating(stored):
        return False
    return result.served.must_close or not is_paused(stored)


class PruneSet:
    """The existing objects that one reconcile marked as stale."""

    def __init__(self, result: ReconcileResult, reader: Reader, kinds: tuple[Kind, ...]) -> None:
        found = (reader.snapshot.get(ref) for ref in result.changes.deleted)
        self._step = result
        self._objects = {ref_of(stale): stale for stale in found if stale is not None}
        self._routes = {
            ref: stale
            for ref, stale in self._objects.items()
            if sync_and_prune.is_routing(stale, kinds)
        }
        self._domain = reader.settings.cluster_domain
        waits_for_gateway = reader.is_enabled(Switch.WAIT_FOR_GATEWAY)
        route_status = conditions.get_status(result.status or {}, result.outcome.ready_condition)
        self._unserved = waits_for_gateway and route_status in ("False", "Unknown")

    def select_routes(
        self, paused: frozenset[Ref], context: ApplyContext, propagation_delay: float
    ) -> frozenset[Ref]:
        """Return the routes to delete now.

        `propagation_delay` is the number of seconds until the desired routes reach the gateways.
        """
        exposing = frozenset(
            ref for ref, stored in self._routes.items() if _must_close(stored, self._step)
        )
        if self.has_incomplete_input(context):
            return exposing
        is_too_early = propagation_delay > 0 or self._unserved
        return frozenset(
            ref
            for ref, stored in self._routes.items()
            if not (ref in paused or _is_retained(stored))
            if not (is_too_early and self._is_replaced(ref, stored))
        ).union(exposing)

    def partition(
        self,
        pruned_routes: frozenset[Ref],
        paused: frozenset[Ref],
        context: ApplyContext,
        usage: Usage,
    ) -> tuple[tuple[Delete, ...], tuple[Ref, ...]]:
        """Return the deletions to run now, routes first, and the objects to delete later."""
        now = [Delete(ref, uid_of(self._objects[ref]), first=True) for ref in sorted(pruned_routes)]
        if self.has_incomplete_input(context):
            return tuple(now), ()
        later: list[Ref] = []
        for ref, stored in self._objects.items():
            if ref in pruned_routes or ref in paused or _is_retained(stored):
                continue
            if ref in self._routes or usage.is_in_use(ref.name):
                later.append(ref)
            else:
                now.append(Delete(ref, uid_of(stored)))
        return tuple(now), tuple(later)

    def has_incomplete_input(self, context: ApplyContext) -> bool:
        """Return whether the reconcile read a list that is incomplete."""
        return has_incomplete_input(self._step, context)

    def _is_replaced(self, ref: Ref, stored: Raw) -> bool:
        """Return whether a route is only renamed, or other routes take its hosts."""
        output = self._step.output
        same_kind = [obj for obj in output.objects if kind_of(obj) == ref.group_kind]
        # An approval moves the hosts of a held change to routes with other names and rules.
        if same_kind and PROVISIONAL_HOSTS not in annotations_of(stored):
            # Only HTTPRoutes are renamed, and other kinds can differ outside of their spec.
            specs = map(equality.normalize_spec, same_kind)
            return ref.group_kind == HTTP_ROUTE and equality.normalize_spec(stored) in specs
        if not (output.objects or output.routes):
            return False
        desired = {
            host.name
            for route in self._step.outcome.routes
            for host in route.hosts()
            if host.reach == "public"
        }
        route_format = get_format(stored, self._step.providers)
        if route_format.is_exposed(stored, self._domain) and not desired:
            return False
        return route_format.list_public_hosts(stored, self._domain) <= desired


def list_stale_routes(
    result: ReconcileResult, snapshot: Snapshot, context: ApplyContext
) -> tuple[Delete, ...]:
    """Return the deletions of an owner without backends, which follow the other writes."""
    first = list_exposing_routes(result, snapshot)
    if has_incomplete_input(result, context):
        return first
    exposing = {delete.ref for delete in first}
    others = (ref for ref in result.changes.deleted if ref not in exposing)
    return (*first, *list_deletes(others, snapshot))


def list_exposing_routes(result: ReconcileResult, snapshot: Snapshot) -> tuple[Delete, ...]:
    """Return the deletions that end public access, which precede all other writes."""
    stale = filter(None, map(snapshot.get, result.changes.deleted))
    return tuple(
        Delete(ref_of(stored), uid_of(stored), first=True)
        for stored in stale
        if _must_close(stored, result)
    )


def list_deletes(refs: Iterable[Ref], snapshot: Snapshot) -> Iterator[Delete]:
    """Yield a deletion for each object that is neither paused nor already terminating."""
    for ref in refs:
        stored = snapshot.get(ref)
        if stored is not None and not _is_retained(stored):
            yield Delete(ref, uid_of(stored))


def has_incomplete_input(result: ReconcileResult, context: ApplyContext) -> bool:
    """Return whether a reconcile read a list that is incomplete."""
    scopes = gaps.iter_scopes(result.lookups)
    return bool(context.incomplete) and any(map(context.is_incomplete, scopes))
