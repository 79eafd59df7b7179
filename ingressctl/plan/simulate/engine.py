"""Run the reconcilers over a snapshot until it reaches a fixed point.

Each pass reconciles source objects and applies the results to the snapshot. Later passes skip
objects whose inputs did not change. `preview`, `render`, `check` and `up` run the whole loop; the
controller calls `reconcile_one` for one object at a time.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from ingressctl.api.refs import (
    Owner,
    Raw,
    Ref,
    controller_ref,
    is_terminating,
    owner_of,
    ref_of,
    uid_of,
)
from ingressctl.api.schemas import shapes
from ingressctl.api.switches import Switch
from ingressctl.core import conditions, ports, route_record, route_status
from ingressctl.core.outcome import Fault, Finding, Keep, Outcome, Patch, unreadable
from ingressctl.core.settings import Settings
from ingressctl.core.source import cluster_local
from ingressctl.core.source.interface import Reconcile
from ingressctl.core.values import Value, replace
from ingressctl.core.world import Claimant, Kind, Lookup, Reads, World
from ingressctl.plan import registry
from ingressctl.plan.simulate import (
    exact_updates,
    external_weights,
    removed_domains,
    retained_routes,
    serving_storage,
    shared_sync,
    visibility_labels,
)
from ingressctl.plan.simulate.sync_and_prune import SyncResult, compute_changes
from ingressctl.sources import registry as source_registry

MAX_PASSES = 40
"""A Knative Service needs about ten passes to become ready through all of its descendants."""

SOURCES: Mapping[Kind, Reconcile] = {
    source.resource.identity: source.reconcile for source in source_registry.PRIMARY
}
SECOND_HOPS: Mapping[Kind, Reconcile] = {
    source.resource.identity: source.reconcile for source in source_registry.SECOND_HOPS
}
"""Additional sources that are reconciled when ingressctl's own proxies serve the routes."""
SERVING: Mapping[Kind, Reconcile] = {
    source.resource.identity: source.reconcile for source in source_registry.SERVING
}
"""Additional sources that are reconciled when ingressctl replaces Knative Serving."""
CLAIMANTS: tuple[Claimant, ...] = tuple(
    source.claimant for source in source_registry.SOURCES if source.claimant
)


def select_sources(settings: Settings) -> Mapping[Kind, Reconcile]:
    """Return the sources that a simulation with these settings reconciles."""
    return {**SOURCES, **SERVING} if "serving" in settings.write else SOURCES


class ChangeSet:
    """The objects changed in one pass, indexed to find the lookups they invalidate.

    `writers` maps a changed object to the owner whose reconcile wrote it. `settled` holds the
    owners that are assumed to be ready (`Settings.fresh`). `owners` control an object that
    another reconciler may have changed.
    """

    __slots__ = ("owners", "places", "refs", "settled", "sources", "writers")

    def __init__(
        self,
        refs: Iterable[Ref],
        writers: Mapping[Ref, Ref] | None = None,
        settled: frozenset[Ref] = frozenset(),
        owners: frozenset[Ref] = frozenset(),
    ) -> None:
        self.owners = owners
        self.refs = frozenset(refs)
        self.writers = writers or {}
        self.settled = settled
        self.places: set[tuple[str, str, str | None]] = set()
        for ref in self.refs:
            self.places |= {(ref.group, ref.kind, ref.namespace), (ref.group, ref.kind, None)}
        self.sources = any(
            (ref.group, ref.kind) in SOURCES for ref in self.refs if ref not in settled
        )

    def should_requeue(self, step: ReconcileResult) -> bool:
        """Return whether the object must be reconciled again.

        An owner that is assumed ready ignores its own writes, unless it has a requeue pending or
        predicted a new revision.
        """
        owner = step.ref
        if (
            owner not in self.settled
            or step.outcome.again is not None
            or any(child.assumed for child in step.outcome.children)
        ):
            return owner in self.refs or step.has_read_any(self)
        return any(
            self.can_affect(lookup)
            for lookup in step.lookups
            if lookup.what != "get" or self.writers.get(Ref(*lookup.key)) != owner
        )

    def can_affect(self, lookup: Lookup) -> bool:
        """Return whether the changes may alter the result of a lookup."""
        what, key = lookup.what, lookup.key
        if what in ("get", "exists"):
            return key in self.refs
        if what == "owned":
            return key in self.owners
        if what == "config":
            return Ref("", "ConfigMap", key[0], key[1]) in self.refs
        if what in ("list", "holds"):
            return key[:3] in self.places
        return what == "claims" and self.sources


