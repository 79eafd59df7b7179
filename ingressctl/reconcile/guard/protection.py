"""Turn a reconcile that would remove served hosts into one that keeps them.

The service is reconciled under the baseline where that reproduces the hosts, so that weights and
backends stay current. Otherwise, as after an upgrade, the affected routes are left unchanged.
"""

from collections.abc import Mapping
from datetime import datetime
from functools import cache, partial

from ingressctl.api.knative import ingresses
from ingressctl.api.kserve import route_labels
from ingressctl.api.kserve.inferenceservices import describe_stop
from ingressctl.api.records import replace
from ingressctl.api.refs import (
    Raw,
    annotations_of,
    is_terminating,
    kind_of,
    labels_of,
    owner_of,
    ref_of,
)
from ingressctl.api.switches import Switch
from ingressctl.core.control_annotations import PROVISIONAL_HOSTS
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import PrunePolicy
from ingressctl.core.routing import knative_hosts
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source import cluster_local, privacy_signs
from ingressctl.core.source.interface import Reconcile
from ingressctl.core.values import Value
from ingressctl.extensions.graph_privacy import restrictions
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.extensions.serving.resources import ROUTE
from ingressctl.reconcile import adoption, pipeline
from ingressctl.reconcile.guard import (
    addresses,
    gateways,
    hosts,
    paths,
    provisional,
    provisional_rules,
    recovery,
    user_edits,
)
from ingressctl.reconcile.guard.baseline import RoutingInputs
from ingressctl.reconcile.guard.closed_hosts import ClosedHosts
from ingressctl.reconcile.guard.hosts import HostEvidence, HostReader
from ingressctl.reconcile.guard.replay import Replay
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.served import decision


class Protection(Value, frozen=True):
    """The step to carry out instead, and the hosts that it is known to save."""

    step: ReconcileResult
    hosts: frozenset[str]
    missing: frozenset[str] = frozenset()
    """The gateways that the change would send these hosts to, and that cannot be found."""
    is_closed: bool = False
    """Whether the change would publish these hosts, instead of removing them."""


