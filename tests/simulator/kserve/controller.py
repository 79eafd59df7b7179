"""A stand-in for KServe's controller, with its routing turned off.

What it writes is what `preview` predicts for KServe. This module adds when and in which order, as
observed on the real controller: it waits for nothing, and writes the status last.
"""

import asyncio
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping, omit_empty, omit_keys
from ingressctl.api.kserve import inferenceservices, rollout_holds, rollouts
from ingressctl.api.kserve.inferenceservices import STOP_ANNOTATION
from ingressctl.api.kserve.pins.rollout_pins import PREVIOUS_FIELD, STABLE_FIELD
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, annotations_of, controller_ref, ref_of, version_of
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE, SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import route_status
from ingressctl.plan.simulate import engine, kserve_behavior, kserve_controller
from ingressctl.reconcile import registry
from ingressctl.reconcile.admission import decisions
from ingressctl.sources.kserve.inferenceservice.workloads.builders import knative_traffic
from ingressctl.sources.kserve.inferenceservice.workloads.builders.knative_services import (
    SERVICE_ANNOTATIONS,
)

MANAGER = "manager"
MAX_BACKOFF_SECONDS = 1000


class Write(NamedTuple):
    """A change that KServe made. `verb` is "create", "update" or "delete"."""

    verb: str
    ref: Ref


class KServe:
    """Reconciles an object when it or a child changes, but no graph when its services do."""

    watched_children = (DEPLOYMENT, KNATIVE_SERVICE, SERVICE)

    def __init__(self, cluster):
        self.writes = []
        self.conflicts = 0
        """The number of status updates that failed because the object had changed meanwhile."""
        self.delay = 0
        """The seconds for which each reconcile stays in the queue."""
        self.watches_runtimes = True
        """KServe before 0.16 does not."""
        self.has_webhook = True
        """Whether ingressctl's webhook sees the updates of Knative Services."""
        self._is_stopped = False
        self._cluster, self._api = cluster, cluster.api
        self._queued, self._tasks, self._bodies = set(), {}, {}
        self._api.watchers.append(self._watch)

    @property
    def settings(self):
        return self._cluster.installation.settings

    @property
    def is_idle(self):
        return not self._tasks

    def stop(self):
        self._is_stopped = True

    def start(self):
        self._is_stopped = False
        for ref in sorted(self._queued):
            self._enqueue(ref)

    def clean_up(self):
        """Delete the objects of removed components, as `check` advises, and their stale status."""
        reader = Reader(self._cluster.snapshot, self.settings, providers={})
        for service in self._api.list_kind(inferenceservices.KIND):
            for obj in kserve_behavior.list_leftovers(service, reader):
                self._api.remove(ref_of(obj))
            if status := service.get("status"):
                self._api.set_status(service, _omit_removed(status, service["spec"]), MANAGER)

    def _watch(self, ref, obj, is_deleted):
        if ref.kind.endswith("ServingRuntime") and self.watches_runtimes:
            for service in self._api.list_kind(inferenceservices.KIND):
                self._enqueue(ref_of(service))
        owner = controller_ref(obj) if ref.group_kind in self.watched_children else ref
        if route_status.is_kserve_kind(self._api.objects.get(owner, {})):
            self._enqueue(owner)

    def _enqueue(self, ref):
        self._queued.add(ref)
        if ref not in self._tasks:
            self._tasks[ref] = self._cluster.loop.create_task(self._work(ref))
            self._tasks[ref].add_done_callback(_raise_error)

    async def _work(self, ref):
        while ref in self._queued and not self._is_stopped:
            await asyncio.sleep(self.delay + self._cluster.timing.draw_watch())
            self._queued.discard(ref)
            if obj := self._api.objects.get(ref):
                await self._reconcile(obj)
        del self._tasks[ref]

    async def _reconcile(self, obj):
        if _is_knative(obj) and self._cluster.pods.is_quota_full:
            # Knative validates the dry run of each update by creating a pod.
            self._cluster.loop.call_later(MAX_BACKOFF_SECONDS, self._enqueue, ref_of(obj))
            return
        reader = Reader(self._cluster.snapshot, self.settings, providers=registry.load_providers())
        outcome = kserve_controller.reconcile(obj, reader, self._api.now())
        outcome = _track_revisions(obj, outcome, reader)
        for ref, body in _order_writes(obj, outcome):
            await asyncio.sleep(self._cluster.timing.uniform(0.02, 0.08))
            self._write(ref, body)
        self._write_status(obj, _build_status(obj, outcome))
        if outcome.errors and obj["kind"] == "InferenceGraph":  # a service has no address yet
            self._cluster.loop.call_later(5, self._enqueue, ref_of(obj))

    def _write(self, ref, body):
        """Create or update an object, or delete it if there is no body."""
        exists = ref in self._api.objects
        if body and exists and ref.group_kind == KNATIVE_SERVICE and self.has_webhook:
            reader = Reader(self._cluster.snapshot, self.settings, providers={})
            body = decisions.hold_traffic(body, self._api.objects[ref], reader)
        if body is None and exists:
            self.writes.append(Write("delete", ref))
            self._api.remove(ref)
        elif body is not None and not (exists and body == self._bodies.get(ref)):
            self.writes.append(Write("update" if exists else "create", ref))
            self._bodies[ref] = body
            if exists and ref.group_kind == KNATIVE_SERVICE:  # KServe keeps others' annotations
                kept = omit_keys(annotations_of(self._api.objects[ref]), *SERVICE_ANNOTATIONS)
                metadata = {**body["metadata"], "annotations": {**kept, **annotations_of(body)}}
                body = {**body, "metadata": metadata}
            self._api.put(body, MANAGER)

    def _write_status(self, obj, status):
        stored, updated = self._api.objects.get(ref_of(obj)), engine.with_status(obj, status)
        if stored is None or updated is None:
            return
        if version_of(stored) == version_of(obj):
            self._api.set_status(obj, updated["status"], MANAGER)
        else:  # the change that is in the way has queued the object again
            self.conflicts += 1