class ReconcileResult(Value, frozen=True):
    """The outcome, provider output and object changes from reconciling one object."""

    ref: Ref
    outcome: Outcome
    emission: ports.Emission
    settlement: SyncResult
    lookups: tuple[Lookup, ...] = ()
    shared: SyncResult = shared_sync.NO_CHANGES
    """The changes to objects that the owner uses but does not control."""
    written_shared: frozenset[Ref] = frozenset()
    """The shared objects that the owner wrote or deleted in any pass of a simulation."""
    patches: tuple[Patch, ...] = ()
    """The outcome's patches that change something."""
    records_routes: bool = False
    """Whether the emission's xDS routes belong in the owner's `route_record`."""

    def has_read_any(self, changes: ChangeSet) -> bool:
        """Return whether the reconcile looked up any changed object, even a missing one."""
        return any(changes.can_affect(lookup) for lookup in self.lookups)

    @property
    def status(self) -> Mapping[str, Any] | None:
        """The new status, with a False condition if another owner's object is in the way."""
        status, blocked = self.outcome.status, (*self.settlement.blocked, *self.shared.blocked)
        if status is None or not blocked or not self.outcome.answers_for:
            return status
        names = ", ".join(map(str, blocked))
        return conditions.mark_false(
            {key: value for key, value in status.items() if key != "url"},
            self.outcome.answers_for,
            reason="ObjectNotOwned",
            message=f"{names} exists and is not owned by {self.ref}; delete or rename it",
        )

    @property
    def findings(self) -> tuple[Finding, ...]:
        """The findings from the reconciler, the provider and the sync."""
        parts = (self.outcome, self.emission, self.settlement, self.shared)
        return tuple(finding for part in parts for finding in part.findings)

    @property
    def errors(self) -> tuple[Fault, ...]:
        """The errors that stopped the reconcile."""
        return self.outcome.faults


@dataclass(frozen=True, slots=True)
class Simulation:
    """The final snapshot and the last result for each reconciled object.

    `start` is the snapshot before the first pass, with the statuses that other controllers wrote.
    """

    world: World
    steps: tuple[ReconcileResult, ...]
    passes: int
    start: World
    now: datetime | None = None
    """The time of the simulation, if one ran."""


def run(
    world: World,
    settings: Settings,
    *,
    now: datetime,
    sources: Mapping[Kind, Reconcile] | None = None,
    providers: Mapping[str, ports.Provider] | None = None,
    passes: int = MAX_PASSES,
    only: frozenset[Ref] | None = None,
) -> Simulation:
    """Reconcile until nothing changes or `passes` is reached.

    `sources` defaults to `select_sources`. `only` limits the objects; with Serving, it includes
    their descendants.
    """
    sources = select_sources(settings) if sources is None else sources
    steps: dict[Ref, ReconcileResult] = {}
    start = world
    changes: ChangeSet | None = None
    for number in range(1, passes + 1):
        if only is not None and "serving" in settings.write:
            only = only.union(serving_storage.list_descendants(only, world))
        pending = _list_pending(world, sources, only, steps, changes)
        before = world
        world, changes = _run_pass(
            pending, world, settings, now=now, sources=sources, steps=steps, providers=providers
        )
        if world is before:
            return Simulation(world, tuple(steps.values()), number, start, now)
        if "serving" in settings.write:
            settings = _assume_new_specs_ready(settings, changes, before, world)
    return Simulation(world, tuple(steps.values()), passes, start, now)


def _assume_new_specs_ready(
    settings: Settings, changes: ChangeSet, before: World, after: World
) -> Settings:
    """No cluster has reported on the objects that a pass created or changed."""
    written = filter(None, map(after.get, changes.refs))
    fresh = (ref_of(obj) for obj in written if serving_storage.has_new_spec(obj, before))
    return dataclasses.replace(settings, fresh=settings.fresh.union(fresh))


def run_one_pass(
    world: World,
    settings: Settings,
    *,
    now: datetime,
    sources: Mapping[Kind, Reconcile],
    steps: dict[Ref, ReconcileResult],
    providers: Mapping[str, ports.Provider] | None = None,
) -> World:
    """Reconcile every source object once. Return `world` itself if nothing changed."""
    pending = _list_pending(world, sources, None, steps, None)
    return _run_pass(
        pending, world, settings, now=now, sources=sources, steps=steps, providers=providers
    )[0]


def _list_pending(
    world: World,
    sources: Mapping[Kind, Reconcile],
    only: frozenset[Ref] | None,
    steps: Mapping[Ref, ReconcileResult],
    changes: ChangeSet | None,
) -> list[Raw]:
    """Return all source objects on the first pass, then those whose inputs changed."""
    pending: list[Raw] = []
    for kind in sources:
        for obj in world.list(kind):
            ref = ref_of(obj)
            if only is not None and ref not in only:
                continue
            step = steps.get(ref)
            if step is None or changes is None or changes.should_requeue(step):
                pending.append(obj)
    return pending


