"""The reconcile loop: dequeue an object, run its reconciler and apply the write plan.

The loop is independent of kinds; a kind is added by registering its reconciler. Replicas that are
not the leader also reconcile, so that they can serve proxies, but write nothing.
"""

import asyncio
import math
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime

from ingressctl.api.kserve import rollouts
from ingressctl.api.records import replace
from ingressctl.api.refs import Kind, Raw, Ref, labels_of, version_of
from ingressctl.cluster.background_task import BackgroundTask
from ingressctl.cluster.cache.cluster_cache import CacheObserver, ClusterCache
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.rest import RestClient, TransportError
from ingressctl.cluster.controller import source_tasks
from ingressctl.cluster.controller.delays.hop_gate import HopGate
from ingressctl.cluster.controller.delays.owner_delay import OwnerDelay
from ingressctl.cluster.controller.delays.restore_gate import RestoreGate
from ingressctl.cluster.controller.delays.status_delay import StatusDelay
from ingressctl.cluster.controller.guard.baseline_store import BaselineStore
from ingressctl.cluster.controller.guard.guard_reporter import GuardReporter
from ingressctl.cluster.controller.guard.mass_change_guard import GuardOptions, MassChangeGuard
from ingressctl.cluster.controller.probes.gateway_probe import GatewayProber
from ingressctl.cluster.controller.reconcile_reporter import ReconcileReporter
from ingressctl.cluster.controller.route_publisher import BACKEND_KINDS, RoutePublisher, RouteSink
from ingressctl.cluster.controller.secret_loader import SecretLoader, SecretUser
from ingressctl.cluster.controller.service_reporter import ServiceReporter
from ingressctl.cluster.controller.writes.writer import (
    NotLeaderError,
    PlanWriter,
    StaleWriteError,
    WriteResult,
)
from ingressctl.cluster.rollouts import prometheus
from ingressctl.cluster.rollouts.driver import RolloutDriver
from ingressctl.cluster.rollouts.gate_comparer import GateComparer
from ingressctl.cluster.rollouts.gate_reader import GateReader
from ingressctl.cluster.telemetry import provider_metrics
from ingressctl.cluster.telemetry.events import EventRecorder
from ingressctl.cluster.telemetry.metrics import Metrics
from ingressctl.cluster.workqueue import Priority, WorkQueue
from ingressctl.core.lookups import ObjectLookup
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.interface import Reconcile
from ingressctl.core.status import conditions, route_status
from ingressctl.reconcile import adoption, pipeline, registry
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.resources import cache_filter
from ingressctl.reconcile.writes import (
    gateway_probes,
    own_writes,
    planner,
    propagation,
    served_hosts,
    write_conflicts,
)
from ingressctl.reconcile.writes.write_conflicts import ConflictTracker
from ingressctl.sources import registry as source_registry

WORKERS = 32

COOLDOWN_SECONDS = 0.05
"""Minimum interval between reconciles of one object, unless a user edited it."""

STALE_RETRY_SECONDS = 1.0
"""Maximum backoff after losing a race to another writer, such as for a shared Gateway."""

CLOSING_RETRY_SECONDS = 3.0
"""Maximum backoff after a write that would close a host has failed."""

DEBOUNCE_SECONDS = 0.5
"""Window for coalescing updates while bulk work defers an object's status.

Gateways accept its routes one at a time, and each would otherwise trigger a reconcile.
"""


@dataclass(frozen=True, slots=True)
class ControllerOptions:
    """Tuning options for the reconcile loop.

    `settle` is the time in seconds that a route change is given to reach the gateway. `probes`
    holds the addresses of gateways to probe before reporting Ready. `prometheus_url` is the server
    that evaluates rollout gates. If there are `allowed_registries`, no other is asked for a digest.
    `self_signed_secret` is the NAMESPACE/NAME of the gateway certificate to maintain, if any.
    A restore from backup counts as finished when no object has arrived for `restore_quiet` seconds.
    Comparisons call the models through the sidecar's `mesh_proxy_port`, unless it is 0.
    """

    settle: float = 5.0
    workers: int = WORKERS
    dry_run: bool = False
    probes: Mapping[str, str] = field(default_factory=dict)
    guard: GuardOptions = field(default_factory=GuardOptions)
    prometheus_url: str = field(default="", repr=False)
    prometheus_credentials: prometheus.Credentials = prometheus.NO_CREDENTIALS
    allowed_registries: tuple[str, ...] = ()
    self_signed_secret: str = ""
    restore_quiet: float = 20.0
    mesh_proxy_port: int = 0


