"""Run the reconcilers over a snapshot until it reaches a fixed point.

Each pass reconciles source objects and applies the results to the snapshot. Later passes skip
objects whose inputs did not change. `preview`, `render`, `check` and `up` run the whole loop; the
controller calls `reconcile_one` for one object at a time.
"""

from collections.abc import Callable, Container, Hashable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime
from functools import cache, partial
from typing import Any, NamedTuple

from ingressctl.api.knative import ingresses
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_ref, kind_of, ref_of, uid_of
from ingressctl.core.drift import leftovers
from ingressctl.core.lookups import ListLookup, Lookup, ObjectLookup
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Patch
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Claim, Kind, Reader, Snapshot
from ingressctl.core.source.checks import get_age_key
from ingressctl.core.source.interface import Reconcile
from ingressctl.core.status import conditions, route_status
from ingressctl.plan.manifests import ownership
from ingressctl.plan.simulate import (
    knative_webhook,
    kserve_aliases,
    kserve_controller,
    restores,
    serving_storage,
    worklist,
)
from ingressctl.reconcile.pipeline import (
    CLAIMANTS,
    SERVING,
    SOURCES,
    ReconcileResult,
    reconcile_one,
)
from ingressctl.sources.registry import SIMULATED

MAX_PASSES = 40
"""The most reconciles of one object. A Knative Service and its descendants need up to five."""


def select_sources(settings: Settings) -> Mapping[Kind, Reconcile]:
    """Return the sources that a simulation with these settings reconciles."""
    return {**SOURCES, **SERVING} if settings.replaces_serving else SOURCES


class ChangeSet:
    """The objects changed in one pass, indexed to find the lookups they invalidate.

    `writers` maps a changed object to the owner whose reconcile wrote it. `settled` holds the
    owners that are assumed to be ready (`Settings.fresh`). `owners` control an object that
    another reconciler may have changed. Unless `hosts` is known, a changed source object may have
    changed the claims on any host.
    """

    def __init__(
        self,
        refs: Iterable[Ref],
        writers: Mapping[Ref, Ref] | None = None,
        settled: frozenset[Ref] = frozenset(),
        owners: frozenset[Ref] = frozenset(),
    ) -> None:
        self.hosts: frozenset[str] | None = None
        self._has_other_answer: Callable[[ObjectLookup | ListLookup], bool] = lambda _: True
        self.owners = owners
        self.refs = frozenset(refs)
        self.writers = writers or {}
        self.settled = settled
        self.places: set[tuple[str, str, str | None]] = {ref[:3] for ref in self.refs}
        self.places |= {(group, kind, None) for group, kind, _ in self.places}
        self.inputs: frozenset[Hashable] = self.refs.union(
            self.places, (("owned", owner) for owner in owners)
        )
        self.sources = any(ref.group_kind in SOURCES for ref in self.refs if ref not in settled)

    @classmethod
    def between(
        cls, refs: Iterable[Ref], before: Snapshot, after: Snapshot, settings: Settings
    ) -> ChangeSet:
        """Describe objects that differ between two snapshots, with their owners and hosts."""
        refs = frozenset(refs)
        versions = (obj for ref in refs for obj in (before.get(ref), after.get(ref)) if obj)
        changes = cls(refs, owners=frozenset(filter(None, map(controller_ref, versions))))
        changes.compare_answers(before, after)
        changes.hosts = list_moved_hosts(refs | changes.owners, before, after, settings)
        return changes

    def compare_answers(self, before: Snapshot, after: Snapshot) -> None:
        """Make a lookup count as affected only if its result differs between two snapshots."""
        self.inputs |= worklist.list_called(self.refs, before, after)
        self._has_other_answer = cache(
            lambda lookup: worklist.look_up(lookup, before) != worklist.look_up(lookup, after)
        )

    def affects(self, step: ReconcileResult) -> bool:
        """Return whether an object has changed, or anything that its reconcile has read."""
        return step.ref in self.refs or step.has_read_any(self)

    def should_requeue(self, step: ReconcileResult) -> bool:
        """Return whether the object must be reconciled again.

        An owner that is assumed ready ignores its own writes, unless it has a requeue pending or
        predicted a new revision.
        """
        owner = step.ref
        if (
            owner not in self.settled
            or step.outcome.requeue_after is not None
            or step.requeue_after is not None
            or any(child.assumed for child in step.outcome.children)
        ):
            return self.affects(step)
        return any(
            self.can_affect(lookup)
            for lookup in step.lookups
            if not self._is_own_write(lookup, owner)
        )

    def _is_own_write(self, lookup: Lookup, owner: Ref) -> bool:
        if lookup.what == "owned":
            return lookup.ref == owner
        return lookup.what in ("get", "manifest") and self.writers.get(lookup.ref) == owner

    def can_affect(self, lookup: Lookup) -> bool:
        """Return whether the changes may alter the result of a lookup."""
        if lookup.what == "claims":
            return self.sources if self.hosts is None else lookup.host in self.hosts
        return worklist.get_input(lookup) in self.inputs and self._has_other_answer(lookup)