def _run_pass(
    pending: Iterable[Raw],
    world: World,
    settings: Settings,
    *,
    now: datetime,
    sources: Mapping[Kind, Reconcile],
    steps: dict[Ref, ReconcileResult],
    providers: Mapping[str, ports.Provider] | None = None,
) -> tuple[World, ChangeSet]:
    """Reconcile objects against one snapshot and return the next snapshot and its changes."""
    written: dict[Ref, Raw] = {}
    deleted: list[Ref] = []
    writers: dict[Ref, Ref] = {}
    statuses: dict[Ref, Raw] = {}
    patches: list[Patch] = []
    for obj in pending:
        ref = ref_of(obj)
        reconcile = sources[(ref.group, ref.kind)]
        step = reconcile_one(obj, reconcile, world, settings, now=now, providers=providers)
        steps[ref] = _record_shared_writes(step, steps.get(ref))
        if not step.shared.is_empty:
            written.update(
                (ref_of(item), item) for item in (*step.shared.created, *step.shared.changed)
            )
            deleted.extend(step.shared.deleted)
        if step.outcome.shared.edits and step.shared.changed:
            world = world.overlay(step.shared.changed)  # the next edit must build on this one
        for changed in (*step.settlement.created, *step.settlement.changed):
            child_ref = ref_of(changed)
            if child_ref in writers and _is_older(writers[child_ref], ref, world):
                continue  # the newer owner detects the ownership conflict on its next pass
            written[child_ref], writers[child_ref] = changed, ref
        patches.extend(step.patches)
        deleted.extend(step.settlement.deleted)
        new = _store_status(obj, step.status, settings)
        if new is not None:
            statuses[ref] = new
    if "serving" in settings.write:
        gone = frozenset((*deleted, *serving_storage.list_descendants(deleted, world)))
        for ref in gone:
            steps.pop(ref, None)
        merged = serving_storage.merge_writes(written, patches, statuses, world)
        return _store_with_serving(merged, gone, world, settings)
    written.update(statuses)
    if not (written or deleted):
        return world, ChangeSet(())
    changes = ChangeSet((*written, *deleted), writers, settings.fresh)
    return world.overlay(written.values(), without=deleted), changes


def _store_with_serving(
    written: Iterable[Raw], gone: frozenset[Ref], world: World, settings: Settings
) -> tuple[World, ChangeSet]:
    """Return the next snapshot and its changes, which also concern the objects' owners."""
    stored = (serving_storage.store(obj, world, settings) for obj in written)
    changed = {
        ref: obj for obj in stored if (ref := ref_of(obj)) not in gone and obj != world.get(ref)
    }
    if not (changed or gone):
        return world, ChangeSet(())
    touched = (*changed.values(), *filter(None, map(world.get, gone)))
    owners = frozenset(filter(None, map(controller_ref, touched)))
    changes = ChangeSet((*changed, *gone), owners=owners)
    return world.overlay(changed.values(), without=gone), changes


def _record_shared_writes(step: ReconcileResult, last: ReconcileResult | None) -> ReconcileResult:
    shared = step.shared
    refs = {*map(ref_of, (*shared.created, *shared.changed)), *shared.deleted}
    refs.update(last.written_shared if last else ())
    return replace(step, written_shared=frozenset(refs)) if refs else step


def _is_older(owner: Ref, other: Ref, world: World) -> bool:
    """Return whether the first owner is older, breaking ties by namespace and name."""
    return _get_age_key(owner, world) < _get_age_key(other, world)


def _get_age_key(ref: Ref, world: World) -> tuple[bool, str, str, str]:
    created = owner_of(world.get(ref) or {}).created
    return (not created, created, ref.namespace, ref.name)


def reconcile_one(
    obj: Raw,
    reconcile: Reconcile,
    world: World,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, ports.Provider] | None = None,
) -> ReconcileResult:
    """Reconcile, emit and sync one object. `providers` defaults to the installed ones."""
    providers = registry.load_providers() if providers is None else providers
    reads = Reads(world, settings, providers=providers, claimants=CLAIMANTS)
    owner = owner_of(obj)
    obj = route_status.decode(obj, beside_kserve=settings.beside_kserve)
    outcome = drop_routes_to_unowned(
        visibility_labels.enforce_private(obj, reconcile(obj, reads=reads, now=now), reads),
        owner,
        reads,
    )
    if outcome.children and is_terminating(obj):
        kept = (child for child in outcome.children if child.part != "serving")
        outcome = replace(outcome, children=tuple(kept))
    emission = external_weights.with_live_weights(obj, emit(outcome, reads), reads)
    if emission.failure:
        outcome = _mark_provider_failed(outcome, emission)
    kinds = registry.list_routing_kinds(providers)
    outcome, emission = removed_domains.prune(obj, outcome, emission, kinds, reads)
    emission = retained_routes.add(obj, outcome, emission, reads)
    if outcome.status is not None and (record := route_record.get_text(obj)) is not None:
        outcome = replace(outcome, status=route_record.with_text(outcome.status, record))
    settlement = sync_managed_parts(owner, outcome, emission, kinds=kinds, reads=reads)
    shared = shared_sync.compute_changes(owner, outcome.shared, reads)
    patches = tuple(exact_updates.select_effective(outcome.patches, reads))
    return ReconcileResult(
        owner.ref,
        outcome,
        emission,
        settlement,
        tuple(reads.lookups),
        shared,
        patches=patches,
        records_routes=retained_routes.should_record(obj, outcome, reads),
    )