class Controller:
    """Reconciles the objects of `sources` until its task is cancelled."""

    def __init__(
        self,
        client: RestClient,
        settings: Settings,
        *,
        providers: Mapping[str, Provider],
        sources: Mapping[Kind, Reconcile],
        options: ControllerOptions,
        metrics: Metrics,
        observer: CacheObserver,
        recorder: EventRecorder,
        may_write: Callable[[], bool],
        route_sink: RouteSink | None = None,
    ) -> None:
        self._reporter = ReconcileReporter(recorder, metrics)
        self.queue = WorkQueue(
            cooldown=COOLDOWN_SECONDS,
            bulk_limit=max(1, options.workers // 2),
            throttled_limit=max(1, options.workers // 8),
            on_add=self._reporter.count_add,
            on_retry=self._reporter.count_retry,
        )
        self._status_delay = StatusDelay(time.monotonic)
        self.cache = ClusterCache(
            settings,
            claimants=pipeline.CLAIMANTS,
            sources=sources,
            enqueue=self._enqueue,
            observer=observer,
        )
        self._owner_delay = OwnerDelay(self.cache.store, self.queue, self._enqueue)
        self.cache.handle_progress = self._owner_delay.handle_progress
        self.metrics = metrics
        metrics.register_queue(self.queue, tuple(kind.lower() for _, kind in sources))
        self._providers = provider_metrics.instrument_providers(providers, metrics.emit_duration)
        self._kinds = registry.list_routing_kinds(providers)
        self._sources = sources
        self._options = options
        self._publisher = RoutePublisher(
            route_sink,
            can_serve=self._can_serve_proxies,
            hosts=self._list_served_hosts,
        )
        self.cache.store.get_proxied = self._publisher.get_routes
        self.cache.store.is_live, self.cache.store.settle = True, options.settle
        self._configured_kinds = frozenset(
            kind for kind in sources if source_registry.reads_main_config(kind, settings)
        )
        """The kinds whose routes follow from the installation's ConfigMap."""
        self._may_write = may_write
        self._baselines = BaselineStore(client, self.cache, options.guard.installation)
        self._guard = self._create_guard(recorder)
        self._secrets = SecretLoader(client, self.cache)
        if isinstance(route_sink, SecretUser):
            route_sink.report_secrets(self._secrets.record_gateway)
        self._now = client.now
        self._started: datetime | None = None
        self._prober = GatewayProber(self.requeue, self._list_probes if options.probes else None)
        comparer = GateComparer(client, options.settle, options.mesh_proxy_port)
        self._rollouts = RolloutDriver(
            GateReader(options.prometheus_url, options.prometheus_credentials, client),
            self.requeue,
            metrics.rollouts,
            None if options.dry_run else comparer,
        )
        self._config = cache_filter.get_config_map_ref(settings)
        self._restores = RestoreGate(options.restore_quiet, self.cache.store, sources)
        self.cache.handle_creation = self._restores.handle_creation
        self._hop_gate = HopGate(self._publisher.is_loading, self.queue)
        self._tasks = tuple(self._create_tasks(client, recorder))
        self._conflicts = ConflictTracker()
        self._writer = PlanWriter(
            client,
            update_cache=self.cache.record_response,
            version=self.cache.select_version,
            may_write=may_write,
            conflicts=self._conflicts,
        )

    def _create_guard(self, recorder: EventRecorder) -> MassChangeGuard:
        options = self._options.guard
        return MassChangeGuard(
            options,
            self.cache,
            self._baselines,
            GuardReporter(recorder, self.metrics),
            providers=self._providers,
            sources=self._configured_kinds,
            enqueue=lambda ref: self.queue.add(ref, Priority.BULK),
            may_write=self._may_write,
        )

    def _create_tasks(
        self, client: RestClient, recorder: EventRecorder
    ) -> Iterator[BackgroundTask]:
        options = self._options
        yield from (self._restores, self._hop_gate, self._guard, self._secrets, self._rollouts)
        yield from source_tasks.create(
            client,
            self.cache,
            self.queue,
            kinds=self._sources,
            recorder=recorder,
            metrics=self.metrics,
            dry_run=options.dry_run,
            allowed_registries=options.allowed_registries,
        )
        yield self._prober
        yield ServiceReporter(self.metrics.services, self.cache)
        if options.self_signed_secret:
            from ingressctl.cluster.pki.self_signed import SelfSignedIssuer  # noqa: PLC0415 - it loads cryptography

            yield SelfSignedIssuer(
                client,
                options.self_signed_secret,
                get_ingress=self._guard.get_accepted_ingress,
                may_write=self._may_write,
            )

    async def run(self) -> None:
        """Run the workers. The cache must already be synced."""
        for _, kind in self._sources:
            self.metrics.register_controller(kind.lower(), self._options.workers)
        await self.cache.start()
        self._started = self._now()
        since = self._baselines.find_unchanged_since(self._options.guard.scope)
        self.cache.store.managed_since = min(since or self._started, self._started)
        self._publisher.expect(ref for ref in self.queue.waiting if self._serves_routes(ref))
        try:
            async with asyncio.TaskGroup() as group:
                for task in self._tasks:
                    group.create_task(task.run())
                for _ in range(self._options.workers):
                    group.create_task(self._run_worker())
                group.create_task(
                    self._publisher.complete_when_unblocked(self.resync, lambda: self.queue.idle)
                )
        finally:
            for task in self._tasks:
                await task.stop()

    def requeue(self, ref: Ref) -> None:
        """Requeue an object because something it was waiting for has happened."""
        self.queue.add(ref, Priority.CHANGE)

    def _enqueue(self, ref: Ref, priority: Priority) -> None:
        """Enqueue an object after a cache change, debouncing it if bulk work defers its status."""
        if ref in self._status_delay and priority is not Priority.EDIT and self.queue.is_bulk(ref):
            self.queue.add_after(ref, DEBOUNCE_SECONDS, priority)
        else:
            self.queue.add(ref, priority)

    def resync(self) -> None:
        """Requeue every object."""
        if self.cache.running:
            self.cache.enqueue_all()

    def take_over(self) -> None:
        """Catch up on the writes and Events skipped while this replica was not the leader."""
        self._started = self._now()
        self._reporter.forget_events()
        for task in self._tasks:
            task.take_over()
        self.resync()

    def abort_writes(self) -> None:
        """Abort all in-flight writes, because another replica may become the leader."""
        self._writer.abort_writes()
        for task in self._tasks:
            task.step_down()

    async def close(self, seconds: float) -> None:
        """Reject new writes and wait up to `seconds` for in-flight ones."""
        await self._writer.close(seconds)

    async def _run_worker(self) -> None:
        while True:
            ref, waited = await self.queue.get()
            began = time.monotonic()
            self._reporter.start_reconcile()
            self._owner_delay.start_reconcile(ref)
            try:
                await self._process(ref)
                # Yield so that a long queue does not starve the watches. Doing it here, after this
                # reconcile's allocations are freed, lets the next one reuse the memory.
                await asyncio.sleep(0)
            finally:
                self._publisher.mark_reconciled(ref)
                self.queue.done(ref)
                self._owner_delay.finish_reconcile(ref)
                self._reporter.observe_durations(ref, waited, time.monotonic() - began)

    async def _process(self, ref: Ref) -> None:
        """Reconcile one object, keeping any failure from affecting the others."""
        try:
            while not await self._reconcile(ref):
                await asyncio.sleep(0)
        except NotLeaderError:
            self._reporter.count_result(ref, "success")
        except StaleWriteError as error:
            delay = self._schedule_retry(ref, cap=STALE_RETRY_SECONDS)
            self._reporter.report_api_error(ref, error, delay)
        except (ApiStatusError, TransportError) as error:
            at_least = error.retry_after if isinstance(error, ApiStatusError) else 0.0
            delay = self._schedule_retry(ref, at_least)
            self._reporter.report_api_error(ref, error, delay)
        except Exception as bug:
            self._guard.skip(ref)
            delay = self._schedule_retry(ref)
            self._reporter.report_internal_error(ref, bug, delay)

    def _schedule_retry(self, ref: Ref, at_least: float = 0.0, *, cap: float = math.inf) -> float:
        """Reset the status delay, requeue with backoff and return the delay in seconds."""
        self._status_delay.forget(ref)
        return self.queue.add_with_backoff(ref, at_least, cap=cap)

    async def _reconcile(self, ref: Ref) -> bool:
        """Return False if the object must be reconciled again, with a new Secret or child."""
        obj = self.cache.store.get(ref)
        is_suspended = any(task.is_suspended(ref) for task in self._tasks)
        if obj is None or is_suspended or not self._matches_selector(obj):
            self._forget(ref)
            return True
        if ref.group_kind in self._configured_kinds and self._lacks_config():
            self._reporter.report_missing_config(ref, self._config)
            await self._close_without_config(ref, obj)
            return True
        try:
            result = self._run_reconciler(ref, obj, self._sources[ref.group, ref.kind])
        except Exception:
            result = self._run_reconciler(ref, obj, pipeline.reconcile_after_crash)
            if not result.errors:
                await self._write(ref, obj, result)
                raise
        if self._secrets.record(result):
            await self._load_secrets(obj, result)
            return False
        if await self._adopt_orphans(obj, result):
            return False
        if delay := self._restores.get_delay(obj, result):
            self._guard.skip(ref)
            self.queue.add_after(ref, delay)
            await self._close_hosts(obj, result)
            return True
        self._finish_reconcile(ref, obj, result, *await self._write(ref, obj, result))
        return True

    async def _close_without_config(self, ref: Ref, obj: Raw) -> None:
        """Keep the stored routes, except those that the object now forbids."""
        result = self._run_reconciler(ref, obj, pipeline.reconcile_after_crash)
        awaited = ObjectLookup("get", ref, True), ObjectLookup("get", self._config, False)
        self.cache.store.record_lookups(ref, (*result.lookups, *awaited))
        self._publisher.publish(obj, result)
        await self._close_hosts(obj, result)
        if self._secrets.record(result):
            await self._secrets.load(ref)

    async def _close_hosts(self, obj: Raw, result: ReconcileResult) -> None:
        """Send only the writes that close hosts, for an object whose other writes must wait."""
        plan = planner.build_closing_plan(result, self.cache.store, self.cache.settings)
        if not plan.is_empty and self._may_write() and not self._options.dry_run:
            await self._execute(result.ref, obj, plan)

    async def _execute(self, ref: Ref, obj: Raw, plan: planner.WritePlan) -> WriteResult:
        """Execute a plan. If a host may still be open afterwards, retry without a long backoff."""
        self._conflicts.observe_config(version_of(self.cache.store.get(self._config) or {}))
        if own_writes.waits_for_child_status(obj, plan):
            self.cache.ignores_own_writes[ref] = plan.status is not None
            self.queue.add_after(ref, own_writes.CHILD_STATUS_TIMEOUT_SECONDS)
        elif own_writes.is_readiness_update(obj, plan):
            self.cache.ignores_own_writes[ref] = True
        is_written = False
        try:
            write_result = await self._writer.execute(plan, obj, bulk=self.queue.is_bulk(ref))
            is_written = not write_result.refused
            return write_result
        finally:
            self.cache.ignores_own_writes.pop(ref, None)
            if plan.revokes_access and not is_written:
                self.queue.add_after(ref, CLOSING_RETRY_SECONDS)

    def _create_reader(self) -> Reader:
        return Reader(self.cache.store, self.cache.settings, providers=self._providers)

    async def _adopt_orphans(self, obj: Raw, result: ReconcileResult) -> bool:
        store, reader = self.cache.store, self._create_reader()
        orphans = adoption.find_orphans(obj, result.blocked, self._kinds, reader)
        if reader.lookups:
            own = ObjectLookup("get", result.ref, True)
            store.record_lookups(result.ref, (*result.lookups, own, *reader.lookups))
        if not orphans or self._options.dry_run or not self._may_write():
            return False
        return await self._writer.adopt(obj, orphans)

    async def _load_secrets(self, obj: Raw, result: ReconcileResult) -> None:
        """Load the Secrets that an object's routes use.

        If they cannot be read, publish the routes as for an invalid Secret, and raise the error.
        """
        try:
            await self._secrets.load(result.ref)
        except ApiStatusError, TransportError:
            self._publisher.publish(obj, result)
            await self._close_hosts(obj, result)
            raise

    async def _write(
        self, ref: Ref, obj: Raw, result: ReconcileResult
    ) -> tuple[planner.WritePlan, WriteResult]:
        """Send a reconcile result to the proxies and the API server."""
        self._publisher.publish(obj, result)
        plan = planner.build_plan(
            obj,
            result,
            self.cache.store,
            self.cache.settings,
            kinds=self._kinds,
            context=self._build_apply_context(result),
            now=self._now(),
        )
        plan = self._advance_rollout(obj, result, plan)
        plan = self._hop_gate.hold(plan, result, self._create_reader())
        self.cache.store.release_caches()
        if self._should_defer_status(ref, plan):
            plan = plan.without_status()
        leading, dry_run = self._may_write(), self._options.dry_run
        self._reporter.log_plan(ref, plan, dry_run=dry_run, leading=leading)
        for task in self._tasks:
            task.before_write(obj, result, is_active=leading and not dry_run)
        write_result = WriteResult()
        if leading and not (dry_run or plan.is_empty):
            write_result = await self._execute(ref, obj, plan)
        is_active = not dry_run and self._may_write()
        for task in self._tasks:
            task.after_write(obj, result, plan, is_active=is_active)
        return plan, write_result

    def _advance_rollout(
        self, obj: Raw, result: ReconcileResult, plan: planner.WritePlan
    ) -> planner.WritePlan:
        """Advance an object's rollout, and return the updated write plan.

        Only the leader does so. Other replicas read the stored progress.
        """
        if not (self._may_write() and rollouts.has_plan_or_state(obj)):
            self._rollouts.forget(result.ref)
            return plan
        context, now = self._build_apply_context(result), self._now()
        timer = propagation.RouteTimer(obj, result, self.cache.store, context, now)
        delay = timer.compute_delay(routed=plan.writes_routes)
        return self._rollouts.advance(obj, result, plan, delay=delay, now=now)

    def _should_defer_status(self, ref: Ref, plan: planner.WritePlan) -> bool:
        """Return whether to hold back the status while gateways process new or many routes."""
        waits = plan.is_transient and (plan.writes_routes or ref in self._status_delay)
        if waits and (plan.is_starting or self.queue.is_bulk(ref)):
            return self._status_delay.defer(ref)
        self._status_delay.forget(ref)
        return False

    def _can_serve_proxies(self) -> bool:
        """Return whether the cache is complete and the configuration valid.

        Proxies drop whatever their first response omits, even if only RBAC is hiding it. Closing
        a host does not wait for the configuration: the recorded routes are served without it.
        """
        complete = self.cache.has_complete_lists((*self._sources, *BACKEND_KINDS))
        is_waiting = self._lacks_config() and any(
            map(self.cache.store.has_any, self._configured_kinds)
        )
        is_configured = not (self.cache.misconfigured or is_waiting)
        return complete and (is_configured or self._publisher.has_closed_hosts)

    def _lacks_config(self) -> bool:
        return self.cache.store.get_serialized(self._config) is None

    def _list_served_hosts(self, obj: Raw) -> Iterable[str]:
        """Return the hosts at which a previous controller may have served the object."""
        cache = self.cache
        return served_hosts.list_hosts(obj, cache.store, cache.settings.cluster_domain)

    def _run_reconciler(self, ref: Ref, obj: Raw, reconcile: Reconcile) -> ReconcileResult:
        """Run a reconciler and record the objects it read as dependencies."""
        cache, began = self.cache, time.thread_time()
        result = pipeline.reconcile_one(
            obj,
            reconcile,
            cache.store,
            cache.settings,
            now=self._now(),
            providers=self._providers,
        )
        result = self._guard.protect(obj, result, reconcile, self._now())
        if self._options.probes:  # a Gateway's new address must start another probe
            reader = self._create_reader()
            gateway_probes.list_probes(result, reader, self._options.probes)
            result = replace(result, lookups=(*result.lookups, *reader.lookups))
        cache.store.record_lookups(ref, (*result.lookups, ObjectLookup("get", ref, True)))
        self.queue.charge(ref, time.thread_time() - began)
        return result

    def _list_probes(self, result: ReconcileResult) -> tuple[gateway_probes.GatewayProbe, ...]:
        return gateway_probes.list_probes(result, self._create_reader(), self._options.probes)

    def _build_apply_context(self, result: ReconcileResult) -> planner.ApplyContext:
        return planner.ApplyContext(
            settle=self._options.settle,
            incomplete=self.cache.list_gaps(result.ref.namespace),
            unacknowledged=self._publisher.find_unacknowledged(result),
            draining=self._publisher.find_draining(result),
            probed=self._prober.get_result(result.ref),
            started=self._started,
            removed=self.cache.removed,
        )

    def _finish_reconcile(
        self,
        ref: Ref,
        obj: Raw,
        result: ReconcileResult,
        plan: planner.WritePlan,
        write_result: WriteResult,
    ) -> None:
        """Report the result and schedule the object's next reconcile."""
        all_findings = (*plan.findings, *write_result.findings)
        status = plan.status or route_status.decode(obj).get("status") or {}
        ready = False if write_result.contested else _is_ready(status, result)
        self.metrics.routes.record(
            ref, result.outcome.routes, ready if result.policy.serves_routes else None, all_findings
        )
        self._reporter.report_completion(ref, obj, plan, write_result, all_findings)
        if write_result.refused:
            self._schedule_retry(ref)
            return
        if write_result.omitted:
            self._schedule_retry(ref)
        else:
            self.queue.reset_backoff(ref)
        if write_result.needs_trim:
            self.requeue(ref)
        if ref in self._status_delay:
            self.queue.add_after(ref, self._status_delay.get_remaining(ref))
        elif plan.report_wait:
            self.queue.add_after(ref, plan.report_wait)
        if plan.requeue_after is not None:
            self.queue.add_after(ref, plan.requeue_after)
        if (delay := write_conflicts.get_retry_delay(all_findings)) is not None:
            self.queue.add_after(ref, delay)

    def _forget(self, ref: Ref) -> None:
        self.cache.store.forget(ref)
        self.metrics.routes.forget(ref)
        self._status_delay.forget(ref)
        self._writer.forget(ref)
        self.queue.forget(ref)
        self._reporter.forget(ref)
        self._publisher.forget(ref)
        for task in self._tasks:
            task.forget(ref)

    def _serves_routes(self, ref: Ref) -> bool:
        return source_registry.get_write_policy(ref.group_kind, self.cache.settings).serves_routes

    def _matches_selector(self, obj: Raw) -> bool:
        return self.cache.settings.selector.selects(labels_of(obj))


def _is_ready(status: Mapping[str, object], result: ReconcileResult) -> bool | None:
    """Return None for a stopped service, whose missing routes must not raise an alert."""
    if conditions.get_status(status, "Stopped") == "True":
        return None
    if conditions.get_status(status, "PredictorReady") == "False":
        return False  # the routes of a service with a canary stay, although they lead nowhere
    kind = result.outcome.ready_condition
    return not kind or conditions.get_status(status, kind) == "True"