def list_moved_hosts(
    refs: frozenset[Ref], before: Snapshot, after: Snapshot, settings: Settings
) -> frozenset[str]:
    """Return the hosts on which the claims of these objects differ between two snapshots."""
    old, new = ({*_iter_claims(refs, snapshot, settings)} for snapshot in (before, after))
    return frozenset(claim.host for claim in old ^ new)


def _iter_claims(refs: frozenset[Ref], snapshot: Snapshot, settings: Settings) -> Iterator[Claim]:
    reader = Reader(snapshot, settings, providers={})
    for claimant in CLAIMANTS:
        for ref in refs:
            if ref.group_kind == claimant.kind and (obj := snapshot.get(ref)):
                yield from claimant.of(obj, reader)


@dataclass(frozen=True, slots=True)
class Simulation:
    """The final snapshot and the last result for each reconciled object.

    `start` is the snapshot before the first pass, with the statuses that other controllers wrote.
    """

    snapshot: Snapshot
    steps: tuple[ReconcileResult, ...]
    passes: int
    start: Snapshot
    now: datetime | None = None
    """The time of the simulation, if one ran."""
    providers: Mapping[str, Provider] | None = None
    """The providers that it ran with, if they were given."""
    started: frozenset[Ref] = frozenset()
    """The workloads of running services whose new pods are assumed to become ready."""


class _Run(NamedTuple):
    """The inputs of every pass of a simulation. `steps` receives each object's latest result."""

    now: datetime
    sources: Mapping[Kind, Reconcile]
    providers: Mapping[str, Provider] | None
    steps: dict[Ref, ReconcileResult]


def run(
    snapshot: Snapshot,
    settings: Settings,
    *,
    now: datetime,
    sources: Mapping[Kind, Reconcile] | None = None,
    providers: Mapping[str, Provider] | None = None,
    passes: int = MAX_PASSES,
    only: frozenset[Ref] | None = None,
    skip: Container[Ref] = (),
) -> Simulation:
    """Reconcile until nothing changes or `passes` is reached.

    `sources` defaults to `select_sources`. `only` limits the objects; with Serving, it includes
    their descendants. The objects in `skip` are never reconciled.
    """
    sources = select_sources(settings) if sources is None else sources
    snapshot = restores.adopt_orphans(
        snapshot, settings, now=now, sources=sources, providers=providers
    )
    steps: dict[Ref, ReconcileResult] = {}
    state = _Run(now, sources, providers, steps)
    if settings.replaces_serving:
        pending_work = worklist.Worklist(sources, snapshot, only, passes, skip)
        return _run_with_serving(pending_work, snapshot, settings, state)

    start = snapshot
    changes: ChangeSet | None = None
    for number in range(1, passes + 1):
        due = _list_pending(snapshot, sources, only, steps, changes)
        pending = [
            obj
            for obj in due
            if ref_of(obj) not in skip
            and not kserve_controller.is_left_unprotected(obj, snapshot, settings)
        ]
        before = snapshot
        snapshot, changes = _run_pass(pending, snapshot, settings, state)
        if snapshot is before:
            return Simulation(snapshot, tuple(steps.values()), number, start, now, providers)
    return Simulation(snapshot, tuple(steps.values()), passes, start, now, providers)