def reconcile_after_crash(obj: Raw, *, reads: Reads, now: datetime) -> Outcome:
    """Return the fallback outcome for a reconciler that raised an exception.

    Existing objects are kept, except those that expose a private owner. The outcome carries an
    error only if the object itself is malformed.
    """
    keep = cluster_local.keep_after_failure(obj, hides=reads.differs(Switch.PRUNE_STALE_ROUTES))
    error = shapes.find_type_error(obj)
    return Outcome(keep=keep) if error is None else unreadable(error, keep)


def _mark_provider_failed(outcome: Outcome, emission: ports.Emission) -> Outcome:
    """Keep the existing routes and backends, and report the failure in the status."""
    status, kind = outcome.status, outcome.answers_for
    if status is not None and kind:
        status = conditions.mark_false(
            status, kind, reason=emission.failure_reason, message=emission.failure
        )
    warnings = tuple(event for event in outcome.events if event.type == "Warning")
    keep = replace(outcome.keep, everything=True)
    return replace(outcome, status=status, events=warnings, gone=(), keep=keep)


def drop_routes_to_unowned(outcome: Outcome, owner: Owner, reads: Reads) -> Outcome:
    """Drop the routes if a backend Service's name is taken by another owner.

    Routing to that Service would expose a workload that its owner never asked to expose.
    """
    services = (
        child.ref
        for child in outcome.children
        if child.part in reads.settings.write and child.ref.kind == "Service"
    )
    if not outcome.routes or all(_can_route_to(ref, owner, reads) for ref in services):
        return outcome
    return replace(outcome, routes=(), keep=Keep(hidden=True))


def _can_route_to(ref: Ref, owner: Owner, reads: Reads) -> bool:
    """Return whether the Service is absent, exists only in manifests, or is the owner's."""
    stored = reads.get(ref)
    return stored is None or not uid_of(stored) or owner.controls(stored)


def sync_managed_parts(
    owner: Owner,
    outcome: Outcome,
    emission: ports.Emission,
    *,
    kinds: tuple[Kind, ...],
    reads: Reads,
) -> SyncResult:
    """Compute the changes to the parts that ingressctl manages (`Settings.write`).

    Missing workloads are added to the snapshot even if another controller manages them, so that
    routes can be traced to them. Existing ones are left alone unless they are assumed to become
    ready (`Child.assumed`).
    """
    parts = reads.settings.write
    routes = "routes" in parts
    kinds = kinds if outcome.objects is None else outcome.route_kinds
    children = (
        {**child.body, "status": child.assumed}
        if child.assumed and not source_registry.is_serving(child.ref[:2], reads.settings)
        else child.body
        for child in outcome.children
        if child.part in parts or child.assumed or reads.world.get(child.ref) is None
    )
    return compute_changes(
        owner,
        (*(emission.objects if routes else ()), *children),
        kinds=kinds if routes else (),
        keep=outcome.keep,
        reads=reads,
        obsolete=outcome.gone if "workloads" in parts or outcome.objects is not None else (),
        exact={child.ref for child in outcome.children if child.part == "serving"},
    )


def emit(outcome: Outcome, reads: Reads) -> ports.Emission:
    """Translate the outcome's routes into provider objects."""
    if outcome.objects is not None:
        owner = outcome.routes[0].owner if outcome.routes else ports.nothing().owner
        return ports.Emission(owner, outcome.objects, outcome.routes)
    if not outcome.routes:
        return ports.nothing()
    return reads.providers[outcome.provider].emit(outcome.routes, reads=reads)


def _store_status(obj: Raw, status: Mapping[str, Any] | None, settings: Settings) -> Raw | None:
    """Simulate the status write. For an object that only files hold, also simulate KServe's."""
    is_shared = settings.beside_kserve and route_status.is_kserve_kind(obj)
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
