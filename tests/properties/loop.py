"""Simulate the reconcile loop on an object store, without an API server.

The controller's own functions decide which objects to reconcile and the order of writes.
Deployments become available and routes are accepted as soon as they are created.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import UTC, datetime, timedelta
from itertools import count
from random import Random
from typing import Any

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Lookup
from ingressctl.core.store.object_store import ObjectStore
from ingressctl.reconcile import pipeline, registry
from ingressctl.reconcile.writes import planner

START = datetime(2026, 1, 1, tzinfo=UTC)
MAX_RECONCILES = 2000
"""Exceeding this limit means that objects keep requeueing each other."""

DEPLOYMENT, ROUTE = ("apps", "Deployment"), ("gateway.networking.k8s.io", "HTTPRoute")
AVAILABLE = {
    "replicas": 1,
    "readyReplicas": 1,
    "availableReplicas": 1,
    "updatedReplicas": 1,
    "conditions": [{"type": "Available", "status": "True"}],
}


class Loop:
    """A simulated cluster and controller that dequeues objects in random order."""

    def __init__(self, settings: Settings, objects: Iterable[Raw], choose: Random) -> None:
        self.picture = ObjectStore(settings, pipeline.CLAIMANTS)
        self._settings = settings
        self._rng = choose
        self._queue: list[Ref] = []
        self._numbers = count(1)
        self._kinds = registry.list_routing_kinds(registry.load_providers())
        for obj in objects:
            self.put(obj)

    @property
    def busy(self) -> bool:
        """Whether any object is queued."""
        return bool(self._queue)

    def put(self, obj: Raw) -> None:
        """Create or update an object."""
        ref = ref_of(obj)
        stored = self.picture.get(ref)
        known = (stored or {}).get("metadata") or {}
        meta = {
            **obj["metadata"],
            "uid": known.get("uid") or f"uid-{next(self._numbers)}",
            "creationTimestamp": obj["metadata"].get("creationTimestamp") or _time(0),
        }
        self._change(ref, _add_ready_status({**obj, "metadata": meta}))

    def delete(self, ref: Ref) -> None:
        """Delete an object and its dependents."""
        uid = self.picture.get(ref)["metadata"]["uid"]
        self._change(ref, None)
        owned = [
            ref_of(obj)
            for obj in self.picture
            if any(owner["uid"] == uid for owner in obj["metadata"].get("ownerReferences") or ())
        ]
        for other in owned:
            self._change(other, None)

    def rest(self) -> None:
        """Reconcile until the queue is empty."""
        for _ in range(MAX_RECONCILES):
            if not self._queue:
                return
            index = self._rng.randrange(len(self._queue))
            self._reconcile(self._queue.pop(index))
        raise AssertionError(f"did not converge: {sorted(self._queue)}")

    def _change(self, ref: Ref, obj: Raw | None) -> None:
        touched = self.picture.apply_changes([(ref, obj)])
        if ref[:2] in pipeline.SOURCES:
            touched.add(ref)
        for dependent in sorted(dependent for dependent in touched if isinstance(dependent, Ref)):
            if dependent not in self._queue:
                self._queue.append(dependent)

    def _reconcile(self, ref: Ref) -> None:
        obj = self.picture.get(ref)
        if obj is None:
            self.picture.forget(ref)
            return
        step = pipeline.reconcile_one(
            obj,
            pipeline.SOURCES[ref[:2]],
            self.picture,
            self._settings,
            now=START,
            providers=registry.load_providers(),
        )
        self.picture.record_lookups(ref, (*step.lookups, Lookup("get", ref, True)))
        plan = planner.build_plan(
            obj,
            step,
            self.picture,
            self._settings,
            kinds=self._kinds,
            context=planner.ApplyContext(),
            now=START,
        )
        self._apply_plan(ref, obj, plan)

    def _apply_plan(self, ref: Ref, obj: Raw, plan: planner.WritePlan) -> None:
        for apply in (apply for stage in plan.stages for apply in stage):
            self.put(apply.whole or apply.body)
        if plan.status is not None:
            self._change(ref, {**obj, "status": plan.status})
        for delete in plan.deletes:
            self._change(delete.ref, None)


def _time(second: int) -> str:
    return (START + timedelta(seconds=second)).strftime("%Y-%m-%dT%H:%M:%SZ")


def with_creation_time(obj: Raw, second: int) -> Raw:
    """Return a copy created `second` seconds after START."""
    return {**obj, "metadata": {**obj["metadata"], "creationTimestamp": _time(second)}}


def _add_ready_status(obj: Raw) -> Raw:
    """Add the status that other controllers would set."""
    kind = ref_of(obj)[:2]
    if kind == DEPLOYMENT:
        return {**obj, "status": AVAILABLE}
    if kind == ROUTE:
        return {**obj, "status": build_accepted_status(obj)}
    return obj


def build_accepted_status(route: Raw) -> Mapping[str, Any]:
    """Build the status of a route that its gateways accepted."""
    conditions = [{"type": kind, "status": "True"} for kind in ("Accepted", "ResolvedRefs")]
    parents = (route.get("spec") or {}).get("parentRefs") or ()
    name = "gateway.example/controller"
    return {
        "parents": [
            {"parentRef": parent, "controllerName": name, "conditions": conditions}
            for parent in parents
        ]
    }
