"""Decide whether one of an owner's Services, or the workload or host of that name, is still in use.

A Service is in use, and must not be deleted, while any of these refers to the Service:

- a version of the owner's routes that a gateway may still have loaded,
- a route that this reconcile keeps, as a backend or in a host rewrite,
- a proxy that has requests in flight, or
- a caller, such as a graph's router. The source lists the called Services in `Outcome.serving`.
"""

from collections.abc import Iterator
from functools import cached_property

from ingressctl.api.refs import Kind, Raw, is_terminating, owner_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.route_format import Backend
from ingressctl.core.routing import removed_tags
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import route_record, stored_routes
from ingressctl.reconcile.diff import sync_and_prune
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes.propagation import ApplyContext


class Usage:
    """The references to an owner's backends.

    `is_propagating` means that a gateway may not have loaded the owner's latest routes yet.
    """

    def __init__(
        self,
        obj: Raw,
        result: ReconcileResult,
        reader: Reader,
        kinds: tuple[Kind, ...],
        context: ApplyContext,
        *,
        is_propagating: bool,
    ) -> None:
        self._obj, self._result, self._reader = obj, result, reader
        self._kinds, self._context = kinds, context
        self._is_propagating = is_propagating

    def is_in_use(self, name: str) -> bool:
        """Return whether a request may still be sent to the Service of this name."""
        if self._is_propagating or name in self._result.outcome.serving:
            return True
        if (self._result.ref.namespace, name) in self._context.draining:
            return True
        return any(backend.leads_to(name) for backend in self._backends)

    def keep_tags(self, desired: Raw, stored: Raw) -> Raw:
        """Return a Knative Service with the removed tags whose hosts are in use, at 0%."""
        if ref_of(desired).group_kind != KNATIVE_SERVICE or not self._protects_backends:
            return desired
        removed = removed_tags.find(desired, stored, self._reader)
        used = (name for name in removed if self.is_in_use(name) or self._is_recorded(name))
        return removed_tags.keep(desired, (removed[name] for name in used))

    def _is_recorded(self, name: str) -> bool:
        """Return whether the xDS routes in the stored status refer to the name.

        The proxies return to those routes while the owner is unready. An update is written before
        the status, and the status write may fail, so an update needs this check. A deletion is
        written after the status, and does not.
        """
        if not self._result.records_routes:
            return False
        recorded = stored_routes.iter_route_backends(route_record.read(self._obj) or ())
        return any(backend.leads_to(name) for backend in recorded)

    @property
    def _protects_backends(self) -> bool:
        """Whether a backend is kept while a route leads to it. KServe does not keep it."""
        return self._reader.is_enabled(Switch.WAIT_FOR_GATEWAY)

    @cached_property
    def _backends(self) -> tuple[Backend, ...]:
        if not self._protects_backends:
            return ()
        return (
            *stored_routes.iter_object_backends(self._iter_retained(), self._result.providers),
            *stored_routes.iter_route_backends(self._result.output.routes),
        )

    def _iter_retained(self) -> Iterator[Raw]:
        """Yield the owner's route objects that this reconcile does not change.

        A route is retained while its new backend is not ready, while the route is paused, or while
        a finalizer blocks the route's deletion.
        """
        changing = {*map(ref_of, self._result.output.objects), *self._result.changes.deleted}
        for item in self._reader.owned(owner_of(self._obj)):
            is_kept = ref_of(item) not in changing or is_paused(item) or is_terminating(item)
            if is_kept and sync_and_prune.is_routing(item, self._kinds):
                yield item
