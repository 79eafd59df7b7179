"""Simulate a change to running services up to the end of its rollout.

The reconcilers send traffic only to ready workloads, so by themselves they stop at the moment after
the apply. `_Cluster` stands in for the other controllers, and `run` lets the two take turns:

    reconcile everything -> the cluster acts -> reconcile what read its changes -+-> result
                                   ^---------------------------------------------+
                                   until the cluster has nothing to do, or for MAX_ROUNDS

In each round, the cluster takes every object that is in a state on the left to the one beside it:

    state                                      next state                    actor       method
    Deployment with a new pod template         available                     Kubernetes  workloads
    Knative Service with a new template        its next revision is ready    Knative     workloads
    the same with new traffic, labels or URL   its route is updated          Knative     workloads
    edited Knative Service from a manifest     numbered after the baseline   Knative     continued
    route that no gateway has reported on      accepted                      gateway     accepted
    outdated Service or status beside KServe   updated                       KServe      kserve
    workload that only the baseline has        restored, for one round       -           leftovers
    object that KServe no longer wants         deleted                       KServe      deletions

The last column is part of the name of the `_Cluster` method. Where ingressctl replaces Knative
Serving, the cluster only stores a Knative Service, and the next reconcile acts on it.

"New" is relative to the version on which the cluster last acted, so each edit is handled once. A
workload that the change does not touch keeps its observed status, even if it is failing.
`ready_workloads` builds the statuses, and `kserve_controller` what KServe would write.
"""

from collections.abc import Iterator, Mapping
from datetime import datetime

from ingressctl.api.formats.mappings import get_mapping, omit_keys
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.knative.admission import defaulting
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, controller_ref, kind_of, labels_of, ref_of
from ingressctl.core.drift import workloads
from ingressctl.core.kinds import (
    CLUSTER_SERVING_RUNTIME,
    KNATIVE_ROUTE,
    KNATIVE_SERVICE,
    SERVING_RUNTIME,
)
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source.checks import get_spec
from ingressctl.plan.manifests import overlay
from ingressctl.plan.manifests.overlay import InputObject, Overlay
from ingressctl.plan.simulate import (
    base_reuse,
    engine,
    knative_webhook,
    kserve_controller,
    ready_workloads,
    serving_storage,
)
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.sources import registry

MAX_ROUNDS = 8
"""One workload may wait for another, as a graph's router does for the services that it calls."""


def run(
    overlaid: Overlay,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
    only: frozenset[Ref] | None = None,
    snapshot: Snapshot | None = None,
) -> Simulation:
    """Reconcile the overlay's result, or `snapshot` in its place, until the rollout has ended."""
    snapshot = overlaid.snapshot if snapshot is None else snapshot
    base = overlaid.base_simulation
    result = base_reuse.run(snapshot, settings, base, now=now, providers=providers, only=only)
    if not (settings.completes_rollouts and (overlaid.inputs or overlaid.deleted)):
        return result
    cluster = _Cluster(overlaid, settings, now, providers)
    for _ in range(MAX_ROUNDS):
        updated = list(cluster.iter_updates(result))
        deleted = cluster.list_deletions(result)
        if not (updated or deleted):
            break
        changes = engine.ChangeSet((*map(ref_of, updated), *deleted))
        steps = {step.ref: step for step in result.steps}
        owners = {ref for ref, step in steps.items() if changes.affects(step)}
        callers = {ref for ref in steps if _refers_to_sources(ref)}
        # No cluster has reported on the objects that an earlier round generated.
        generated = {ref for ref in steps if snapshot.get(ref) is None}
        later = engine.run(
            result.snapshot.overlay(updated, without=deleted),
            replace(settings, fresh=settings.fresh | cluster.left_to_serving | generated),
            now=now,
            providers=providers,
            only=frozenset(owners | callers),
        )
        for step in later.steps:
            shared = steps[step.ref].written_shared if step.ref in steps else frozenset()
            steps[step.ref] = replace(step, written_shared=step.written_shared | shared)
        kept = tuple(step for ref, step in steps.items() if later.snapshot.get(ref))
        result = replace(result, snapshot=later.snapshot, steps=kept)
    return replace(result, started=frozenset(cluster.started))


