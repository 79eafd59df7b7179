"""Let the children of a new object settle before it reports their progress.

A Knative-mode service is a chain of six owners. If each reconciled after every step of the one
below it, most of the controller's work would go into statuses that are replaced a moment later.

Only progress waits: a new child, or a new status of the object or a child. Any other change, such
as one that closes a host, goes straight to the work queue.
"""

from collections.abc import Callable

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cluster.workqueue import Priority, WorkQueue
from ingressctl.core.status import conditions
from ingressctl.core.store.object_store import ObjectStore

MAX_SECONDS = 120.0
"""The longest wait for a child that never settles, or is behind a long queue."""


class OwnerDelay:
    """Holds back the reconciles of new owners, and later passes them to `enqueue`."""

    def __init__(
        self, store: ObjectStore, queue: WorkQueue, enqueue: Callable[[Ref, Priority], None]
    ) -> None:
        self._store = store
        self._queue = queue
        self._enqueue = enqueue
        self._held: set[Ref] = set()

    def handle_progress(self, ref: Ref) -> None:
        """Enqueue an object that has progress to report, unless more is about to follow."""
        if ref in self._held:
            return
        if self._should_wait(ref):
            self._held.add(ref)
            self._queue.add_after(ref, MAX_SECONDS)
        else:
            self._enqueue(ref, Priority.CHANGE)

    def start_reconcile(self, ref: Ref) -> None:
        """End an object's wait. Whatever caused the reconcile, it sees the progress too."""
        self._held.discard(ref)

    def finish_reconcile(self, ref: Ref) -> None:
        """Enqueue the object or its owner, if it waited only for this reconcile."""
        stored = self._store.get_serialized(ref)
        owner = stored.controller if stored else None
        # The object comes first: once it is queued again, its owner has to keep waiting.
        for candidate in (ref, owner):
            if candidate in self._held and not self._should_wait(candidate):
                self._held.remove(candidate)
                self._enqueue(candidate, Priority.CHANGE)

    def _should_wait(self, ref: Ref) -> bool:
        obj = self._store.get(ref)
        if obj is None or not _is_new(obj):
            return False
        if self._queue.is_pending(ref):  # its own reconcile may still create children
            return True
        children = self._store.index.list_owned(ref_of(obj))
        return any(child in self._held or self._queue.is_pending(child) for child in children)


def _is_new(obj: Raw) -> bool:
    """Return whether an object is in its first generation, and Ready is not yet True or False.

    An edited object never waits, because its next reconcile may withdraw a canary.
    """
    readiness = conditions.get_status(obj.get("status") or {}, "Ready")
    return obj["metadata"].get("generation") == 1 and readiness not in ("True", "False")