def _omit_removed(status, spec):
    """KServe would route to a component that returns at once, because it still counts as ready."""
    removed = [name for name in inferenceservices.COMPONENTS if not spec.get(name)]
    prefixes = tuple(map(str.title, removed))
    kept = [item for item in status.get("conditions", ()) if not item["type"].startswith(prefixes)]
    components = omit_keys(get_mapping(status, "components"), *removed)
    return {**status, **omit_empty(conditions=kept, components=components)}


def _build_status(obj, outcome):
    """A stop clears the whole status, with ingressctl's annotations."""
    if rollouts.read_plan(obj) and _is_knative(obj) and annotations_of(obj).get(STOP_ANNOTATION):
        return omit_keys(outcome.status, "annotations", "components")
    return kserve_controller.build_status(obj, outcome)


def _is_knative(obj):
    return annotations_of(obj).get(inferenceservices.MODE_ANNOTATION) == "Knative"


def _track_revisions(obj, outcome, reader):
    """Apply KServe's own rule for the stable revision, which is blunter than the prediction's.

    It returns to the previous revision even while Knative has yet to create the next one. The
    traffic block has the stable revision as it was before the reconcile.
    """
    components = dict(get_mapping(outcome.status, "components"))
    children = list(outcome.children)
    for index, child in enumerate(children):
        if child.ref.group_kind != KNATIVE_SERVICE or obj["kind"] != "InferenceService":
            continue
        name = child.body["metadata"]["labels"]["component"]
        stored = get_mapping(obj, "status", "components", name)
        percent, stable = rollout_holds.get_percent(obj, name), stored.get(STABLE_FIELD, "")
        template = child.body["spec"]["template"]
        traffic = knative_traffic.build_targets(percent, stable, annotations_of(template))
        if name in components and rollouts.has_plan_or_state(obj):
            body = {**child.body, "spec": {"template": template, "traffic": traffic}}
            children[index] = replace(child, body=body)
            tracked = _track_stable(stored, get_mapping(reader.get(child.ref), "status"))
            components[name] = omit_keys(components[name], STABLE_FIELD, PREVIOUS_FIELD) | tracked
    if not components:
        return outcome
    status = {**outcome.status, "components": components}
    return replace(outcome, children=tuple(children), status=status)


def _track_stable(stored, knative):
    stable, previous = stored.get(STABLE_FIELD), stored.get(PREVIOUS_FIELD)
    ready = knative.get("latestReadyRevisionName")
    targets = [item for item in knative.get("traffic", ()) if item.get("revisionName") == ready]
    share = sum(item["percent"] for item in targets if item.get("latestRevision"))
    follows_latest = any(item.get("latestRevision") for item in targets)
    has_all = sum(item["percent"] for item in targets) == 100
    if stable != ready and share == 100:
        stable, previous = ready, stable
    elif (
        follows_latest
        and stable == ready == knative.get("latestCreatedRevisionName")
        and share < 100
        and has_all
    ):
        stable = previous or stable
    return omit_empty(**{STABLE_FIELD: stable, PREVIOUS_FIELD: previous})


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
