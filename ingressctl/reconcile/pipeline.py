"""Reconcile one object, and compare the result with what is stored.

The controller and the simulation both call `reconcile_one`. It runs the four `stages` once for each
provider that serves the object, which is usually one.
"""

import copy
from collections.abc import Mapping
from datetime import datetime
from typing import Any, Protocol

from ingressctl.api.records import replace
from ingressctl.api.refs import (
    Owner,
    Raw,
    Ref,
    owner_of,
)
from ingressctl.api.schemas import shapes
from ingressctl.core.kinds import SERVICE
from ingressctl.core.lookups import Lookup
from ingressctl.core.provider import Provider, ProviderOutput
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.results.outcome import (
    KEEP_ALL,
    Finding,
    Outcome,
    Patch,
    ReconcileFailure,
    unreadable,
)
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Claimant, Kind, Reader, Snapshot
from ingressctl.core.source.interface import Reconcile
from ingressctl.core.source.write_policy import ROUTED, Translator, WritePolicy
from ingressctl.core.status import conditions, route_record, route_status
from ingressctl.core.values import Value
from ingressctl.reconcile import leftovers, provider_passes, registry, stages
from ingressctl.reconcile.diff import (
    exact_updates,
    shared_sync,
)
from ingressctl.reconcile.diff.sync_and_prune import SyncResult, compute_changes
from ingressctl.reconcile.provider_passes import ProviderPass
from ingressctl.reconcile.served import (
    ingress_protections,
    retention,
)
from ingressctl.reconcile.served.state import NOTHING, Served
from ingressctl.sources import registry as source_registry

SOURCES: Mapping[Kind, Reconcile] = {
    source.resource.identity: source.reconcile for source in source_registry.PRIMARY
}
PROXY_ONLY: Mapping[Kind, Reconcile] = {
    source.resource.identity: source.reconcile for source in source_registry.PROXY_ONLY
}
"""Additional sources that are reconciled when ingressctl's own proxies serve the routes."""
SERVING: Mapping[Kind, Reconcile] = {
    source.resource.identity: source.reconcile for source in source_registry.SERVING
}
"""Additional sources that are reconciled when ingressctl replaces Knative Serving."""
CLAIMANTS: tuple[Claimant, ...] = tuple(
    Claimant(kind, source.hosts.list_claims)
    for kind, source in source_registry.BY_KIND.items()
    if source.hosts.list_claims
)


class Changes(Protocol):
    """A set of changed objects."""

    def can_affect(self, lookup: Lookup) -> bool:
        """Return whether the changes may alter the result of a lookup."""


class ReconcileResult(Value, frozen=True):
    """The outcome, provider output and object changes from reconciling one object."""

    ref: Ref
    outcome: Outcome
    output: ProviderOutput
    changes: SyncResult
    lookups: tuple[Lookup, ...] = ()
    shared: SyncResult = shared_sync.NO_CHANGES
    """The changes to objects that the owner uses but does not control."""
    written_shared: frozenset[Ref] = frozenset()
    """The shared objects that the owner wrote or deleted in any pass of a simulation."""
    patches: tuple[Patch, ...] = ()
    """The outcome's patches that change something."""
    records_routes: bool = False
    """Whether the output's xDS routes belong in the owner's `route_record`."""
    policy: WritePolicy = ROUTED
    served: Served = NOTHING
    """The routes after all restrictions. The mass-change guard does not update them."""
    exposing: frozenset[Ref] = frozenset()
    """The stored objects that must stop serving public hosts before anything else is written."""
    providers: Mapping[str, Provider] = {}
    """The providers, which can read the owner's stored routes."""
    has_more_stages: bool = False
    """Whether a route object takes several writes, and these are not the last."""
    requeue_after: float | None = None
    """The seconds until the first of the reconcile's waits is over."""
    additional: tuple[ProviderPass, ...] = ()
    """The passes of additional providers. `output` and `changes` include their objects."""

    def has_read_any(self, changes: Changes) -> bool:
        """Return whether the reconcile looked up any changed object, even a missing one."""
        return any(changes.can_affect(lookup) for lookup in self.lookups)

    @property
    def status(self) -> Mapping[str, Any] | None:
        """The new status, with a False condition if another owner's object is in the way."""
        status, blocked = self.outcome.status, (*self.changes.blocked, *self.shared.blocked)
        if status is None or not blocked or not self.outcome.ready_condition:
            return status
        names = ", ".join(map(str, blocked))
        return conditions.mark_false(
            {key: value for key, value in status.items() if key != "url"},
            self.outcome.ready_condition,
            reason="ObjectNotOwned",
            message=f"{names} exists and is not owned by {self.ref}; delete or rename it",
        )

    @property
    def gateway_wait(self) -> GatewayWait | None:
        """The wait of the route condition, if only a gateway keeps that from being True."""
        return None if self.changes.blocked or self.shared.blocked else self.outcome.gateway_wait

    @property
    def additional_kinds(self) -> tuple[Kind, ...]:
        """The kinds of the additional providers' routes."""
        kinds = (kind for other in self.additional for kind in other.served.kinds)
        return tuple(kind for kind in kinds if kind != SERVICE)

    @property
    def keeps_routes(self) -> bool:
        """Whether any provider keeps stored routes that it does not desire."""
        return self.outcome.keep.retains_any or bool(self.outcome.keep.refs)

    @property
    def blocked(self) -> tuple[Ref, ...]:
        """The children whose name is taken by an object that the owner does not control."""
        return (*self.outcome.blocked, *self.changes.blocked)

    @property
    def findings(self) -> tuple[Finding, ...]:
        """The findings from the reconciler, the provider and the sync."""
        parts = (self.outcome, self.output, self.changes, self.shared)
        return tuple(finding for part in parts for finding in part.findings)

    @property
    def is_withdrawn(self) -> bool:
        """Whether the owner gets no public route, because it would be unprotected."""
        return self.served.is_withdrawn

    @property
    def closing(self) -> frozenset[Ref]:
        """The objects in `exposing` that neither a pause nor the mass-change guard may hold."""
        return self.exposing if self.served.must_close else self.served.misplaced

    @property
    def errors(self) -> tuple[ReconcileFailure, ...]:
        """The errors that stopped the reconcile."""
        return self.outcome.errors


