"""Hold a change that would remove served hosts or paths, or open a host, until it is approved.

A review begins at start-up, on takeover and when the routing inputs change. Every service keeps
its hosts until all have been reconciled once; the change is then accepted or held. The review
uses the ordinary reconciles, so a start that removes nothing costs no second pass. Every replica
reviews for itself, because each serves xDS. Only the leader stores the result.
"""

import asyncio
import logging
import math
import time
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime

from ingressctl.api.knative import ingresses
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Kind, Raw, Ref, annotations_of, version_of
from ingressctl.cluster.background_task import BackgroundTask
from ingressctl.cluster.cache.cluster_cache import ClusterCache
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.backoff import Backoff
from ingressctl.cluster.client.rest import TransportError
from ingressctl.cluster.controller.guard.baseline_store import BaselineStore
from ingressctl.cluster.controller.guard.guard_reporter import GuardReporter
from ingressctl.core.provider import Provider
from ingressctl.core.source import cluster_local
from ingressctl.core.source.interface import Reconcile
from ingressctl.extensions.serving.resources import ROUTE
from ingressctl.reconcile import pipeline
from ingressctl.reconcile.guard.approval import APPROVAL
from ingressctl.reconcile.guard.baseline import (
    Baseline,
    RoutingInputs,
    list_config_maps,
    read_inputs,
)
from ingressctl.reconcile.guard.protection import Protector
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.resources import cache_filter, kinds

LOG = logging.getLogger("ingressctl.guard")

POLL_SECONDS = 0.1
RECOUNT_SECONDS = 2.0


class GuardOptions(Record):
    """A change is held if it affects more than `percent` of services and at least `minimum`.

    One that leads to a missing gateway, or publishes a closed service, is held at any percentage.
    `installation` is the key of the stored baseline; `scope` describes what is managed.
    """

    enabled: bool = True
    percent: int = 0
    minimum: int = 1
    installation: str = "default"
    scope: str = ""


@dataclass(slots=True)
class _Review:
    """A change that has not been accepted. `protected` has one saved host per object, if known."""

    protector: Protector
    unseen: set[Ref]
    protected: dict[Ref, str] = field(default_factory=dict)
    uncounted: set[Ref] = field(default_factory=set)
    """Unmanaged objects, and private ones without a host at stake. They would dilute the share."""
    missing_gateways: set[str] = field(default_factory=set)
    closed: set[Ref] = field(default_factory=set)
    """The protected objects that the change would publish."""
    needs_resync: bool = True
    is_held: bool = False
    counted_at: float = -math.inf