def _is_edited(item: InputObject, overlaid: Overlay) -> bool:
    """Return whether an admitted input differs from the base, even with that one's defaults."""
    return item.before is None or item.obj not in (item.before, overlaid.get_deployed(item.before))


def _refers_to_sources(ref: Ref) -> bool:
    source = registry.BY_KIND.get(ref.group_kind)
    return source is not None and source.inputs.refers_to_sources


class _Cluster:
    """Plays Kubernetes and Knative, and KServe if that is what manages the workloads."""

    def __init__(
        self,
        overlaid: Overlay,
        settings: Settings,
        now: datetime,
        providers: Mapping[str, Provider],
    ) -> None:
        self.started: set[Ref] = set()
        self.left_to_serving: set[Ref] = set()
        self._base = Reader(overlaid.base, settings, providers=providers)
        self._now = now
        self._outdated = overlaid.outdated
        self._inputs = [item for item in overlaid.inputs if _is_edited(item, overlaid)]
        self._edits = engine.ChangeSet((*(item.ref for item in self._inputs), *overlaid.deleted))
        edited = [
            item.ref for item in self._inputs if may_affect_pods(item.before, item.obj, settings)
        ]
        self._pod_edits = engine.ChangeSet((*edited, *overlaid.deleted))
        self._pod_edits.sources = False  # host claims do not affect pods
        self._previous: dict[Ref, Raw] = {}
        """The version of each workload that the cluster last acted on, if not the stored one."""
        self._outcomes: dict[tuple[Ref, Snapshot], Outcome] = {}

    def iter_updates(self, simulation: Simulation) -> Iterator[Raw]:
        """Yield the objects that the cluster has yet to act on, as they would end up."""
        reader = Reader(simulation.snapshot, self._base.settings, providers=self._base.providers)
        yield from self._iter_started_workloads(simulation, reader)
        yield from self._iter_continued(reader)
        yield from self._iter_accepted_routes(simulation)
        yield from self._iter_kserve_writes(simulation)
        yield from self._iter_leftovers(simulation)

    def _iter_started_workloads(self, simulation: Simulation, reader: Reader) -> Iterator[Raw]:
        """Simulate Kubernetes and Knative for each workload that has changed."""
        for desired in (*self._iter_children(simulation), *self._iter_inputs()):
            ref = ref_of(desired)
            stored = reader.get(ref) or desired
            previous = self._previous.get(ref) or self._base.get(ref)
            if controller_ref(stored) != controller_ref(desired):
                continue
            if knative_webhook.rejects_update(desired, reader.snapshot, reader.settings):
                continue
            self._previous[ref] = desired
            if has_new_pods := _has_new_pods(desired, previous):
                self.started.add(ref)
            if ref.group_kind == KNATIVE_SERVICE:
                is_edited = has_new_pods or _get_routing(desired) != _get_routing(previous or {})
                edited = self._apply(desired, stored, has_new_pods) if is_edited else stored
                yield from self._run_knative(edited, reader, is_edited, has_new_pods)
            elif has_new_pods:
                yield ready_workloads.start_deployment(self._apply(desired, stored, has_new_pods))

    def list_deletions(self, simulation: Simulation) -> list[Ref]:
        """Return the objects that KServe and the garbage collector have yet to delete."""
        snapshot = simulation.snapshot
        deleted = list(serving_storage.list_orphaned_routes(self._base.snapshot, snapshot))
        for owner in self._list_kserve_owners(simulation):
            deleted += filter(snapshot.get, self._reconcile(owner, snapshot).deletes)
        return deleted

    def _list_kserve_owners(self, simulation: Simulation) -> list[Ref]:
        """Return the existing objects whose workloads KServe reconciles because of the change."""
        return [
            step.ref
            for step in simulation.steps
            if kserve_controller.is_reconciled(self._base.get(step.ref) or {}, self._base.settings)
            and self._pod_edits.affects(step)
            and not self._is_left_stale(step.ref, simulation)
        ]

    def _is_left_stale(self, owner: Ref, simulation: Simulation) -> bool:
        base = self._base
        return kserve_controller.is_left_stale(
            owner, base.snapshot, simulation.start, base.settings
        )

    def _iter_kserve_writes(self, simulation: Simulation) -> Iterator[Raw]:
        """Yield the Services and statuses that KServe updates for running objects."""
        snapshot = simulation.snapshot
        for owner in self._list_kserve_owners(simulation):
            if self._base.assumes_ready(owner):
                continue
            old, new = self._reconcile(owner, self._base.snapshot), self._reconcile(owner, snapshot)
            yield from kserve_controller.iter_service_updates(old, new, snapshot)
            obj = snapshot.get(owner) or {}
            if not self._base.settings.controller.shares_status:
                continue  # the engine writes its status
            if updated := engine.with_status(obj, kserve_controller.build_status(obj, new)):
                yield updated

    def _iter_accepted_routes(self, simulation: Simulation) -> Iterator[Raw]:
        """Yield new routes as accepted, because an address is published only after that."""
        for step in simulation.steps:
            if self._base.assumes_ready(step.ref) or not self._edits.affects(step):
                continue
            for desired in step.output.objects:
                route = simulation.snapshot.get(ref_of(desired))
                if route and not overlay.is_live(route) and ready_workloads.awaits_gateway(route):
                    yield ready_workloads.accept_route(route)

    def _iter_leftovers(self, simulation: Simulation) -> Iterator[Raw]:
        """Restore, once, the workloads of a baseline of files that were not generated again.

        They stay unless KServe deletes them in the next round.
        """
        owners = set(self._list_kserve_owners(simulation))
        outdated, self._outdated = self._outdated, frozenset()
        if not owners:
            return
        for obj in filter(None, map(self._base.get, sorted(outdated))):
            if controller_ref(obj) in owners and simulation.snapshot.get(ref_of(obj)) is None:
                yield obj

    def _iter_continued(self, reader: Reader) -> Iterator[Raw]:
        """Yield the Knative Services whose revisions must follow those of a baseline of manifests.

        A manifest has no status, so both of its versions would count their revisions from 00001,
        and a new revision that takes all the traffic would look like the old one.
        """
        for obj in reader.snapshot.list(KNATIVE_SERVICE):
            previous = self._base.get(ref_of(obj))
            if previous is None or previous.get("spec") == obj.get("spec"):
                continue
            if _is_reconciled_by_ingressctl(obj, reader.settings):
                continue
            if overlay.is_live(previous):
                continue
            if knative_webhook.rejects_change(previous, obj, reader.snapshot, reader.settings):
                yield previous
                continue
            continued = ready_workloads.continue_revisions(
                obj, previous, reader, has_new_pods=_has_new_pods(obj, previous)
            )
            if continued != obj:
                yield continued

    def _iter_children(self, simulation: Simulation) -> Iterator[Raw]:
        """Yield the desired workloads of the running services that the change affects."""
        for step in simulation.steps:
            if not kserve_controller.may_have_workloads(step.ref):
                continue
            # An input that brings its own status, and that the base lacks, is an export.
            is_running = self._base.exists(step.ref) and not self._base.assumes_ready(step.ref)
            if not is_running or step.errors or not self._edits.affects(step):
                continue
            if self._is_left_stale(step.ref, simulation):
                continue
            if "workloads" in self._base.settings.write:
                yield from kserve_controller.list_workloads(step.outcome)
            elif self._pod_edits.affects(step):
                # KServe's workloads differ from ingressctl's, so only desired ones are comparable.
                for obj in self._build_workloads(step.ref, self._base.snapshot):
                    self._previous.setdefault(ref_of(obj), obj)
                yield from self._build_workloads(step.ref, simulation.snapshot)
            else:  # only their URLs can change
                refs = map(ref_of, kserve_controller.list_workloads(step.outcome))
                yield from filter(None, map(self._base.get, refs))

    def _iter_inputs(self) -> Iterator[Raw]:
        for item in self._inputs:
            is_running = item.before and overlay.is_live(item.before)
            if is_running and item.ref.group_kind == KNATIVE_SERVICE:
                yield item.obj

    def _build_workloads(self, owner: Ref, snapshot: Snapshot) -> list[Raw]:
        """Return an owner's desired workloads, which a reconcile for routes alone omits."""
        return kserve_controller.list_workloads(self._reconcile(owner, snapshot))

    def _reconcile(self, owner: Ref, snapshot: Snapshot) -> Outcome:
        if (obj := snapshot.get(owner)) is None:
            return Outcome()
        if (owner, snapshot) not in self._outcomes:
            reader = Reader(snapshot, self._base.settings, providers=self._base.providers)
            self._outcomes[owner, snapshot] = kserve_controller.reconcile(obj, reader, self._now)
        return self._outcomes[owner, snapshot]

    def _apply(self, desired: Raw, stored: Raw, has_new_pods: bool) -> Raw:
        """Update a generated workload as KServe would, unless the simulation has."""
        if "workloads" in self._base.settings.write or not controller_ref(stored):
            return stored
        kept = {} if has_new_pods else {"template": get_spec(stored).get("template")}
        metadata = {**stored["metadata"], "labels": labels_of(desired)}
        if route_pins.get_stable(stored):  # the desired traffic is that of the next pin
            metadata["annotations"] = omit_keys(annotations_of(stored), route_pins.ANNOTATION)
        return {**stored, "metadata": metadata, "spec": {**desired["spec"], **kept}}

    def _run_knative(
        self, obj: Raw, reader: Reader, is_edited: bool, has_new_pods: bool
    ) -> Iterator[Raw]:
        """Yield a Knative Service with its next status, or for the simulated Serving to act on."""
        if _is_reconciled_by_ingressctl(obj, reader.settings):
            if obj is not reader.get(ref_of(obj)):
                self.left_to_serving.add(ref_of(obj))
                yield serving_storage.store(obj, reader.snapshot, reader.settings)
                route = reader.get(Ref(*KNATIVE_ROUTE, *ref_of(obj)[2:])) or {}
                if route_pins.get_stable(route) and not route_pins.get_stable(obj):
                    yield apply_merge_patch(route, route_pins.build_mark(None))
        elif has_new_pods:
            yield ready_workloads.start_revision(obj, reader)
        elif is_edited or self._has_new_url(obj, reader):
            yield ready_workloads.update_route(obj, reader)

    def _has_new_url(self, service: Raw, reader: Reader) -> bool:
        """Return whether the change gives a Knative Service a URL that its status lacks."""
        url = ready_workloads.predict_url(service, reader)
        is_reported = url == get_mapping(service, "status").get("url")
        return not is_reported and url != ready_workloads.predict_url(service, self._base)


def _is_reconciled_by_ingressctl(service: Raw, settings: Settings) -> bool:
    """Return whether the simulation runs ingressctl's Knative Serving for a Knative Service."""
    return settings.replaces_serving and not settings.is_predicted(service)


def may_affect_pods(old: Raw | None, new: Raw | None, settings: Settings) -> bool:
    """Return whether an object changed, apart from the ingress key and an unwatched runtime."""
    if old and new and kind_of(new) in (SERVING_RUNTIME, CLUSTER_SERVING_RUNTIME):
        return old != new and settings.controller.has(Feature.RUNTIME_WATCH)
    if old and new and new.get("kind") == "ConfigMap":
        old, new = ({**(obj.get("data") or {}), "ingress": ""} for obj in (old, new))
    return old != new


def _has_new_pods(desired: Raw, previous: Raw | None) -> bool:
    if previous is None:
        return True
    if get_spec(desired).get("template") == get_spec(previous).get("template"):
        return False
    # A template from a cluster includes the API server's defaults.
    return not (overlay.is_live(previous) and workloads.has_desired_template(previous, desired))


def _get_routing(service: Raw) -> tuple[object, ...]:
    return defaulting.default_service_traffic(get_spec(service)), labels_of(service)