class Protector:
    """Protects services from the change between `accepted` (None: unknown) and `current`."""

    def __init__(
        self,
        cache: Snapshot,
        settings: Settings,
        providers: Mapping[str, Provider],
        *,
        accepted: RoutingInputs | None,
        current: RoutingInputs,
    ) -> None:
        self._cache = cache
        self._settings = settings
        self._providers = providers
        self._reader = HostReader(cache, settings, providers)
        self._xds_providers = {name for name, item in providers.items() if not item.kinds}
        self._has_baseline = accepted is not None
        self._is_upgrade = accepted is None or accepted.version != current.version
        # Without a baseline, routes that exist were written before routing was disabled.
        previous = (accepted or current.with_routing_enabled()).complete(current)
        predict = previous.knative != current.knative
        differs = replace(previous, version=current.version, scope=current.scope) != current
        previous = previous.with_tenants_of(current)
        self._before = Replay(cache, settings, previous, predict_urls=predict) if differs else None
        self._current = Replay(cache, settings, current, predict_urls=predict)
        self._after = self._current if predict else None
        self._known_domains = previous.list_domain_suffixes()
        self._changes_knative_gateways = previous.gateways != current.gateways
        self._added = gateways.list_added(self._before, self._current) if self._before else {}
        self._dropped = gateways.list_added(self._current, self._before) if self._before else {}
        self._path_change = paths.find_change(self._before, self._current) if self._before else None
        self._closed = (
            ClosedHosts(cache, settings, providers, current) if self._is_upgrade else None
        )
        self._keeps_class = previous.has_same_ingress_class(current)
        self._keeps_local_gateway = previous.has_same_local_gateway(current)

    def protect(
        self, obj: Raw, step: ReconcileResult, reconcile: Reconcile, now: datetime
    ) -> Protection | None:
        """Return what to do instead of `step`, or None if that loses and opens no host."""
        if adoption.is_restored(obj) and not obj.get("status"):
            return None  # it has served nothing here, and its routes may have another's hosts
        if self._closed and (kept := self._closed.keep(obj, step, reconcile, now)):
            is_source = step.ref.group_kind in pipeline.SOURCES
            names = recovery.list_upcoming_hosts(obj, self._current) if is_source else []
            opened = names or _list_desired_hosts(step) - _list_desired_hosts(kept)
            return Protection(kept, frozenset(opened), is_closed=True)
        if step.ref.group_kind == ROUTE.identity:
            return self._protect_knative_route(obj, step, reconcile, now)
        if step.ref.group_kind == ingresses.KIND:
            protection = self._protect_kingress(obj, step, reconcile, now)
            return protection or self.protect_model_host(obj, step, reconcile, now)
        return self._protect_service(obj, step, reconcile, now)

    def _protect_service(
        self, obj: Raw, step: ReconcileResult, reconcile: Reconcile, now: datetime
    ) -> Protection | None:
        if not self._may_remove_hosts(step) or _is_shutting_down(obj):
            return None
        list_upcoming = cache(partial(recovery.list_upcoming_hosts, obj, self._current))
        reconcile = provisional.keep_hosts(reconcile, list_upcoming)
        old = self._replay(obj, reconcile, now)
        if step.is_withdrawn and (old is None or old.is_withdrawn):
            return None  # the hosts would be unprotected, and not because of the held change
        if old and (protection := self._keep_gateways(obj, step, old)):
            return protection
        evidence = _drop_unprotected(self._gather_evidence(obj, step, old), step)
        upcoming, final = self._predict(obj, step, reconcile, now)
        removed = self._reader.find_removed(evidence, final)
        if self._is_private(obj, step) and self._has_public_hosts(step, evidence, old):
            return self._protect_private(step, old, evidence, hosts.omit_alias(removed, step.ref))
        if self._before is not None and recovery.is_pending(obj, final.outcome):
            removed |= recovery.find_removed_hosts(
                obj, evidence, self._before, self._current, list_upcoming()
            )
        removed -= self._find_edited_hosts(obj, step, old, evidence, removed)
        moved: set[str] = set()
        if self._loses_local_gateway(obj):
            removed = self._select_public(step, removed)
        elif old:
            moved = self._find_moved_hosts(obj, old, step)
        removed, moved = hosts.omit_alias(removed, step.ref), hosts.omit_alias(moved, step.ref)
        unexplained = removed & self._reader.find_removed(evidence, old) if old else removed
        held = step
        if old and (moved or unexplained != removed or self._keeps_unknown_routes(old)):
            held = self._add_new_hosts(obj, upcoming, old, final, reconcile, now)
        if unexplained:
            held = self._restrict(obj, _freeze(obj, held, evidence, unexplained))
        return None if held is step else Protection(held, frozenset(removed | moved))

    def _is_private(self, obj: Raw, step: ReconcileResult) -> bool:
        """Return whether a label, a sign or `ingressDomain` asks for no public host."""
        if cluster_local.is_marked_private(obj) or step.served.visibility.is_private:
            return True
        reader = Reader(self._cache, self._settings, providers=self._providers)
        is_standard = not privacy_signs.is_in_knative_mode(obj, reader)
        return is_standard and restrictions.has_local_domain(obj, reader)

    def protect_model_host(
        self, obj: Raw, step: ReconcileResult, reconcile: Reconcile, now: datetime
    ) -> Protection | None:
        """Keep an object that loses no host of its own from moving the route of the model host."""
        is_moving = any(envoy_hop.LABEL in labels_of(route) for route in step.shared.changed)
        old = self._replay(obj, reconcile, now) if is_moving else None
        if old is None:
            return None
        outcome = replace(step.outcome, shared=old.outcome.shared)
        return Protection(replace(step, outcome=outcome, shared=old.shared), frozenset())

    def _keep_gateways(
        self, obj: Raw, step: ReconcileResult, old: ReconcileResult
    ) -> Protection | None:
        """Keep the old routes if the new gateway is missing, or lacks Knative's held hosts."""
        reader = Reader(self._cache, self._settings, providers=self._providers)
        before, after = gateways.list_used(old, reader), gateways.list_used(step, reader)
        if before <= after:
            return None  # a further gateway takes nothing from the working ones
        added = {name for _, name in after - before}
        missing = added & gateways.select_missing(self._added, reader)
        is_leaving = bool(added) and not self._keeps_local_gateway and self._uses_knative(obj)
        is_repair = bool(gateways.select_missing(self._dropped, reader))
        if not (missing or (is_leaving and self._holds_knative_gateways() and not is_repair)):
            return None
        return _keep(old, addresses.list_served_hosts(obj, reader), missing, reader)

    def _protect_kingress(
        self, obj: Raw, step: ReconcileResult, reconcile: Reconcile, now: datetime
    ) -> Protection | None:
        """Reconcile a KIngress under the accepted gateways if the new ones would lose a host."""
        if self._before is None or not self._changes_knative_gateways:
            return None
        old = self._before.reconcile(obj, reconcile, self._providers, now)
        reader = Reader(self._cache, self._settings, providers=self._providers)
        if missing := gateways.select_missing(self._added, reader):
            return _keep(old, addresses.list_served_hosts(obj, reader), missing, reader)
        lost = {address.host for address in addresses.find_lost(old, step, reader)}
        return _keep(old, lost, missing, reader)

    def _find_edited_hosts(
        self,
        obj: Raw,
        step: ReconcileResult,
        old: ReconcileResult | None,
        evidence: HostEvidence,
        removed: set[str],
    ) -> set[str]:
        """Return the removed hosts that are due to the user's edit, and not to the settings.

        A host that the accepted settings remove as well is due to the user, or else to an upgrade.
        """
        regardless = self._reader.find_removed(evidence, old) if old else set()
        if self._is_upgrade:
            regardless = user_edits.find_hosts(obj, step, evidence, regardless)
        return regardless | user_edits.find_hosts(obj, step, evidence, removed)

    def _find_moved_hosts(self, obj: Raw, old: ReconcileResult, new: ReconcileResult) -> set[str]:
        reader = Reader(self._cache, self._settings, providers=self._providers)
        moved = addresses.find_lost_hosts(obj, old, new, reader)
        if self._before is not None and recovery.is_pending(obj, new.outcome):
            moved |= addresses.predict_lost_hosts(obj, self._before, self._current, reader)
        if self._path_change:
            moved |= paths.find_lost_hosts(obj, *self._path_change)
        return moved

    def _loses_local_gateway(self, obj: Raw) -> bool:
        """Return whether the old routes lead to a gateway that Knative is about to leave.

        Holding them would fail the requests at the old address and at the new one.
        """
        is_unchanged = self._keeps_class and self._keeps_local_gateway
        return not is_unchanged and self._uses_knative(obj)

    def _holds_knative_gateways(self) -> bool:
        """Return whether Knative's hosts can change their gateway only with an approval."""
        return self._keeps_class and bool(self._settings.ingress_classes)

    def _uses_knative(self, obj: Raw) -> bool:
        return any(kind_of(child) == KNATIVE_SERVICE for child in self._cache.owned(owner_of(obj)))

    def _restrict(self, obj: Raw, step: ReconcileResult) -> ReconcileResult:
        """Apply the current restrictions to frozen xDS routes, as to all others."""
        if not step.output.routes:
            return step
        reader = Reader(
            self._cache, self._settings, providers=self._providers, claimants=pipeline.CLAIMANTS
        )
        provider = min(self._xds_providers, default="")
        routes = decision.restrict_routes(obj, step.output.routes, provider, reader).proxied
        output = replace(step.output, routes=routes)
        return replace(step, output=output, lookups=(*step.lookups, *reader.lookups))

    def _protect_knative_route(
        self, obj: Raw, step: ReconcileResult, reconcile: Reconcile, now: datetime
    ) -> Protection | None:
        """Reconcile a Route under Knative's accepted ConfigMaps if that keeps a public host.

        Nothing is frozen, so removing a tag or making it private still takes effect.
        """
        reader = Reader(
            self._cache, self._settings, providers=self._providers, claimants=pipeline.CLAIMANTS
        )
        is_private = knative_hosts.is_local_on_request(labels_of(obj), reader=reader)
        if self._before is None or self._after is None or is_private:
            return None
        removed = self._reader.find_removed_from_kingresses(step)
        is_joining = not removed and self._is_new_part_of_held_service(obj, step)
        if not (removed or is_joining):
            return None
        old = self._before.reconcile(obj, reconcile, self._providers, now)
        saved = removed - self._reader.find_removed_from_kingresses(old)
        if not (saved or is_joining):
            return None
        domains = self._known_domains
        if renames := provisional_rules.find_renames(old.outcome, step.outcome, domains, reader):
            extended = provisional_rules.extend_source(reconcile, old.outcome, renames)
            old = self._before.reconcile(obj, extended, self._providers, now)
        return Protection(replace(old, lookups=(*old.lookups, *reader.lookups)), frozenset(saved))

    def _is_new_part_of_held_service(self, route: Raw, step: ReconcileResult) -> bool:
        """Return whether a changed route belongs to a service whose hosts the guard holds.

        Such a service reports an added component at its old domain, so that host must answer too.
        """
        owner = route_labels.find_owner(route)
        service = self._cache.get(owner) if owner and not step.changes.is_empty else None
        if service is None or self._before is None:
            return False
        evidence = HostEvidence(
            self._reader.read_stored(service), hosts.read_recorded(service) or ()
        )
        new = recovery.list_upcoming_hosts(service, self._current)
        return bool(
            recovery.find_removed_hosts(service, evidence, self._before, self._current, new)
        )

    def _may_remove_hosts(self, step: ReconcileResult) -> bool:
        """Return whether a host may be lost. On an ordinary start, most services need no replay."""
        if self._after or (self._xds_providers and (self._before or self._is_upgrade)):
            return True
        if step.changes.changed or step.changes.deleted or not step.shared.is_empty:
            return True
        return self._before is not None and bool(
            step.outcome.keep.retains_any or hosts.list_hosts(step.outcome.routes, expiring=True)
        )

    def _replay(self, obj: Raw, reconcile: Reconcile, now: datetime) -> ReconcileResult | None:
        if self._before is None:
            return None
        old = self._before.reconcile(obj, reconcile, self._providers, now)
        # No object shows that these xDS routes were served, and a guess must not publish them.
        return None if old.output.routes and not self._has_baseline else old

    def _predict(
        self, obj: Raw, step: ReconcileResult, reconcile: Reconcile, now: datetime
    ) -> tuple[Raw, ReconcileResult]:
        """Return the object and its result once Knative has applied its part of the change."""
        if self._after is None:
            return obj, step
        upcoming = self._after.predict_component_urls(obj)
        return upcoming, self._after.reconcile(upcoming, reconcile, self._providers, now)

    def _gather_evidence(
        self, obj: Raw, step: ReconcileResult, old: ReconcileResult | None
    ) -> HostEvidence:
        stored = self._reader.read_stored(obj, step.closing)
        if recorded := hosts.read_recorded(obj):
            return HostEvidence(stored, recorded, is_recorded=True)
        evidence = HostEvidence(stored, old.output.routes if old else ())
        upgraded = self._is_upgrade and not evidence.objects and self._may_use_xds(step)
        if not (upgraded or (old and self._keeps_unknown_routes(old))):
            return evidence
        reported = hosts.read_reported_host(obj)
        return replace(evidence, reported=frozenset(self._select_public(step, set(reported))))

    def _may_use_xds(self, step: ReconcileResult) -> bool:
        return (step.outcome.provider or self._settings.provider) in self._xds_providers

    def _keeps_unknown_routes(self, old: ReconcileResult) -> bool:
        """Return whether Envoy may have routes that cannot be built, as for an unready service."""
        return old.outcome.keep.retains_any and self._may_use_xds(old)

    def _select_public(self, step: ReconcileResult, names: set[str]) -> set[str]:
        return hosts.select_public(names, step.ref, self._settings.cluster_domain)

    def _has_public_hosts(
        self, step: ReconcileResult, evidence: HostEvidence, old: ReconcileResult | None
    ) -> bool:
        names = hosts.list_hosts(old.outcome.routes if old else ())
        return bool(
            self._select_public(step, names.union(evidence.reported, *evidence.objects.values()))
        )

    def _protect_private(
        self,
        step: ReconcileResult,
        old: ReconcileResult | None,
        evidence: HostEvidence,
        removed: set[str],
    ) -> Protection | None:
        """Keep the in-cluster hosts of a service that is becoming private, but only if the
        baseline removes its public hosts as well."""
        local = removed - self._select_public(step, removed)
        if (
            old
            and old.served.outcome.keep.remove_public
            and local - self._reader.find_removed(evidence, old)
        ):
            return Protection(old, frozenset(local))
        return None

    def _add_new_hosts(
        self,
        obj: Raw,
        upcoming: Raw,
        old: ReconcileResult,
        new: ReconcileResult,
        source: Reconcile,
        now: datetime,
    ) -> ReconcileResult:
        """Serve the new hosts too, provided that a revert can remove them again."""
        before = self._before
        is_enabled = self._settings.is_enabled
        prunes = is_enabled(Switch.EXACT_ROUTE_UPDATES) and is_enabled(Switch.PRUNE_STALE_ROUTES)
        if before is None or not prunes or before.settings != self._settings:
            return old
        names = {
            name
            for name in _list_desired_hosts(new) - _list_desired_hosts(old)
            if not before.claims(name, settings=before.settings, claimants=pipeline.CLAIMANTS)
        }
        if not names or old.outcome.provider != new.outcome.provider:
            return old
        changed = self._cache if self._after is None else self._after
        extended = provisional.extend_source(source, upcoming, changed, names, self._known_domains)
        both = before.reconcile(obj, extended, self._providers, now)
        self._current.forget_derived_values()
        served = self._reader.read(both.output.objects)
        written = (item for item in both.output.objects if names & served.get(ref_of(item), set()))
        is_marked = all(PROVISIONAL_HOSTS in annotations_of(route) for route in written)
        if both.output.failure or both.changes.blocked or not is_marked:
            return old
        return both


