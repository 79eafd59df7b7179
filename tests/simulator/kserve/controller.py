"""A stand-in for KServe's controller, with its routing turned off.

What it writes is what `preview` predicts for KServe. This module adds when and in which order, as
observed on the real controller: it waits for nothing, and writes the status last.
"""

import asyncio
from typing import NamedTuple

from ingressctl.api.kserve.inferenceservices import STOP_ANNOTATION
from ingressctl.api.refs import Ref, annotations_of, controller_ref, ref_of, version_of
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE, SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import route_status
from ingressctl.plan.simulate import engine, kserve_controller
from ingressctl.reconcile import registry

MANAGER = "manager"
_WATCHED_CHILDREN = (DEPLOYMENT, KNATIVE_SERVICE, SERVICE)


class Write(NamedTuple):
    """A change that KServe made. `verb` is "create", "update" or "delete"."""

    verb: str
    ref: Ref


class KServe:
    """Reconciles an object when it or a child changes, but no graph when its services do."""

    def __init__(self, cluster):
        self.writes = []
        self.conflicts = 0
        """The number of status updates that failed because the object had changed meanwhile."""
        self._cluster, self._api = cluster, cluster.api
        self._queued, self._tasks, self._bodies = set(), {}, {}
        self._api.watchers.append(self._watch)

    @property
    def is_idle(self):
        return not self._tasks

    def _watch(self, ref, obj, is_deleted):
        owner = controller_ref(obj) if ref.group_kind in _WATCHED_CHILDREN else ref
        if route_status.is_kserve_kind(self._api.objects.get(owner, {})):
            self._enqueue(owner)

    def _enqueue(self, ref):
        self._queued.add(ref)
        if ref not in self._tasks:
            self._tasks[ref] = self._cluster.loop.create_task(self._work(ref))
            self._tasks[ref].add_done_callback(_raise_error)

    async def _work(self, ref):
        while ref in self._queued:
            await asyncio.sleep(self._cluster.timing.draw_watch())
            self._queued.discard(ref)
            if obj := self._api.objects.get(ref):
                await self._reconcile(obj)
        del self._tasks[ref]

    async def _reconcile(self, obj):
        settings = self._cluster.installation.settings
        reader = Reader(self._cluster.snapshot, settings, providers=registry.load_providers())
        outcome = kserve_controller.reconcile(obj, reader, self._api.now())
        for ref, body in _order_writes(obj, outcome):
            await asyncio.sleep(self._cluster.timing.uniform(0.02, 0.08))
            self._write(ref, body)
        self._write_status(obj, kserve_controller.build_status(obj, outcome))
        if outcome.errors and obj["kind"] == "InferenceGraph":  # a service has no address yet
            self._cluster.loop.call_later(5, self._enqueue, ref_of(obj))

    def _write(self, ref, body):
        """Create or update an object, or delete it if there is no body."""
        exists = ref in self._api.objects
        if body is None and exists:
            self.writes.append(Write("delete", ref))
            self._api.remove(ref)
        elif body is not None and not (exists and body == self._bodies.get(ref)):
            self.writes.append(Write("update" if exists else "create", ref))
            self._bodies[ref] = body
            self._api.put(body, MANAGER)

    def _write_status(self, obj, status):
        stored, updated = self._api.objects.get(ref_of(obj)), engine.with_status(obj, status)
        if stored is None or updated is None:
            return
        if version_of(stored) == version_of(obj):
            self._api.set_status(obj, updated["status"], MANAGER)
        else:  # the change that is in the way has queued the object again
            self.conflicts += 1


def _order_writes(obj, outcome):
    """Return the canaries' objects, then the deletions, then the other components' objects."""
    names = (canary["predictor"]["name"] for canary in obj["spec"].get("canary") or ())
    canaries = {f"{ref_of(obj).name}-{name}-predictor" for name in names}
    children = [child for child in outcome.children if child.part == "workloads"]
    return [
        *((child.ref, child.body) for child in children if child.ref.name in canaries),
        *((ref, None) for ref in _order_deletes(obj, outcome.deletes)),
        *((child.ref, child.body) for child in children if child.ref.name not in canaries),
    ]


def _order_deletes(obj, deletes):
    if annotations_of(obj).get(STOP_ANNOTATION) != "true":
        return sorted(deletes, key=lambda ref: ref.group_kind != DEPLOYMENT)
    # A stop begins with the Services, and misses the autoscalers of earlier predictors.
    running = {ref.name for ref in deletes if ref.group_kind in (DEPLOYMENT, KNATIVE_SERVICE)}
    stopped = (ref for ref in deletes if ref.name in running)
    return sorted(stopped, key=lambda ref: ref.group_kind != SERVICE)


def _raise_error(task):
    if not task.cancelled():
        task.result()