def _run_with_serving(
    work: worklist.Worklist, snapshot: Snapshot, settings: Settings, state: _Run
) -> Simulation:
    steps = state.steps
    start = snapshot
    predicted = settings.predicted & settings.fresh
    assumed_ready = {ref for ref in predicted if not (snapshot.get(ref) or {}).get("status")}
    # The worklist requeues an owner after its own writes. One that is assumed to be ready needs no
    # such pass, so it is skipped until another object changes something that it read.
    settled: set[Ref] = set()
    while pending := work.take(snapshot):
        if settings.predicted:
            pending = [obj for obj in pending if not _is_left_out(obj, settings)]
            pending = [obj for obj in pending if ref_of(obj) not in settled]
        before = snapshot
        snapshot, changes = _run_pass(pending, snapshot, settings, state)
        results = {ref: steps[ref] for ref in map(ref_of, pending) if ref in steps}
        changed = changes.inputs | worklist.list_edited_manifests(changes.refs, before, snapshot)
        claimants = changes.refs | changes.owners
        moved_hosts = cache(partial(list_moved_hosts, claimants, before, snapshot, settings))
        work.record_pass(results, changed, snapshot, moved_hosts)
        settings = _assume_new_specs_ready(settings, changes, before, snapshot)
        candidates = settled | assumed_ready.intersection(results)
        settled = _select_settled(candidates, steps, changes, snapshot, settings)
    passes = max(work.runs.values(), default=1)
    return Simulation(snapshot, tuple(steps.values()), passes, start, state.now, state.providers)


def _select_settled(
    owners: set[Ref],
    steps: Mapping[Ref, ReconcileResult],
    changes: ChangeSet,
    snapshot: Snapshot,
    settings: Settings,
) -> set[Ref]:
    """Return the owners that need not be reconciled again after the changes of a pass."""
    if not owners:
        return owners
    by_owner = ChangeSet(changes.refs, _map_controllers(changes.refs, snapshot), settings.fresh)
    return {ref for ref in owners & steps.keys() if not by_owner.should_requeue(steps[ref])}


def _map_controllers(refs: Iterable[Ref], snapshot: Snapshot) -> dict[Ref, Ref]:
    return {ref: owner for ref in refs if (owner := controller_ref(snapshot.get(ref) or {}))}


def _is_left_out(obj: Raw, settings: Settings) -> bool:
    return kind_of(obj) not in SOURCES and settings.is_predicted(obj)


def _assume_new_specs_ready(
    settings: Settings, changes: ChangeSet, before: Snapshot, after: Snapshot
) -> Settings:
    """Mark the objects that a pass created or changed, so that they are assumed to be ready.

    No cluster has reported on them. A ready KIngress whose routes change, as they do for the second
    hop, is marked too, because nothing probes it.
    """
    written = filter(None, map(after.get, changes.refs))
    fresh = [ref_of(obj) for obj in written if serving_storage.has_new_spec(obj, before)]
    rerouted = (ref for ref in changes.owners if ref.group_kind == ingresses.KIND)
    fresh += (ref for ref in rerouted if ingresses.is_ready(before.get(ref) or {}))
    return replace(settings, fresh=settings.fresh.union(fresh)) if fresh else settings


def run_one_pass(
    snapshot: Snapshot,
    settings: Settings,
    *,
    now: datetime,
    sources: Mapping[Kind, Reconcile],
    steps: dict[Ref, ReconcileResult],
    providers: Mapping[str, Provider] | None = None,
) -> Snapshot:
    """Reconcile every source object once. Return `snapshot` itself if nothing changed."""
    pending = _list_pending(snapshot, sources, None, steps, None)
    return _run_pass(pending, snapshot, settings, _Run(now, sources, providers, steps))[0]


def _list_pending(
    snapshot: Snapshot,
    sources: Mapping[Kind, Reconcile],
    only: frozenset[Ref] | None,
    steps: Mapping[Ref, ReconcileResult],
    changes: ChangeSet | None,
) -> list[Raw]:
    """Return all source objects on the first pass, then those whose inputs changed."""
    pending: list[Raw] = []
    for kind in sources:
        for obj in snapshot.list(kind):
            ref = ref_of(obj)
            if only is not None and ref not in only:
                continue
            step = steps.get(ref)
            if step is None or changes is None or changes.should_requeue(step):
                pending.append(obj)
    return pending


