"""Hold back the first reconcile of restored objects until the restore has finished.

A backup tool creates objects one at a time, and skips those that exist. An owner that was
reconciled before its children arrived would create its own, and so lose the stable revision of a
canary or the progress of a rollout. A restore counts as finished when no object has arrived for a
while, which needs no access to the tool's own resources.

Velero restores Knative Services last. So if a Knative-mode service still lacks its Knative Service
although the Configuration has arrived, the wait is 15 times as long. New objects in the same
namespace wait too.
"""

import time
from collections.abc import Container

from ingressctl.api import backups
from ingressctl.api.refs import Kind, Raw, Ref, ref_of
from ingressctl.cluster.background_task import BackgroundTask
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.store.serialization import SerializedObject
from ingressctl.extensions.serving import resources
from ingressctl.reconcile import adoption
from ingressctl.reconcile.pipeline import ReconcileResult

INCOMPLETE_FACTOR = 15
"""Multiplies the quiet period while a Knative Service, which Velero restores last, is missing."""

_IGNORED_KINDS = frozenset({"Endpoints", "EndpointSlice", "Pod", "Secret"})
"""Kubernetes creates ownerless objects of most of these, with the labels of restored ones."""


class RestoreGate(BackgroundTask):
    """Tracks when the last object arrived, by namespace and by the name of the restore."""

    def __init__(self, quiet_seconds: float, snapshot: Snapshot, kinds: Container[Kind]) -> None:
        self._quiet_seconds, self._snapshot, self._kinds = quiet_seconds, snapshot, kinds
        self._arrivals: dict[tuple[str, str], float] = {}
        self._seen: set[Ref] = set()
        self._waiting: set[Ref] = set()
        """Objects that have arrived and must wait, even if their status is restored too."""

    def handle_creation(self, item: SerializedObject) -> None:
        """Record the arrival of an object, if it is a restored one."""
        is_candidate = item.controller is None and item.ref.kind not in _IGNORED_KINDS
        if is_candidate and self._record(item.decode()) and item.ref.group_kind in self._kinds:
            self._waiting.add(item.ref)

    def get_delay(self, obj: Raw, result: ReconcileResult) -> float:
        """Return the seconds for which the result must not be acted on, or 0.

        An object that was restored before this replica became the leader waits too. Every owner
        can then adopt its routes before any of them claims a host.
        """
        if obj.get("status") and result.ref not in self._waiting:
            return 0.0
        if result.ref not in self._seen and self._record(obj):
            self._seen.add(result.ref)
        times = [self._arrivals[key] for key in _list_keys(obj) if key in self._arrivals]
        if not times:
            return 0.0
        factor = INCOMPLETE_FACTOR if self._lacks_knative_service(result) else 1
        delay = max(0.0, max(times) + self._quiet_seconds * factor - time.monotonic())
        if not delay:
            self._waiting.discard(result.ref)
        return delay

    def forget(self, ref: Ref, /) -> None:
        """Drop the state of a deleted object."""
        self._seen.discard(ref)
        self._waiting.discard(ref)

    def take_over(self) -> None:
        """Wait again, because a follower adopts nothing."""
        self._seen.clear()

    def _record(self, obj: Raw) -> bool:
        if obj["metadata"].get("ownerReferences") or not adoption.is_restored(obj):
            return False
        self._arrivals.update(dict.fromkeys(_list_keys(obj), time.monotonic()))
        return True

    def _lacks_knative_service(self, result: ReconcileResult) -> bool:
        """Return whether the result creates a Knative Service whose Configuration is restored."""
        created = map(ref_of, result.changes.created)
        names = (ref[2:] for ref in created if ref.group_kind == resources.KSERVICE.identity)
        found = (
            self._snapshot.get(Ref(*resources.CONFIGURATION.identity, *name)) for name in names
        )
        return any(obj and not obj["metadata"].get("ownerReferences") for obj in found)


def _list_keys(obj: Raw) -> list[tuple[str, str]]:
    """Return the keys under which restored objects are tracked: namespace and restore name.

    A restore of many namespaces proceeds kind by kind, so one namespace can be quiet for a long
    time.
    """
    keys = (("namespace", ref_of(obj).namespace), ("restore", backups.get_restore_name(obj)))
    return [key for key in keys if key[1]]