class MassChangeGuard(BackgroundTask):
    """Sits between the reconcile of an object and its writes."""

    def __init__(
        self,
        options: GuardOptions,
        cache: ClusterCache,
        store: BaselineStore,
        reporter: GuardReporter,
        *,
        providers: Mapping[str, Provider],
        sources: Iterable[Kind],
        enqueue: Callable[[Ref], None],
        may_write: Callable[[], bool],
    ) -> None:
        self._options = options
        self._cache = cache
        self._store = store
        self._reporter = reporter
        self._providers = providers
        self._sources = tuple(sources)
        self._enqueue = enqueue
        self._may_write = may_write
        self._watched = (*list_config_maps(cache.settings), store.ref)
        self._observed: tuple[object, ...] = ()
        self._subject: tuple[object, ...] = ()
        self._config: Raw = {}
        self._baseline = Baseline()
        self._unsaved: Baseline | None = None
        self._inputs: RoutingInputs | None = None
        self._accepted: tuple[object, ...] = ()
        self._review: _Review | None = None

    def protect(
        self, obj: Raw, step: ReconcileResult, reconcile: Reconcile, now: datetime
    ) -> ReconcileResult:
        """Return `step`, or a step that keeps the hosts which an unaccepted change removes."""
        guardable = (*self._sources, ROUTE.identity, ingresses.KIND)
        if step.ref.group_kind not in guardable and step.shared.is_empty:
            return step
        self._refresh()
        review = self._review
        if review is None:
            return step
        review.unseen.discard(step.ref)
        if step.ref.group_kind in self._list_kinds():
            protection = review.protector.protect(obj, step, reconcile, now)
        else:
            protection = review.protector.protect_model_host(obj, step, reconcile, now)
        if protection is None:
            review.protected.pop(step.ref, None)
            if cluster_local.is_marked_private(obj):
                review.uncounted.add(step.ref)
            return step
        review.missing_gateways |= protection.missing
        if protection.is_closed:
            review.closed.add(self._find_service(step.ref))
        review.protected[step.ref] = min(protection.hosts, default="")
        lookups = dict.fromkeys((*step.lookups, *protection.step.lookups))
        return replace(protection.step, lookups=tuple(lookups))

    def get_accepted_ingress(self) -> str | None:
        """Return the `ingress` key whose hosts stay served, or None without a valid one."""
        self._refresh()
        accepted = (self._unsaved or self._baseline).inputs if self._review else None
        inputs = accepted or self._inputs
        return inputs.ingress if inputs else None

    def skip(self, ref: Ref) -> None:
        """Let the review finish without an object whose reconcile crashed or must wait."""
        if self._review is not None:
            self._review.unseen.discard(ref)

    def forget(self, ref: Ref) -> None:
        """Stop counting an object that was deleted or is outside the selector."""
        self._refresh()
        if self._review is not None:
            self._review.unseen.discard(ref)
            self._review.protected.pop(ref, None)
            self._review.uncounted.add(ref)

    def take_over(self) -> None:
        """Review again: as a follower, this replica may have decided from a stale cache."""
        self._observed = self._subject = self._accepted = ()
        self._unsaved = None

    async def run(self) -> None:
        """Decide reviews and store the results until cancelled."""
        async with asyncio.TaskGroup() as group:
            group.create_task(self._save_results())
            while True:
                self._refresh()
                if self._review is not None and not self._cache.store.pending_claims:
                    self._advance(self._review)
                await asyncio.sleep(POLL_SECONDS)

    def _refresh(self) -> None:
        """Reload the baseline and the inputs if the cache has changed.

        This runs before each result is written, so no host is removed before it.
        """
        cache = self._cache
        observed = (
            cache.incomplete,
            cache.settings,
            *map(cache.store.get_serialized, self._watched),
        )
        if observed == self._observed or cache.misconfigured:
            return
        self._observed = observed
        self._config = cache.store.get(cache_filter.get_config_map_ref(cache.settings)) or {}
        previous, stored = self._baseline, self._store.load()
        if stored is not None:
            self._baseline = stored
            if stored != previous and not self._may_write():
                self._unsaved = None  # the leader's result replaces this replica's
        elif self._unsaved is None and previous != Baseline():
            self._unsaved = previous  # restore a baseline that was deleted
        inputs = self._inputs = read_inputs(cache.store, cache.settings, self._options.scope)
        # Routes that could not be listed before have not been reviewed yet.
        subject = (inputs, cache.incomplete, cache.settings)
        is_new, self._subject = subject != self._subject, subject
        if is_new or self._review is not None:
            moved = not is_new and self._baseline.revision != previous.revision
            self._classify(inputs, is_new=is_new, baseline_moved=moved)

    def _classify(self, inputs: RoutingInputs, *, is_new: bool, baseline_moved: bool) -> None:
        baseline, version = self._baseline, version_of(self._config)
        if annotations_of(self._config).get(APPROVAL) == baseline.compute_change_id(inputs):
            self._accept(approved_at=version)
            return
        was_held = self._review is not None and self._review.is_held
        is_reverted = was_held and self._subject == self._accepted
        is_known = is_reverted or baseline_moved or baseline.approved_at == version
        if (baseline.inputs == inputs and is_known) or not self._can_hold():
            self._accept()
        elif is_new or baseline_moved:
            self._begin_review(inputs)

    def _begin_review(self, inputs: RoutingInputs) -> None:
        cache = self._cache
        protector = Protector(
            cache.store,
            cache.settings,
            self._providers,
            accepted=(self._unsaved or self._baseline).inputs,
            current=inputs,
        )
        protected = self._review.protected if self._review else {}
        self._review = _Review(protector, set(self._list_objects()), protected)

    def _advance(self, review: _Review) -> None:
        if review.needs_resync:
            review.needs_resync = False
            for ref in review.unseen:
                self._enqueue(ref)
        if not review.unseen and time.monotonic() - review.counted_at >= RECOUNT_SECONDS:
            review.counted_at = time.monotonic()
            self._decide(review)

    def _decide(self, review: _Review) -> None:
        """Accept the reviewed change, or hold and report it.

        A hold ends by itself only when no host is left to protect, not when the share of affected
        services drops.
        """
        assert self._inputs is not None
        change_id = self._baseline.compute_change_id(self._inputs)
        affected = {self._find_service(ref): host for ref, host in review.protected.items() if host}
        counted = (ref for ref in self._list_objects() if ref not in review.uncounted)
        services = set(map(self._find_service, counted)) - review.uncounted
        total = len(services.union(affected))
        count, options = len(affected), self._options
        is_serious = bool(review.missing_gateways) or count * 100 > options.percent * total
        closed = review.closed.intersection(affected)
        is_large = bool(closed) or (count >= options.minimum and is_serious)
        if not (affected and (is_large or review.is_held or self._baseline.held == change_id)):
            self._accept()
            return
        review.is_held = True
        if self._unsaved is None and self._baseline.held != change_id:
            self._unsaved = replace(self._baseline, held=change_id)
        accepted = (self._unsaved or self._baseline).inputs
        changed = accepted.list_changes(self._inputs) if accepted else []
        self._reporter.report_held(
            self._config,
            change_id,
            affected,
            total,
            changed,
            missing=review.missing_gateways,
            closed=closed,
        )

    def _accept(self, approved_at: str = "") -> None:
        review, self._review = self._review, None
        self._accepted = self._subject
        for ref in review.protected if review else ():
            self._enqueue(ref)
        self._reporter.report_released(self._config)
        if not (approved_at or self._has_seen_services()):
            return
        baseline = self._baseline
        if approved_at or baseline.inputs != self._inputs or baseline.held:
            self._unsaved = Baseline(self._inputs, baseline.revision + 1, approved_at=approved_at)
        else:
            self._unsaved = None

    def _has_seen_services(self) -> bool:
        """Return whether the list of services is complete, or no baseline exists yet.

        A review that could not list the services must not replace the baseline.
        """
        return self._baseline.inputs is None or self._cache.has_complete_lists(
            (kinds.INFERENCE_SERVICE,)
        )

    async def _save_results(self) -> None:
        backoff = Backoff(POLL_SECONDS, 60.0)
        while True:
            await asyncio.sleep(POLL_SECONDS)
            result = self._unsaved
            if result is None or not self._should_save():
                continue
            try:
                await self._store.save(result)
            except (ApiStatusError, TransportError) as error:
                LOG.warning(
                    "cannot store the routing baseline; this needs create and patch permissions",
                    extra={"keys": {"object": str(self._store.ref), "error": str(error)}},
                )
                await asyncio.sleep(backoff.next())
                continue
            backoff.reset()
            if self._unsaved is result:
                self._unsaved = None

    def _should_save(self) -> bool:
        """Return whether this replica should store the baseline.

        An installation that is too small for a hold needs no baseline until it grows.
        """
        return self._may_write() and (self._baseline != Baseline() or self._can_hold())

    def _can_hold(self) -> bool:
        if not (self._options.enabled and "routes" in self._cache.settings.write):
            return False
        return bool(self._baseline.held) or len(self._list_objects()) >= self._options.minimum

    def _list_kinds(self) -> tuple[Kind, ...]:
        """Return the kinds whose hosts the guard protects.

        Knative's kinds count only if KServe's ConfigMap exists: Serving runs without it, but
        approvals need it.
        """
        settings, guarded = self._cache.settings, self._sources
        if self._config and settings.replaces_serving:
            guarded += (ROUTE.identity,)
        if self._config and settings.ingress_classes:
            guarded += (ingresses.KIND,)
        return guarded

    def _list_objects(self) -> list[Ref]:
        index = self._cache.store.index
        return [ref for kind in self._list_kinds() for ref in index.list_refs(kind, None)]

    def _find_service(self, ref: Ref) -> Ref:
        """Count a KIngress, Route or Knative Service as the service or graph that owns it."""
        if ref.group_kind == ingresses.KIND:
            kingress = self._cache.store.get_serialized(ref)
            return (
                self._find_service(kingress.controller) if kingress and kingress.controller else ref
            )
        stored = (
            None if ref.group_kind in pipeline.SOURCES else self._cache.store.get_serialized(ref)
        )
        owner = stored.controller if stored else None
        if owner and ref.group_kind == ROUTE.identity and owner.group_kind in pipeline.PROXY_ONLY:
            return self._find_service(owner)
        return owner if owner and owner.group_kind in pipeline.SOURCES else ref