def _run_pass(
    pending: Iterable[Raw], snapshot: Snapshot, settings: Settings, state: _Run
) -> tuple[Snapshot, ChangeSet]:
    """Reconcile objects against one snapshot and return the next snapshot and its changes."""
    now, sources, providers, steps = state
    written: dict[Ref, Raw] = {}
    deleted: list[Ref] = []
    writers: dict[Ref, Ref] = {}
    statuses: dict[Ref, Raw] = {}
    patches: list[Patch] = []
    for obj in pending:
        ref = ref_of(obj)
        reconcile = SIMULATED.get(ref.group_kind) or sources[ref.group_kind]
        seen, adapted = kserve_controller.adapt(obj, reconcile, settings)
        step = reconcile_one(seen, adapted, snapshot, settings, now=now, providers=providers)
        step = kserve_aliases.add(step, obj, snapshot, settings, now=now)
        steps[ref] = _record_shared_writes(step, steps.get(ref))
        if not step.shared.is_empty:
            written.update(
                (ref_of(item), item) for item in (*step.shared.created, *step.shared.changed)
            )
            deleted.extend(step.shared.deleted)
        if step.outcome.shared.edits and step.shared.changed:
            snapshot = snapshot.overlay(step.shared.changed)  # the next edit must build on this one
        for changed in _list_admitted(step, snapshot, settings):
            child_ref = ref_of(changed)
            if child_ref in writers and _is_older(writers[child_ref], obj, snapshot):
                continue  # the newer owner detects the ownership conflict on its next pass
            written[child_ref] = leftovers.release_removed_fields(changed)
            writers[child_ref] = ref
        patches.extend(step.patches)
        deleted.extend(step.changes.deleted)
        new = _store_status(obj, step.status, settings)
        if new is not None:
            statuses[ref] = new
    written = serving_storage.apply_patches(written, patches, snapshot)
    if settings.replaces_serving:
        gone = frozenset((*deleted, *ownership.iter_descendants(deleted, snapshot)))
        for ref in gone:
            steps.pop(ref, None)
        serving_storage.add_statuses(written, statuses)
        return _store_with_serving(written.values(), gone, snapshot, settings)
    written.update(statuses)
    if not (written or deleted):
        return snapshot, ChangeSet(())
    after = snapshot.overlay(written.values(), without=deleted)
    # An owner that had a status may have kept something for the transition from it.
    continued = (ref for ref in statuses if (snapshot.get(ref) or {}).get("status"))
    settled = settings.fresh.difference(continued)
    changes = ChangeSet((*written, *deleted), writers, settled, frozenset(writers.values()))
    changes.compare_answers(snapshot, after)
    changes.hosts = list_moved_hosts(changes.refs - settled, snapshot, after, settings)
    return after, changes


def _list_admitted(step: ReconcileResult, snapshot: Snapshot, settings: Settings) -> list[Raw]:
    """Return the objects that a reconcile writes, without the updates that a webhook rejects."""
    updates = (
        obj
        for obj in step.changes.changed
        if not knative_webhook.rejects_update(obj, snapshot, settings)
    )
    return [*step.changes.created, *updates]


def _store_with_serving(
    written: Iterable[Raw], gone: frozenset[Ref], snapshot: Snapshot, settings: Settings
) -> tuple[Snapshot, ChangeSet]:
    """Return the next snapshot and its changes, which also concern the objects' owners."""
    stored = (serving_storage.store(obj, snapshot, settings) for obj in written)
    changed = {
        ref: obj for obj in stored if (ref := ref_of(obj)) not in gone and obj != snapshot.get(ref)
    }
    if not (changed or gone):
        return snapshot, ChangeSet(())
    touched = (*changed.values(), *filter(None, map(snapshot.get, gone)))
    owners = frozenset(filter(None, map(controller_ref, touched)))
    changes = ChangeSet((*changed, *gone), owners=owners)
    return snapshot.overlay(changed.values(), without=gone), changes


def _record_shared_writes(step: ReconcileResult, last: ReconcileResult | None) -> ReconcileResult:
    shared = step.shared
    if shared.is_empty and not (last and last.written_shared):
        return step
    refs = {*map(ref_of, (*shared.created, *shared.changed)), *shared.deleted}
    refs.update(last.written_shared if last else ())
    return replace(step, written_shared=frozenset(refs))


def _is_older(owner: Ref, other: Raw, snapshot: Snapshot) -> bool:
    """Return whether the first owner is older, breaking ties by namespace and name."""
    return get_age_key(snapshot.get(owner) or {}) < get_age_key(other)


def _store_status(obj: Raw, status: Mapping[str, Any] | None, settings: Settings) -> Raw | None:
    """Simulate the status write. For an object that only files hold, also simulate KServe's."""
    is_shared = settings.controller.shares_status and route_status.is_kserve_kind(obj)
    if status is not None and is_shared and uid_of(obj) and obj.get("status"):
        timed = conditions.restore_transition_times(status, route_status.decode(obj)["status"])
        status = route_status.encode(obj, timed)
    return with_status(obj, status)


def with_status(obj: Raw, status: Mapping[str, Any] | None) -> Raw | None:
    """Return the object with the new status, or None if the status is unchanged."""
    stored = obj.get("status") or {}
    if status is None or status == stored:
        return None
    timed = conditions.restore_transition_times(status, stored)
    return None if timed == stored else {**obj, "status": timed}