def reconcile_one(
    obj: Raw,
    reconcile: Reconcile,
    snapshot: Snapshot,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider] | None = None,
) -> ReconcileResult:
    """Reconcile, emit and sync one object. `providers` defaults to the installed ones."""
    providers = registry.load_providers() if providers is None else providers
    reader = Reader(snapshot, settings, providers=providers, claimants=CLAIMANTS)
    owner = owner_of(obj)
    obj = route_status.decode(obj, is_shared=settings.controller.shares_status)
    primary, reader = _run_primary_pass(obj, reconcile, reader, now)
    additional = tuple(
        stages.run(obj, reconcile, reader.for_additional_provider(name), now)
        for name in source_registry.list_additional_providers(obj, reader)
    )
    merged = provider_passes.merge(primary, additional, reader)
    used = [item.provider for item in (primary, *additional)]
    served = leftovers.remove(merged.served, used, reader, now)
    output, policy = merged.output, merged.policy

    outcome = served.outcome
    if outcome.status is not None and (record := route_record.get_text(obj)) is not None:
        outcome = replace(outcome, status=route_record.with_text(outcome.status, record))
    return ReconcileResult(
        owner.ref,
        outcome,
        output,
        sync_managed_parts(
            owner, outcome, output, kinds=served.kinds, reader=reader, policy=policy
        ),
        shared=shared_sync.compute_changes(owner, outcome.shared, reader),
        patches=tuple(exact_updates.select_effective(outcome.patches, reader, outcome.withdrawals)),
        records_routes=retention.should_record(served, reader, policy),
        lookups=tuple(reader.lookups),
        policy=policy,
        served=served,
        exposing=served.misplaced.union(served.exposing),
        providers=providers,
        has_more_stages=merged.has_more_stages,
        additional=additional,
        requeue_after=min(reader.delays, default=None),
    )


def _run_primary_pass(
    obj: Raw, reconcile: Reconcile, reader: Reader, now: datetime
) -> tuple[ProviderPass, Reader]:
    """Return the pass of the object's main provider, and the reader that selects that provider.

    It is the configured provider, unless a move to it would drop a protection. The object then
    stays with the previous one, whose routes must still follow its spec.
    """
    configured = stages.run(obj, reconcile, reader, now)
    refusal = configured.served.refused_move
    if refusal is None:
        return configured, reader
    pinned = copy.copy(reader)  # it shares the recorded lookups and delays
    pinned.pinned_provider = refusal.provider
    previous = stages.run(obj, reconcile, pinned, now)
    warned = ingress_protections.warn(previous.served, refusal.finding)
    return replace(previous, served=warned), pinned


def reconcile_after_crash(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Return the fallback outcome for a reconciler that raised an exception or cannot run.

    Existing objects are kept, except those that expose a private owner. The outcome carries an
    error only if the object itself is malformed.
    """
    error = shapes.find_type_error(obj)
    outcome = Outcome(keep=KEEP_ALL) if error is None else unreadable(error, KEEP_ALL)
    source = source_registry.find_source(obj)
    route_kinds = source.restrictions.own_route_kinds if source else ()
    return replace(outcome, route_kinds=route_kinds, is_fallback=True)


def sync_managed_parts(
    owner: Owner,
    outcome: Outcome,
    output: ProviderOutput,
    *,
    kinds: tuple[Kind, ...],
    reader: Reader,
    policy: WritePolicy = ROUTED,
) -> SyncResult:
    """Compute the changes to the parts that ingressctl manages (`Settings.write`).

    Missing workloads are added to the snapshot even if another controller manages them, so that
    routes can be traced to them. Existing ones are left alone unless they are assumed to become
    ready (`Child.assumed`).
    """
    parts = reader.settings.written_parts
    routes = "routes" in parts
    deletes_children = "workloads" in parts or policy.translator is Translator.SOURCE
    is_exact = policy.child_updates == "merge-patch"
    children = (
        {**child.body, "status": child.assumed}
        if child.assumed
        and not source_registry.get_write_policy(
            child.ref.group_kind, reader.settings
        ).has_own_status
        else child.body
        for child in outcome.children
        if child.part in parts or child.assumed or reader.snapshot.get(child.ref) is None
    )
    return compute_changes(
        owner,
        (*(output.objects if routes else ()), *children),
        kinds=kinds if routes else (),
        keep=outcome.keep,
        reader=reader,
        obsolete=outcome.deletes if deletes_children else (),
        exact={child.ref for child in outcome.children if is_exact},
    )