def _keep(
    old: ReconcileResult, names: set[str], missing: set[str], reader: Reader
) -> Protection | None:
    """Return a protection that keeps the old result, or None if it would save no host.

    It records the reader's lookups, so that the hold ends if the gateway appears.
    """
    if not names:
        return None
    step = replace(old, lookups=(*old.lookups, *reader.lookups))
    return Protection(step, frozenset(names), frozenset(missing))


def _list_desired_hosts(step: ReconcileResult) -> set[str]:
    outcomes = (step.outcome, *(other.served.outcome for other in step.additional))
    return hosts.list_hosts(route for outcome in outcomes for route in outcome.routes)


def _drop_unprotected(evidence: HostEvidence, step: ReconcileResult) -> HostEvidence:
    """Leave out the route objects that would bypass the owner's keys, so that none is held."""
    if not step.served.is_protected:
        return evidence
    objects = {ref: names for ref, names in evidence.objects.items() if ref not in step.exposing}
    return replace(evidence, objects=objects)


def _is_shutting_down(obj: Raw) -> bool:
    return bool(describe_stop(obj)) or is_terminating(obj)


def _freeze(
    obj: Raw, step: ReconcileResult, evidence: HostEvidence, names: set[str]
) -> ReconcileResult:
    """Leave the routes with these hosts and the URL unchanged, and delete no backend."""
    frozen = {ref for ref, stored in evidence.objects.items() if stored & names} - step.closing
    changed = tuple(new for new in step.changes.changed if ref_of(new) not in frozen)
    deleted = tuple(ref for ref in step.changes.deleted if ref in step.closing)
    keep = PrunePolicy(
        everything=True,
        names=step.outcome.keep.names | {ref.name for ref in frozen},
        remove_public=step.served.outcome.keep.remove_public and step.served.is_restricted,
        frozen=step.outcome.keep.frozen,
    )
    status = step.outcome.status
    if status is not None and hosts.read_reported_host(obj) & names:
        status = {**status, "url": hosts.read_reported_url(obj)}
    held = {route.ref for route in evidence.xds if hosts.list_hosts((route,)) & names}
    updated = tuple(route for route in step.output.routes if route.ref not in held)
    new, kept = keep.select(evidence.xds, updated)
    return replace(
        step,
        output=replace(step.output, routes=(*new, *kept)),
        outcome=replace(step.outcome, keep=keep, status=status),
        changes=replace(step.changes, changed=changed, deleted=deleted),
    )
